//! Scores rest as attempts do: their rows stay on the disk, and in memory is only which sets there are and how large. They are woken before
//! they are read, and before a command adds to them.

use std::collections::BTreeSet;

use protocol::{ids::SittingId, time::Instant};

use crate::{
    row::key_bytes,
    state::State,
    table::{RestoreError, Tag},
};

impl State {
    /// After [`Self::restore`] without the rows of scores: all of them rest. `count` says how many rows a set has, by its [`crate::set_of`].
    pub fn go_on_without_scores(&mut self, count: impl Fn(&[u8]) -> u32) {
        for (set, rows) in &mut self.scores.counts {
            *rows = count(&key_bytes(Tag::Scores as u8, set));
            self.scores.resting.insert(set.sitting);
        }
    }

    /// Lets the scores rest of what was over before an instant and nobody wants to read.
    pub fn rest_scores(&mut self, before: Instant, is_wanted: impl Fn(SittingId) -> bool) {
        let is_over = |id| self.sitting(id).is_some_and(|sitting| sitting.closes < before);
        let scored = self.scores.counts.keys().map(|set| set.sitting);
        let due: BTreeSet<SittingId> = scored
            .filter(|id| !self.scores.resting.contains(id) && is_over(*id) && !is_wanted(*id))
            .collect();
        if !due.is_empty() {
            self.scores.rows.unload(|(set, _)| due.contains(&set.sitting));
            self.scores.resting.extend(due);
        }
    }

    /// Where a sitting's scores rest: how the keys of their rows begin.
    pub fn resting_scores(&self, sitting: SittingId) -> Option<Vec<u8>> {
        self.scores
            .resting
            .contains(&sitting)
            .then(|| key_bytes(Tag::Scores as u8, &sitting))
    }

    /// Takes back all rows that [`Self::resting_scores`] names.
    pub fn wake_scores(
        &mut self,
        sitting: SittingId,
        rows: Vec<(Vec<u8>, Vec<u8>)>,
    ) -> Result<(), RestoreError> {
        for (key, value) in rows {
            self.scores.rows.load(key.get(1..).unwrap_or_default(), &value)?;
        }
        self.scores.resting.remove(&sitting);
        Ok(())
    }
}
