//! Peer requests that are not about logs, such as asking a peer whether it can reach this node's exam page, or joining
//! a drill. [`ask`] opens a new connection for each request, so that it also tests whether new connections work.

use std::{sync::Arc, time::Duration};

use daemon::Tasks;
use link::{Endpoint, Expect, FramedStream, PeerName, StreamError};
use protocol::{
    feed::NodeEntry,
    ids::NodeId,
    wire::peer::{Open, Seen},
};
use serde::de::DeserializeOwned;
use tokio::{
    net::TcpStream,
    sync::{Semaphore, mpsc},
    time::timeout,
};

use crate::{
    feed::{Feed, PeerPapers, bundles::Exchange},
    peers::{drill::Drills, presence::PresenceSync},
    uplink::dial,
};

/// The timeout for dialling a node on the same LAN.
const DIAL_MAX: Duration = Duration::from_secs(4);

/// The timeout for a peer's answer. It includes the time for the peer to connect back to this node.
const ANSWER_MAX: Duration = Duration::from_secs(10);

/// The maximum number of queued requests from peers, and of concurrent reachability checks.
pub const REQUESTS_MAX: usize = 8;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Unanswered {
    /// The peer could not be reached, or did not answer in time.
    #[error("it does not answer")]
    Silent,
    #[error("it runs an earlier version")]
    Earlier,
}

/// Sends one request to `peer` on a new connection, and returns its reply.
pub async fn ask<T: DeserializeOwned>(
    endpoint: &Endpoint,
    peer: &NodeEntry,
    open: Open,
) -> Result<T, Unanswered> {
    let expected = Expect::Exactly(PeerName::Node(peer.id.0));
    let connection = dial(endpoint, &peer.link_address, expected, DIAL_MAX).await;
    let connection = connection.map_err(|why| {
        if why.contains(&link::Closed::NoCommonVersion.to_string()) {
            Unanswered::Earlier
        } else {
            Unanswered::Silent
        }
    })?;
    let asked = async {
        let mut stream = connection.open().await.ok()?;
        stream.send_message(&open).await.ok()?;
        stream.recv_message().await.ok()?
    };
    let answer = timeout(ANSWER_MAX, asked).await;
    connection.close("it has its answer");
    answer.ok().flatten().ok_or(Unanswered::Silent)
}

/// Starts the task that answers peers' requests. Drill and presence requests are answered in order, and the others in
/// tasks of their own.
pub fn start(
    mut peer_requests: mpsc::Receiver<(NodeId, Open, FramedStream)>,
    feed: Feed,
    drills: Drills,
    (exchange, papers): (Exchange, PeerPapers),
    presence: PresenceSync,
    tasks: &Tasks,
) {
    let (owned, looks) = (tasks.clone(), Arc::new(Semaphore::new(REQUESTS_MAX)));
    tasks.spawn_endless("peer-requests", async move {
        while let Some((peer, open, stream)) = peer_requests.recv().await {
            if let Open::Bundle(head) = open {
                exchange.answer(peer, head, stream);
                continue;
            }
            if let Open::Paper { hash, offset } = open {
                papers.answer(peer, (hash, offset), stream, &owned);
                continue;
            }
            if let Open::Look = open {
                // Check in a separate task: detecting a closed port takes seconds, and presence requests for the hall
                // page must not wait for that.
                if let Ok(place) = Arc::clone(&looks).try_acquire_owned() {
                    let (page, shutdown) = (
                        feed.catalogue().node(peer).and_then(page_address),
                        owned.shutdown_token(),
                    );
                    owned.spawn_brief("peer-look", async move {
                        shutdown
                            .run_until_cancelled(timeout(ANSWER_MAX, look(page, stream)))
                            .await;
                        drop(place);
                    });
                }
                continue;
            }
            let answered = timeout(ANSWER_MAX, answer(open, stream, (&drills, &presence))).await;
            if !matches!(answered, Ok(Ok(()))) {
                tracing::debug!(%peer, "a peer's question was not answered");
            }
        }
        // The acceptor has stopped, so the process is stopping.
        std::future::pending::<()>().await;
    });
}

async fn answer(
    open: Open,
    mut stream: FramedStream,
    (drills, presence): (&Drills, &PresenceSync),
) -> Result<(), StreamError> {
    if let Open::Drill(drill) = open {
        stream.send_message(&drills.follow(drill).await).await?;
    } else if let Open::Presence { since } = open {
        stream.send_message(&presence.report(since)).await?;
    }
    stream.finish()
}

/// Connects to the exam page of the peer that asked, and replies whether that worked.
async fn look(page: Option<String>, mut stream: FramedStream) -> Result<(), StreamError> {
    let reached = timeout(DIAL_MAX, TcpStream::connect(page.unwrap_or_default())).await;
    let seen = Seen {
        version: env!("CARGO_PKG_VERSION").to_owned(),
        page_trouble: reached
            .unwrap_or_else(|late| Err(late.into()))
            .err()
            .map(|error| error.kind().to_string()),
    };
    stream.send_message(&seen).await?;
    stream.finish()
}

/// Returns the `host:port` of a node's exam page without needing DNS: the host of its link address, and the port of its
/// public URL.
pub fn page_address(node: &NodeEntry) -> Option<String> {
    let port = reqwest::Url::parse(&node.candidate_url)
        .ok()?
        .port_or_known_default()?;
    Some(format!("{}:{port}", node.link_address.rsplit_once(':')?.0))
}
