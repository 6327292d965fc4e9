//! A link's limits and timeouts, as settings with working defaults.
//!
//! Nodes and coordinators read them as a section of their configuration and pass them to [`crate::Endpoint::bind`].

use std::net::SocketAddr;
use std::time::Duration;

use serde::{Deserialize, Serialize};

/// The longest allowed idle timeout. With a longer one, a dead peer would be considered alive for too long.
pub const IDLE_TIMEOUT_MS_MAX: u64 = 10 * 60 * 1000;

/// The minimum wait for a peer's first answer. A satellite line needs four seconds for it, and three more if a packet
/// is lost.
const FIRST_ANSWER_MIN: Duration = Duration::from_secs(10);

/// The default TCP port for tunnels. Office firewalls leave the HTTPS port open.
pub const TCP_PORT: u16 = 443;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Limits {
    /// The interval between keep-alives on an idle link. Default 10 s, which is below every NAT timeout that we know
    /// of.
    pub keep_alive_ms: u64,
    /// The link counts as lost if nothing is received for this long. Default 30 s. Must be at least twice
    /// `keep_alive_ms`.
    pub idle_timeout_ms: u64,
    /// The time allowed from the first packet until the peer admits us. Default 30 s, which is enough for several
    /// handshakes at once at 16 kbit/s. If the peer does not answer at all, the dial fails early: after a third of this
    /// time, but not before 10 s.
    pub handshake_timeout_ms: u64,
    /// The maximum number of open links. Further links are refused. Default 2048.
    pub connections_max: usize,
    /// The maximum number of streams that the peer may have open on one link. Default 128.
    pub streams_max: u32,
    /// Bytes that a peer may send on one stream before we read them. Default 2 MiB.
    pub stream_window_bytes: u32,
    /// Bytes that a peer may send on one link before we read them. Default 8 MiB.
    pub connection_window_bytes: u32,
    /// Bytes that we may send on one link before the peer acknowledges them. Default 8 MiB.
    pub send_window_bytes: u32,
    /// The size of the datagram queue in each direction. When it is full, the oldest datagrams are dropped. Default 256
    /// KiB.
    pub datagram_buffer_bytes: usize,
    /// The maximum size of a message's payload, unless a stream sets its own limit. Default 1 MiB.
    pub message_bytes_max: usize,
    /// The TCP port on which coordinators are also dialled if UDP gets no answer, or 0 to disable TCP. Default 443.
    pub tcp_port: u16,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the link's limits cannot work: {0}")]
pub struct LimitsError(&'static str);

// === impl Limits ===

impl Default for Limits {
    fn default() -> Self {
        Self {
            keep_alive_ms: 10_000,
            idle_timeout_ms: 30_000,
            handshake_timeout_ms: 30_000,
            connections_max: 2048,
            streams_max: 128,
            stream_window_bytes: 2 << 20,
            connection_window_bytes: 8 << 20,
            send_window_bytes: 8 << 20,
            datagram_buffer_bytes: 256 << 10,
            message_bytes_max: crate::stream::MESSAGE_BYTES_MAX,
            tcp_port: TCP_PORT,
        }
    }
}

impl Limits {
    /// Checks that the limits are in range and consistent with each other.
    pub fn check(&self) -> Result<(), LimitsError> {
        let rules = [
            (self.keep_alive_ms > 0, "keep_alive_ms must not be 0"),
            (
                self.idle_timeout_ms >= self.keep_alive_ms.saturating_mul(2),
                "idle_timeout_ms must be at least twice keep_alive_ms, or one lost packet ends the link",
            ),
            (
                self.idle_timeout_ms <= IDLE_TIMEOUT_MS_MAX,
                "idle_timeout_ms must be at most 600000",
            ),
            (
                self.handshake_timeout_ms > 0,
                "handshake_timeout_ms must not be 0",
            ),
            (self.connections_max > 0, "connections_max must not be 0"),
            (self.streams_max > 0, "streams_max must not be 0"),
            (
                self.stream_window_bytes >= 64 << 10,
                "stream_window_bytes must be at least 65536",
            ),
            (
                self.connection_window_bytes >= self.stream_window_bytes,
                "connection_window_bytes must be at least stream_window_bytes",
            ),
            (
                self.send_window_bytes >= 64 << 10,
                "send_window_bytes must be at least 65536",
            ),
            (
                self.message_bytes_max >= 1024,
                "message_bytes_max must be at least 1024",
            ),
            (
                u32::try_from(self.message_bytes_max).is_ok_and(|bytes| bytes < u32::MAX),
                "message_bytes_max must fit 32 bits",
            ),
        ];
        rules
            .iter()
            .find(|(holds, _)| !holds)
            .map_or(Ok(()), |(_, rule)| Err(LimitsError(rule)))
    }

    /// Returns the TCP address of the coordinator at the UDP address `udp`, or `None` if TCP is not to be tried. The
    /// default port is not tried on loopback, where it belongs to another program and no firewall drops UDP.
    pub fn tcp_address(&self, udp: SocketAddr) -> Option<SocketAddr> {
        let is_off = self.tcp_port == 0 || (self.tcp_port == TCP_PORT && udp.ip().is_loopback());
        (!is_off).then(|| SocketAddr::new(udp.ip(), self.tcp_port))
    }

    pub(crate) fn handshake_timeout(&self) -> Duration {
        Duration::from_millis(self.handshake_timeout_ms)
    }

    pub(crate) fn first_answer_timeout(&self) -> Duration {
        let whole = self.handshake_timeout();
        (whole / 3).max(FIRST_ANSWER_MIN).min(whole)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_defaults_hold_and_settings_that_cannot_work_are_refused() {
        assert_eq!(Limits::default().check(), Ok(()));
        let quick = Limits {
            keep_alive_ms: 2000,
            idle_timeout_ms: 6000,
            ..Limits::default()
        };
        assert_eq!(quick.check(), Ok(()));
        let hasty = Limits {
            idle_timeout_ms: 10_000,
            ..Limits::default()
        };
        assert!(hasty.check().is_err());
        let none = Limits {
            streams_max: 0,
            ..Limits::default()
        };
        assert!(none.check().is_err());
    }
}
