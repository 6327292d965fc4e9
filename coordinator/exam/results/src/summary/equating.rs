//! What equating does to the candidates of each paper, compared with counting their marks as scored.

use protocol::ids::CandidateId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    Inputs, OutOf, PaperGroup, Points, Results, Row, Rules, Table, equating::CANDIDATES_MIN, rules::Treatment,
};

/// What equating does to those who are ranked on one paper. The withheld are among them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct EquatingEffect {
    /// The paper that is equated, such as `2v1`.
    pub paper: String,
    /// Null if nobody gains.
    pub largest_gain: Option<EquatedMarks>,
    /// Null if nobody loses.
    pub largest_loss: Option<EquatedMarks>,
    /// Everybody who passes, and would fail if the paper counted as scored.
    pub lifted: Vec<CandidateId>,
    /// Everybody who fails, and would pass if the paper counted as scored.
    pub lowered: Vec<CandidateId>,
}

/// One total before and after equating, without awards.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct EquatedMarks {
    /// The marks on the candidate's own paper.
    pub from: OutOf,
    /// What they are worth on the base paper.
    pub to: OutOf,
    /// The size of the gain or loss, in marks of the base paper.
    pub by: Points,
}

/// One effect for each paper that is equated.
pub(super) fn effects(table: &Table, results: &Results, inputs: &Inputs) -> Vec<EquatingEffect> {
    let rules = inputs.current_rules();
    let effect = |group: &PaperGroup| {
        let mut effect = EquatingEffect {
            paper: group.paper.clone(),
            ..EquatingEffect::default()
        };
        for (entry, row) in table.entries().iter().zip(&results.rows) {
            let both = row.score.as_ref().zip(row.equated);
            let Some((score, to)) = both.filter(|(score, _)| results.paper(score) == group.paper) else {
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
        effect
    };
    results
        .papers
        .iter()
        .filter(|one| one.treatment == Some(Treatment::Equate))
        .map(effect)
        .collect()
}

fn passes_as_scored(row: &Row, ordered: Option<Points>, rules: &Rules) -> Option<bool> {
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
        if by > largest.map(|one| one.by).unwrap_or_default() {
            *largest = Some(EquatedMarks { from, to, by });
        }
    }

    /// Warns if the rules force equating on groups that are too small for it, and that changes anybody's marks.
    pub(super) fn warning(&self, papers: &[PaperGroup]) -> Option<String> {
        let own = papers.iter().find(|one| one.paper == self.paper)?.candidates;
        let base = papers
            .iter()
            .find(|one| one.treatment == Some(Treatment::Base))?
            .candidates;
        let EquatedMarks { from, to, .. } = self
            .largest_gain
            .into_iter()
            .chain(self.largest_loss)
            .max_by_key(|one| one.by)?;
        (own.min(base) < CANDIDATES_MIN).then(|| {
            format!(
                "paper {} is equated although {own} sat it and {base} the base paper, where each needs {CANDIDATES_MIN}: chance decides \
                 the marks, and turns {from} into {to}; the rules can count it as-scored instead",
                self.paper
            )
        })
    }
}
