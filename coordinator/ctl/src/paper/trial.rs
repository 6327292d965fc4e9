//! `parikshactl paper import --dry-run`: what an import would publish, read here and by nobody else. It shows how many
//! questions of which kind there are and what is wrong; what is right stands in the file alone.

use std::collections::BTreeMap;

use import::{Kept, csv::Imported, paper};
use ops_api::{InputError, input_errors};
use papers::answer_key::words;
use protocol::paper::{Item, ItemKind, KindOf, PaperOrder};
use serde::Serialize;

use super::input::Input;
use crate::{failure::Failure, output::Output};

/// Questions that are shown.
const FIRST_SHOWN: usize = 3;
/// Characters of each.
const STEM_CHARS_SHOWN: usize = 60;

/// What would be published.
#[derive(Debug, Serialize)]
struct Trial {
    title: String,
    format: &'static str,
    items: usize,
    kinds: BTreeMap<&'static str, usize>,
    languages: Vec<String>,
    sections: Vec<String>,
    /// The greatest total, decimal.
    marks: String,
    marked_by_hand: usize,
    pictures: usize,
    /// What candidates get in an order of their own.
    shuffled: &'static str,
    /// The first questions, with what is right.
    first: Vec<String>,
    warnings: Vec<InputError>,
    skipped: Vec<InputError>,
}

/// How it would be published.
pub(super) struct ImportOptions<'a> {
    pub(super) language: &'a str,
    pub(super) title: &'a str,
    /// Whether questions with errors are left out.
    pub(super) partial: bool,
    /// What keeps the file's order.
    pub(super) kept: Option<Kept>,
}

/// Reads and shows; with `partial` what would be left out is listed, without it that is a failure.
pub(super) fn run(input: &Input, options: &ImportOptions<'_>, output: &Output) -> Result<(), Failure> {
    let source = input.source(options.language, options.title);
    let refused = |errors| Failure::Input {
        message: "nothing would be published".to_owned(),
        errors: input_errors(errors),
    };
    let partly = paper::read_partly(source).map_err(refused)?;
    if !options.partial && !partly.errors.is_empty() {
        return Err(refused(partly.errors));
    }
    let mut imported = partly.imported;
    if let Some(kept) = options.kept {
        kept.keep(&mut imported);
    }
    let mut kinds = BTreeMap::new();
    for item in &imported.paper.items {
        *kinds.entry(name_of(&item.kind)).or_default() += 1;
    }
    let mut sections: Vec<String> = Vec::new();
    for item in &imported.paper.items {
        if !item.section.is_empty() && !sections.contains(&item.section) {
            sections.push(item.section.clone());
        }
    }
    let trial = Trial {
        title: options.title.to_owned(),
        format: input.format.name(),
        items: imported.paper.items.len(),
        kinds,
        languages: imported.paper.languages.clone(),
        sections,
        marks: imported.key.max().normalize().to_string(),
        marked_by_hand: imported
            .paper
            .items
            .iter()
            .filter(|item| item.is_marked_by_hand)
            .count(),
        pictures: imported.paper.pictures.len(),
        shuffled: match imported.paper.order {
            PaperOrder::Shuffled => "questions",
            PaperOrder::Sections => "questions within their section",
            PaperOrder::Fixed => "",
        },
        first: first(&imported),
        warnings: imported.warnings.into_iter().map(InputError::from).collect(),
        skipped: input_errors(partly.errors),
    };
    output.left_out("would be left out:", &trial.skipped);
    told(output, "look at these:", &trial.warnings);
    output.show(&trial, text)
}

/// The first questions as somebody who wrote them knows them, each with what is right.
fn first(imported: &Imported) -> Vec<String> {
    let Imported { paper, key, .. } = imported;
    let one = |item: &Item| {
        let stem = paper
            .languages
            .iter()
            .find_map(|language| item.stem.get(language));
        let stem = stem.map(|stem| stem.split_whitespace().collect::<Vec<_>>().join(" "));
        let stem: String = stem.unwrap_or_default().chars().take(STEM_CHARS_SHOWN).collect();
        let key = key
            .items
            .get(&item.no)
            .map(|key| words(item, key, &paper.languages));
        format!("{}. {stem} = {}", item.no, key.unwrap_or_default())
    };
    paper.items.iter().take(FIRST_SHOWN).map(one).collect()
}

/// Lines about an input, under a heading; nothing where there are none.
pub(super) fn told(output: &Output, heading: &str, errors: &[InputError]) {
    if !errors.is_empty() {
        output.note(heading);
        output.input_errors(errors);
    }
}

fn text(trial: &Trial) -> String {
    let kinds: Vec<String> = trial
        .kinds
        .iter()
        .map(|(kind, count)| format!("{count} {kind}"))
        .collect();
    let mut lines = vec![
        format!(
            "{} items ({}), {} marks",
            trial.items,
            kinds.join(", "),
            trial.marks
        ),
        format!("languages: {}", trial.languages.join(", ")),
    ];
    if !trial.sections.is_empty() {
        lines.push(format!("sections: {}", trial.sections.join(", ")));
    }
    if trial.marked_by_hand > 0 {
        lines.push(format!("{} items are marked by hand", trial.marked_by_hand));
    }
    if trial.pictures > 0 {
        lines.push(format!("{} pictures", trial.pictures));
    }
    lines.push(match trial.shuffled {
        "" => "every candidate gets the questions in the file's order".to_owned(),
        shuffled => format!(
            "every candidate gets the {shuffled} in an order of their own (--keep-order changes that)"
        ),
    });
    lines.push("It begins:".to_owned());
    lines.extend(trial.first.iter().map(|first| format!("  {first}")));
    lines.push("Nothing was sent.".to_owned());
    lines.join("\n")
}

fn name_of(kind: &ItemKind) -> &'static str {
    match kind {
        KindOf::Choice(_) => "choice",
        KindOf::Choices(_) | KindOf::Select(_) => "choices",
        KindOf::Number => "number",
        KindOf::Dropdown(_) => "dropdown",
        KindOf::Text(_) => "text",
        KindOf::Order(_) => "order",
        KindOf::Match(_) => "match",
        KindOf::Associate(_) => "associate",
        KindOf::Gaps(_) => "gaps",
        KindOf::Hottext(_) => "hottext",
        KindOf::Hotspot(_) => "hotspot",
        KindOf::Slider(_) => "slider",
        KindOf::Parts(_) => "parts",
    }
}
