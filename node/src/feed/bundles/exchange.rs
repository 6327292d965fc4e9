//! Forwards the latest imported bundle to the site's other nodes, and accepts theirs. The node that has a bundle dials,
//! because the other may have no feed yet and so know no peers. It keeps offering until each peer has the bundle, also
//! after a restart.

use std::{collections::BTreeSet, io, path::Path, sync::Arc, time::Duration};

use anyhow::{Context, bail};
use bytes::{Bytes, BytesMut};
use daemon::Tasks;
use futures::{future::join_all, stream};
use link::{Connection, Endpoint, Expect, FramedStream, PeerName};
use protocol::{
    bundle::{BundleError, Head},
    feed::NodeEntry,
    ids::NodeId,
    wire::peer::{BundleAnswer, Open},
};
use serde::{Deserialize, Serialize};
use tokio::{
    io::AsyncReadExt,
    sync::{Notify, Semaphore, watch},
    time::{Instant, sleep, timeout},
};

use super::{Bundles, ImportError, origin};
use crate::{disk_work::disk_work, feed::Age, uplink::dial};

/// The timeout for dialling a node on the same LAN.
const DIAL_MAX: Duration = Duration::from_secs(3);

/// The idle timeout of a transfer. It allows for the receiver verifying the file before it replies.
pub(super) const SILENCE_MAX: Duration = Duration::from_secs(30);

/// The delay before retrying a node that did not answer.
const RETRY_UNREACHED: Duration = Duration::from_secs(2);

/// The delay before retrying a node that refused. It is long because somebody must first upgrade that node or free disk
/// space.
const RETRY_REFUSED: Duration = Duration::from_mins(1);

/// The maximum number of the file's bytes in one message.
const CHUNK_BYTES: usize = 64 * 1024;

/// The maximum number of incoming offers that are handled concurrently. Further offers are dropped, and their senders
/// retry.
const OFFERS_MAX: usize = 4;

/// The handle for exchanging bundles with peers. Clones share their state.
#[derive(Clone)]
pub struct Exchange {
    bundles: Bundles,
    pub(super) node: NodeId,
    endpoint: Endpoint,
    tasks: Tasks,
    offers: Arc<Semaphore>,
    /// Notified when a caller wants a round of offers now.
    asked: Arc<Notify>,
    last_round: watch::Sender<Option<Round>>,
}

/// The results of offering the bundle once to each peer.
#[derive(Debug)]
struct Round {
    begun: Instant,
    peers: Vec<PeerDelivery>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeerDelivery {
    pub name: String,
    #[serde(flatten)]
    pub delivery: Delivery,
}

/// The outcome of offering a bundle to a peer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "state", content = "why", rename_all = "lowercase")]
pub enum Delivery {
    /// The peer has the bundle, or something newer.
    Held,
    /// The peer has not answered yet.
    Pending,
    Refused(String),
}

impl Exchange {
    /// Starts the task that offers the latest imported bundle to the peers.
    pub fn start(bundles: Bundles, node: NodeId, endpoint: Endpoint, tasks: &Tasks) -> Self {
        let exchange = Self {
            bundles,
            node,
            endpoint,
            tasks: tasks.clone(),
            offers: Arc::new(Semaphore::new(OFFERS_MAX)),
            asked: Arc::default(),
            last_round: watch::Sender::new(None),
        };
        tasks.spawn_endless("bundle-offers", exchange.clone().offer_loop());
        exchange
    }

    pub fn bundles(&self) -> &Bundles {
        &self.bundles
    }

