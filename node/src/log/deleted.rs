//! Recovers from somebody displacing (deleting, renaming or replacing) the log files under the running node, for
//! example to free disk space. The open files stay readable until this process ends. So the node shuts down, rewrites
//! the files from their open handles, and restarts on them.

use std::{io, time::Duration};

use daemon::Tasks;
use store::frames::FrameReader;
use tokio::time::timeout;

use super::on_disk::LogsOnDisk;
use crate::disk_work::disk_work;

/// How often the files are checked. Each commit checks too, so this covers idle periods.
const POLL_EVERY: Duration = Duration::from_secs(1);

/// The files of all logs on this disk. Clones share their state.
#[derive(Clone)]
pub struct LogFiles {
    on_disk: LogsOnDisk,
}

impl LogFiles {
    pub(crate) fn of(on_disk: LogsOnDisk) -> Self {
        Self { on_disk }
    }

    /// Starts a task that shuts the node down when files of its logs have been displaced.
    pub(crate) fn watch(&self, tasks: &Tasks) {
        let (files, shutdown) = (self.clone(), tasks.shutdown_token());
        tasks.spawn("log-files", async move {
            while timeout(POLL_EVERY, shutdown.cancelled()).await.is_err() {
                let files = files.clone();
                if disk_work(move || !files.displaced().is_empty()).await {
                    shutdown.cancel();
                }
            }
        });
    }

    /// Returns the logs whose files somebody has displaced. Logs that the node itself is removing or repacking are not
    /// included.
    fn displaced(&self) -> Vec<FrameReader> {
        let own = Some(&self.on_disk.own.reader).filter(|own| own.is_displaced());
        let mut logs = Vec::from_iter(own.cloned());
        logs.extend(self.on_disk.earlier.displaced());
        logs.extend(self.on_disk.copies.displaced());
        logs
    }

    /// Rewrites the displaced logs, and returns whether there were any. Call it after all tasks have ended.
    pub fn put_back(&self) -> io::Result<bool> {
        let displaced = self.displaced();
        for log in &displaced {
            log.put_back()?;
            tracing::error!(log = %log.id(), head = %log.head().sequence, "somebody deleted the files of this log of answers, or renamed or replaced them; they are written anew. To make room, delete nothing that is Pariksha's");
        }
        Ok(!displaced.is_empty())
    }
}
