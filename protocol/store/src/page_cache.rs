//! Evicts a file from the page cache, so that verification reads what is really on the disk. After a failed fsync,
//! Linux marks the pages as clean. Readers then see data that was never written, the next fsync succeeds, and a power
//! cut loses the data.

use std::{fs::File, io};

use rustix::fs::{Advice, fadvise};

/// Evicts `file` from the page cache, so that the next read comes from the disk.
pub fn forget(file: &File) -> io::Result<()> {
    // Dirty pages are not evicted, so write them first. An error is ignored, because the next read will show what is
    // missing.
    let _ = file.sync_data();
    Ok(fadvise(file, 0, None, Advice::DontNeed)?)
}
