//! The exams that somebody reads. One that was over long ago rests on the disk, and comes back for as long as it is read.

use std::time::Duration;

use protocol::{
    ids::{LogId, SittingId},
    watermark::Watermark,
};

use super::{
    centre::Centre,
    state_disk::StateDiskError,
    state_machine::{Awake, ScoresAwake},
};

/// How often it is looked what may rest: what was read a moment ago is often read again.
const LOOK_EVERY: Duration = Duration::from_secs(600);

impl Centre {
    /// The attempts of a sitting, in memory for as long as the answer lives.
    pub async fn awake(&self, sitting: SittingId) -> Result<Awake, StateDiskError> {
        let centre = self.clone();
        let waking = tokio::task::spawn_blocking(move || centre.wake(sitting));
        waking.await.map_err(|_| StateDiskError::Stopped)?
    }

    /// The same, where it may take a while.
    pub fn wake(&self, sitting: SittingId) -> Result<Awake, StateDiskError> {
        self.inner.machine.wake(sitting)
    }

    /// A sitting's scores alone, which takes far less.
    pub fn wake_scores(&self, sitting: SittingId) -> Result<ScoresAwake, StateDiskError> {
        self.inner.machine.wake_scores(sitting)
    }

    /// Whether a log is held up to this mark and no frame of it ends as the mark says.
    pub fn contradicts(&self, log: LogId, said: Watermark) -> Result<bool, StateDiskError> {
        self.inner.machine.contradicts(log, said)
    }

    /// Evicts now what is over and nobody reads. Blocks.
    pub fn evict_unused(&self) {
        if let Err(error) = self.inner.machine.let_rest() {
            tracing::warn!(%error, "exams that are over could not be put to rest");
        }
    }

    /// Lets rest what is over, again and again.
    pub(super) async fn let_rest(self) {
        let after_ms = u64::try_from(self.inner.settings.rest_after_ms).unwrap_or_default();
        let every = Duration::from_millis(after_ms).clamp(Duration::from_secs(1), LOOK_EVERY);
        let mut looks = tokio::time::interval(every);
        loop {
            looks.tick().await;
            let centre = self.clone();
            if let Err(error) = tokio::task::spawn_blocking(move || centre.evict_unused()).await {
                tracing::warn!(%error, "exams that are over could not be put to rest");
            }
        }
    }
}
