//! A sled tree whose rows are on disk when [`Durable::commit`] returns. The frame logs and the coordinator's state
//! machine use it. It must never acknowledge data that was not fsynced, and never retry after a failure.
//!
//! sled's `flush()` alone is not durable on Linux: it ends in `sync_file_range`, which neither flushes the disk's cache
//! nor persists the file's length. So each commit is one `insert` or `apply_batch`, then `flush()`, then `fdatasync` on
//! our own handle to sled's file. Concurrent flushes hang sled, so a mutex serialises commits.

mod batch;
mod checkpoint;
mod deleted;
pub(crate) mod opening;
mod rows;
#[cfg(test)]
mod tests;

use std::{
    fs::File,
    io,
    panic::{AssertUnwindSafe, catch_unwind},
    path::{Path, PathBuf},
    sync::{Arc, Mutex, OnceLock, PoisonError},
};

use bytes::Bytes;

pub use batch::{BATCH_BYTES_MAX, Batch, KEY_BYTES_MAX, VALUE_BYTES_MAX};
pub use checkpoint::Checkpoint;
pub use rows::Rows;

pub(crate) use self::opening::{LOCK_ATTEMPTS, LOCK_PAUSE};
use crate::{OpenError, Settings, StoreError, SyncMode};

/// [`Durable::copy_out`] makes one extra cache access per this many bytes of a value. With it, a scan of 800 MB uses 94
/// MB of memory instead of 770 MB, and is no slower.
const BYTES_PER_ACCESS: usize = 1024;

/// An open store. Clones share it: any may read, commits are serialised. The directory stays locked until the last clone
/// (and the last [`Rows`]) is gone.
#[derive(Clone)]
pub struct Durable(Arc<Inner>);

struct Inner {
    dir: PathBuf,
    tree: sled::Db,
    file: File,
    /// The contents of sled's own `conf` file, kept so that it can be restored if it is deleted.
    settings: Vec<u8>,
    sync: SyncMode,
    committing: Mutex<()>,
    failure: OnceLock<String>,
}

impl std::fmt::Debug for Durable {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Durable({})", self.0.dir.display())
    }
}

impl Durable {
    /// Opens or creates a store. Damage that sled detects is reported as [`OpenError::Doubt`]. The caller must detect
    /// rows that are missing without sled noticing. Blocks, up to the timeout in `settings` plus time for sled's
    /// recovery.
    pub fn open(dir: &Path, settings: &Settings) -> Result<Self, OpenError> {
        opening::open(dir, settings)
    }

    /// Returns whether `dir` has a store, without opening it.
    pub fn exists(dir: &Path) -> bool {
        dir.join(deleted::DATABASE_FILE).exists()
    }

    fn new(dir: PathBuf, tree: sled::Db, (file, settings): (File, Vec<u8>), sync: SyncMode) -> Self {
        Self(Arc::new(Inner {
            dir,
            tree,
            file,
            settings,
            sync,
            committing: Mutex::new(()),
            failure: OnceLock::new(),
        }))
    }

    pub fn dir(&self) -> &Path {
        &self.0.dir
    }

    pub fn get(&self, key: &[u8]) -> Result<Option<Bytes>, StoreError> {
        self.guarded(|| {
            let value = self.0.tree.get(key)?;
            value.map(|value| self.copy_out(key, &value)).transpose()
        })
    }

    /// Copies a value that was read, and accesses its key repeatedly so that sled's cache evicts in proportion to the
    /// value's size. Each of the cache's 256 shards evicts only at every 64th access, and a scan accesses a leaf once.
    /// Without the extra accesses, 16,384 leaves would stay in memory, which for frames is 5 GB.
    fn copy_out(&self, key: &[u8], value: &[u8]) -> Result<Bytes, sled::Error> {
        for _ in 0..value.len() / BYTES_PER_ACCESS {
            self.0.tree.contains_key(key)?;
        }
        Ok(Bytes::copy_from_slice(value))
    }

    /// Iterates over the rows whose keys begin with `prefix`, in key order. This is not a snapshot: it may see
    /// concurrent commits.
    pub fn prefix(&self, prefix: &[u8]) -> Rows {
        Rows::new(self.clone(), self.0.tree.scan_prefix(prefix))
    }

    /// Iterates over the rows from the key `from` on (inclusive), in key order. This is not a snapshot.
    pub fn range_from(&self, from: &[u8]) -> Rows {
        Rows::new(self.clone(), self.0.tree.range(from..))
    }

    /// Iterates over the rows up to the key `to` (inclusive). Read it from the back to find the row at or before a key.
    pub fn range_to(&self, to: &[u8]) -> Rows {
        Rows::new(self.clone(), self.0.tree.range(..=to))
    }

    /// Writes the batch atomically, and blocks until it is on disk. After [`StoreError::Failed`] the store accepts
    /// nothing more. After any other error, nothing was written.
    pub fn commit(&self, batch: Batch) -> Result<(), StoreError> {
        if let Some((key_bytes, value_bytes)) = batch.too_large {
            return Err(StoreError::TooLarge {
                key_bytes,
                value_bytes,
            });
        }
        if batch.bytes > BATCH_BYTES_MAX {
            return Err(StoreError::BatchTooLarge(batch.bytes));
        }
        let _one = self.0.committing.lock().unwrap_or_else(PoisonError::into_inner);
        self.guarded(|| {
            batch.apply(&self.0.tree)?;
            self.0.tree.flush()?;
            match self.0.sync {
                SyncMode::Durable => self.0.file.sync_data()?,
                SyncMode::Unsafe => {}
            }
            if self.is_deleted() {
                return Err(io::Error::other("its files were deleted").into());
            }
            Ok(())
        })
    }

    /// Returns the size of sled's database file.
    pub fn bytes_on_disk(&self) -> u64 {
        self.0.file.metadata().map_or(0, |file| file.len())
    }

    /// Runs an operation on sled. If it fails or panics, the store is poisoned permanently.
    fn guarded<T>(&self, run: impl FnOnce() -> Result<T, sled::Error>) -> Result<T, StoreError> {
        self.check()?;
        let why = match catch_unwind(AssertUnwindSafe(run)) {
            Ok(Ok(value)) => return Ok(value),
            Ok(Err(error)) => error.to_string(),
            Err(panic) => opening::panic_text(&*panic),
        };
        Err(self.fail(why))
    }

    fn check(&self) -> Result<(), StoreError> {
        match self.0.failure.get() {
            None => Ok(()),
            Some(why) => Err(StoreError::Failed {
                dir: self.0.dir.clone(),
                why: why.clone(),
            }),
        }
    }

    /// Poisons the store, so that every later call returns the first failure.
    pub(crate) fn fail(&self, why: String) -> StoreError {
        let why = self.0.failure.get_or_init(|| why).clone();
        tracing::error!(dir = %self.0.dir.display(), why, "the store has failed and takes nothing more");
        StoreError::Failed {
            dir: self.0.dir.clone(),
            why,
        }
    }
}
