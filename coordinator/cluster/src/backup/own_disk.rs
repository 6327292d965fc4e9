//! The backup in the data directory, which a coordinator keeps while no drive is named. It repairs deleted and damaged
//! files, but is lost with the disk.

use std::{
    fs, io,
    path::{Path, PathBuf},
};

use store::whole_file;

use super::{drive, series::ROOT};
use crate::raft::OWN_DISK_BACKUP;

pub(super) const NO_ROOM: &str =
    "this machine's disk has too little room for it; make room there, or name a drive for the backup";
const NOTE: &str = "This is Pariksha's encrypted backup, until a drive is named for it. Change nothing here.\n\
It deletes itself if this disk gets full.\n";

/// The disk has had too little room, and the backup waits for more.
#[derive(Debug, Clone, Copy)]
pub(super) struct Shortage {
    /// The free space with which the backup begins again. It is more than deleting the backup frees, so that the same
    /// backup is not written and deleted without end.
    pub(super) wanted_bytes: u64,
    pub(super) has_given_way: bool,
}

pub(super) fn folder(data: &Path) -> PathBuf {
    let folder = data.join(OWN_DISK_BACKUP);
    std::path::absolute(&folder).unwrap_or(folder)
}

/// Creates the backup's folder. It never creates the data directory, which somebody may have deleted.
pub(super) fn prepare(folder: &Path) -> io::Result<()> {
    for path in [folder.to_owned(), folder.join(ROOT)] {
        if !path.is_dir() {
            fs::create_dir(&path)?;
            whole_file::sync_parent(&path)?;
            fs::write(folder.join("README.txt"), NOTE)?;
        }
    }
    Ok(())
}

/// Describes a failure, and what to do about it, for the backup's alarm.
pub(super) fn problem(error: &anyhow::Error) -> String {
    if drive::is_full(error) {
        NO_ROOM.into()
    } else {
        format!("it cannot be kept ({error:#}); name a drive for the backup")
    }
}
