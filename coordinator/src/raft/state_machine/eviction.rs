//! What is over rests: in memory is what is open now, and an exam that ended is read back from its frames when somebody asks for it. This
//! coordinator's own affair: nothing that is agreed on depends on it.

use std::sync::{Arc, PoisonError};

use daemon::Clock;
use protocol::{
    ids::{LogId, Sequence, SittingId},
    time::Instant,
    watermark::Watermark,
};
use state::{Command, Recalled, SittingAttempts, State};

use super::{Machine, lock};
use crate::raft::{
    settings::RaftSettings,
    state_disk::{Manifest, StateDisk, StateDiskError},
};

/// When an exam that is over comes to rest.
#[derive(Debug, Clone)]
pub(in crate::raft) struct RestRule {
    clock: Arc<dyn Clock>,
    after_ms: i64,
}

/// A sitting whose attempts and scores are in memory, and stay there until this is dropped.
pub struct Awake(ScoresAwake);

/// The same for its scores alone.
pub struct ScoresAwake {
    machine: Machine,
    sitting: SittingId,
}

impl RestRule {
    pub(in crate::raft) fn new(clock: Arc<dyn Clock>, settings: &RaftSettings) -> Self {
        Self {
            clock,
            after_ms: settings.rest_after_ms,
        }
    }

    /// What closed before this may rest.
    pub(super) fn before(&self) -> Instant {
        Instant(self.clock.wall_ms()).plus_ms(-self.after_ms)
    }
}

impl Awake {
    /// Which sitting.
    pub fn sitting(&self) -> SittingId {
        self.0.sitting
    }

    /// Reads the state and the sitting's attempts. Keep it short: applying waits meanwhile.
    pub fn read<T>(&self, read: impl FnOnce(&State, SittingAttempts<'_>) -> T) -> T {
        self.0.read(|state| {
            let attempts = state.attempts_of(self.0.sitting);
            read(state, attempts.expect("what somebody reads does not rest"))
        })
    }
}

impl ScoresAwake {
    /// Reads the state. Keep it short: applying waits meanwhile.
    pub fn read<T>(&self, read: impl FnOnce(&State) -> T) -> T {
        self.machine.read(read)
    }
}

impl Drop for ScoresAwake {
    fn drop(&mut self) {
        let mut wanted = lock(&self.machine.core.wanted);
        if let Some(readers) = wanted.get_mut(&self.sitting) {
            *readers -= 1;
            if *readers == 0 {
                wanted.remove(&self.sitting);
            }
        }
    }
}

impl Machine {
    /// Lets rest what is over and nobody reads. Blocks.
    pub(in crate::raft) fn let_rest(&self) -> Result<(), StateDiskError> {
        let _one = lock(&self.core.resting);
        // With this held, all that is in memory is on the disk too.
        let manifest = self.manifest();
        let wanted = lock(&self.core.wanted);
        let mut state = self.core.state.write().unwrap_or_else(PoisonError::into_inner);
        let (before, is_wanted) = (self.core.rest_rule.before(), |sitting| {
            wanted.contains_key(&sitting)
        });
        state.rest_scores(before, is_wanted);
        let rest = state.rest(before, is_wanted);
        drop((state, wanted, manifest));
        if !rest.logs.is_empty() {
            self.core.state_disk.put_rested(&rest.logs, &rest.notes)?;
        }
        if !rest.sittings.is_empty() {
            let (sittings, logs) = (rest.sittings.len(), rest.logs.len());
            tracing::info!(sittings, logs, "exams that are over were put to rest");
        }
        Ok(())
    }

    /// Keeps a sitting's attempts in memory while the answer lives. Where they rest they are read from the disk first, which may take
    /// seconds. Blocks.
    pub(in crate::raft) fn wake(&self, sitting: SittingId) -> Result<Awake, StateDiskError> {
        let awake = Awake(self.wake_scores(sitting)?);
        if self.read(|state| state.attempts_of(sitting).is_some()) {
            return Ok(awake);
        }
        let _one = lock(&self.core.resting);
        let logs = self.read(|state| state.rests_in(sitting));
        let recalled = recalled(&self.core.state_disk, sitting, logs)?;
        let mut state = self.core.state.write().unwrap_or_else(PoisonError::into_inner);
        state.wake(recalled);
        drop(state);
        tracing::info!(%sitting, "an exam that rested was read back");
        Ok(awake)
    }

