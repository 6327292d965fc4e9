//! Salvages the frames in quarantined logs whose hashes are intact, so that an acknowledged answer is not lost with its
//! incarnation.
//!
//! At start-up, all of them are applied to the attempt table. A frame that continues its log is also stored in the
//! copies, from where it is shipped and replicated. Other frames, which follow a hole or conflict with the centre's
//! history, wait until the centre and the peers have supplied what they have. Their records are then appended to this
//! node's current log, if they came from one of its own logs.
//!
//! The quarantined directory is never changed. A marker file beside it records that the salvage is done.

use std::{
    fs, io,
    path::{Path, PathBuf},
    time::Duration,
};

use daemon::Tasks;
use link::StreamError;
use protocol::{
    frame::{EncodedRecord, Entry, Frame},
    ids::NodeId,
    wire::centre::{Down, Open, Refusal, Up},
};
use store::{frames::Salvage, whole_file};
use tokio::time::sleep;

use crate::{
    attempts::AttemptTable,
    disk_work::disk_work,
    log::{
        AppendError, Log,
        on_disk::{CopyError, LogsOnDisk},
    },
    storage::refetch::Refetch,
    uplink::Uplink,
};

/// The number of refetch rounds to wait before handling the remaining frames. The second round comes some seconds after
/// the first, which also gives the peers time to be asked.
const ROUNDS_BEFORE: u64 = 2;

/// The maximum number of one quarantine's frames that are sent to the centre as evidence. The centre keeps the same
/// number for each log.
const EVIDENCE_MAX: usize = 8;

/// How long the connection may make no progress while this node waits for the centre's reply.
const SILENCE_MAX: Duration = Duration::from_secs(5);

/// The delay before retrying an append when the log is busy or the disk is full.
const AGAIN: Duration = Duration::from_secs(1);

/// The name suffix of the marker file beside a quarantined log that has been salvaged.
const DONE: &str = ".salvaged";

/// A quarantined log with frames that may not be stored anywhere else yet.
pub struct Pending {
    directory: PathBuf,
    salvage: Salvage,
}

pub struct Deps {
    pub node: NodeId,
    /// The quarantines that [`collect`] found at start-up.
    pub pending: Vec<Pending>,
    /// This node's current log. It receives the records of frames that cannot be put back into their own log.
    pub log: Log,
    pub on_disk: LogsOnDisk,
    /// Signals when the centre's frames have been fetched.
    pub refetch: Refetch,
    /// The link over which conflicting frames go to the centre as evidence.
    pub uplink: Uplink,
}

/// The result of trying to put a salvaged frame back into its log.
enum FrameFate {
    /// The frame is stored unchanged in its log.
    Held,
    /// The frame could not be stored, usually because earlier frames are missing.
    Hole,
    /// Its log has a different frame at that position.
    Displaced,
}

/// Reads the unsalvaged quarantines below `directories`, stores the frames that continue their logs in the copies, and
/// applies all frames to `table`. It blocks on the disk, so call it at start-up. An unreadable quarantine is logged and
/// skipped.
pub fn collect(directories: &[PathBuf], on_disk: &LogsOnDisk, table: &AttemptTable) -> Vec<Pending> {
    let mut pending = Vec::new();
    for directory in directories.iter().flat_map(|parent| quarantines_in(parent)) {
        match Salvage::of(&directory) {
            Ok(salvage) => {
                tracing::warn!(quarantine = %directory.display(), frames = salvage.len(), "frames were found in a quarantined log");
                // Do not store the frames of a forked log yet, so that the other history can be fetched first.
                let is_disputed = directory.to_string_lossy().ends_with("other-history");
                for frame in salvage.frames() {
                    if !is_disputed {
                        let _ = place_of(&frame, on_disk);
                    }
                    table.absorb(&frame);
                }
                pending.push(Pending { directory, salvage });
            }
            Err(error) => {
                tracing::error!(quarantine = %directory.display(), %error, "a quarantined log cannot be looked through");
            }
        }
    }
    pending
}

/// Starts the task that finishes the salvage. For frames that cannot be put back into their own log, it appends their
/// records to this node's current log.
pub fn start(deps: Deps, tasks: &Tasks) {
    if deps.pending.is_empty() {
        return;
    }
    let shutdown = tasks.shutdown_token();
    tasks.spawn_brief("salvager", async move {
        let _ = shutdown.run_until_cancelled(salvage(deps)).await;
    });
}

async fn salvage(mut deps: Deps) {
    deps.refetch.rounds(ROUNDS_BEFORE).await;
    for pending in std::mem::take(&mut deps.pending) {
        match deps.settle(&pending).await {
            Ok(carried) => {
                tracing::warn!(quarantine = %pending.directory.display(), carried, "a quarantined log is salvaged");
                if let Err(error) = note_done(&pending.directory) {
                    tracing::warn!(%error, "a salvaged quarantine cannot be marked; it is looked through again at the next start");
                }
            }
            Err(error) => {
                tracing::error!(quarantine = %pending.directory.display(), %error, "salvaging stopped; it goes on at the next start");
            }
        }
    }
}

