//! How old the oldest record of this node is that the centre does not hold: the figure that status pages show as the lag.
//!
//! After a start without a line, the centre has not said how far it is. So what it said last is kept in a file. That file serves this
//! figure alone: nothing is shipped, deleted or promised by it, so it is never synced, and may be missing or damaged.

use std::{collections::BTreeMap, fs, path::PathBuf};

use protocol::{frame::Frame, ids::Sequence, time::Instant};
use store::{StoreError, frames::FrameReader};

use crate::disk_work::disk_work;

/// The file is written at most this often, in milliseconds.
const SAVE_EVERY_MS: u64 = 2_000;

/// Remembers the last look into each log, because the figure is asked for every second.
#[derive(Debug)]
pub(super) struct Lag {
    path: PathBuf,
    /// How far the centre had each log, by its name.
    delivered: BTreeMap<String, Sequence>,
    saved: BTreeMap<String, Sequence>,
    saved_ms: u64,
    /// When the first record after a sequence was made.
    oldest: BTreeMap<String, (Sequence, Instant)>,
}

impl Lag {
    /// Reads the file, if it can. Blocks on the disk.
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

    /// Milliseconds since the oldest undelivered record was made, by its own stamp; 0 when there is none. `said` tells how far the
    /// centre has a log, where it has said so since the start. Fails only if the present log cannot be read.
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
        // An earlier log of which nothing is known was most likely delivered long ago.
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

    /// Writes the file if it is out of date and was not written a moment ago.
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
