//! Reports how close the state is to its lifetime limits, so that operators are warned long before a command is
//! rejected.

use protocol::ids::NodeId;

use crate::{
    model::bounds::{ACCOUNTS_MAX, CORRECTED_NAMES_MAX, DECIDED_ITEMS_MAX, REMOVED_MAX},
    state::State,
};

/// The percentage of a limit at which it counts as nearly full.
const NEAR_PERCENT: u64 = 80;

const MEBIBYTE: u64 = 1024 * 1024;

/// The usage of one lifetime limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Fill {
    /// The plural name of the counted things.
    pub what: &'static str,
    /// The node that the count belongs to, if the limit applies to each node separately.
    pub node: Option<NodeId>,
    pub count: u64,
    pub max: u64,
}

impl Fill {
    fn new(what: &'static str, node: Option<NodeId>, count: usize, max: usize) -> Self {
        Self {
            what,
            node,
            count: count as u64,
            max: max as u64,
        }
    }
}

impl State {
    /// Returns the usage of each cluster-wide limit.
    pub fn fills(&self) -> impl Iterator<Item = Fill> {
        let (registry, capacity) = (&self.registry, self.registry.capacity());
        let sealed = self.blobs.total_bytes;
        let officers = registry.consent.officers.len();
        let corrected = self.retired.roster_history.corrections.len();
        let [sealed, sealed_max] = [sealed, capacity.blobs_bytes].map(|bytes| (bytes / MEBIBYTE) as usize);
        [
            ("candidates", self.candidate_count(), capacity.candidates),
            (
                "removed candidates",
                self.retired.removals.numbers.len(),
                REMOVED_MAX,
            ),
            ("exams", registry.active.exam_count(), capacity.exams),
            ("registrations", self.registrations_ever(), capacity.registrations),
            ("versions of papers", registry.papers.len(), capacity.papers),
            ("sittings", registry.sittings.len(), capacity.sittings),
            (
                "marked scripts",
                self.marks.scripts.len(),
                capacity.marked_scripts,
            ),
            ("decided answers", self.decisions.items.len(), DECIDED_ITEMS_MAX),
            ("corrected names", corrected, CORRECTED_NAMES_MAX),
            (
                "nodes, removed ones included",
                registry.nodes.len(),
                capacity.nodes,
            ),
            (
                "accounts, removed ones included",
                registry.access.accounts.len(),
                ACCOUNTS_MAX,
            ),
            ("officers, former ones included", officers, capacity.officers),
            ("MiB of sealed papers", sealed, sealed_max),
        ]
        .into_iter()
        .map(|(what, count, max)| Fill::new(what, None, count, max))
    }

    /// Returns the limits, cluster-wide or of one node, whose usage has reached 80%.
    pub fn nearly_full(&self) -> Vec<Fill> {
        let registry = &self.registry;
        let serving = registry
            .nodes
            .iter()
            .filter(|(id, _)| !registry.left.contains(id));
        let logs = serving.map(|(id, _)| {
            Fill::new(
                "logs",
                Some(*id),
                self.logs_of(*id).count(),
                registry.capacity().logs_per_node,
            )
        });
        let all = self.fills().chain(logs);
        all.filter(|fill| fill.count * 100 >= fill.max * NEAR_PERCENT)
            .collect()
    }
}
