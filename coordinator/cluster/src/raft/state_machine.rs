//! Implements openraft's state machine over the in-memory state and its store. Entries are applied in order, first in
//! memory. They are acknowledged once their frames are on the disk, and after them their rows with the last applied
//! entry. A restart reads the rows and folds the frames again, except the frames of exams that are over
//! ([`eviction`]).

mod eviction;
mod page_source;
mod prefetch;
mod row_upkeep;
mod snapshots;

use std::{
    collections::{BTreeMap, VecDeque},
    fmt::Display,
    io,
    path::Path,
    sync::atomic::{AtomicU64, Ordering},
    sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError, RwLock},
};

use daemon::CancellationToken;
use futures::{Stream, TryStreamExt};
use openraft::{
    EntryPayload, OptionalSend, RaftSnapshotBuilder,
    storage::{EntryResponder, RaftStateMachine},
};
use protocol::{
    frame::Frame,
    ids::{LogId, Sequence, SittingId},
};
use state::{Alarm, State};
use store::disk::Disk;
use tokio::sync::watch;

pub use self::eviction::{LoadedScores, LoadedSitting};
use self::page_source::{Failure, page_source};
pub(super) use self::{eviction::EvictionPolicy, snapshots::OpenSnapshot};
use super::{
    restore::{fold_frames, read_rows},
    salvage::{Rewind, Salvage},
    snapshot::Spool,
    types::{Applied, Entry, EntryId, Membership, Snapshot, SnapshotMeta, TypeConfig},
};
use crate::raft::state_disk::{COMMIT_BYTES, JOURNAL_LEVEL, Manifest, StateDisk, StateDiskError};

/// The maximum number of recent alarms kept in memory, as raised while this process applied entries. `State` stores its
/// own alarms separately.
const ALARMS_MAX: usize = 256;

/// The free disk space that a write waits for: one commit of [`COMMIT_BYTES`], plus the space that sled allocates at a
/// time.
const ROOM_BYTES: u64 = 32 << 20;

/// The Raft state machine. Clones share it.
#[derive(Clone)]
pub(super) struct Machine {
    core: Arc<Core>,
}

struct Core {
    state_disk: StateDisk,
    /// Locked for a whole change, in memory and on the disk, so that a snapshot never includes anything that is not on
    /// the disk yet.
    manifest: Mutex<Manifest>,
    state: RwLock<State>,
    applied: watch::Sender<u64>,
    /// The counter behind `Centre::version`. It is incremented only under the state's write lock.
    version: AtomicU64,
    alarms: Mutex<VecDeque<Alarm>>,
    /// The manifest of the snapshot that openraft regards as the latest.
    snapshot: Mutex<Option<Manifest>>,
    disk: OnceLock<Disk>,
    failure: Failure,
    eviction_policy: EvictionPolicy,
    /// The pinned sittings, each with its number of readers. They are not evicted.
    wanted: Mutex<BTreeMap<SittingId, usize>>,
    /// Held while a sitting is loaded, while sittings are evicted, and while the state is replaced. Lock it before
    /// `manifest`.
    eviction_lock: Mutex<()>,
    /// The logs that were [rewound](super::salvage) in memory when the store was opened.
    rewinds: Vec<Rewind>,
}

impl Machine {
    /// Opens the store in `dir`, and rebuilds the state from its rows and frames. Call
    /// [`StateDisk::resume_journal`] before frames are added to an existing store. Blocks.
    pub(super) fn open(
        dir: &Path,
        settings: &store::Settings,
        eviction_policy: EvictionPolicy,
        salvage: Salvage<'_>,
    ) -> Result<Self, StateDiskError> {
        let (state_disk, manifest) = StateDisk::open(dir, settings)?;
        let failure = Failure::default();
        let source = page_source(&state_disk, &manifest, &failure);
        let (mut state, mut rewinds) = (read_rows(&state_disk, &manifest, &source)?, Vec::new());
        state_disk.settle(&state.watermarks().collect())?;
        match fold_frames(&state_disk, &mut state, eviction_policy.before()) {
            Err(StateDiskError::Archive(path)) => {
                let salvaged = salvage.run(&state_disk, &mut state);
                rewinds = salvaged.map_err(|error| StateDiskError::Io(path, io::Error::other(error)))?;
                fold_frames(&state_disk, &mut state, eviction_policy.before())?;
            }
            folded => folded?,
        }
        let (applied, _) = watch::channel(manifest.applied.map_or(0, |entry| entry.index));
        Ok(Self {
            core: Arc::new(Core {
                state_disk,
                manifest: Mutex::new(manifest),
                state: RwLock::new(state),
                applied,
                version: AtomicU64::new(0),
                alarms: Mutex::default(),
                snapshot: Mutex::default(),
                disk: OnceLock::new(),
                failure,
                eviction_policy,
                wanted: Mutex::default(),
                eviction_lock: Mutex::default(),
                rewinds,
            }),
        })
    }

