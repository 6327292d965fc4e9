//! Reads the entries that exam halls record about candidates, such as attendance and incidents, and applies the halls'
//! corrections to candidates' seats and choices.

use std::{borrow::Cow, collections::BTreeMap};

use ops_api::exam_day::halls::{Door, HallEntry};
use protocol::{
    choices::{self, Choices},
    hall::{self, Deed, DoorCase, Entry, EntryId, FullEntry, Seat},
    ids::{AttemptKey, CandidateId, DistrictId, SittingId},
    merge::MergedAttempt,
};
use state::State;

/// The corrections to seats, mediums and electives that invigilators made at the hall door in one sitting.
pub(crate) struct Corrections {
    original: SittingId,
    /// Each candidate's entries, the oldest first.
    entries: BTreeMap<CandidateId, Vec<(EntryId, FullEntry)>>,
}

impl Corrections {
    pub(crate) fn of(state: &State, original: SittingId) -> Self {
        let mut entries = BTreeMap::<_, Vec<_>>::new();
        for one in state.door_corrections(original) {
            entries.entry(one.candidate).or_default().push(one.entry);
        }
        Self { original, entries }
    }

    pub(crate) fn candidates(&self) -> impl Iterator<Item = CandidateId> {
        self.entries.keys().copied()
    }

    pub(crate) fn has(&self, id: CandidateId) -> bool {
        self.entries.contains_key(&id)
    }

    pub(crate) fn entries(&self, id: CandidateId) -> Vec<HallEntry> {
        self.entries.get(&id).into_iter().flatten().map(shown).collect()
    }

    /// Returns a candidate's seat in `district` and their choices, with the corrections applied.
    pub(crate) fn apply(&self, state: &State, id: CandidateId, district: DistrictId) -> (Seat, Choices) {
        let (seat, chosen) = self.registered(state, id, district);
        hall::corrected(seat, chosen, self.entries.get(&id).map_or(&[], Vec::as_slice))
    }

    /// Describes how the corrections differ from the registration, such as `medium ur instead of mr`.
    pub(crate) fn changes(&self, state: &State, id: CandidateId, district: DistrictId) -> Vec<String> {
        if !self.has(id) {
            return Vec::new();
        }
        let fields = |(seat, chosen): (Seat, Choices)| {
            let values = [
                chosen.medium,
                choices::listed(&chosen.electives),
                seat.hall.name,
                seat.label,
            ];
            values.map(|value| if value.is_empty() { "none".into() } else { value })
        };
        let [old, new] = [
            self.registered(state, id, district),
            self.apply(state, id, district),
        ]
        .map(fields);
        let all = ["medium", "electives", "hall", "seat"]
            .into_iter()
            .zip(old.into_iter().zip(new));
        all.filter(|(_, (old, new))| old != new)
            .map(|(field, (old, new))| format!("{field} {new} instead of {old}"))
            .collect()
    }

    fn registered(&self, state: &State, id: CandidateId, district: DistrictId) -> (Seat, Choices) {
        let sitting = state.sitting(self.original);
        let Some((sitting, exam)) = sitting.and_then(|one| Some((one, one.exam()?))) else {
            return (
                state.seat(id, district).cloned().unwrap_or_default(),
                state.choices(id).clone(),
            );
        };
        let seat = state.place_in(sitting, id).map(|place| place.seat);
        let chosen = state
            .registered(exam, id)
            .map(|row| row.registration.choices.clone());
        (seat.unwrap_or_default(), chosen.unwrap_or_default())
    }
}

/// Returns a candidate's attempts in a sitting and, if that is a reserve sitting, in the one that it replaces.
fn attempts(
    state: &State,
    sitting: SittingId,
    candidate: CandidateId,
) -> impl Iterator<Item = Cow<'_, MergedAttempt>> {
    let original = state
        .original_of(sitting)
        .ok()
        .map(|one| one.id)
        .filter(|id| *id != sitting);
    let sittings = original.into_iter().chain([sitting]);
    sittings.filter_map(move |sitting| state.progress(AttemptKey { sitting, candidate }))
}

/// Returns the hall's entries about a candidate in a sitting, with their full texts, oldest first.
pub(crate) fn entries(state: &State, sitting: SittingId, candidate: CandidateId) -> Vec<HallEntry> {
    let all = attempts(state, sitting, candidate).flat_map(|attempt| FullEntry::all_in(&attempt.incidents));
    let mut all: Vec<_> = all.collect();
    all.sort_by_key(|(id, entry)| (entry.at, *id));
    all.iter().map(shown).collect()
}

/// Returns the total time for which the candidate's computer was out of contact with its node during a sitting.
pub(crate) fn silent_ms(state: &State, sitting: SittingId, candidate: CandidateId) -> i64 {
    let mut all: Vec<_> = attempts(state, sitting, candidate)
        .flat_map(|attempt| Entry::all_of(&attempt))
        .collect();
    all.sort_by_key(|(id, entry)| (entry.at, *id));
    hall::silent_ms(&all)
}

fn shown((id, entry): &(EntryId, FullEntry)) -> HallEntry {
    HallEntry {
        at: entry.at.0,
        what: describe(*id, entry),
    }
}

/// Describes a hall's entry. An incident's text ends with the reference that is printed on the candidate's slip.
pub(crate) fn describe(id: EntryId, entry: &FullEntry) -> String {
    if matches!(entry.deed, Deed::Incident { .. }) {
        format!("{entry} (reference {id})")
    } else {
        entry.to_string()
    }
}

pub(crate) fn door(case: DoorCase) -> Door {
    match case {
        DoorCase::BegunAbsent => Door::BegunAbsent,
        DoorCase::BegunUnmarked => Door::BegunUnmarked,
        DoorCase::NotBegun => Door::NotBegun,
    }
}

/// Returns whether an attempt consists only of the hall's entries, as it does for a candidate who is marked absent.
pub(crate) fn has_only_entries(attempt: &MergedAttempt) -> bool {
    attempt.started.is_none()
        && !attempt.incidents.is_empty()
        && attempt
            .incidents
            .iter()
            .all(|(id, note)| FullEntry::owns(*id, note))
        && *attempt
            == MergedAttempt {
                incidents: attempt.incidents.clone(),
                ..MergedAttempt::default()
            }
}
