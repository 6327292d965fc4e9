//! Bundles at the node: the site's feed in a file ([`protocol::bundle`]), brought by a person or by another node. The
//! file is written to disk and verified completely before anything changes. The latest bundle is kept and offered to
//! the site's other nodes. They verify the centre's signatures themselves, so no node trusts another for the feed.
//!
//! The kept bundle may name a removed candidate, encrypted. So when the node erases candidates or sittings, it also
//! deletes that bundle if the feed is newer.

mod exchange;
mod intake;
mod introduction;
#[cfg(test)]
mod tests;

use std::{io, path::PathBuf, sync::Arc};

use ed25519_dalek::SigningKey;
use protocol::{
    bundle::{BundleError, Contents, FileKey, Head},
    cluster::Credentials,
    time::Instant,
};
use serde::{Deserialize, Serialize};
use store::disk::Disk;
use tokio::sync::{Mutex, watch};

pub use exchange::{Delivery, Exchange, PeerDelivery};
pub use introduction::Strangers;

use crate::{
    clock::DistrictTime,
    feed::{Catalogue, Feed, FeedError, Origin},
};

/// Imports bundles (copies of the feed in a file), and keeps the latest. Clones share their state.
#[derive(Clone)]
pub struct Bundles {
    shared: Arc<Shared>,
}

struct Shared {
    deps: Deps,
    /// The signed header ([`Head`]) of the latest bundle, which is kept on disk, if there is one.
    kept: watch::Sender<Option<Head>>,
    /// Held for a whole import, because all imports use the same temporary file.
    importing: Arc<Mutex<()>>,
}

