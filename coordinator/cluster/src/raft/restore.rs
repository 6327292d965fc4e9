//! Rebuilds the in-memory state from the rows and frames on the disk. Sittings that are closed, or ended before a
//! cut-off time, stay evicted: their frames are summarised once, and afterwards read only when somebody loads that
//! exam. The other frames are folded on all cores, a log at a time.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Display,
    num::NonZero,
    panic::resume_unwind,
    sync::{
        Arc,
        atomic::{AtomicU64, AtomicUsize, Ordering},
    },
    thread,
};

use protocol::{
    frame::Frame,
    ids::{LogId, SittingId},
    time::Instant,
    watermark::{Continuity, Watermark},
};
use state::{EvictedPrefix, Refolded, RowSource, State};

use super::state_disk::{JOURNAL_LEVEL, Manifest, StateDisk, StateDiskError};

/// The number of frames between two progress messages in the log.
const PROGRESS_FRAMES: u64 = 500_000;
/// More threads than this would wait for the disk.
const THREADS_MAX: usize = 16;

/// What the folding threads share.
struct Folding<'a> {
    state_disk: &'a StateDisk,
    /// The sittings that may be evicted.
    over: BTreeSet<SittingId>,
    /// Each log with its watermark and its evicted prefix. Those with the most to fold come first.
    logs: Vec<(LogId, Watermark, EvictedPrefix)>,
    /// The index in `logs` of the next one that a thread takes.
    next: AtomicUsize,
    frames: AtomicU64,
}

/// What one thread has folded, and the evicted prefixes that it has extended.
type Part = (Refolded, Vec<(LogId, EvictedPrefix)>);

/// Rebuilds the state without its attempts. [`fold_frames`] must follow.
pub(super) fn read_rows(
    state_disk: &StateDisk,
    manifest: &Manifest,
    source: &Arc<dyn RowSource>,
) -> Result<State, StateDiskError> {
    let (mut state, sums) = state_disk.start_rows(manifest, |directories, rows| {
        State::restore_paged(directories, rows, source).map_err(|error| damaged(&error))
    })?;
    state.mark_scores_evicted(|set| sums.get(set).map_or(0, |sum| sum.rows as u32));
    state.note(state_disk.notes()?);
    if state.level() >= JOURNAL_LEVEL {
        state_disk.begin_journalling();
    }
    tracing::info!(rows = manifest.checksum.rows, "the state's rows are restored");
    Ok(state)
}

/// Returns each log's stored summary if it fits the log's watermark, and an empty one otherwise.
pub(super) fn evicted_prefixes(
    state_disk: &StateDisk,
    state: &State,
) -> Result<BTreeMap<LogId, EvictedPrefix>, StateDiskError> {
    let mut known = state_disk.evicted()?;
    let prefix = |(log, held): (LogId, Watermark)| {
        let fits = |evicted: &EvictedPrefix| evicted.end == held || evicted.end.sequence < held.sequence;
        (log, known.remove(&log).filter(fits).unwrap_or_default())
    };
    Ok(state.watermarks().map(prefix).collect())
}

/// Folds the frames into `state`, evicting the sittings that are closed or were over by `before`. It verifies each log's
/// hash chain up to its watermark, except for an already evicted prefix, which was verified when it was last read. If a
/// frame cannot be read, `state` is unchanged.
pub(super) fn fold_frames(
    state_disk: &StateDisk,
    state: &mut State,
    before: Instant,
) -> Result<(), StateDiskError> {
    let over = state
        .sittings()
        .filter(|sitting| state.may_evict(sitting, before));
    let prefixes = evicted_prefixes(state_disk, state)?.into_iter();
    let mut logs: Vec<_> = prefixes
        .map(|(log, evicted)| (log, state.watermark(&log), evicted))
        .collect();
    logs.sort_by_key(|(_, held, evicted)| std::cmp::Reverse(held.sequence.0 - evicted.end.sequence.0));
    let folding = Folding {
        state_disk,
        over: over.map(|sitting| sitting.id).collect(),
        logs,
        next: 0.into(),
        frames: 0.into(),
    };
    let threads = thread::available_parallelism()
        .map_or(1, NonZero::get)
        .min(THREADS_MAX);
    let parts: Vec<_> = thread::scope(|scope| {
        let threads: Vec<_> = (0..threads).map(|_| scope.spawn(|| folding.run())).collect();
        let ended = threads.into_iter().map(thread::ScopedJoinHandle::join);
        ended
            .map(|part| part.unwrap_or_else(|panic| resume_unwind(panic)))
            .collect()
    });
    let (parts, new): (Vec<_>, Vec<_>) = parts.into_iter().collect::<Result<_, _>>()?;
    state.absorb(parts);
    state.resume_tallies(state_disk.tallies()?);
    let new = new.concat();
    if !new.is_empty() {
        state_disk.put_evicted(&new, &state.notes())?;
    }
    let (logs, frames) = (folding.logs.len(), folding.frames.into_inner());
    tracing::info!(logs, frames, "the state is restored");
    Ok(())
}

