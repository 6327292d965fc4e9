//! Builds the rows for a file whose reader produces drafts, which is every format but QTI 2 and 3 and exported papers.

use std::collections::{BTreeMap, BTreeSet};

use protocol::ids::ItemNo;
use qti::marks::Marks;
use rust_decimal::Decimal;

use super::{Entry, Sheet, same::Question};
use crate::{
    RowError,
    draft::{
        AcceptedNumber, ChoicesRule, Draft, DraftOption, Fraction, Interaction, Passage, Passages,
        true_and_false,
    },
    question::{
        explanation,
        questions::{Collected, Questions},
        remains::{Remains, letters, listed_key, missing, number_key, pair, text_key},
        tags,
    },
};

pub(super) fn sheet(all: Collected) -> Sheet {
    let mut questions = all.questions;
    let delivered = std::mem::take(&mut questions.delivered);
    let mut delivered: BTreeMap<ItemNo, _> = delivered.into_iter().map(|made| (made.item.no, made)).collect();
    let mut entries = Vec::new();
    for (no, draft, problems) in &questions.drafts {
        let mut parts = Remains {
            problems: problems.clone(),
            ..parts(draft, *no, &questions)
        };
        let expected = delivered.remove(no).map(|made| {
            parts.section.clone_from(&made.item.section);
            parts.explanation = questions.explanations.get(no).cloned().unwrap_or_default();
            Question {
                item: made.item,
                about: made.about,
                key: made.key,
                elective: draft.elective.clone(),
                tags: parts.filed.clone(),
                explanation: parts.explanation.clone(),
            }
        });
        let names = questions.section_names.get(&parts.section);
        parts.section_names = names.cloned().unwrap_or_default();
        entries.push(Entry::new(parts, expected));
    }
    entries.extend(questions.remains.into_iter().map(|parts| Entry::new(parts, None)));
    sort(&mut entries);
    let others = other_errors(&entries, questions.errors.errors);
    entries.extend(others);
    Sheet::number(&mut entries);
    name_questions(&mut entries);
    Sheet {
        entries,
        languages: all.languages,
        instructions: all.instructions,
        keeps_order: false,
    }
}

/// Sorts by line, within each sheet of a workbook.
fn sort(entries: &mut [Entry]) {
    let mut sheets: Vec<Option<String>> = Vec::new();
    entries.sort_by_cached_key(|Entry { parts, .. }| {
        let sheet = parts.filed.iter().find(|(kind, _)| kind == "sheet");
        let sheet = sheet.map(|(_, name)| name.clone());
        let place = sheets.iter().position(|known| *known == sheet);
        sheets.extend(place.is_none().then_some(sheet));
        (place.unwrap_or(sheets.len() - 1), parts.line)
    });
}

/// Returns a row for each error that is no question's problem, such as a key without a question.
fn other_errors(entries: &[Entry], errors: Vec<RowError>) -> Vec<Entry> {
    // Readers add places to a problem, and reword its references to other lines.
    let problems = entries.iter().flat_map(|entry| &entry.parts.problems);
    let problems = problems.map(|problem| problem.split(" in line ").next().unwrap_or_default());
    let problems = problems.map(|problem| problem.lines().next().unwrap_or_default());
    let problems: BTreeSet<&str> = problems.collect();
    let is_other = |error: &RowError| {
        let text = format!("column {}: {}", error.column, error.problem);
        !problems.iter().any(|problem| text.contains(problem))
    };
    let row = |error: RowError| Remains {
        problems: vec![format!(
            "{error}\nThis row has no question. Delete it when that is settled."
        )],
        ..Remains::default()
    };
    let others = errors.into_iter().filter(is_other);
    others.map(|error| Entry::new(row(error), None)).collect()
}

/// Rewrites a problem's reference to another question's line, which means nothing in the workbook.
fn name_questions(entries: &mut [Entry]) {
    let numbers = entries
        .iter()
        .map(|Entry { parts, .. }| (parts.line, parts.number.clone()));
    let numbers: BTreeMap<u64, String> = numbers.collect();
    for problem in entries.iter_mut().flat_map(|entry| &mut entry.parts.problems) {
        if let Some((before, rest)) = problem.split_once("question stands in line ")
            && let Some((line, after)) = rest.split_once(' ')
            && let Some(number) = line.parse().ok().and_then(|line| numbers.get(&line))
        {
            *problem = format!("{before}question stands at No. {number} {after}");
        }
    }
}

