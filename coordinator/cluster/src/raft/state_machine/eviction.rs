//! Evicts and loads sittings. Memory contains only current exams, and an exam that has ended is rebuilt from its frames
//! on demand. Each coordinator does this independently, and the replicated state does not depend on it.
//!
//! Known gap: a sitting is loaded only as a whole, even to check one receipt or to correct one name.

use std::sync::{Arc, PoisonError, atomic::Ordering};

use daemon::Clock;
use protocol::{
    frame::Frame,
    ids::{LogId, Sequence, SittingId},
    time::Instant,
    watermark::Watermark,
};
use state::{ReloadedAttempts, SittingAttempts, State};

use super::{Machine, lock};
use crate::raft::{
    settings::RaftSettings,
    state_disk::{Manifest, StateDisk, StateDiskError},
};

/// Allows a sitting to be evicted `after_ms` after its end. If the board has closed the sitting, its attempts may be
/// evicted at once.
#[derive(Debug, Clone)]
pub(in crate::raft) struct EvictionPolicy {
    clock: Arc<dyn Clock>,
    after_ms: i64,
}

/// A guard that pins a sitting's attempts and scores in memory until it is dropped.
pub struct LoadedSitting(LoadedScores, Source);

/// Whether a [`LoadedSitting`] reads its attempts from the nodes' records or from the answer sheets.
#[derive(Clone, Copy)]
enum Source {
    Records,
    Sheets,
}

/// A guard that pins a sitting's scores in memory until it is dropped.
pub struct LoadedScores {
    machine: Machine,
    sitting: SittingId,
}

impl EvictionPolicy {
    pub(in crate::raft) fn new(clock: Arc<dyn Clock>, settings: &RaftSettings) -> Self {
        Self {
            clock,
            after_ms: settings.rest_after_ms,
        }
    }

    /// Returns the cut-off time: sittings that ended before it may be evicted.
    pub(super) fn before(&self) -> Instant {
        Instant(self.clock.wall_ms()).plus_ms(-self.after_ms)
    }
}

impl LoadedSitting {
    pub fn sitting(&self) -> SittingId {
        self.0.sitting
    }

    /// Calls `read` with the state and the sitting's attempts. Keep it short, because no entries are applied meanwhile.
    pub fn read<T>(&self, read: impl FnOnce(&State, SittingAttempts<'_>) -> T) -> T {
        self.0.read(|state| {
            let attempts = match self.1 {
                Source::Records => state
                    .attempts_of(self.0.sitting)
                    .expect("a pinned sitting is not evicted"),
                Source::Sheets => state.attempts_on_sheets(self.0.sitting),
            };
            read(state, attempts)
        })
    }
}

impl LoadedScores {
    /// Calls `read` with the state. Keep it short, because no entries are applied meanwhile.
    pub fn read<T>(&self, read: impl FnOnce(&State) -> T) -> T {
        self.machine.read(read)
    }
}

impl Drop for LoadedScores {
    fn drop(&mut self) {
        let mut wanted = lock(&self.machine.core.wanted);
        if let Some(readers) = wanted.get_mut(&self.sitting) {
            *readers -= 1;
            if *readers == 0 {
                wanted.remove(&self.sitting);
            }
        }
    }
}

impl Machine {
    /// Evicts the sittings that are over and not pinned. A sitting's attempts stay while it shares a log with a sitting
    /// that stays loaded. Blocks.
    pub(in crate::raft) fn evict_unused(&self) -> Result<(), StateDiskError> {
        let _one = lock(&self.core.eviction_lock);
        // While the manifest is locked, everything in memory is also on the disk.
        let manifest = self.manifest();
        let wanted = lock(&self.core.wanted);
        let mut state = self.core.state.write().unwrap_or_else(PoisonError::into_inner);
        let (before, is_wanted) = (self.core.eviction_policy.before(), |sitting| {
            wanted.contains_key(&sitting)
        });
        state.evict_scores(before, is_wanted);
        let eviction = state.evict(before, is_wanted);
        drop((state, wanted, manifest));
        if !eviction.logs.is_empty() {
            self.core
                .state_disk
                .put_evicted(&eviction.logs, &eviction.notes)?;
        }
        if !eviction.tallies.is_empty() {
            self.core.state_disk.put_tallies(&eviction.tallies)?;
        }
        if !eviction.sittings.is_empty() {
            let (sittings, logs) = (eviction.sittings.len(), eviction.logs.len());
            tracing::info!(sittings, logs, "exams that are over were evicted");
        }
        Ok(())
    }

