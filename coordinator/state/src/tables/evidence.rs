//! The data that makes statements by the centre and the nodes provable: the cluster's own keys, and for each log the
//! latest head that its node signed.

use protocol::{checkpoint::SignedCheckpoint, ids::LogId};

use crate::{
    model::{
        bounds::{WRAPPED_BYTES_MAX, size},
        command::EvidenceKeys,
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    storage::table::{Table, Tag},
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Evidence {
    pub(crate) keys: Table<(), EvidenceKeys>,
    pub(crate) heads: Table<LogId, SignedCheckpoint>,
}

impl Evidence {
    pub(crate) fn new() -> Self {
        Self {
            keys: Table::new(Tag::Evidence),
            heads: Table::new(Tag::Heads),
        }
    }

    /// Stores the keys unless the cluster already has some. Two coordinators may generate keys at the same time, and
    /// both then use the first.
    pub(crate) fn set_keys(
        &mut self,
        keys: &EvidenceKeys,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        size(
            "the wrapped signing key",
            keys.wrapped_signing.len(),
            WRAPPED_BYTES_MAX,
        )?;
        size(
            "the wrapped sealing key",
            keys.wrapped_sealing.len(),
            WRAPPED_BYTES_MAX,
        )?;
        if !self.keys.contains(&()) {
            self.keys.put(changes, (), keys.clone());
        }
        Ok(Outcome::Done)
    }
}
