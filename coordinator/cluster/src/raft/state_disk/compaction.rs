//! Shrinks the database by copying it, once a start can no longer be refused. sled reuses the space of removed rows, but
//! hardly ever shortens its file.
//!
//! The copy is made in `DIR.shrinking`. Then `DIR` is renamed to `DIR.before-shrinking`, the copy is renamed to `DIR`,
//! and the former is deleted. Up to 0.8.0 they were `DIR.new` and `DIR.old`, which people also call their own copies. So
//! folders with those names are never deleted.

use std::{
    fs, io,
    path::{Path, PathBuf},
};

use protocol::codec;
use store::{
    durable::{Batch, Durable},
    whole_file,
};
use upkeep::drives;

use super::{BULK_BYTES, FRAME, FREED, StateDisk, StateDiskError};

/// Compaction is due once the removed rows' size exceeds the database file's size divided by this. Rows occupy about
/// three times their own size in the file.
const FREED_DIVISOR: u64 = if cfg!(test) { 1000 } else { 8 };

/// The extensions of the copy and of the database that it replaces, now and up to 0.8.0.
const EXTENSIONS: [[&str; 2]; 2] = [["shrinking", "before-shrinking"], ["new", "old"]];

/// Returns whether [`open`] would find a database, rather than create one.
pub(in crate::raft) fn has_database(dir: &Path) -> bool {
    Durable::exists(dir) || finished_copy(dir).is_some()
}

/// Returns the copy of a compaction that was interrupted between its two renames.
fn finished_copy(dir: &Path) -> Option<PathBuf> {
    let pairs = EXTENSIONS.map(|pair| pair.map(|extension| dir.with_extension(extension)));
    let is_interrupted = |[new, old]: &[PathBuf; 2]| !dir.exists() && new.exists() && old.exists();
    pairs.into_iter().find(is_interrupted).map(|[new, _]| new)
}

/// Puts an interrupted compaction's finished copy in the database's place, and returns where it was.
pub(in crate::raft) fn adopt_finished_copy(dir: &Path) -> Result<Option<PathBuf>, StateDiskError> {
    finished_copy(dir)
        .map(|copy| rename(&copy, dir).map(|()| copy))
        .transpose()
}

/// Opens the database, or the copy that an interrupted compaction was about to put in its place.
pub(super) fn open(dir: &Path, settings: &store::Settings) -> Result<Durable, StateDiskError> {
    adopt_finished_copy(dir)?;
    Ok(Durable::open(dir, settings)?)
}

/// Replaces the closed database with a compact copy. If the copy fails, the database stays. Call
/// [`StateDisk::remove_compaction_remains`] before this, and again once the new database has been read.
pub(in crate::raft) fn compact(dir: &Path, settings: &store::Settings) -> Result<(), StateDiskError> {
    let [new, old] = EXTENSIONS[0].map(|extension| dir.with_extension(extension));
    let store = Durable::open(dir, settings)?;
    let bytes = store.bytes_on_disk();
    tracing::info!(bytes, "the database is being copied to shrink it");
    if let Err(error) = copy(&store, &new, settings).and_then(|()| Ok(fs::rename(dir, &old)?)) {
        tracing::warn!(%error, "the database cannot be shrunk");
        return remove(&new);
    }
    rename(&new, dir)?;
    tracing::info!("the database is shrunk");
    Ok(())
}

impl StateDisk {
    /// Returns whether [`compact`] is due. An error counts as no, because a start can do without it.
    pub(in crate::raft) fn is_compaction_due(&self) -> bool {
        !self.dir().is_symlink() && is_due(&self.store).unwrap_or(false)
    }

    /// Deletes the database that a compaction has replaced, and an unfinished copy.
    pub(in crate::raft) fn remove_compaction_remains(&self) -> Result<(), StateDiskError> {
        let [new, old] = EXTENSIONS[0].map(|extension| self.dir().with_extension(extension));
        remove(&old).and_then(|()| remove(&new))
    }
}

/// Returns the size of the rows that have moved to the archive since the last compaction.
pub(super) fn freed_bytes(store: &Durable) -> Result<u64, StateDiskError> {
    Ok(store
        .get(FREED)?
        .and_then(|bytes| codec::decode(&bytes).ok())
        .unwrap_or_default())
}

/// Returns whether compaction is due. It is postponed while the database has more than a few frames, so that a restart
/// during an exam is not delayed. That exam's frames reuse the freed space anyway.
fn is_due(store: &Durable) -> Result<bool, StateDiskError> {
    let (freed, mut frame_bytes) = (freed_bytes(store)?, 0);
    if freed * FREED_DIVISOR <= store.bytes_on_disk() {
        return Ok(false);
    }
    for stored in store.prefix(&[FRAME]) {
        frame_bytes += stored?.1.len() as u64;
        if frame_bytes > freed / 100 {
            return Ok(false);
        }
    }
    Ok(true)
}

fn copy(from: &Durable, dir: &Path, settings: &store::Settings) -> anyhow::Result<()> {
    const FREE_BYTES_MIN: u64 = 256 << 20;
    let (to, mut batch) = (Durable::open(dir, settings)?, Batch::default());
    for stored in from.prefix(&[]) {
        let (key, value) = stored?;
        if key != FREED {
            batch.put(&key, &value);
        }
        if batch.bytes() >= BULK_BYTES {
            anyhow::ensure!(
                drives::free_bytes(dir)? > FREE_BYTES_MIN,
                "the disk has no room for a copy"
            );
            to.commit(std::mem::take(&mut batch))?;
        }
    }
    Ok(to.commit(batch)?)
}

fn rename(from: &Path, to: &Path) -> Result<(), StateDiskError> {
    fs::rename(from, to)
        .and_then(|()| whole_file::sync_parent(to))
        .map_err(|error| StateDiskError::Io(from.into(), error))
}

fn remove(dir: &Path) -> Result<(), StateDiskError> {
    match fs::remove_dir_all(dir) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(StateDiskError::Io(dir.into(), error)),
        _ => Ok(()),
    }
}
