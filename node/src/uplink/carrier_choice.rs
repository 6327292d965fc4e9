//! Whether the centre is dialled by UDP or by TCP. Pure.
//!
//! Some networks let UDP's handshake pass and then throttle or drop the rest, and some do that to TCP. A handshake cannot tell, so the
//! choice follows what links did: repeated stalls, and the rate while a transfer waited.

use std::time::Duration;

use link::Carrier;
use tokio::time::Instant;

/// After so many links in a row stalled on one carrier, the other is dialled first.
const STALLS_MAX: u32 = 2;

/// A link that lasted so long was no repeat of the stall before it.
const LASTED: Duration = Duration::from_mins(2);

/// Below this rate it is worth a handshake to see whether the other carrier is faster: 256 kbit/s.
const SLOW_BYTES_PER_SECOND: u64 = 32_000;

/// What was learnt holds so long; then the network may have changed.
const REMEMBERED: Duration = Duration::from_mins(30);

/// What links have shown lately.
#[derive(Debug, Default)]
pub(super) struct CarrierChoice {
    /// On which carrier the last links stalled, and how many.
    stalls: Option<(Carrier, u32)>,
    preferred: Option<(Carrier, Instant)>,
    udp_rate: Option<(u64, Instant)>,
    tcp_rate: Option<(u64, Instant)>,
}

impl CarrierChoice {
    /// Whether TCP gets the head start at the next dial, which UDP has otherwise.
    pub(super) fn prefers_tcp(&self, now: Instant) -> bool {
        fresh(self.preferred, now) == Some(Carrier::Tcp)
    }

    /// A link that was made at `began` fell silent.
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

    /// A link moved so many bytes a second while a transfer waited. Says whether to change to the other carrier.
    pub(super) fn should_change(&mut self, carrier: Carrier, bytes_per_second: u64, now: Instant) -> bool {
        *self.rate_of(carrier) = Some((bytes_per_second, now));
        if bytes_per_second >= SLOW_BYTES_PER_SECOND {
            return false;
        }
        let other = self.rate_of(carrier.other());
        let is_better = match (fresh(*other, now), carrier) {
            (None, _) => true,
            // TCP costs more bytes for the same answers, so it must be clearly faster.
            (Some(tcp), Carrier::Udp) => tcp > bytes_per_second * 3 / 2,
            (Some(udp), Carrier::Tcp) => udp * 3 / 2 > bytes_per_second,
        };
        if is_better {
            // Until it shows more: a carrier that cannot be dialled is not tried again and again.
            *other = Some((0, now));
        }
        is_better
    }

    /// The link was changed to this carrier.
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
        // It could not be dialled this time.
        assert!(!choice.should_change(Udp, 8_000, now + REMEMBERED));
    }
}
