//! What the halls corrected at the door, as far as an edition covers it.

use std::collections::BTreeMap;

use exams::{edition::Basis, sheet::Sheet};
use protocol::{
    hall::{EntryId, FullEntry},
    ids::{AttemptKey, CandidateId, SittingId},
    record::Record,
};
use state::{State, cases::DoorCorrection};

/// The entries that an edition covers and no earlier one did, by candidate and original sitting.
pub(super) struct NewCorrections(BTreeMap<CandidateId, BTreeMap<SittingId, Vec<(EntryId, FullEntry)>>>);

impl NewCorrections {
    /// `before` is what counts in each closed sitting without the edition, and `after` with it.
    pub(super) fn of(state: &State, [before, after]: [&BTreeMap<SittingId, Basis>; 2]) -> Self {
        let mut new = Self(BTreeMap::new());
        for (&sitting, basis) in after {
            for one in state.door_corrections(sitting) {
                let is_covered = |basis: &Basis| covers(basis, sitting, &one);
                if is_covered(basis) && !before.get(&sitting).is_some_and(is_covered) {
                    new.0
                        .entry(one.candidate)
                        .or_default()
                        .entry(sitting)
                        .or_default()
                        .push(one.entry);
                }
            }
        }
        new
    }

    /// An entry counts in a sitting that they began. In the one that they were to attend, it also counts if they began none.
    pub(super) fn apply(&self, state: &State, sheet: &mut Sheet) {
        for (sitting, entries) in self.0.get(&sheet.candidate).into_iter().flatten() {
            let has_begun = sheet.attempts.iter().any(|one| {
                state
                    .original_of(one.sitting)
                    .is_ok_and(|original| original.id == *sitting)
            });
            if has_begun || (sheet.attempts.is_empty() && sheet.sitting == Some(*sitting)) {
                sheet.correct(entries);
            }
        }
    }
}

fn covers(basis: &Basis, sitting: SittingId, one: &DoorCorrection) -> bool {
    let ((log, sequence, when), (id, entry)) = (one.record, &one.entry);
    let attempt = AttemptKey {
        sitting,
        candidate: one.candidate,
    };
    let event = entry.events(*id).pop();
    event.is_some_and(|event| basis.admits(&log, sequence, &Record { when, attempt, event }))
}
