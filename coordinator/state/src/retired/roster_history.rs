//! The roster as it was for past sittings, so that a result stays with its person when a later roster gives the number
//! to somebody else.
//!
//! It is copy-on-write. The first roster change after a sitting has closed or was scored assigns the next
//! [`Generation`] to that sitting. From then on, each candidate's entry is saved before it is overwritten, at most once
//! per generation. A sitting without a generation reads the current roster.

use protocol::{
    ids::{CandidateId, DistrictId, SittingId},
    limits::ROSTER_PAGE_MAX,
    roster::Candidate,
};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        bounds::{
            CORRECTED_NAMES_MAX, FORMER_REGISTRATIONS_MAX, NAME_BYTES_MAX, TITLE_BYTES_MAX, count_within,
            optional_text, room, text,
        },
        command::CorrectedName,
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    storage::{
        paged_table::PagedTable,
        table::{Table, Tag},
    },
    tables::{
        cohorts::{Cohorts, Group},
        person::Person,
    },
};

/// The number of a snapshot of the roster, starting at 1.
type Generation = u32;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RosterEntry {
    name: String,
    roll: String,
    district: DistrictId,
    batch: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub(crate) struct NumberHistory {
    /// The newest snapshot that lacks this number, or 0 if all snapshots have it.
    enrolled_after: Generation,
    /// The overwritten roster entries, oldest first, each with the newest snapshot that contains it.
    former: Vec<(Generation, RosterEntry)>,
}

/// A candidate whose roster entry a command changes, with the previous entry, or `None` for a new number.
pub(crate) type Overwritten = (CandidateId, Option<RosterEntry>);

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct RosterHistory {
    pub(crate) snapshots: Table<SittingId, Generation>,
    pub(crate) numbers: PagedTable<CandidateId, NumberHistory>,
    pub(crate) corrections: PagedTable<(SittingId, CandidateId), CorrectedName>,
    /// An index of all former roster entries by district and batch, derived from `numbers`.
    pub(crate) former_cohorts: Cohorts,
}

impl<'a> From<&'a Candidate> for Person<'a> {
    fn from(candidate: &'a Candidate) -> Self {
        Self {
            name: &candidate.name,
            roll: &candidate.roll,
            district: candidate.district,
            group: Group::Batch(&candidate.batch),
        }
    }
}

impl From<&Candidate> for RosterEntry {
    fn from(candidate: &Candidate) -> Self {
        Self {
            name: candidate.name.clone(),
            roll: candidate.roll.clone(),
            district: candidate.district,
            batch: candidate.batch.clone(),
        }
    }
}

impl RosterEntry {
    fn person(&self) -> Person<'_> {
        Person {
            name: &self.name,
            roll: &self.roll,
            district: self.district,
            group: Group::Batch(&self.batch),
        }
    }
}

impl RosterHistory {
    pub(crate) fn new() -> Self {
        Self {
            snapshots: Table::new(Tag::RosterSnapshots),
            numbers: PagedTable::new(Tag::NumberHistories),
            corrections: PagedTable::new(Tag::CorrectedNames),
            former_cohorts: Cohorts::default(),
        }
    }

    /// Refuses a change for which [`Self::save`] would have no room.
    pub(crate) fn check_room(&self, overwritten: &[Overwritten]) -> Result<(), Rejection> {
        overwritten.iter().try_for_each(|(id, _)| {
            let saved = self.numbers.get(id).map_or(0, |history| history.former.len());
            room(
                "former registrations of one number",
                saved,
                FORMER_REGISTRATIONS_MAX,
            )
        })
    }

    /// Saves the entries that a roster change overwrote, so that the sittings in `past` keep seeing them.
    pub(crate) fn save(&mut self, past: &[SittingId], overwritten: Vec<Overwritten>, changes: &mut Changes) {
        if overwritten.is_empty() {
            return;
        }
        let newest = self.snapshots.values().copied().max().unwrap_or_default();
        let mut generation = newest;
        for sitting in past {
            if !self.snapshots.contains(sitting) {
                generation = newest + 1;
                self.snapshots.put(changes, *sitting, generation);
            }
        }
        if generation == 0 {
            return;
        }
        for (id, before) in overwritten {
            let mut history = self.numbers.get(&id).cloned().unwrap_or_default();
            match before {
                None => history.enrolled_after = generation,
                Some(_)
                    if history
                        .former
                        .last()
                        .is_some_and(|(saved, _)| *saved == generation) =>
                {
                    continue;
                }
                Some(before) => history.former.push((generation, before)),
            }
            self.numbers.put(changes, id, history);
            self.index(id);
        }
    }

    pub(crate) fn index(&mut self, id: CandidateId) {
        for (_, former) in self
            .numbers
            .get(&id)
            .into_iter()
            .flat_map(|history| &history.former)
        {
            self.former_cohorts
                .insert(id, former.district, Group::Batch(&former.batch));
        }
    }

    /// Returns the person who had `current`'s number in a sitting. If the number was enrolled only later, returns its
    /// first holder.
    pub(crate) fn person<'a>(&'a self, sitting: SittingId, current: &'a Candidate) -> Person<'a> {
        let saved = self.snapshots.get(&sitting).and_then(|snapshot| {
            let former = &self.numbers.get(&current.id)?.former;
            former.iter().find(|(generation, _)| generation >= snapshot)
        });
        let person = saved.map_or_else(|| current.into(), |(_, saved)| saved.person());
        self.corrected(sitting, current.id, person)
    }

    /// Applies to `person` any correction of their name and roll number in this sitting's results.
    pub(crate) fn corrected<'a>(
        &'a self,
        sitting: SittingId,
        id: CandidateId,
        person: Person<'a>,
    ) -> Person<'a> {
        match self.corrections.get(&(sitting, id)) {
            Some(CorrectedName { name, roll }) => Person { name, roll, ..person },
            None => person,
        }
    }

    /// Whether a number was added to the roster only after the sitting had closed or been scored.
    pub(crate) fn is_later(&self, sitting: SittingId, id: CandidateId) -> bool {
        let both = self.snapshots.get(&sitting).zip(self.numbers.get(&id));
        both.is_some_and(|(snapshot, history)| history.enrolled_after >= *snapshot)
    }

    /// Stores either all of the corrections or none. The caller has checked that the sitting exists.
    pub(crate) fn correct(
        &mut self,
        sitting: SittingId,
        names: &[(CandidateId, CorrectedName)],
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        count_within("names in one command", names.len(), ROSTER_PAGE_MAX)?;
        let all = self.corrections.len() + names.len();
        count_within("corrected names", all, CORRECTED_NAMES_MAX)?;
        for (_, corrected) in names {
            text("a candidate's name", &corrected.name, TITLE_BYTES_MAX)?;
            optional_text("a roll number", &corrected.roll, NAME_BYTES_MAX)?;
        }
        for (id, corrected) in names {
            self.corrections.put(changes, (sitting, *id), corrected.clone());
        }
        Ok(Outcome::Done)
    }
}
