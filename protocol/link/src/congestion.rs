//! Congestion control: quinn's NewReno, extended to back off when queueing delay grows (`docs/decisions/0028`).
//!
//! NewReno alone speeds up until a packet is lost. On a slow line, a modem's buffer or the TCP under a tunnel can queue
//! minutes of traffic before it drops a packet. Heartbeats, a paper's key and every other user of the line would wait
//! that long.
//!
//! quinn's default, CUBIC, grows its window with elapsed time, and so overshoots when round trips take seconds: at 64
//! kbit/s a quarter of its bytes were dropped.

use std::any::Any;
use std::sync::Arc;
use std::time::{Duration, Instant};

use quinn::congestion::{Controller, ControllerFactory, NewRenoConfig};
use quinn_proto::RttEstimator;

/// A packet whose queueing delay exceeds this is treated as a congestion signal, like a loss.
const QUEUE_DELAY_MAX: Duration = Duration::from_secs(2);

/// Queueing delay stops shrinking the window at about this size, so that a queue filled by other traffic does not
/// starve the link.
const WINDOW_FLOOR_BYTES: u64 = 8 * 1024;

/// The fraction of the window that is kept after a loss. Halving it would leave a line with a short queue idle.
const AFTER_LOSS: f32 = 0.7;

#[derive(Debug)]
pub(crate) struct ShortQueueFactory;

struct ShortQueue {
    reno: Box<dyn Controller>,
    acknowledged_bytes: u64,
    first_ack: Option<Instant>,
}

/// Returns the bytes that the peer has acknowledged on the current path. quinn reports them only to the congestion
/// controller, so they are counted there.
pub(crate) fn acknowledged_bytes(link: &quinn::Connection) -> u64 {
    let controller = link.congestion_state().into_any().downcast::<ShortQueue>();
    controller.map_or(0, |controller| controller.acknowledged_bytes)
}

impl ControllerFactory for ShortQueueFactory {
    fn build(self: Arc<Self>, now: Instant, current_mtu: u16) -> Box<dyn Controller> {
        let mut config = NewRenoConfig::default();
        config.loss_reduction_factor(AFTER_LOSS);
        let reno = Arc::new(config).build(now, current_mtu);
        Box::new(ShortQueue {
            reno,
            acknowledged_bytes: 0,
            first_ack: None,
        })
    }
}

impl Controller for ShortQueue {
    fn on_sent(&mut self, now: Instant, bytes: u64, last_packet_number: u64) {
        self.reno.on_sent(now, bytes, last_packet_number);
    }

    fn on_ack(&mut self, now: Instant, sent: Instant, bytes: u64, app_limited: bool, rtt: &RttEstimator) {
        self.acknowledged_bytes += bytes;
        self.first_ack.get_or_insert(now);
        let queued = now.saturating_duration_since(sent).saturating_sub(rtt.min());
        if queued > QUEUE_DELAY_MAX && self.reno.window() > WINDOW_FLOOR_BYTES {
            // NewReno reacts to at most one congestion event per round trip.
            self.reno.on_congestion_event(now, sent, false, 0);
        } else {
            self.reno.on_ack(now, sent, bytes, app_limited, rtt);
        }
    }

    fn on_end_acks(&mut self, now: Instant, in_flight: u64, app_limited: bool, largest_acked: Option<u64>) {
        self.reno.on_end_acks(now, in_flight, app_limited, largest_acked);
    }

    fn on_congestion_event(&mut self, now: Instant, sent: Instant, is_persistent: bool, lost_bytes: u64) {
        // Ignore the loss of packets sent before the first acknowledgement. After an outage, they may have been sent
        // while the line was still down, and their loss would end slow start before it begins.
        if self.first_ack.is_some_and(|first| sent >= first) {
            self.reno
                .on_congestion_event(now, sent, is_persistent, lost_bytes);
        }
    }

    fn on_mtu_update(&mut self, new_mtu: u16) {
        self.reno.on_mtu_update(new_mtu);
    }

    fn window(&self) -> u64 {
        self.reno.window()
    }

    fn clone_box(&self) -> Box<dyn Controller> {
        let reno = self.reno.clone_box();
        Box::new(Self { reno, ..*self })
    }

    fn initial_window(&self) -> u64 {
        self.reno.initial_window()
    }

    fn into_any(self: Box<Self>) -> Box<dyn Any> {
        self
    }
}
