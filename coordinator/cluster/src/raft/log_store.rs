//! Implements openraft's log storage on top of [`Wal`]. Writes run on blocking threads, and are acknowledged only once
//! they are on the disk. openraft issues one write at a time.
//!
//! A purge waits until the state machine has the purged entries on its disk. Otherwise a crash while a snapshot is
//! installed could leave neither the entries nor the state.

use std::{
    fmt::Debug,
    io,
    ops::RangeBounds,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use openraft::{
    LogState, OptionalSend, RaftLogReader,
    storage::{IOFlushed, RaftLogStorage},
};

use daemon::CancellationToken;
use store::disk::Disk;
use tokio::{sync::watch, time::Instant};

use super::{
    entry_cache::EntryCache,
    types::{Entry, EntryId, TypeConfig, Vote},
    wal::{READ_BYTES_MAX, Wal, WalError},
};

/// The free disk space that a write waits for. It is more than openraft writes at once.
const ROOM_BYTES: u64 = 24 << 20;

/// A write that takes longer than this means that the disk hangs.
const WRITE_TIME_MAX: Duration = Duration::from_secs(10);

/// The Raft log. Clones share it.
#[derive(Debug, Clone)]
pub(super) struct LogStore {
    wal: Arc<Mutex<Wal>>,
    cache: Arc<Mutex<EntryCache>>,
    applied: Option<(watch::Receiver<u64>, CancellationToken)>,
    disk: Option<Disk>,
    /// When the write that is under way began.
    writing_since: watch::Sender<Option<Instant>>,
}

impl LogStore {
    pub(super) fn new(wal: Wal) -> Self {
        Self {
            wal: Arc::new(Mutex::new(wal)),
            cache: Arc::default(),
            applied: None,
            disk: None,
            writing_since: watch::Sender::new(None),
        }
    }

    /// Makes each purge wait until `applied` has reached the purged index. Cancelling `failed` signals that it never
    /// will, and fails the purge.
    pub(super) fn purging_after(self, applied: watch::Receiver<u64>, failed: CancellationToken) -> Self {
        Self {
            applied: Some((applied, failed)),
            ..self
        }
    }

    /// Makes each write wait for free space on `disk`, because a failed write would leave the log unusable.
    pub(super) fn waiting_for(self, disk: Disk) -> Self {
        Self {
            disk: Some(disk),
            ..self
        }
    }

    /// Returns whether a write has taken too long by `now`. It does not wait for the log's lock, which that write holds.
    pub(super) fn hangs(&self, now: Instant) -> bool {
        let since = *self.writing_since.borrow();
        since.is_some_and(|since| now.duration_since(since) > WRITE_TIME_MAX)
    }

    pub(super) fn is_displaced(&self) -> bool {
        self.lock().is_displaced()
    }

    /// Rewrites displaced files. The log must be reopened before it can be written again.
    pub(super) fn put_back(&self) -> io::Result<()> {
        self.lock().put_back()
    }

    /// Raises the stored vote to the term of the `applied` entry if it is older, as it is after the log was deleted. A
    /// single coordinator would otherwise lead in an earlier term, and never commit. Blocks.
    pub(super) fn raise_vote_to(&self, applied: EntryId) -> Result<(), WalError> {
        let mut wal = self.lock();
        if wal.vote().is_none_or(|vote| vote.leader_id < applied.leader_id) {
            wal.save_vote(Vote {
                leader_id: applied.leader_id,
                committed: false,
            })?;
        }
        Ok(())
    }

    /// Returns the last purged entry. The state machine must have applied at least this far.
    pub(super) fn purged(&self) -> Option<EntryId> {
        self.lock().purged()
    }

    /// Returns the lowest index from `purged` on such that all later entries fit into `bytes_max`. Blocks.
    pub(super) fn reach_back(&self, purged: u64, bytes_max: u64) -> u64 {
        self.lock().reach_back(purged, u64::MAX, bytes_max)
    }

    /// Returns the index that must be applied so that at most `bytes_max` of committed entries are left to apply.
    pub(super) fn due_to_apply(&self, applied: u64, bytes_max: u64) -> u64 {
        let wal = self.lock();
        let committed = wal.committed().map_or(0, |entry| entry.index);
        wal.reach_back(applied, committed, bytes_max)
    }

    /// Reads entries from the segment files. The log is locked only to locate them, not during the read.
    pub(super) fn read_blocking(
        &self,
        range: impl RangeBounds<u64>,
        bytes_max: usize,
    ) -> Result<Vec<Entry>, WalError> {
        let found = self.lock().find(range, bytes_max);
        found.read()
    }

    fn lock(&self) -> MutexGuard<'_, Wal> {
        self.wal.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn cache(&self) -> MutexGuard<'_, EntryCache> {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Runs `write` on a blocking thread, once the disk has room.
    async fn write<T: Send + 'static>(
        &self,
        write: impl FnOnce(&mut Wal) -> Result<T, WalError> + Send + 'static,
    ) -> Result<T, WalError> {
        let store = self.clone();
        let write = move || {
            if store.disk.as_ref().is_some_and(|disk| !disk.wait_for(ROOM_BYTES)) {
                return Err(WalError::Failed("the disk is full".to_owned()));
            }
            write(&mut store.lock())
        };
        self.writing_since.send_replace(Some(Instant::now()));
        let written = daemon::blocking::spawn(write).await;
        self.writing_since.send_replace(None);
        written.unwrap_or_else(|error| Err(WalError::Failed(error.to_string())))
    }

    async fn read(
        &self,
        range: impl RangeBounds<u64> + Send + 'static,
        bytes_max: usize,
    ) -> io::Result<Vec<Entry>> {
        if let Some(entries) = self.cache().get(&range, bytes_max) {
            return Ok(entries);
        }
        let store = self.clone();
        // Use a blocking thread, because a write may hold the log's lock for as long as the disk takes.
        let reading = daemon::blocking::spawn(move || store.read_blocking(range, bytes_max));
        let read = reading
            .await
            .unwrap_or_else(|error| Err(WalError::Failed(error.to_string())));
        read.map_err(io::Error::other)
    }
}

