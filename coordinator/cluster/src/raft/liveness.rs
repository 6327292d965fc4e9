//! Decides when an outgoing link to another coordinator is dead. A peer that was killed and restarted does not know the
//! old link, and QUIC itself would notice that only after its idle timeout. Pure.

use std::time::Duration;

use tokio::time::Instant;

/// A link is dead after this many consecutive timeouts, if it has also received no packet for [`SILENCE`].
const TIMEOUTS_MAX: u32 = 3;
const SILENCE: Duration = Duration::from_secs(3);

/// If the peer has dialled this coordinator, it has probably restarted. Then one timeout and this much silence suffice.
const SILENCE_AFTER_DIAL: Duration = Duration::from_secs(1);

/// Late responses alone do not count as silence, because on a slow line they queue behind a transfer.
#[derive(Debug)]
pub(super) struct Liveness {
    timeouts: u32,
    received_bytes: u64,
    /// When that count of bytes was first observed.
    silent_since: Instant,
    /// Whether the peer has dialled this coordinator since then.
    has_peer_dialled: bool,
}

impl Liveness {
    pub(super) fn new(now: Instant) -> Self {
        Self {
            timeouts: 0,
            received_bytes: 0,
            silent_since: now,
            has_peer_dialled: false,
        }
    }

    /// Takes the link's count of received bytes. Call it before each `on_…`.
    pub(super) fn observe(&mut self, received_bytes: u64, now: Instant) {
        if received_bytes != self.received_bytes {
            self.received_bytes = received_bytes;
            self.silent_since = now;
            self.has_peer_dialled = false;
        }
    }

    pub(super) fn on_response(&mut self) {
        self.timeouts = 0;
    }

    pub(super) fn on_timeout(&mut self) {
        self.timeouts += 1;
    }

    pub(super) fn on_peer_dialled(&mut self) {
        self.has_peer_dialled = true;
    }

    /// Returns why the link is dead, if it is.
    pub(super) fn failure(&self, now: Instant) -> Option<&'static str> {
        let silence = now.duration_since(self.silent_since);
        if self.has_peer_dialled && self.timeouts > 0 && silence > SILENCE_AFTER_DIAL {
            Some("it was restarted")
        } else {
            (self.timeouts >= TIMEOUTS_MAX && silence > SILENCE).then_some("it did not answer")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MOMENT: Duration = Duration::from_millis(1);

    #[test]
    fn a_restart_is_noticed_whether_the_peer_dials_before_or_after_the_first_timeout() {
        let steps = [Liveness::on_peer_dialled, Liveness::on_timeout];
        for [first, second] in [steps, [steps[1], steps[0]]] {
            let began = Instant::now();
            let (mut link, late) = (Liveness::new(began), began + SILENCE_AFTER_DIAL + MOMENT);
            first(&mut link);
            assert_eq!(link.failure(late), None);
            second(&mut link);
            assert_eq!(link.failure(began + SILENCE_AFTER_DIAL), None);
            assert_eq!(link.failure(late), Some("it was restarted"));
        }
    }

    #[test]
    fn a_link_that_has_received_since_the_peer_dialled_gets_the_whole_time() {
        let began = Instant::now();
        let mut link = Liveness::new(began);
        link.on_peer_dialled();
        link.observe(100, began);
        (0..TIMEOUTS_MAX).for_each(|_| link.on_timeout());
        assert_eq!(link.failure(began + SILENCE), None);
        assert_eq!(link.failure(began + SILENCE + MOMENT), Some("it did not answer"));
        link.on_response();
        assert_eq!(link.failure(began + SILENCE + MOMENT), None);
    }
}
