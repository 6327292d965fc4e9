//! Adapts the size of a batch to what the line carries in one second. Pure.
//!
//! The centre stores only whole batches, and a report queues behind the batches in flight. So on a slow line, small
//! batches lose little when the connection breaks. On a fast line, large batches keep Raft busy with few entries.

use std::collections::VecDeque;

use protocol::ids::{LogId, Sequence};

/// The batch size before the rate has been measured. The batches in flight then fill QUIC's initial window.
const FIRST_BYTES: usize = 16 * 1024;

/// The minimum batch size, below which overhead would dominate. A batch always has at least one frame, whatever that
/// frame's size.
const BYTES_MIN: usize = 4 * 1024;

/// The batch size estimator for one connection.
#[derive(Debug)]
pub(super) struct BatchSize {
    bytes: usize,
    bytes_max: usize,
    acknowledged_bytes: u64,
    in_flight: VecDeque<Batch>,
}

#[derive(Debug)]
struct Batch {
    log: LogId,
    last: Sequence,
    bytes: usize,
    sent_ms: u64,
    acknowledged_bytes_before: u64,
}

impl BatchSize {
    pub(super) fn up_to(bytes_max: usize) -> Self {
        Self {
            bytes: FIRST_BYTES,
            bytes_max,
            acknowledged_bytes: 0,
            in_flight: VecDeque::new(),
        }
    }

    /// Returns the maximum bytes of frames for the next batch.
    pub(super) fn bytes(&self) -> usize {
        self.bytes.max(BYTES_MIN).min(self.bytes_max)
    }

    pub(super) fn sent(&mut self, log: LogId, last: Sequence, bytes: usize, now_ms: u64) {
        self.in_flight.push_back(Batch {
            log,
            last,
            bytes,
            sent_ms: now_ms,
            acknowledged_bytes_before: self.acknowledged_bytes,
        });
    }

    /// Records that the centre has `log` up to `sequence`, and updates the batch size. It measures the rate over the
    /// round trip of the newest batch that this acknowledges.
    pub(super) fn delivered(&mut self, log: LogId, sequence: Sequence, now_ms: u64) {
        let (done, open) = std::mem::take(&mut self.in_flight)
            .into_iter()
            .partition(|batch| batch.log == log && batch.last <= sequence);
        self.in_flight = open;
        self.acknowledged_bytes += done.iter().map(|batch| batch.bytes as u64).sum::<u64>();
        if let Some(newest) = done.back() {
            let bytes = self.acknowledged_bytes - newest.acknowledged_bytes_before;
            self.bytes = (bytes * 1_000 / now_ms.saturating_sub(newest.sent_ms).max(1)) as usize;
        }
    }

    /// Forgets the log's batches in flight, which will be resent and give no measurement of the line.
    pub(super) fn refused(&mut self, log: LogId) {
        self.in_flight.retain(|batch| batch.log != log);
    }
}

#[cfg(test)]
mod tests {
    use protocol::ids::{Incarnation, NodeId};

    use super::*;
    use crate::ship::cursor::IN_FLIGHT_MAX;

    /// Returns the batch size after `batches` batches on a line of `bytes_per_second`, with a round trip of 600 ms.
    fn after(batches: u64, bytes_per_second: usize) -> usize {
        let log = LogId {
            node: NodeId(1),
            incarnation: Incarnation(1),
        };
        let mut size = BatchSize::up_to(256 * 1024);
        let (mut now_ms, mut busy_until_ms, mut answers) = (0, 0, VecDeque::new());
        for number in 1..=batches {
            if answers.len() == IN_FLIGHT_MAX {
                let last;
                (now_ms, last) = answers.pop_front().unwrap();
                size.delivered(log, last, now_ms);
            }
            busy_until_ms = busy_until_ms.max(now_ms) + (size.bytes() * 1_000 / bytes_per_second) as u64;
            answers.push_back((busy_until_ms + 600, Sequence(number)));
            size.sent(log, Sequence(number), size.bytes(), now_ms);
        }
        size.bytes()
    }

    #[test]
    fn a_batch_is_a_second_of_the_line_within_its_bounds() {
        assert_eq!(after(30, 2_000), BYTES_MIN);
        assert!((29_000..=35_000).contains(&after(30, 32_000)));
        assert_eq!(after(18, 10_000_000), 256 * 1024);
    }
}
