//! Computes the lag that status pages show: the age of this node's oldest record that the centre lacks.
//!
//! After a start without a line, the centre has not reported its watermarks, so the last reported ones are kept in a
//! file. Only the lag and the doctor's report on a removed node use that file. Nothing is shipped, deleted or
//! acknowledged because of it, so it is never synced, and may be missing or corrupt.

use std::{collections::BTreeMap, fs, path::PathBuf};

use protocol::{frame::Frame, ids::Sequence, time::Instant};
use store::{StoreError, frames::FrameReader};

use crate::disk_work::disk_work;

/// The minimum interval between writes of the file, in milliseconds.
const SAVE_EVERY_MS: u64 = 2_000;

/// Computes the lag, and caches each log's oldest undelivered record because the lag is requested every second.
#[derive(Debug)]
pub(super) struct Lag {
    path: PathBuf,
    /// The centre's last sequence of each log, keyed by the log's id as text.
    delivered: BTreeMap<String, Sequence>,
    saved: BTreeMap<String, Sequence>,
    saved_ms: u64,
    /// For each log, the last delivered sequence when this was cached, and the timestamp of the first undelivered
    /// record.
    oldest: BTreeMap<String, (Sequence, Instant)>,
}

impl Lag {
    /// Loads the file, ignoring it if it is unreadable. Blocks on the disk.
    pub(super) fn open(path: PathBuf) -> Self {
        let saved = fs::read(&path)
            .ok()
            .and_then(|bytes| serde_json::from_slice(&bytes).ok());
        let saved: BTreeMap<String, Sequence> = saved.unwrap_or_default();
        Self {
            path,
            delivered: saved.clone(),
            saved,
            saved_ms: 0,
            oldest: BTreeMap::new(),
        }
    }

    /// Returns the age in milliseconds of the oldest undelivered record, or 0 if there is none. `said` returns the
    /// centre's last sequence of a log, if the centre has reported it since this node started. Fails only if the
    /// `present` log cannot be read.
    pub(super) async fn of(
        &mut self,
        present: FrameReader,
        earlier: Vec<FrameReader>,
        said: impl Fn(&FrameReader) -> Option<Sequence>,
        now: Instant,
    ) -> Result<u64, StoreError> {
        let before = std::mem::take(&mut self.delivered);
        let known = |log: &FrameReader| said(log).or(before.get(&log.id().to_string()).copied());
        let delivered = known(&present).unwrap_or_default();
        let mut lag_ms = self.behind(present, delivered, now).await?;
        // Skip an earlier log whose watermark is unknown, because it was most likely delivered long ago.
        for (delivered, log) in earlier.into_iter().filter_map(|log| Some((known(&log)?, log))) {
            lag_ms = lag_ms.max(self.behind(log, delivered, now).await.unwrap_or(0));
        }
        self.oldest.retain(|name, _| self.delivered.contains_key(name));
        Ok(lag_ms)
    }

    async fn behind(
        &mut self,
        reader: FrameReader,
        delivered: Sequence,
        now: Instant,
    ) -> Result<u64, StoreError> {
        let name = reader.id().to_string();
        self.delivered.insert(name.clone(), delivered);
        if delivered >= reader.head().sequence {
            return Ok(0);
        }
        let made = match self.oldest.get(&name) {
            Some((after, made)) if *after == delivered => *made,
            _ => {
                let frames = disk_work(move || reader.read(delivered.next(), 1)).await?;
                let mut records = frames.iter().flat_map(Frame::known_records);
                records
                    .find(|(at, _)| *at > delivered)
                    .map_or(now, |(_, record)| record.when.at)
            }
        };
        self.oldest.insert(name, (delivered, made));
        Ok(now.since_ms(made).max(1) as u64)
    }

    /// Writes the file if it is out of date, at most every [`SAVE_EVERY_MS`].
    pub(super) async fn save(&mut self, now_ms: u64) {
        if self.saved == self.delivered || now_ms.abs_diff(self.saved_ms) < SAVE_EVERY_MS {
            return;
        }
        (self.saved, self.saved_ms) = (self.delivered.clone(), now_ms);
        let (path, bytes) = (
            self.path.clone(),
            serde_json::to_vec(&self.saved).unwrap_or_default(),
        );
        if let Err(error) = disk_work(move || fs::write(path, bytes)).await {
            tracing::debug!(%error, "how far the centre is was not noted");
        }
    }
}

#[cfg(test)]
mod tests {
    use daemon::{Clock, SystemClock};

    use super::*;
    use crate::testbed::TestLog;

    #[tokio::test]
    async fn after_a_restart_without_a_line_the_lag_is_what_it_was() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("delivered.json");
        let [mut first, second] = [1, 2].map(|incarnation| TestLog::create(directory.path(), 1, incarnation));
        first.append(5);
        let an_hour_later = Instant(SystemClock.wall_ms() + 3_600_000);
        for (delivered, is_behind) in [(3, true), (5, false)] {
            let mut lag = Lag::open(path.clone());
            let said = |_: &FrameReader| Some(Sequence(delivered));
            let before = lag
                .of(first.own().reader, Vec::new(), said, an_hour_later)
                .await
                .unwrap();
            assert_eq!(before > 3_599_000, is_behind);
            lag.save(SAVE_EVERY_MS).await;
            let same_log = (first.own().reader, Vec::new());
            let after_a_power_cut = (second.own().reader, vec![first.own().reader]);
            for (present, earlier) in [same_log, after_a_power_cut] {
                let mut lag = Lag::open(path.clone());
                assert_eq!(
                    lag.of(present, earlier, |_| None, an_hour_later).await.unwrap(),
                    before
                );
            }
        }
    }
}