    /// Triggers a round of offers, and waits up to `limit` for its results. After a timeout, every peer is reported as
    /// pending.
    pub async fn deliveries(&self, limit: Duration) -> Vec<PeerDelivery> {
        let (asked, mut rounds) = (Instant::now(), self.last_round.subscribe());
        self.asked.notify_one();
        let fresh = rounds.wait_for(|round| round.as_ref().is_some_and(|round| round.begun >= asked));
        if let Ok(Ok(round)) = timeout(limit, fresh).await {
            return round.iter().flat_map(|round| round.peers.clone()).collect();
        }
        let pending = |peer: NodeEntry| PeerDelivery {
            name: peer.name,
            delivery: Delivery::Pending,
        };
        self.peers().into_iter().map(pending).collect()
    }

    /// Handles a peer's offer in a new task, or drops it if too many are in progress.
    pub fn answer(&self, from: NodeId, head: Bytes, mut stream: FramedStream) {
        let Ok(place) = Arc::clone(&self.offers).try_acquire_owned() else {
            return;
        };
        let (bundles, shutdown) = (self.bundles.clone(), self.tasks.shutdown_token());
        self.tasks.spawn_brief("bundle-offered", async move {
            let taken = shutdown.run_until_cancelled(take(&bundles, from, head, &mut stream));
            if let Some(Err(error)) = taken.await {
                tracing::debug!(%from, %error, "an offer of a bundle broke off");
            }
            drop(place);
        });
    }

    fn peers(&self) -> Vec<NodeEntry> {
        let catalogue = self.bundles.shared.deps.feed.catalogue();
        catalogue.peers_of(self.node).into_iter().cloned().collect()
    }

    async fn offer_loop(self) {
        let mut kept = self.bundles.shared.kept.subscribe();
        let mut served = BTreeSet::new();
        loop {
            let begun = Instant::now();
            let head = kept.borrow_and_update().clone();
            let peers = match head {
                Some(head) => self.offer_to_all(&head, &mut served).await,
                None => Vec::new(),
            };
            let pauses = peers.iter().filter_map(|peer| match peer.delivery {
                Delivery::Held => None,
                Delivery::Pending => Some(RETRY_UNREACHED),
                Delivery::Refused(_) => Some(RETRY_REFUSED),
            });
            let pause = pauses.min();
            self.last_round.send_replace(Some(Round { begun, peers }));
            tokio::select! {
                biased;
                _ = kept.changed() => served.clear(),
                () = self.asked.notified() => {}
                () = sleep(pause.unwrap_or_default()), if pause.is_some() => {}
            }
        }
    }

    /// Offers the bundle to each recipient that is not in `served`, and adds those that now have it to `served`.
    async fn offer_to_all(&self, head: &Head, served: &mut BTreeSet<NodeId>) -> Vec<PeerDelivery> {
        let mut peers = self.peers();
        // A peer that is not a recipient joined after the bundle was made. It reached the centre then, so its feed is
        // newer.
        peers.retain(|peer| is_recipient(head, peer.id));
        let offers = peers.iter().map(|peer| {
            let is_served = served.contains(&peer.id);
            async move {
                if is_served {
                    Delivery::Held
                } else {
                    self.offer(peer, head, &self.bundles.kept_path()).await
                }
            }
        });
        let deliveries = join_all(offers).await;
        let outcome = |(peer, delivery): (NodeEntry, Delivery)| {
            served.extend((delivery == Delivery::Held).then_some(peer.id));
            let name = peer.name;
            PeerDelivery { name, delivery }
        };
        peers.into_iter().zip(deliveries).map(outcome).collect()
    }

    pub(super) async fn offer(&self, peer: &NodeEntry, head: &Head, path: &Path) -> Delivery {
        let expected = Expect::Exactly(PeerName::Node(peer.id.0));
        let Ok(connection) = dial(&self.endpoint, &peer.link_address, expected, DIAL_MAX).await else {
            return Delivery::Pending;
        };
        let sent = connection
            .progress()
            .timeout(SILENCE_MAX, self.send(&connection, head, path))
            .await;
        let answer = sent.unwrap_or_else(|silent| Err(silent.into()));
        connection.close("the bundle was offered");
        match answer {
            Ok(BundleAnswer::Held) => Delivery::Held,
            Ok(BundleAnswer::Refused(why)) => {
                tracing::warn!(peer = peer.name, why, "another node does not take the bundle");
                Delivery::Refused(why)
            }
            Ok(BundleAnswer::Wanted) => Delivery::Pending,
            Err(error) => {
                tracing::debug!(peer = peer.name, %error, "the bundle did not reach another node");
                Delivery::Pending
            }
        }
    }

