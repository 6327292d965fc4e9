//! Candidates who left this district's roster and exams, as they last stood there: who sits an exam then must be known here until it is
//! over, also after a restart with the WAN cut. Kept beside the feed's documents. Used by [`super::Feed`]; who of them may still
//! do something is [`crate::attempts::eligibility`]'s to say.

use std::{
    collections::{BTreeSet, HashMap},
    io,
    path::{Path, PathBuf},
    sync::Arc,
};

use protocol::{codec, ids::CandidateId, roster::Candidate};
use serde::de::DeserializeOwned;
use store::whole_file;

use super::Catalogue;

/// More than sit in a district on one day; of more the greatest numbers are forgotten.
const LEFT_MAX: usize = 100_000;

const LOST_FILE: &str = "left-by-restore";

/// They, and the file that they stand in.
#[derive(Debug)]
pub(super) struct FormerCandidates {
    path: PathBuf,
    candidates: Arc<HashMap<CandidateId, Candidate>>,
    /// Those who left by a [`Cause::Restore`]. In a file of its own, because older versions read the other.
    lost: BTreeSet<CandidateId>,
}

/// Why a roster lacks people that it had.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Cause {
    /// The board removed or moved them.
    Change,
    /// The centre was restored from an older backup. The board will import them again, and only this node has their photos.
    Restore,
}

impl FormerCandidates {
    /// Reads what is there. A file that cannot be read is said and begun anew.
    pub(super) fn open(directory: &Path) -> io::Result<Self> {
        let path = directory.join("left");
        let candidates: Vec<Candidate> = read(&path)?;
        let candidates = candidates.into_iter().map(|one| (one.id, one)).collect();
        Ok(Self {
            lost: read(&path.with_file_name(LOST_FILE))?,
            path,
            candidates: Arc::new(candidates),
        })
    }

    /// Makes durable who stood in the roster before and does not now.
    pub(super) fn note(&mut self, before: &Catalogue, now: &Catalogue, cause: Cause) -> io::Result<()> {
        if before.shares_lists(now) {
            return Ok(());
        }
        let missing = before.missing_from(now).into_iter().map(|(_, id)| id);
        let all = self.candidates.keys().copied().chain(missing);
        let mut left: Vec<CandidateId> = all.filter(|id| !now.knows(*id)).collect();
        left.sort_unstable();
        left.dedup();
        left.truncate(LEFT_MAX);
        if left.len() == self.candidates.len() && left.iter().all(|id| self.candidates.contains_key(id)) {
            return Ok(());
        }
        let rows = left
            .iter()
            .filter_map(|id| before.person(*id).or_else(|| self.candidates.get(id)));
        self.candidates = Arc::new(rows.map(|one| (one.id, one.clone())).collect());
        if cause == Cause::Restore {
            self.lost.extend(left.iter().filter(|id| before.knows(**id)));
        }
        self.lost.retain(|id| self.candidates.contains_key(id));
        self.write()
    }

    /// Those whom the board removed or moved.
    pub(super) fn erasable(&self) -> impl Iterator<Item = &Candidate> {
        self.candidates
            .values()
            .filter(|one| !self.lost.contains(&one.id))
    }

    /// Keeps them if the write fails, so that it is tried again.
    pub(super) fn erase(&mut self, ids: &BTreeSet<CandidateId>) -> io::Result<()> {
        let before = Arc::clone(&self.candidates);
        Arc::make_mut(&mut self.candidates).retain(|id, _| !ids.contains(id));
        self.write().inspect_err(|_| self.candidates = before)
    }

    /// Replaces the files of former and lost candidates with what is in memory.
    pub(super) fn write(&self) -> io::Result<()> {
        let lost = codec::encode_large(&self.lost).map_err(io::Error::other)?;
        whole_file::replace(&self.path.with_file_name(LOST_FILE), &lost)?;
        let mut left: Vec<&Candidate> = self.candidates.values().collect();
        left.sort_unstable_by_key(|one| one.id);
        let bytes = codec::encode_large(&left).map_err(io::Error::other)?;
        whole_file::replace(&self.path, &bytes)
    }

    /// Puts them beside the roster.
    pub(super) fn join(&self, catalogue: &mut Catalogue) {
        catalogue.former_candidates = Arc::clone(&self.candidates);
    }
}

fn read<T: DeserializeOwned + Default>(path: &Path) -> io::Result<T> {
    match std::fs::read(path) {
        Ok(bytes) => Ok(codec::decode_large(&bytes).unwrap_or_else(|error| {
            tracing::error!(path = %path.display(), %error, "who left the roster in the middle of an exam cannot be read");
            T::default()
        })),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(T::default()),
        Err(error) => Err(error),
    }
}
