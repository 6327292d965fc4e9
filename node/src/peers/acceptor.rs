//! The acceptor: lets the other nodes of the district in and serves them. Everybody else is turned away: nothing at the
//! centre dials a node, and other districts' nodes have no business here. One exception: a node that the directory here lacks may offer
//! a bundle, because the bundle may be what brings the directory.

use std::{sync::Arc, time::Duration};

use daemon::Tasks;
use link::{Accepted, Connection, Endpoint, Incoming, PeerName};
use protocol::{feed::BUNDLES_SINCE, ids::NodeId, wire::peer::Open};
use tokio::{sync::Semaphore, time::timeout};

use crate::{
    feed::Feed,
    log::on_disk::LogsOnDisk,
    peers::{gossip::Gossip, links::Links, occupant, replication},
};

/// Links that peers may hold here at once, handshakes included.
const LINKS_MAX: usize = 64;

/// How long a node that is not in the directory may take to offer a bundle.
const OFFER_WITHIN: Duration = Duration::from_secs(2);

/// How long its link may then be silent.
const OFFER_SILENCE_MAX: Duration = Duration::from_secs(10);

/// What the acceptor works with.
#[derive(Clone)]
pub struct Deps {
    /// The id under which the directory lists this node.
    pub node: NodeId,
    /// Where peers dial.
    pub endpoint: Endpoint,
    /// Says who the peers are.
    pub feed: Feed,
    /// What they may ask for.
    pub on_disk: LogsOnDisk,
    /// Where gossip finds them.
    pub links: Links,
    /// Takes their datagrams.
    pub gossip: Gossip,
    /// Takes what they ask that is not about logs.
    pub peer_requests: replication::PeerRequests,
}

/// Starts the accept loop.
pub fn start(deps: Deps, tasks: &Tasks) {
    let (owned, shutdown) = (tasks.clone(), tasks.shutdown_token());
    let slots = Arc::new(Semaphore::new(LINKS_MAX));
    tasks.spawn("acceptor", async move {
        loop {
            let incoming = tokio::select! {
                () = shutdown.cancelled() => return,
                incoming = deps.endpoint.accept() => incoming,
            };
            // A closed endpoint means that the process stops.
            let Some(incoming) = incoming else {
                return shutdown.cancelled().await;
            };
            // Without a free slot the newcomer is dropped, which refuses it.
            if let Ok(slot) = Arc::clone(&slots).try_acquire_owned() {
                let (deps, token) = (deps.clone(), shutdown.clone());
                owned.spawn_brief("peer-inbound", async move {
                    let _ = token.run_until_cancelled(welcome(incoming, deps)).await;
                    drop(slot);
                });
            }
        }
    });
}

async fn welcome(incoming: Incoming, deps: Deps) {
    let connection = match incoming.establish().await {
        Ok(Accepted::Member(connection)) => connection,
        Ok(Accepted::Guest(guest)) => return guest.close("a node takes no guests; join at a coordinator"),
        Err(error) => return tracing::warn!(%error, "somebody was not let in"),
    };
    if connection.peer() == PeerName::Node(deps.node.0) {
        return connection.close(&occupant::OWN_CLOSE_REASON);
    }
    let Some(peer) = peer_of(&connection, &deps.feed, deps.node) else {
        if hand_over_offer(&connection, &deps.peer_requests).await.is_some() {
            let _ = connection
                .progress()
                .timeout(OFFER_SILENCE_MAX, connection.closed())
                .await;
        } else {
            tracing::warn!(who = %connection.peer(), "not a node of this district: turned away");
        }
        return connection.close("only nodes of the same district are served here");
    };
    // Its checkup links anew four times a minute.
    tracing::debug!(%peer, "a peer linked to this node");
    if deps.links.get(peer).is_none() {
        deps.links.put(peer, connection.clone());
    }
    tokio::select! {
        () = replication::serve(connection.clone(), peer, deps.on_disk, deps.peer_requests) => {}
        () = deps.gossip.listen(connection.clone(), peer) => {}
        () = has_left(&connection, &deps.feed, deps.node) => {
            tracing::warn!(%peer, "a peer left the district: it is not served any more");
            connection.close("this node is no member of the district any more");
        }
    }
}

/// Passes a node's first stream on if it offers a bundle. Nothing else on its link is served.
async fn hand_over_offer(connection: &Connection, peer_requests: &replication::PeerRequests) -> Option<()> {
    let (PeerName::Node(id), BUNDLES_SINCE..) = (connection.peer(), connection.protocol_version()) else {
        return None;
    };
    let first = async {
        let mut stream = connection.accept_stream().await.ok()?;
        let open: Open = stream.recv_message().await.ok()??;
        matches!(open, Open::Bundle(_)).then_some((NodeId(id), open, stream))
    };
    peer_requests
        .try_send(timeout(OFFER_WITHIN, first).await.ok()??)
        .ok()
}

/// Waits until the directory has a peer no more.
async fn has_left(connection: &Connection, feed: &Feed, own: NodeId) {
    let mut changes = feed.changes();
    while peer_of(connection, feed, own).is_some() {
        if changes.changed().await.is_err() {
            return std::future::pending().await;
        }
    }
}

fn peer_of(connection: &Connection, feed: &Feed, own: NodeId) -> Option<NodeId> {
    let PeerName::Node(id) = connection.peer() else {
        return None;
    };
    let catalogue = feed.catalogue();
    let peers = catalogue.peers_of(own);
    peers.into_iter().map(|entry| entry.id).find(|peer| peer.0 == id)
}