impl RaftLogReader<TypeConfig> for LogStore {
    async fn try_get_log_entries<RB: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: RB,
    ) -> io::Result<Vec<Entry>> {
        let range = (range.start_bound().cloned(), range.end_bound().cloned());
        self.read(range, usize::MAX).await
    }

    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> io::Result<Vec<Entry>> {
        self.read(start..end, READ_BYTES_MAX).await
    }

    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        Ok(self.lock().vote())
    }
}

impl RaftLogStorage<TypeConfig> for LogStore {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<TypeConfig>> {
        let wal = self.lock();
        Ok(LogState {
            last_purged_log_id: wal.purged(),
            last_log_id: wal.last(),
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        let vote = *vote;
        let saved = self.write(move |wal| wal.save_vote(vote)).await;
        saved.map_err(io::Error::other)
    }

    async fn save_committed(&mut self, committed: Option<EntryId>) -> io::Result<()> {
        // This only writes a few bytes to the page cache, so it needs no blocking thread.
        let saved = self.lock().note_committed(committed);
        saved.map_err(io::Error::other)
    }

    async fn read_committed(&mut self) -> io::Result<Option<EntryId>> {
        Ok(self.lock().committed())
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<TypeConfig>) -> io::Result<()>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let entries: Vec<Entry> = entries.into_iter().collect();
        let cache = Arc::clone(&self.cache);
        let append = move |wal: &mut Wal| {
            let lengths = wal.append(&entries)?;
            // Cache the entries only after they are written, so that readers never see entries that the files lack.
            cache
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .put(entries, lengths);
            Ok(())
        };
        let written = self.write(append).await;
        let outcome = written.as_ref().copied();
        callback.io_completed(outcome.map_err(|error| io::Error::other(error.to_string())));
        written.map_err(io::Error::other)
    }

    async fn truncate_after(&mut self, kept: Option<EntryId>) -> io::Result<()> {
        let Some(from) = self.lock().first_after(kept) else {
            return Ok(());
        };
        self.cache().truncate(from.index);
        let truncated = self.write(move |wal| wal.truncate(from)).await;
        truncated.map_err(io::Error::other)
    }

    async fn purge(&mut self, upto: EntryId) -> io::Result<()> {
        if let Some((applied, failed)) = &mut self.applied {
            // Stop waiting if the state machine fails, because Raft cannot notice that failure while it is blocked
            // here.
            let applied = failed.run_until_cancelled(applied.wait_for(|at| *at >= upto.index));
            if applied.await.is_none_or(|applied| applied.is_err()) {
                return Err(io::Error::other(
                    "the state takes nothing more, so nothing more is purged",
                ));
            }
        }
        self.cache().purge(upto.index);
        let purged = self.write(move |wal| wal.purge(upto)).await;
        purged.map_err(io::Error::other)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_write_that_does_not_return_counts_as_a_hang_until_it_does() {
        let dir = tempfile::tempdir().unwrap();
        let store = LogStore::new(Wal::open(dir.path(), 1 << 20).unwrap());
        let (began, late) = (Instant::now(), || Instant::now() + WRITE_TIME_MAX * 2);
        let (end, ended) = std::sync::mpsc::sync_channel::<()>(0);
        let write = store.write(move |_| Ok(ended.recv()));
        let watch = async {
            assert!(!store.hangs(began) && store.hangs(late()));
            drop(end);
        };
        let (written, ()) = tokio::join!(biased; write, watch);
        assert!(written.is_ok() && !store.hangs(late()));
    }

    #[tokio::test]
    async fn nothing_is_purged_before_the_state_has_it() {
        let dir = tempfile::tempdir().unwrap();
        let (applied, seen) = watch::channel(4);
        let failed = CancellationToken::new();
        let mut store =
            LogStore::new(Wal::open(dir.path(), 1 << 20).unwrap()).purging_after(seen, failed.clone());
        let upto = crate::raft::types::entry_id(1, 1, 5);
        let early = tokio::time::timeout(Duration::from_millis(50), store.purge(upto)).await;
        assert!(early.is_err(), "it waits");
        assert_eq!(store.purged(), None);
        applied.send_replace(5);
        store.purge(upto).await.unwrap();
        assert_eq!(store.purged(), Some(upto));
        // If a snapshot cannot be installed, its entries are kept and Raft gets an error.
        failed.cancel();
        let next = crate::raft::types::entry_id(1, 1, 9);
        assert!(store.purge(next).await.is_err());
        assert_eq!(store.purged(), Some(upto));
    }
}
