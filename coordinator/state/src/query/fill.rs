//! How near the state is to the bounds that years of use reach, so that a person hears of it long before anything is refused.

use protocol::ids::NodeId;

use crate::{
    model::bounds::{ACCOUNTS_MAX, CORRECTED_NAMES_MAX, DECIDED_ITEMS_MAX, REGISTRATIONS_MAX, REMOVED_MAX},
    state::State,
};

/// From how many hundredths of a bound on it is near.
const NEAR_PERCENT: u64 = 80;

const MEBIBYTE: u64 = 1024 * 1024;

/// Something that only grows, and its bound.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Fill {
    /// What is counted, in the plural.
    pub what: &'static str,
    /// Whose they are, where each node has a bound of its own.
    pub node: Option<NodeId>,
    /// How many there are.
    pub count: u64,
    /// How many there may be.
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
    /// The bounds of the whole cluster, and how much of each is used.
    pub fn fills(&self) -> impl Iterator<Item = Fill> {
        let (registry, capacity) = (&self.registry, self.registry.capacity());
        let sealed: u64 = self.blobs.heads.values().map(|head| u64::from(head.total)).sum();
        let officers = registry.consent.officers.len();
        let corrected = self.roster_history.corrections.len();
        let [sealed, sealed_max] = [sealed, capacity.blobs_bytes].map(|bytes| (bytes / MEBIBYTE) as usize);
        [
            ("candidates", registry.candidates.len(), capacity.candidates),
            ("removed candidates", self.removals.numbers.len(), REMOVED_MAX),
            ("exams", self.exams().len(), capacity.exams),
            ("registrations", self.registrations_ever(), REGISTRATIONS_MAX),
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

    /// What is near its bound, in the cluster or at one node.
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
