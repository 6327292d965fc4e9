//! Stores the papers' keys that were reconstructed from officers' key shares at this node, so that they survive a
//! restart without the WAN. The file is in the feed's directory, which only the node's user may read. A key is used
//! only if it matches the centre's check value.

use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    path::{Path, PathBuf},
};

use protocol::{
    codec,
    ids::PaperRef,
    shares::{self, Share, SharesError},
};
use store::whole_file;

use super::{Catalogue, Feed};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unlocking {
    /// This call has released the paper.
    Done,
    /// The paper was already released.
    Already,
}

/// The reason why officers' key shares did not release a paper. It reveals nothing about any key.
#[derive(Debug, thiserror::Error)]
pub enum UnlockError {
    #[error(
        "this exam server has no paper {0}; is it the right number, and is it sat here? Without a line, import a bundle first: pariksha-node feed import FILE"
    )]
    Unknown(PaperRef),
    /// The centre has not sent the check value with which the key is verified.
    #[error(
        "the main server has not sent the check value of paper {0}: these shares cannot be tried here; use another exam server"
    )]
    NoCheck(PaperRef),
    #[error("paper {0} was withdrawn by the board; it is not released")]
    Withdrawn(PaperRef),
    /// The key shares do not yield the paper's key.
    #[error(transparent)]
    Shares(#[from] SharesError),
    /// The key was recovered but could not be written to the disk.
    #[error("the paper's key cannot be kept: {0}; check the disk's space and permissions")]
    Disk(#[from] io::Error),
}

impl Feed {
    /// Reconstructs a paper's key from officers' key shares, verifies it against the centre's check value, and stores
    /// it durably. Blocks on the disk.
    pub fn unlock(&self, paper: PaperRef, shares: &[Share]) -> Result<Unlocking, UnlockError> {
        let mut disk = self.disk();
        let mut catalogue = Catalogue::clone(&self.catalogue());
        if catalogue.withdrawn.contains_key(&paper) {
            return Err(UnlockError::Withdrawn(paper));
        }
        if !catalogue.papers.contains_key(&paper) {
            return Err(UnlockError::Unknown(paper));
        }
        let check = catalogue.checks.get(&paper).ok_or(UnlockError::NoCheck(paper))?;
        let key = shares::combine(shares, paper, check)?;
        if catalogue.releases.contains_key(&paper) {
            return Ok(Unlocking::Already);
        }
        disk.unlocked.keep(paper, key)?;
        disk.unlocked.join(&mut catalogue);
        self.publish(catalogue);
        Ok(Unlocking::Done)
    }
}

/// The papers' keys that were reconstructed from officers' key shares at this node.
pub(super) struct Unlocked {
    path: PathBuf,
    keys: BTreeMap<PaperRef, [u8; 32]>,
}

impl std::fmt::Debug for Unlocked {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Unlocked({} keys, not shown)", self.keys.len())
    }
}

impl Unlocked {
    /// Loads the keys. A file that cannot be decoded is logged and treated as empty, because officers can release the
    /// paper again with their key shares.
    pub(super) fn open(directory: &Path) -> io::Result<Self> {
        let path = directory.join("unlocked");
        let keys = match std::fs::read(&path) {
            Ok(bytes) => codec::decode(&bytes).unwrap_or_else(|error| {
                tracing::error!(path = %path.display(), %error, "the keys that officers opened cannot be read; open them again");
                BTreeMap::new()
            }),
            Err(error) if error.kind() == io::ErrorKind::NotFound => BTreeMap::new(),
            Err(error) => return Err(error),
        };
        Ok(Self { path, keys })
    }

    /// Stores `key` durably.
    pub(super) fn keep(&mut self, paper: PaperRef, key: [u8; 32]) -> io::Result<()> {
        let mut keys = self.keys.clone();
        keys.insert(paper, key);
        write(&self.path, &keys)?;
        self.keys = keys;
        Ok(())
    }

    /// Deletes the keys of `papers` from memory and disk.
    pub(super) fn forget(&mut self, papers: &BTreeSet<PaperRef>) -> io::Result<()> {
        self.keys.retain(|paper, _| !papers.contains(paper));
        self.write()
    }

    pub(super) fn write(&self) -> io::Result<()> {
        write(&self.path, &self.keys)
    }

    /// Adds the keys that match their check values to the catalogue's released keys, except those of withdrawn papers.
    pub(super) fn join(&self, catalogue: &mut Catalogue) {
        for (paper, key) in &self.keys {
            let fits = catalogue
                .checks
                .get(paper)
                .is_some_and(|check| shares::is_key(*paper, key, check));
            if fits && !catalogue.withdrawn.contains_key(paper) {
                catalogue.releases.entry(*paper).or_insert(*key);
            }
        }
    }
}

fn write(path: &Path, keys: &BTreeMap<PaperRef, [u8; 32]>) -> io::Result<()> {
    let bytes = codec::encode(keys).map_err(io::Error::other)?;
    whole_file::replace(path, &bytes)
}