    async fn send(&self, connection: &Connection, head: &Head, path: &Path) -> anyhow::Result<BundleAnswer> {
        let mut stream = connection.open().await?;
        stream.send_message(&Open::Bundle(head.bytes.clone())).await?;
        let answer = stream.recv_message().await?.context("no answer")?;
        if answer != BundleAnswer::Wanted {
            return Ok(answer);
        }
        let Ok(mut file) = tokio::fs::File::open(path).await else {
            let why = "somebody deleted this node's copy of the bundle; import the file again";
            return Ok(BundleAnswer::Refused(why.into()));
        };
        loop {
            let mut chunk = BytesMut::with_capacity(CHUNK_BYTES);
            // A failed send is not an error: a peer that refuses midway stops reading, and its answer gives the reason.
            if file.read_buf(&mut chunk).await? == 0 || stream.send_bytes(chunk.freeze()).await.is_err() {
                break;
            }
        }
        let _ = stream.finish();
        stream.recv_message().await?.context("no answer")
    }
}

/// Receives a bundle that a peer offers with [`Exchange::send`].
async fn take(bundles: &Bundles, from: NodeId, head: Bytes, stream: &mut FramedStream) -> anyhow::Result<()> {
    let (this, progress) = (bundles.clone(), stream.progress());
    let mut answer = disk_work(move || this.consider(from, &head)).await;
    if answer == BundleAnswer::Wanted {
        progress
            .timeout(SILENCE_MAX, stream.send_message(&answer))
            .await??;
        let chunks = stream::try_unfold(&mut *stream, |stream| async move {
            let chunk = stream.progress().timeout(SILENCE_MAX, stream.recv()).await;
            let chunk = chunk.map_err(io::Error::other)?.map_err(io::Error::other)?;
            Ok(chunk.map(|chunk| (chunk, stream)))
        });
        answer = match bundles.import(chunks).await {
            Ok(_) => BundleAnswer::Held,
            Err(ImportError::File(BundleError::Unreadable(error))) => bail!(error),
            Err(error) => BundleAnswer::Refused(error.to_string()),
        };
    }
    progress
        .timeout(SILENCE_MAX, stream.send_message(&answer))
        .await??;
    Ok(stream.finish()?)
}

impl Bundles {
    /// Decides the reply to a peer's offer of a bundle. The sender need not be in this node's list of nodes: it is
    /// enough that the bundle's signed header names it as a recipient. May block on the disk.
    pub(super) fn consider(&self, from: NodeId, head: &[u8]) -> BundleAnswer {
        let head = match self.admit(head) {
            Ok((head, _)) if is_recipient(&head, from) => head,
            Ok(_) => {
                return BundleAnswer::Refused("only the nodes that a bundle is for may pass it on".into());
            }
            Err(error) => return BundleAnswer::Refused(error.to_string()),
        };
        let feed = &self.shared.deps.feed;
        let is_kept = self.shared.kept.borrow().as_ref() == Some(&head);
        let is_known = is_kept || feed.age_of(origin(&head), self.now()) == Age::Outdated;
        if is_known && feed.missing_blobs().is_empty() {
            return BundleAnswer::Held;
        }
        match self.check_room(&head) {
            Ok(()) => BundleAnswer::Wanted,
            Err(error) => BundleAnswer::Refused(error.to_string()),
        }
    }
}

fn is_recipient(head: &Head, node: NodeId) -> bool {
    head.header.recipients.iter().any(|one| one.node == node)
}
