//! Bundles at the node: the district's feed in a file ([`protocol::bundle`]), brought by a person or by another node. The file is written
//! to the disk and verified to its end before anything changes. The latest one is kept and offered to the district's other nodes, who
//! verify the centre's signatures themselves: no node takes another's word for the feed.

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

/// Imports bundles and keeps the latest. Clones are the same.
#[derive(Clone)]
pub struct Bundles {
    shared: Arc<Shared>,
}

struct Shared {
    deps: Deps,
    /// The head of the file that is kept.
    kept: watch::Sender<Option<Head>>,
    /// Held for a whole import: there is one file for what comes in.
    importing: Arc<Mutex<()>>,
}

/// What importing works with.
pub struct Deps {
    /// The node's data directory.
    pub data: PathBuf,
    /// The cluster's keys and this node's place in it; none where it joined before clusters had keys.
    pub credentials: Option<Credentials>,
    /// The node's private key, which decrypts the bundles addressed to it.
    pub signing_key: SigningKey,
    /// Takes their documents and papers.
    pub feed: Feed,
    /// Learns from a bundle how late it is at least.
    pub time: DistrictTime,
    /// Says how much room there is.
    pub disk: Disk,
}

/// What came of an import.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Imported {
    /// The name of its district or exam centre.
    pub district: String,
    /// When the centre made the bundle.
    pub made: Instant,
    /// What the bundle holds.
    pub contents: Contents,
    /// Whether the node had something newer, which it keeps.
    pub older: bool,
    /// Documents that were added, changed or dropped.
    pub documents_changed: usize,
    /// Sealed papers that the node lacked.
    pub papers_added: usize,
}

/// Why a bundle was not imported. The feed is as it was.
#[derive(Debug, thiserror::Error)]
pub enum ImportError {
    /// The file itself.
    #[error(transparent)]
    File(#[from] BundleError),
    /// It is that of other nodes.
    #[error(
        "this bundle is for {theirs}, and this exam server serves {own}; ask the board for the bundle of {own}"
    )]
    OtherSite {
        /// The district or exam centre that it was made for.
        theirs: String,
        /// This node's.
        own: String,
    },
    /// The same, perhaps, at a node that does not know its site yet.
    #[error(
        "this bundle is for {theirs}: only {nodes} can read it. This exam server serves another place, or it was made before this exam server joined; ask the board for a new bundle, and name this exam server"
    )]
    OtherNodes {
        /// The district or exam centre that it was made for.
        theirs: String,
        /// The names of its recipients.
        nodes: String,
    },
    /// No signature can be checked.
    #[error(
        "this exam server joined before the main server had keys to sign with, so it cannot check a bundle; ask the board to replace the exam server"
    )]
    NoCredentials,
    /// A bundle cannot make it a member again.
    #[error("this exam server was removed; join the machine with a new token, then ask for a new bundle")]
    Removed,
    /// It would take the room that answers need.
    #[error(
        "the import needs {0} bytes more than the disk can spare; make room on it, and import the file again"
    )]
    NoRoom(u64),
    /// The file cannot be stored.
    #[error("the bundle cannot be stored: {0}; check the disk's space and permissions")]
    Disk(#[from] io::Error),
    /// Its documents or papers cannot be stored.
    #[error(transparent)]
    Feed(#[from] FeedError),
}

impl Bundles {
    /// Finds the bundle that was kept. Blocks: call it at start, before candidates are served.
    pub fn open(deps: Deps) -> Self {
        let bundles = Self {
            shared: Arc::new(Shared {
                deps,
                kept: watch::Sender::new(None),
                importing: Arc::default(),
            }),
        };
        // What a stop in the middle of an import left; usually nothing.
        let _ = std::fs::remove_file(bundles.incoming_path());
        if let Ok(reader) = bundles.read(&bundles.kept_path()) {
            bundles.shared.deps.time.not_before(reader.head().header.made);
            bundles.shared.kept.send_replace(Some(reader.head().clone()));
        }
        bundles
    }

    /// Checks that the first bytes of a file are the head of a bundle for this node.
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

    /// Deletes the kept bundle if newer documents have come since: it has what the feed is about to erase. Blocks on the disk.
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

    /// The file is stored, and then what it holds.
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

    /// The latest that it may be now: after a power cut, district time stands where it was until somebody confirms the clock.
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

    /// That of the feed, which only the node's user may read.
    fn directory(&self) -> PathBuf {
        self.shared.deps.data.join("feed")
    }
}

/// A head names its site only in words, and the sites of one district differ in nothing else there.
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
