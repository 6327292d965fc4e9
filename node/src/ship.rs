//! Shipping: sends this node's frames to the centre unchanged, and also its copies of peers' logs that nobody else
//! delivers. Status pages and receipts ask [`Ship`] what the centre has. No request ever waits for shipping.

mod backlog;
mod batch_size;
pub mod clock_sync;
pub mod cursor;
pub mod deliveries;
mod lag;
mod peer_ends;
mod reporter;
mod session;
mod shipper;
#[cfg(test)]
mod tests;

use std::{
    sync::{Arc, RwLock},
    time::Duration,
};

use daemon::CancellationToken;
use link::Carrier;
use protocol::{
    ids::{LogId, NodeId, Sequence},
    time::Instant,
    watermark::Watermark,
    wire::{centre::Health, checkup::Checkup, preparation::Preparation},
};
use serde::{Deserialize, Serialize};
use store::frames::FrameReader;
use tokio::{
    sync::watch,
    time::{sleep, timeout},
};

pub use backlog::Backlog;
pub use reporter::Reporter;
pub use shipper::{Deps, start};

use deliveries::Deliveries;

/// How long a shutdown waits for the last records to reach the centre. The rest is shipped after the next start, or by
/// a peer.
const DRAIN_MAX: Duration = Duration::from_secs(1);

/// The polling interval during that final drain. See [`DRAIN_MAX`].
const DRAIN_POLL: Duration = Duration::from_millis(10);

/// The `[ship]` part of the configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// The maximum bytes of frames in one message to the centre, which may be up to 256 KiB. On a slow line, a batch is
    /// limited to what the line carries in a second.
    pub batch_bytes_max: usize,
    /// How often the node reports to the centre and measures its clock, in milliseconds.
    pub report_every_ms: u64,
    /// How long the centre may not answer while the link makes no progress, in milliseconds. After that, the WAN counts
    /// as down and another coordinator is dialled.
    pub silence_max_ms: u64,
    /// How long a coordinator may refuse frames as busy before another is dialled, in milliseconds. Such a coordinator
    /// may be cut off from the Raft majority. This should be longer than an election.
    pub busy_max_ms: u64,
    /// How long delivery of a peer's log to the centre may stall before this node ships its own copy of that log, in
    /// milliseconds. A peer that reports being connected to the centre gets at least two minutes.
    pub copy_patience_ms: u64,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            batch_bytes_max: 256 * 1024,
            report_every_ms: 1_000,
            silence_max_ms: 3_000,
            busy_max_ms: 10_000,
            copy_patience_ms: 3_000,
        }
    }
}

/// The state of the connection and of delivery to the centre.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WanStatus {
    /// Whether the centre answers.
    pub connected: bool,
    /// The watermark up to which the centre is known to have this node's current log.
    pub delivered: Watermark,
    /// The age in milliseconds of the oldest record of this node's own logs that the centre has not acknowledged, or 0
    /// if there is none.
    pub lag_ms: u64,
    /// When `connected` last changed, in district time.
    pub since: Instant,
    /// The sequence from which the centre has a conflicting history of this node's log. The node then restarts with a
    /// new incarnation.
    pub fork: Option<Sequence>,
    /// The transport of the connection, UDP or TCP. `None` while the centre does not answer.
    pub carrier: Option<Carrier>,
    /// The frames that wait for a slow line. `None` while the line keeps up, and while the centre does not answer.
    pub backlog: Option<Backlog>,
}

/// The node's reasons for not being ready, its health, its preparation for coming exams, and its last health check once
/// one has run.
type Readiness = (Vec<String>, Health, Preparation, Option<Checkup>);

/// The handle to the shipper's state. Clones share their state.
#[derive(Debug, Clone)]
pub struct Ship {
    status: watch::Receiver<WanStatus>,
    deliveries: Arc<RwLock<Deliveries>>,
    peer_ends: peer_ends::PeerEnds,
    not_ready: Arc<watch::Sender<Option<Readiness>>>,
    /// `None` if the handle ships nothing.
    uplink: Option<crate::uplink::Uplink>,
}

