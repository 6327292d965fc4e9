//! What a candidate with a disability is granted, and how the record of an exam keeps it: as notes ([`Event::Incident`]), which every
//! version reads. Needs are personal data: they stand in no log file and in no metric.

use std::collections::BTreeSet;

use numbered::numbered;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{ids::GrantId, merge::MergedAttempt, record::Event};

/// The identity of the first need's note. It stands in logs: never change it. Notes of overtaken answers have greater ones.
const FIRST_NOTE: u64 = 0x4e45_4544_0000;

/// An accommodation that a candidate with a disability is granted.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Need {
    /// Extra time. The roster has it as `extra_permille`, never among the others.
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

/// The needs of one candidate.
pub type Needs = BTreeSet<Need>;

impl Need {
    const ALL: [Self; 5] = [
        Self::Time,
        Self::Scribe,
        Self::Letters,
        Self::Contrast,
        Self::Reader,
    ];

    /// Its name in rosters and in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Time => "time",
            Self::Scribe => "scribe",
            Self::Letters => "letters",
            Self::Contrast => "contrast",
            Self::Reader => "reader",
        }
    }

    /// Its note, the same at every node.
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

/// As a roster's cell has them: `scribe, letters`.
pub fn listed(needs: &Needs) -> String {
    needs
        .iter()
        .map(|need| need.name())
        .collect::<Vec<_>>()
        .join(", ")
}

/// Every need that stood in the roster at some time while the exam was open.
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
