//! The copies of other logs on this disk, each with its own directory and [`FrameLog`], and verified when the node
//! starts. A copy that fails verification is quarantined and copied again. No frame is confirmed before it is durable.
//! A log that retention has removed counts as stored to its end, and is never copied again.
//!
//! A node that is killed repeatedly leaves many small logs. So the copies of a peer's earlier logs are packed into
//! plain files ([`FrameLog::complete`]), and reopened in the rare case that more frames arrive.

mod error;

use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    sync::{Arc, Mutex, MutexGuard, PoisonError, RwLock, RwLockReadGuard},
    time::SystemTime,
};

use protocol::{
    frame::Frame,
    ids::{Incarnation, LogId, NodeId, Sequence},
    time::Instant,
    watermark::{Continuity, Watermark},
};
use store::{
    OpenError, StoreError,
    frames::{FrameLog, FrameReader, FrameStore, OpenOutcome, is_complete, open_complete, quarantine},
};
use tokio::sync::Notify;

use crate::log::OnFrame;

use super::{PeerWatermarks, Removed, RemovedError, Tombstone};

pub use error::CopyError;

/// The maximum number of copied logs, counting the peers' current and earlier ones. Further logs are refused until
/// retention removes some. Tests use a smaller limit.
pub const COPIES_MAX: usize = if cfg!(test) { 64 } else { 2048 };

/// The additional copies allowed beyond [`COPIES_MAX`] for logs that peers are currently writing, which must be copied
/// even if nothing can be removed.
const WRITTEN_MAX: usize = 16;

/// The page cache size of one copy. It is small because a copy is seldom read.
const CACHE_BYTES: u64 = 8 * 1024 * 1024;

/// The number of bytes of frames that are read at a time when a copy is replayed into the hook.
const VISIT_BYTES: usize = 1024 * 1024;

/// The handle to the copies of other logs on this disk. Clones share their state.
#[derive(Clone)]
pub struct Copies {
    shared: Arc<Shared>,
}

struct Shared {
    directory: PathBuf,
    settings: store::Settings,
    absorb: OnFrame,
    logs: RwLock<BTreeMap<LogId, Arc<Copy>>>,
    removed: Removed,
    peer_watermarks: PeerWatermarks,
    /// Notified when a log is refused because of the limit on copies.
    room_wanted: Notify,
    /// Held while a copy is created, reopened or removed, so that two streams do not create the same directory.
    creating: Mutex<()>,
}

struct Copy {
    writer: Mutex<Writer>,
    reader: FrameReader,
}

enum Writer {
    /// The store is open for appending.
    Open(FrameLog),
    /// The copy is packed into a plain file, and is reopened if more frames arrive.
    Complete,
    /// This handle is obsolete: retention has removed the copy, or it was packed or reopened under a new handle.
    Gone,
}

impl Copies {
    /// Opens and verifies every copy below `directory`, and replays its frames into `absorb`. It blocks on the disk, so
    /// call it at start-up. `now` goes into the names of quarantined directories. Logs in `removed` are never copied
    /// again.
    pub fn open(
        directory: &Path,
        settings: &store::Settings,
        absorb: OnFrame,
        now: Instant,
        removed: Removed,
    ) -> Result<Self, CopyError> {
        let failed = |source| CopyError::File {
            path: directory.to_owned(),
            source,
        };
        fs::create_dir_all(directory).map_err(failed)?;
        let settings = settings.clone().with_cache_bytes(CACHE_BYTES);
        let mut found = Vec::new();
        for entry in fs::read_dir(directory).map_err(failed)? {
            let path = entry.map_err(failed)?.path();
            let id = path.file_name().and_then(|name| log_id(name.to_str()?));
            found.extend(id.map(|id| (id, written_at(&path), path)));
        }
        // Keep each node's most recently written log open, because it is probably the one that continues.
        found.sort_by_key(|(id, written, _)| (id.node, std::cmp::Reverse(*written)));
        let (mut logs, mut before) = (BTreeMap::new(), None);
        for (id, _, path) in found {
            let goes_on = before.replace(id.node) != Some(id.node);
            if let Some(copy) = open_copy(&path, id, &settings, (&absorb, goes_on), now) {
                logs.insert(id, Arc::new(copy));
            }
        }
        let (directory, creating) = (directory.to_owned(), Mutex::new(()));
        Ok(Self {
            shared: Arc::new(Shared {
                directory,
                settings,
                absorb,
                logs: RwLock::new(logs),
                removed,
                peer_watermarks: PeerWatermarks::default(),
                room_wanted: Notify::new(),
                creating,
            }),
        })
    }

