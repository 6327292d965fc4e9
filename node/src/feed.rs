//! The feed at the node: everything that the node knows from the centre. Documents are written to disk before they
//! become visible in memory, so a node that restarts without the WAN serves as before. All readers use
//! [`Feed::catalogue`], which never waits for the network. The main writers are the follower and the import of a
//! bundle.

mod amendments;
mod as_of;
mod blobs;
pub mod bundles;
mod catalogue;
mod document_file;
pub mod drill;
mod entrants;
mod erasure;
mod fetcher;
mod follower;
mod former_candidates;
mod halls;
mod held_keys;
mod import;
mod lapsed;
mod listing;
mod logging;

mod old_roster;
mod peer_papers;
mod readiness;
mod retired_tests;
mod retirement;
mod stored;
#[cfg(test)]
pub(crate) mod tests;
mod unlocked;

use std::{
    io,
    path::{Path, PathBuf},
    sync::{Arc, Mutex, MutexGuard, PoisonError, RwLock},
};

use bytes::Bytes;
use protocol::{
    feed::{DocumentKey, FeedEntry, HeldDocument},
    hash::Hash,
    ids::Revision,
    wire::peer::Drill,
};
use tokio::sync::watch;

pub use catalogue::Catalogue;
pub use follower::{Settings, start};
pub use import::{Age, Origin};
pub use peer_papers::{LinkedPeers, PeerPapers};

use amendments::Amendments;
use as_of::AsOfFile;
use blobs::Blobs;
use document_file::{DocumentFile, Documents, keep_newer};
use former_candidates::{Cause, FormerCandidates};
use held_keys::HeldKeys;
use lapsed::Lapsed;
pub use listing::Listing;
use logging::log_change;
use readiness::Readiness;
use stored::Stored;
use unlocked::Unlocked;
pub use unlocked::{UnlockError, Unlocking};

/// The handle to the node's feed. Clones share their state.
#[derive(Debug, Clone)]
pub struct Feed {
    shared: Arc<Shared>,
}

#[derive(Debug)]
struct Shared {
    disk: Mutex<Disk>,
    imports: Mutex<u64>,
    blobs: Blobs,
    catalogue: RwLock<Arc<Catalogue>>,
    changes: watch::Sender<Revision>,
    readiness: Mutex<Readiness>,
    /// The path of the marker file that exists if the centre has removed this node.
    left: PathBuf,
}

#[derive(Debug)]
struct Disk {
    file: DocumentFile,
    documents: Documents,
    former: FormerCandidates,
    held_keys: HeldKeys,
    lapsed: Lapsed,
    amendments: Amendments,
    unlocked: Unlocked,
    as_of: AsOfFile,
    has_left: bool,
    /// The current drill. It is kept only in memory, so a restart ends it.
    drill: Option<Drill>,
}

impl Disk {
    /// Builds the catalogue from the documents and the side files. Unchanged pages are shared with `before`.
    fn catalogue(&self, before: &Catalogue) -> Catalogue {
        let current = self
            .documents
            .iter()
            .filter(|(key, _)| !self.lapsed.contains(key));
        let revision = current
            .map(|(_, entry)| entry.revision())
            .max()
            .unwrap_or_default();
        let mut catalogue = Catalogue::of(&self.documents, before, revision);
        catalogue.as_of = self.as_of.get().map(|as_of| as_of.at);
        self.former.join(&mut catalogue);
        self.held_keys.join(&mut catalogue);
        self.lapsed.join(&mut catalogue);
        self.amendments.join(&mut catalogue);
        self.unlocked.join(&mut catalogue);
        if let Some(held) = &self.drill {
            drill::join(held, &mut catalogue);
        }
        if self.has_left {
            // Clearing the district hides all candidates and peers.
            catalogue.district = None;
            catalogue.has_left = true;
        }
        catalogue
    }
}

#[derive(Debug, thiserror::Error)]
pub enum FeedError {
    #[error(
        "{path}: {source}; check the disk's space and that the directory belongs to the exam server's user"
    )]
    File { path: PathBuf, source: io::Error },
}

