//! The follower: the task that keeps the feed up to date with the centre. It requests what differs from the stored
//! documents, makes each batch durable, and then publishes it. When the connection ends it waits for the next, and the
//! stored feed stays in use.

use std::{mem::take, time::Duration};

use daemon::Tasks;
use link::{Connection, FramedStream, StreamError};
use protocol::{
    feed::{DocumentKey, FeedEntry, HeldDocument},
    ids::Revision,
    time::Instant,
    wire::centre::{FeedMessage, LOST_MAX, Open},
};
use serde::{Deserialize, Serialize};

use super::{Feed, FeedError, fetcher, peer_papers::PeerPapers};
use crate::{disk_work::disk_work, uplink::Uplink};

/// The maximum number of new documents that are made durable in one write.
const BATCH_MAX: usize = 64;

/// The timeout after which the stream counts as dead if the link makes no progress. The coordinator sends `UpToDate`
/// every two seconds.
const SILENCE_MAX: Duration = Duration::from_secs(10);

/// The `[feed]` part of the configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// The delay before retrying after the feed's stream or a download has failed, in milliseconds.
    pub retry_ms: u64,
}

impl Default for Settings {
    fn default() -> Self {
        Self { retry_ms: 500 }
    }
}

/// The reason why following stopped. The follower retries after every error except `Disk`.
#[derive(Debug, thiserror::Error)]
pub(super) enum FollowError {
    #[error(transparent)]
    Stream(#[from] StreamError),
    #[error("the centre said nothing for too long")]
    Silent,
    #[error("the centre ended the feed")]
    Ended,
    #[error("a bundle has changed the documents that the centre compared")]
    Overtaken,
    #[error(transparent)]
    Disk(#[from] FeedError),
}

/// Starts the tasks that follow the feed's documents and download its sealed papers.
pub fn start(settings: &Settings, papers: PeerPapers, tasks: &Tasks) {
    let (feed, uplink) = (papers.feed.clone(), papers.uplink.clone());
    let retry = Duration::from_millis(settings.retry_ms);
    let shutdown = tasks.shutdown_token();
    let fetching = fetcher::fetch_loop(papers, retry);
    tasks.spawn_endless("feed-blobs", fetching);
    tasks.spawn("feed-follower", async move {
        tokio::select! {
            () = shutdown.cancelled() => Ok(()),
            error = follow_loop(feed, uplink, retry) => Err(error),
        }
    });
}

/// Follows the feed until a disk error occurs, and returns that error. It stops the node, so that the next start checks
/// the disk.
async fn follow_loop(feed: Feed, uplink: Uplink, retry: Duration) -> FeedError {
    loop {
        let connection = uplink.connection().await;
        match follow(&feed, &connection).await {
            Err(FollowError::Disk(error)) => return error,
            Err(FollowError::Silent) => uplink.close_stalled(&connection, "the feed fell silent"),
            Err(error @ (FollowError::Stream(_) | FollowError::Ended | FollowError::Overtaken)) => {
                tracing::debug!(%error, "the feed's stream ended");
            }
            Ok(never) => match never {},
        }
        tokio::time::sleep(retry).await;
    }
}

async fn follow(feed: &Feed, connection: &Connection) -> Result<std::convert::Infallible, FollowError> {
    let mut stream = connection.open().await.map_err(StreamError::from)?;
    let (imports, held) = {
        let feed = feed.clone();
        disk_work(move || {
            let imports = feed.imports();
            (*imports, feed.held())
        })
        .await
    };
    // Read `has_left` before following. If the node is removed during this connection, messages that still arrive on it
    // must not make the node a member again.
    let had_left = feed.catalogue().has_left;
    let mut batch = Batch::beside(&held, imports);
    stream.send_message(&Open::Follow(held)).await?;
    // Report the sittings that the centre lost in a restore. It has not been told of them if this node learnt of their
    // loss from a bundle.
    let lapsed: Vec<_> = feed
        .catalogue()
        .lapsed
        .iter()
        .copied()
        .map(DocumentKey::Sitting)
        .collect();
    send_lost_sittings(feed, connection, &lapsed).await?;
    let ended = receive(feed, connection, &mut stream, &mut batch, had_left).await;
    if batch.instead.is_empty() {
        // Store what arrived before the stream ended, so that it need not be sent again.
        store(feed, &mut batch, None).await?;
    }
    ended
}

async fn receive(
    feed: &Feed,
    connection: &Connection,
    stream: &mut FramedStream,
    batch: &mut Batch,
    had_left: bool,
) -> Result<std::convert::Infallible, FollowError> {
    let (mut as_of, mut shown) = (None, None);
    loop {
        let message = connection
            .progress()
            .timeout(SILENCE_MAX, stream.recv_message())
            .await
            .map_err(|_| FollowError::Silent)??;
        let is_caught_up = match message {
            Some(FeedMessage::Entry(entry)) => {
                batch.newer.push(*entry);
                false
            }
            Some(FeedMessage::Instead(entry)) => {
                batch.differs(*entry);
                false
            }
            Some(FeedMessage::Gone(documents)) => {
                send_lost_sittings(feed, connection, &documents).await?;
                batch.gone = documents;
                false
            }
            Some(FeedMessage::AsOf(at)) => {
                as_of = Some(at);
                false
            }
            Some(FeedMessage::UpToDate(revision)) => {
                tracing::trace!(revision = revision.0, "the feed is up to date");
                true
            }
            None => return Err(FollowError::Ended),
        };
        if is_caught_up || batch.newer.len() >= BATCH_MAX {
            store(feed, batch, as_of.take()).await?;
            let world = Some(feed.catalogue().world);
            if is_caught_up && shown != world && send_lost_changes(feed, connection).await? {
                shown = world;
            }
            if is_caught_up && had_left {
                clear_removal(feed).await?;
            }
        }
    }
}

/// Sends the centre the sittings among `gone`, which it lost in a restore, so that it does not reuse their numbers.
async fn send_lost_sittings(
    feed: &Feed,
    connection: &Connection,
    gone: &[DocumentKey],
) -> Result<(), StreamError> {
    let (feed, gone) = (feed.clone(), gone.to_vec());
    let lost = disk_work(move || feed.plans(&gone)).await;
    for part in lost.chunks(LOST_MAX) {
        let mut stream = connection.open().await?;
        stream.send_message(&Open::Lost(part.to_vec())).await?;
        stream.finish()?;
    }
    Ok(())
}

/// Sends a restored centre the amendments and replacement sittings that it lacks. Returns whether it has acknowledged
/// all of them.
async fn send_lost_changes(feed: &Feed, connection: &Connection) -> Result<bool, FollowError> {
    let (feed, mut are_all_noted) = (feed.clone(), true);
    for change in disk_work(move || feed.lost_changes()).await {
        let mut stream = connection.open().await.map_err(StreamError::from)?;
        stream.send_message(&Open::LostChange(Box::new(change))).await?;
        let answer = connection
            .progress()
            .timeout(SILENCE_MAX, stream.recv_message())
            .await;
        are_all_noted &= answer.map_err(|_| FollowError::Silent)?? == Some(true);
    }
    Ok(are_all_noted)
}

async fn clear_removal(feed: &Feed) -> Result<(), FeedError> {
    if !feed.catalogue().has_left {
        return Ok(());
    }
    let feed = feed.clone();
    disk_work(move || {
        feed.clear_removal_marker().map_err(|source| FeedError::File {
            path: feed.shared.left.clone(),
            source,
        })
    })
    .await
}

/// The received documents that have not been stored yet.
#[derive(Debug)]
struct Batch {
    newer: Vec<FeedEntry>,
    /// The documents that differ at the centre from this node's. They are stored in one write however many there are,
    /// because a partial write would mix the old history with the new.
    instead: Vec<FeedEntry>,
    gone: Vec<DocumentKey>,
    /// The highest revision that this node had when it opened the stream.
    known: Revision,
    /// The value of [`Feed::imports`] when the stream was opened.
    imports: u64,
}

impl Batch {
    fn beside(held: &[HeldDocument], imports: u64) -> Self {
        Self {
            imports,
            newer: Vec::new(),
            instead: Vec::new(),
            gone: Vec::new(),
            known: held.iter().map(|one| one.revision).max().unwrap_or_default(),
        }
    }

    /// Adds a document whose version at the centre differs from the stored one. Such documents arrive in revision
    /// order. If the first is newer than everything stored, as on a new node, then all are, and they can be stored in
    /// batches.
    fn differs(&mut self, entry: FeedEntry) {
        if self.instead.is_empty() && entry.revision > self.known {
            self.newer.push(entry);
        } else {
            self.instead.push(entry);
        }
    }
}

/// Stores `batch` durably and empties it. `as_of` is the centre's time, if the centre has reported that the feed is
/// complete.
async fn store(feed: &Feed, batch: &mut Batch, as_of: Option<Instant>) -> Result<(), FollowError> {
    let (newer, instead) = (take(&mut batch.newer), take(&mut batch.instead));
    let (gone, asked_at) = (take(&mut batch.gone), batch.imports);
    let feed = feed.clone();
    disk_work(move || {
        // On a slow line, documents that the centre sent minutes ago may be older than a bundle that was imported
        // since.
        let imports = feed.imports();
        if *imports != asked_at {
            return Err(FollowError::Overtaken);
        }
        if !instead.is_empty() || !gone.is_empty() {
            feed.reconcile(instead, &gone)?;
        }
        feed.store(newer)?;
        if let Some(at) = as_of {
            feed.complete_at(at);
        }
        Ok(())
    })
    .await
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::feed::{
        Age, Origin,
        tests::{candidate, name_of, page},
    };

    #[tokio::test]
    async fn what_was_on_the_line_before_an_import_does_not_undo_it() {
        let directory = tempfile::tempdir().unwrap();
        let feed = Feed::open(directory.path()).unwrap();
        let list = |revision, name| vec![page(revision, vec![candidate(1, name)])];
        let name = || name_of(&feed, 1);
        let origin = Origin {
            made: Instant(20_000),
            revision: Revision(3),
        };
        let mut slow = Batch::beside(&[], *feed.imports());
        slow.instead = list(2, "Asha");
        feed.import(origin, list(3, "Aasha"), origin.made).unwrap();
        let stored = store(&feed, &mut slow, Some(Instant(10_000))).await;
        assert!(matches!(stored, Err(FollowError::Overtaken)));
        assert_eq!(name(), "Aasha");

        // A stream that was opened after the import is accepted, and makes the bundle outdated.
        let mut next = Batch::beside(&feed.held(), *feed.imports());
        next.instead = list(2, "Asha");
        store(&feed, &mut next, Some(Instant(30_000))).await.unwrap();
        assert_eq!(name(), "Asha");
        assert_eq!(feed.age_of(origin, Instant(40_000)), Age::Outdated);
    }
}
