//! Summarises the candidates that a warning is about, as a count and the first few numbers.

use std::fmt;

use protocol::ids::CandidateId;

const NAMED_MAX: usize = 5;

/// A count of candidates with the first few numbers, displayed as `2 candidates (201, 202)`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Affected {
    count: usize,
    first: Vec<CandidateId>,
}

impl Affected {
    pub(super) fn add(&mut self, candidate: CandidateId) {
        self.count += 1;
        if self.first.len() < NAMED_MAX {
            self.first.push(candidate);
        }
    }

    /// Returns `None` if no candidate was added.
    pub(super) fn any(&self) -> Option<&Self> {
        (self.count > 0).then_some(self)
    }
}

impl fmt::Display for Affected {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let numbers: Vec<String> = self.first.iter().map(ToString::to_string).collect();
        let numbers = numbers.join(", ");
        match self.count {
            1 => write!(f, "candidate {numbers}"),
            count if count <= NAMED_MAX => write!(f, "{count} candidates ({numbers})"),
            count => write!(f, "{count} candidates ({numbers} and others)"),
        }
    }
}
