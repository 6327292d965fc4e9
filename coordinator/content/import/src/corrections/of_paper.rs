//! Builds the rows for a file that describes a whole paper: QTI 2 and 3, and exported papers. Their items may be
//! answered and scored in ways that no table can say. Such an item keeps its texts, and gets a problem.

use base64::{Engine, engine::general_purpose::STANDARD};
use papers::{
    ItemKey, Key, Marks,
    answer_key::{right_answers, words},
};
use protocol::{
    ids::OptionId,
    paper::{Choice, Flow, Item, ItemKind, Match, Paper, PaperOrder, Text},
    response::Response,
};
use qti::archive::{Archive, ArchiveLimits};
use quick_xml::escape::escape;
use rust_decimal::Decimal;

use super::{
    Entry, Sheet,
    same::{Question, marks},
};
use crate::{
    csv::{Imported, PartlyImported},
    draft::{AttachedFile, Markup, Passage, Passages},
    exchange::remains::of_qti_item,
    markup::pieces,
    question::{
        remains::{self, Remains, listed_key, missing, pair},
        tags,
    },
    sanitise::plain_of,
};

/// `file` is the imported file, in which the refused items are looked up.
pub(super) fn sheet(read: &PartlyImported, file: &[u8]) -> Sheet {
    let Imported { paper, key, .. } = &read.imported;
    let decoded = paper.pictures.iter().filter_map(|(name, picture)| {
        let content = STANDARD.decode(&picture.data).ok()?;
        Some(AttachedFile {
            name: name.clone(),
            bytes: content.len(),
            content: content.into(),
        })
    });
    let files: Vec<AttachedFile> = decoded.collect();
    let own = paper
        .items
        .iter()
        .filter_map(|item| Some((item, key.items.get(&item.no)?)));
    let mut entries: Vec<Entry> = own
        .map(|(item, own)| entry(item, own, &read.imported, &files))
        .collect();
    let archive = Archive::open(file, ArchiveLimits::default()).ok();
    let language = paper.languages.first().map_or("en", String::as_str);
    let mut last_path = None;
    for error in &read.errors.errors {
        let mut all = archive.iter().flat_map(Archive::files);
        let found = all.find(|(path, _)| error.problem.starts_with(&format!("{path}:")));
        let path = found.map(|(path, _)| path);
        if path.is_none() || path != std::mem::replace(&mut last_path, path) {
            let parts = of_qti_item(found.map_or(&[], |(_, bytes)| bytes), language);
            entries.push(Entry::new(parts, None));
        }
        if let Some(last) = entries.last_mut() {
            last.parts.problems.push(error.problem.clone());
        }
    }
    Sheet::number(&mut entries);
    Sheet {
        entries,
        languages: paper.languages.clone(),
        instructions: paper.instructions(),
        keeps_order: paper.order != PaperOrder::Shuffled,
    }
}

fn entry(item: &Item, key: &ItemKey, imported: &Imported, files: &[AttachedFile]) -> Entry {
    let paper = &imported.paper;
    let about = item
        .stimulus
        .and_then(|place| paper.stimuli.get(usize::from(place)));
    let about = about.cloned().unwrap_or_default();
    let elective = imported
        .key
        .electives
        .elective_of(item.no)
        .map(ToString::to_string);
    let section = imported
        .key
        .sections
        .iter()
        .find(|section| section.name == item.section);
    let mut parts = Remains {
        number: item.no.to_string(),
        section: item.section.clone(),
        section_names: paper.section_names(&item.section),
        about: passages(&Text::new(), &about),
        stem: passages(&item.stem, &item.body),
        options: item.kind.options().iter().map(option).collect(),
        marks: key.marks.to_string(),
        files: files.to_vec(),
        ..Remains::default()
    };
    if key.penalty != Marks::ZERO {
        parts.penalty = key.penalty.to_string();
    }
    parts.set("Elective", elective.clone());
    parts.set(
        "Minimum",
        section.and_then(|section| Some(section.minimum?.to_string())),
    );
    let fixed = item
        .kind
        .options()
        .iter()
        .enumerate()
        .filter(|(_, one)| one.is_fixed);
    parts.set_fixed(item.is_fixed, fixed.map(|(place, _)| place));
    if add_answers(item, key, &paper.languages, &mut parts).is_none() {
        hold_back(item, key, paper, &mut parts);
    }
    let expected = Question {
        item: item.clone(),
        about,
        key: key.clone(),
        elective,
        tags: tags::of_kind("section", [&item.section]),
        explanation: Flow::new(),
    };
    Entry::new(parts, Some(expected))
}

fn hold_back(item: &Item, key: &ItemKey, paper: &Paper, parts: &mut Remains) {
    let problem =
        "a table has no such kind of question; rewrite it as one of the kinds that the column Kind offers";
    parts.problems.push(problem.to_owned());
    parts.key = missing(&words(item, key, &paper.languages));
}

