//! A simulated node's side of the feed. It remembers which documents it has, because comparing them is the centre's work at each link.

use std::{collections::BTreeMap, convert::Infallible};

use anyhow::{Context, Result, bail};
use link::Connection;
use protocol::{
    feed::{Document, DocumentKey, FeedEntry, HeldDocument},
    hash::Hash,
    ids::NodeId,
    wire::centre::{BlobAnswer, FeedMessage, Open},
};
use tokio::{
    sync::watch,
    time::{Instant, sleep},
};

use super::{BACKOFF, Progress};

pub(super) struct Follower {
    node: NodeId,
    held: BTreeMap<DocumentKey, HeldDocument>,
    progress: watch::Sender<Progress>,
}

impl Follower {
    pub(super) fn new(node: NodeId, progress: watch::Sender<Progress>) -> Self {
        Self {
            node,
            held: BTreeMap::new(),
            progress,
        }
    }

    /// Asks again whenever the stream ends.
    pub(super) async fn follow_on(&mut self, connection: &Connection) -> Infallible {
        loop {
            // The shipper notices a link that has failed.
            let _ = self.follow(connection).await;
            sleep(BACKOFF).await;
        }
    }

    pub(super) fn note_unlinked(&self) {
        self.progress.send_modify(|progress| {
            progress.linked.remove(&self.node);
        });
    }

    async fn follow(&mut self, connection: &Connection) -> Result<()> {
        let mut stream = connection.open().await?;
        stream
            .send_message(&Open::Follow(self.held.values().copied().collect()))
            .await?;
        while let Some(message) = stream.recv_message().await? {
            match message {
                FeedMessage::Entry(entry) | FeedMessage::Instead(entry) => self.take(&entry),
                FeedMessage::UpToDate(_) => {
                    self.progress.send_if_modified(|progress| {
                        let is_new = !progress.linked.contains_key(&self.node);
                        progress.linked.entry(self.node).or_insert_with(Instant::now);
                        is_new
                    });
                }
                FeedMessage::Gone(_) | FeedMessage::AsOf(_) => {}
            }
        }
        Ok(())
    }

    fn take(&mut self, entry: &FeedEntry) {
        self.held.insert(entry.document.key(), HeldDocument::of(entry));
        self.progress.send_if_modified(|progress| match &entry.document {
            Document::Release(_) => progress.released.insert(self.node),
            Document::Amendment(_) => progress.amended.insert(self.node),
            Document::Paper(notice) => {
                progress.largest_paper = progress.largest_paper.max(Some((notice.bytes, notice.blob)));
                true
            }
            _ => false,
        });
    }
}

/// Fetches a blob from an offset, and counts its bytes there. After an error, call it again on a new link.
pub(crate) async fn fetch(connection: &Connection, hash: Hash, offset: &mut u64) -> Result<()> {
    let mut stream = connection.open().await?;
    stream
        .send_message(&Open::Blob {
            hash,
            offset: *offset,
        })
        .await?;
    loop {
        match stream
            .recv_message()
            .await?
            .context("the centre ended the stream")?
        {
            BlobAnswer::Chunk(chunk) => *offset += chunk.len() as u64,
            BlobAnswer::End => return Ok(()),
            BlobAnswer::Unknown => bail!("the centre does not know the blob"),
        }
    }
}
