//! Timeouts that measure silence, not the length of a transfer.
//!
//! A message of 256 KiB needs two minutes at 16 kbit/s, and an answer waits behind whatever else shares the line. So a wait on a link
//! does not count the time in which the link moves data. Heartbeats and keep-alives are too small to count as data: a peer whose
//! transport lives but which does not answer is still noticed.

use std::time::Duration;

use tokio::time::{Instant, sleep_until};

use crate::congestion;

/// How often a wait looks at the link's counters.
const POLL_EVERY: Duration = Duration::from_millis(250);

/// So many bytes between two looks are a transfer. QUIC fills its packets, and the smallest full one has 1,200 bytes.
const FULL_PACKET_BYTES: u64 = 1_100;

/// Allowed on top of the silence: one for question and answer, and 1 + 2 + 4 for QUIC's probes after losses in a row. With three, a line
/// that loses a tenth of its packets was taken for cut every minute.
const ROUND_TRIPS: u32 = 8;

/// What a link has moved. Clones watch the same link.
#[derive(Debug, Clone)]
pub struct Progress {
    link: quinn::Connection,
}

/// Bytes of UDP payload since the link was dialled.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Traffic {
    /// Handed to the network, retransmissions included.
    pub sent_bytes: u64,
    /// The part of `sent_bytes` that is known to have arrived. Begins anew when the peer's address changes.
    pub acknowledged_bytes: u64,
    /// Taken from the network.
    pub received_bytes: u64,
    /// The part of `sent_bytes` that is known to be lost.
    pub lost_bytes: u64,
}

/// The link moved no data for as long as was allowed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the peer was silent for too long")]
pub struct Silent;

/// A running wait for silence; see [`Progress::timer`].
#[derive(Debug)]
pub struct SilenceTimer {
    progress: Progress,
    silence: Duration,
    moved_at: Instant,
    looked_at: Instant,
    seen: Traffic,
}

// === impl Progress ===

impl Progress {
    pub(crate) fn new(link: quinn::Connection) -> Self {
        Self { link }
    }

    /// The link's counters now.
    pub fn traffic(&self) -> Traffic {
        let stats = self.link.stats();
        Traffic {
            sent_bytes: stats.udp_tx.bytes,
            acknowledged_bytes: congestion::acknowledged_bytes(&self.link),
            received_bytes: stats.udp_rx.bytes,
            lost_bytes: stats.path.lost_bytes,
        }
    }

    /// Like [`tokio::time::timeout`], but the time begins anew whenever the link moves data, and eight round trips are allowed on top.
    /// Only for peers that have proved who they are: a stranger could hold the wait open for ever.
    pub async fn timeout<T>(&self, silence: Duration, future: impl Future<Output = T>) -> Result<T, Silent> {
        tokio::select! {
            biased;
            done = future => Ok(done),
            // Begun at its first poll, so a future that is ready at once costs no look at the counters.
            () = async { self.timer(silence).expired().await } => Err(Silent),
        }
    }

    /// The timer of [`Self::timeout`] alone, for a wait that spans several turns of a `select!` loop.
    pub fn timer(&self, silence: Duration) -> SilenceTimer {
        let now = Instant::now();
        SilenceTimer {
            progress: self.clone(),
            silence,
            moved_at: now,
            looked_at: now,
            seen: self.traffic(),
        }
    }
}

// === impl Traffic ===

impl Traffic {
    /// What was moved after `earlier`.
    #[must_use]
    pub fn since(self, earlier: Self) -> Self {
        Self {
            sent_bytes: self.sent_bytes.saturating_sub(earlier.sent_bytes),
            acknowledged_bytes: self.acknowledged_bytes.saturating_sub(earlier.acknowledged_bytes),
            received_bytes: self.received_bytes.saturating_sub(earlier.received_bytes),
            lost_bytes: self.lost_bytes.saturating_sub(earlier.lost_bytes),
        }
    }

    /// Whether a full packet's worth arrived, at either end.
    pub fn is_transfer(self) -> bool {
        self.received_bytes.max(self.acknowledged_bytes) >= FULL_PACKET_BYTES
    }
}

// === impl SilenceTimer ===

impl SilenceTimer {
    /// Returns once the link has been silent for too long. Cancel-safe.
    pub async fn expired(&mut self) {
        loop {
            sleep_until(self.deadline().min(self.looked_at + POLL_EVERY)).await;
            let before = std::mem::replace(&mut self.seen, self.progress.traffic());
            self.looked_at = Instant::now();
            if self.seen.since(before).is_transfer() {
                self.moved_at = self.looked_at;
            } else if self.looked_at >= self.deadline() {
                return;
            }
        }
    }

    fn deadline(&self) -> Instant {
        self.moved_at + self.silence + self.progress.link.rtt() * ROUND_TRIPS
    }
}
