//! The ledger of the frames that the centre stores. For each log it has a watermark, which is persisted, and a summary
//! of the frames, which is rebuilt at start-up. Together they distinguish a duplicate frame from a fork. Each frame is
//! accepted only once, so each record counts once.

mod folded;
mod forks;

use std::collections::BTreeMap;

use protocol::{
    frame::Frame,
    ids::{LogId, Sequence},
    record::Record,
    watermark::Watermark,
};

pub(crate) use self::folded::{Folded, Mark, mark};
pub use self::{folded::EvictedPrefix, forks::Fork};
use crate::{
    storage::{
        row::Number,
        table::{Table, Tag},
    },
    tables::attempt::Attempts,
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Ledger {
    pub(crate) watermarks: Table<LogId, Watermark>,
    /// The forked frames kept as evidence, numbered from 0 within each log.
    pub(crate) forks: Table<(LogId, Number), Fork>,
    /// The summary of each log's frames. It is derived from the frames, and is not stored as rows.
    pub(crate) folded: BTreeMap<LogId, Folded>,
    /// The short hashes of evicted frames that the next command refers to. They are cleared after that command.
    pub(crate) prefetched: BTreeMap<LogId, BTreeMap<Sequence, Mark>>,
}

/// A stored frame does not continue its log, so the store has lost or duplicated frames.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "the stored frame at sequence {first} of log {log} does not follow sequence {held}; \
     the store of this coordinator is damaged, restore it from the others"
)]
pub struct RefoldError {
    pub log: LogId,
    /// The first sequence of the offending frame.
    pub first: Sequence,
    /// The log's last sequence before the offending frame.
    pub held: Sequence,
}

impl Ledger {
    pub(crate) fn new() -> Self {
        Self {
            watermarks: Table::new(Tag::Watermarks),
            forks: Table::new(Tag::Forks),
            folded: BTreeMap::new(),
            prefetched: BTreeMap::new(),
        }
    }

    pub(crate) fn watermark(&self, log: &LogId) -> Watermark {
        self.watermarks.get(log).copied().unwrap_or_default()
    }

    /// Merges a frame's records into `attempts`, passes each to `show`, and records the frame in its log's summary.
    /// Returns the number of unreadable records.
    pub(crate) fn fold(
        &mut self,
        frame: &Frame,
        attempts: &mut Attempts,
        mut show: impl FnMut(Sequence, &Record),
    ) -> u64 {
        let log = frame.log();
        let folded = self.folded.entry(log).or_default();
        folded.add(frame, |sequence, record| {
            attempts.apply(log.node, record);
            show(sequence, record);
        })
    }

    /// Whether the stored log contains exactly this frame.
    pub(crate) fn holds(&self, frame: &Frame) -> bool {
        self.mark_at(&frame.log(), frame.last()) == Some(mark(frame.hash()))
    }

    /// Whether the stored log reaches the sequence of `said`, but has no frame that ends there with that hash.
    pub(crate) fn contradicts(&self, log: &LogId, said: Watermark) -> bool {
        let last = self.folded.get(log).map_or(Sequence(0), Folded::last);
        let is_known = said.sequence > Sequence(0) && said.sequence <= last;
        is_known && self.mark_at(log, said.sequence) != Some(mark(said.hash))
    }

    fn mark_at(&self, log: &LogId, sequence: Sequence) -> Option<Mark> {
        let none = BTreeMap::new();
        let prefetched = self.prefetched.get(log).unwrap_or(&none);
        self.folded.get(log)?.mark_at(sequence, prefetched)
    }

    /// Returns the logs whose replayed frames do not end at their watermark, each with its last replayed sequence and
    /// its watermark.
    pub(crate) fn unfolded(&self) -> impl Iterator<Item = (LogId, Sequence, Watermark)> {
        self.watermarks.iter().filter_map(|(log, watermark)| {
            let folded = self.folded.get(log);
            let whole = folded.is_some_and(|folded| folded.ends_with(*watermark));
            (!whole).then(|| (*log, folded.map_or(Sequence(0), Folded::last), *watermark))
        })
    }
}
