//! Groups of candidates whose electives do not fit a paper, as reported in planning warnings and alarms.

use std::fmt;

use protocol::{ids::CandidateId, wording::and_more};
use serde::{Deserialize, Serialize};

const NAMED_MAX: usize = 20;

/// A group of candidates that may be too large to list.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct NamedCandidates {
    /// The number of candidates in the group.
    pub count: usize,
    /// The lowest 20 candidate numbers.
    pub first: Vec<CandidateId>,
}

/// Candidates whose electives give them a different maximum score than most candidates have.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct OtherMaximum {
    /// The candidates whose maximum differs.
    pub candidates: NamedCandidates,
    /// These candidates' maxima as decimal text, in ascending order.
    pub maxima: Vec<String>,
    /// The maximum of the other candidates. Null if nobody chose any elective of the paper.
    pub usual: Option<String>,
}

impl From<Vec<CandidateId>> for NamedCandidates {
    fn from(mut all: Vec<CandidateId>) -> Self {
        all.sort_unstable();
        Self {
            count: all.len(),
            first: all.iter().copied().take(NAMED_MAX).collect(),
        }
    }
}

/// Writes a text such as `candidates 7, 9 and 12 more`.
impl fmt::Display for NamedCandidates {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let numbers = self
            .first
            .iter()
            .map(ToString::to_string)
            .collect::<Vec<_>>()
            .join(", ");
        match self.count.saturating_sub(self.first.len()) {
            0 if self.count == 1 => write!(f, "candidate {numbers}"),
            0 => write!(f, "candidates {numbers}"),
            more => write!(f, "candidates {numbers} {}", and_more(more)),
        }
    }
}

impl fmt::Display for OtherMaximum {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (candidates, maxima) = (&self.candidates, self.maxima.join(" or "));
        match &self.usual {
            Some(usual) => write!(
                f,
                "the electives of {candidates} give a maximum of {maxima}, and those of the others {usual}"
            ),
            None => write!(
                f,
                "nobody chose any elective of the paper, so {candidates} would get only its common sections"
            ),
        }
    }
}
