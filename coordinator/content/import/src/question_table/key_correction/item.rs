//! Applies one row of a correction to one item's key. Every attribute that the row does not mention is left unchanged.

use std::collections::BTreeSet;

use papers::answer_key::{ALSO_MAX, ItemKey, ItemStatus, Key, NamedKey};
use protocol::{
    ids::OptionId,
    outline::{ItemOutline, KindOf},
    response::Response,
};
use qti::{
    ProgramKey,
    marks::{Marks, rounded},
};
use rust_decimal::Decimal;

use super::{
    cells::{Cells, Fault},
    options, pairs,
    question::Question,
};
use crate::{
    fault::{ImportErrors, Problem, excerpt},
    question::draft::order,
    question_table::{
        key_names::renamed,
        key_text::{Typing, key_of, with_shares},
    },
    tables::names::compared,
};

/// The phrases with which a board's final answer key says that a question has no key, as normalised by [`compared`].
const NO_KEY: [&str; 10] = [
    "none",
    "nil",
    "na",
    "n a",
    "no key",
    "not applicable",
    "लागू नाही",
    "लागू नहीं",
    "निरंक",
    "marked by people",
];

/// The phrases with which a board's final answer key says that a question is dropped or a bonus.
const CANCELLED: [&str; 11] = [
    "cancelled",
    "canceled",
    "cancel",
    "dropped",
    "drop",
    "deleted",
    "bonus",
    "marks to all",
    "grace",
    "रद्द",
    "निरस्त",
];

/// The phrases that a board's final answer key has in place of an essay's answer.
const ESSAY: [&str; 7] = [
    "essay",
    "long",
    "long answer",
    "descriptive",
    "subjective",
    "manual",
    "by hand",
];

