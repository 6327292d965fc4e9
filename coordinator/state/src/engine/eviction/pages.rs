//! Evicts pages of large tables from memory. An evicted page is reloaded automatically when it is read: see
//! [`crate::storage::paged_table`].

use std::sync::LazyLock;

use crate::{
    state::State,
    storage::{
        any_table::{AnyTable, Tables},
        paged_table::Evict,
        table::Tag,
    },
};

/// Returns whether the row with this key belongs to a table that is never evicted.
pub fn is_resident(key: &[u8]) -> bool {
    static EVICTED: LazyLock<Vec<u8>> = LazyLock::new(|| {
        let state = State::new();
        let paged = state.tables().filter(|table| table.paged().is_some());
        paged.map(AnyTable::tag).chain([Tag::Scores as u8]).collect()
    });
    key.first().is_none_or(|tag| !EVICTED.contains(tag))
}

impl State {
    fn paged_tables(&self) -> impl Iterator<Item = &dyn Evict> {
        self.tables().filter_map(AnyTable::paged)
    }

    pub(crate) fn paged_tables_mut(&mut self) -> impl Iterator<Item = &mut dyn Evict> {
        self.tables_mut().filter_map(AnyTable::paged_mut)
    }

    /// Advances the paged tables' idle clock by one tick. Returns whether [`Self::evict_pages`] would evict anything.
    pub fn tick_pages(&self, idle_ticks: u32) -> bool {
        self.paged_tables()
            .fold(false, |is_due, table| is_due | table.tick(idle_ticks))
    }

    /// Evicts the pages that have been idle for `idle_ticks`, and those that exceed their table's memory limit. The
    /// effects of all applied commands must already be on disk. Returns the evicted rows, which should be dropped where
    /// no caller is waiting.
    pub fn evict_pages(&mut self, idle_ticks: u32) -> Vec<Box<dyn Send>> {
        self.paged_tables_mut()
            .map(|table| table.evict(idle_ticks))
            .collect()
    }

    pub fn loaded_rows(&self) -> usize {
        self.paged_tables().map(Evict::loaded_rows).sum()
    }
}
