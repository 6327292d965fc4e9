//! Overtaken answers. An answer is overtaken if it arrives after the exam has ended, and a later device has given a
//! different answer to the item. The merge discards such an answer, so the node logs a note with it, from which the
//! centre lists it for review. The note is an [`Event::Incident`], so every version can read it, and it never changes
//! what counts.

use std::collections::BTreeSet;

use super::MergedAttempt;
use crate::{
    ids::{GrantId, ItemNo, ResponseSeq},
    record::Event,
};

/// The prefix that distinguishes these notes from others. It is stored in logs, so never change it.
const NOTE_BEGINS: &str = "an earlier device's answer does not count: ";

/// The bit position of the item number in a note's id.
const ITEM_SHIFT: u32 = 48;

/// Identifies an answer that arrived after the exam had ended, and lost to a different answer from a later device.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Overtaken {
    /// The item that was answered.
    pub item: ItemNo,
    /// The number of the epoch in which the answer was given.
    pub epoch: u16,
    /// The answer's sequence number within that epoch.
    pub seq: ResponseSeq,
}

impl Overtaken {
    /// Returns the note that records this answer as overtaken. It is the same at every node.
    pub fn note(self) -> Event {
        Event::Incident {
            id: self.id(),
            note: format!("{NOTE_BEGINS}item {}", self.item),
        }
    }

    /// Returns whether `attempt` already has this answer's note.
    pub fn is_noted(self, attempt: &MergedAttempt) -> bool {
        attempt.incidents.contains_key(&self.id())
    }

    fn id(self) -> GrantId {
        let item = u64::from(self.item.0) << ITEM_SHIFT;
        GrantId(item | (u64::from(self.epoch) << u32::BITS) | u64::from(self.seq.0))
    }
}

impl MergedAttempt {
    /// Returns the items that have an [`Overtaken`] answer, which a person should review.
    pub fn overtaken(&self) -> BTreeSet<ItemNo> {
        self.incidents
            .iter()
            .filter(|(_, note)| note.starts_with(NOTE_BEGINS))
            .map(|(id, _)| ItemNo((id.0 >> ITEM_SHIFT) as u16))
            .collect()
    }
}
