//! Chooses whether the centre is dialled over UDP or TCP. Pure.
//!
//! Some networks let a UDP handshake pass and then throttle or drop the rest, and some do the same to TCP. A handshake
//! cannot reveal that, so the choice depends on how connections have behaved: repeated stalls, and the rate while a
//! transfer was waiting.

use std::time::Duration;

use link::Carrier;
use tokio::time::Instant;

/// The number of consecutive stalls on one carrier (UDP or TCP) after which the other is dialled first.
const STALLS_MAX: u32 = 2;

/// A connection that lasts this long before it stalls resets the count of consecutive stalls.
const LASTED: Duration = Duration::from_mins(2);

/// The rate below which the other carrier is worth trying: 256 kbit/s.
const SLOW_BYTES_PER_SECOND: u64 = 32_000;

/// How long a measured rate or a preference is remembered. After that, the network may have changed.
const REMEMBERED: Duration = Duration::from_mins(30);

/// The recent stalls and rates of each carrier.
#[derive(Debug, Default)]
pub(super) struct CarrierChoice {
    /// The carrier on which the latest connections stalled, and how many did so in a row.
    stalls: Option<(Carrier, u32)>,
    preferred: Option<(Carrier, Instant)>,
    udp_rate: Option<(u64, Instant)>,
    tcp_rate: Option<(u64, Instant)>,
}

impl CarrierChoice {
    /// Returns whether TCP gets the head start at the next dial. Otherwise UDP does.
    pub(super) fn prefers_tcp(&self, now: Instant) -> bool {
        fresh(self.preferred, now) == Some(Carrier::Tcp)
    }

    /// Records that a connection on `carrier`, which was made at `began`, has stalled.
    pub(super) fn stalled(&mut self, carrier: Carrier, began: Instant, now: Instant) {
        let before = self
            .stalls
            .filter(|(on, _)| *on == carrier && now - began < LASTED);
        let stalls = before.map_or(0, |(_, stalls)| stalls) + 1;
        self.stalls = Some((carrier, stalls));
        if stalls >= STALLS_MAX {
            self.preferred = Some((carrier.other(), now));
        }
    }

    /// Records the rate of `carrier` while a transfer was waiting, and returns whether to switch to the other carrier.
    pub(super) fn should_change(&mut self, carrier: Carrier, bytes_per_second: u64, now: Instant) -> bool {
        *self.rate_of(carrier) = Some((bytes_per_second, now));
        if bytes_per_second >= SLOW_BYTES_PER_SECOND {
            return false;
        }
        let other = self.rate_of(carrier.other());
        let is_better = match (fresh(*other, now), carrier) {
            (None, _) => true,
            // TCP needs more bytes for the same answers, so it must be clearly faster to be preferred.
            (Some(tcp), Carrier::Udp) => tcp > bytes_per_second * 3 / 2,
            (Some(udp), Carrier::Tcp) => udp * 3 / 2 > bytes_per_second,
        };
        if is_better {
            // Assume a rate of 0 until it is measured, so that a carrier that cannot be dialled is not retried
            // constantly.
            *other = Some((0, now));
        }
        is_better
    }

    /// Records that the connection has switched to `carrier`, which is now preferred.
    pub(super) fn changed_to(&mut self, carrier: Carrier, now: Instant) {
        self.preferred = Some((carrier, now));
    }

    fn rate_of(&mut self, carrier: Carrier) -> &mut Option<(u64, Instant)> {
        match carrier {
            Carrier::Udp => &mut self.udp_rate,
            Carrier::Tcp => &mut self.tcp_rate,
        }
    }
}

fn fresh<T>(learnt: Option<(T, Instant)>, now: Instant) -> Option<T> {
    learnt
        .filter(|(_, at)| now - *at < REMEMBERED)
        .map(|(what, _)| what)
}

#[cfg(test)]
mod tests {
    use link::Carrier::{Tcp, Udp};

    use super::*;

    #[test]
    fn two_stalls_in_a_row_give_the_other_carrier_a_turn_and_two_far_apart_do_not() {
        let (mut choice, now) = (CarrierChoice::default(), Instant::now());
        choice.stalled(Udp, now, now);
        choice.stalled(Udp, now, now + LASTED);
        let now = now + LASTED;
        assert!(!choice.prefers_tcp(now));
        choice.stalled(Udp, now, now);
        assert!(choice.prefers_tcp(now));
        assert!(!choice.prefers_tcp(now + REMEMBERED));
        choice.stalled(Tcp, now, now);
        choice.stalled(Tcp, now, now);
        assert!(!choice.prefers_tcp(now));
    }

    #[test]
    fn throttled_udp_is_left_for_tcp_that_is_faster() {
        let (mut choice, now) = (CarrierChoice::default(), Instant::now());
        assert!(!choice.should_change(Udp, 100_000, now));
        assert!(choice.should_change(Udp, 8_000, now));
        assert!(!choice.should_change(Tcp, 20_000, now));
    }

    #[test]
    fn on_a_line_that_is_slow_for_both_tcp_is_tried_once_in_half_an_hour() {
        let (mut choice, now) = (CarrierChoice::default(), Instant::now());
        assert!(choice.should_change(Udp, 8_000, now));
        assert!(choice.should_change(Tcp, 8_500, now));
        assert!(!choice.should_change(Udp, 7_000, now));
        assert!(choice.should_change(Udp, 8_000, now + REMEMBERED));
        // The other carrier could not be dialled, so it is not tried again.
        assert!(!choice.should_change(Udp, 8_000, now + REMEMBERED));
    }
}
