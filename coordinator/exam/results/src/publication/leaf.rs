//! What a publication declares about each registration.

use std::collections::BTreeMap;

use exams::Stage;
use protocol::{
    hash::Hash,
    ids::{CandidateId, SittingId},
};
use serde::{Deserialize, Serialize};

use crate::{Entry, OutOf, Points, Results, Row, Status, Table, outcome::Counts};

/// What is declared about one registration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Leaf {
    /// The number on the admit card.
    pub candidate: CandidateId,
    /// SHA-256 of their sheet's line. It also salts this leaf.
    pub sheet: Hash,
    /// A provisional key has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status: Option<Status>,
    /// Only for the qualified, the not qualified and the scored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub result: Option<Declared>,
}

/// Somebody's marks and place.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Declared {
    /// Of the attempt that counts.
    pub sitting: SittingId,
    /// Such as `1v1`.
    pub paper: String,
    /// Out of their own maximum.
    pub marks: OutOf,
    /// The total of each section that they had, by the section's name.
    pub sections: BTreeMap<String, Points>,
    /// On the base paper's scale, if theirs was equated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub equated: Option<OutOf>,
    /// What the board's awards add. Neither `marks` nor `equated` includes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub awarded: Option<Points>,
    /// Absent without a pass mark.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub needed: Option<Points>,
    /// The best has 1, and equals share a rank.
    pub rank: u32,
    /// With seven places.
    pub percentile: String,
}

/// The counts that a manifest of this stage has.
pub(crate) fn counts(stage: Stage, results: &Results) -> Counts {
    if stage.has_results() {
        results.counts()
    } else {
        Counts::new()
    }
}

/// What a publication of this stage declares, by number.
pub fn leaves(stage: Stage, table: &Table, results: &Results) -> impl Iterator<Item = Leaf> {
    let leaf = move |(entry, row): (&Entry, &Row)| Leaf {
        candidate: entry.candidate,
        sheet: entry.sheet,
        status: stage.has_results().then_some(row.status),
        result: stage.has_results().then(|| Declared::of(results, row)).flatten(),
    };
    table.entries().iter().zip(&results.rows).map(leaf)
}

impl Declared {
    /// What the pass mark and the rank go by: the equated marks or else the own ones, with the award.
    pub fn total(&self) -> OutOf {
        self.equated.unwrap_or(self.marks).plus(self.awarded)
    }

    pub(crate) fn of(results: &Results, row: &Row) -> Option<Self> {
        let score = row.score.as_ref().filter(|_| row.is_declared())?;
        let section = |one: &crate::SectionScore| {
            (
                results.sections[usize::from(one.section)].clone(),
                one.marks.total,
            )
        };
        Some(Self {
            sitting: score.sitting,
            paper: results.paper(score).to_owned(),
            marks: score.marks,
            sections: score.sections.iter().map(section).collect(),
            equated: row.equated,
            awarded: row.awarded,
            needed: row.needed,
            rank: row.rank?,
            percentile: results.percentile(row)?.text(),
        })
    }
}
