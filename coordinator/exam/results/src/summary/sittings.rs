//! The result by sitting, before and after normalisation. Only declared marks are included, so no statistic reveals a
//! withheld result.

use std::collections::BTreeMap;

use protocol::ids::SittingId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::equating::passes_as_scored;
use crate::{Inputs, OutOf, Points, Results, Table};

/// The number of equal steps into which [`GroupMarks::at_least`] divides the maximum.
pub const CURVE_STEPS: usize = 50;

/// The statistics of one sitting's results.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SittingResult {
    /// The sitting's number.
    pub sitting: SittingId,
    /// The sitting's title.
    pub title: String,
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// The number of candidates who were to sit it. For a reserve sitting, this is the number who did sit it.
    pub allotted: u32,
    /// The number of candidates who have an attempt in it.
    pub sat: u32,
    /// The number of those attempts that count and are declared. `before` and `after` are computed from them.
    pub counted: u32,
    /// The marks before normalisation. Null if no attempt counts.
    pub before: Option<GroupMarks>,
    /// The marks after normalisation. Null if no attempt counts, or while the rules leave the paper undecided.
    pub after: Option<GroupMarks>,
}

/// The marks of one sitting's candidates.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GroupMarks {
    /// The mean marks to two decimal places, without any extra marks awarded by an order.
    pub mean: OutOf,
    /// The number of candidates who pass, counting extra marks awarded by an order. Null if there is no pass mark.
    pub passed: Option<u32>,
    /// How many have at least 0 %, 2 %, 4 % and so on of their maximum.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub at_least: Vec<u32>,
}

/// Each candidate's marks, and whether they pass.
type Marks = Vec<(OutOf, Option<bool>)>;

pub(super) fn rows(table: &Table, results: &Results, inputs: &Inputs) -> Vec<SittingResult> {
    let (rules, decisions) = (inputs.current_rules(), &inputs.decisions);
    let mut all = BTreeMap::<SittingId, (SittingResult, Marks, Marks)>::new();
    for (entry, row) in table.entries().iter().zip(&results.rows) {
        if let Some(own) = entry.sitting.filter(|_| !entry.removed) {
            let sat = entry
                .attempts
                .iter()
                .map(|one| one.sitting)
                .rfind(|id| decisions.original_of(*id) == own);
            all.entry(sat.unwrap_or(own)).or_default().0.allotted += 1;
        }
        for attempt in &entry.attempts {
            all.entry(attempt.sitting).or_default().0.sat += 1;
        }
        if let Some(score) = row.score.as_ref().filter(|_| row.is_declared()) {
            let (_, before, after) = all.entry(score.sitting).or_default();
            before.push((
                score.marks,
                passes_as_scored(row, decisions.adjustments.marks_for(entry.candidate), &rules),
            ));
            after.extend(row.rank.and(row.earned()).map(|marks| (marks, row.passes())));
        }
    }
    let rows = decisions.sittings.iter().map(|(id, facts)| {
        let (counts, before, after) = all.remove(id).unwrap_or_default();
        SittingResult {
            sitting: *id,
            title: table
                .title(*id)
                .map_or_else(|| format!("Sitting {id}"), str::to_owned),
            paper: facts.paper.clone(),
            allotted: (counts.allotted + facts.resit.len() as u32).max(counts.sat),
            sat: counts.sat,
            counted: before.len() as u32,
            before: GroupMarks::of(&before),
            after: GroupMarks::of(&after),
        }
    });
    rows.filter(|one| one.allotted > 0).collect()
}

impl GroupMarks {
    fn of(all: &Marks) -> Option<Self> {
        const HUNDREDTH: i64 = Points::ONE.0 / 100;
        let max = all.iter().map(|(marks, _)| marks.max).max()?;
        let sum = all
            .iter()
            .map(|(marks, _)| i128::from(marks.scaled_to(max).0))
            .sum();
        let total = Points(Points::quotient(sum, all.len() as i128 * i128::from(HUNDREDTH)).0 * HUNDREDTH);
        let mut at_least = vec![0; CURVE_STEPS + 1];
        for (marks, _) in all.iter().filter(|(marks, _)| marks.total.0 >= 0) {
            let step = (marks.total.0 * CURVE_STEPS as i64)
                .checked_div(marks.max.0)
                .unwrap_or_default();
            at_least[CURVE_STEPS.min(step as usize)] += 1;
        }
        for step in (0..CURVE_STEPS).rev() {
            at_least[step] += at_least[step + 1];
        }
        Some(Self {
            mean: OutOf { total, max },
            passed: all.iter().map(|(_, passes)| passes.map(u32::from)).sum(),
            at_least,
        })
    }
}

impl SittingResult {
    /// Formats the means and then the pass rates, each before and after normalisation. A missing value is a dash.
    pub fn cells(&self) -> [String; 4] {
        let [before, after] = [&self.before, &self.after].map(Option::as_ref);
        let mean = |marks: Option<&GroupMarks>| Some(format!("{:.2}", marks?.mean.total.decimal()));
        let rate = |marks: Option<&GroupMarks>| {
            Some(format!(
                "{:.1}%",
                100.0 * f64::from(marks?.passed?) / f64::from(self.counted)
            ))
        };
        [mean(before), mean(after), rate(before), rate(after)].map(|cell| cell.unwrap_or_else(|| "–".into()))
    }
}
