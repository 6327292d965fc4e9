//! The shipping backlog: how many bytes of frames the centre lacks, how fast the line carries them, and when they will
//! be delivered.
//!
//! A log counts only once some of its records have waited for a few seconds. So on a line that keeps up, measuring
//! reads nothing from disk.

use std::collections::{BTreeMap, VecDeque};

use protocol::{
    ids::{LogId, Sequence},
    wire::centre::SlowLine,
};
use serde::{Deserialize, Serialize};
use store::frames::FrameReader;

use crate::disk_work::disk_work;

/// How long a record must have waited on a live connection for its log to count as backlog.
const WAITED_MS: u64 = 3_000;

/// The window over which the rate and the remaining time are averaged.
const WINDOW_MS: u64 = 30_000;

/// The minimum measuring time before a rate or a remaining time is reported.
const WINDOW_MIN_MS: u64 = 3_000;

/// The maximum bytes of a log's frames that are read at each update, so that measuring a long log does not delay
/// shipping.
const READ_BYTES_MAX: usize = 4 << 20;

/// The minimum size of a span, a run of consecutive frames that is counted as one entry. Merging small frames saves
/// memory.
const SPAN_BYTES_MIN: u64 = 4 * 1024;

/// The frames that wait for a line that is up but too slow.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Backlog {
    /// The uncompressed bytes of frames on this disk that the centre lacks. Copies of peers' logs count too, because
    /// the nodes share the line. It rises for some seconds while a long backlog is being measured.
    pub bytes: u64,
    /// This node's measured throughput to the centre, in kbit/s. `None` in the first seconds.
    pub rate_kbit: Option<u64>,
    /// The estimated seconds until the backlog is delivered. `None` in the first seconds, and while it is not
    /// shrinking.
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
    /// The log's head at recent updates, each with its monotonic time.
    heads: VecDeque<(u64, Sequence)>,
    /// The last sequence and the size in bytes of each span, or run of frames, that is not yet delivered.
    spans: VecDeque<(Sequence, u64)>,
}

#[derive(Debug, Clone, Copy)]
struct Sample {
    at_ms: u64,
    /// `None` while part of the backlog has not been measured yet.
    backlog_bytes: Option<u64>,
    acknowledged_bytes: u64,
}

impl BacklogMeter {
    /// Takes a sample and returns the backlog, or `None` if nothing has waited long. `behind` lists the logs that are
    /// not fully delivered, each with the centre's last sequence. `acknowledged_bytes` is the connection's running
    /// total.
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

    /// Returns the oldest and the newest `value` in the window, and the milliseconds between them. `None` if that is
    /// less than [`WINDOW_MIN_MS`].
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
    /// Records `head`, and returns whether the centre still lacks records that the log had [`WAITED_MS`] ago.
    fn has_waited(&mut self, head: Sequence, delivered: Sequence, now_ms: u64) -> bool {
        let is_old = |(at_ms, _): &(u64, Sequence)| at_ms + WAITED_MS <= now_ms;
        self.heads.push_back((now_ms, head));
        while self.heads.get(1).is_some_and(is_old) {
            self.heads.pop_front();
        }
        is_old(&self.heads[0]) && self.heads[0].1 > delivered
    }

    /// Drops the delivered spans, and reads the next frames into new spans. Returns whether the log has been read to
    /// its head.
    async fn measure(&mut self, reader: FrameReader, delivered: Sequence) -> bool {
        while self.spans.front().is_some_and(|(last, _)| *last <= delivered) {
            self.spans.pop_front();
        }
        let head = reader.head().sequence;
        let from = self.spans.back().map_or(delivered, |(last, _)| *last).next();
        // Ignore a read error here. The shipper reads the same frames, and reports it.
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
    /// Returns the summary to report to the centre, or `None` until the rate has been measured.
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

    /// Creates a log of a hundred frames with 400 records each, and returns it with a frame's size, which is larger
    /// than a span.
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
