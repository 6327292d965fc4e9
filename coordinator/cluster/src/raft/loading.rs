//! Loading evicted sittings for readers, and the task that evicts them again.

use std::time::Duration;

use protocol::{
    frame::Frame,
    ids::{LogId, Sequence, SittingId},
    watermark::Watermark,
};

use super::{
    centre::Centre,
    state_disk::StateDiskError,
    state_machine::{LoadedScores, LoadedSitting},
};

/// The longest pause between two eviction runs. It is long because what was just read is often read again.
const EVICTION_INTERVAL_MAX: Duration = Duration::from_mins(10);

/// How often cached table pages are evicted. Even a scan of all years' rosters exceeds a table's cache limit only by
/// what it loads in this time.
const PAGE_TICK: Duration = Duration::from_secs(1);

impl Centre {
    /// Loads a sitting's attempts and scores if they are evicted, and pins them until the guard is dropped.
    pub async fn load(&self, sitting: SittingId) -> Result<LoadedSitting, StateDiskError> {
        let centre = self.clone();
        let loading = daemon::blocking::spawn(move || centre.load_blocking(sitting));
        loading.await.map_err(|_| StateDiskError::Stopped)?
    }

    /// As [`Self::load`], for a thread that may block for seconds.
    pub fn load_blocking(&self, sitting: SittingId) -> Result<LoadedSitting, StateDiskError> {
        self.inner.machine.load(sitting)
    }

    /// Loads the attempts that count for results: the answer sheets of a closed sitting, and otherwise the same as
    /// [`Self::load`].
    pub async fn load_counted(&self, sitting: SittingId) -> Result<LoadedSitting, StateDiskError> {
        let centre = self.clone();
        let loading = daemon::blocking::spawn(move || centre.load_counted_blocking(sitting));
        loading.await.map_err(|_| StateDiskError::Stopped)?
    }

    /// As [`Self::load_counted`], for a thread that may block for seconds.
    pub fn load_counted_blocking(&self, sitting: SittingId) -> Result<LoadedSitting, StateDiskError> {
        self.inner.machine.load_counted(sitting)
    }

    /// Calls `visit` for each frame of `log` after `range.0` and up to `range.1`. The centre must have that whole
    /// range. Blocks.
    pub fn visit_frames(
        &self,
        log: LogId,
        range: (Sequence, Sequence),
        visit: impl FnMut(&Frame),
    ) -> Result<(), StateDiskError> {
        self.inner.machine.visit_frames(log, range, visit)
    }

    /// Loads and pins only a sitting's scores, which is much quicker. Blocks.
    pub fn load_scores(&self, sitting: SittingId) -> Result<LoadedScores, StateDiskError> {
        self.inner.machine.load_scores(sitting)
    }

    /// Returns whether the centre's copy of `log` reaches the sequence of `said`, but no frame in it ends at that
    /// watermark.
    pub fn contradicts(&self, log: LogId, said: Watermark) -> Result<bool, StateDiskError> {
        self.inner.machine.contradicts(log, said)
    }

    /// Evicts the sittings that are closed or ended more than `rest_after_ms` ago, unless a reader has pinned them.
    /// Blocks.
    pub fn evict_unused(&self) {
        if let Err(error) = self.inner.machine.evict_unused() {
            tracing::warn!(%error, "exams that are over could not be evicted");
        }
    }

    /// Runs all eviction loops, for sittings and for table pages, until the coordinator stops.
    pub(super) async fn evict_periodically(self) {
        let after_ms = u64::try_from(self.inner.settings.rest_after_ms).unwrap_or_default();
        let idle = Duration::from_millis(after_ms).clamp(PAGE_TICK, EVICTION_INTERVAL_MAX);
        let idle_ticks = 1 + (idle.as_millis() / PAGE_TICK.as_millis()) as u32;
        tokio::join!(
            self.repeat(idle, Self::evict_unused),
            self.evict_when_closed(),
            self.repeat(PAGE_TICK, move |centre| centre
                .inner
                .machine
                .evict_pages(idle_ticks)),
        );
    }

    /// Evicts an exam's attempts soon after it is closed. They take most of the memory, and the exam's answer sheets
    /// have replaced them.
    async fn evict_when_closed(&self) {
        // Retry, because a reader, such as a preview, may still pin the sitting in memory. A sitting that shares its
        // logs with an open sitting is left to the periodic eviction.
        const TRIES: u32 = 60;
        let (mut seen, mut tries_left) = (None, 0);
        loop {
            tokio::time::sleep(PAGE_TICK).await;
            let newest = self.read(state::State::newest_loaded_closing);
            if seen < newest {
                (seen, tries_left) = (newest, TRIES);
            }
            tries_left = if newest.is_some() {
                tries_left.saturating_sub(1)
            } else {
                0
            };
            if tries_left > 0 {
                let centre = self.clone();
                if let Err(error) = daemon::blocking::spawn(move || centre.evict_unused()).await {
                    tracing::warn!(%error, "a closed exam could not be evicted");
                }
            }
        }
    }

    async fn repeat(&self, pause: Duration, evict: impl Fn(&Self) + Copy + Send + 'static) {
        loop {
            let centre = self.clone();
            if let Err(error) = daemon::blocking::spawn(move || evict(&centre)).await {
                tracing::warn!(%error, "what is unused could not be evicted");
            }
            tokio::time::sleep(pause).await;
        }
    }
}
