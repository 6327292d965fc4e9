//! The few hall entries that concern other attempts than their own: corrections, replaced codes and sticks. Without this index, each
//! hall's view and each token's check would walk the whole table.

use std::{collections::BTreeMap, sync::PoisonError};

use protocol::{
    computer::{Computer, Lock},
    hall::{Act, Day, Deed, EntryId, FullEntry, HallId},
    ids::{AttemptKey, CandidateId, GrantId, SittingId},
};

use super::AttemptTable;
use crate::attempts::state::AttemptState;

/// Folded from the same records as the attempts.
#[derive(Debug, Default)]
pub(super) struct HallIndex {
    /// Each list begins with the oldest.
    corrections: BTreeMap<AttemptKey, Vec<(EntryId, FullEntry)>>,
    generations: BTreeMap<(HallId, Day), u32>,
    sticks: BTreeMap<String, Vec<AttemptKey>>,
}

impl AttemptTable {
    /// The entries that [`protocol::hall::corrected`] reads. `original` is the key in the original sitting.
    pub fn corrections(&self, original: AttemptKey) -> Vec<(EntryId, FullEntry)> {
        self.read_index(|index| index.corrections.get(&original).cloned().unwrap_or_default())
    }

    /// Everybody who has a correction in an original sitting.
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

    /// Every attempt that has ever used the stick with this number.
    pub fn used_stick(&self, stick: &str) -> Vec<AttemptKey> {
        self.read_index(|index| index.sticks.get(stick).cloned().unwrap_or_default())
    }

    /// Of the newest code that anybody has signed in with, at any node that this one has heard.
    pub fn generation(&self, hall: HallId, day: Day) -> u32 {
        self.read_index(|index| index.generations.get(&(hall, day)).copied().unwrap_or_default())
    }

    /// Ends the lower codes at this node, until it restarts. It is for a node whose disk takes no entry.
    pub fn raise_generation(&self, hall: HallId, day: Day, generation: u32) {
        self.change_index(|index| {
            let known = index.generations.entry((hall, day)).or_default();
            *known = generation.max(*known);
        });
    }

    /// Called after a note was folded into `state`.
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
