//! Applies door corrections (a hall's corrections to a candidate's medium or seat) to the answer sheets of an edition.

use std::collections::BTreeMap;

use exams::{
    edition::Basis,
    sheet::{Sheet, SheetPlace},
};
use protocol::{
    hall::{EntryId, FullEntry, Hall, Seat},
    ids::{AttemptKey, CandidateId, SittingId},
    record::Record,
};
use state::{State, cases::DoorCorrection};

/// Door corrections, by candidate and then by original sitting.
type Entries = BTreeMap<CandidateId, BTreeMap<SittingId, Vec<(EntryId, FullEntry)>>>;

/// The door corrections that count once an edition is signed.
#[derive(Default)]
pub(super) struct NewCorrections {
    covered: Entries,
    /// The subset of `covered` that no earlier edition covered.
    new: Entries,
}

impl NewCorrections {
    /// Collects the corrections. `before` describes which records count in each closed sitting without the new edition,
    /// and `after` with it.
    pub(super) fn of(state: &State, [before, after]: [&BTreeMap<SittingId, Basis>; 2]) -> Self {
        let mut all = Self::default();
        for (&sitting, basis) in after {
            for one in state
                .door_corrections(sitting)
                .iter()
                .filter(|one| covers(basis, sitting, one))
            {
                let add = |entries: &mut Entries| {
                    let own = entries.entry(one.candidate).or_default();
                    own.entry(sitting).or_default().push(one.entry.clone());
                };
                add(&mut all.covered);
                if !before
                    .get(&sitting)
                    .is_some_and(|basis| covers(basis, sitting, one))
                {
                    add(&mut all.new);
                }
            }
        }
        all
    }

    /// Applies the new corrections to `sheet`. A correction counts if the candidate began its sitting, or if they began
    /// no sitting and it is for the one they were assigned to.
    pub(super) fn apply(&self, state: &State, sheet: &mut Sheet) {
        for (sitting, entries) in self.new.get(&sheet.candidate).into_iter().flatten() {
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

    /// Sets the district and seat of each attempt that has none. If an earlier edition signed them, they are kept
    /// unless new corrections change them.
    pub(super) fn place_attempts(&self, state: &State, sheet: &mut Sheet, before: Option<&Sheet>) {
        let id = sheet.candidate;
        for attempt in sheet.attempts.iter_mut().filter(|one| one.place.is_none()) {
            let Ok(original) = state.original_of(attempt.sitting) else {
                continue;
            };
            let signed = before.and_then(|sheet| sheet.attempt(attempt.sitting)?.place.clone());
            let (place, entries) = match signed {
                Some(SheetPlace {
                    district,
                    seat: [centre, name, label],
                }) => {
                    let (hall, new) = (
                        Hall { centre, name },
                        self.new.get(&id).and_then(|all| all.get(&original.id)),
                    );
                    (Some((district, Seat { hall, label })), new)
                }
                None => (
                    state
                        .place_in(original, id)
                        .map(|place| (place.district, place.seat)),
                    self.covered.get(&id).and_then(|all| all.get(&original.id)),
                ),
            };
            attempt.place = place
                .map(|(district, seat)| SheetPlace::new(district, seat, entries.map_or(&[], Vec::as_slice)));
        }
        sheet.fix_places();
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
