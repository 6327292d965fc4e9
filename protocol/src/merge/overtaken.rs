//! An answer is overtaken if it comes after the exam has ended, and a later device has answered the item otherwise. No register
//! keeps it, so the node writes a note beside its record, and the centre lists it by that. A note is an [`Event::Incident`]:
//! every version reads it, and it never changes what counts.

use std::collections::BTreeSet;

use super::MergedAttempt;
use crate::{
    ids::{GrantId, ItemNo, ResponseSeq},
    record::Event,
};

/// Tells these notes from others. It stands in logs: never change it.
const NOTE_BEGINS: &str = "an earlier device's answer does not count: ";

/// Where the item stands in a note's identity.
const ITEM_SHIFT: u32 = 48;

/// Which answer was overtaken.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Overtaken {
    /// To which item.
    pub item: ItemNo,
    /// The number of the epoch in which it was given.
    pub epoch: u16,
    /// Its place in that epoch.
    pub seq: ResponseSeq,
}

impl Overtaken {
    /// Its note, the same at every node.
    pub fn note(self) -> Event {
        Event::Incident {
            id: self.id(),
            note: format!("{NOTE_BEGINS}item {}", self.item),
        }
    }

    /// Whether the attempt has its note.
    pub fn is_noted(self, attempt: &MergedAttempt) -> bool {
        attempt.incidents.contains_key(&self.id())
    }

    fn id(self) -> GrantId {
        let item = u64::from(self.item.0) << ITEM_SHIFT;
        GrantId(item | (u64::from(self.epoch) << u32::BITS) | u64::from(self.seq.0))
    }
}

impl MergedAttempt {
    /// The items with an answer that was [`Overtaken`]: a person looks at them.
    pub fn overtaken(&self) -> BTreeSet<ItemNo> {
        self.incidents
            .iter()
            .filter(|(_, note)| note.starts_with(NOTE_BEGINS))
            .map(|(id, _)| ItemNo((id.0 >> ITEM_SHIFT) as u16))
            .collect()
    }
}
