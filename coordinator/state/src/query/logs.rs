//! The nodes' logs: what is held of each, and what stands against it.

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

/// What the centre holds of a log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct LogCounts {
    /// The last sequence that is held, and its frame's hash.
    pub watermark: Watermark,
    /// In how many frames.
    pub frames: u64,
    /// Answers among the records.
    pub answered: u64,
    /// Records that cannot be read.
    pub unreadable: u64,
    /// Frames of another history that are kept as evidence.
    pub forks: u64,
}

impl State {
    /// How far a log is held; zero for an unknown one.
    pub fn watermark(&self, log: &LogId) -> Watermark {
        self.ledger.watermark(log)
    }

    /// All logs with how far they are held.
    pub fn watermarks(&self) -> impl Iterator<Item = (LogId, Watermark)> {
        self.ledger
            .watermarks
            .iter()
            .map(|(log, watermark)| (*log, *watermark))
    }

    /// The logs of one node.
    pub fn logs_of(&self, node: NodeId) -> impl Iterator<Item = (LogId, Watermark)> {
        let [first, last] = [0, u64::MAX].map(|incarnation| LogId {
            node,
            incarnation: protocol::ids::Incarnation(incarnation),
        });
        let logs = self.ledger.watermarks.range(first..=last);
        logs.map(|(log, watermark)| (*log, *watermark))
    }

    /// The logs with records of a sitting, or with unreadable ones, which may be of any.
    pub fn logs_of_sitting(&self, sitting: SittingId) -> impl Iterator<Item = LogId> {
        let logs = self.ledger.folded.iter();
        logs.filter(move |(_, held)| held.unreadable() > 0 || held.sittings().any(|of| of == sitting))
            .map(|(log, _)| *log)
    }

    /// The known sittings that a log has records of.
    pub fn sittings_in_log(&self, log: &LogId) -> impl Iterator<Item = SittingId> {
        let all = self.ledger.folded.get(log).into_iter().flat_map(Folded::sittings);
        all.filter(|id| self.sitting(*id).is_some())
    }

    /// What is held of a log.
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

    /// What nodes last signed as the ends of their logs, by log.
    pub fn signed_heads(&self) -> impl Iterator<Item = (LogId, &SignedCheckpoint)> {
        self.evidence.heads.iter().map(|(log, signed)| (*log, signed))
    }

    /// The latest head of a log that its node signed and that was noted.
    pub fn signed_head(&self, log: &LogId) -> Option<&SignedCheckpoint> {
        self.evidence.heads.get(log)
    }

    /// Whether the log is held up to this mark's sequence and no frame of it ends as the mark says. Where [`Self::is_evicted_at`] says that
    /// the frame is evicted, only its bytes can tell.
    pub fn contradicts(&self, log: &LogId, mark: Watermark) -> bool {
        self.ledger.contradicts(log, mark)
    }

    /// The evidence against a log.
    pub fn forks(&self, log: LogId) -> impl Iterator<Item = &Fork> {
        self.ledger.forks_of(log)
    }
}