    /// Appends `frame` to its log's copy durably, then passes it to the hook, and returns the copy's head. A frame that
    /// is already stored changes nothing. Blocks on the disk.
    pub fn receive(&self, frame: &Frame) -> Result<Watermark, CopyError> {
        if let Some(gone) = self.shared.removed.get(&frame.log()) {
            return after_removal(&gone, frame);
        }
        let copy = self.copy_of(frame.log())?;
        let mut writer = copy.writer();
        if matches!(*writer, Writer::Gone) {
            drop(writer);
            // The handle has just become obsolete. Retry to find the tombstone or the new handle.
            return self.receive(frame);
        }
        match copy.reader.head().continuity(frame) {
            Continuity::Held => return Ok(copy.reader.head()),
            Continuity::Next => {}
            Continuity::Gap { .. } => {
                return Err(CopyError::Gap {
                    log: frame.log(),
                    first: frame.first(),
                });
            }
            Continuity::Fork => {
                return Err(CopyError::Fork {
                    log: frame.log(),
                    first: frame.first(),
                });
            }
        }
        let Writer::Open(log) = &mut *writer else {
            drop(writer);
            self.open_again(frame.log())?;
            return self.receive(frame);
        };
        log.append(frame)?;
        (self.shared.absorb)(frame);
        Ok(log.head())
    }

    /// Reopens a copy that was packed into a plain file, because more frames have arrived.
    fn open_again(&self, id: LogId) -> Result<(), CopyError> {
        let _creating = self.creating();
        let Some(copy) = self.read().get(&id).cloned() else {
            return Ok(());
        };
        let mut writer = copy.writer();
        if !matches!(*writer, Writer::Complete) {
            return Ok(());
        }
        let path = self.shared.directory.join(id.to_string());
        let opened = FrameLog::open(&path, Some(id), &self.shared.settings, &mut |_| {}, &mut |_| {});
        let failed = |source| CopyError::Open { log: id, source };
        let log = match opened.map_err(failed)? {
            OpenOutcome::Opened { log, .. } => log,
            OpenOutcome::Doubt { reason: doubt } => {
                return Err(failed(OpenError::Doubt { dir: path, doubt }));
            }
        };
        *writer = Writer::Gone;
        self.put(id, Copy::new(log));
        Ok(())
    }

    /// Called when a node's log `coming` is first copied. Packs that node's other open copies into plain files, except
    /// the log that it is currently writing.
    fn complete_others(&self, coming: LogId) {
        let written = self.shared.peer_watermarks.written_by(coming.node);
        let earlier: Vec<_> = {
            let copies = self.read();
            let is_earlier = |id: &LogId| id.node == coming.node && *id != coming && Some(*id) != written;
            let of_node = copies.iter().filter(|(id, _)| is_earlier(id));
            of_node.map(|(id, copy)| (*id, Arc::clone(copy))).collect()
        };
        for (id, copy) in earlier {
            let mut writer = copy.writer();
            if !matches!(*writer, Writer::Open(_)) {
                continue;
            }
            if let Writer::Open(log) = std::mem::replace(&mut *writer, Writer::Gone) {
                self.put(id, Copy::complete(log.complete()));
            }
        }
    }

    fn put(&self, id: LogId, copy: Copy) {
        let mut logs = self.shared.logs.write().unwrap_or_else(PoisonError::into_inner);
        logs.insert(id, Arc::new(copy));
    }

