//! Opens the log: every incarnation on disk is verified and replayed into the caller's `fold` callback. Then one of
//! them is continued, or a new one is begun.
//!
//! An incarnation is continued only if nobody can have a frame of it that this disk lacks. Frames go to peers before
//! the local fsync, so an incarnation that still has its "shared" marker was not closed cleanly, and a peer may already
//! have a frame with its next sequence. Such an incarnation is sealed, and a new one is begun. A directory that fails
//! verification is quarantined, never deleted.
//!
//! A log whose first record is from an earlier day is also sealed, unless an attempt is open. So each day's log can
//! later be removed as a whole ([`crate::storage::retention`]).

use std::{fs, path::Path, sync::Arc, time::Duration};

use daemon::{CancellationToken, LivenessProbe, Tasks};
use protocol::{
    frame::Frame,
    ids::{Incarnation, LogId, NodeId, Sequence},
    time::Instant,
};
use store::{
    Doubt,
    disk::{Disk, TEND_EVERY},
    frames::{
        FrameLog, FrameReader, FrameStore, OpenOutcome, Progress, is_complete, open_complete, quarantine,
    },
    whole_file,
};
use tokio::sync::{broadcast, mpsc, watch};

use super::{
    OnFrame, Settings,
    acknowledger::{Acknowledger, WRITTEN_MAX},
    batcher::Batcher,
    committer::{Committer, CommitterError},
    day,
    error::OpenError,
    fork::ForkMark,
    handle::{Log, PeerProgress, Shared},
    incarnation::{IncarnationPaths, SharedMark},
    request::Request,
};

/// The text of a note in the log's directory, for people who look for something to delete.
const NOTE: &str = "\
These are candidates' ANSWERS. Delete nothing here, also when the disk is full.
What is not needed any more leaves by itself; `pariksha-node status` says when.

ही उमेदवारांची उत्तरे आहेत. येथील काहीही पुसू नका, डिस्क भरली असली तरीही.

ये उम्मीदवारों के उत्तर हैं। यहाँ कुछ भी न मिटाएँ, डिस्क भर जाने पर भी नहीं।
";

/// The cache size of an earlier incarnation. It is small because such a log is seldom read and never written.
const EARLIER_CACHE_BYTES: u64 = 4 * 1024 * 1024;

/// The size up to which a finished incarnation is packed into a plain file as soon as it is verified. Packing a larger
/// one takes a while, so it is done only if no attempt is open.
const SOON_BYTES: usize = 16 * 1024 * 1024;

/// The number of frames between two progress messages during verification.
const PROGRESS_FRAMES: u64 = 20_000;

/// An event of the replay while the log is opened.
#[derive(Debug, Clone, Copy)]
pub enum Fold<'a> {
    /// Discard everything replayed so far. An incarnation failed verification, and the replay starts again without it.
    Reset,
    /// A verified frame.
    Frame(&'a Frame),
}

pub struct Opening<'a> {
    /// The directory of all incarnations.
    pub directory: &'a Path,
    pub node: NodeId,
    /// The current district time, which decides the day and goes into the names of quarantined directories.
    pub now: Instant,
    pub zone: &'a protocol::zone::Zone,
    /// Returns true if no attempt is open, in which case an earlier day's log may end and a large log may be packed. It
    /// is called after all frames have been replayed.
    pub may_end: &'a dyn Fn() -> bool,
    /// The limits on queues, waiting and disk space.
    pub settings: &'a Settings,
    pub store: &'a store::Settings,
    /// A random number, which becomes the id of a new incarnation if one is begun.
    pub random: u64,
}

pub struct Opened {
    pub log: Log,
    /// This node's earlier incarnations on this disk, which must be shipped and replicated like the current one.
    pub earlier: Vec<FrameReader>,
    /// The channels through which replication must report its progress.
    pub peers: PeerProgress,
}

