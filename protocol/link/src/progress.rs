//! Timeouts that measure silence, not the length of a transfer.
//!
//! A message of 256 KiB needs two minutes at 16 kbit/s, and a response queues behind whatever else shares the line. So
//! these timeouts restart whenever the link transfers data. Heartbeats and keep-alives are too small to count as data,
//! so a peer whose transport is alive but which does not respond still times out.

use std::time::Duration;

use tokio::time::{Instant, sleep_until};

use crate::congestion;

/// The interval at which a timer polls the link's counters.
const POLL_EVERY: Duration = Duration::from_millis(250);

/// The minimum number of bytes between two polls that counts as a transfer. QUIC fills its packets, and the smallest
/// full packet has 1,200 bytes.
const FULL_PACKET_BYTES: u64 = 1_100;

/// The number of round trips added to the allowed silence: one for the request and response, and 1 + 2 + 4 for QUIC's
/// probes after consecutive losses. With only three round trips, a line that lost a tenth of its packets timed out
/// every minute.
const ROUND_TRIPS: u32 = 8;

/// Observes the traffic on a link. Clones observe the same link.
#[derive(Debug, Clone)]
pub struct Progress {
    link: quinn::Connection,
}

/// A link's counters, in bytes of UDP payload since it was dialled.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Traffic {
    /// Bytes sent, including retransmissions.
    pub sent_bytes: u64,
    /// The part of `sent_bytes` that is known to have arrived. It restarts from 0 when the peer's address changes.
    pub acknowledged_bytes: u64,
    pub received_bytes: u64,
    /// The part of `sent_bytes` that is known to be lost.
    pub lost_bytes: u64,
}

/// The error for a link that transferred no data within the timeout.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the peer was silent for too long")]
pub struct Silent;

/// A running silence timeout, created by [`Progress::timer`].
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

    pub fn traffic(&self) -> Traffic {
        let stats = self.link.stats();
        Traffic {
            sent_bytes: stats.udp_tx.bytes,
            acknowledged_bytes: congestion::acknowledged_bytes(&self.link),
            received_bytes: stats.udp_rx.bytes,
            lost_bytes: stats.path.lost_bytes,
        }
    }

    /// Like [`tokio::time::timeout`], but the timeout restarts whenever the link transfers data, and eight round trips
    /// are added to it. Use it only with authenticated peers, because a stranger could extend the wait for ever.
    pub async fn timeout<T>(&self, silence: Duration, future: impl Future<Output = T>) -> Result<T, Silent> {
        tokio::select! {
            biased;
            done = future => Ok(done),
            // The timer is created at the first poll of this branch, so a future that is ready at once never reads the
            // counters.
            () = async { self.timer(silence).expired().await } => Err(Silent),
        }
    }

    /// Returns the timer that [`Self::timeout`] uses, for a wait that spans several iterations of a `select!` loop.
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
    #[must_use]
    pub fn since(self, earlier: Self) -> Self {
        Self {
            sent_bytes: self.sent_bytes.saturating_sub(earlier.sent_bytes),
            acknowledged_bytes: self.acknowledged_bytes.saturating_sub(earlier.acknowledged_bytes),
            received_bytes: self.received_bytes.saturating_sub(earlier.received_bytes),
            lost_bytes: self.lost_bytes.saturating_sub(earlier.lost_bytes),
        }
    }

    /// Returns whether at least a full packet's worth of bytes arrived at either end.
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
