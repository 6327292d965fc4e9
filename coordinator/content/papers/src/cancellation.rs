//! Two ways to cancel a question besides dropping it or making it a bonus for all: its marks are spread over its
//! section, or go only to those who attempted it.
//!
//! [`ItemStatus`] is in a released format and cannot gain variants, so these refine its `Dropped` and `Bonus`, and are
//! stored beside the key. They apply to an exam's results, not to a sitting's stored scores. Code that compares,
//! describes or scores an exam's questions must use [`ItemRule`] instead of [`ItemKey`].

use std::collections::BTreeSet;

use protocol::{ids::ItemNo, paper::Item, response::Response};
use rust_decimal::Decimal;
use serde::{Deserialize, Serialize};

use crate::{
    answer_key::{AnswerKey, ItemKey, ItemStatus, words},
    scoring::{ItemScore, Verdict, is_blank, score_answers},
};

/// How a cancelled question's marks are treated, if it is neither simply dropped nor a bonus for everybody.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Cancellation {
    /// The question is dropped, and the rest of its section is scaled up to the section's former maximum.
    Spread,
    /// The question is a bonus, but only for those who answered it.
    Attempted,
}

/// The questions of one paper that have a [`Cancellation`]. The lists are the same for all mediums.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Cancellations {
    /// The questions with [`Cancellation::Spread`]. It applies only in the mediums whose key drops the question.
    pub spread: BTreeSet<ItemNo>,
    /// The questions with [`Cancellation::Attempted`]. It applies only in the mediums whose key makes the question a
    /// bonus.
    pub attempted: BTreeSet<ItemNo>,
}

/// The key of one medium together with its paper's cancellations.
#[derive(Debug, Clone, Copy)]
pub struct KeyRules<'a> {
    /// The medium's own answer key, or else the one common to all mediums.
    pub key: &'a AnswerKey,
    /// The cancellations that refine the key's dropped and bonus questions.
    pub cancellations: &'a Cancellations,
}

/// Everything that determines the marks for one question in one medium.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ItemRule<'a> {
    /// The question's key, including whether it counts, is dropped or is a bonus.
    pub key: &'a ItemKey,
    /// The cancellation that refines the key's dropped or bonus status, if any.
    pub cancellation: Option<Cancellation>,
}

impl Cancellations {
    /// Returns whether there are no cancellations. A publication in format 1 and a sitting's stored scores cannot have
    /// any.
    pub fn is_empty(&self) -> bool {
        self.spread.is_empty() && self.attempted.is_empty()
    }

    /// Adds question `no` to the list for `cancellation`.
    pub fn insert(&mut self, no: ItemNo, cancellation: Cancellation) {
        match cancellation {
            Cancellation::Spread => self.spread.insert(no),
            Cancellation::Attempted => self.attempted.insert(no),
        };
    }

    /// Removes question `no` from both lists.
    pub fn remove(&mut self, no: ItemNo) {
        self.spread.remove(&no);
        self.attempted.remove(&no);
    }

    /// Combines a question's key with the cancellation that fits its status.
    pub fn rule<'a>(&self, no: ItemNo, key: &'a ItemKey) -> ItemRule<'a> {
        let cancellation = match key.standing {
            ItemStatus::Counts => None,
            ItemStatus::Dropped => self.spread.contains(&no).then_some(Cancellation::Spread),
            ItemStatus::Bonus => self.attempted.contains(&no).then_some(Cancellation::Attempted),
        };
        ItemRule { key, cancellation }
    }
}

impl<'a> KeyRules<'a> {
    /// Returns the rule for question `no`, if the paper has it.
    pub fn item(self, no: ItemNo) -> Option<ItemRule<'a>> {
        Some(self.cancellations.rule(no, self.key.items.get(&no)?))
    }

    /// Returns the maximum marks of a candidate's `items` in one section, including questions with
    /// [`Cancellation::Spread`]. If no other question in the section counts, those are simply dropped.
    pub fn section_max<'n>(self, items: impl Iterator<Item = &'n ItemNo> + Clone) -> Decimal {
        let counted = self.key.max_of(items.clone());
        let all = items.filter_map(|no| self.item(*no));
        let spread = all.filter(|rule| rule.cancellation == Some(Cancellation::Spread) && !counted.is_zero());
        spread.fold(counted, |sum, rule| sum + rule.key.marks.decimal())
    }

    /// Returns the rules for all questions, by ascending number.
    pub fn items(self) -> impl Iterator<Item = (ItemNo, ItemRule<'a>)> {
        let all = self.key.items.iter();
        all.map(move |(no, key)| (*no, self.cancellations.rule(*no, key)))
    }
}

impl ItemRule<'_> {
    /// Like [`score_answers`], but a blank answer gets zero under [`Cancellation::Attempted`]. The caller applies
    /// [`Cancellation::Spread`], because that changes a section's sum.
    pub fn score(self, answers: &[Option<Response>], manual: Option<Decimal>) -> ItemScore {
        if self.cancellation == Some(Cancellation::Attempted) && answers.iter().flatten().all(is_blank) {
            return ItemScore {
                marks: Decimal::ZERO,
                verdict: Verdict::Omitted,
            };
        }
        score_answers(self.key, answers, manual)
    }

    /// Describes the correct answer or the cancellation, using the first of `languages` in which the question exists.
    pub fn words(self, item: &Item, languages: &[String]) -> String {
        match self.cancellation {
            Some(Cancellation::Spread) => "dropped: its marks are spread over the rest of its section".into(),
            Some(Cancellation::Attempted) => "bonus: only those who answered it have its marks".into(),
            None => words(item, self.key, languages),
        }
    }
}
