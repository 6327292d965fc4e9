//! Keys that officers' shares opened at this node: kept beside the feed's documents, readable by the node's user alone, so
//! that a restart with the WAN cut changes nothing. A key counts only where it fits the centre's
//! check value.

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

/// The outcome of [`Feed::unlock`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unlocking {
    /// The paper is open now.
    Done,
    /// It was open before.
    Already,
}

/// Why shares did not open a paper; gives nothing of any key away.
#[derive(Debug, thiserror::Error)]
pub enum UnlockError {
    /// No sitting of this district has it.
    #[error(
        "this exam server has no paper {0}; is it the right number, and is it sat here? Without a line, import a bundle first: pariksha-node feed import FILE"
    )]
    Unknown(PaperRef),
    /// Nothing to compare the key with.
    #[error(
        "the main server has not sent the check value of paper {0}: these shares cannot be tried here; use another exam server"
    )]
    NoCheck(PaperRef),
    /// It must not be sat any more.
    #[error("paper {0} was withdrawn by the board; it is not released")]
    Withdrawn(PaperRef),
    /// The shares do not yield the paper's key.
    #[error(transparent)]
    Shares(#[from] SharesError),
    /// The key was recovered but could not be written to the disk.
    #[error("the paper's key cannot be kept: {0}; check the disk's space and permissions")]
    Disk(#[from] io::Error),
}

impl Feed {
    /// Opens a paper with officers' shares, checked against the centre's check value, and remembers its key. Blocks on the
    /// disk.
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

/// The keys, and the file that they stand in.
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
    /// Reads what is there. A file that cannot be read as keys is said and left: the shares open the paper again.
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

    /// Makes a key durable.
    pub(super) fn keep(&mut self, paper: PaperRef, key: [u8; 32]) -> io::Result<()> {
        let mut keys = self.keys.clone();
        keys.insert(paper, key);
        write(&self.path, &keys)?;
        self.keys = keys;
        Ok(())
    }

    /// Deletes these papers' keys from the disk.
    pub(super) fn forget(&mut self, papers: &BTreeSet<PaperRef>) -> io::Result<()> {
        self.keys.retain(|paper, _| !papers.contains(paper));
        self.write()
    }

    /// Makes all keys durable again.
    pub(super) fn write(&self) -> io::Result<()> {
        write(&self.path, &self.keys)
    }

    /// Puts the keys that fit among the released ones.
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
