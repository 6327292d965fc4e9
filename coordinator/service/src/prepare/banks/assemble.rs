//! Assembles the questions that were drawn for one paper (a hand) into an ordinary paper and its answer key.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Display,
    str::FromStr,
};

use exams::blueprint::{Blueprint, BlueprintRow};
use papers::{
    AnswerKey, ItemKey, Key, Marks,
    answer_key::{FileLayout, Section},
};
use protocol::{
    choices::ElectiveItems,
    ids::ItemNo,
    paper::{Flow, Item, Paper, PaperOrder, Picture},
};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::Value;

use super::bank::{Bank, Question};
use crate::prepare::deals::Origin;
use crate::{ServiceError, prepare::questions::History};

type Pictures = BTreeMap<String, Picture>;

/// The last section of a test's drawn paper.
const ESSAYS: &str = "Essays";

/// A dealt question, with the row that took it and the name of its section.
struct Placed<'a> {
    question: &'a Question,
    row: &'a BlueprintRow,
    section: &'a str,
}

/// Returns the questions of `hand` in the order of their paper. A test's essays go into a last section, unless their row
/// names a section, they share a passage with a question of another kind, or the paper has nothing else.
fn place<'a>(
    bank: &'a Bank,
    blueprint: &'a Blueprint,
    hand: &[Origin],
) -> Result<Vec<Placed<'a>>, ServiceError> {
    let rows = row_order(blueprint)
        .into_iter()
        .map(|place| &blueprint.rows[place]);
    let rows = rows.flat_map(|row| std::iter::repeat_n(row, row.questions.into()));
    let each = rows.zip(hand).map(|(row, origin)| {
        let question = bank
            .question(*origin)
            .ok_or_else(|| ServiceError::fault("a deal names a question that its bank lacks"))?;
        Ok(Placed {
            question,
            row,
            section: &row.section,
        })
    });
    let mut all = each.collect::<Result<Vec<_>, ServiceError>>()?;
    let is_essay = |one: &Placed<'_>| one.question.item.is_marked_by_hand;
    if bank.is_for_test && !all.iter().all(is_essay) {
        let passage_of =
            |one: &Placed<'_>| one.question.item.stimulus.map(|own| (one.question.origin.0, own));
        for group in
            all.chunk_by_mut(|one, next| passage_of(one).is_some() && passage_of(one) == passage_of(next))
        {
            if group.iter().all(|one| is_essay(one) && one.section.is_empty()) {
                for one in group {
                    one.section = ESSAYS;
                }
            }
        }
        all.sort_by_key(|one| one.section == ESSAYS);
    }
    Ok(all)
}

/// Returns the indices of the blueprint's rows, reordered so that the rows of each section are adjacent.
pub(super) fn row_order(blueprint: &Blueprint) -> Vec<usize> {
    let (rows, mut order) = (&blueprint.rows, (0..blueprint.rows.len()).collect::<Vec<_>>());
    order.sort_by_cached_key(|place| {
        rows.iter()
            .position(|first| first.section == rows[*place].section)
    });
    order
}

pub(super) fn parsed<T: FromStr<Err: Display>>(cell: Option<&str>) -> Result<Option<T>, ServiceError> {
    cell.map(|text| {
        text.parse()
            .map_err(|error: T::Err| ServiceError::bad_request(error.to_string()))
    })
    .transpose()
}

/// Returns whether negative marks apply. They do not for a question that is marked by hand or by its own QTI program.
pub(super) fn takes_penalty(key: &ItemKey) -> bool {
    !matches!(key.key, Key::ByHand | Key::Program(_))
}

/// Returns `hand` in the order of its paper.
pub(super) fn in_paper_order(
    bank: &Bank,
    blueprint: &Blueprint,
    hand: &[Origin],
) -> Result<Vec<Origin>, ServiceError> {
    Ok(place(bank, blueprint, hand)?
        .iter()
        .map(|one| one.question.origin)
        .collect())
}