    /// Stores the rewinds that [`Self::open`] has made in memory, and returns the logs whose watermarks they lower. Call
    /// it once, before [`StateDisk::resume_journal`]. Blocks.
    pub(super) fn store_rewinds(&self) -> Result<Vec<LogId>, StateDiskError> {
        let (disk, mut rewound) = (self.state_disk(), Vec::new());
        for Rewind { log, to, rows } in &self.core.rewinds {
            disk.drop_frames_after(*log, *to)
                .map_err(|error| StateDiskError::Io(disk.archive.dir().into(), io::Error::other(error)))?;
            if !rows.is_empty() {
                disk.write(&mut self.manifest(), rows, &[])?;
                rewound.push(*log);
            }
        }
        Ok(rewound)
    }

    /// Makes each later write wait for free space on `disk`, because a failed write would stop the state machine.
    pub(super) fn wait_for(&self, disk: Disk) {
        // This cannot fail, because it is called only once, after opening.
        let _ = self.core.disk.set(disk);
    }

    /// Returns a token that is cancelled when the state machine fails. No entries are applied after that.
    pub(super) fn failed(&self) -> CancellationToken {
        self.core.failure.token.clone()
    }

    /// Returns why Raft has stopped: the state machine's own failure if there was one, and otherwise `fatal`. openraft
    /// may report only a consequence, such as a closed channel, but the root cause decides whether the coordinator
    /// restarts by itself.
    pub(super) fn cause_of(&self, fatal: &dyn Display) -> String {
        self.core
            .failure
            .cause
            .get()
            .cloned()
            .unwrap_or_else(|| fatal.to_string())
    }

    pub(super) fn has_room(&self) -> Result<(), StateDiskError> {
        let disk = self.core.disk.get();
        if disk.is_none_or(|disk| disk.wait_for(ROOM_BYTES)) {
            Ok(())
        } else {
            Err(StateDiskError::Full)
        }
    }

    /// Returns the last entry that is applied and on the disk.
    pub(super) fn last_applied(&self) -> Option<EntryId> {
        self.manifest().applied
    }

    /// Returns the index of the last applied entry, and the checksum of all rows at that point.
    pub(super) fn position(&self) -> Result<(u64, super::checksum::Checksum), StateDiskError> {
        let manifest = self.manifest();
        if self.failed().is_cancelled() {
            return Err(StateDiskError::Stopped);
        }
        Ok((manifest.applied.map_or(0, |entry| entry.index), manifest.checksum))
    }

    pub(super) fn read<T>(&self, read: impl FnOnce(&State) -> T) -> T {
        read(&self.core.state.read().unwrap_or_else(PoisonError::into_inner))
    }

    pub(super) fn version(&self) -> u64 {
        self.core.version.load(Ordering::SeqCst)
    }

    pub(super) fn applied(&self) -> watch::Receiver<u64> {
        self.core.applied.subscribe()
    }

    pub(super) fn alarms(&self) -> Vec<Alarm> {
        lock(&self.core.alarms).iter().cloned().collect()
    }

    pub(super) fn state_disk(&self) -> &StateDisk {
        &self.core.state_disk
    }

    /// Returns a log's frames from `from` up to its watermark, limited to about `max_bytes`.
    pub(super) fn frames(
        &self,
        log: LogId,
        from: Sequence,
        max_bytes: usize,
    ) -> Result<Vec<Frame>, StateDiskError> {
        let held = self.read(|state| state.watermark(&log).sequence);
        let after = Sequence(from.0.saturating_sub(1));
        self.core.state_disk.some_frames(log, (after, held), max_bytes)
    }