impl Folding<'_> {
    /// Folds logs until none is left. After an error the other threads take no further log.
    fn run(&self) -> Result<Part, StateDiskError> {
        let mut part = Part::default();
        while let Some((log, held, evicted)) = self.logs.get(self.next.fetch_add(1, Ordering::Relaxed)) {
            self.log(&mut part, (*log, *held), evicted)
                .inspect_err(|_| self.next.store(self.logs.len(), Ordering::Relaxed))?;
        }
        Ok(part)
    }

    fn log(
        &self,
        (refolded, new): &mut Part,
        (log, held): (LogId, Watermark),
        evicted: &EvictedPrefix,
    ) -> Result<(), StateDiskError> {
        if !self.state_disk.has_frames_to(log, held.sequence)? {
            return Err(damaged(&format!(
                "log {log}: its frames do not go to {}, which are counted",
                held.sequence
            )));
        }
        let more = self.evict_whole(log, held, evicted)?;
        let from = more.as_ref().unwrap_or(evicted);
        refolded.begin(log, from.clone());
        let end = self.follow(log, (from.end, held), |frame| {
            refolded.add(frame).map_err(|error| damaged(&error))?;
            refolded.evict_marks(log);
            Ok(true)
        })?;
        if end != held {
            let (found, expected) = (end.sequence, held.sequence);
            return Err(damaged(&format!(
                "log {log}: frames go to {found}, {expected} are counted"
            )));
        }
        new.extend(more.map(|evicted| (log, evicted)));
        Ok(())
    }

    /// Returns a summary of the whole log if all its frames can be evicted. Returns `None` if some cannot, which
    /// usually shows at the first frame, or if `evicted` already covers the whole log.
    fn evict_whole(
        &self,
        log: LogId,
        held: Watermark,
        evicted: &EvictedPrefix,
    ) -> Result<Option<EvictedPrefix>, StateDiskError> {
        let mut whole = evicted.clone();
        let end = self.follow(log, (evicted.end, held), |frame| {
            Ok(whole.add(frame, |sitting| self.over.contains(&sitting)))
        })?;
        Ok((end == held && evicted.end != held).then_some(whole))
    }

    /// Calls `show` for each frame of `log` after `at` and up to `to`, verifying the hash chain, until `show` returns
    /// `false`. Returns the watermark reached.
    fn follow(
        &self,
        log: LogId,
        (mut at, to): (Watermark, Watermark),
        mut show: impl FnMut(&Frame) -> Result<bool, StateDiskError>,
    ) -> Result<Watermark, StateDiskError> {
        let (mut frames, mut count) = (self.state_disk.frames_from(log, at.sequence.next()), 0);
        while at.sequence < to.sequence
            && let Some(frame) = frames.next().transpose()?
        {
            if at.continuity(&frame) != Continuity::Next {
                return Err(damaged(&format!(
                    "log {log}: the chain of frames breaks after {}",
                    at.sequence
                )));
            }
            if !show(&frame)? {
                break;
            }
            (at, count) = (Watermark::after(&frame), count + 1);
        }
        let before = self.frames.fetch_add(count, Ordering::Relaxed);
        if before % PROGRESS_FRAMES + count >= PROGRESS_FRAMES {
            tracing::info!(
                frames = before + count,
                "the state is being folded from its frames"
            );
        }
        Ok(at)
    }
}

fn damaged(error: &dyn Display) -> StateDiskError {
    StateDiskError::Damaged(error.to_string())
}