impl Question<'_> {
    /// Returns the item's key with `row` applied.
    pub(super) fn corrected(&self, row: &Cells<'_>, warnings: &mut ImportErrors) -> Result<ItemKey, Fault> {
        let mut item = self.held.clone();
        item.marks = row.marks("marks")?.unwrap_or(item.marks);
        item.penalty = row.marks("penalty")?.unwrap_or(item.penalty);
        item.standing = status(row, item.standing)?;
        if item.marks != self.held.marks {
            for key in std::iter::once(&mut item.key).chain(&mut item.also) {
                key.set_marks(item.marks);
            }
        }
        let case = row.yes_or_no("case")?;
        if self.held.key == Key::ByHand || self.item.is_some_and(|item| item.is_marked_by_hand) {
            return essay(row, item);
        }
        self.set_key(row, case, &mut item)?;
        self.set_also(row, case, &mut item)?;
        if let Some(is_case_sensitive) = case {
            set_case(row, is_case_sensitive, &mut item);
            if matches!(self.outline.kind, KindOf::Parts(_)) {
                let problem = "changes nothing: the question's own rules (QTI) say whether capitals matter";
                warnings.add(row.line(), "case", &Problem::Message(problem.to_owned()));
            }
        }
        if !item.fits(self.outline) {
            return Err((
                "key",
                Problem::not_a(row.text("key"), "a key that fits the question"),
            ));
        }
        if let Some(doubt) = self.doubt(row, &item.key) {
            warnings.add(row.line(), "key", &Problem::Message(doubt));
        }
        Ok(item)
    }

    fn read(
        &self,
        row: &Cells<'_>,
        column: &'static str,
        case: Option<bool>,
        marks: Marks,
    ) -> Result<Key, Fault> {
        let cell = match (&self.outline.kind, &self.names) {
            (KindOf::Pairs { .. }, _) => pairs::by_ids(self, row.text(column)),
            (KindOf::Number, _) => Ok(row.number(column)),
            (_, Some(names)) => renamed(names, row.text(column)),
            (KindOf::Text { .. }, None) => Ok(row.text(column).to_owned()),
            (_, None) => options::by_letters(&self.options_of_file(), row.text(column)),
        };
        let held = match &self.held.key {
            Key::Texts(texts) => Some(texts),
            _ => None,
        };
        let typing = Typing {
            sign: row.sign(column),
            is_case_sensitive: case
                .or(held.map(|texts| texts.is_case_sensitive))
                .unwrap_or_default(),
            folding: held.map_or_default(|texts| texts.folding),
        };
        cell.and_then(|cell| key_of(self.outline, &cell, marks, typing))
            .map(|key| match (key, self.pair_lines) {
                (Key::Order(places), Some(lines)) => Key::Order(order::by_ids(lines, &places)),
                (key, _) => key,
            })
            .map_err(|problem| match problem {
                Problem::KeyNotOneOption(cell) => Problem::Message(format!(
                    "`{cell}` is not one option; write its letter, e.g. B, a second right one into the column `also`, or yes into \
                     `dropped` or `bonus`"
                )),
                other => other,
            })
            .map_err(|problem| (column, problem))
    }

    fn set_key(&self, row: &Cells<'_>, case: Option<bool>, item: &mut ItemKey) -> Result<(), Fault> {
        let has_key = !row.text("key").is_empty();
        if let Key::Program(rules) = &self.held.key {
            if !has_key && (item.marks, item.penalty) != (self.held.marks, self.held.penalty) {
                return Err(("marks", Problem::MarksOfRules));
            }
            if has_key && row.text("penalty").is_empty() {
                item.penalty = penalty_of(rules, self.outline).unwrap_or(item.penalty);
            }
        }
        if has_key {
            let key = self.read(row, "key", case, item.marks)?;
            if let (Key::Order(right), Some(lines)) = (&key, self.pair_lines) {
                // The orders that read like the former key go with it.
                if let Key::Order(former) = &item.key {
                    let alike = order::alike(lines, former).unwrap_or_default();
                    item.also.retain(|one| !alike.contains(one));
                }
                item.also.extend(order::alike(lines, right).unwrap_or_default());
            }
            item.key = match self.names.clone() {
                Some(names) => Key::Named(Box::new(NamedKey { key, names })),
                None => key,
            };
        }
        Ok(())
    }

    fn set_also(&self, row: &Cells<'_>, case: Option<bool>, item: &mut ItemKey) -> Result<(), Fault> {
        match row.text("also") {
            "" => {}
            "none" => item.also.clear(),
            also => {
                let shared = with_shares(&item.key, also, self.outline, row.sign("also"))
                    .map_err(|problem| ("also", problem))?;
                if let Some(mut key) = shared {
                    if let (Key::Texts(texts), Some(is_case_sensitive)) = (&mut key, case) {
                        texts.is_case_sensitive = is_case_sensitive;
                    }
                    item.key = key;
                } else {
                    let other = self.read(row, "also", case, item.marks)?;
                    if !item.also.contains(&other) {
                        item.also.push(other);
                    }
                }
            }
        }
        if item.also.len() > ALSO_MAX {
            return Err(("also", Problem::TooManyAccepted(ALSO_MAX)));
        }
        Ok(())
    }

    /// Returns whether `cell` was read as a position but is also another option's text. Examples are blood group `B`
    /// among the options `O`, `A`, `B`, and `3` among the options 3, 4, 5 of a QTI item.
    fn is_text_of_another_option(&self, cell: &str, key: &Key) -> bool {
        let (Some(item), Key::Choice(chosen)) = (self.item, key.itself()) else {
            return false;
        };
        let is_position = cell.len() == 1 || self.names.is_some();
        let mut others = item.kind.options().iter().filter(|option| option.id != *chosen);
        is_position && others.any(|option| option.text.values().any(|text| text.trim() == cell))
    }

    /// Returns a warning if the row's `key` cell may have been meant differently from how it was parsed.
    fn doubt(&self, row: &Cells<'_>, key: &Key) -> Option<String> {
        let cell = row.text("key");
        let is_text = matches!(self.outline.kind, KindOf::Text { .. });
        if row.has_dash("key") {
            let literal = if is_text {
                ", or -|- here if a dash is the answer"
            } else {
                ""
            };
            return Some(format!(
                "a dash changes nothing, and the question keeps its key; write yes in the column `dropped` if it is \
                 cancelled{literal}"
            ));
        }
        if cell.is_empty() {
            return None;
        }
        if is_text && NO_KEY.contains(&compared(cell).as_str()) {
            return Some(format!(
                "`{}` is taken as the text that candidates must type; leave the cell empty if the key stays as it is",
                excerpt(cell)
            ));
        }
        if is_text && CANCELLED.contains(&compared(cell).as_str()) {
            return Some(format!(
                "`{}` is taken as the text that candidates must type; if the question is cancelled, leave this cell empty and write yes \
                 in the column `dropped` or `bonus`",
                excerpt(cell)
            ));
        }
        if is_text
            && !cell.contains('|')
            && cell
                .split_whitespace()
                .any(|word| ["or", "OR", "किंवा", "अथवा", "या"].contains(&word))
        {
            return Some(format!(
                "`{}` is taken as one text that candidates must type whole; write | between texts that are each right",
                excerpt(cell)
            ));
        }
        if self.is_text_of_another_option(cell, key) {
            return Some(format!(
                "`{}` is taken as an option's place in the paper's file, and it is also the text of another option; check that \
                 the place is meant",
                excerpt(cell)
            ));
        }
        // QTI items have a `Key::Named` and are skipped here, because their prompts may rightly have no answer or
        // several.
        let (Key::Pairs(right), &KindOf::Pairs { from, .. }) = (key, &self.outline.kind) else {
            return None;
        };
        let rows: BTreeSet<_> = right.pairs.iter().map(|(row, _)| row).collect();
        (rows.len() != usize::from(from) || right.pairs.len() != rows.len()).then(|| {
            format!(
                "the question has {from} lines to match, and this key does not pair each of them once; it replaces all \
                 pairs, so name those that stay too"
            )
        })
    }
}

