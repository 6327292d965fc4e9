//! Somebody deletes the logs under the running node: "the disk is full, delete the logs". The answers in them can be read until
//! this process ends. So the node ends its work, writes the files anew and starts again on them.

use std::{io, time::Duration};

use daemon::Tasks;
use store::frames::FrameReader;
use tokio::time::timeout;

use super::on_disk::LogsOnDisk;
use crate::disk_work::disk_work;

/// A commit looks too; this is for the quiet hours.
const POLL_EVERY: Duration = Duration::from_secs(1);

/// The files of all logs on this disk. Clones are the same.
#[derive(Clone)]
pub struct LogFiles {
    on_disk: LogsOnDisk,
}

impl LogFiles {
    pub(crate) fn of(on_disk: LogsOnDisk) -> Self {
        Self { on_disk }
    }

    /// Ends the node when files of its logs are gone.
    pub(crate) fn watch(&self, tasks: &Tasks) {
        let (files, shutdown) = (self.clone(), tasks.shutdown_token());
        tasks.spawn("log-files", async move {
            while timeout(POLL_EVERY, shutdown.cancelled()).await.is_err() {
                let files = files.clone();
                if disk_work(move || !files.deleted().is_empty()).await {
                    shutdown.cancel();
                }
            }
        });
    }

    /// The logs whose files somebody deleted. What the node itself removes or repacks meanwhile is not among them.
    fn deleted(&self) -> Vec<FrameReader> {
        let own = Some(&self.on_disk.own.reader).filter(|own| own.is_deleted());
        let mut logs = Vec::from_iter(own.cloned());
        logs.extend(self.on_disk.earlier.deleted());
        logs.extend(self.on_disk.copies.deleted());
        logs
    }

    /// Writes anew what was deleted; says whether anything was. Called when all tasks have ended.
    pub fn put_back(&self) -> io::Result<bool> {
        let deleted = self.deleted();
        for log in &deleted {
            log.put_back()?;
            tracing::error!(log = %log.id(), head = %log.head().sequence, "somebody deleted the files of this log of answers; they are written anew. To make room, delete nothing that is Pariksha's");
        }
        Ok(!deleted.is_empty())
    }
}