    /// Evicts the table pages that were unused for the last `idle_ticks` calls of this function, and those over their
    /// table's size limit. Also evicts the watermarks of old frames. Blocks.
    pub(in crate::raft) fn evict_pages(&self, idle_ticks: u32) {
        if !self.read(|state| state.tick_pages(idle_ticks) || state.has_marks_to_evict()) {
            return;
        }
        // While the manifest is locked, everything in memory is also on the disk, unless a write has failed.
        let manifest = self.manifest();
        if !self.failed().is_cancelled() {
            let mut state = self.core.state.write().unwrap_or_else(PoisonError::into_inner);
            state.evict_marks();
            let evicted = state.evict_pages(idle_ticks);
            drop((state, manifest, evicted));
        }
    }

    /// Pins a sitting's attempts in memory. If they are evicted they are read from disk first, which may take seconds. Blocks.
    pub(in crate::raft) fn load(&self, sitting: SittingId) -> Result<LoadedSitting, StateDiskError> {
        let loaded = LoadedSitting(self.load_scores(sitting)?, Source::Records);
        if self.read(|state| state.attempts_of(sitting).is_some()) {
            return Ok(loaded);
        }
        let _one = lock(&self.core.eviction_lock);
        let logs = self.read(|state| state.evicted_logs(sitting));
        let reloaded = reload(&self.core.state_disk, sitting, logs)?;
        let mut state = self.core.state.write().unwrap_or_else(PoisonError::into_inner);
        state.load_attempts(reloaded);
        drop(state);
        tracing::info!(%sitting, "an evicted exam was loaded");
        Ok(loaded)
    }

    /// Pins the attempts that count for results. For a closed sitting those are its answer sheets. For any other
    /// sitting this is the same as [`Self::load`]. Blocks.
    pub(in crate::raft) fn load_counted(&self, sitting: SittingId) -> Result<LoadedSitting, StateDiskError> {
        if self.read(|state| state.is_closed(sitting)) {
            return Ok(LoadedSitting(self.load_scores(sitting)?, Source::Sheets));
        }
        self.load(sitting)
    }

    /// Calls `visit` for each frame of `log` after the sequence `after` and up to `end`. The centre must have that
    /// whole range. Blocks.
    pub(in crate::raft) fn visit_frames(
        &self,
        log: LogId,
        (after, end): (Sequence, Sequence),
        visit: impl FnMut(&Frame),
    ) -> Result<(), StateDiskError> {
        // Wait for any change in progress, so that every frame already applied in memory is on the disk.
        drop(self.manifest());
        read_log(&self.core.state_disk, log, (after, end), visit)
    }

    /// Loads and pins only a sitting's scores, without its attempts. Blocks.
    pub(in crate::raft) fn load_scores(&self, sitting: SittingId) -> Result<LoadedScores, StateDiskError> {
        *lock(&self.core.wanted).entry(sitting).or_default() += 1;
        let loaded = LoadedScores {
            machine: self.clone(),
            sitting,
        };
        if self.read(|state| state.evicted_scores_prefix(sitting).is_some()) {
            self.read_evicted_scores(&self.manifest(), sitting)?;
        }
        Ok(loaded)
    }

