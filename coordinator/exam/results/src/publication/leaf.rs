//! The leaves of a publication, one for each registration.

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
    pub candidate: CandidateId,
    /// SHA-256 of their sheet's line. It also salts this leaf.
    pub sheet: Hash,
    /// The candidate's status. `None` in a provisional key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status: Option<Status>,
    /// The marks and rank. Present only for the statuses qualified, not qualified and scored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub result: Option<Declared>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Declared {
    /// The sitting of the attempt that counts.
    pub sitting: SittingId,
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// The raw marks, out of the candidate's own maximum.
    pub marks: OutOf,
    /// The total of each section that they had, by the section's name.
    pub sections: BTreeMap<String, Points>,
    /// The marks on the common scale, if the candidate's paper was equated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub equated: Option<OutOf>,
    /// The extra marks that the board's orders award. Neither `marks` nor `equated` includes them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub awarded: Option<Points>,
    /// The lowest total that passes. Absent if there is no pass mark.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub needed: Option<Points>,
    /// The rank, from 1 for the best. Tied candidates share a rank.
    pub rank: u32,
    /// The percentile, with seven decimal places.
    pub percentile: String,
}

/// Returns the counts for a manifest. They are empty for a stage that declares no results.
pub(crate) fn counts(stage: Stage, results: &Results) -> Counts {
    if stage.has_results() {
        results.counts()
    } else {
        Counts::new()
    }
}

/// Returns the leaves of a publication of this `stage`, in the order of candidate numbers.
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
    /// Returns the marks that decide passing and rank: the equated marks or else the raw marks, plus `awarded`.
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
