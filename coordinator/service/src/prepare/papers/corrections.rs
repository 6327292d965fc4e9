//! Changes the copy of a paper before it is sealed: some questions get other keys, and some are left out.

use std::collections::{BTreeMap, BTreeSet};

use papers::{ItemKey, KeySet};
use protocol::{ids::ItemNo, paper::Paper};

use super::tags::Notes;

#[derive(Default)]
pub(crate) struct Corrections {
    pub(crate) keys: BTreeMap<ItemNo, ItemKey>,
    /// The questions that are left out. The others keep their numbers.
    pub(crate) faulty: BTreeSet<ItemNo>,
}

impl Corrections {
    pub(super) fn apply(&self, (paper, keys): &mut (Paper, KeySet), notes: &mut Notes) {
        let stays = |no: &ItemNo| !self.faulty.contains(no);
        paper.items.retain(|item| stays(&item.no));
        notes.tags.retain(|no, _| stays(no));
        notes.explanations.retain(|no, _| stays(no));
        for key in keys.mediums.values_mut().chain([&mut keys.common]) {
            key.items.extend(self.keys.clone());
            key.items.retain(|no, _| stays(no));
            key.sections.retain_mut(|section| {
                section.items.retain(stays);
                !section.items.is_empty()
            });
            key.electives.0.retain(|_, items| {
                items.retain(stays);
                !items.is_empty()
            });
        }
    }
}