impl Ship {
    /// Returns a handle that ships nothing. [`Self::advance_watermark`] sets what the centre has.
    #[cfg(test)]
    pub(crate) fn idle(own: LogId) -> Self {
        let status = WanStatus {
            connected: false,
            delivered: Watermark::default(),
            lag_ms: 0,
            since: Instant(0),
            fork: None,
            carrier: None,
            backlog: None,
        };
        Self {
            status: watch::channel(status).1,
            deliveries: Arc::new(RwLock::new(Deliveries::new(own, 0))),
            peer_ends: peer_ends::PeerEnds::default(),
            not_ready: Arc::default(),
            uplink: None,
        }
    }

    /// Returns the address of a centre that answers while the line is down, but that a restore has replaced.
    pub fn refused(&self) -> Option<String> {
        self.uplink.as_ref()?.refused()
    }

    /// Simulates the centre reporting that it has `log` up to `mark`.
    #[cfg(test)]
    pub(crate) fn advance_watermark(&self, log: LogId, mark: Watermark) {
        let mut deliveries = self.deliveries.write().unwrap();
        deliveries.head(log, mark.sequence, 0);
        deliveries.watermark(log, mark, 0);
    }

    /// Waits for shutdown, and then up to [`DRAIN_MAX`] for the centre to acknowledge the rest of the log, as long as
    /// the line keeps up.
    async fn drain(&self, own: &FrameReader, shutdown: &CancellationToken) {
        shutdown.cancelled().await;
        let keeps_up =
            |status: WanStatus| status.connected && status.fork.is_none() && status.backlog.is_none();
        let drained = async {
            while keeps_up(*self.status.borrow()) && !self.delivered(&own.id(), own.head().sequence) {
                sleep(DRAIN_POLL).await;
            }
        };
        let _ = timeout(DRAIN_MAX, drained).await;
    }

    /// Sets the peers that report being connected to the centre, and so deliver their own logs.
    pub fn set_linked_peers(&self, peers: Vec<NodeId>) {
        let mut deliveries = self
            .deliveries
            .write()
            .unwrap_or_else(std::sync::PoisonError::into_inner);
        deliveries.set_linked_peers(peers);
    }

    /// Records the last sequence of each of a peer's logs. This is relayed to the centre if that peer has no connection
    /// of its own.
    pub fn set_peer_log_ends(&self, ends: protocol::wire::centre::LogEnds) {
        self.peer_ends.insert(ends);
    }

    /// Sets the readiness to report to the centre. `reasons` is empty if the node is ready. It is sent after each
    /// change, and again on every new stream.
    pub fn set_readiness(
        &self,
        reasons: Vec<String>,
        health: Health,
        preparation: Preparation,
        checkup: Option<Checkup>,
    ) {
        let now = Some((reasons, health, preparation, checkup));
        self.not_ready.send_if_modified(|current| {
            let is_new = *current != now;
            *current = now;
            is_new
        });
    }

    /// Returns a receiver for the state of delivery to the centre. It is updated at least once a second while anything
    /// changes.
    pub fn status(&self) -> watch::Receiver<WanStatus> {
        self.status.clone()
    }

    /// Returns whether the centre is known to have the record at `sequence` of `log`. Only this node's own logs and its
    /// copies are tracked.
    pub fn delivered(&self, log: &LogId, sequence: Sequence) -> bool {
        self.watermark(log).sequence >= sequence
    }

    /// Returns the watermark up to which the centre is known to have `log`.
    pub fn watermark(&self, log: &LogId) -> Watermark {
        let deliveries = self
            .deliveries
            .read()
            .unwrap_or_else(std::sync::PoisonError::into_inner);
        deliveries.delivered(log)
    }
}
