//! Item analysis: how hard each item was, whether it distinguished strong candidates from weak ones, which wrong
//! answers were chosen, and how often it was skipped. The ops API adds candidates one at a time; only sums are kept,
//! never individual candidates.
//!
//! `docs/reference/scoring.md` says how to read the statistics. They leave out responses that are under review or
//! unmarked, and dropped items:
//! - facility: mean marks ÷ the item's maximum; negative where penalties prevail;
//! - item-rest: Pearson's correlation of the item's marks with the total without the item;
//! - upper-lower: the facility in the best 27 % minus that in the weakest 27 %, ranked by total, with ties broken by
//!   candidate number;
//! - an unanswered item is "not reached" when nothing after it in the candidate's own order was answered, and otherwise
//!   "omitted".
//!
//! Sums are exact. Quotients are rounded to four decimal places at the end, with halves rounded away from zero.

mod evidence;
mod item;
mod labels;
mod order;
mod tally;

use std::collections::BTreeMap;

use protocol::{
    ids::{CandidateId, DistrictId, ItemNo},
    paper::{Item, ItemKind, Paper},
    response::Response,
};
use rust_decimal::{Decimal, RoundingStrategy};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub use evidence::KeyEvidence;
pub use labels::LABELS_MAX;
pub use order::ItemOrder;
pub use tally::Tally;

use crate::{
    answer_key::{AnswerKey, ItemKey, Wording},
    scoring::ItemScore,
};
use evidence::CRITICAL_Z;
use item::Sums;

/// The size of the best-scoring (upper) and of the weakest (lower) group, as a percentage of the candidates.
pub const GROUP_PERCENT: usize = 27;

/// The number of decimal places in reported statistics.
pub(crate) const PLACES: u32 = 4;

/// One candidate's scored attempt.
#[derive(Debug)]
pub struct Taken<'a> {
    /// The candidate who sat the attempt.
    pub candidate: CandidateId,
    /// The district in which the candidate is registered.
    pub district: DistrictId,
    /// The candidate's marks over all items.
    pub total: Decimal,
    /// The candidate's score on each item.
    pub items: &'a BTreeMap<ItemNo, ItemScore>,
    /// The candidate's response to each answered item.
    pub responses: &'a BTreeMap<ItemNo, &'a Response>,
    /// The items in the order in which the candidate saw them. Empty if that order is unknown.
    pub order: &'a [ItemNo],
}

/// The cut-offs that assign candidates to the best-scoring (upper) and the weakest (lower) group.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Groups {
    /// The highest rank in the lower group and the lowest rank in the upper group. `None` with fewer than two
    /// candidates.
    bounds: Option<(Rank, Rank)>,
}

type Rank = (Decimal, CandidateId);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Group {
    Upper,
    Middle,
    Lower,
}

/// Accumulates item statistics over all candidates' attempts.
#[derive(Debug)]
pub struct Analysis {
    groups: Groups,
    items: BTreeMap<ItemNo, Sums>,
    candidates: u32,
    knows_order: bool,
}

/// The statistics of one item.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ItemReport {
    /// The item's number in the paper.
    pub item: ItemNo,
    /// The item's maximum marks.
    pub max: String,
    /// The number of candidates whose marks for the item are decided.
    pub candidates: u32,
    /// The number of candidates whose response still awaits marking or review.
    pub undecided: u32,
    /// Mean marks ÷ maximum. Null if the item is dropped, its maximum is 0, or nobody's marks are decided.
    pub facility: Option<String>,
    /// The correlation of the item's marks with the total of the other items. Null if either is the same for all
    /// candidates.
    pub item_rest: Option<String>,
    /// The facility among the best 27 % of candidates minus that among the weakest 27 %. Null if the item is dropped,
    /// or either group has no facility.
    pub upper_lower: Option<String>,
    /// The number of candidates who skipped the item but answered a later one. If the order in which they saw the items
    /// is unknown, it counts all who skipped it.
    pub omitted: u32,
    /// The number of candidates who answered neither this item nor any later one. Null if the order in which they saw
    /// the items is unknown.
    pub not_reached: Option<u32>,
    /// How often each response was given, most frequent first. Text responses are not listed.
    pub given: Vec<GivenReport>,
    /// The same statistics for each district by itself.
    pub districts: Vec<DistrictReport>,
}

