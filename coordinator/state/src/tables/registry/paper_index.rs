//! What stays in memory of each paper. The rows themselves are paged, because every test has a paper of its own.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{hash::Hash, ids::PaperRef};

use super::Registry;
use crate::storage::{row::RowKey, table::RestoreError};

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct PaperIndex {
    /// The hash of each paper's sealed bytes. It is part of the paged table's directory.
    pub(crate) blobs: BTreeMap<PaperRef, Hash>,
    pub(crate) unreleased: BTreeSet<PaperRef>,
    /// The papers that have no check value for their key yet.
    pub(crate) unchecked: BTreeSet<PaperRef>,
}

impl Registry {
    /// Inserts and indexes a stored paper while restoring. `key` excludes the tag.
    pub(crate) fn load_paper(&mut self, key: &[u8], value: &[u8]) -> Result<(), RestoreError> {
        self.papers.load(key, value)?;
        let loaded = PaperRef::read(key).and_then(|paper| Some((paper, self.papers.get(&paper)?.blob)));
        self.paper_index.blobs.extend(loaded);
        Ok(())
    }

    /// Finds the papers that await a release or a check value, once all rows are restored.
    pub(crate) fn index_papers(&mut self) {
        let index = &mut self.paper_index;
        let all = index.blobs.keys().copied();
        index.unreleased = all.clone().filter(|one| !self.releases.contains(one)).collect();
        index.unchecked = all.filter(|one| !self.gates.checks.contains(one)).collect();
    }
}