impl Feed {
    /// Opens `feed/` and `blobs/` below the data directory, and replays the stored documents. It blocks on the disk, so
    /// call it at start-up.
    pub fn open(data: &Path) -> Result<Self, FeedError> {
        let (feed, blobs) = (data.join("feed"), data.join("blobs"));
        let failed = |source| FeedError::File {
            path: feed.clone(),
            source,
        };
        let (file, mut documents) = DocumentFile::open(&feed).map_err(failed)?;
        let roster = old_roster::take(&mut documents);
        let former = FormerCandidates::open(&feed).map_err(failed)?;
        let lapsed = Lapsed::open(&feed).map_err(failed)?;
        let amendments = Amendments::open(&feed, &documents).map_err(failed)?;
        let unlocked = Unlocked::open(&feed).map_err(failed)?;
        let left = feed.join("removed");
        let blobs = Blobs::open(&blobs).map_err(|source| FeedError::File { path: blobs, source })?;
        let mut disk = Disk {
            file,
            documents,
            former,
            held_keys: HeldKeys::open(&feed).map_err(failed)?,
            lapsed,
            amendments,
            unlocked,
            as_of: AsOfFile::open(&feed),
            has_left: left.exists(),
            drill: None,
        };
        if !roster.is_empty()
            && let Err(error) = disk.drop_roster(&roster)
        {
            tracing::warn!(%error, "the old roster stays on the disk until the feed is next rewritten");
        }
        let catalogue = disk.catalogue(&Catalogue::default());
        let mut notices: Vec<_> = catalogue.papers.values().collect();
        notices.sort_unstable_by_key(|notice| notice.paper);
        for notice in notices {
            // Preload the papers, so that no candidate's request waits for the disk. The newest are loaded last, so
            // they stay in the cache.
            let _ = blobs.get(notice.blob);
        }
        Ok(Self {
            shared: Arc::new(Shared {
                disk: Mutex::new(disk),
                imports: Mutex::default(),
                blobs,
                changes: watch::Sender::new(catalogue.revision),
                catalogue: RwLock::new(Arc::new(catalogue)),
                readiness: Mutex::default(),
                left,
            }),
        })
    }