/// How often one response, or one option, was given for an item.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GivenReport {
    /// The response: an option's number, a number, an order (`3,1,2`), a pair (`1-2`), or a part and its response
    /// (`2:3`). `other` counts all responses beyond the first 200 distinct ones.
    pub given: String,
    /// The response in the question's own words. Provided where the numbers in `given` may differ from the positions in
    /// the paper's source file.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub words: String,
    /// The number of candidates who gave this response.
    pub candidates: u32,
    /// The mean total marks of those candidates.
    pub mean_total: String,
}

/// The statistics of one item in one district.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DistrictReport {
    /// The district whose candidates are counted here.
    pub district: DistrictId,
    /// The number of candidates whose marks for the item are decided.
    pub candidates: u32,
    /// Mean marks ÷ maximum.
    pub facility: Option<String>,
    /// The number of candidates who skipped the item but answered a later one.
    pub omitted: u32,
    /// The number of candidates who answered neither this item nor any later one.
    pub not_reached: u32,
}

impl ItemReport {
    /// Returns whether weak candidates did significantly better on the item than strong ones, as happens when its key
    /// is wrong.
    ///
    /// By chance alone, a correlation among n candidates has the variance 1 ÷ (n − 1). This is a one-sided test at 5 %.
    /// It is one of two rules: [`KeyEvidence`] also finds another answer that has a clear majority.
    pub fn is_doubtful(&self) -> bool {
        let correlation = self.item_rest.as_ref().and_then(|text| text.parse::<f64>().ok());
        correlation.is_some_and(|own| own * f64::from(self.candidates.saturating_sub(1)).sqrt() < -CRITICAL_Z)
    }
}

impl Groups {
    /// Computes the groups from every candidate's total. With fewer than two candidates there are no groups.
    pub fn of(mut totals: Vec<Rank>) -> Self {
        totals.sort_unstable();
        // The group size is rounded to the nearest whole candidate, halves up, and is at least one.
        let size = ((totals.len() * GROUP_PERCENT * 2 + 100) / 200).max(1);
        if totals.len() < 2 {
            return Self::default();
        }
        Self {
            bounds: Some((totals[size - 1], totals[totals.len() - size])),
        }
    }

    fn group(&self, rank: Rank) -> Group {
        match self.bounds {
            Some((lower, _)) if rank <= lower => Group::Lower,
            Some((_, upper)) if rank >= upper => Group::Upper,
            Some(_) | None => Group::Middle,
        }
    }
}

impl Analysis {
    /// Creates an empty analysis. `maxima` gives each item's maximum marks.
    pub fn new(maxima: BTreeMap<ItemNo, Decimal>, groups: Groups) -> Self {
        let items = maxima.into_iter().map(|(no, max)| (no, Sums::new(max)));
        Self {
            groups,
            items: items.collect(),
            candidates: 0,
            knows_order: true,
        }
    }

    /// Adds one candidate's attempt.
    pub fn add(&mut self, taken: &Taken<'_>) {
        self.count(1);
        self.knows_order &= !taken.order.is_empty();
        let one = self.tally_of(taken.candidate, taken.total);
        let last = taken
            .order
            .iter()
            .rposition(|item| taken.responses.contains_key(item));
        let from = last.map_or(0, |last| last + 1);
        let not_reached = &taken.order[from.min(taken.order.len())..];
        for (no, sums) in &mut self.items {
            if let Some(score) = taken.items.get(no) {
                let tally = one.with_not_reached(not_reached.contains(no).into());
                sums.add(taken.district, (score, taken.responses.get(no).copied()), &tally);
            }
        }
    }

