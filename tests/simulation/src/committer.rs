//! The queue before a node's log, what is being written, and who waits. Follows `log::committer`.

use std::collections::{BTreeMap, VecDeque};

use node::attempts::rules::Decision;
use protocol::{
    frame::{EncodedRecord, Frame, FrameBuilder},
    ids::{AttemptKey, Sequence},
    record::{Event as RecordEvent, Record},
    time::When,
};

use super::event::Request;

/// Requests that may wait for the committer.
pub const QUEUE_MAX: usize = 64;
/// Requests in one frame.
const BATCH_MAX: usize = 16;
/// The queue before the log, what is being written, and who waits.
#[derive(Default)]
pub struct Committer {
    pub(super) queue: VecDeque<Append>,
    pub(super) writing: Option<(Frame, Vec<(Append, Sequence)>)>,
    /// Attempts that are decided for, and the requests that wait for that.
    pub(super) turns: BTreeMap<AttemptKey, VecDeque<Request>>,
    pub(super) waiting: Vec<Waiter>,
    pub(super) tickets: u64,
}

/// Records of one request.
pub struct Append {
    pub(super) key: AttemptKey,
    pub(super) records: Vec<EncodedRecord>,
    pub(super) asked: Asked,
}

/// Who wants records.
pub enum Asked {
    /// A candidate; a save's decision says what becomes of each answer.
    Request(Request, Option<Decision>),
    /// Nobody who waits for it: an attempt's time is over, or there is more of it.
    Nobody,
}

/// A candidate whose records are on this disk.
pub struct Waiter {
    pub(super) ticket: u64,
    pub(super) first: Sequence,
    pub(super) last: Sequence,
    pub(super) request: Request,
    pub(super) decision: Option<Decision>,
}

// === impl Committer ===

impl Committer {
    /// Whether nothing is asked and nothing written.
    pub fn is_idle(&self) -> bool {
        self.queue.is_empty() && self.writing.is_none() && self.waiting.is_empty()
    }

    /// Requests that wait.
    pub fn queue_length(&self) -> usize {
        self.queue.len()
    }

    /// Whether an attempt's turn is taken.
    pub fn is_taken(&self, key: &AttemptKey) -> bool {
        self.turns.contains_key(key)
    }

    /// Takes the attempt's turn and puts its records into the queue.
    pub fn enqueue(&mut self, key: AttemptKey, when: When, events: &[RecordEvent], asked: Asked) {
        let record = |event: &RecordEvent| Record {
            when,
            attempt: key,
            event: event.clone(),
        };
        let encoded = |event| EncodedRecord::new(&record(event)).expect("the rules bound every part");
        let records = events.iter().map(encoded).collect();
        self.turns.entry(key).or_default();
        self.queue.push_back(Append { key, records, asked });
    }

    /// A frame of what waits, as much as fits.
    pub(super) fn gather(&mut self, mut builder: FrameBuilder) -> Option<(Frame, Vec<(Append, Sequence)>)> {
        let mut batch = Vec::new();
        while let Some(append) = self.queue.pop_front() {
            let mut first = None;
            for record in &append.records {
                let sequence = builder.push(record);
                first.get_or_insert(sequence);
            }
            batch.push((append, first?));
            if batch.len() == BATCH_MAX {
                break;
            }
        }
        Some((builder.finish().ok()?, batch))
    }
}
