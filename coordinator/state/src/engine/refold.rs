//! Merges stored frames again at start-up, on several threads. Each thread folds whole logs into its own [`Refolded`],
//! and the state then absorbs them all. The result does not depend on how the logs are divided.

use std::collections::BTreeMap;

use protocol::{
    frame::Frame,
    ids::{AttemptKey, LogId, Sequence},
    watermark::Watermark,
};

use crate::{
    model::effects::{Changes, Row},
    state::State,
    tables::{
        attempt::Attempts,
        ledger::{EvictedPrefix, Folded, RefoldError},
    },
};

/// The attempts and summaries that were rebuilt from some of the logs.
#[derive(Debug, Default)]
pub struct Refolded {
    attempts: Attempts,
    logs: BTreeMap<LogId, Folded>,
}

impl Refolded {
    /// Begins a log after its evicted prefix, which may be empty.
    pub fn begin(&mut self, log: LogId, evicted: EvictedPrefix) {
        self.logs.insert(log, Folded::after(evicted));
    }

    /// Merges a log's next frame.
    pub fn add(&mut self, frame: &Frame) -> Result<(), RefoldError> {
        let (log, first, attempts) = (frame.log(), frame.first(), &mut self.attempts);
        let folded = self.logs.entry(log).or_default();
        let held = folded.last();
        if first != held.next() {
            return Err(RefoldError { log, first, held });
        }
        folded.add(frame, |_, record| attempts.apply(log.node, record));
        Ok(())
    }

    /// Like [`State::evict_marks`], for one log.
    pub fn evict_marks(&mut self, log: LogId) {
        self.logs.entry(log).and_modify(Folded::evict_marks);
    }
}

impl State {
    /// Folds the frames that follow the `evicted` prefixes on the calling thread, each log as a part of its own. Each
    /// log's frames must be in order.
    pub fn refold<'a>(
        &mut self,
        evicted: impl IntoIterator<Item = (LogId, EvictedPrefix)>,
        frames: impl IntoIterator<Item = &'a Frame>,
    ) -> Result<(), RefoldError> {
        let mut parts = BTreeMap::<LogId, Refolded>::new();
        for (log, prefix) in evicted {
            parts.entry(log).or_default().begin(log, prefix);
        }
        for frame in frames {
            parts.entry(frame.log()).or_default().add(frame)?;
        }
        self.absorb(parts.into_values().collect());
        Ok(())
    }

    /// Takes over the logs of `parts`, after [`Self::restore`]. No log may be in two of them.
    pub fn absorb(&mut self, mut parts: Vec<Refolded>) {
        // All evicted sittings are marked first, because that decides how their other attempts are counted.
        for (log, folded) in parts.iter_mut().flat_map(|part| std::mem::take(&mut part.logs)) {
            let sittings = folded.evicted().answered.keys();
            for sitting in sittings.filter(|sitting| **sitting != AttemptKey::OF_NO_CANDIDATE.sitting) {
                self.attempts.mark_evicted(*sitting);
            }
            self.ledger.folded.insert(log, folded);
        }
        for part in parts {
            self.attempts.absorb(part.attempts);
        }
    }

    /// Returns whether a closing or an exception counts records of `log` after `sequence`.
    pub fn is_counted_after(&self, log: LogId, sequence: Sequence) -> bool {
        let mut heads = self
            .all_editions()
            .filter_map(|(_, row)| row.edition.heads.0.get(&log));
        heads.any(|head| head.sequence > sequence)
    }

    /// Lowers a log's watermark to `to`, so that its node delivers the later frames again. Returns the rows to store.
    /// It is no command, so only a coordinator that is being made the whole centre may call it, before the log is folded.
    pub fn rewind_log(&mut self, log: LogId, to: Watermark) -> Vec<Row> {
        let mut changes = Changes::default();
        if to.sequence == Sequence(0) {
            self.ledger.watermarks.remove(&mut changes, &log);
        } else {
            self.ledger.watermarks.put(&mut changes, log, to);
        }
        self.cancel_confirmations(log.node, &mut changes);
        changes.rows.into_iter().collect()
    }
}
