//! Who answers at a node's registered address when the machine does not have it any more. Only a certificate tells a copied disk from
//! addresses that DHCP has shuffled, and the remedies are opposites: a copy must stop, a node that moved must not.

use std::{net::SocketAddr, sync::LazyLock, time::Duration};

use futures::future::join_all;
use link::{Closed, ConnectError, Endpoint, Expect, PeerName};
use protocol::{feed::NodeEntry, ids::NodeId};
use serde::{Deserialize, Serialize};
use tokio::time::timeout;

/// How long a machine in the same hall may take.
const ANSWER_MAX: Duration = Duration::from_secs(4);

/// The reason with which this process closes a link that comes with its own certificate. No other process has the same.
pub static OWN_CLOSE_REASON: LazyLock<String> =
    LazyLock::new(|| format!("this is the same node (run {:016x})", rand::random::<u64>()));

/// Who is at the address.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Occupant {
    /// This very process, behind a port mapping.
    Itself,
    /// Another process with this node's certificate.
    Copy,
    /// Another node of the district, by its name.
    Peer(String),
    /// Nobody, or a device that is no node of this district.
    Nobody,
}

/// Dials the address once for each node of the district that could be there.
pub async fn at(address: SocketAddr, endpoint: &Endpoint, own: NodeId, peers: &[&NodeEntry]) -> Occupant {
    let dial = |node: NodeId| endpoint.connect(address, Expect::Exactly(PeerName::Node(node.0)));
    // A node closes a link with its own certificate at once, perhaps before its word of admission is read.
    let same_node = async {
        let reason = match dial(own).await {
            Ok(connection) => connection.closed().await,
            Err(ConnectError::Refused { reason, .. }) => reason,
            Err(_) => return None,
        };
        match reason {
            Closed::ByPeer(reason) if reason == *OWN_CLOSE_REASON => Some(Occupant::Itself),
            Closed::ByPeer(_) => Some(Occupant::Copy),
            _ => None,
        }
    };
    let peer = async |peer: &NodeEntry| {
        let connection = timeout(ANSWER_MAX, dial(peer.id)).await.ok()?.ok()?;
        connection.close("it has its answer");
        Some(Occupant::Peer(peer.name.clone()))
    };
    let (same_node, peers) = tokio::join!(
        timeout(ANSWER_MAX, same_node),
        join_all(peers.iter().copied().map(peer))
    );
    let found = same_node.ok().flatten().or(peers.into_iter().flatten().next());
    found.unwrap_or(Occupant::Nobody)
}