    /// Reads a catalogue from the documents on disk, for use by a command. It writes nothing, so the node may be
    /// running.
    pub fn peek(data: &Path) -> io::Result<Catalogue> {
        match std::fs::File::open(data.join("feed/documents")) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Catalogue::default()),
            file => Ok(Catalogue::of(
                &document_file::replay(file?)?.documents,
                &Catalogue::default(),
                Revision(0),
            )),
        }
    }

    /// Returns whether the centre has removed the node that owns `data`. Like [`Self::peek`], it is for commands.
    pub fn was_removed(data: &Path) -> bool {
        data.join("feed/removed").exists()
    }

    /// Returns a snapshot of the catalogue. This is cheap: it holds a read lock only to clone an `Arc`.
    pub fn catalogue(&self) -> Arc<Catalogue> {
        Arc::clone(
            &self
                .shared
                .catalogue
                .read()
                .unwrap_or_else(PoisonError::into_inner),
        )
    }

    /// Returns the blob (a sealed paper), verified against its hash, or `None` if it has not been fetched completely.
    pub fn blob(&self, hash: Hash) -> Option<Bytes> {
        if hash == drill::BLOB {
            return Some(Bytes::new());
        }
        self.shared.blobs.get(hash)
    }

    /// Returns whether [`Self::blob`] would return the blob, without loading an evicted paper back into memory.
    pub fn has_blob(&self, hash: Hash) -> bool {
        hash == drill::BLOB || self.shared.blobs.has(hash)
    }

    /// Sets or clears the drill in the catalogue. May block while another thread writes the feed.
    pub fn hold_drill(&self, drill: Option<Drill>) {
        let mut disk = self.disk();
        disk.drill = drill;
        self.publish(disk.catalogue(&self.catalogue()));
    }

    /// Returns a receiver that is notified of every new catalogue.
    pub fn changes(&self) -> watch::Receiver<Revision> {
        self.shared.changes.subscribe()
    }

    /// Makes documents from the centre durable, and then publishes a new catalogue. Documents that are already stored
    /// change nothing. Called by the follower, and blocks on the disk.
    pub fn store(&self, entries: Vec<FeedEntry>) -> Result<(), FeedError> {
        let mut disk = self.disk();
        if entries
            .iter()
            .any(|entry| disk.lapsed.contains(&entry.document.key()))
        {
            // The centre has reused the key of a document that it had lost in a restore. The new document replaces the
            // old one, whatever its revision.
            drop(disk);
            return self.reconcile(entries, &[]);
        }
        let mut fresh: Vec<Stored> = entries.into_iter().map(Stored::from).collect();
        fresh.retain(|entry| {
            !old_roster::covers(entry.key()) && keep_newer(&mut disk.documents, entry.clone())
        });
        if fresh.is_empty() {
            return Ok(());
        }
        disk.amendments
            .keep(amendments::among(&fresh))
            .map_err(failed("amendments"))?;
        let before = self.catalogue();
        let catalogue = disk.catalogue(&before);
        // Persist the former candidates before the list that lacks them reaches the disk.
        disk.former
            .note(&before, &catalogue, Cause::Change)
            .map_err(failed("left"))?;
        disk.held_keys
            .note(&before, &catalogue)
            .map_err(failed("token-keys"))?;
        let Disk { file, documents, .. } = &mut *disk;
        file.append(&fresh, documents).map_err(failed("documents"))?;
        self.publish(disk.catalogue(&catalogue));
        fresh.iter().for_each(log_change);
        Ok(())
    }

    /// Reconciles the feed with the centre's, after the centre was restored from a backup or this node missed some
    /// changes. The documents in `instead` replace the stored ones whatever their revisions. Those in `gone` are
    /// dropped, or kept and marked as lapsed if a running exam may need them. Blocks on the disk.
    pub(crate) fn reconcile(&self, instead: Vec<FeedEntry>, gone: &[DocumentKey]) -> Result<(), FeedError> {
        let mut disk = self.disk();
        // Skip documents that are already marked as lapsed (lost by the centre). This node lists a lapsed `Edition`
        // document at each connection, so the centre reports it as gone each time.
        let mut gone = gone.to_vec();
        gone.retain(|key| !disk.lapsed.contains(key));
        let is_put_back = |entry: &FeedEntry| {
            let held = disk.documents.get(&entry.document.key());
            held.is_some_and(|held| held.revision() >= entry.revision)
                || disk.lapsed.contains(&entry.document.key())
        };
        if gone.is_empty() && !instead.iter().any(is_put_back) {
            drop(disk);
            return self.store(instead);
        }
        tracing::warn!(
            documents = instead.len(),
            gone = gone.len(),
            "the centre does not hold what this node held, as after it was put back from an older copy: what it says now counts"
        );
        let mut instead: Vec<Stored> = instead.into_iter().map(Stored::from).collect();
        instead.retain(|entry| !old_roster::covers(entry.key()));
        self.rewrite(&mut disk, &instead, &gone)
    }

    /// Stores the documents `instead`, and drops those in `gone` or marks them as lapsed (lost by the centre). It
    /// rewrites the documents' file in one step.
    fn rewrite(&self, disk: &mut Disk, instead: &[Stored], gone: &[DocumentKey]) -> Result<(), FeedError> {
        disk.amendments
            .keep(amendments::among(instead))
            .map_err(failed("amendments"))?;
        let cause = erasure::cause_of(&disk.documents, instead, gone);
        let mut documents = disk.documents.clone();
        let has = instead.iter().map(Stored::key);
        for key in disk.lapsed.settle(has, gone).map_err(failed("lapsed"))? {
            documents.remove(&key);
        }
        documents.extend(instead.iter().map(|entry| (entry.key(), entry.clone())));
        let after = Catalogue::of(&documents, &self.catalogue(), Revision(0));
        disk.former
            .note(&self.catalogue(), &after, cause)
            .map_err(failed("left"))?;
        disk.held_keys
            .note(&self.catalogue(), &after)
            .map_err(failed("token-keys"))?;
        disk.file.write_anew(&documents).map_err(failed("documents"))?;
        disk.documents = documents;
        self.publish(disk.catalogue(&after));
        instead.iter().for_each(log_change);
        Ok(())
    }

    /// Records durably that the centre has removed this node, which then serves no candidates, even after a restart.
    /// Blocks on the disk.
    pub fn leave(&self) -> io::Result<()> {
        let mut disk = self.disk();
        if !disk.has_left {
            tracing::error!(
                "this node was removed from the cluster: it serves nobody any more. Join the machine with a new token"
            );
            store::whole_file::mark(&self.shared.left)?;
            disk.has_left = true;
            self.publish(disk.catalogue(&self.catalogue()));
        }
        Ok(())
    }

    /// Clears the removal marker, because the centre is serving this node again. The centre may have been restored from
    /// a backup that is older than the removal. Blocks on the disk.
    fn clear_removal_marker(&self) -> io::Result<()> {
        let mut disk = self.disk();
        if disk.has_left {
            std::fs::remove_file(&self.shared.left)?;
            disk.has_left = false;
            self.publish(disk.catalogue(&self.catalogue()));
        }
        Ok(())
    }

    /// Rewrites the feed's files and papers from memory if somebody has deleted them. Blocks on the disk.
    pub fn put_back(&self) -> io::Result<()> {
        let mut disk = self.disk();
        let Disk {
            file,
            documents,
            former,
            held_keys,
            lapsed,
            amendments,
            unlocked,
            as_of: _,
            has_left: _,
            drill: _,
        } = &mut *disk;
        if file.is_gone() {
            tracing::error!("somebody deleted what this node knows from the centre; it is written anew");
            file.write_anew(documents)?;
            former.write()?;
            held_keys.write()?;
            lapsed.write()?;
            amendments.write()?;
            unlocked.write()?;
        }
        drop(disk);
        self.shared.blobs.put_back()
    }

    /// Lists the stored documents, for the centre to compare with its own.
    ///
    /// Lapsed documents (those that the centre lost in a restore) are left out, except `Edition` documents, which
    /// record that an exam was closed. The centre may not know that it lacks those: their loss may be known only from a
    /// bundle, or the centre may have been restored again. They are listed with revision 0, because their revisions are
    /// meaningless now. Retired tests are left out, so that the list fits into one message while their logs remain.
    fn held(&self) -> Vec<HeldDocument> {
        let disk = self.disk();
        let named = |held: HeldDocument| match held.key {
            key if !disk.lapsed.contains(&key) => Some(held),
            DocumentKey::Edition(_) => Some(HeldDocument {
                revision: Revision(0),
                ..held
            }),
            _ => None,
        };
        let retired = retired_tests::keys(&disk.documents);
        let documents = disk
            .documents
            .values()
            .filter(|one| !retired.contains(&one.key()));
        documents.map(Stored::held).filter_map(named).collect()
    }

    fn disk(&self) -> MutexGuard<'_, Disk> {
        self.shared.disk.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the hashes of the papers that were announced and have not arrived yet. Those of examiners' tests come
    /// last, so that on a slow line the board's papers do not wait for them.
    pub(crate) fn missing_blobs(&self) -> Vec<Hash> {
        let catalogue = self.catalogue();
        let papers = catalogue.papers.values();
        let mut missing: Vec<_> = papers.filter(|notice| !self.has_blob(notice.blob)).collect();
        missing.sort_by_cached_key(|notice| {
            let users = catalogue
                .sittings
                .values()
                .filter(|one| one.paper == notice.paper);
            let mut tests = users.filter_map(|one| catalogue.test(one.exam()?));
            tests.any(|test| test.is_walled)
        });
        missing.into_iter().map(|notice| notice.blob).collect()
    }

    /// Returns how many bytes of the announced papers remain to be fetched.
    pub(crate) fn missing_bytes(&self) -> u64 {
        let catalogue = self.catalogue();
        let missing = catalogue
            .papers
            .values()
            .filter(|notice| !self.has_blob(notice.blob));
        missing
            .map(|notice| {
                u64::from(notice.bytes).saturating_sub(self.shared.blobs.fetched_bytes(notice.blob))
            })
            .sum()
    }

    fn publish(&self, mut catalogue: Catalogue) {
        catalogue.inherit(&self.catalogue());
        let revision = catalogue.revision;
        *self
            .shared
            .catalogue
            .write()
            .unwrap_or_else(PoisonError::into_inner) = Arc::new(catalogue);
        self.shared.changes.send_replace(revision);
    }
}

fn failed(file: &str) -> impl FnOnce(io::Error) -> FeedError {
    let path = PathBuf::from("feed").join(file);
    move |source| FeedError::File { path, source }
}
