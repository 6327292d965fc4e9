//! Who sits in which hall, and the halls' entries as the board reads them.

use protocol::{
    exam::ExamId,
    hall::{Act, Entry, EntryId, Hall},
    ids::{AttemptKey, CandidateId, DistrictId, SittingId},
    merge::MergedAttempt,
};
use state::State;

/// Everybody who may have a part in one sitting.
#[derive(Default)]
pub(crate) struct Seating {
    pub(crate) halls: Vec<(DistrictId, Hall)>,
    /// In ascending order: the index of their hall, and whether the sitting is for them.
    pub(crate) people: Vec<(CandidateId, u32, bool)>,
}

/// Their hall in this district, by an exam's list or the roster.
pub(crate) fn hall_of(state: &State, exam: Option<ExamId>, id: CandidateId, district: DistrictId) -> Hall {
    let seat = match exam {
        Some(exam) => state.registered(exam, id).map(|row| &row.registration.seat),
        None => state.seat(id, district),
    };
    seat.map(|seat| seat.hall.clone()).unwrap_or_default()
}

/// A candidate's entries in a sitting and, if that is a reserve, in its original. The oldest comes first.
pub(crate) fn entries(state: &State, sitting: SittingId, candidate: CandidateId) -> Vec<(EntryId, Entry)> {
    let original = state
        .original_of(sitting)
        .ok()
        .map(|one| one.id)
        .filter(|id| *id != sitting);
    let attempts = original
        .into_iter()
        .chain([sitting])
        .filter_map(|sitting| state.progress(AttemptKey { sitting, candidate }));
    let mut all: Vec<_> = attempts.flat_map(Entry::all_of).collect();
    all.sort_by_key(|(id, entry)| (entry.at, *id));
    all
}

/// An incident ends with the reference on the candidate's slip.
pub(crate) fn describe(id: EntryId, entry: &Entry) -> String {
    if matches!(entry.act, Act::Incident { .. }) {
        format!("{entry} (reference {id})")
    } else {
        entry.to_string()
    }
}

/// Whether only the hall has written to it, as it does for somebody who is absent.
pub(crate) fn has_only_entries(attempt: &MergedAttempt) -> bool {
    attempt.started.is_none()
        && !attempt.incidents.is_empty()
        && Entry::all_of(attempt).len() == attempt.incidents.len()
        && *attempt
            == MergedAttempt {
                incidents: attempt.incidents.clone(),
                ..MergedAttempt::default()
            }
}
