//! The acceptor: accepts and serves connections from the site's other nodes. It rejects everybody else, because the
//! centre never dials a node and other sites' nodes need nothing here. As the one exception, a node that is missing
//! from this node's directory of nodes may offer an offline bundle of the feed, which may contain the newer directory.

use std::{sync::Arc, time::Duration};

use daemon::Tasks;
use link::{Accepted, Connection, Endpoint, Incoming, PeerName};
use protocol::{ids::NodeId, wire::peer::Open};
use tokio::{sync::Semaphore, time::timeout};

use crate::{
    feed::Feed,
    log::on_disk::LogsOnDisk,
    peers::{gossip::Gossip, links::Links, occupant, replication},
};

/// The maximum number of concurrent incoming connections, including those in a handshake.
const LINKS_MAX: usize = 64;

/// How long a node that is not in the node directory has to offer a feed bundle.
const OFFER_WITHIN: Duration = Duration::from_secs(2);

/// The idle timeout while a node that is not in the node directory sends its feed bundle.
const OFFER_SILENCE_MAX: Duration = Duration::from_secs(10);

#[derive(Clone)]
pub struct Deps {
    pub node: NodeId,
    pub endpoint: Endpoint,
    /// Supplies the node directory, which lists the peers.
    pub feed: Feed,
    /// The logs that peers may read and replicate into.
    pub on_disk: LogsOnDisk,
    /// The registry of peer connections, which gossip sends on.
    pub links: Links,
    /// Receives the peers' datagrams.
    pub gossip: Gossip,
    /// Receives the peers' requests that are not about logs.
    pub peer_requests: replication::PeerRequests,
}

pub fn start(deps: Deps, tasks: &Tasks) {
    let (owned, shutdown) = (tasks.clone(), tasks.shutdown_token());
    let slots = Arc::new(Semaphore::new(LINKS_MAX));
    tasks.spawn("acceptor", async move {
        loop {
            let incoming = tokio::select! {
                () = shutdown.cancelled() => return,
                incoming = deps.endpoint.accept() => incoming,
            };
            // A closed endpoint means that the process is stopping.
            let Some(incoming) = incoming else {
                return shutdown.cancelled().await;
            };
            // Without a free slot, dropping `incoming` refuses the connection.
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
    // Log at debug level only, because each peer's health check reconnects four times a minute.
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

/// Forwards the connection's first stream to `peer_requests` if it offers a bundle, and returns `None` otherwise.
/// Nothing else on the connection is served.
async fn hand_over_offer(connection: &Connection, peer_requests: &replication::PeerRequests) -> Option<()> {
    let PeerName::Node(id) = connection.peer() else {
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

/// Waits until the directory no longer lists the connection's node as a peer.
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
