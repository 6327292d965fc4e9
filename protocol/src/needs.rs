//! Needs: the accommodations granted to a candidate with a disability. An attempt records them as notes
//! ([`Event::Incident`]), which every version can read. Needs are personal data, so they must not appear in diagnostic
//! logs or metrics.

use std::collections::BTreeSet;

use numbered::numbered;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{ids::GrantId, merge::MergedAttempt, record::Event};

/// The id of the first need's note. It is stored in logs, so never change it. The notes of [`crate::merge::Overtaken`]
/// have greater ids.
const FIRST_NOTE: u64 = 0x4e45_4544_0000;

/// An accommodation that a candidate with a disability is granted.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Need {
    /// Extra time. A candidate list has it as `extra_permille`, never among the other needs.
    Time = 0,
    /// Somebody enters the answers for the candidate.
    Scribe = 1,
    /// The page shows large letters.
    Letters = 2,
    /// The page uses high contrast.
    Contrast = 3,
    /// A screen reader, or somebody who reads aloud.
    Reader = 4,
}

/// The accommodations of one candidate.
pub type Needs = BTreeSet<Need>;

impl Need {
    const ALL: [Self; 5] = [
        Self::Time,
        Self::Scribe,
        Self::Letters,
        Self::Contrast,
        Self::Reader,
    ];

    /// Returns the need's name in lists and in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Time => "time",
            Self::Scribe => "scribe",
            Self::Letters => "letters",
            Self::Contrast => "contrast",
            Self::Reader => "reader",
        }
    }

    /// Returns the note that records this need in an attempt. It is the same at every node.
    pub fn note(self) -> Event {
        Event::Incident {
            id: self.id(),
            note: format!("need in the roster: {}", self.name()),
        }
    }

    fn id(self) -> GrantId {
        GrantId(FIRST_NOTE + self as u64)
    }
}

/// Formats needs as in a list's cell: `scribe, letters`.
pub fn listed(needs: &Needs) -> String {
    needs
        .iter()
        .map(|need| need.name())
        .collect::<Vec<_>>()
        .join(", ")
}

/// Returns the accommodations that nodes noted from the list while the attempt was open, even if the list no longer
/// lists them.
pub fn noted(attempt: &MergedAttempt) -> Needs {
    let is_noted = |need: &Need| attempt.incidents.contains_key(&need.id());
    Need::ALL.into_iter().filter(is_noted).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec::golden::check_variants;

    #[test]
    fn needs_and_their_notes_keep_their_numbers() {
        check_variants(&[
            ("00", Need::Time),
            ("01", Need::Scribe),
            ("02", Need::Letters),
            ("03", Need::Contrast),
            ("04", Need::Reader),
        ]);
        let ids = [7, 0x4e45_4544_0001, 0x4e45_4544_0004];
        let attempt = MergedAttempt {
            incidents: ids.map(|id| (GrantId(id), String::new())).into(),
            ..MergedAttempt::default()
        };
        assert_eq!(listed(&noted(&attempt)), "scribe, reader");
    }
}
