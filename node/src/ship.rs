//! Shipping: this node's frames go up to the centre, unchanged, and so do its copies of peers' logs that nobody else
//! delivers. Status pages and receipts ask [`Ship`] what the centre holds; no request ever waits for it.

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

/// How long a stop waits for the last records to reach the centre. The rest goes after the next start, or by the other node.
const DRAIN_MAX: Duration = Duration::from_secs(1);

/// How often it looks meanwhile.
const DRAIN_POLL: Duration = Duration::from_millis(10);

/// The `[ship]` part of the configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// Bytes of frames in one message to the centre, at most 256 KiB. On a slow line fewer: what it carries in a second.
    pub batch_bytes_max: usize,
    /// How often the node reports to the centre and measures its clock, in milliseconds.
    pub report_every_ms: u64,
    /// When the link neither answers nor moves data for so long, the WAN counts as cut and another coordinator is dialled, in milliseconds.
    pub silence_max_ms: u64,
    /// A coordinator that refuses frames as busy for so long is left for another, in milliseconds: it may be cut off from
    /// the majority. Longer than an election.
    pub busy_max_ms: u64,
    /// A copy of a peer's log is shipped when the centre lacks frames of it and got none for so long, in milliseconds. While
    /// the peer says that it is linked to the centre, it has two minutes.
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

/// How the node stands with the centre.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WanStatus {
    /// Whether the centre answers.
    pub connected: bool,
    /// How far the centre holds this node's log, as far as was heard since the start.
    pub delivered: Watermark,
    /// Milliseconds since the oldest record that the centre has not acknowledged was made; 0 when all is delivered.
    pub lag_ms: u64,
    /// Since when `connected` is what it is, in district time.
    pub since: Instant,
    /// The centre holds another history of this node's log from this sequence on: a person must act.
    pub fork: Option<Sequence>,
    /// What carries the link; `None` while the centre does not answer.
    pub carrier: Option<Carrier>,
    /// `None` while the line keeps up, and while the centre does not answer.
    pub backlog: Option<Backlog>,
}

/// Why the node is not ready, its health, how it is prepared, and what its doctor finds once it has looked.
type Readiness = (Vec<String>, Health, Preparation, Option<Checkup>);

/// What is known of deliveries. Clones are the same.
#[derive(Debug, Clone)]
pub struct Ship {
    status: watch::Receiver<WanStatus>,
    deliveries: Arc<RwLock<Deliveries>>,
    peer_ends: peer_ends::PeerEnds,
    not_ready: Arc<watch::Sender<Option<Readiness>>>,
}

impl Ship {
    /// Of a node that ships nothing; [`Ship::heard`] says what the centre has.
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
        }
    }

    /// As if the centre had said how far it holds a log.
    #[cfg(test)]
    pub(crate) fn advance_watermark(&self, log: LogId, mark: Watermark) {
        let mut deliveries = self.deliveries.write().unwrap();
        deliveries.head(log, mark.sequence, 0);
        deliveries.watermark(log, mark, 0);
    }

    /// Waits for the stop, and then briefly for the centre to take what still lingers.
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

    /// These peers say that they are linked to the centre, so they deliver their logs themselves.
    pub fn set_linked_peers(&self, peers: Vec<NodeId>) {
        let mut deliveries = self
            .deliveries
            .write()
            .unwrap_or_else(std::sync::PoisonError::into_inner);
        deliveries.set_linked_peers(peers);
    }

    /// A peer has said where its logs end. The centre is told if that peer has no link of its own.
    pub fn set_peer_log_ends(&self, ends: protocol::wire::centre::LogEnds) {
        self.peer_ends.insert(ends);
    }

    /// Has the centre told why this node is not ready (nothing when it is), and its health. Told again on every new stream.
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

    /// How the node stands with the centre; changes at least once a second while something changes.
    pub fn status(&self) -> watch::Receiver<WanStatus> {
        self.status.clone()
    }

    /// Whether the centre holds this record, as far as was heard. Of logs that neither are this node's nor copied here
    /// nothing is known.
    pub fn delivered(&self, log: &LogId, sequence: Sequence) -> bool {
        self.watermark(log).sequence >= sequence
    }

    /// How far the centre holds a log, as far as was heard.
    pub fn watermark(&self, log: &LogId) -> Watermark {
        let deliveries = self
            .deliveries
            .read()
            .unwrap_or_else(std::sync::PoisonError::into_inner);
        deliveries.delivered(log)
    }
}
