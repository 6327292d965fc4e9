//! Item analysis: how hard each item was, whether it told good candidates from weak ones, what was chosen instead, where
//! it was left out. The ops API feeds it one candidate after the other; it keeps sums alone, never candidates.
//!
//! Formulas (`docs/reference/scoring.md` says how to read them). Over the candidates whose item is decided (not under review, not
//! unmarked, not dropped):
//! - facility: mean marks ÷ the item's maximum; below nothing where penalties prevail;
//! - item-rest: Pearson's correlation of the item's marks with the total without the item;
//! - upper-lower: the facility in the best 27 % less that in the weakest 27 %, by total, equal totals by number;
//! - an item that was left out is "not reached" when nothing after it in the candidate's own order was answered, else
//!   "omitted".
//!
//! Sums are exact; the quotients are rounded to four places at the end, halves away from nothing.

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

pub use labels::LABELS_MAX;
pub use order::ItemOrder;
pub use tally::Tally;

use crate::{
    answer_key::{AnswerKey, ItemKey, Wording},
    scoring::ItemScore,
};
use item::Sums;

/// Of the upper and the lower group, in hundredths of the candidates.
pub const GROUP_PERCENT: usize = 27;

/// Places of what is reported.
pub(crate) const PLACES: u32 = 4;

/// One candidate's attempt, as it was scored.
#[derive(Debug)]
pub struct Taken<'a> {
    /// The candidate who sat the attempt.
    pub candidate: CandidateId,
    /// Where they are registered.
    pub district: DistrictId,
    /// The candidate's marks over all items.
    pub total: Decimal,
    /// What each item brought.
    pub items: &'a BTreeMap<ItemNo, ItemScore>,
    /// What they gave.
    pub responses: &'a BTreeMap<ItemNo, &'a Response>,
    /// The items in the order in which they met them; empty where it is not known.
    pub order: &'a [ItemNo],
}

/// Who belongs to the upper and who to the lower group.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Groups {
    /// The greatest of the lower and the least of the upper.
    bounds: Option<(Rank, Rank)>,
}

type Rank = (Decimal, CandidateId);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Group {
    Upper,
    Middle,
    Lower,
}

/// What all candidates' attempts say about the items.
#[derive(Debug)]
pub struct Analysis {
    groups: Groups,
    items: BTreeMap<ItemNo, Sums>,
    candidates: u32,
    knows_order: bool,
}

/// What is known of one item.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ItemReport {
    /// The item's number in the paper.
    pub item: ItemNo,
    /// Its greatest marks.
    pub max: String,
    /// Candidates for whom it is decided.
    pub candidates: u32,
    /// Candidates for whom a person must still decide.
    pub undecided: u32,
    /// Mean marks ÷ maximum; none for a dropped item.
    pub facility: Option<String>,
    /// Item-rest correlation; none where all have the same marks, or the same rest.
    pub item_rest: Option<String>,
    /// Upper less lower facility.
    pub upper_lower: Option<String>,
    /// Left out, though something after it was answered.
    pub omitted: u32,
    /// Left out with everything after it; none where the candidates' order is not known.
    pub not_reached: Option<u32>,
    /// What was given how often, the most frequent first; none for texts.
    pub given: Vec<GivenReport>,
    /// The same statistics for each district by itself.
    pub districts: Vec<DistrictReport>,
}

/// One response to an item, or an option of it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GivenReport {
    /// An option's number, a number, an order (`3,1,2`), a pair (`1-2`), a part's (`2:3`); `other` for all beyond
    /// the first 200.
    pub given: String,
    /// The same in the question's words, where the numbers in `given` are not the places in the paper's file.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub words: String,
    /// By how many.
    pub candidates: u32,
    /// What these have in total, on average.
    pub mean_total: String,
}

/// An item in one district.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DistrictReport {
    /// The district whose candidates are counted here.
    pub district: DistrictId,
    /// Candidates for whom it is decided.
    pub candidates: u32,
    /// Mean marks ÷ maximum.
    pub facility: Option<String>,
    /// Left out, though something after it was answered.
    pub omitted: u32,
    /// Left out with everything after it.
    pub not_reached: u32,
}

impl ItemReport {
    /// Whether weak candidates did better on it than strong ones, as they do when its key is wrong.
    ///
    /// By chance alone, a correlation among n candidates has the variance 1 ÷ (n − 1). This is a one-sided test at 5 %.
    pub fn is_doubtful(&self) -> bool {
        const CRITICAL_Z: f64 = -1.645;
        let correlation = self.item_rest.as_ref().and_then(|text| text.parse::<f64>().ok());
        correlation.is_some_and(|own| own * f64::from(self.candidates.saturating_sub(1)).sqrt() < CRITICAL_Z)
    }
}

impl Groups {
    /// From every candidate's total. With fewer than two candidates there are no groups.
    pub fn of(mut totals: Vec<Rank>) -> Self {
        totals.sort_unstable();
        // Rounded to the nearest whole candidate, the half up; at least one.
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
    /// An analysis of items with these maxima.
    pub fn new(maxima: BTreeMap<ItemNo, Decimal>, groups: Groups) -> Self {
        let items = maxima.into_iter().map(|(no, max)| (no, Sums::new(max)));
        Self {
            groups,
            items: items.collect(),
            candidates: 0,
            knows_order: true,
        }
    }

    /// Takes a candidate in.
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

    /// One candidate, to be summed with those who gave the same answer.
    pub fn tally_of(&self, candidate: CandidateId, total: Decimal) -> Tally {
        Tally::of(total, self.groups.group((total, candidate)))
    }

    /// Takes in, for one item, the candidates of a district who gave the same response and got the same marks.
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

    /// Counts the candidates whose answers come through [`Self::add_alike`].
    pub fn count(&mut self, candidates: u32) {
        self.candidates += candidates;
    }

    /// How many candidates were taken in.
    pub fn candidates(&self) -> u32 {
        self.candidates
    }

    /// What they say, by item.
    pub fn report(&self) -> Vec<ItemReport> {
        let knows_order = self.knows_order;
        self.items
            .iter()
            .map(|(no, sums)| sums.report(*no, knows_order))
            .collect()
    }

    /// The same with [`GivenReport::words`] for pairs, and for options that the paper has in another order than its file.
    pub fn report_in_words(&self, paper: &Paper, key: &AnswerKey) -> Vec<ItemReport> {
        self.worded(paper, key, is_reordered)
    }

    /// The same with words for every item, for a reader who does not have the paper's file at hand.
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

/// Whether the ids of an item's options may differ from their places in the file that it came from.
fn is_reordered(item: &Item, key: &ItemKey) -> bool {
    match item.kind {
        ItemKind::Match(_) | ItemKind::Associate(_) | ItemKind::Gaps(_) | ItemKind::Parts(_) => true,
        _ => key
            .key
            .names()
            .is_some_and(|names| (1..=u8::MAX).zip(&names.first).any(|(id, name)| name.place != id)),
    }
}

/// With the places that are reported, always all of them.
fn places(value: Decimal) -> String {
    let rounded = value.round_dp_with_strategy(PLACES, RoundingStrategy::MidpointAwayFromZero);
    // Nothing has no sign.
    let rounded = if rounded.is_zero() { Decimal::ZERO } else { rounded };
    format!("{rounded:.4}")
}

#[cfg(test)]
mod tests;
