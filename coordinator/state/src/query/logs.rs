//! Queries on the nodes' logs: how much of each the centre stores, and the evidence of tampering.

use protocol::{
    checkpoint::SignedCheckpoint,
    ids::{LogId, NodeId, SittingId},
    watermark::Watermark,
};
use serde::{Deserialize, Serialize};

use crate::{
    state::State,
    tables::ledger::{Folded, Fork},
};

/// Statistics of the centre's copy of one log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct LogCounts {
    /// The last stored sequence, and the hash of its frame.
    pub watermark: Watermark,
    pub frames: u64,
    /// The number of records that are answers.
    pub answered: u64,
    /// The number of records that this version cannot decode.
    pub unreadable: u64,
    /// The number of forked frames that are kept as evidence.
    pub forks: u64,
}

impl State {
    /// Returns how far the centre stores a log. The watermark of an unknown log is zero.
    pub fn watermark(&self, log: &LogId) -> Watermark {
        self.ledger.watermark(log)
    }

    pub fn watermarks(&self) -> impl Iterator<Item = (LogId, Watermark)> {
        self.ledger
            .watermarks
            .iter()
            .map(|(log, watermark)| (*log, *watermark))
    }

    pub fn logs_of(&self, node: NodeId) -> impl Iterator<Item = (LogId, Watermark)> {
        let [first, last] = [0, u64::MAX].map(|incarnation| LogId {
            node,
            incarnation: protocol::ids::Incarnation(incarnation),
        });
        let logs = self.ledger.watermarks.range(first..=last);
        logs.map(|(log, watermark)| (*log, *watermark))
    }

    /// Returns the logs that have records of a sitting. Logs with unreadable records are included, because those may
    /// belong to any sitting.
    pub fn logs_of_sitting(&self, sitting: SittingId) -> impl Iterator<Item = LogId> {
        let logs = self.ledger.folded.iter();
        logs.filter(move |(_, held)| held.unreadable() > 0 || held.has_sitting(sitting))
            .map(|(log, _)| *log)
    }

    /// Returns the existing sittings of which a log has records.
    pub fn sittings_in_log(&self, log: &LogId) -> impl Iterator<Item = SittingId> {
        let all = self.ledger.folded.get(log).into_iter().flat_map(Folded::sittings);
        all.filter(|id| self.sitting(*id).is_some())
    }

    pub fn log_counts(&self, log: &LogId) -> LogCounts {
        let folded = self.ledger.folded.get(log);
        LogCounts {
            watermark: self.watermark(log),
            frames: folded.map_or(0, Folded::frames),
            answered: folded.map_or(0, Folded::answers),
            unreadable: folded.map_or(0, Folded::unreadable),
            forks: self.ledger.forks_of(*log).count() as u64,
        }
    }

    /// Returns each log's latest position (head) that its node has signed.
    pub fn signed_heads(&self) -> impl Iterator<Item = (LogId, &SignedCheckpoint)> {
        self.evidence.heads.iter().map(|(log, signed)| (*log, signed))
    }

    /// Returns a log's latest position (head) that its node signed and the centre accepted.
    pub fn signed_head(&self, log: &LogId) -> Option<&SignedCheckpoint> {
        self.evidence.heads.get(log)
    }

    /// Returns whether `mark` contradicts the stored log: the log reaches the mark's sequence, but no frame ends there
    /// with the mark's hash. If [`Self::is_evicted_at`] reports the frame as evicted, the result is unreliable, and the
    /// caller must check the frame on disk.
    pub fn contradicts(&self, log: &LogId, mark: Watermark) -> bool {
        self.ledger.contradicts(log, mark)
    }

    pub fn forks(&self, log: LogId) -> impl Iterator<Item = &Fork> {
        self.ledger.forks_of(log)
    }
}
