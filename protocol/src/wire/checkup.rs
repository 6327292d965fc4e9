//! The faults that a node's `doctor` check finds, as the node reports them to the centre. The board's Readiness page is
//! computed from them.

use serde::{Deserialize, Serialize};

use crate::{hash::Hash, ids::NodeId, time::Instant};

/// The maximum number of faults in one [`Checkup`].
pub const FAULTS_MAX: usize = 8;

/// The maximum length of one fault's text.
pub const FAULT_BYTES_MAX: usize = 300;

/// The fault of a node at which many connections stall. The centre raises an alarm for it. It is a fixed text and not a
/// field, because coordinators of different versions exchange a [`Checkup`] in one encoding.
pub const STALLING_FAULT: &str =
    "Many connections are stalled or idle, and `pariksha-node status` names their address";

/// The result of a node's checkup, sent as [`super::centre::Up::Checkup`]. The default means no faults and no drill.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checkup {
    /// The faults as English sentences, except those that [`super::centre::Up::NotReady`] already reports.
    pub faults: Vec<String>,
    /// The start time of the last drill (practice exam) that this node led, and the [`addresses_hash`] of the nodes
    /// that took part.
    pub drill: Option<(Instant, Hash)>,
}

impl Checkup {
    /// Returns whether the node reports [`STALLING_FAULT`].
    pub fn has_stalled_connections(&self) -> bool {
        self.faults.iter().any(|fault| fault == STALLING_FAULT)
    }

    /// Truncates the faults to their limits, and removes control characters.
    #[must_use]
    pub fn bounded(mut self) -> Self {
        self.faults.truncate(FAULTS_MAX);
        for fault in &mut self.faults {
            let kept = fault
                .char_indices()
                .take_while(|(at, c)| at + c.len_utf8() <= FAULT_BYTES_MAX);
            *fault = kept.map(|(_, c)| c).filter(|c| !c.is_control()).collect();
        }
        self
    }
}

/// Hashes the addresses of a set of nodes. Each item is a node with its link address and its URL for candidates. Their
/// order does not matter.
pub fn addresses_hash<'a>(nodes: impl IntoIterator<Item = (NodeId, &'a str, &'a str)>) -> Hash {
    let mut nodes: Vec<_> = nodes.into_iter().collect();
    nodes.sort_unstable();
    let mut hasher = blake3::Hasher::new();
    for (node, link_address, url) in nodes {
        hasher.update(format!("{} {link_address} {url}\n", node.0).as_bytes());
    }
    Hash(hasher.finalize().into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_checkup_is_cut_to_its_bounds_between_characters() {
        let checkup = Checkup {
            faults: vec![format!("\n{}", "क".repeat(FAULT_BYTES_MAX)); FAULTS_MAX + 1],
            drill: None,
        };
        assert_eq!(checkup.bounded().faults, vec!["क".repeat(99); FAULTS_MAX]);
    }

    #[test]
    fn the_hash_of_addresses_ignores_their_order_and_nothing_else() {
        let (one, two) = ((NodeId(1), "a:1", "https://a"), (NodeId(2), "b:1", "https://b"));
        let both = addresses_hash([one, two]);
        assert_eq!(both, Hash::blake3(b"1 a:1 https://a\n2 b:1 https://b\n"));
        assert_eq!(both, addresses_hash([two, one]));
        assert_ne!(both, addresses_hash([one, (two.0, two.1, "https://c")]));
    }
}
