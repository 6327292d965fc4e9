//! Quarantine: moves the directory of an untrustworthy log aside. Nothing is deleted, because a person may still need
//! every byte.
//!
//! It cannot preserve what sled has already destroyed. sled's recovery zeroes the segments that it cannot read
//! (measured: one flipped byte in a 40 MiB file led to 4 MiB being overwritten). So the frames after the damage must
//! come from elsewhere: the copy made before opening, the peer or the centre.

use std::{
    io,
    path::{Path, PathBuf},
};

use protocol::time::Instant;

use crate::{Doubt, directory};

/// The maximum number of quarantines of one directory within the same millisecond.
const SAME_TIME_MAX: u32 = 1000;

/// Renames the directory to `<dir>.quarantine-<ms since the epoch>-<reason>`, and returns the new path. The log must no
/// longer be open in this process. A hung opening may still have it open, and then writes into the quarantined
/// directory.
pub fn quarantine(dir: &Path, doubt: &Doubt, now: Instant) -> io::Result<PathBuf> {
    let stem = format!("{}.quarantine-{}-{}", dir.display(), now.0, doubt.slug());
    let target = (0..SAME_TIME_MAX)
        .map(|copy| {
            if copy == 0 {
                stem.clone()
            } else {
                format!("{stem}-{copy}")
            }
        })
        .map(PathBuf::from)
        .find(|target| !target.exists())
        .ok_or_else(|| io::Error::new(io::ErrorKind::AlreadyExists, format!("{stem} and its like exist")))?;
    std::fs::rename(dir, &target)?;
    directory::sync(&directory::parent(dir))?;
    tracing::error!(dir = %dir.display(), kept = %target.display(), reason = %doubt, "a log was put into quarantine");
    Ok(target)
}
