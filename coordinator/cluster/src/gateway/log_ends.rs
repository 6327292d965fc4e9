//! Up to which time the centre has every record of a node, as far as the node or a peer has said on a ship stream.
//!
//! No released node says that in one message, so it is read from two. A report has the signed head of the present log. And before each
//! report, a node asks for the watermarks of the earlier logs that it has not delivered whole.

use std::{
    collections::BTreeMap,
    sync::{Mutex, PoisonError},
};

use protocol::{
    checkpoint::Checkpoint,
    ids::{LogId, NodeId},
    time::Instant,
    wire::centre::{HELD_SINCE, LogEnds},
};
use state::State;

/// A node of link version 3 or older asks for all its logs each time. Those count as delivered when so many reports came without a frame
/// of them.
const QUIET_REPORTS: u32 = 5;

/// What all streams of this coordinator have found. It has at most one entry for each registered node.
#[derive(Debug, Default)]
pub(super) struct DeliveredUntil(Mutex<BTreeMap<NodeId, Instant>>);

/// Follows one ship stream.
#[derive(Debug)]
pub(super) struct LogEndsWatch {
    node: NodeId,
    version: u16,
    /// A stream that only measures the clock never asks for logs, and so says nothing of the earlier ones.
    is_shipping: bool,
    /// The node's own logs that it has asked for since its last report.
    asked: Vec<LogId>,
    /// How far those logs were held at the last report, and for how many reports that has been so.
    quiet: (u64, u32),
    /// The oldest statement of each node whose records have not all arrived. A newer one might never be reached under load.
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

impl LogEndsWatch {
    pub(super) fn new(node: NodeId, version: u16) -> Self {
        Self {
            node,
            version,
            is_shipping: false,
            asked: Vec::new(),
            quiet: (0, 0),
            pending: BTreeMap::new(),
        }
    }

    /// The node has asked for the watermarks of these logs.
    pub(super) fn asked_for(&mut self, logs: &[LogId]) {
        self.is_shipping = true;
        let room = state::bounds::Capacity::at_level(state::LEVEL)
            .logs_per_node
            .saturating_sub(self.asked.len());
        self.asked
            .extend(logs.iter().filter(|log| log.node == self.node).take(room));
    }

    /// The node has passed on what a peer of its site said. Its next report shows whether those logs have arrived.
    pub(super) fn relayed(&mut self, mut ends: LogEnds, now: Instant) {
        ends.at = ends.at.min(now);
        if ends.node != self.node && !ends.logs.is_empty() {
            self.pending.insert(ends.node, ends);
        }
    }

    /// The node has reported this head of its present log. A time that is ahead of `now` counts as `now`.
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
        // The node has copied the answers of a forked log into a later one.
        asked.retain(|log| *log != present && state.forks(*log).next().is_none());
        if self.version >= HELD_SINCE || asked.is_empty() {
            return self.is_shipping && asked.is_empty();
        }
        let held = asked.iter().map(|log| state.watermark(log).sequence.0).sum();
        self.quiet = (
            held,
            if held == self.quiet.0 {
                self.quiet.1.saturating_add(1)
            } else {
                0
            },
        );
        self.quiet.1 >= QUIET_REPORTS
    }
}