    /// Returns the head of the copy of `log`, or its head when retention removed it. It is the zero watermark for an
    /// unknown log.
    pub fn watermark(&self, log: &LogId) -> Watermark {
        let gone = || self.shared.removed.get(log).map(|gone| gone.head);
        let copied = self.reader(log).map(|reader| reader.head());
        copied.or_else(gone).unwrap_or_default()
    }

    pub fn count(&self) -> usize {
        self.read().len()
    }

    pub fn removed(&self) -> &Removed {
        &self.shared.removed
    }

    pub fn peer_watermarks(&self) -> &PeerWatermarks {
        &self.shared.peer_watermarks
    }

    /// Waits until a log is refused because of the limit on copies.
    pub(crate) async fn room_wanted(&self) {
        self.shared.room_wanted.notified().await;
    }

    /// Closes the copy of a log that is being removed, if there is one. `note` writes the tombstone under the copy's
    /// lock, so no later frame is confirmed. Returns `false` and changes nothing if the copy extends beyond `head`.
    pub(super) fn end(
        &self,
        log: &LogId,
        head: Watermark,
        note: impl FnOnce() -> Result<(), RemovedError>,
    ) -> Result<bool, RemovedError> {
        let _creating = self.creating();
        let copy = self.read().get(log).cloned();
        let mut writer = copy.as_ref().map(|copy| copy.writer());
        if copy
            .as_ref()
            .is_some_and(|copy| copy.reader.head().sequence > head.sequence)
        {
            return Ok(false);
        }
        note()?;
        if let Some(writer) = writer.as_deref_mut() {
            *writer = Writer::Gone;
        }
        self.shared
            .logs
            .write()
            .unwrap_or_else(PoisonError::into_inner)
            .remove(log);
        Ok(true)
    }

    /// Returns every copied log with its head.
    pub fn logs(&self) -> Vec<(LogId, Watermark)> {
        self.readers()
            .iter()
            .map(|reader| (reader.id(), reader.head()))
            .collect()
    }

    pub fn reader(&self, log: &LogId) -> Option<FrameReader> {
        self.read().get(log).map(|copy| copy.reader.clone())
    }

    pub fn readers(&self) -> Vec<FrameReader> {
        self.read().values().map(|copy| copy.reader.clone()).collect()
    }

    /// Returns the copies whose files somebody else has displaced. The node also deletes files when it packs, reopens or
    /// removes a copy, but it then holds the writer's lock and leaves [`Writer::Gone`].
    pub(in crate::log) fn displaced(&self) -> Vec<FrameReader> {
        let copies: Vec<_> = self.read().values().cloned().collect();
        copies
            .iter()
            .filter(|copy| copy.reader.is_displaced() && !matches!(*copy.writer(), Writer::Gone))
            .map(|copy| copy.reader.clone())
            .collect()
    }

    fn read(&self) -> RwLockReadGuard<'_, BTreeMap<LogId, Arc<Copy>>> {
        self.shared.logs.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn creating(&self) -> MutexGuard<'_, ()> {
        self.shared
            .creating
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    fn copy_of(&self, log: LogId) -> Result<Arc<Copy>, CopyError> {
        let held = |id| self.read().get(id).cloned();
        if let Some(copy) = held(&log) {
            return Ok(copy);
        }
        let _creating = self.creating();
        if let Some(copy) = held(&log) {
            return Ok(copy);
        }
        if let Some(gone) = self.shared.removed.get(&log) {
            let head = gone.head.sequence;
            return Err(CopyError::Removed { log, head });
        }
        if self.count() >= self.copies_max_for(log) {
            self.shared.room_wanted.notify_one();
            return Err(CopyError::TooMany(log));
        }
        let path = self.shared.directory.join(log.to_string());
        let made = FrameLog::create(&path, log, &self.shared.settings);
        let made = made.map_err(|source| CopyError::Open { log, source })?;
        tracing::info!(%log, "a log is copied here from now on");
        self.put(log, Copy::new(made));
        self.complete_others(log);
        held(&log).ok_or(CopyError::TooMany(log))
    }

