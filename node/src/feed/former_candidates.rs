//! Stores the last known rows of candidates who have left this site's exams. A candidate who is sitting an
//! exam at that moment must stay known until it is over, even after a restart without the WAN. Used by [`super::Feed`].
//! [`crate::attempts::eligibility`] decides what they may still do.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    io,
    path::{Path, PathBuf},
    sync::Arc,
};

use protocol::{
    codec,
    ids::{CandidateId, SittingId},
    roster::Candidate,
};
use serde::de::DeserializeOwned;
use store::whole_file;

use super::Catalogue;

/// The maximum number of former candidates, which is more than sit in a district on one day. Beyond it, those with the
/// highest numbers are dropped.
const LEFT_MAX: usize = 100_000;

const LOST_FILE: &str = "left-by-restore";
const LAST_SITTINGS_FILE: &str = "left-after";

#[derive(Debug)]
pub(super) struct FormerCandidates {
    path: PathBuf,
    candidates: Arc<HashMap<CandidateId, Candidate>>,
    /// The candidates who disappeared because the centre was restored from a backup. They are stored in
    /// [`LOST_FILE`].
    lost: BTreeSet<CandidateId>,
    /// For each candidate, the newest sitting that this node knew soon after they had left. No node can have let them
    /// begin a sitting that was planned later. They are stored in [`LAST_SITTINGS_FILE`].
    last_sittings: BTreeMap<CandidateId, SittingId>,
}

/// The reason why candidates have disappeared from a list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Cause {
    /// The board removed or moved them.
    Change,
    /// The centre was restored from an older backup. The board will import these candidates again, and only this node
    /// has their photos.
    Restore,
}

impl FormerCandidates {
    /// Loads the files. A file that cannot be decoded is logged and treated as empty.
    pub(super) fn open(directory: &Path) -> io::Result<Self> {
        let path = directory.join("left");
        let candidates: Vec<Candidate> = read(&path)?;
        let candidates = candidates.into_iter().map(|one| (one.id, one)).collect();
        Ok(Self {
            lost: read(&path.with_file_name(LOST_FILE))?,
            last_sittings: read(&path.with_file_name(LAST_SITTINGS_FILE))?,
            path,
            candidates: Arc::new(candidates),
        })
    }

    /// Records the candidates who are in `before` and not in `now`, and drops those who are listed again. Durable on
    /// return.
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
        self.last_sittings
            .retain(|id, _| self.candidates.contains_key(id));
        self.write()
    }

    /// Records further former candidates, as many as there is room for. Durable on return.
    pub(super) fn extend(&mut self, more: impl Iterator<Item = Candidate>) -> io::Result<()> {
        let room = LEFT_MAX.saturating_sub(self.candidates.len());
        Arc::make_mut(&mut self.candidates).extend(more.take(room).map(|one| (one.id, one)));
        self.write()
    }

    /// Records `newest` as the last sitting of each former candidate who has none yet. Durable on return.
    pub(super) fn note_last_sitting(&mut self, newest: SittingId) -> io::Result<()> {
        let before = self.last_sittings.len();
        for id in self.candidates.keys() {
            self.last_sittings.entry(*id).or_insert(newest);
        }
        if self.last_sittings.len() == before {
            return Ok(());
        }
        self.write()
    }

    /// Returns the former candidates whom the board removed or moved, as opposed to those lost in a restore. Each comes
    /// with the last sitting that they may have begun.
    pub(super) fn erasable(&self) -> impl Iterator<Item = (&Candidate, SittingId)> {
        let removed = self
            .candidates
            .values()
            .filter(|one| !self.lost.contains(&one.id));
        removed.filter_map(|one| Some((one, *self.last_sittings.get(&one.id)?)))
    }

    /// Erases `ids` durably. If the write fails they stay in memory, so that the next call retries.
    pub(super) fn erase(&mut self, ids: &BTreeSet<CandidateId>) -> io::Result<()> {
        let before = Arc::clone(&self.candidates);
        Arc::make_mut(&mut self.candidates).retain(|id, _| !ids.contains(id));
        self.last_sittings.retain(|id, _| !ids.contains(id));
        self.write().inspect_err(|_| self.candidates = before)
    }

    pub(super) fn write(&self) -> io::Result<()> {
        let lost = codec::encode_large(&self.lost).map_err(io::Error::other)?;
        whole_file::replace(&self.path.with_file_name(LOST_FILE), &lost)?;
        let last_sittings = codec::encode_large(&self.last_sittings).map_err(io::Error::other)?;
        whole_file::replace(&self.path.with_file_name(LAST_SITTINGS_FILE), &last_sittings)?;
        let mut left: Vec<&Candidate> = self.candidates.values().collect();
        left.sort_unstable_by_key(|one| one.id);
        let bytes = codec::encode_large(&left).map_err(io::Error::other)?;
        whole_file::replace(&self.path, &bytes)
    }

    pub(super) fn join(&self, catalogue: &mut Catalogue) {
        catalogue.former_candidates = Arc::clone(&self.candidates);
    }
}

fn read<T: DeserializeOwned + Default>(path: &Path) -> io::Result<T> {
    match std::fs::read(path) {
        Ok(bytes) => Ok(codec::decode_large(&bytes).unwrap_or_else(|error| {
            tracing::error!(path = %path.display(), %error, "who left an exam's list in the middle of an exam cannot be read");
            T::default()
        })),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(T::default()),
        Err(error) => Err(error),
    }
}
