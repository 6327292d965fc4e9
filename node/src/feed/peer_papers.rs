//! The nodes of a site share one WAN link, so one of them fetches a sealed paper and the others copy it over the LAN,
//! chunk by chunk as it arrives. The fetching node is the one that has already started, or else the lowest-numbered
//! node that can reach the centre.

use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use anyhow::{Context, Result, ensure};
use daemon::Tasks;
use link::{Connection, FramedStream};
use protocol::{
    hash::Hash,
    ids::NodeId,
    limits::BLOB_CHUNK_BYTES,
    wire::peer::{Open, PaperAnswer},
};
use tokio::{sync::Semaphore, time::timeout};

use super::Feed;
use crate::{disk_work::disk_work, uplink::Uplink};

/// The timeout for each message to or from a peer.
const MESSAGE_WITHIN: Duration = Duration::from_secs(5);

/// The maximum number of requests that are served concurrently: one for each node that a site may have. Further
/// requests are dropped.
const REQUESTS_MAX: usize = 16;

/// The stream's priority. It is lower than that of replicated frames, which candidates wait for.
const PRIORITY: i32 = -1;

/// Returns the peers' connections on which this node can currently open streams.
pub type LinkedPeers = Arc<dyn Fn() -> Vec<(NodeId, Connection)> + Send + Sync>;

/// The handle for sharing papers with peers. Clones share their state.
#[derive(Clone)]
pub struct PeerPapers {
    own: NodeId,
    pub(super) feed: Feed,
    pub(super) uplink: Uplink,
    linked: LinkedPeers,
    is_fetching: Arc<AtomicBool>,
    places: Arc<Semaphore>,
}

impl PeerPapers {
    /// Creates the handle. It starts no task: the fetcher calls it, and peers' requests are passed to [`Self::answer`].
    pub fn new(own: NodeId, feed: Feed, uplink: Uplink, linked: LinkedPeers) -> Self {
        Self {
            own,
            feed,
            uplink,
            linked,
            is_fetching: Arc::default(),
            places: Arc::new(Semaphore::new(REQUESTS_MAX)),
        }
    }

    pub(super) fn peers(&self) -> Vec<(NodeId, Connection)> {
        (self.linked)()
    }

    pub(super) fn set_fetching(&self, is_fetching: bool) {
        self.is_fetching.store(is_fetching, Ordering::Relaxed);
    }

    /// Copies what `peers` have of the missing papers. Returns whether one of them is fetching the rest.
    pub(super) async fn copy_from(&self, peers: &[(NodeId, Connection)]) -> bool {
        let mut is_coming = false;
        for (peer, link) in peers {
            for hash in self.feed.missing_blobs() {
                match self.copy(link, hash).await {
                    Ok(PaperAnswer::End) => tracing::info!(%hash, %peer, "a blob was copied from a peer"),
                    Ok(answer) => is_coming |= answer == PaperAnswer::Coming,
                    Err(error) => {
                        tracing::debug!(%hash, %peer, %error, "a blob could not be copied from a peer");
                        break;
                    }
                }
            }
        }
        is_coming
    }

    /// Copies the available part of one blob from a peer, and returns the peer's last message. After
    /// [`PaperAnswer::End`], the blob is stored and its hash verified.
    async fn copy(&self, link: &Connection, hash: Hash) -> Result<PaperAnswer> {
        let mut stream = timeout(MESSAGE_WITHIN, link.open()).await??;
        let offset = self.feed.shared.blobs.fetched_bytes(hash);
        timeout(MESSAGE_WITHIN, stream.send_message(&Open::Paper { hash, offset })).await??;
        loop {
            let answer = timeout(MESSAGE_WITHIN, stream.recv_message()).await??;
            let feed = self.feed.clone();
            match answer.context("the peer ended the stream")? {
                PaperAnswer::Chunk(chunk) => {
                    ensure!(
                        chunk.len() <= BLOB_CHUNK_BYTES,
                        "a chunk is longer than was agreed"
                    );
                    disk_work(move || feed.shared.blobs.append(hash, &chunk)).await?;
                }
                PaperAnswer::End => {
                    disk_work(move || feed.shared.blobs.complete(hash)).await?;
                    return Ok(PaperAnswer::End);
                }
                last @ (PaperAnswer::Coming | PaperAnswer::Lacking) => return Ok(last),
            }
        }
    }

    /// Serves a peer's request for a blob from an offset, in a new task.
    pub fn answer(&self, peer: NodeId, (hash, offset): (Hash, u64), stream: FramedStream, tasks: &Tasks) {
        let Ok(place) = Arc::clone(&self.places).try_acquire_owned() else {
            return;
        };
        let (this, shutdown) = (self.clone(), tasks.shutdown_token());
        tasks.spawn_brief("paper-for-peer", async move {
            let sent = shutdown.run_until_cancelled(this.send(peer, hash, offset, stream));
            if let Some(Err(error)) = sent.await {
                tracing::debug!(%peer, %error, "a blob did not reach a peer");
            }
            drop(place);
        });
    }

    async fn send(&self, peer: NodeId, hash: Hash, offset: u64, stream: FramedStream) -> Result<()> {
        let (mut send, _recv) = stream.split();
        send.set_priority(PRIORITY);
        let feed = self.feed.clone();
        let (mut rest, is_whole) = disk_work(move || feed.shared.blobs.so_far(hash, offset)).await;
        while !rest.is_empty() {
            let chunk = PaperAnswer::Chunk(rest.split_to(rest.len().min(BLOB_CHUNK_BYTES)));
            timeout(MESSAGE_WITHIN, send.send_message(&chunk)).await??;
        }
        let is_its_turn = self.own < peer && self.uplink.linked().is_some();
        let last = if is_whole {
            PaperAnswer::End
        } else if is_its_turn || self.is_fetching.load(Ordering::Relaxed) {
            PaperAnswer::Coming
        } else {
            PaperAnswer::Lacking
        };
        // Dropping the sending half ends the stream.
        Ok(timeout(MESSAGE_WITHIN, send.send_message(&last)).await??)
    }
}
