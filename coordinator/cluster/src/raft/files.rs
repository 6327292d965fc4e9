//! Recovers when somebody deletes, renames or replaces a running coordinator's files, typically to free disk space or
//! to put an older copy back. The open files stay readable until the process ends. So the coordinator stops its tasks,
//! rewrites the files, and starts again from them.

use std::{collections::BTreeSet, io};

use protocol::{ids::CoordinatorId, time::Instant};

use super::{data_directory::set_mark, log_store::LogStore, peer_table::PeerTable};
use crate::raft::state_disk::StateDisk;

#[derive(Debug, Clone)]
pub struct RaftFiles {
    pub(super) id: CoordinatorId,
    pub(super) log: LogStore,
    pub(super) state_disk: StateDisk,
    pub(super) others: PeerTable,
}

impl RaftFiles {
    pub(super) fn are_displaced(&self) -> bool {
        self.log.is_displaced() || self.state_disk.is_displaced()
    }

    /// Rewrites the displaced files, and returns whether there were any. Call it after all tasks have ended. Blocks on
    /// the disk.
    pub fn put_back(&self, now: Instant) -> io::Result<bool> {
        let (log, state) = (self.log.is_displaced(), self.state_disk.is_displaced());
        if log {
            self.log.put_back()?;
        }
        if state {
            self.state_disk.put_back()?;
        }
        if log || state {
            // The whole data directory may have been moved.
            self.state_disk.dir().parent().map_or(Ok(()), set_mark)?;
            tracing::error!(
                log,
                state,
                "somebody deleted or replaced the files of this coordinator; they are written anew. To make room, delete nothing that is Pariksha's"
            );
            let id = self.id;
            let text = format!(
                "somebody deleted files of the main server's machine {id}, or replaced them, within the last day; it has written them anew and lost nothing"
            );
            self.others.note(now, text);
            self.others.keep(&BTreeSet::new(), now)?;
        }
        Ok(log || state)
    }
}
