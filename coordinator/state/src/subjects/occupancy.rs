//! Reconstructs who had a seat where while a sitting ran. An order that annuls results queries this once and stores the
//! candidate numbers, so a later change of seat exempts nobody from it.

use std::collections::BTreeMap;

use exams::Registration;
use protocol::{
    choices::Choices,
    exam::ExamId,
    hall::{self, EntryId, FullEntry},
    ids::{CandidateId, SittingId},
    sitting::Sitting,
    time::Instant,
};

use crate::{state::State, subjects::places::Placement, tables::cohorts::Group};

/// The parts of one sitting's history that are not stored by candidate. Build it once, and then look up candidates in
/// batches.
#[derive(Debug)]
pub struct Occupancy {
    exam: ExamId,
    original: Sitting,
    /// The sittings to which each candidate was assigned earlier, oldest first, each with the time until which it
    /// applied.
    former_sittings: BTreeMap<CandidateId, Vec<(Instant, Option<SittingId>)>>,
    door_entries: BTreeMap<CandidateId, Vec<(EntryId, FullEntry)>>,
}

impl Occupancy {
    /// Reads the history of an exam's sitting, which must not be a reserve.
    pub fn of(state: &State, exam: ExamId, original: &Sitting) -> Self {
        let mut found = Self {
            exam,
            original: original.clone(),
            former_sittings: BTreeMap::new(),
            door_entries: BTreeMap::new(),
        };
        for one in state.differences(exam) {
            let change = one
                .changes
                .iter()
                .find(|change| change.field == exams::difference::field::SITTING);
            if let Some((id, change)) = one.candidate.zip(change) {
                found
                    .former_sittings
                    .entry(id)
                    .or_default()
                    .push((one.at, change.old.parse().ok()));
            }
        }
        for one in state.door_corrections(original.id) {
            found
                .door_entries
                .entry(one.candidate)
                .or_default()
                .push(one.entry);
        }
        found
    }

    /// Returns every district and seat at which a candidate began the sitting, or was seated between its opening and
    /// its end. The list may contain duplicates.
    pub fn places(&self, state: &State, id: CandidateId) -> Vec<Placement> {
        let (original, row) = (&self.original, state.registered(self.exam, id));
        let mut places = row.map_or_else(Vec::new, |row| {
            self.registered_places(state, id, &row.registration)
        });
        if state.has_begun(original.id, id) {
            places.extend(state.place_in(original, id));
            let sites = state
                .began_twice(original.id, id)
                .into_iter()
                .flatten()
                .chain(state.began_at(original.id, id));
            places.extend(sites.map(|site| state.place_without_seat(site)));
        }
        for entry in self.door_entries.get(&id).into_iter().flatten() {
            places.extend(state.place_in(original, id).map(|place| Placement {
                seat: hall::corrected(place.seat, Choices::default(), std::slice::from_ref(entry)).0,
                district: place.district,
            }));
        }
        places
    }

    /// Returns a candidate's registered seats during this sitting. It splits the registration's history at each change
    /// of seat or sitting, and keeps the periods that overlap the sitting.
    fn registered_places(&self, state: &State, id: CandidateId, now: &Registration) -> Vec<Placement> {
        let seats = state.former_places(self.exam, id);
        let sittings = self.former_sittings.get(&id).map_or(&[][..], Vec::as_slice);
        let mut changes = vec![Instant(i64::MIN), Instant(i64::MAX)];
        changes.extend(seats.iter().map(|(until, _)| *until));
        changes.extend(sittings.iter().map(|(until, _)| *until));
        changes.sort_unstable();
        changes.dedup();
        let place_during = |period: &[Instant]| {
            let (from, until) = (period[0], period[1]);
            let place = held_until(seats, until).cloned().or_else(|| Placement::of(now))?;
            let sitting = held_until(sittings, until).copied().unwrap_or(now.sitting);
            let terms = state.selected(&self.original, state.serving(place.venue()));
            let overlaps = terms.opens() <= until && from < terms.ends();
            (overlaps && terms.includes(id, Group::Exam(self.exam, sitting))).then_some(place)
        };
        changes.windows(2).filter_map(place_during).collect()
    }
}

/// Returns the former value that applied just before `at`, or `None` if the current value already applied.
fn held_until<T>(former: &[(Instant, T)], at: Instant) -> Option<&T> {
    former
        .iter()
        .find(|(until, _)| at <= *until)
        .map(|(_, value)| value)
}
