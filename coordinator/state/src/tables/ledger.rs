//! Which frames the centre holds: for each log its watermark (persisted) and what is known of its frames (refolded), so that a
//! repeat is told from a second history. A record counts once because its frame is taken once.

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
    /// Evidence, numbered by the log's forks.
    pub(crate) forks: Table<(LogId, Number), Fork>,
    /// Folded from the frames.
    pub(crate) folded: BTreeMap<LogId, Folded>,
    /// Marks of evicted frames, for the command that is applied next.
    pub(crate) prefetched: BTreeMap<LogId, BTreeMap<Sequence, Mark>>,
}

/// Why a stored frame cannot be folded again: the store lacks or doubles frames.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "the stored frame at sequence {first} of log {log} does not follow sequence {held}, or lies after the log's watermark; \
     the store of this coordinator is damaged, restore it from the others"
)]
pub struct RefoldError {
    /// The log whose stored frames do not fit.
    pub log: LogId,
    /// Where the frame begins.
    pub first: Sequence,
    /// How far the log is folded.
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

    /// Folds a stored frame again, after a restore. Frames come in the order of their log.
    pub(crate) fn refold(&mut self, frame: &Frame, attempts: &mut Attempts) -> Result<(), RefoldError> {
        let log = frame.log();
        let held = self.folded.get(&log).map_or(Sequence(0), Folded::last);
        if frame.first() != held.next() || frame.last() > self.watermark(&log).sequence {
            return Err(RefoldError {
                log,
                first: frame.first(),
                held,
            });
        }
        self.fold(frame, attempts, |_, _| {});
        Ok(())
    }

    /// Merges and shows a frame's records, and notes the frame. Returns how many records could not be read.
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

    /// Whether exactly this frame is held.
    pub(crate) fn holds(&self, frame: &Frame) -> bool {
        self.mark_at(&frame.log(), frame.last()) == Some(mark(frame.hash()))
    }

    /// Whether no frame that is held ends as this mark says, though the log is held that far.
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

    /// Logs whose frames were not (all) refolded, with how far they are and should be.
    pub(crate) fn unfolded(&self) -> impl Iterator<Item = (LogId, Sequence, Watermark)> {
        self.watermarks.iter().filter_map(|(log, watermark)| {
            let folded = self.folded.get(log);
            let whole = folded.is_some_and(|folded| folded.ends_with(*watermark));
            (!whole).then(|| (*log, folded.map_or(Sequence(0), Folded::last), *watermark))
        })
    }
}
