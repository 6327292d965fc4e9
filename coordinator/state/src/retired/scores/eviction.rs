//! Evicts scores: their rows stay on disk, and memory keeps only which score sets exist and their sizes. The rows must
//! be reloaded before they are read and before a command adds to them.

use std::collections::BTreeSet;

use protocol::{ids::SittingId, time::Instant};

use crate::{
    state::State,
    storage::{
        row::key_bytes,
        table::{RestoreError, Tag},
    },
};

impl State {
    /// Marks all scores as evicted, after a [`Self::restore`] that was given no score rows. `count` returns the number
    /// of stored rows in a set, given the set's key prefix (see [`crate::set_of`]).
    pub fn mark_scores_evicted(&mut self, count: impl Fn(&[u8]) -> u32) {
        for (set, rows) in &mut self.retired.scores.counts {
            *rows = count(&key_bytes(Tag::Scores as u8, set));
            self.retired.scores.evicted.insert(set.sitting);
        }
    }

    /// Evicts the scores of sittings that closed before `before`, except those for which `is_wanted` returns `true`.
    pub fn evict_scores(&mut self, before: Instant, is_wanted: impl Fn(SittingId) -> bool) {
        let is_over = |id| {
            self.sitting(id)
                .is_some_and(|sitting| self.last_close(sitting) < before)
        };
        let scored = self.retired.scores.counts.keys().map(|set| set.sitting);
        let due: BTreeSet<SittingId> = scored
            .filter(|id| !self.retired.scores.evicted.contains(id) && is_over(*id) && !is_wanted(*id))
            .collect();
        if !due.is_empty() {
            self.retired
                .scores
                .rows
                .unload(|(set, _)| due.contains(&set.sitting));
            self.retired.scores.evicted.extend(due);
        }
    }

    /// The key prefix of a sitting's score rows if they are evicted; `None` while they are loaded.
    pub fn evicted_scores_prefix(&self, sitting: SittingId) -> Option<Vec<u8>> {
        self.retired
            .scores
            .evicted
            .contains(&sitting)
            .then(|| key_bytes(Tag::Scores as u8, &sitting))
    }

    /// Reloads a sitting's evicted scores. `rows` must be all the key-value pairs under
    /// [`Self::evicted_scores_prefix`].
    pub fn load_scores(
        &mut self,
        sitting: SittingId,
        rows: Vec<(Vec<u8>, Vec<u8>)>,
    ) -> Result<(), RestoreError> {
        for (key, value) in rows {
            self.retired
                .scores
                .rows
                .load(key.get(1..).unwrap_or_default(), &value)?;
        }
        self.retired.scores.evicted.remove(&sitting);
        Ok(())
    }
}