/// Opens the log and starts its committer. Blocks while it replays the stored frames into `fold`. `on_commit` sees
/// every frame that is committed afterwards. The committer runs until `closing` is cancelled, which should happen after
/// all appenders have stopped.
pub fn open(
    opening: &Opening<'_>,
    fold: &mut dyn FnMut(Fold<'_>),
    on_commit: OnFrame,
    tasks: &Tasks,
    closing: CancellationToken,
) -> Result<Opened, OpenError> {
    fs::create_dir_all(opening.directory).map_err(|source| OpenError::file(opening.directory, source))?;
    whole_file::note(opening.directory, NOTE);
    // Open the disk monitor first: it can delete the ballast file, so that a full disk does not prevent opening the
    // log.
    let disk = Disk::open(opening.directory, opening.settings.reserve());
    let (log, earlier, mark) = open_incarnations(opening, fold)?;
    let (id, head, reader) = (log.id(), log.head(), log.reader());
    tracing::info!(log = %id, head = %head.sequence, earlier = earlier.len(), "the answer log is open");
    let settings = opening.settings;
    let (requests, waiting) = mpsc::channel(settings.queue_requests_max.max(1));
    let (frames, _) = broadcast::channel(settings.frames_behind_max.max(1));
    let (head, published) = watch::channel(head);
    let (written, acknowledged) = mpsc::channel(WRITTEN_MAX);
    let (batcher, batches) = Batcher::new(waiting, Duration::from_millis(settings.commit_interval_ms.into()));
    let committer = Committer {
        id,
        store: Box::new(log),
        batches,
        peers: frames.clone(),
        head,
        on_commit,
        written,
        mark,
        disk: disk.clone(),
        pulse: LivenessProbe::default(),
    };
    let pulse = committer.pulse.clone();
    start(committer, requests.clone(), tasks, closing)?;
    let tended = disk.clone();
    tasks.spawn_periodic("disk-space", TEND_EVERY, move |_| tended.tend());
    let (copied, copied_by_peer) = watch::channel(Sequence(0));
    let (live_peers, live) = watch::channel(0);
    let acknowledger = Acknowledger {
        log: id,
        written: acknowledged,
        copied: copied_by_peer.clone(),
        live_peers: live.clone(),
        peer_wait: Duration::from_millis(settings.peer_wait_ms),
    };
    // These tasks need no supervision: if either ends, the committer ends too, and that is noticed.
    tasks.spawn_brief("log-gatherer", batcher.run());
    tasks.spawn_brief("log-acknowledger", acknowledger.run());
    let fork = ForkMark::of(&IncarnationPaths::of(opening.directory, id));
    let shared = Shared {
        id,
        name: id.to_string(),
        fork,
        requests,
        reader,
        head: published,
        frames,
        copied: copied_by_peer,
        live_peers: live,
        disk,
        pulse,
    };
    Ok(Opened {
        log: Log {
            shared: Arc::new(shared),
        },
        earlier,
        peers: PeerProgress { copied, live_peers },
    })
}

fn start(
    committer: Committer,
    requests: mpsc::Sender<Request>,
    tasks: &Tasks,
    closing: CancellationToken,
) -> Result<(), OpenError> {
    tasks
        .spawn_thread("log-committer", move || -> Result<(), CommitterError> {
            committer.run()
        })
        .map_err(OpenError::Thread)?;
    tasks.spawn("log-closer", async move {
        closing.cancelled().await;
        // The committer may have ended already, with an error that is reported elsewhere.
        let _ = requests.send(Request::Close).await;
    });
    Ok(())
}

fn open_incarnations(
    opening: &Opening<'_>,
    fold: &mut dyn FnMut(Fold<'_>),
) -> Result<(FrameLog, Vec<FrameReader>, SharedMark), OpenError> {
    put_forked_aside(opening)?;
    // This terminates, because each repeated round has quarantined one directory.
    let incarnations = loop {
        if let Some(incarnations) = verify_all(opening, fold)? {
            break incarnations;
        }
        fold(Fold::Reset);
    };
    let mut current = None;
    let mut earlier = Vec::new();
    for shown in incarnations {
        let (log, begun) = match shown {
            Replayed::Open { log, begun } => (log, begun),
            Replayed::Complete(reader) => {
                earlier.push(reader);
                continue;
            }
        };
        let incarnation = IncarnationPaths::of(opening.directory, log.id());
        if current.is_none()
            && incarnation.may_be_continued()
            && (incarnation.is_in_place() || !opening.settings.place_checked)
            && !ends_with_its_day(opening, log.id(), begun)
        {
            current = Some((log, incarnation.mark()));
            continue;
        }
        incarnation.seal()?;
        let has_time = (opening.may_end)();
        earlier.push(if has_time { log.complete() } else { log.reader() });
    }
    let (log, mark) = match current {
        Some(current) => current,
        None => begin(opening)?,
    };
    Ok((log, earlier, mark))
}

/// Returns whether a log that could be continued must be sealed because a new day has begun.
fn ends_with_its_day(opening: &Opening<'_>, log: LogId, begun: Option<Instant>) -> bool {
    if !day::is_of_an_earlier_day(opening.zone, begun, opening.now) {
        return false;
    }
    let may_end = (opening.may_end)();
    if may_end {
        tracing::info!(%log, "a new day has begun: this log is complete");
    } else {
        tracing::info!(%log, "a new day has begun, but an attempt is open: this log goes on");
    }
    may_end
}

fn begin(opening: &Opening<'_>) -> Result<(FrameLog, SharedMark), OpenError> {
    let id = LogId {
        node: opening.node,
        incarnation: Incarnation(opening.random),
    };
    let incarnation = IncarnationPaths::of(opening.directory, id);
    let log = FrameLog::create(&incarnation.directory, id, opening.store)?;
    incarnation.note_place()?;
    tracing::info!(log = %id, "a new incarnation of the answer log begins");
    Ok((log, incarnation.mark()))
}

/// Quarantines the incarnations that are marked as forked, without reading them. Their acknowledged records are
/// salvaged from the quarantine.
fn put_forked_aside(opening: &Opening<'_>) -> Result<(), OpenError> {
    for id in incarnations_in(opening.directory, opening.node)? {
        let incarnation = IncarnationPaths::of(opening.directory, id);
        if let Some(at) = incarnation.forked_at()? {
            quarantine(&incarnation.directory, &Doubt::OtherHistory(at), opening.now)
                .map_err(|source| OpenError::file(&incarnation.directory, source))?;
        }
    }
    Ok(())
}

/// An incarnation that was verified and replayed.
enum Replayed {
    /// Its store is open, so it may be continued if its markers allow that.
    Open {
        log: FrameLog,
        /// The timestamp of its first record, or `None` if it is empty.
        begun: Option<Instant>,
    },
    /// It is finished and packed into a plain file.
    Complete(FrameReader),
}

/// Verifies and replays all incarnations. Returns `None` if one was quarantined, in which case the replay must start
/// again.
fn verify_all(
    opening: &Opening<'_>,
    fold: &mut dyn FnMut(Fold<'_>),
) -> Result<Option<Vec<Replayed>>, OpenError> {
    let mut incarnations = Vec::new();
    for id in incarnations_in(opening.directory, opening.node)? {
        let incarnation = IncarnationPaths::of(opening.directory, id);
        match verify(opening, &incarnation, id, fold)? {
            Ok(shown) => incarnations.extend(shown),
            Err(reason) => {
                tracing::error!(log = %id, %reason, "the answer log is in doubt; it is kept aside and a new one begins");
                quarantine(&incarnation.directory, &reason, opening.now)
                    .map_err(|source| OpenError::file(&incarnation.directory, source))?;
                return Ok(None);
            }
        }
    }
    Ok(Some(incarnations))
}

/// Verifies and replays one incarnation. The inner error is the reason to quarantine it. A finished incarnation without
/// records is deleted and yields `None`, because a node that is killed repeatedly before anybody signs in leaves many
/// of those.
fn verify(
    opening: &Opening<'_>,
    incarnation: &IncarnationPaths,
    id: LogId,
    fold: &mut dyn FnMut(Fold<'_>),
) -> Result<Result<Option<Replayed>, Doubt>, OpenError> {
    let is_over = !incarnation.may_be_continued();
    let (mut begun, mut bytes) = (None, 0);
    let mut visit = |frame: &Frame| {
        begun = begun.or_else(|| begun_at(frame));
        bytes += frame.bytes().len();
        fold(Fold::Frame(frame));
    };
    if is_over && is_complete(&incarnation.directory) {
        let opened = open_complete(&incarnation.directory, Some(id), &mut visit)?;
        return Ok(opened.map(|reader| Some(Replayed::Complete(reader))));
    }
    let settings = if is_over {
        opening.store.clone().with_cache_bytes(EARLIER_CACHE_BYTES)
    } else {
        opening.store.clone()
    };
    let outcome = FrameLog::open(
        &incarnation.directory,
        Some(id),
        &settings,
        &mut visit,
        &mut |progress| {
            log_progress(id, progress);
        },
    )?;
    let log = match outcome {
        OpenOutcome::Opened { log, .. } => log,
        OpenOutcome::Doubt { reason } => return Ok(Err(reason)),
    };
    if !is_over || bytes > SOON_BYTES {
        return Ok(Ok(Some(Replayed::Open { log, begun })));
    }
    if log.head().sequence == Sequence(0) {
        drop(log);
        incarnation
            .remove()
            .map_err(|source| OpenError::file(&incarnation.directory, source))?;
        return Ok(Ok(None));
    }
    incarnation.seal()?;
    Ok(Ok(Some(Replayed::Complete(log.complete()))))
}

/// Returns the timestamp of the first record in `frame` that this version can decode.
pub(crate) fn begun_at(frame: &Frame) -> Option<Instant> {
    frame.known_records().next().map(|(_, record)| record.when.at)
}

fn log_progress(id: LogId, progress: Progress) {
    if progress.frames > 0 && progress.frames.is_multiple_of(PROGRESS_FRAMES) {
        tracing::info!(
            log = %id,
            sequence = %progress.sequence,
            of = %progress.expected,
            "verifying the answer log"
        );
    }
}

/// Lists the incarnations in `directory`, which are the entries named with 16 hex digits.
fn incarnations_in(directory: &Path, node: NodeId) -> Result<Vec<LogId>, OpenError> {
    let failed = |source| OpenError::file(directory, source);
    let mut incarnations = Vec::new();
    for entry in fs::read_dir(directory).map_err(failed)? {
        let entry = entry.map_err(failed)?;
        let name = entry.file_name();
        let Some(name) = name.to_str().filter(|name| name.len() == 16) else {
            continue;
        };
        if let Ok(incarnation) = u64::from_str_radix(name, 16) {
            incarnations.push(LogId {
                node,
                incarnation: Incarnation(incarnation),
            });
        }
    }
    incarnations.sort_unstable();
    Ok(incarnations)
}
