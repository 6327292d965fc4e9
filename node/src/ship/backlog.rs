//! The backlog: how many bytes of frames the centre lacks, how fast the line carries them, and when they will be through.
//!
//! Only what has waited for some seconds counts. So on a line that keeps up nothing is read from the disk for it.

use std::collections::{BTreeMap, VecDeque};

use protocol::{
    ids::{LogId, Sequence},
    wire::centre::SlowLine,
};
use serde::{Deserialize, Serialize};
use store::frames::FrameReader;

use crate::disk_work::disk_work;

/// A record belongs to the backlog once it has waited this long on a live link.
const WAITED_MS: u64 = 3_000;

/// Rate and remaining time are averages over this time.
const WINDOW_MS: u64 = 30_000;

/// They are first given after this time.
const WINDOW_MIN_MS: u64 = 3_000;

/// Bytes of frames that are measured at each update, so that shipping does not wait for a long log to be read.
const READ_BYTES_MAX: usize = 4 << 20;

/// Frames are remembered in spans of at least this size.
const SPAN_BYTES_MIN: u64 = 4 * 1024;

/// What waits for a line that is up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Backlog {
    /// Bytes of frames on this disk that the centre lacks, before compression. Copies of the other node's logs count: the nodes share
    /// the line. Rises for some seconds while a long backlog is measured.
    pub bytes: u64,
    /// What the line carries for this node towards the centre; `None` in the first seconds.
    pub rate_kbit: Option<u64>,
    /// When it will be through; `None` in the first seconds, and while it does not shrink.
    pub seconds_left: Option<u64>,
}

/// Measures the backlog on one link.
#[derive(Debug, Default)]
pub(super) struct BacklogMeter {
    logs: BTreeMap<LogId, Measured>,
    samples: VecDeque<Sample>,
}

#[derive(Debug, Default)]
struct Measured {
    /// How far the log went at recent updates.
    heads: VecDeque<(u64, Sequence)>,
    /// The last sequence and the bytes of each undelivered span.
    spans: VecDeque<(Sequence, u64)>,
}

#[derive(Debug, Clone, Copy)]
struct Sample {
    at_ms: u64,
    /// `None` while not all of the backlog is measured.
    backlog_bytes: Option<u64>,
    acknowledged_bytes: u64,
}

impl BacklogMeter {
    /// `behind` has each log that the centre lacks some of, with how far the centre has it; `acknowledged_bytes` is the link's counter.
    pub(super) async fn update(
        &mut self,
        behind: Vec<(FrameReader, Sequence)>,
        acknowledged_bytes: u64,
        now_ms: u64,
    ) -> Option<Backlog> {
        self.logs
            .retain(|log, _| behind.iter().any(|(reader, _)| reader.id() == *log));
        let (mut bytes, mut is_complete, mut has_waited) = (0, true, false);
        for (reader, delivered) in behind {
            let log = self.logs.entry(reader.id()).or_default();
            if log.has_waited(reader.head().sequence, delivered, now_ms) {
                has_waited = true;
                is_complete &= log.measure(reader, delivered).await;
                bytes += log.spans.iter().map(|(_, bytes)| bytes).sum::<u64>();
            }
        }
        if !has_waited {
            self.samples.clear();
            return None;
        }
        self.samples.retain(|sample| sample.at_ms + WINDOW_MS >= now_ms);
        self.samples.push_back(Sample {
            at_ms: now_ms,
            backlog_bytes: is_complete.then_some(bytes),
            acknowledged_bytes,
        });
        Some(Backlog {
            bytes,
            rate_kbit: self
                .change(|sample| Some(sample.acknowledged_bytes))
                .map(|(then, now, ms)| now.saturating_sub(then) * 8 / ms),
            seconds_left: self
                .change(|sample| sample.backlog_bytes)
                .and_then(|(then, now, ms)| (now * ms).checked_div(then.saturating_sub(now)))
                .map(|ms| ms.div_ceil(1_000)),
        })
    }

    /// The oldest and the newest value in the window, and the milliseconds between them.
    fn change(&self, value: impl Fn(&Sample) -> Option<u64>) -> Option<(u64, u64, u64)> {
        let newest = self.samples.back()?;
        let (at_ms, then) = self
            .samples
            .iter()
            .find_map(|sample| Some((sample.at_ms, value(sample)?)))?;
        let ms = newest.at_ms - at_ms;
        (ms >= WINDOW_MIN_MS).then_some((then, value(newest)?, ms))
    }
}