    pub(super) fn manifest(&self) -> MutexGuard<'_, Manifest> {
        lock(&self.core.manifest)
    }

    /// Applies entries; blocks until they are on the disk.
    pub(super) fn apply_entries(&self, entries: Vec<Entry>) -> Result<Vec<Applied>, StateDiskError> {
        let mut manifest = self.manifest();
        // Raise the failure before unlocking the manifest, so that whoever locks it next knows that the in-memory state
        // is ahead of the disk.
        self.apply_to(&mut manifest, entries)
            .inspect_err(|error| self.core.failure.raise(error))
    }

    fn apply_to(&self, manifest: &mut Manifest, entries: Vec<Entry>) -> Result<Vec<Applied>, StateDiskError> {
        let mut answers = Vec::with_capacity(entries.len());
        let mut pending = Pending::default();
        for entry in entries {
            manifest.applied = Some(entry.log_id);
            let answer = match entry.payload {
                EntryPayload::Blank => None,
                EntryPayload::Membership(membership) => {
                    manifest.membership = Membership::new(Some(entry.log_id), membership);
                    None
                }
                EntryPayload::Normal(stamped) => {
                    self.prefetch(manifest, &stamped.command)?;
                    let mut state = self.core.state.write().unwrap_or_else(PoisonError::into_inner);
                    let effects = state.apply(&stamped);
                    let is_routine = matches!(
                        stamped.command,
                        state::Command::Frames { .. }
                            | state::Command::NoteHead(_)
                            | state::Command::Subject(state::SubjectCommand::Access(_))
                    );
                    if !is_routine || !effects.alarms.is_empty() {
                        self.core.version.fetch_add(1, Ordering::SeqCst);
                    }
                    drop(state);
                    self.raise(effects.alarms);
                    pending.take(effects.rows, effects.frames);
                    Some(effects.outcome)
                }
            };
            answers.push(Applied(answer));
            if pending.bytes >= COMMIT_BYTES {
                self.commit(manifest, &mut pending)?;
            }
        }
        self.commit(manifest, &mut pending)?;
        Ok(answers)
    }

    fn commit(&self, manifest: &mut Manifest, pending: &mut Pending) -> Result<(), StateDiskError> {
        self.has_room()?;
        if self.read(State::level) >= JOURNAL_LEVEL {
            self.core.state_disk.begin_journalling();
        }
        self.core
            .state_disk
            .write(manifest, &pending.rows, &pending.frames)?;
        *pending = Pending::default();
        self.core
            .applied
            .send_replace(manifest.applied.map_or(0, |entry| entry.index));
        Ok(())
    }

    /// Runs a change on a blocking thread. If it fails, so does the state machine.
    async fn change<T: Send + 'static>(
        &self,
        change: impl FnOnce(&Self) -> Result<T, StateDiskError> + Send + 'static,
    ) -> io::Result<T> {
        let machine = self.clone();
        let changed = daemon::blocking::spawn(move || change(&machine)).await;
        let failed = |error: &dyn Display| {
            self.core.failure.raise(error);
            io::Error::other(error.to_string())
        };
        changed
            .map_err(|error| failed(&error))?
            .map_err(|error| failed(&error))
    }

    fn raise(&self, alarms: Vec<Alarm>) {
        let mut kept = lock(&self.core.alarms);
        for alarm in alarms {
            tracing::error!(kind = ?alarm.kind, log = %alarm.log, detail = alarm.detail, "alarm");
            if kept.len() >= ALARMS_MAX {
                kept.pop_front();
            }
            kept.push_back(alarm);
        }
    }
}

/// Changes that are applied in memory and not yet on the disk.
#[derive(Default)]
struct Pending {
    rows: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    frames: Vec<Frame>,
    bytes: usize,
}

impl Pending {
    fn take(&mut self, rows: Vec<state::Row>, frames: Vec<Frame>) {
        for (key, value) in rows {
            self.bytes += key.len() + value.as_ref().map_or(0, Vec::len);
            self.rows.insert(key, value);
        }
        self.bytes += frames.iter().map(|frame| frame.bytes().len()).sum::<usize>();
        self.frames.extend(frames);
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl RaftSnapshotBuilder<TypeConfig> for Machine {
    type SnapshotData = Spool;

    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        let machine = self.clone();
        let made = daemon::blocking::spawn(move || machine.mark_snapshot()).await;
        made.map_err(io::Error::other)
    }
}

impl RaftStateMachine<TypeConfig> for Machine {
    type SnapshotData = Spool;
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> io::Result<(Option<EntryId>, Membership)> {
        let manifest = self.manifest();
        Ok((manifest.applied, manifest.membership.clone()))
    }

    async fn apply<S>(&mut self, entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<TypeConfig>>> + Unpin + OptionalSend,
    {
        let (entries, responders): (Vec<_>, Vec<_>) = entries.try_collect().await?;
        // No proposer is answered before all entries are on the disk.
        let answers = self.change(|machine| machine.apply_entries(entries)).await?;
        for (responder, answer) in responders.into_iter().zip(answers) {
            if let Some(responder) = responder {
                responder.send(answer);
            }
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn install_snapshot(&mut self, meta: &SnapshotMeta, snapshot: Spool) -> io::Result<()> {
        let meta = meta.clone();
        self.change(move |machine| machine.install(&meta, snapshot)).await
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
        Ok(lock(&self.core.snapshot).as_ref().map(snapshots::without_rows))
    }
}
