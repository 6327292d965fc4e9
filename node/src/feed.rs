//! The feed at the node: everything it knows from the centre, on its own disk first and then in memory, so that a node
//! restarted with the WAN cut serves as before. Read by everybody through [`Feed::catalogue`]; written by the follower,
//! and by the import of a bundle. Reading never waits for the network.

mod amendments;
mod as_of;
mod blobs;
pub mod bundles;
mod catalogue;
mod document_file;
pub mod drill;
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
mod paged;
mod peer_papers;
mod readiness;
mod retirement;
mod stored;
#[cfg(test)]
mod tests;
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
pub use paged::Paged;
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

/// The node's knowledge from the centre. Clones are the same.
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
    /// Says by being there that the centre has removed this node.
    left: PathBuf,
    /// Says by being there that this feed was followed from its beginning by a program that knows gates.
    knows_gates: PathBuf,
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
    /// Whether the centre has removed this node.
    has_left: bool,
    /// In memory alone: a drill does not outlast a restart.
    drill: Option<Drill>,
}

impl Disk {
    /// What the documents say, with what stands beside them. Pages that have not changed are shared with `before`.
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
        self.former.join(&mut catalogue);
        self.held_keys.join(&mut catalogue);
        self.lapsed.join(&mut catalogue);
        self.amendments.join(&mut catalogue);
        self.unlocked.join(&mut catalogue);
        if let Some(held) = &self.drill {
            drill::join(held, &mut catalogue);
        }
        if self.has_left {
            // Without a district there are no candidates, and no other nodes.
            catalogue.district = None;
            catalogue.has_left = true;
        }
        catalogue
    }
}

/// Why the feed's data cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum FeedError {
    /// A file or directory.
    #[error(
        "{path}: {source}; check the disk's space and that the directory belongs to the exam server's user"
    )]
    File {
        /// The file or directory that could not be used.
        path: PathBuf,
        /// What the operating system said.
        source: io::Error,
    },
}