    /// The same for its scores alone. Blocks.
    pub(in crate::raft) fn wake_scores(&self, sitting: SittingId) -> Result<ScoresAwake, StateDiskError> {
        *lock(&self.core.wanted).entry(sitting).or_default() += 1;
        let awake = ScoresAwake {
            machine: self.clone(),
            sitting,
        };
        if self.read(|state| state.resting_scores(sitting).is_some()) {
            self.recall_scores(&self.manifest(), sitting)?;
        }
        Ok(awake)
    }

    /// With the manifest held, nobody else wakes them or adds to them.
    fn recall_scores(&self, manifest: &Manifest, sitting: SittingId) -> Result<(), StateDiskError> {
        let Some(beginning) = self.read(|state| state.resting_scores(sitting)) else {
            return Ok(());
        };
        let rows = self.core.state_disk.scores(manifest, &beginning)?;
        let mut state = self.core.state.write().unwrap_or_else(PoisonError::into_inner);
        state
            .wake_scores(sitting, rows)
            .map_err(|error| StateDiskError::Damaged(error.to_string()))
    }

    /// Puts a new state in the place of the old one. What somebody reads is awake in it too.
    pub(super) fn exchange(&self, mut new: State) -> Result<(), StateDiskError> {
        let wanted = lock(&self.core.wanted);
        for sitting in wanted.keys() {
            if new.attempts_of(*sitting).is_none() {
                let logs = new.rests_in(*sitting);
                new.wake(recalled(&self.core.state_disk, *sitting, logs)?);
            }
        }
        *self.core.state.write().unwrap_or_else(PoisonError::into_inner) = new;
        Ok(())
    }

    /// Recalls the frames and scores that rest and that a command speaks of.
    pub(super) fn recall(&self, manifest: &Manifest, command: &Command) -> Result<(), StateDiskError> {
        if let Command::RecordScores { sitting, .. } = command {
            self.recall_scores(manifest, *sitting)?;
        }
        for (log, (from, to)) in self.read(|state| state.to_recall(command)) {
            for frame in self.core.state_disk.frames_from(log, from)? {
                let frame = frame?;
                if frame.first() > to {
                    break;
                }
                let mut state = self.core.state.write().unwrap_or_else(PoisonError::into_inner);
                state.recall(&frame);
            }
        }
        Ok(())
    }

    /// Whether a log is held up to this mark and no frame of it ends as the mark says.
    pub(in crate::raft) fn contradicts(&self, log: LogId, said: Watermark) -> Result<bool, StateDiskError> {
        if !self.read(|state| state.rests_at(&log, said.sequence)) {
            return Ok(self.read(|state| state.contradicts(&log, said)));
        }
        let mut frames = self.core.state_disk.frames_from(log, said.sequence)?;
        let held = frames.next().transpose()?;
        Ok(said.sequence > Sequence(0) && held.map(|frame| Watermark::after(&frame)) != Some(said))
    }
}

/// A sitting's attempts from the frames that rest. Damaged frames are an error, and are looked for at the next start: then the coordinator
/// takes everything from the others.
fn recalled(
    state_disk: &StateDisk,
    sitting: SittingId,
    logs: Vec<(LogId, Sequence)>,
) -> Result<Recalled, StateDiskError> {
    let mut recalled = Recalled::new(sitting);
    for (log, end) in logs {
        if let Err(error) = read_log(state_disk, log, end, &mut recalled) {
            state_disk.forget_rested()?;
            return Err(error);
        }
    }
    Ok(recalled)
}

fn read_log(
    state_disk: &StateDisk,
    log: LogId,
    end: Sequence,
    recalled: &mut Recalled,
) -> Result<(), StateDiskError> {
    let mut last = Sequence(0);
    for frame in state_disk.frames_from(log, last.next())? {
        let frame = frame?;
        if last >= end || frame.first() != last.next() {
            break;
        }
        recalled.add(&frame);
        last = frame.last();
    }
    if last == end {
        return Ok(());
    }
    Err(StateDiskError::Damaged(format!(
        "log {log}: its frames break off after {last}, {end} are counted; restart this coordinator, and it takes them from the others"
    )))
}
