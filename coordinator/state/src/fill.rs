//! How near the state is to the bounds that years of use reach, so that a person hears of it long before anything is refused.

use protocol::ids::NodeId;

use crate::{
    bounds::{
        BLOBS_BYTES_MAX, CANDIDATES_MAX, CORRECTED_NAMES_MAX, LOGS_PER_NODE_MAX, MARKED_SCRIPTS_MAX,
        NODES_MAX, PAPERS_MAX, SITTINGS_MAX,
    },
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

impl State {
    /// What is near its bound.
    pub fn nearly_full(&self) -> Vec<Fill> {
        let fill = |what, node, count: usize, max: usize| Fill {
            what,
            node,
            count: count as u64,
            max: max as u64,
        };
        let registry = &self.registry;
        let sealed: u64 = self.blobs.heads.values().map(|head| u64::from(head.total)).sum();
        let own = [
            fill("candidates", None, registry.candidates.len(), CANDIDATES_MAX),
            fill("versions of papers", None, registry.papers.len(), PAPERS_MAX),
            fill("sittings", None, registry.sittings.len(), SITTINGS_MAX),
            fill(
                "marked scripts",
                None,
                self.marks.scripts.len(),
                MARKED_SCRIPTS_MAX,
            ),
            fill(
                "corrected names",
                None,
                self.roster_history.corrections.len(),
                CORRECTED_NAMES_MAX,
            ),
            fill(
                "nodes, removed ones included",
                None,
                registry.nodes.len(),
                NODES_MAX,
            ),
            Fill {
                what: "MiB of sealed papers",
                node: None,
                count: sealed / MEBIBYTE,
                max: BLOBS_BYTES_MAX / MEBIBYTE,
            },
        ];
        let serving = registry
            .nodes
            .iter()
            .filter(|(id, _)| !registry.left.contains(id));
        let logs =
            serving.map(|(id, _)| fill("logs", Some(*id), self.logs_of(*id).count(), LOGS_PER_NODE_MAX));
        let all = own.into_iter().chain(logs);
        all.filter(|fill| fill.count * 100 >= fill.max * NEAR_PERCENT)
            .collect()
    }
}
