//! The gateway's metrics for `/metrics`.

use daemon::{
    Metrics,
    metrics::{Counter, Gauge},
};

#[derive(Debug, Clone)]
pub(super) struct GatewayMetrics {
    pub(super) links: Gauge,
    batches_waiting: Gauge,
    /// Frames that were proposed here and committed, including duplicates.
    pub(super) frames_taken: Counter,
    pub(super) batches_refused: Counter,
    /// Batches that were refused as busy, for example because too many were waiting or there was no leader.
    pub(super) batches_busy: Counter,
}

/// A guard that adds one to a gauge until it is dropped.
#[derive(Debug)]
pub(super) struct Counted(Gauge);

impl GatewayMetrics {
    pub(super) fn register(metrics: &Metrics) -> Self {
        Self {
            links: metrics.gauge(
                "gateway_links",
                "Links of nodes that are open at this coordinator",
            ),
            batches_waiting: metrics.gauge(
                "gateway_batches_waiting",
                "Batches of frames that wait here to be proposed",
            ),
            frames_taken: metrics.counter(
                "gateway_frames_taken",
                "Frames that nodes handed over here and a majority holds, repetitions included",
            ),
            batches_refused: metrics.counter(
                "gateway_batches_refused",
                "Batches of frames that were refused here",
            ),
            batches_busy: metrics.counter(
                "gateway_batches_busy",
                "Batches that were refused because too many waited or nobody leads: nodes send them again",
            ),
        }
    }

    pub(super) fn count_waiting_batch(&self) -> Counted {
        Counted::one(&self.batches_waiting)
    }
}

impl Counted {
    pub(super) fn one(gauge: &Gauge) -> Self {
        gauge.inc();
        Self(gauge.clone())
    }
}

impl Drop for Counted {
    fn drop(&mut self) {
        self.0.dec();
    }
}