impl Feed {
    /// Opens `feed/` and `blobs/` below the data directory and replays what is there. Blocks: call it at start.
    pub fn open(data: &Path) -> Result<Self, FeedError> {
        let (feed, blobs) = (data.join("feed"), data.join("blobs"));
        let failed = |source| FeedError::File {
            path: feed.clone(),
            source,
        };
        let (file, documents) = DocumentFile::open(&feed).map_err(failed)?;
        let former = FormerCandidates::open(&feed).map_err(failed)?;
        let lapsed = Lapsed::open(&feed).map_err(failed)?;
        let amendments = Amendments::open(&feed, &documents).map_err(failed)?;
        let unlocked = Unlocked::open(&feed).map_err(failed)?;
        let knows_gates = feed.join("gates");
        let left = feed.join("removed");
        let blobs = Blobs::open(&blobs).map_err(|source| FeedError::File { path: blobs, source })?;
        let disk = Disk {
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
        let catalogue = disk.catalogue(&Catalogue::default());
        let mut notices: Vec<_> = catalogue.papers.values().collect();
        notices.sort_unstable_by_key(|notice| notice.paper);
        for notice in notices {
            // Into memory, so that no candidate's request waits for the disk. The newest come last, and stay.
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
                knows_gates,
            }),
        })
    }

    /// What the documents on the disk say, for a command. It changes nothing, so the node may run meanwhile.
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

    /// Whether the centre has removed the node whose data this is. For a command, like [`Self::peek`].
    pub fn was_removed(data: &Path) -> bool {
        data.join("feed/removed").exists()
    }

    /// What is known now. Cheap: one lock that is held for a pointer's copy.
    pub fn catalogue(&self) -> Arc<Catalogue> {
        Arc::clone(
            &self
                .shared
                .catalogue
                .read()
                .unwrap_or_else(PoisonError::into_inner),
        )
    }

    /// A blob, checked against its hash, if it was fetched.
    pub fn blob(&self, hash: Hash) -> Option<Bytes> {
        if hash == drill::BLOB {
            return Some(Bytes::new());
        }
        self.shared.blobs.get(hash)
    }

    /// Whether [`Self::blob`] has it, without bringing an old paper back into memory.
    pub fn has_blob(&self, hash: Hash) -> bool {
        hash == drill::BLOB || self.shared.blobs.has(hash)
    }

    /// From now on the catalogue has this drill, or none. May wait for the disk.
    pub fn hold_drill(&self, drill: Option<Drill>) {
        let mut disk = self.disk();
        disk.drill = drill;
        self.publish(disk.catalogue(&self.catalogue()));
    }

    /// Tells of every new catalogue.
    pub fn changes(&self) -> watch::Receiver<Revision> {
        self.shared.changes.subscribe()
    }

    /// Makes documents durable and then publishes them. Blocks on the disk. Called by the follower with what the centre
    /// sent; documents that are held already change nothing.
    pub fn store(&self, entries: Vec<FeedEntry>) -> Result<(), FeedError> {
        let mut disk = self.disk();
        if entries
            .iter()
            .any(|entry| disk.lapsed.contains(&entry.document.key()))
        {
            // What the centre had no more is there again, and says something else.
            drop(disk);
            return self.set_right(entries, &[]);
        }
        let mut fresh: Vec<Stored> = entries.into_iter().map(Stored::from).collect();
        fresh.retain(|entry| keep_newer(&mut disk.documents, entry.clone()));
        if fresh.is_empty() {
            return Ok(());
        }
        disk.amendments
            .keep(amendments::among(&fresh))
            .map_err(failed("amendments"))?;
        let before = self.catalogue();
        let catalogue = disk.catalogue(&before);
        // Before the roster that lacks them is on the disk.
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

    /// Sets right what the centre holds otherwise: it was put back from a copy, or this node lacks a while. Puts documents in the
    /// place of the held ones, whatever their revisions, and lets go of those that the centre does not have. Blocks on the disk.
    pub(crate) fn set_right(&self, instead: Vec<FeedEntry>, gone: &[DocumentKey]) -> Result<(), FeedError> {
        let mut disk = self.disk();
        // The centre names a lost edition at each connection, because this node does.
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
        let instead: Vec<Stored> = instead.into_iter().map(Stored::from).collect();
        self.rewrite(&mut disk, &instead, &gone)
    }

    /// Puts documents in the place of the held ones and lets go of others, in one write.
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

    /// The centre has removed this node: it serves nobody from now on, also after a restart. Blocks on the disk.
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

    /// The centre serves this node, so it is a member: the centre may have been put back from a copy that is older than its removal.
    /// Blocks on the disk.
    fn is_served(&self) -> io::Result<()> {
        let mut disk = self.disk();
        if disk.has_left {
            std::fs::remove_file(&self.shared.left)?;
            disk.has_left = false;
            self.publish(disk.catalogue(&self.catalogue()));
        }
        Ok(())
    }

    /// Somebody deleted files of the feed, or papers: they are written anew from what is remembered. Blocks on the disk.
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

    /// What this node holds, for the centre to compare. Of the lapsed documents it names only editions: a bundle may have told of their
    /// loss, or the centre may have been restored again. Their revisions mean nothing now.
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
        let documents = disk.documents.values();
        documents.map(Stored::held).filter_map(named).collect()
    }

    fn disk(&self) -> MutexGuard<'_, Disk> {
        self.shared.disk.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// From where the feed is to be followed. A centre that sends gates is asked for everything once: an older program may
    /// have passed them by.
    fn follow_from(&self, sends_gates: bool) -> Revision {
        if sends_gates && !self.shared.knows_gates.exists() {
            return Revision(0);
        }
        self.catalogue().revision
    }

    /// Everything that a centre that sends gates had was stored. Blocks on the disk.
    fn caught_up_with_gates(&self) -> io::Result<()> {
        if self.shared.knows_gates.exists() {
            return Ok(());
        }
        store::whole_file::mark(&self.shared.knows_gates)
    }

    /// Papers that were announced and are not here yet.
    pub(crate) fn missing_blobs(&self) -> Vec<Hash> {
        let catalogue = self.catalogue();
        let blobs = catalogue.papers.values().map(|notice| notice.blob);
        blobs.filter(|hash| !self.has_blob(*hash)).collect()
    }

    /// Bytes of announced papers that have not come yet.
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
