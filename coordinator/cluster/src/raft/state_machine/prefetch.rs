//! Reads the evicted frames and scores that a command refers to, so that its outcome is the same at every coordinator.

use std::{thread, time::Duration};

use protocol::frame::Frame;
use state::Command;

use super::Machine;
use crate::raft::state_disk::{Manifest, StateDiskError};

/// Applying waits this long for the repair of an archive file.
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
        // The next start then finds the damage, and takes everything from the others.
        self.core.state_disk.forget_evicted()?;
        read()
    }

    /// Fails if applying the command would have to wait for a repair. Such a command is not proposed. Nearly no command costs a read here.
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

    fn visit_referred(&self, command: &Command, visit: impl Fn(&Frame)) -> Result<(), StateDiskError> {
        for (log, (from, to)) in self.read(|state| state.frames_to_prefetch(command)) {
            for frame in self.core.state_disk.frames_from(log, from)? {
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
