//! What the old and new values in an audit entry belong to, and which of them the entry must not show.

use std::fmt;

use protocol::ids::CandidateId;

/// A hash chain cannot forget, so it says only that these fields of a candidate changed. Each has the level from which that holds.
const HIDDEN: [(&str, u16); 8] = [
    ("name", 9),
    ("mother's name", 9),
    ("date of birth", 9),
    ("category", 10),
    ("disability", 10),
    ("gender", 10),
    ("needs", 10),
    // A registration's extra time would tell the disability.
    ("extra minutes an hour", 10),
];

/// A candidate, or anything else that has values. Owners sort by their label, and that order is part of the audit chain.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Owner {
    label: String,
    is_candidate: bool,
}

impl Owner {
    /// Whether coordinators of this level keep the field's values out of the audit log.
    pub(crate) fn hides(&self, field: &str, level: u16) -> bool {
        self.is_candidate
            && HIDDEN
                .iter()
                .any(|(name, since)| *name == field && *since <= level)
    }
}

impl From<CandidateId> for Owner {
    fn from(id: CandidateId) -> Self {
        Self {
            label: format!("candidate {id}"),
            is_candidate: true,
        }
    }
}

impl From<String> for Owner {
    fn from(label: String) -> Self {
        Self {
            label,
            is_candidate: false,
        }
    }
}

impl fmt::Display for Owner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.label)
    }
}