impl Measured {
    /// Whether the centre lacks what the log had [`WAITED_MS`] ago.
    fn has_waited(&mut self, head: Sequence, delivered: Sequence, now_ms: u64) -> bool {
        let is_old = |(at_ms, _): &(u64, Sequence)| at_ms + WAITED_MS <= now_ms;
        self.heads.push_back((now_ms, head));
        while self.heads.get(1).is_some_and(is_old) {
            self.heads.pop_front();
        }
        is_old(&self.heads[0]) && self.heads[0].1 > delivered
    }

    /// Drops the spans that are delivered and adds some of those not yet read. Says whether all are read.
    async fn measure(&mut self, reader: FrameReader, delivered: Sequence) -> bool {
        while self.spans.front().is_some_and(|(last, _)| *last <= delivered) {
            self.spans.pop_front();
        }
        let head = reader.head().sequence;
        let from = self.spans.back().map_or(delivered, |(last, _)| *last).next();
        // The shipper reads the same frames, and reports what cannot be read.
        let frames = disk_work(move || reader.read(from, READ_BYTES_MAX)).await;
        for frame in frames.unwrap_or_default() {
            let size = frame.bytes().len() as u64;
            match self.spans.back_mut() {
                Some((last, bytes)) if *bytes < SPAN_BYTES_MIN => {
                    (*last, *bytes) = (frame.last(), *bytes + size);
                }
                _ => self.spans.push_back((frame.last(), size)),
            }
        }
        self.spans.back().is_some_and(|(last, _)| *last >= head)
    }
}

impl Backlog {
    /// What the centre is told; `None` until the rate is measured.
    pub fn slow_line(self) -> Option<SlowLine> {
        Some(SlowLine {
            rate_kbit: self.rate_kbit?,
            seconds_left: self.seconds_left,
        })
    }
}

impl std::fmt::Display for Backlog {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} KiB wait for the main server; ", self.bytes.div_ceil(1024))?;
        match self.slow_line() {
            Some(line) => line.fmt(f),
            None => f.write_str("the rate is being measured"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testbed::TestLog;

    /// A hundred frames of 400 records, each larger than a span.
    fn long_log(directory: &tempfile::TempDir) -> (TestLog, u64) {
        let mut log = TestLog::create(directory.path(), 1, 1);
        (0..100).for_each(|_| log.append(400));
        let frame_bytes = log.written[50].bytes().len() as u64;
        assert!(frame_bytes >= SPAN_BYTES_MIN);
        (log, frame_bytes)
    }

    #[tokio::test]
    async fn a_frame_a_second_gives_the_rate_and_the_time_that_is_left() {
        let directory = tempfile::tempdir().unwrap();
        let (log, frame_bytes) = long_log(&directory);
        let mut meter = BacklogMeter::default();
        let mut seen = Vec::new();
        for second in 0..=40 {
            let behind = vec![(log.own().reader, Sequence(second * 400))];
            seen.push(meter.update(behind, second * 2_000, second * 1_000).await);
        }
        assert_eq!(seen[..3], [None; 3]);
        assert!(seen[3].unwrap().to_string().ends_with("being measured"));
        let last = seen[40].unwrap();
        assert!(last.bytes.abs_diff(60 * frame_bytes) < 100, "{last:?}");
        assert!((60..=61).contains(&last.seconds_left.unwrap()), "{last:?}");
        assert!(
            last.to_string()
                .contains("at 16 kbit/s they are through in about 6")
        );
        assert_eq!(meter.update(Vec::new(), 0, 41_000).await, None);
    }

    #[tokio::test]
    async fn a_line_that_keeps_up_has_no_backlog_and_one_that_stands_has_no_end() {
        let directory = tempfile::tempdir().unwrap();
        let mut log = TestLog::create(directory.path(), 1, 1);
        let mut meter = BacklogMeter::default();
        let mut backlog = None;
        for second in 0..20 {
            log.append(5);
            let behind = vec![(log.own().reader, Sequence(second.min(10) * 5))];
            backlog = meter.update(behind, 0, second * 1_000).await;
            assert_eq!(backlog.is_some(), second >= 13, "second {second}");
        }
        assert!(
            backlog
                .unwrap()
                .to_string()
                .ends_with("at 0 kbit/s they do not get fewer")
        );
    }
}
