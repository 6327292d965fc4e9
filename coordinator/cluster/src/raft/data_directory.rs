//! The names in a coordinator's data directory, and the marker file which records that Raft's log has begun.

use std::{io, path::Path};

use store::whole_file;

pub(super) const LOG_DIRECTORY: &str = "raft";
pub(super) const STATE_DIRECTORY: &str = "state";
const LOG_MARK: &str = "raft-begun";

/// Returns whether this data directory has ever had a Raft log.
pub fn has_begun(data: &Path) -> bool {
    data.join(LOG_MARK).exists()
}

/// Creates the marker file which records, outside the log, that a log exists.
pub(super) fn set_mark(data: &Path) -> io::Result<()> {
    let mark = data.join(LOG_MARK);
    if !mark.exists() {
        whole_file::mark(&mark)?;
    }
    Ok(())
}