    /// Loads a sitting's scores if they are evicted. The caller holds the manifest's lock, so nobody else loads them or
    /// adds to them meanwhile.
    pub(super) fn read_evicted_scores(
        &self,
        manifest: &Manifest,
        sitting: SittingId,
    ) -> Result<(), StateDiskError> {
        let Some(beginning) = self.read(|state| state.evicted_scores_prefix(sitting)) else {
            return Ok(());
        };
        let rows = self.core.state_disk.scores(manifest, &beginning)?;
        let mut state = self.core.state.write().unwrap_or_else(PoisonError::into_inner);
        state
            .load_scores(sitting, rows)
            .map_err(|error| StateDiskError::Damaged(error.to_string()))
    }

    /// Replaces the state with `new`, after loading the pinned sittings into it.
    pub(super) fn exchange(&self, manifest: &Manifest, mut new: State) -> Result<(), StateDiskError> {
        let wanted = lock(&self.core.wanted);
        for sitting in wanted.keys() {
            if let Some(beginning) = new.evicted_scores_prefix(*sitting) {
                let rows = self.core.state_disk.scores(manifest, &beginning)?;
                new.load_scores(*sitting, rows)
                    .map_err(|error| StateDiskError::Damaged(error.to_string()))?;
            }
            if new.attempts_of(*sitting).is_none() {
                let logs = new.evicted_logs(*sitting);
                new.load_attempts(reload(&self.core.state_disk, *sitting, logs)?);
            }
        }
        let mut state = self.core.state.write().unwrap_or_else(PoisonError::into_inner);
        *state = new;
        self.core.version.fetch_add(1, Ordering::SeqCst);
        Ok(())
    }

    /// Returns whether the reported watermark `said` conflicts with the centre's copy of `log`: the copy reaches that
    /// sequence, but no frame of it ends at that watermark.
    pub(in crate::raft) fn contradicts(&self, log: LogId, said: Watermark) -> Result<bool, StateDiskError> {
        // Make both calls under one lock, because the frame's watermark could be evicted between them.
        let in_memory = |state: &State| {
            (!state.is_evicted_at(&log, said.sequence)).then(|| state.contradicts(&log, said))
        };
        if let Some(contradicts) = self.read(in_memory) {
            return Ok(contradicts);
        }
        let mut frames = self.core.state_disk.frames_from(log, said.sequence);
        let held = frames.next().transpose()?;
        Ok(said.sequence > Sequence(0) && held.map(|frame| Watermark::after(&frame)) != Some(said))
    }
}

/// Rebuilds a sitting's attempts from its evicted frames.
fn reload(
    state_disk: &StateDisk,
    sitting: SittingId,
    logs: Vec<(LogId, Sequence)>,
) -> Result<ReloadedAttempts, StateDiskError> {
    let mut reloaded = ReloadedAttempts::new(sitting);
    for (log, end) in logs {
        read_log(state_disk, log, (Sequence(0), end), |frame| reloaded.add(frame))?;
    }
    Ok(reloaded)
}

/// Calls `visit` for each frame in `range`. If the database is damaged, this also deletes the eviction summaries. The
/// next startup then finds the damage, and the coordinator replicates everything from its peers.
fn read_log(
    state_disk: &StateDisk,
    log: LogId,
    range: (Sequence, Sequence),
    visit: impl FnMut(&Frame),
) -> Result<(), StateDiskError> {
    let read = read_range(state_disk, log, range, visit);
    if !matches!(read, Ok(()) | Err(StateDiskError::Archive(_))) {
        state_disk.forget_evicted()?;
    }
    read
}

fn read_range(
    state_disk: &StateDisk,
    log: LogId,
    (mut last, end): (Sequence, Sequence),
    mut visit: impl FnMut(&Frame),
) -> Result<(), StateDiskError> {
    let mut frames = state_disk.frames_from(log, last.next());
    while last < end
        && let Some(frame) = frames.next().transpose()?
        && frame.first() == last.next()
    {
        visit(&frame);
        last = frame.last();
    }
    if last >= end {
        return Ok(());
    }
    Err(StateDiskError::Damaged(format!(
        "log {log}: its frames break off after {last}, {end} are counted; restart this coordinator, and it takes them from the others"
    )))
}