fn option(choice: &Choice) -> Passages {
    passages(&choice.text, &choice.body)
}

fn passages(text: &Text, body: &Flow) -> Passages {
    let plain = text
        .iter()
        .map(|(language, text)| (language.clone(), Passage::of_cell(text.clone())));
    let formatted = body.iter().map(|(language, nodes)| {
        let html = pieces::html(nodes, &mut |image| {
            let sides = [("width", image.width), ("height", image.height)].into_iter();
            let sides = sides.filter_map(|(name, side)| Some(format!(" {name}=\"{}\"", side?)));
            let (alt, sides) = (escape(&image.alt), sides.collect::<String>());
            format!("<img src=\"{}\" alt=\"{alt}\"{sides}>", image.name)
        });
        let passage = Passage::new(Markup::Html, &html).unwrap_or_else(|_| Passage::of_cell(plain_of(nodes)));
        (language.clone(), passage)
    });
    plain.chain(formatted).collect()
}

/// Fills in the kind and the nearest key that a table can say. `None` if a table has no such kind.
fn add_answers(item: &Item, key: &ItemKey, languages: &[String], parts: &mut Remains) -> Option<()> {
    let language = languages.first().map_or("", String::as_str);
    let name = |id: &OptionId| remains::letters([usize::from(id.0.saturating_sub(1))]);
    let letters = |ids: Vec<&OptionId>| ids.into_iter().map(name).collect::<Vec<_>>().join(";");
    let right = right_answers(item, key);
    let typed = right.iter().filter_map(|one| {
        let share = one.percent.as_ref().and_then(|percent| percent.parse().ok());
        let text = match (&one.response, &one.up_to) {
            (Response::Number(from), to) => remains::number_key(from, to.as_ref().unwrap_or(from), language),
            (Response::Text(text), _) => remains::text_key(text),
            _ => return None,
        };
        Some((text, share.unwrap_or(Decimal::ONE_HUNDRED)))
    });
    let first = right.first().map(|one| &one.response);
    (parts.kind, parts.key) = match (&item.kind, key.key.itself(), first) {
        (ItemKind::Text(_), Key::ByHand, _) => ("long", String::new()),
        (ItemKind::Choice(_), Key::Choice(id), _) if key.also.is_empty() => ("choice", name(id)),
        (ItemKind::Choice(_) | ItemKind::Choices(_), Key::Shares(shares) | Key::Sum(shares), _) => {
            let kind = if matches!(item.kind, ItemKind::Choice(_)) {
                "choice"
            } else {
                "choices"
            };
            let shares = shares.iter().map(|(id, share)| (name(id), share.percent()));
            (kind, listed_key(kind, shares))
        }
        (ItemKind::Choice(options) | ItemKind::Dropdown(options), _, _) => {
            parts.penalty.clear();
            let shares = options.iter().filter_map(|option| {
                let share = marks(key, Response::Choice(option.id)).checked_div(key.marks.decimal())?;
                (!share.is_zero()).then(|| (name(&option.id), (share * Decimal::ONE_HUNDRED).round_dp(5)))
            });
            ("choice", listed_key("choice", shares))
        }
        (ItemKind::Choices(_) | ItemKind::Select(_), _, Some(Response::Choices(ids))) => {
            ("choices", letters(ids.iter().collect()))
        }
        (ItemKind::Order(order), _, Some(Response::Order(ids))) => {
            parts.options = order.options.iter().map(option).collect();
            ("order", letters(ids.iter().collect()))
        }
        (ItemKind::Number, _, _) => ("number", listed_key("number", typed)),
        (ItemKind::Text(_), own, _) => {
            let is_case_sensitive = matches!(own, Key::Texts(texts) if texts.is_case_sensitive);
            parts.set("Case", is_case_sensitive.then(|| "yes".to_owned()));
            ("text", listed_key("text", typed))
        }
        (ItemKind::Match(kind), _, Some(Response::Pairs(pairs))) => {
            parts.options = pair_cells(kind, &pairs.iter().copied().collect::<Vec<_>>());
            ("match", String::new())
        }
        _ => return None,
    };
    Some(())
}

/// Returns a cell for each right pair, and for each answer that belongs to nothing.
fn pair_cells(kind: &Match, pairs: &[(OptionId, OptionId)]) -> Vec<Passages> {
    let text = |all: &[Choice], id: OptionId| all.iter().find(|one| one.id == id).map(option);
    let right = pairs.iter().filter_map(|(row, column)| {
        Some(pair(
            text(&kind.rows, *row).as_ref(),
            &text(&kind.columns, *column)?,
        ))
    });
    let spare = kind
        .columns
        .iter()
        .filter(|one| pairs.iter().all(|(_, column)| *column != one.id));
    right.chain(spare.map(|one| pair(None, &option(one)))).collect()
}
