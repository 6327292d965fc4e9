//! Eviction of the pages of large tables. Readers need not ask for them: see [`crate::storage::paged_table`].

use std::sync::LazyLock;

use crate::{
    state::State,
    storage::{
        any_table::{AnyTable, Tables},
        paged_table::Evict,
        table::Tag,
    },
};

/// Whether a row belongs to a table that is always in memory.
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

    /// Advances the clock by which pages grow idle, and says whether [`Self::evict_pages`] has work.
    pub fn tick_pages(&self, idle_ticks: u32) -> bool {
        self.paged_tables()
            .fold(false, |is_due, table| is_due | table.tick(idle_ticks))
    }

    /// Evicts the pages that are idle for so long, and those beyond their table's bound. All effects so far must be on the disk.
    /// Drop the result where nobody waits.
    pub fn evict_pages(&mut self, idle_ticks: u32) -> Vec<Box<dyn Send>> {
        self.paged_tables_mut()
            .map(|table| table.evict(idle_ticks))
            .collect()
    }

    /// How many rows of paged tables are in memory.
    pub fn loaded_rows(&self) -> usize {
        self.paged_tables().map(Evict::loaded_rows).sum()
    }
}