/// Builds the paper and the answer key from the drawn questions in `hand`. Both carry the first source's paper number
/// until they are sealed.
pub(super) fn paper(
    bank: &Bank,
    history: &History,
    blueprint: &Blueprint,
    hand: &[Origin],
) -> Result<(Paper, AnswerKey), ServiceError> {
    let (mut paper, penalty) = (
        blank(bank, blueprint),
        parsed::<Marks>(blueprint.penalty.as_deref())?,
    );
    let (mut items, mut layout, mut electives) =
        (BTreeMap::new(), FileLayout::default(), ElectiveItems::default());
    let mut passages = BTreeMap::new();
    for (
        no,
        Placed {
            question: one,
            row,
            section,
        },
    ) in (1..).map(ItemNo).zip(place(bank, blueprint, hand)?)
    {
        let source = bank.source(one);
        let mut key = bank.decided(history, one).key.unwrap_or_else(|| one.key.clone());
        key.penalty = penalty.filter(|_| takes_penalty(&key)).unwrap_or(key.penalty);
        let mut stimulus = None;
        if let Some(passage) = passage(bank, one) {
            let place = *passages
                .entry((one.origin.0, one.item.stimulus))
                .or_insert(paper.stimuli.len());
            if place == paper.stimuli.len() {
                paper
                    .stimuli
                    .push(with_pictures(passage, source, &mut paper.pictures)?);
            }
            stimulus = Some(place as u16);
        }
        paper.items.push(Item {
            no,
            stimulus,
            section: section.to_owned(),
            marks: key.marks.to_string(),
            penalty: key.penalty.to_string(),
            ..with_pictures(&one.item, source, &mut paper.pictures)?
        });
        items.insert(no, key);
        layout.pairs.extend(one.pairs.clone().map(|pairs| (no, pairs)));
        if let Some(elective) = parsed(row.elective.as_deref())? {
            electives.0.entry(elective).or_default().insert(no);
        }
    }
    let sections = name_sections(bank, &mut paper, &items);
    let instructions = bank.sources[0].instructions();
    if bank.sources.iter().all(|one| one.instructions() == instructions) {
        paper.add_instructions(instructions);
    }
    let key = AnswerKey {
        paper: paper.paper,
        items,
        sections,
        layout: Some(layout),
        electives,
    };
    Ok((paper, key))
}

/// Returns an upper bound on the bytes that one question, or a passage with its questions, adds to a paper.
pub(super) fn bytes_of(bank: &Bank, questions: &[Question]) -> usize {
    let items: Vec<_> = questions.iter().map(|one| &one.item).collect();
    let json = serde_json::to_string(&(items, passage(bank, &questions[0]))).unwrap_or_default();
    let shown = bank
        .source(&questions[0])
        .pictures
        .iter()
        .filter(|(name, _)| json.contains(*name));
    json.len() + shown.map(|(_, picture)| picture.data.len()).sum::<usize>()
}

fn blank(bank: &Bank, blueprint: &Blueprint) -> Paper {
    let first = &bank.sources[0];
    Paper {
        paper: first.paper,
        title: first
            .languages
            .iter()
            .take(1)
            .map(|language| (language.clone(), blueprint.title.clone()))
            .collect(),
        languages: first.languages.clone(),
        items: Vec::new(),
        order: if bank.sources.iter().all(|one| one.order == PaperOrder::Fixed) {
            PaperOrder::Fixed
        } else {
            PaperOrder::Sections
        },
        stimuli: Vec::new(),
        pictures: Pictures::new(),
    }
}

fn passage<'a>(bank: &'a Bank, question: &Question) -> Option<&'a Flow> {
    bank.source(question)
        .stimuli
        .get(usize::from(question.item.stimulus?))
}

/// Returns the sections for the answer key. A section with the same name as in a source gets that source's translations
/// in `paper`.
fn name_sections(bank: &Bank, paper: &mut Paper, keys: &BTreeMap<ItemNo, ItemKey>) -> Vec<Section> {
    let runs = paper
        .items
        .chunk_by(|one, next| one.section == next.section)
        .filter(|run| !run[0].section.is_empty());
    let sections: Vec<_> = runs
        .map(|run| Section {
            name: run[0].section.clone(),
            items: run.iter().map(|item| item.no).collect::<BTreeSet<_>>(),
            minimum: bank.minimums.kept(
                &run[0].section,
                run.iter().map(|item| keys[&item.no].marks.decimal()).sum(),
            ),
        })
        .collect();
    for Section { name, .. } in &sections {
        paper.name_section(
            name,
            bank.sources
                .iter()
                .flat_map(|source| source.section_names(name))
                .collect(),
        );
    }
    sections
}

/// Copies a question or a passage, and adds its pictures to `pictures`. They are renamed to the hash of their content,
/// because two sources may use the same name.
fn with_pictures<T: Serialize + DeserializeOwned + Clone>(
    part: &T,
    source: &Paper,
    pictures: &mut Pictures,
) -> Result<T, ServiceError> {
    if source.pictures.is_empty() {
        return Ok(part.clone());
    }
    // Walk the JSON form, because a picture can appear in a dozen places within a question, always in a field called
    // `image`.
    let mut json = serde_json::to_value(part).map_err(ServiceError::fault)?;
    let mut pending = vec![&mut json];
    while let Some(value) = pending.pop() {
        match value {
            Value::Array(list) => pending.extend(list),
            Value::Object(fields) => {
                if let Some(Value::String(name)) = fields.get_mut("image")
                    && let Some(picture) = source.pictures.get(name)
                {
                    *name = protocol::hash::Hash::blake3(picture.data.as_bytes()).to_string();
                    pictures.entry(name.clone()).or_insert_with(|| picture.clone());
                }
                pending.extend(fields.values_mut());
            }
            Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => {}
        }
    }
    serde_json::from_value(json).map_err(ServiceError::fault)
}
