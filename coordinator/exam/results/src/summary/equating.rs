//! The effect of equating on the candidates of each paper, compared with counting their raw marks.

use std::collections::BTreeMap;

use papers::plural;
use protocol::ids::CandidateId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    Inputs, OutOf, PaperGroup, Points, Results, Row, Rules, Table,
    equating::{CANDIDATES_MIN, Totals},
    rules::scale_in_words,
};

/// The maximum number of rows in a conversion table. A paper with more marks than this gets a table in larger steps.
const TABLE_ROWS_MAX: i64 = 1_001;

/// The effect of equating on the candidates who are ranked on one paper, including the withheld.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct EquatingEffect {
    /// The paper that is equated, such as `2v1`.
    pub paper: String,
    /// The total that gains most by equating. Null if nobody gains.
    pub largest_gain: Option<EquatedMarks>,
    /// The total that loses most by equating. Null if nobody loses.
    pub largest_loss: Option<EquatedMarks>,
    /// The candidates who pass, and would fail with their raw marks.
    pub lifted: Vec<CandidateId>,
    /// The candidates who fail, and would pass with their raw marks.
    pub lowered: Vec<CandidateId>,
    /// The conversion table: each whole total from 0 to the maximum, paired with its equated value.
    #[serde(default)]
    pub table: Vec<[OutOf; 2]>,
}

/// One total before and after equating, without any extra marks awarded by an order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct EquatedMarks {
    /// The marks on the candidate's own paper.
    pub from: OutOf,
    /// The equated marks on the common scale.
    pub to: OutOf,
    /// The size of the gain or loss, in marks of the common scale.
    pub by: Points,
}

/// Returns the effect on each equated paper, in natural order (`9v1` before `10v1`).
pub(super) fn effects(table: &Table, results: &Results, inputs: &Inputs) -> Vec<EquatingEffect> {
    let rules = inputs.current_rules();
    let blank = |group: &PaperGroup| {
        let (conversion, max) = (results.conversion(group)?, group.max);
        let step = (max.0 / Points::ONE.0 / TABLE_ROWS_MAX + 1) * Points::ONE.0;
        let totals = (0..max.0)
            .step_by(step as usize)
            .chain([max.0])
            .map(|total| OutOf {
                total: Points(total),
                max,
            });
        let table = totals.map(|marks| [marks, conversion.apply(marks)]).collect();
        Some((
            group.paper.clone(),
            EquatingEffect {
                paper: group.paper.clone(),
                table,
                ..EquatingEffect::default()
            },
        ))
    };
    let mut all: BTreeMap<_, _> = results.papers.iter().filter_map(blank).collect();
    for (entry, row) in table.entries().iter().zip(&results.rows) {
        let Some((score, to)) = row.score.as_ref().zip(row.equated) else {
            continue;
        };
        let Some(effect) = all.get_mut(results.paper(score)) else {
            continue;
        };
        effect.note(score.marks, to);
        let ordered = inputs.decisions.adjustments.marks_for(entry.candidate);
        match row.passes().zip(passes_as_scored(row, ordered, &rules)) {
            Some((true, false)) => effect.lifted.push(entry.candidate),
            Some((false, true)) => effect.lowered.push(entry.candidate),
            Some(_) | None => {}
        }
    }
    let mut all: Vec<_> = all.into_values().collect();
    all.sort_by_key(|one| one.paper.len());
    all
}

