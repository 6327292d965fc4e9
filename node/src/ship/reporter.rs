//! Builds this node's status report for a coordinator, which replies with its time. The shipper sends one every second
//! by default, and clock synchronisation sends one to each coordinator that it queries.

use std::sync::Arc;

use ed25519_dalek::SigningKey;
use protocol::{checkpoint::Checkpoint, wire::centre::Report};
use store::frames::FrameReader;

use crate::{attempts::AttemptTable, clock::DistrictTime};

#[derive(Clone)]
pub struct Reporter {
    own: FrameReader,
    time: DistrictTime,
    signing_key: Arc<SigningKey>,
    table: AttemptTable,
}

impl Reporter {
    /// Creates the reporter. `signing_key` signs the head of the log `own` in each report.
    pub fn new(own: FrameReader, time: DistrictTime, signing_key: SigningKey, table: AttemptTable) -> Self {
        Self {
            own,
            time,
            signing_key: Arc::new(signing_key),
            table,
        }
    }

    /// Builds a report with the log's signed head, the attempt counts, and the monotonic time for measuring the
    /// centre's clock.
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