pub struct Deps {
    pub data: PathBuf,
    /// The cluster's keys and this node's endorsement. `None` if the node joined before clusters had keys.
    pub credentials: Option<Credentials>,
    /// The node's private key, which decrypts the bundles addressed to it.
    pub signing_key: SigningKey,
    /// Receives a bundle's documents and papers.
    pub feed: Feed,
    /// Receives a bundle's creation time as a lower bound on the current time, which counts only on a machine that has
    /// never known the time.
    pub time: DistrictTime,
    pub disk: Disk,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Imported {
    /// The name of the district or venue that the bundle is for.
    pub district: String,
    /// When the centre made the bundle.
    pub made: Instant,
    pub contents: Contents,
    /// Whether the node already had a newer feed, which it keeps.
    pub older: bool,
    /// The number of documents that were added, changed or dropped.
    pub documents_changed: usize,
    /// The number of sealed papers that were new to the node.
    pub papers_added: usize,
}

#[derive(Debug, thiserror::Error)]
pub enum ImportError {
    /// The file is unreadable, damaged or not valid for this node.
    #[error(transparent)]
    File(#[from] BundleError),
    #[error(
        "this bundle is for {theirs}, and this exam server serves {own}; ask the board for the bundle of {own}"
    )]
    OtherSite {
        /// The district or venue that the bundle was made for.
        theirs: String,
        own: String,
    },
    /// This node is not a recipient, and does not know its own site yet, so the bundle may be for another site.
    #[error(
        "this bundle is for {theirs}: only {nodes} can read it. This exam server serves another place, or it was made before this exam server joined; ask the board for a new bundle, and name this exam server"
    )]
    OtherNodes {
        /// The district or venue that the bundle was made for.
        theirs: String,
        /// The names of the bundle's recipients.
        nodes: String,
    },
    #[error(
        "this exam server joined before the main server had keys to sign with, so it cannot check a bundle; ask the board to replace the exam server"
    )]
    NoCredentials,
    /// This node was removed, and a bundle cannot make it a member again.
    #[error("this exam server was removed; join the machine with a new token, then ask for a new bundle")]
    Removed,
    /// The import would use disk space that is reserved for answers. The number is the shortfall in bytes.
    #[error(
        "the import needs {0} bytes more than the disk can spare; make room on it, and import the file again"
    )]
    NoRoom(u64),
    #[error("the bundle cannot be stored: {0}; check the disk's space and permissions")]
    Disk(#[from] io::Error),
    /// The bundle's documents or papers cannot be stored.
    #[error(transparent)]
    Feed(#[from] FeedError),
}

impl Bundles {
    /// Loads the header of the latest imported bundle, if one is on disk. It blocks on the disk, so call it at
    /// start-up, before candidates are served.
    pub fn open(deps: Deps) -> Self {
        let bundles = Self {
            shared: Arc::new(Shared {
                deps,
                kept: watch::Sender::new(None),
                importing: Arc::default(),
            }),
        };
        // Remove the leftover of an interrupted import, if there is one.
        let _ = std::fs::remove_file(bundles.incoming_path());
        if let Ok(reader) = bundles.read(&bundles.kept_path()) {
            bundles.shared.deps.time.not_before(reader.head().header.made);
            bundles.shared.kept.send_replace(Some(reader.head().clone()));
        }
        bundles
    }

    /// Checks that `beginning` starts with the signed header of a bundle for this node. Returns the header and the
    /// file's decryption key.
    fn admit(&self, beginning: &[u8]) -> Result<(Head, FileKey), ImportError> {
        let (deps, credentials) = (&self.shared.deps, self.credentials()?);
        let head = Head::parse(beginning, &credentials.cluster)?;
        let key = head.key_for(&credentials.endorsement.endorsement, &deps.signing_key);
        let key = key.map_err(|error| refusal(error, &head, &deps.feed.catalogue()))?;
        if deps.feed.catalogue().has_left {
            return Err(ImportError::Removed);
        }
        Ok((head, key))
    }

    /// Deletes the stored bundle if the feed has newer documents, because the bundle may contain data that the feed is
    /// erasing. Blocks on the disk.
    pub fn discard_outdated(&self) -> io::Result<()> {
        let _turn = self
            .shared
            .importing
            .try_lock()
            .map_err(|_| io::Error::other("a bundle is being imported"))?;
        let kept = self
            .shared
            .kept
            .borrow()
            .as_ref()
            .map(|head| head.header.revision);
        if kept.is_some_and(|kept| kept < self.shared.deps.feed.catalogue().revision) {
            match std::fs::remove_file(self.kept_path()) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
                _ => drop(self.shared.kept.send_replace(None)),
            }
        }
        Ok(())
    }

    /// Checks that the disk can spare twice the bundle's size: once for the file and once for its contents.
    fn check_room(&self, head: &Head) -> Result<(), ImportError> {
        let space = self.shared.deps.disk.space();
        let needed = head
            .file_bytes()
            .saturating_mul(2)
            .saturating_add(space.high_water);
        match needed.saturating_sub(space.free_bytes) {
            0 => Ok(()),
            lacking => Err(ImportError::NoRoom(lacking)),
        }
    }

    fn credentials(&self) -> Result<&Credentials, ImportError> {
        let credentials = self.shared.deps.credentials.as_ref();
        credentials.ok_or(ImportError::NoCredentials)
    }

    /// Returns the latest plausible current time. After a power cut, district time lags until somebody confirms the
    /// clock.
    fn now(&self) -> Instant {
        let time = &self.shared.deps.time;
        time.may_be().into_iter().fold(time.now(), Instant::max)
    }

    fn kept_path(&self) -> PathBuf {
        self.directory().join("bundle")
    }

    fn incoming_path(&self) -> PathBuf {
        self.directory().join("bundle.part")
    }

    /// Returns the feed's directory, which only the node's user may read.
    fn directory(&self) -> PathBuf {
        self.shared.deps.data.join("feed")
    }
}

/// Chooses the error for a bundle that this node cannot decrypt. It compares site names, because nothing else in a
/// bundle's header distinguishes the sites of one district.
fn refusal(error: BundleError, head: &Head, catalogue: &Catalogue) -> ImportError {
    let theirs = head.header.district_name.clone();
    match catalogue.site_name() {
        Some(own) if own.to_lowercase() == theirs.to_lowercase() => error.into(),
        Some(own) => ImportError::OtherSite { theirs, own },
        None => ImportError::OtherNodes {
            theirs,
            nodes: head.header.recipient_names().join(", "),
        },
    }
}

fn origin(head: &Head) -> Origin {
    Origin {
        made: head.header.made,
        revision: head.header.revision,
    }
}