/// Returns messages about the papers whose treatment is undecided, which give the cause and the change that the rules
/// need.
pub(super) fn blockers(results: &Results, rules: &Rules) -> Vec<String> {
    let undecided: Vec<_> = results
        .papers
        .iter()
        .filter(|one| one.treatment.is_none())
        .collect();
    let lacks_scale = results.declared.is_some() && results.scale.is_empty() && results.fixed_by.is_none();
    if lacks_scale && !undecided.is_empty() {
        return vec![format!(
            "candidates sat {}, and the exam has no scale; declare in the rules which papers form the scale, or that each counts as scored",
            plural::counted(results.papers.len(), "paper", "different papers")
        )];
    }
    let blocker = |one: &PaperGroup| {
        let (name, count) = (one.name(), one.candidates);
        let why = match (rules.papers.get(&one.paper), results.fixed_by) {
            (Some(_), Some(number)) => {
                return format!(
                    "the rules for {name} need another scale than publication {number} has fixed; take that back, or order a new normalisation in the rules"
                );
            }
            (Some(_), None) => {
                return format!(
                    "{name} has no scale to be normalised to; in the rules, make a paper that was sat the base"
                );
            }
            (None, _) if results.declared.is_some() => "which is not in the scale".to_owned(),
            (None, _) => {
                format!(
                    "and only shifts of {CANDIDATES_MIN} that were drawn by lot are normalised without asking"
                )
            }
        };
        format!("{count} sat {name}, {why}; say in the rules whether it is normalised")
    };
    undecided.into_iter().map(blocker).collect()
}

/// Warns of each declared paper that is missing from the scale, or that is too small to be a steady part of it.
pub(super) fn scale_warnings(results: &Results) -> Vec<String> {
    let declared = results
        .declared
        .iter()
        .flatten()
        .filter(|_| results.fixed_by.is_none());
    let is_large = |one: &PaperGroup| one.candidates >= CANDIDATES_MIN;
    // If all papers are small, [`warning`] says so in one line.
    let has_large = results.papers.iter().any(is_large);
    let each = declared.filter_map(|paper| match results.papers.iter().find(|one| one.paper == *paper) {
        None => Some(format!(
            "paper {paper} is declared as part of the scale, but it was cancelled or nobody sat it; the scale is {}",
            scale_in_words(results.scale.keys())
        )),
        Some(one) => (has_large && !is_large(one)).then(|| {
            format!(
                "{} is part of the scale, but only {} count on it, so chance moves everybody's marks; the rules can take it out",
                one.name(),
                one.candidates
            )
        }),
    });
    each.collect()
}

pub(super) fn passes_as_scored(row: &Row, ordered: Option<Points>, rules: &Rules) -> Option<bool> {
    let mut row = row.clone();
    row.equated = None;
    row.award(ordered);
    row.needed = rules.needed(row.relaxation, row.marks()?.max);
    row.passes()
}

impl EquatingEffect {
    fn note(&mut self, from: OutOf, to: OutOf) {
        let gain = to.total.0 - from.scaled_to(to.max).0;
        let largest = if gain > 0 {
            &mut self.largest_gain
        } else {
            &mut self.largest_loss
        };
        let by = Points(gain.abs());
        if by > largest.map_or_default(|one| one.by) {
            *largest = Some(EquatedMarks { from, to, by });
        }
    }
}

/// Warns if the rules force equating on groups that are too small for it. It names the paper on which marks change most.
pub(super) fn warning(effects: &[EquatingEffect], results: &Results) -> Option<String> {
    let scale: u64 = results.scale.values().map(Totals::candidates).sum();
    let small = effects.iter().filter_map(|one| {
        let own = results.totals.get(&one.paper)?.candidates();
        let largest = one
            .largest_gain
            .into_iter()
            .chain(one.largest_loss)
            .max_by_key(|one| one.by)?;
        (own.min(scale) < CANDIDATES_MIN.into()).then_some((&one.paper, own, largest))
    });
    let (paper, own, EquatedMarks { from, to, .. }) = small.clone().max_by_key(|(.., largest)| largest.by)?;
    let name = results.papers.iter().find(|one| one.paper == *paper)?.name();
    let others = match small.count() {
        1 => String::new(),
        count => format!(". In all, {count} papers have too few"),
    };
    Some(format!(
        "{name} is normalised although {own} count on it and {scale} make the scale, where each needs {CANDIDATES_MIN}: chance decides the marks, and turns {from} into {to}; the rules can leave its marks as they are{others}"
    ))
}