fn parts(draft: &Draft, no: ItemNo, questions: &Questions) -> Remains {
    let number = questions.layout.numbers.get(&no).cloned();
    let mut parts = Remains {
        line: draft.line,
        number: number.unwrap_or_else(|| no.0.to_string()),
        section: tags::named_path(draft.category.as_deref().unwrap_or_default()),
        filed: questions.tags.get(&no).cloned().unwrap_or_default(),
        about: draft.about.clone(),
        stem: draft.stem.clone(),
        marks: draft.marks.to_string(),
        explanation: questions.explanations.get(&no).cloned().unwrap_or_default(),
        files: draft.files.clone(),
        ..Remains::default()
    };
    parts.filed.extend(tags::of_kind("tag", &draft.tags));
    if let Some((feedback, language)) = draft.feedback.as_ref().zip(draft.stem.keys().next()) {
        explanation::add(&mut parts.explanation, language, feedback);
    }
    add_answers(draft, &mut parts);
    if draft.penalty != Marks::ZERO && parts.kind != "long" {
        parts.penalty = draft.penalty.to_string();
    }
    parts.set("Elective", draft.elective.clone());
    parts.set("Minimum", draft.minimum.map(|marks| marks.to_string()));
    parts.set_fixed(draft.is_fixed, draft.fixed_options.iter().copied());
    let is_in_one_language = |(_, texts): &(String, Passages)| {
        texts.len() > 1 && texts.values().all(|text| Some(text) == texts.get("en"))
    };
    if draft.shown().iter().all(is_in_one_language) {
        parts.set("Only", Some("en".to_owned()));
    }
    parts
}

fn add_answers(draft: &Draft, parts: &mut Remains) {
    let texts = |options: &[DraftOption]| options.iter().map(|option| option.text.clone()).collect();
    let language = draft.stem.keys().next().cloned().unwrap_or_default();
    (parts.kind, parts.options, parts.key) = match &draft.interaction {
        // Without a key it is not known how many options are right, so the key that is typed decides.
        Interaction::Choices(options, _) if shares(options).is_empty() => ("", texts(options), String::new()),
        Interaction::Choice(options) => ("choice", texts(options), listed_key("choice", shares(options))),
        Interaction::Choices(options, ChoicesRule::SumOfFractions) => {
            ("choices", texts(options), listed_key("choices", shares(options)))
        }
        Interaction::Choices(options, ChoicesRule::AllOrNothing) => {
            let right = shares(options)
                .into_iter()
                .filter(|(_, share)| share.is_sign_positive());
            let right: Vec<String> = right.map(|(letter, _)| letter).collect();
            ("choices", texts(options), right.join(";"))
        }
        Interaction::TrueFalse(is_true) => {
            let words = true_and_false(&draft.stem).unwrap_or_default().into_iter();
            let plain = |(language, text)| (language, Passage::of_cell(text));
            let options = words.map(|word| word.text.into_iter().map(plain).collect());
            (
                "choice",
                options.collect(),
                if *is_true { "A" } else { "B" }.to_owned(),
            )
        }
        Interaction::Number(accepted) => (
            "number",
            Vec::new(),
            listed_key("number", accepted.iter().map(|one| range(one, &language))),
        ),
        Interaction::ShortText {
            accepted,
            is_case_sensitive,
        } => {
            parts.set("Case", is_case_sensitive.then(|| "yes".to_owned()));
            let texts = accepted
                .iter()
                .map(|one| (text_key(&one.text.text()), one.fraction.percent()));
            ("text", Vec::new(), listed_key("text", texts))
        }
        Interaction::Matching(pairs) => {
            let cells = pairs.iter().map(|own| pair(own.prompt.as_ref(), &own.answer));
            ("match", cells.collect(), String::new())
        }
        Interaction::Order { options, right } => {
            let places = right.iter().map(|id| usize::from(id.0.saturating_sub(1)));
            ("order", options.clone(), letters(places))
        }
        Interaction::ExtendedText => ("long", Vec::new(), String::new()),
        Interaction::Description => ("", Vec::new(), String::new()),
    };
}

/// Returns the letter and the percentage of each option that brings or costs marks.
fn shares(options: &[DraftOption]) -> Vec<(String, Decimal)> {
    let named = options
        .iter()
        .enumerate()
        .filter(|(_, one)| one.fraction != Fraction::NONE);
    named
        .map(|(place, one)| (letters([place]), one.fraction.percent()))
        .collect()
}

fn range(number: &AcceptedNumber, language: &str) -> (String, Decimal) {
    let range = match number.range.bounds() {
        Some((from, to)) => number_key(&from.to_string(), &to.to_string(), language),
        None => missing("a number with too many digits"),
    };
    (range, number.fraction.percent())
}