    /// Returns the [`Tally`] of a single candidate, to be summed with those of others who gave the same answer.
    pub fn tally_of(&self, candidate: CandidateId, total: Decimal) -> Tally {
        Tally::of(total, self.groups.group((total, candidate)))
    }

    /// Adds, for one item, all candidates of a district who gave the same response and got the same marks.
    pub fn add_alike(
        &mut self,
        (item, district): (ItemNo, DistrictId),
        answer: (&ItemScore, Option<&Response>),
        tally: &Tally,
    ) {
        if let Some(sums) = self.items.get_mut(&item) {
            sums.add(district, answer, tally);
        }
    }

    /// Adds to the number of candidates. Callers of [`Self::add_alike`] must call this, because that method does not
    /// count them.
    pub fn count(&mut self, candidates: u32) {
        self.candidates += candidates;
    }

    /// Returns the number of candidates added so far.
    pub fn candidates(&self) -> u32 {
        self.candidates
    }

    /// Returns what the answers to `item` say about its key. It can contain the texts of essays that were marked zero.
    pub fn key_evidence(&self, item: ItemNo) -> Option<KeyEvidence> {
        self.items.get(&item).map(Sums::key_evidence)
    }

    /// Returns the statistics of each item.
    pub fn report(&self) -> Vec<ItemReport> {
        let knows_order = self.knows_order;
        self.items
            .iter()
            .map(|(no, sums)| sums.report(*no, knows_order))
            .collect()
    }

    /// Like [`Self::report`], but fills in [`GivenReport::words`] for pairs, and for options whose order in the paper
    /// differs from the source file.
    pub fn report_in_words(&self, paper: &Paper, key: &AnswerKey) -> Vec<ItemReport> {
        self.worded(paper, key, is_reordered)
    }

    /// Like [`Self::report`], but fills in [`GivenReport::words`] for every item, for readers who do not have the
    /// paper's source file.
    pub fn report_all_in_words(&self, paper: &Paper, key: &AnswerKey) -> Vec<ItemReport> {
        self.worded(paper, key, |_, _| true)
    }

    fn worded(
        &self,
        paper: &Paper,
        key: &AnswerKey,
        needs_words: fn(&Item, &ItemKey) -> bool,
    ) -> Vec<ItemReport> {
        let wording = Wording {
            languages: &paper.languages,
        };
        let mut reports = self.report();
        for (report, sums) in reports.iter_mut().zip(self.items.values()) {
            let item = paper.items.iter().find(|item| item.no == report.item);
            let Some((item, key)) = item.zip(key.items.get(&report.item)) else {
                continue;
            };
            if needs_words(item, key) {
                for given in &mut report.given {
                    given.words = sums
                        .given
                        .words(&given.given, &item.kind, &wording)
                        .unwrap_or_default();
                }
            }
        }
        reports
    }
}

/// Returns whether the ids of an item's options may differ from their positions in its source file.
fn is_reordered(item: &Item, key: &ItemKey) -> bool {
    match item.kind {
        ItemKind::Match(_) | ItemKind::Associate(_) | ItemKind::Gaps(_) | ItemKind::Parts(_) => true,
        _ => key
            .key
            .names()
            .is_some_and(|names| (1..=u8::MAX).zip(&names.first).any(|(id, name)| name.place != id)),
    }
}

/// Formats `value` with exactly [`PLACES`] decimal places.
fn places(value: Decimal) -> String {
    let rounded = value.round_dp_with_strategy(PLACES, RoundingStrategy::MidpointAwayFromZero);
    // Avoid printing a negative zero.
    let rounded = if rounded.is_zero() { Decimal::ZERO } else { rounded };
    format!("{rounded:.4}")
}

#[cfg(test)]
mod tests;
