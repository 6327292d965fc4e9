//! Finds scoring rules that cannot be intended, or were intended for another exam: an unreachable minimum, an essay
//! with a key, last year's dropped questions. Checks, imports and key corrections warn about them, but never refuse a
//! file for them.

use std::collections::BTreeMap;

use papers::{
    answer_key::{AnswerKey, ItemKey, ItemStatus, Key},
    plural,
};
use protocol::paper::{Item, Paper};
use qti::marks::Marks;
use rust_decimal::Decimal;

use super::{Finding, Severity};
use crate::draft::Draft;

fn warning(problem: String) -> Finding {
    Finding {
        severity: Severity::Warns,
        line: 0,
        problem,
    }
}

/// Returns a message if `max`, the most marks that a section can earn, is less than its pass `minimum`.
fn unreachable(section: &str, minimum: Marks, max: Decimal) -> Option<String> {
    (max < minimum.decimal()).then(|| {
        format!(
            "the section `{section}` asks for at least {}, but its questions that count bring only {}, so \
             every candidate would miss the minimum; lower it",
            plural::counted(minimum, "mark", "marks"),
            max.normalize()
        )
    })
}

/// Warns about sections whose minimum exceeds the total marks of their drafts, at the line that states the minimum.
pub(super) fn minimums_of_drafts(drafts: &[Draft]) -> Vec<Finding> {
    let mut sections: BTreeMap<&str, (Decimal, Option<&Draft>)> = BTreeMap::new();
    for draft in drafts {
        if let Some(section) = &draft.category {
            let (max, with_minimum) = sections.entry(section).or_default();
            *max += draft.marks.decimal();
            *with_minimum = with_minimum.or(draft.minimum.map(|_| draft));
        }
    }
    let found = sections.into_iter().filter_map(|(section, (max, draft))| {
        let draft = draft?;
        Some(Finding::warns(draft, unreachable(section, draft.minimum?, max)?))
    });
    found.collect()
}

/// Warns about sections whose minimum exceeds the total marks of their questions. Dropped questions do not count.
pub(crate) fn minimums(key: &AnswerKey) -> Vec<Finding> {
    key.sections
        .iter()
        .filter_map(|section| unreachable(&section.name, section.minimum?, key.max_of(&section.items)))
        .map(warning)
        .collect()
}

fn with_keys<'a>(paper: &'a Paper, key: &'a AnswerKey) -> impl Iterator<Item = (&'a Item, &'a ItemKey)> {
    let items = paper.items.iter();
    items.filter_map(|item| Some((item, key.items.get(&item.no)?)))
}

/// Warns about essays that were given a key, which earlier versions allowed.
pub(crate) fn essays_with_keys(paper: &Paper, key: &AnswerKey) -> Vec<Finding> {
    let has_key = |key: &ItemKey| key.key != Key::ByHand || !key.also.is_empty();
    let found = with_keys(paper, key).filter(|(item, key)| item.is_marked_by_hand && has_key(key));
    let finding = |(item, _): (&Item, _)| {
        warning(format!(
            "question {} is an essay, but an earlier key correction gave it a key, which decides instead of the markers; \
             correct the answer key with `none` in the column `key`",
            item.no
        ))
    };
    found.map(finding).collect()
}

/// Warns about an earlier exam's key corrections that remain in an exported paper, and would apply to the next exam.
pub(crate) fn carried_over(paper: &Paper, key: &AnswerKey) -> Vec<Finding> {
    let mut found = Vec::new();
    for (status, column, effect) in [
        (ItemStatus::Dropped, "dropped", "count for nobody"),
        (ItemStatus::Bonus, "bonus", "give every candidate full marks"),
    ] {
        let items = key.items.iter().filter(|(_, item)| item.standing == status);
        let numbers: Vec<String> = items.map(|(no, _)| no.to_string()).collect();
        let questions = match numbers.as_slice() {
            [] => continue,
            [one] => format!("question {one} is"),
            several => format!("questions {} are", several.join(", ")),
        };
        found.push(warning(format!(
            "{questions} still marked `{column}` from the earlier exam, and would {effect} again; export the paper with \
             `paper export --count-all`, or import it and correct its key with `no` in the column `{column}`"
        )));
    }
    for (item, key) in with_keys(paper, key) {
        if item.marks.parse::<Marks>().is_ok_and(|shown| shown != key.marks) {
            found.push(warning(format!(
                "question {} shows candidates {}, but a key correction made it worth {}; import the paper and correct \
                 its key with {} in the column `marks`",
                item.no,
                plural::counted(&item.marks, "mark", "marks"),
                key.marks,
                item.marks
            )));
        }
    }
    found.extend(essays_with_keys(paper, key));
    found.extend(minimums(key));
    found
}
