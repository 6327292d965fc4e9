//! Tracks the time up to which the centre has every record of each node, from what the node or a peer has sent on an
//! upload (`Ship`) stream.
//!
//! It is inferred from two messages. A report contains the signed head of
//! the current log. And before each report, a node requests the watermarks of the earlier logs that it has not fully
//! delivered.

use std::{
    collections::BTreeMap,
    sync::{Mutex, PoisonError},
};

use protocol::{
    checkpoint::Checkpoint,
    ids::{LogId, NodeId},
    time::Instant,
    wire::centre::LogEnds,
};
use state::State;

/// For each node, the time up to which the centre has all its records. All streams of this coordinator share it. It has
/// at most one entry for each registered node.
#[derive(Debug, Default)]
pub(super) struct DeliveredUntil(Mutex<BTreeMap<NodeId, Instant>>);

/// For each node that has reported to this coordinator, when its present process began and when it last reported.
#[derive(Debug, Default)]
pub(super) struct Runs(Mutex<BTreeMap<NodeId, (Instant, Instant)>>);

/// Watches one upload stream's messages to advance [`DeliveredUntil`].
#[derive(Debug)]
pub(super) struct LogEndsWatch {
    node: NodeId,
    /// Whether the node has requested watermarks on this stream. A stream that only measures the clock never does, and
    /// so proves nothing about earlier logs.
    is_shipping: bool,
    /// The node's own logs whose watermarks it has requested since its last report.
    asked: Vec<LogId>,
    /// For each node, its oldest report of log ends that the centre's copies have not reached yet. Under load, the
    /// centre might never catch up with the newest report.
    pending: BTreeMap<NodeId, LogEnds>,
}

impl DeliveredUntil {
    pub(super) fn all(&self) -> BTreeMap<NodeId, Instant> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    fn raise(&self, node: NodeId, at: Instant) {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let until = all.entry(node).or_insert(at);
        *until = at.max(*until);
    }
}

impl Runs {
    pub(super) fn of(&self, node: NodeId) -> Option<(Instant, Instant)> {
        self.0
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .get(&node)
            .copied()
    }

    /// Records a report. A node's monotonic clock counts from the start of its process.
    pub(super) fn reported(&self, node: NodeId, monotonic_ms: u64, now: Instant) {
        let began = Instant(now.0.saturating_sub_unsigned(monotonic_ms));
        self.0
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .insert(node, (began, now));
    }
}

impl LogEndsWatch {
    pub(super) fn new(node: NodeId) -> Self {
        Self {
            node,
            is_shipping: false,
            asked: Vec::new(),
            pending: BTreeMap::new(),
        }
    }

    /// Records that the node has requested the watermarks of `logs`.
    pub(super) fn asked_for(&mut self, logs: &[LogId]) {
        self.is_shipping = true;
        let room = state::bounds::Capacity::at_level(state::LEVEL)
            .logs_per_node
            .saturating_sub(self.asked.len());
        self.asked
            .extend(logs.iter().filter(|log| log.node == self.node).take(room));
    }

    /// Records where a peer's logs end, as relayed by this node of the same site. The ends are compared with the state
    /// at the node's next report.
    pub(super) fn relayed(&mut self, mut ends: LogEnds, now: Instant) {
        ends.at = ends.at.min(now);
        if ends.node != self.node && !ends.logs.is_empty() {
            self.pending.insert(ends.node, ends);
        }
    }

    /// Records the head that the node has reported for its current log. A time later than `now` counts as `now`.
    pub(super) fn reported(
        &mut self,
        state: &State,
        said: &Checkpoint,
        now: Instant,
        found: &DeliveredUntil,
    ) {
        self.promote(state, found);
        if self.has_delivered_earlier_logs(state, said.log) {
            let ends = || {
                LogEnds::new(
                    said.log.node,
                    said.at.min(now),
                    vec![(said.log, said.head.sequence)],
                )
            };
            self.pending.entry(self.node).or_insert_with(ends);
            self.promote(state, found);
        }
    }

    fn promote(&mut self, state: &State, found: &DeliveredUntil) {
        self.pending.retain(|node, ends| {
            let is_held = ends
                .logs
                .iter()
                .all(|(log, end)| state.watermark(log).sequence >= *end);
            if is_held {
                found.raise(*node, ends.at);
            }
            !is_held
        });
    }

    fn has_delivered_earlier_logs(&mut self, state: &State, present: LogId) -> bool {
        let mut asked = std::mem::take(&mut self.asked);
        // Ignore forked logs, because the node has copied their answers into a later log.
        asked.retain(|log| *log != present && state.forks(*log).next().is_none());
        self.is_shipping && asked.is_empty()
    }
}
