//! What this node says of itself to a coordinator, which answers with the time. Told by the shipper once a second, and by the
//! watch over the clocks to coordinators that nothing is shipped to.

use std::sync::Arc;

use ed25519_dalek::SigningKey;
use protocol::{checkpoint::Checkpoint, wire::centre::Report};
use store::frames::FrameReader;

use crate::{attempts::AttemptTable, clock::DistrictTime};

/// Makes reports. Clones are the same.
#[derive(Clone)]
pub struct Reporter {
    own: FrameReader,
    time: DistrictTime,
    signing_key: Arc<SigningKey>,
    table: AttemptTable,
}

impl Reporter {
    /// Over this node's log and attempts; its key signs how far the log goes.
    pub fn new(own: FrameReader, time: DistrictTime, signing_key: SigningKey, table: AttemptTable) -> Self {
        Self {
            own,
            time,
            signing_key: Arc::new(signing_key),
            table,
        }
    }

    /// How the node fares now: its log's signed head, its counts, and the clock's question.
    pub(crate) fn report(&self, lag_ms: u64) -> Report {
        let checkpoint = Checkpoint {
            log: self.own.id(),
            head: self.own.head(),
            at: self.time.now(),
        };
        Report {
            checkpoint: checkpoint.sign(&self.signing_key),
            lag_ms,
            asked_ms: self.time.monotonic_ms(),
            counts: self.table.counts(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
        }
    }
}