    /// Returns the limit on copies that applies to a new copy of `log`. A node that has [`COPIES_MAX`] copies and may
    /// delete none of them copies only the logs that its peers are still writing.
    fn copies_max_for(&self, log: LogId) -> usize {
        if self.shared.peer_watermarks.written_by(log.node) == Some(log) {
            COPIES_MAX + WRITTEN_MAX
        } else {
            COPIES_MAX
        }
    }
}

/// Handles a frame of a removed log: it is confirmed if it ends at or before the tombstone's head, and refused
/// otherwise.
fn after_removal(gone: &Tombstone, frame: &Frame) -> Result<Watermark, CopyError> {
    if frame.last() <= gone.head.sequence {
        return Ok(gone.head);
    }
    Err(CopyError::Removed {
        log: gone.log,
        head: gone.head.sequence,
    })
}

impl std::fmt::Debug for Copies {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_list().entries(self.logs()).finish()
    }
}

impl Copy {
    fn new(log: FrameLog) -> Self {
        Self {
            reader: log.reader(),
            writer: Mutex::new(Writer::Open(log)),
        }
    }

    fn complete(reader: FrameReader) -> Self {
        Self {
            reader,
            writer: Mutex::new(Writer::Complete),
        }
    }

    fn writer(&self) -> MutexGuard<'_, Writer> {
        self.writer.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Returns the modification time of a copy's head file.
fn written_at(path: &Path) -> Option<SystemTime> {
    fs::metadata(path.join("head"))
        .and_then(|head| head.modified())
        .ok()
}

/// Opens and verifies one copy, and replays it into `absorb`. If `goes_on` is true, it stays open for appending;
/// otherwise it is packed. Returns `None`, and logs the reason, if the copy cannot be used.
fn open_copy(
    path: &Path,
    id: LogId,
    settings: &store::Settings,
    (absorb, goes_on): (&OnFrame, bool),
    now: Instant,
) -> Option<Copy> {
    let opened = if is_complete(path) && !goes_on {
        open_complete(path, Some(id), &mut |_| {}).map(|opened| opened.map(Copy::complete))
    } else {
        FrameLog::open(path, Some(id), settings, &mut |_| {}, &mut |_| {}).map(|outcome| match outcome {
            OpenOutcome::Opened { log, .. } if goes_on => Ok(Copy::new(log)),
            OpenOutcome::Opened { log, .. } => Ok(Copy::complete(log.complete())),
            OpenOutcome::Doubt { reason } => Err(reason),
        })
    };
    match opened {
        Ok(Ok(copy)) => {
            if let Err(error) = show(&copy.reader, absorb) {
                tracing::error!(log = %id, %error, "a copy cannot be read; its attempts are not served from here");
                return None;
            }
            tracing::info!(log = %id, head = copy.reader.head().sequence.0, "a copy was opened");
            Some(copy)
        }
        Ok(Err(reason)) => {
            tracing::error!(log = %id, %reason, "a copy is not to be trusted; it is copied anew from its node");
            if let Err(error) = quarantine(path, &reason, now) {
                tracing::error!(log = %id, %error, "the copy cannot be put into quarantine; move it away by hand");
            }
            None
        }
        Err(error) => {
            tracing::error!(log = %id, %error, "a copy cannot be opened; it is not used until the next start");
            None
        }
    }
}

/// Passes all frames of a copy to `absorb`. Call it only after verification, because `absorb` cannot be undone.
fn show(reader: &FrameReader, absorb: &OnFrame) -> Result<(), StoreError> {
    let mut from = Sequence(1);
    loop {
        let frames = reader.read(from, VISIT_BYTES)?;
        let Some(last) = frames.last().map(Frame::last) else {
            return Ok(());
        };
        for frame in &frames {
            absorb(frame);
        }
        from = last.next();
    }
}

/// Parses a directory's name as a `LogId` in its display format. The names of quarantined directories do not parse.
fn log_id(name: &str) -> Option<LogId> {
    let (node, incarnation) = name.split_once('-')?;
    let id = LogId {
        node: NodeId(node.parse().ok()?),
        incarnation: Incarnation(u64::from_str_radix(incarnation, 16).ok()?),
    };
    (id.to_string() == name).then_some(id)
}

#[cfg(test)]
mod tests;
