//! Reads the evicted frames and scores that a command refers to, so that its outcome is the same at every coordinator.

use std::{thread, time::Duration};

use protocol::frame::Frame;
use state::Command;

use super::Machine;
use crate::raft::state_disk::{Manifest, StateDiskError};

/// How long applying an entry waits for a damaged archive file to be repaired.
const REPAIR_SECONDS_MAX: u32 = 60;

impl Machine {
    pub(super) fn prefetch(&self, manifest: &Manifest, command: &Command) -> Result<(), StateDiskError> {
        if let Command::RecordScores { sitting, .. } = command {
            self.read_evicted_scores(manifest, *sitting)?;
        }
        let read = || {
            self.visit_referred(command, |frame| {
                self.core
                    .state
                    .write()
                    .unwrap_or_else(std::sync::PoisonError::into_inner)
                    .prefetch(frame);
            })
        };
        for _ in 0..REPAIR_SECONDS_MAX {
            match read() {
                Err(StateDiskError::Archive(_)) => thread::sleep(Duration::from_secs(1)),
                done => return done,
            }
        }
        // The repair did not come in time. Delete the summaries of evicted frames, so that the next startup reads every
        // frame, finds the damage, and replicates everything from the peers.
        self.core.state_disk.forget_evicted()?;
        read()
    }

    /// Fails if the command refers to frames in a damaged archive file, so that it is not proposed and cannot stall the
    /// state machine. For almost all commands this needs no disk read.
    pub(in crate::raft) async fn check_archive_for(&self, command: &Command) -> Result<(), StateDiskError> {
        let is_archived = |(log, sequence)| self.core.state_disk.archive.holding(log, sequence).is_some();
        if !command.frame_ends().into_iter().any(is_archived) {
            return Ok(());
        }
        let (machine, command) = (self.clone(), command.clone());
        daemon::blocking::spawn(move || machine.visit_referred(&command, |_| {}))
            .await
            .map_err(|_| StateDiskError::Stopped)?
    }

    /// Removes from `command` what only a missing archive file could judge, for the replay of a backup's changes. Those
    /// are frames that the centre had already, or an old head. Returns `false` if nothing is left to apply. If the
    /// removed part had changed a row, the replay's checksum shows it.
    pub(in crate::raft) fn strip_unreadable(&self, command: &mut Command) -> bool {
        if !matches!(
            self.visit_referred(command, |_| {}),
            Err(StateDiskError::Archive(_))
        ) {
            return true;
        }
        let Command::Frames { frames } = command else {
            return false;
        };
        let archive = &self.core.state_disk.archive;
        frames.retain(|bytes| {
            Frame::end_of(bytes).is_none_or(|(log, end)| archive.holding(log, end).is_none())
        });
        !frames.is_empty()
    }

    fn visit_referred(&self, command: &Command, visit: impl Fn(&Frame)) -> Result<(), StateDiskError> {
        for (log, (from, to)) in self.read(|state| state.frames_to_prefetch(command)) {
            for frame in self.core.state_disk.frames_from(log, from) {
                let frame = frame?;
                visit(&frame);
                if frame.last() >= to {
                    break;
                }
            }
        }
        Ok(())
    }
}
