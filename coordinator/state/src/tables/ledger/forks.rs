//! Forks: frames that belong to a second history of a log. They are kept as evidence for the auditor, and are never
//! merged.

use bytes::Bytes;
use protocol::{
    frame::Frame,
    hash::Hash,
    ids::{LogId, Sequence},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::Ledger;
use crate::{
    model::{
        bounds::{FORKS_MAX, FORKS_PER_LOG_MAX},
        effects::Changes,
    },
    storage::row::Number,
};

/// A frame that contradicts the stored history of its log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fork {
    pub at: Instant,
    /// Who delivered the frame.
    pub by: String,
    /// The frame's first sequence.
    pub first: Sequence,
    pub hash: Hash,
    pub bytes: Bytes,
}

impl Ledger {
    pub(crate) fn forks_of(&self, log: LogId) -> impl Iterator<Item = &Fork> {
        self.forks
            .range((log, Number(0))..=(log, Number(u64::MAX)))
            .map(|(_, fork)| fork)
    }

    /// Stores a forked frame as evidence, unless it is already stored or a limit on forks is reached.
    pub(crate) fn keep_fork(&mut self, frame: &Frame, at: Instant, by: &str, changes: &mut Changes) {
        let log = frame.log();
        let count = self.forks_of(log).count();
        let known = self.forks_of(log).any(|fork| fork.hash == frame.hash());
        if known || count >= FORKS_PER_LOG_MAX || self.forks.len() >= FORKS_MAX {
            return;
        }
        let fork = Fork {
            at,
            by: by.into(),
            first: frame.first(),
            hash: frame.hash(),
            bytes: Bytes::copy_from_slice(frame.bytes()),
        };
        self.forks.put(changes, (log, Number(count as u64)), fork);
    }
}
