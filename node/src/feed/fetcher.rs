//! The fetcher: the task that downloads every blob (sealed paper) as soon as it is announced, because the start of an
//! exam must not wait for the WAN. It resumes interrupted downloads, and verifies the hash at the end.

use std::time::Duration;

use link::{Connection, StreamError};
use protocol::{
    hash::Hash,
    ids::NodeId,
    limits::BLOB_CHUNK_BYTES,
    wire::centre::{BlobAnswer, Open},
};
use tokio::time::{Instant, sleep, timeout};

use super::{Feed, blobs::BlobError, peer_papers::PeerPapers};
use crate::disk_work::disk_work;

/// The timeout after which a stream counts as dead if the link makes no progress.
const SILENCE_MAX: Duration = Duration::from_secs(10);

/// How often to check for missing blobs without a new announcement, because a blob may turn out to be corrupt when it
/// is read.
const LOOK_AGAIN: Duration = Duration::from_secs(30);

/// How often the peers are polled while a paper is missing.
const ASK_PEERS_EVERY: Duration = Duration::from_millis(250);

/// How long to wait without progress for a peer that claims to be fetching the paper. At 16 kbit/s, one chunk takes 2
/// s.
const PATIENCE: Duration = Duration::from_secs(15);

#[derive(Debug, thiserror::Error)]
enum FetchError {
    #[error(transparent)]
    Stream(#[from] StreamError),
    #[error("the centre sent nothing for too long")]
    Silent,
    #[error("the centre ended the stream before the blob's end")]
    CutOff,
    #[error("the centre does not know this blob yet")]
    Unknown,
    #[error("the centre sent a chunk of {0} bytes, more than was agreed")]
    ChunkTooLong(usize),
    #[error("a peer has linked that may have it")]
    NewPeer,
    #[error(transparent)]
    Blob(#[from] BlobError),
}

/// Copies missing blobs from the peers, and fetches them from the centre if no peer has them or is fetching them.
pub(super) async fn fetch_loop(papers: PeerPapers, retry: Duration) {
    let (feed, mut changes) = (&papers.feed, papers.feed.changes());
    let mut moved = Instant::now();
    loop {
        changes.borrow_and_update();
        if feed.missing_blobs().is_empty() {
            // Wait for a new announcement, or until it is time to check again.
            let _ = timeout(LOOK_AGAIN, changes.changed()).await;
            moved = Instant::now();
            continue;
        }
        let (peers, lacked) = (papers.peers(), feed.missing_bytes());
        let is_coming = papers.copy_from(&peers).await;
        if !is_coming || feed.missing_bytes() < lacked {
            moved = Instant::now();
        }
        if is_coming && moved.elapsed() < PATIENCE {
            sleep(ASK_PEERS_EVERY).await;
            continue;
        }
        // While the centre is unreachable, wait only briefly and then query the peers again. Otherwise their answers
        // would be stale by the time the link returns.
        let Some(connection) = papers.uplink.linked() else {
            let _ = timeout(ASK_PEERS_EVERY, papers.uplink.connection()).await;
            continue;
        };
        let is_new = |(peer, _): &(NodeId, Connection)| peers.iter().all(|(asked, _)| asked != peer);
        let has_new_peer = || papers.peers().iter().any(is_new);
        if !fetch_missing(&papers, &connection, has_new_peer).await {
            sleep(retry).await;
        }
    }
}

/// Fetches the missing blobs from the centre, stopping early if a new peer connects. Returns `false` if any download
/// failed.
async fn fetch_missing(
    papers: &PeerPapers,
    connection: &Connection,
    has_new_peer: impl Fn() -> bool,
) -> bool {
    let (_transfer, mut is_fine) = (papers.uplink.transfer(), true);
    papers.set_fetching(true);
    for hash in papers.feed.missing_blobs() {
        match fetch(&papers.feed, connection, hash, &has_new_peer).await {
            Ok(()) => tracing::info!(%hash, "a blob is on this disk"),
            Err(FetchError::NewPeer) => break,
            Err(error) => {
                is_fine = false;
                tracing::warn!(%hash, %error, "a blob could not be fetched; it is tried again");
            }
        }
    }
    papers.set_fetching(false);
    is_fine
}

async fn fetch(
    feed: &Feed,
    connection: &Connection,
    hash: Hash,
    has_new_peer: impl Fn() -> bool,
) -> Result<(), FetchError> {
    let (mut send, mut recv) = connection.open().await.map_err(StreamError::from)?.split();
    let offset = feed.shared.blobs.fetched_bytes(hash);
    send.send_message(&Open::Blob { hash, offset }).await?;
    loop {
        let answer = connection
            .progress()
            .timeout(SILENCE_MAX, recv.recv_message())
            .await
            .map_err(|_| FetchError::Silent)??;
        match answer {
            Some(BlobAnswer::Chunk(chunk)) if chunk.len() > BLOB_CHUNK_BYTES => {
                return Err(FetchError::ChunkTooLong(chunk.len()));
            }
            // A bundle has delivered the blob in the meantime.
            Some(_) if feed.has_blob(hash) => {
                feed.shared.blobs.discard(hash);
                return Ok(());
            }
            Some(BlobAnswer::Chunk(chunk)) => {
                let feed = feed.clone();
                disk_work(move || feed.shared.blobs.append(hash, &chunk)).await?;
                if has_new_peer() {
                    return Err(FetchError::NewPeer);
                }
            }
            Some(BlobAnswer::End) => {
                let feed = feed.clone();
                return Ok(disk_work(move || feed.shared.blobs.complete(hash)).await?);
            }
            Some(BlobAnswer::Unknown) => return Err(FetchError::Unknown),
            None => return Err(FetchError::CutOff),
        }
    }
}