impl Deps {
    /// Puts each frame of a quarantined log back into its log. If that fails for a frame that this node wrote, its
    /// records are appended to the current log instead. Returns the number of records appended.
    async fn settle(&self, pending: &Pending) -> Result<usize, AppendError> {
        let (mut carried, mut shown) = (0, 0);
        for frame in pending.salvage.frames() {
            let (judged, on_disk) = (frame.clone(), self.on_disk.clone());
            let place = disk_work(move || place_of(&judged, &on_disk)).await;
            if matches!(place, FrameFate::Held) || frame.log().node != self.node {
                continue;
            }
            if matches!(place, FrameFate::Displaced) && shown < EVIDENCE_MAX {
                shown += 1;
                if let Err(error) = self.show(&frame).await {
                    tracing::warn!(?frame, %error, "the centre did not take a frame as evidence");
                }
            }
            carried += self.carry(&frame).await?;
        }
        Ok(carried)
    }

    /// Appends a frame's records to the current log, and returns how many. Merging records is idempotent, so it is
    /// harmless to repeat this after a crash.
    async fn carry(&self, frame: &Frame) -> Result<usize, AppendError> {
        let mut records = Vec::new();
        for (sequence, entry) in frame.records() {
            match entry {
                Entry::Known(record) => match EncodedRecord::new(&record) {
                    Ok(record) => records.push(record),
                    Err(error) => {
                        tracing::error!(log = %frame.log(), %sequence, %error, "a record was not carried over");
                    }
                },
                Entry::Unreadable(_) => {
                    tracing::error!(log = %frame.log(), %sequence, "a record of another version was not carried over; it stays in the quarantine");
                }
            }
        }
        let count = records.len();
        // Append in two halves, because a full frame's records may exceed the size limit of one append.
        let half = records.split_off(count / 2);
        for part in [records, half].into_iter().filter(|part| !part.is_empty()) {
            while let Err(error) = self.log.append(part.clone()).await {
                match error {
                    AppendError::Busy | AppendError::DiskFull { .. } => sleep(AGAIN).await,
                    error => return Err(error),
                }
            }
        }
        Ok(count)
    }

    /// Sends the centre a frame that conflicts with its history. The centre refuses it, keeps it for the auditor and
    /// raises an alarm.
    async fn show(&self, frame: &Frame) -> Result<(), StreamError> {
        let connection = self.uplink.connection().await;
        let (log, bytes) = (frame.log(), frame.bytes().clone());
        let shown = async {
            let mut stream = connection.open().await?;
            stream.send_message(&Open::Ship).await?;
            let frames = vec![bytes];
            stream.send_message(&Up::Frames { log, frames }).await?;
            stream.recv_message::<Down>().await
        };
        match connection.progress().timeout(SILENCE_MAX, shown).await {
            Ok(Ok(Some(Down::Refused {
                reason: Refusal::Fork(at),
                ..
            }))) => {
                tracing::error!(%log, %at, "another history of this log was shown to the centre, which keeps it as evidence");
                Ok(())
            }
            Ok(answer) => {
                answer.map(|answer| tracing::info!(%log, ?answer, "the centre judged a salvaged frame"))
            }
            Err(_) => {
                tracing::warn!(%log, "the centre did not say what it thinks of a salvaged frame");
                Ok(())
            }
        }
    }
}

/// Tries to put `frame` back into the copy of its log, and returns the outcome. Blocks on the disk.
fn place_of(frame: &Frame, on_disk: &LogsOnDisk) -> FrameFate {
    if frame.log() == on_disk.own.reader.id() || on_disk.holds(frame) {
        return FrameFate::Held;
    }
    match on_disk.copies.receive(frame) {
        Ok(_) if on_disk.holds(frame) => FrameFate::Held,
        Ok(_) | Err(CopyError::Fork { .. }) => FrameFate::Displaced,
        Err(error) => {
            tracing::warn!(?frame, %error, "a salvaged frame does not continue its log here");
            FrameFate::Hole
        }
    }
}

/// Returns the quarantines in `parent` that have not been salvaged.
fn quarantines_in(parent: &Path) -> Vec<PathBuf> {
    let Ok(entries) = fs::read_dir(parent) else {
        return Vec::new();
    };
    let is_open = |path: &PathBuf| {
        let name = path.file_name().map(|name| name.to_string_lossy().into_owned());
        path.is_dir() && name.is_some_and(|name| name.contains(".quarantine-")) && !done_mark(path).exists()
    };
    let mut found: Vec<_> = entries
        .filter_map(|entry| Some(entry.ok()?.path()))
        .filter(is_open)
        .collect();
    found.sort();
    found
}

fn done_mark(directory: &Path) -> PathBuf {
    let mut name = directory.as_os_str().to_owned();
    name.push(DONE);
    name.into()
}

fn note_done(directory: &Path) -> io::Result<()> {
    whole_file::mark(&done_mark(directory))
}
