//! File operations that are durable on FAT32 too. On FAT32, the directory entry stores a file's location and size.
//! After a rename, Linux writes those only when the file itself is synced, and until then a replaced entry points to
//! freed clusters.

use std::{
    fs::{self, File},
    io,
    path::Path,
};

use store::whole_file;

/// Renames a file or folder durably. `to` must not exist.
pub(crate) fn rename(from: &Path, to: &Path) -> io::Result<()> {
    fs::rename(from, to)?;
    File::open(to)?.sync_all()?;
    whole_file::sync_parent(to)
}

/// Writes a whole file. A crash may leave neither the old file nor the new one.
pub(crate) fn write(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let beside = path.with_extension("new");
    remove(&beside)?;
    whole_file::create(&beside, bytes)?;
    remove(path)?;
    rename(&beside, path)
}

/// Deletes a file durably, if it exists.
pub(crate) fn remove(path: &Path) -> io::Result<()> {
    match fs::remove_file(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        removed => removed.and_then(|()| whole_file::sync_parent(path)),
    }
}
