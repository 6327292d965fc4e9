//! Detects a child that hangs. It plays systemd's role in the `sd_notify` protocol, so a child is monitored just as it
//! would be as a systemd service.

use std::{io, os::unix::net::UnixDatagram, time::Duration};

use tempfile::TempDir;
use tokio::time::Instant;

/// How long a child may go without a heartbeat. It equals `WatchdogSec` in the packages' systemd units.
pub(super) const SILENCE_MAX: Duration = Duration::from_mins(1);

const SOCKET: &str = "notify";

pub(super) struct Watchdog {
    socket: UnixDatagram,
    /// The temporary directory for the socket. The data folder is unsuitable, because its path may be too long for a
    /// socket, and its file system may not support sockets.
    directory: TempDir,
    /// When the child last sent a message. It is `None` until the child is ready, because a start may take any time.
    last_heartbeat: Option<Instant>,
}

impl Watchdog {
    pub(super) fn new() -> io::Result<Self> {
        let directory = tempfile::Builder::new().prefix("pariksha-watchdog-").tempdir()?;
        let socket = UnixDatagram::bind(directory.path().join(SOCKET))?;
        socket.set_nonblocking(true)?;
        Ok(Self {
            socket,
            directory,
            last_heartbeat: None,
        })
    }

    /// Returns the environment variables that make a child send its heartbeats to this watchdog.
    pub(super) fn environment(&self) -> [(&'static str, String); 2] {
        [
            (
                "NOTIFY_SOCKET",
                self.directory.path().join(SOCKET).display().to_string(),
            ),
            ("WATCHDOG_USEC", SILENCE_MAX.as_micros().to_string()),
        ]
    }

    /// Returns `true`, only once, when the child has been silent for longer than [`SILENCE_MAX`].
    pub(super) fn has_expired(&mut self, now: Instant) -> bool {
        let mut message = [0; 64];
        while let Ok(length) = self.socket.recv(&mut message) {
            if self.last_heartbeat.is_some() || message[..length].starts_with(b"READY=1") {
                self.last_heartbeat = Some(now);
            }
        }
        let expired = self.last_heartbeat.take_if(|last| now - *last > SILENCE_MAX);
        // If somebody has deleted the socket from the temporary folder, the silence is not the child's fault.
        expired.is_some() && self.directory.path().join(SOCKET).exists()
    }

    /// Resets the watchdog after the child has exited, discarding its pending messages.
    pub(super) fn reset(&mut self) {
        while self.socket.recv(&mut [0]).is_ok() {}
        self.last_heartbeat = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_child_that_was_ready_and_fell_silent_has_expired() {
        let (mut watchdog, start) = (Watchdog::new().unwrap(), Instant::now());
        let child = UnixDatagram::unbound().unwrap();
        child.connect(&watchdog.environment()[0].1).unwrap();
        let at = |seconds| start + Duration::from_secs(seconds);
        child.send(b"WATCHDOG=1\n").unwrap();
        assert!(
            !watchdog.has_expired(at(0)) && !watchdog.has_expired(at(900)),
            "it starts slowly"
        );
        child.send(b"READY=1\n").unwrap();
        assert!(!watchdog.has_expired(at(901)));
        child.send(b"WATCHDOG=1\n").unwrap();
        assert!(!watchdog.has_expired(at(2_000)), "`serve` itself was stopped");
        assert_eq!(
            [2_060, 2_061, 2_062].map(|time| watchdog.has_expired(at(time))),
            [false, true, false]
        );
        child.send(b"READY=1\n").unwrap();
        watchdog.reset();
        assert!(
            !watchdog.has_expired(at(3_000)) && !watchdog.has_expired(at(4_000)),
            "its successor starts slowly"
        );
    }
}
