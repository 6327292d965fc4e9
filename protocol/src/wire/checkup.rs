//! What a node's doctor finds wrong, as the node tells it to the centre. The board's Readiness is computed from it.

use serde::{Deserialize, Serialize};

use crate::{hash::Hash, ids::NodeId, time::Instant};

/// The version of the protocol between members since which a coordinator takes [`super::centre::Up::Checkup`] and
/// [`super::centre::Open::Bundle`], and passes checkups on to the other coordinators.
pub const CHECKUP_SINCE: u16 = 14;

/// The most faults in one [`Checkup`].
pub const FAULTS_MAX: usize = 8;

/// The most bytes of one fault.
pub const FAULT_BYTES_MAX: usize = 300;

/// Sent as [`super::centre::Up::Checkup`]. The default is a node without a fault that has led no drill.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Checkup {
    /// The doctor's faults in English sentences, but for those that [`super::centre::Up::NotReady`] has.
    pub faults: Vec<String>,
    /// When the last drill began that was led from this node, and the [`addresses_hash`] of the nodes that took part.
    pub drill: Option<(Instant, Hash)>,
}

impl Checkup {
    /// Cuts what is beyond the bounds, and drops control characters.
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

/// Stands for where nodes are reached. It takes each node with its link address and its candidates' URL, in any order.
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
