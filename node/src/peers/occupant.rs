//! Finds out who answers at this node's registered address when the machine no longer has that address. Only the
//! certificate distinguishes a cloned disk from addresses that DHCP has reassigned, and the remedies are opposite: a
//! clone must be stopped, whereas a node that moved must keep running.

use std::{net::SocketAddr, sync::LazyLock, time::Duration};

use futures::future::join_all;
use link::{Closed, ConnectError, Endpoint, Expect, PeerName};
use protocol::{feed::NodeEntry, ids::NodeId};
use serde::{Deserialize, Serialize};
use tokio::time::timeout;

/// How long to wait for a machine on the same LAN to answer.
const ANSWER_MAX: Duration = Duration::from_secs(4);

/// The reason with which this process closes a connection that presents its own certificate. It contains a random
/// number, so no other process uses the same text.
pub static OWN_CLOSE_REASON: LazyLock<String> =
    LazyLock::new(|| format!("this is the same node (run {:016x})", rand::random::<u64>()));

/// The machine that answers at an address.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Occupant {
    /// This same process, reached through a port mapping.
    Itself,
    /// Another process with this node's certificate.
    Copy,
    /// Another node of the site, with its name.
    Peer(String),
    /// Nothing, or a device that is not a node of this site.
    Nobody,
}

/// Identifies the occupant of `address`, by dialling it once for each node of the site that could be there.
pub async fn at(address: SocketAddr, endpoint: &Endpoint, own: NodeId, peers: &[&NodeEntry]) -> Occupant {
    let dial = |node: NodeId| endpoint.connect(address, Expect::Exactly(PeerName::Node(node.0)));
    // A node at once closes a connection that presents its own certificate, so the close may arrive during or after the
    // dial.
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
