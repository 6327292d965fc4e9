//! Rebuilds the in-memory state from the rows and frames on the disk. Sittings that are closed, or ended before a
//! cut-off time, stay evicted: their frames are summarised once, and afterwards read only when somebody loads that
//! exam.

use std::{collections::BTreeSet, fmt::Display, sync::Arc};

use protocol::{
    frame::Frame,
    ids::{LogId, Sequence, SittingId},
    time::Instant,
    watermark::{Continuity, Watermark},
};
use state::{EvictedPrefix, RowSource, State};

use super::state_disk::{Manifest, StateDisk, StateDiskError};

/// The number of frames between two progress messages in the log.
const PROGRESS_FRAMES: u64 = 50_000;

struct Restoring<'a> {
    state_disk: &'a StateDisk,
    state: State,
    /// The sittings that may be evicted.
    over: BTreeSet<SittingId>,
    frames: u64,
}

/// Rebuilds the state, evicting the sittings that are closed or were over by `before`. It verifies each log's hash
/// chain up to its watermark, except for an already evicted prefix, which was verified when it was last read.
pub(super) fn restore(
    state_disk: &StateDisk,
    manifest: &Manifest,
    source: &Arc<dyn RowSource>,
    before: Instant,
) -> Result<State, StateDiskError> {
    let (mut state, sums) = state_disk.without_scores(manifest, |rows| {
        State::restore_paged(rows, source).map_err(|error| damaged(&error))
    })?;
    state.mark_scores_evicted(|set| sums.get(set).map_or(0, |sum| sum.rows as u32));
    state.note(state_disk.notes()?);
    let over = state
        .sittings()
        .filter(|sitting| state.may_evict(sitting, before));
    let mut restoring = Restoring {
        state_disk,
        over: over.map(|sitting| sitting.id).collect(),
        state,
        frames: 0,
    };
    let known = state_disk.evicted()?;
    let logs: Vec<(LogId, Watermark)> = restoring.state.watermarks().collect();
    let (nothing, mut new) = (EvictedPrefix::default(), Vec::new());
    for (log, held) in &logs {
        let fits = |evicted: &&EvictedPrefix| evicted.end == *held || evicted.end.sequence < held.sequence;
        let known = known.get(log).filter(fits);
        new.extend(restoring.log(*log, *held, known.unwrap_or(&nothing))?);
    }
    restoring.state.resume_tallies(state_disk.tallies()?);
    if !new.is_empty() {
        state_disk.put_evicted(&new, &restoring.state.notes())?;
    }
    tracing::info!(
        rows = manifest.checksum.rows,
        logs = logs.len(),
        frames = restoring.frames,
        "the state is restored"
    );
    Ok(restoring.state)
}

impl Restoring<'_> {
    /// Folds one log into the state. Returns the new summary of its evicted prefix, if that prefix has grown.
    fn log(
        &mut self,
        log: LogId,
        held: Watermark,
        evicted: &EvictedPrefix,
    ) -> Result<Option<(LogId, EvictedPrefix)>, StateDiskError> {
        if !self.state_disk.has_frames_to(log, held.sequence)? {
            return Err(damaged(&format!(
                "log {log}: its frames do not go to {}, which are counted",
                held.sequence
            )));
        }
        let more = self.evict_whole(log, held, evicted)?;
        let from = more.as_ref().unwrap_or(evicted);
        if from.end.sequence > Sequence(0) {
            self.state.resume_after_evicted(log, from.clone());
        }
        let after = from.end;
        let state = &mut self.state;
        let frames = &mut self.frames;
        let end = follow(self.state_disk, log, (after, held), |frame| {
            state.refold(frame).map_err(|error| damaged(&error))?;
            *frames += 1;
            if frames.is_multiple_of(PROGRESS_FRAMES) {
                state.evict_marks();
                tracing::info!(frames, "the state is being folded from its frames");
            }
            Ok(true)
        })?;
        if end != held {
            let (found, expected) = (end.sequence, held.sequence);
            return Err(damaged(&format!(
                "log {log}: frames go to {found}, {expected} are counted"
            )));
        }
        Ok(more.map(|evicted| (log, evicted)))
    }

    /// Returns a summary of the whole log if all its frames can be evicted. Returns `None` if some cannot, which
    /// usually shows at the first frame, or if `evicted` already covers the whole log.
    fn evict_whole(
        &mut self,
        log: LogId,
        held: Watermark,
        evicted: &EvictedPrefix,
    ) -> Result<Option<EvictedPrefix>, StateDiskError> {
        let (mut whole, over, frames) = (evicted.clone(), &self.over, &mut self.frames);
        let end = follow(self.state_disk, log, (evicted.end, held), |frame| {
            *frames += 1;
            Ok(whole.add(frame, |sitting| over.contains(&sitting)))
        })?;
        Ok((end == held && evicted.end != held).then_some(whole))
    }
}

/// Calls `show` for each frame of `log` after `at` and up to `to`, verifying the hash chain, until `show` returns
/// `false`. Returns the watermark reached.
fn follow(
    state_disk: &StateDisk,
    log: LogId,
    (mut at, to): (Watermark, Watermark),
    mut show: impl FnMut(&Frame) -> Result<bool, StateDiskError>,
) -> Result<Watermark, StateDiskError> {
    if at.sequence >= to.sequence {
        return Ok(at);
    }
    for frame in state_disk.frames_from(log, at.sequence.next())? {
        let frame = frame?;
        if at.continuity(&frame) != Continuity::Next {
            return Err(damaged(&format!(
                "log {log}: the chain of frames breaks after {}",
                at.sequence
            )));
        }
        if !show(&frame)? {
            return Ok(at);
        }
        at = Watermark::after(&frame);
        if at.sequence >= to.sequence {
            break;
        }
    }
    Ok(at)
}

fn damaged(error: &dyn Display) -> StateDiskError {
    StateDiskError::Damaged(error.to_string())
}
