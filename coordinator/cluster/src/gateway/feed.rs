//! Serves feed streams. A stream first sends the site's documents that the node lacks, then every change as it is
//! applied here, and heartbeats while nothing changes.
//!
//! A node may have documents that the centre lacks: after a restore from an older backup, the centre's revision numbers
//! mean something else. So the node's documents are compared with the centre's, once this coordinator is known to be up
//! to date. Until then the node only receives newer revisions, and keeps what it has.

use std::{collections::BTreeMap, time::Duration};

use link::FramedStream;
use protocol::{
    feed::{Document, DocumentKey, FeedEntry, HeldDocument},
    ids::{NodeId, Revision},
    site::Site,
    wire::centre::FeedMessage,
};
use state::retirement::Audience;
use tokio::time::{Instant, timeout};

use super::{Gateway, ServeError, access};

/// The maximum number of documents read from the state at once. The largest, a page of registrations, is under 300 KB.
const DOCUMENTS_MAX: usize = 16;

/// The delay after a change, so that changes in quick succession are sent together. It is far below the one second
/// within which a change must be sent.
const GATHER: Duration = Duration::from_millis(50);

/// The timeout for finding out whether this coordinator is up to date.
const CERTAIN_WITHIN: Duration = Duration::from_secs(2);

/// How long the result of `Gateway::is_current` is cached.
const PROVED_FOR: Duration = Duration::from_secs(1);

/// This long after a sitting closes, its nodes are assumed to have delivered it and had their documents compared. Older
/// pages of registrations are then compared by revision only.
const SETTLED_AFTER_MS: i64 = 30 * 86_400_000;

impl Gateway {
    pub(super) async fn follow(
        self,
        node: NodeId,
        held: Vec<HeldDocument>,
        mut stream: FramedStream,
    ) -> Result<(), ServeError> {
        if !self.inner.centre.is_up_to_date(CERTAIN_WITHIN).await {
            let after = held.iter().map(|one| one.revision).max().unwrap_or_default();
            // A node that has no test may lack the notices before `after`, so its tests wait for the comparison.
            let has_tests = held.iter().any(|one| matches!(one.key, DocumentKey::Test(_)));
            let uncertain = self.clone().feed(node, after, has_tests, stream);
            return tokio::select! {
                ended = uncertain => ended,
                // End the stream. The node opens a new one, and then its documents are compared.
                () = self.is_certain() => Ok(()),
            };
        }
        let Some(site) = access::site_of(&self.inner.centre, node) else {
            return Ok(());
        };
        let lost = self.lost_editions(node, &held);
        let serving = async {
            let after = self.send_differences(site, held, &mut stream).await?;
            self.clone().feed(node, after, true, stream).await
        };
        // Record the lost editions of answer sheets concurrently, because that may have to wait until an upgrade is
        // finished.
        tokio::select! {
            ended = serving => ended,
            never = self.note_lost_editions(node, lost) => match never {},
        }
    }

    async fn is_certain(&self) {
        while !self.inner.centre.is_up_to_date(CERTAIN_WITHIN).await {
            tokio::time::sleep(CERTAIN_WITHIN).await;
        }
    }

    /// Sends the documents that the node lacks or has in a different version. Then sends the keys of the documents that
    /// only the node has. Returns the revision up to which the node is then complete.
    async fn send_differences(
        &self,
        site: Site,
        held: Vec<HeldDocument>,
        stream: &mut FramedStream,
    ) -> Result<Revision, ServeError> {
        let centre = &self.inner.centre;
        let mut held: BTreeMap<DocumentKey, HeldDocument> =
            held.into_iter().map(|one| (one.key, one)).collect();
        let audience = Audience::from(site);
        let (mut index, current) = centre.read(|state| {
            // The node keeps retired sittings' documents until it has erased their logs, and must not conclude that the
            // centre has lost them.
            if let Some(Document::Retired(retired)) = state.document_for(audience, DocumentKey::Retired) {
                held.retain(|key, _| !retired.covers(*key));
            }
            (state.feed_index_for(audience), state.revision())
        });
        index.sort_unstable();
        let settled =
            centre.read(|state| state.settled_pages(site, &held, self.now().plus_ms(-SETTLED_AFTER_MS)));
        for (revision, key) in index {
            let held = held.remove(&key);
            if settled.contains(&key) && held.is_some_and(|held| held.revision == revision) {
                continue;
            }
            tokio::task::yield_now().await;
            // Read one document at a time, because reading the state blocks the applying of entries.
            let Some(document) = centre.read(|state| state.document_for(audience, key)) else {
                continue;
            };
            let entry = FeedEntry { revision, document };
            if held != Some(HeldDocument::of(&entry)) {
                let instead = FeedMessage::Instead(Box::new(entry));
                self.send(stream, &instead).await?;
            }
        }
        centre.read(|state| held.retain(|_, one| !state.is_of_retired_test(audience, one)));
        if !held.is_empty() {
            let gone = FeedMessage::Gone(held.into_keys().collect());
            self.send(stream, &gone).await?;
        }
        Ok(current)
    }

    /// Returns whether a majority of the coordinators recently confirmed that this coordinator's state is current. The
    /// result is cached for all feeds.
    pub async fn is_current(&self) -> bool {
        let mut proved = self.inner.proved.lock().await;
        match *proved {
            Some((at, is_so)) if at.elapsed() < PROVED_FOR => is_so,
            _ => {
                let is_so = self
                    .inner
                    .centre
                    .is_up_to_date_or_leader_is_old(CERTAIN_WITHIN)
                    .await;
                *proved = Some((Instant::now(), is_so));
                is_so
            }
        }
    }

    async fn feed(
        self,
        node: NodeId,
        mut after: Revision,
        with_tests: bool,
        mut stream: FramedStream,
    ) -> Result<(), ServeError> {
        let idle = Duration::from_millis(self.inner.settings.feed_idle_ms);
        let mut revision = self.inner.revision.subscribe();
        // When the node was last sent `UpToDate`. `None` if it has received documents since.
        let mut said: Option<Instant> = None;
        loop {
            revision.borrow_and_update();
            let Some(site) = access::site_of(&self.inner.centre, node) else {
                return Ok(());
            };
            let as_of = self.now();
            let (entries, current) = self.inner.centre.read(|state| {
                (
                    state.feed(Audience { site, with_tests }, after, DOCUMENTS_MAX),
                    state.revision(),
                )
            });
            let more = !entries.is_empty();
            for entry in entries {
                after = after.max(entry.revision);
                self.send(&mut stream, &FeedMessage::Entry(Box::new(entry)))
                    .await?;
            }
            if more {
                said = None;
                continue;
            }
            // If this coordinator lags behind the node, do not move the node's revision back.
            let up_to = after.max(current);
            // Most changes concern other sites, so send `UpToDate` only after new documents or as a heartbeat.
            let is_due = said.is_none_or(|at| at.elapsed() >= idle);
            // A coordinator that is cut off from the others stays silent, so that its nodes fail over to another.
            if is_due && self.is_current().await {
                self.send(&mut stream, &FeedMessage::AsOf(as_of)).await?;
                self.send(&mut stream, &FeedMessage::UpToDate(up_to)).await?;
                said = Some(Instant::now());
                after = up_to;
            }
            let left = said.and_then(|at| idle.checked_sub(at.elapsed()));
            if timeout(left.unwrap_or(idle.min(PROVED_FOR)), revision.changed())
                .await
                .is_ok()
            {
                tokio::time::sleep(GATHER).await;
            }
        }
    }
}
