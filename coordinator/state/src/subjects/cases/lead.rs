//! Turns a lead (a suspicion raised by statistical screening of a closed exam) into a case. It is stored like a hall's
//! incident, but under a key that no hall can produce.

use std::collections::BTreeSet;

use protocol::{
    hall::EntryId,
    hash::Hash,
    ids::{CandidateId, DistrictId, SittingId},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{CaseId, IncidentRow, Kind, Source, Statement};
use crate::{
    model::{
        bounds::{REASON_BYTES_MAX, count_within, text},
        effects::Changes,
        rejection::Rejection,
    },
    state::State,
};

/// The maximum number of leads in one command, because the audit entry lists them all.
pub const LEADS_AT_ONCE_MAX: usize = 20;

/// The maximum number of candidates in one lead, which is the size of the largest venue that screening compares.
const CANDIDATES_MAX: usize = 5_000;

/// A finding of the screening: candidates whom a committee should investigate.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lead {
    /// The original sitting, never a reserve.
    pub sitting: SittingId,
    pub district: DistrictId,
    /// Either [`Kind::Agreement`] or [`Kind::Speed`].
    pub kind: Kind,
    /// The suspected candidates. There is at least one.
    pub candidates: BTreeSet<CandidateId>,
    /// A description of the statistical evidence and its strength.
    pub text: String,
}

impl State {
    /// Whether a case, open or decided, already exists for this lead.
    pub fn has_lead(&self, lead: &Lead) -> bool {
        self.subjects.cases.incidents.contains(&lead.id().key())
    }
}

impl Lead {
    /// Returns the id of the lead's case. It is derived from the candidates, so repeating the screening opens no second
    /// case about them.
    pub fn id(&self) -> CaseId {
        let numbers = self.candidates.iter().flat_map(|id| id.0.to_be_bytes());
        let Hash(hash) = Hash::sha256(&numbers.collect::<Vec<_>>());
        CaseId {
            sitting: self.sitting,
            district: self.district,
            source: Source::Lead(EntryId(std::array::from_fn(|at| hash[at]))),
        }
    }

    pub(super) fn check(&self, state: &State) -> Result<(), Rejection> {
        text("a lead's text", &self.text, REASON_BYTES_MAX)?;
        count_within("candidates of one lead", self.candidates.len(), CANDIDATES_MAX)?;
        let is_whole = matches!(self.kind, Kind::Agreement | Kind::Speed)
            && !self.candidates.is_empty()
            && state.original_of(self.sitting)?.id == self.sitting;
        is_whole.then_some(()).ok_or_else(|| {
            Rejection::Invalid(
                "a lead names candidates of an original sitting, for agreement or speed".into(),
            )
        })
    }

    pub(super) fn open_case(&self, state: &mut State, by: &str, at: Instant, changes: &mut Changes) {
        if state.has_lead(self) {
            return;
        }
        let account = Statement {
            kind: self.kind,
            at,
            by: by.into(),
            text: self.text.clone(),
            found: String::new(),
            statement: String::new(),
            witnesses: Vec::new(),
        };
        let row = IncidentRow {
            account: Some(account),
            named: self.candidates.iter().map(|id| id.0).collect(),
            ..IncidentRow::default()
        };
        state.subjects.cases.incidents.put(changes, self.id().key(), row);
    }
}