/// If the row gives no accepted texts of its own, applies `is_case_sensitive` to all texts that the item accepts.
fn set_case(row: &Cells<'_>, is_case_sensitive: bool, item: &mut ItemKey) {
    if !row.text("key").is_empty() || !matches!(row.text("also"), "" | "none") {
        return;
    }
    for key in std::iter::once(&mut item.key).chain(&mut item.also) {
        if let Key::Texts(texts) = key {
            texts.is_case_sensitive = is_case_sensitive;
        }
    }
}

/// Returns the penalty that a single-choice QTI item's rules deduct, if it is the same for all wrong options. A
/// corrected key replaces the rules, so it must carry this penalty itself.
fn penalty_of(rules: &ProgramKey, item: &ItemOutline) -> Option<Marks> {
    let KindOf::Choice { options } = item.kind else {
        return None;
    };
    let marks = (1..=options).filter_map(|id| rules.marks(&Response::Choice(OptionId(id))).ok());
    let wrong: BTreeSet<Decimal> = marks.filter(|marks| *marks <= Decimal::ZERO).collect();
    let only = wrong.first().filter(|_| wrong.len() == 1)?;
    rounded(only.abs()).normalize().to_string().parse().ok()
}

/// Applies a row to an essay, which cannot have a key. A `key` cell such as `none` or a dash removes any key that an
/// earlier release allowed.
fn essay(row: &Cells<'_>, mut item: ItemKey) -> Result<ItemKey, Fault> {
    for column in ["key", "also"] {
        let cell = row.text(column);
        let words = compared(cell);
        if !cell.is_empty() && !NO_KEY.iter().chain(&ESSAY).any(|usual| *usual == words) {
            let problem = format!(
                "the question is an essay that people mark, so `{}` cannot be its key; leave the cell empty, or check the \
                 question's number",
                excerpt(cell)
            );
            return Err((column, Problem::Message(problem)));
        }
    }
    if row.has_dash("key") || !row.text("key").is_empty() {
        item.key = Key::ByHand;
        item.also.clear();
    } else if !row.text("also").is_empty() {
        item.also.clear();
    }
    Ok(item)
}

fn status(row: &Cells<'_>, held: ItemStatus) -> Result<ItemStatus, Fault> {
    match (row.yes_or_no("dropped")?, row.yes_or_no("bonus")?) {
        (Some(true), Some(true)) => {
            let why = "a question is either dropped or a bonus";
            Err(("bonus", Problem::KeyNotEmpty(why)))
        }
        (Some(true), _) => Ok(ItemStatus::Dropped),
        (_, Some(true)) => Ok(ItemStatus::Bonus),
        (Some(false), _) if held == ItemStatus::Dropped => Ok(ItemStatus::Counts),
        (_, Some(false)) if held == ItemStatus::Bonus => Ok(ItemStatus::Counts),
        _ => Ok(held),
    }
}
