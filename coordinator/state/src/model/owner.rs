//! Names the entity (the owner) that an audit entry's old and new values belong to, and lists the fields whose values
//! must be hidden.

use std::fmt;

use protocol::ids::CandidateId;

/// The candidate fields for which the audit log records only that they changed, because nothing can be erased from a
/// hash chain. Each is paired with the cluster level from which it is hidden.
const HIDDEN: [(&str, u16); 8] = [
    ("name", 9),
    ("mother's name", 9),
    ("date of birth", 9),
    ("category", 10),
    ("disability", 10),
    ("gender", 10),
    ("needs", 10),
    // A registration's extra time would reveal a disability.
    ("extra minutes an hour", 10),
];

/// The candidate or other entity that audited values belong to. Owners sort by their label, and that order affects the
/// audit chain's hashes.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Owner {
    label: String,
    is_candidate: bool,
}

impl Owner {
    /// Whether this field's values are kept out of the audit log at cluster level `level`.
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
