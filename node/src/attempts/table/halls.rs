//! An index of the few log entries that matter beyond their own attempt: corrections of a seat or choices, replacements
//! of a hall's sign-in code, and uses of exam sticks. Without it, each hall view and each token check would scan the
//! whole table.

use std::{collections::BTreeMap, sync::PoisonError};

use protocol::{
    computer::{Computer, Lock},
    hall::{Act, Day, Deed, EntryId, FullEntry, HallId},
    ids::{AttemptKey, CandidateId, GrantId, SittingId},
};

use super::AttemptTable;
use crate::attempts::state::AttemptState;

#[derive(Debug, Default)]
pub(super) struct HallIndex {
    /// Each attempt's corrections, the oldest first.
    corrections: BTreeMap<AttemptKey, Vec<(EntryId, FullEntry)>>,
    generations: BTreeMap<(HallId, Day), u32>,
    sticks: BTreeMap<String, Vec<AttemptKey>>,
}

impl AttemptTable {
    /// Returns the correction entries to pass to [`protocol::hall::corrected`]. For a reserve sitting, `original` must
    /// be the key in the sitting that it replaces.
    pub fn corrections(&self, original: AttemptKey) -> Vec<(EntryId, FullEntry)> {
        self.read_index(|index| index.corrections.get(&original).cloned().unwrap_or_default())
    }

    /// Returns every candidate who has a correction in `sitting`, which must not be a reserve sitting.
    pub fn corrected_in(&self, sitting: SittingId) -> Vec<CandidateId> {
        let [first, last] = [0, u32::MAX].map(|id| AttemptKey {
            sitting,
            candidate: CandidateId(id),
        });
        self.read_index(|index| {
            let all = index.corrections.range(first..=last);
            all.map(|(key, _)| key.candidate).collect()
        })
    }

    /// Returns every attempt that has ever used the exam stick with this number.
    pub fn used_stick(&self, stick: &str) -> Vec<AttemptKey> {
        self.read_index(|index| index.sticks.get(stick).cloned().unwrap_or_default())
    }

    /// Returns the highest generation of the hall's sign-in code that anybody has used, at this node or at one whose
    /// log has arrived. It is 0 if the code was never replaced.
    pub fn generation(&self, hall: HallId, day: Day) -> u32 {
        self.read_index(|index| index.generations.get(&(hall, day)).copied().unwrap_or_default())
    }

    /// Invalidates the hall's sign-in codes below `generation`, in memory only. A node that cannot log the replacement
    /// calls this directly, and the effect then lasts until it restarts.
    pub fn raise_generation(&self, hall: HallId, day: Day, generation: u32) {
        self.change_index(|index| {
            let known = index.generations.entry((hall, day)).or_default();
            *known = generation.max(*known);
        });
    }

    /// Indexes the incident note `id` if it is a correction, a replaced hall code or the use of an exam stick. Call it
    /// after the note has been applied to `state`.
    pub(super) fn index_note(&self, state: &AttemptState, id: GrantId) {
        let Some((id, entry)) =
            EntryId::of_record(id).and_then(|id| Some((id, FullEntry::read(&state.merged.incidents, id)?)))
        else {
            return;
        };
        match entry.deed {
            Deed::CodeReplaced {
                hall,
                day,
                generation,
            } => self.raise_generation(hall, day, generation),
            Deed::Corrected(_) | Deed::Act(Act::Reseated { .. }) => self.change_index(|index| {
                let all = index.corrections.entry(state.key).or_default();
                all.retain(|(known, _)| *known != id);
                all.push((id, entry));
                all.sort_by_key(|(id, entry)| (entry.at, *id));
            }),
            Deed::ComputerUsed(Computer {
                lock: Lock::Stick { stick },
                ..
            }) => self.change_index(|index| {
                let all = index.sticks.entry(stick).or_default();
                if !all.contains(&state.key) {
                    all.push(state.key);
                }
            }),
            _ => {}
        }
    }

    pub(super) fn change_index(&self, change: impl FnOnce(&mut HallIndex)) {
        change(&mut self.shared.halls.write().unwrap_or_else(PoisonError::into_inner));
    }

    fn read_index<T>(&self, read: impl FnOnce(&HallIndex) -> T) -> T {
        read(&self.shared.halls.read().unwrap_or_else(PoisonError::into_inner))
    }
}
