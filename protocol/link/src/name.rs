//! The names of cluster members, and their form in certificates.
//!
//! A member's certificate has exactly one DNS name as its subject alternative name. Each side of a link reads the
//! peer's name only from there, so this file must never accept two spellings of one name.

use std::fmt;
use std::str::FromStr;

use crate::text::serde_as_text;

/// The parent domain of all member names. Names in HTTPS certificates may not be under it.
pub const MEMBER_DOMAIN: &str = "pariksha.internal";

const NODE_DOMAIN: &str = "node.pariksha.internal";
const COORDINATOR_DOMAIN: &str = "coordinator.pariksha.internal";

/// A member of the cluster: a node or a coordinator.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum PeerName {
    /// A node by its node id, `n12.node.pariksha.internal`.
    Node(u32),
    /// A coordinator by its Raft id, `c1.coordinator.pariksha.internal`.
    Coordinator(u64),
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{0}` is not a member's name: expected n<number>.{NODE_DOMAIN} or c<number>.{COORDINATOR_DOMAIN}")]
pub struct NameError(pub String);

// === impl PeerName ===

impl PeerName {
    /// Returns the DNS name that appears in the member's certificate.
    pub fn dns_name(self) -> String {
        match self {
            Self::Node(id) => format!("n{id}.{NODE_DOMAIN}"),
            Self::Coordinator(id) => format!("c{id}.{COORDINATOR_DOMAIN}"),
        }
    }

    pub fn is_coordinator(self) -> bool {
        matches!(self, Self::Coordinator(_))
    }

    pub fn is_node(self) -> bool {
        matches!(self, Self::Node(_))
    }
}

impl fmt::Display for PeerName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.dns_name())
    }
}

impl FromStr for PeerName {
    type Err = NameError;

    fn from_str(text: &str) -> Result<Self, NameError> {
        let wrong = || NameError(text.to_owned());
        let (label, domain) = text.split_once('.').ok_or_else(wrong)?;
        let name = match (label.get(..1), domain) {
            (Some("n"), NODE_DOMAIN) => Self::Node(label[1..].parse().map_err(|_| wrong())?),
            (Some("c"), COORDINATOR_DOMAIN) => Self::Coordinator(label[1..].parse().map_err(|_| wrong())?),
            _ => return Err(wrong()),
        };
        // Reject alternative spellings such as `n+1` and `n01`, which also parse as numbers.
        if name.dns_name() == text {
            Ok(name)
        } else {
            Err(wrong())
        }
    }
}

serde_as_text!(PeerName);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_survives_its_text() {
        for name in [
            PeerName::Node(0),
            PeerName::Node(u32::MAX),
            PeerName::Coordinator(1),
            PeerName::Coordinator(u64::MAX),
        ] {
            assert_eq!(name.to_string().parse(), Ok(name));
        }
        assert_eq!(PeerName::Node(12).to_string(), "n12.node.pariksha.internal");
        assert_eq!(
            PeerName::Coordinator(1).to_string(),
            "c1.coordinator.pariksha.internal"
        );
    }

    #[test]
    fn there_is_one_spelling_of_a_name() {
        for text in [
            "",
            ".",
            "n",
            "n.node.pariksha.internal",
            "n01.node.pariksha.internal",
            "n+1.node.pariksha.internal",
            "N1.node.pariksha.internal",
            "n1.node.pariksha.internal.",
            "n1.coordinator.pariksha.internal",
            "n4294967296.node.pariksha.internal",
            "c1.node.pariksha.internal",
            "é1.node.pariksha.internal",
            "a.n1.node.pariksha.internal",
        ] {
            assert!(text.parse::<PeerName>().is_err(), "{text} was accepted");
        }
    }
}
