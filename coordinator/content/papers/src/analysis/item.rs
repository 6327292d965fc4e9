//! The running sums of one item, and the statistics derived from them.

use std::collections::BTreeMap;

use protocol::{
    ids::{DistrictId, ItemNo},
    response::Response,
};
use rust_decimal::Decimal;

use super::{DistrictReport, ItemReport, Tally, evidence::KeyEvidence, labels::Given, places, tally::steps};
use crate::scoring::{ItemScore, Verdict};

#[derive(Debug)]
pub(super) struct Sums {
    max: Decimal,
    all: Tried,
    undecided: u32,
    is_dropped: bool,
    upper: Mean,
    lower: Mean,
    rest: Moments,
    pub(super) given: Given,
    evidence: KeyEvidence,
    districts: BTreeMap<DistrictId, Tried>,
}

#[derive(Debug, Clone, Copy, Default)]
struct Mean {
    marks: Decimal,
    candidates: u32,
}

/// A [`Mean`] with the numbers of candidates who omitted or did not reach the item.
#[derive(Debug, Clone, Copy, Default)]
struct Tried {
    mean: Mean,
    omitted: u32,
    not_reached: u32,
}

/// The sums for correlating an item's marks (x) with the total of the other items (y).
#[derive(Debug, Clone, Copy, Default)]
struct Moments {
    count: i128,
    x: i128,
    y: i128,
    xx: i128,
    yy: i128,
    xy: i128,
}

impl Sums {
    pub(super) fn new(max: Decimal) -> Self {
        Self {
            max,
            all: Tried::default(),
            undecided: 0,
            is_dropped: false,
            upper: Mean::default(),
            lower: Mean::default(),
            rest: Moments::default(),
            given: Given::default(),
            evidence: KeyEvidence::default(),
            districts: BTreeMap::new(),
        }
    }

    pub(super) fn add(
        &mut self,
        district: DistrictId,
        (score, response): (&ItemScore, Option<&Response>),
        tally: &Tally,
    ) {
        match score.verdict {
            Verdict::Review | Verdict::Unmarked => self.undecided += tally.candidates,
            Verdict::Dropped => self.is_dropped = true,
            Verdict::Right | Verdict::Wrong | Verdict::Partial | Verdict::Omitted | Verdict::Bonus => {
                self.add_decided(district, score, tally);
            }
        }
        if let Some(response) = response {
            self.given.add(response, tally.candidates, tally.total());
            self.evidence.count(score.verdict, response, tally.candidates);
        }
    }

    pub(super) fn key_evidence(&self) -> KeyEvidence {
        let mut evidence = self.evidence.clone();
        if let Some(correlation) = self.rest.correlation().and_then(|text| text.parse::<f64>().ok()) {
            evidence.add_correlation(correlation, self.all.mean.candidates);
        }
        evidence
    }

    fn add_decided(&mut self, district: DistrictId, score: &ItemScore, tally: &Tally) {
        for reached in [&mut self.all, self.districts.entry(district).or_default()] {
            reached.mean.add(score.marks, tally.candidates);
            if score.verdict == Verdict::Omitted {
                reached.omitted += tally.candidates - tally.not_reached;
                reached.not_reached += tally.not_reached;
            }
        }
        self.upper.add(score.marks, tally.upper);
        self.lower.add(score.marks, tally.lower);
        self.rest.add(score.marks, tally);
    }

    pub(super) fn report(&self, item: ItemNo, knows_order: bool) -> ItemReport {
        let upper_lower = self.upper.facility(self.max).zip(self.lower.facility(self.max));
        let left_out = if knows_order {
            (self.all.omitted, Some(self.all.not_reached))
        } else {
            (self.all.omitted + self.all.not_reached, None)
        };
        ItemReport {
            item,
            max: self.max.normalize().to_string(),
            candidates: self.all.mean.candidates,
            undecided: self.undecided,
            facility: self.facility(&self.all),
            item_rest: self.rest.correlation(),
            upper_lower: upper_lower
                .filter(|_| !self.is_dropped)
                .map(|(upper, lower)| places(upper - lower)),
            omitted: left_out.0,
            not_reached: left_out.1,
            given: self.given.report(),
            districts: self
                .districts
                .iter()
                .map(|(id, of)| self.district(*id, of))
                .collect(),
        }
    }

    fn facility(&self, of: &Tried) -> Option<String> {
        of.mean
            .facility(self.max)
            .filter(|_| !self.is_dropped)
            .map(places)
    }

    fn district(&self, district: DistrictId, of: &Tried) -> DistrictReport {
        DistrictReport {
            district,
            candidates: of.mean.candidates,
            facility: self.facility(of),
            omitted: of.omitted,
            not_reached: of.not_reached,
        }
    }
}

impl Mean {
    fn add(&mut self, marks: Decimal, candidates: u32) {
        self.marks += marks * Decimal::from(candidates);
        self.candidates += candidates;
    }

    fn facility(self, max: Decimal) -> Option<Decimal> {
        self.marks.checked_div(max * Decimal::from(self.candidates))
    }
}

impl Moments {
    /// Adds the candidates in `tally`, who all got `marks`. Each candidate's y is their total minus `marks`.
    fn add(&mut self, marks: Decimal, tally: &Tally) {
        let (x, count) = (steps(marks), i128::from(tally.candidates));
        let rests = tally.totals - count * x;
        self.count += count;
        self.x += count * x;
        self.y += rests;
        self.xx += count * x * x;
        self.yy += tally.squares - 2 * x * tally.totals + count * x * x;
        self.xy += x * rests;
    }

    /// Returns Pearson's correlation, or `None` if x or y does not vary. The sums are exact; only the final quotient
    /// uses floating point.
    fn correlation(&self) -> Option<String> {
        let both = self.count * self.xy - self.x * self.y;
        let (of_x, of_y) = (
            self.count * self.xx - self.x * self.x,
            self.count * self.yy - self.y * self.y,
        );
        if of_x == 0 || of_y == 0 {
            return None;
        }
        let value = both as f64 / ((of_x as f64).sqrt() * (of_y as f64).sqrt());
        let rounded = Decimal::from_f64_retain(value.clamp(-1.0, 1.0))?;
        Some(places(rounded))
    }
}
