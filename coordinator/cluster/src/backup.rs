//! The continuous backup: full backups, and the applied Raft entries after them, in a folder on another disk
//! or, until one is named, in the data directory (`docs/decisions/0062-a-backup-follows-the-log.md`).
//!
//! Only the backup's own three threads access the drive, and they hold no Raft lock while they do. So a drive that hangs
//! delays nothing else.
//!
//! | module | what it does |
//! |---|---|
//! | `target`, `drive` | validates and stores the configured folder, and reports its status |
//! | `own_disk`, `room` | the backup in the data directory, and the room that it must leave |
//! | `series`, `full`, `segment`, `label` | the files on the drive |
//! | `writer`, `resume` | the thread that appends changes, and where it goes on when the drive connects |
//! | `maintainer`, `check`, `gaps`, `retention` | the thread that makes full backups, checks them, deletes old ones and copies evidence |
//! | `repair`, `source` | the thread that searches the drive for the frames of damaged archive files |
//! | `choice`, `restore` | find the newest state in a folder, and restore it |

mod check;
mod choice;
mod drive;
mod full;
mod gaps;
mod label;
mod maintainer;
mod own_disk;
mod repair;
mod restore;
mod resume;
mod retention;
mod room;
mod segment;
mod series;
mod settings;
mod source;
mod target;
#[cfg(test)]
mod tests;
mod writer;

use std::{io, path::Path, sync::Arc, time::Duration};

use daemon::Tasks;

pub use self::{
    check::{Checker, check_for_parent},
    drive::check_folder,
    restore::{Fork, Forked, Restoration, restore},
    series::ROOT,
    settings::BackupSettings,
    source::frames_on_drive,
    target::{ContinuousBackup, NamedBy},
};
use crate::{keys::cluster_key::ClusterKey, raft::Centre};

const REPORT_EVERY: Duration = Duration::from_millis(500);

/// Starts the backup's threads.
pub fn start(
    centre: Centre,
    key: ClusterKey,
    data: &Path,
    settings: (BackupSettings, Option<Checker>),
    tasks: &Tasks,
) -> io::Result<Arc<ContinuousBackup>> {
    let backup = Arc::new(ContinuousBackup::open(
        centre,
        key,
        data,
        settings,
        tasks.child_token(),
    ));
    let (writing, maintaining, reporting) = (backup.clone(), backup.clone(), backup.clone());
    tasks.spawn_thread("backup-writer", move || writer::run(&writing))?;
    tasks.spawn_thread("backup-fulls", move || maintainer::run(&maintaining))?;
    let repairing = backup.clone();
    tasks.spawn_thread("backup-repair", move || repair::run(&repairing))?;
    tasks.spawn_endless("backup-status", async move {
        loop {
            reporting.report();
            tokio::time::sleep(REPORT_EVERY).await;
        }
    });
    Ok(backup)
}
