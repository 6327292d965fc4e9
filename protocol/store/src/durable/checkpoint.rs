//! A copy of a closed store, by which an opening can be undone. sled cannot open a database without writing to it, and
//! it overwrites whatever follows a damaged place.
//!
//! The copy is synced only if it is put back, so it usually never reaches the disk. One that a crash has left is never
//! used.

use std::{
    fs::{self, File},
    io::{self, ErrorKind},
    os::unix::fs::{MetadataExt, chown},
    path::{Path, PathBuf},
    thread,
};

use rustix::fs::{CWD, RenameFlags, renameat_with, statvfs};

use super::{LOCK_ATTEMPTS, LOCK_PAUSE, deleted::DATABASE_FILE};
use crate::{held_file, whole_file};

/// The free space that a copy must leave, so that it never keeps a daemon from starting.
const FREE_BYTES_MIN: u64 = 256 << 20;

/// The copy of a store's directory, which lies beside it. Dropping this deletes the copy.
#[derive(Debug)]
pub struct Checkpoint {
    dir: PathBuf,
    copy: PathBuf,
    /// The database file that was copied.
    database: File,
}

impl Checkpoint {
    /// Copies the store in `dir`. Fails if there is none, if it is open, or if the disk lacks room. Blocks.
    pub fn take(dir: &Path) -> io::Result<Self> {
        let dir = dir.canonicalize()?;
        let database = File::open(dir.join(DATABASE_FILE))?;
        // sled takes the same lock, and releases it a moment after it was closed.
        let is_locked = |_| {
            database
                .try_lock()
                .inspect_err(|_| thread::sleep(LOCK_PAUSE))
                .is_ok()
        };
        if !(0..LOCK_ATTEMPTS).any(is_locked) {
            return Err(ErrorKind::ResourceBusy.into());
        }
        let checkpoint = Self {
            copy: dir.with_extension("while-starting"),
            dir,
            database,
        };
        checkpoint.remove_copy()?;
        let disk = statvfs(&checkpoint.dir)?;
        if disk.f_bavail.saturating_mul(disk.f_frsize)
            < checkpoint.database.metadata()?.len() + FREE_BYTES_MIN
        {
            return Err(ErrorKind::StorageFull.into());
        }
        copy(&checkpoint.dir, &checkpoint.copy)?;
        checkpoint.database.unlock()?;
        Ok(checkpoint)
    }

    /// Exchanges the directory for the copy, in one step. Fails if the directory has another database by now, because
    /// that may be a person's only copy. Blocks.
    pub fn put_back(self) -> io::Result<()> {
        sync(&self.copy)?;
        if held_file::is_displaced(&self.database, &self.dir.join(DATABASE_FILE)) {
            return Err(io::Error::other("the database was replaced meanwhile"));
        }
        renameat_with(CWD, &self.copy, CWD, &self.dir, RenameFlags::EXCHANGE)?;
        whole_file::sync_parent(&self.dir)
    }

    fn remove_copy(&self) -> io::Result<()> {
        match fs::remove_dir_all(&self.copy) {
            Err(error) if error.kind() != ErrorKind::NotFound => Err(error),
            _ => Ok(()),
        }
    }
}

impl Drop for Checkpoint {
    fn drop(&mut self) {
        if let Err(error) = self.remove_copy() {
            tracing::warn!(path = %self.copy.display(), %error, "a copy that is not needed any more cannot be removed");
        }
    }
}

/// Copies a file or a directory with its permissions and, where this user may, with its owner and time.
fn copy(from: &Path, to: &Path) -> io::Result<()> {
    let original = fs::metadata(from)?;
    if original.is_dir() {
        fs::create_dir(to)?;
        for entry in fs::read_dir(from)? {
            let name = entry?.file_name();
            copy(&from.join(&name), &to.join(&name))?;
        }
        fs::set_permissions(to, original.permissions())?;
    } else {
        fs::copy(from, to)?;
    }
    let _ = File::open(to)?.set_modified(original.modified()?);
    let _ = chown(to, Some(original.uid()), Some(original.gid()));
    Ok(())
}

fn sync(path: &Path) -> io::Result<()> {
    if path.is_dir() {
        fs::read_dir(path)?.try_for_each(|entry| sync(&entry?.path()))?;
    }
    File::open(path)?.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_is_put_back_only_over_the_database_that_it_was_made_of() {
        let folder = tempfile::tempdir().unwrap();
        let (dir, database) = (folder.path().join("state"), folder.path().join("state/db"));
        fs::create_dir(&dir).unwrap();
        fs::write(&database, "before").unwrap();
        let checkpoint = Checkpoint::take(&dir).unwrap();
        fs::write(&database, "opened").unwrap();
        checkpoint.put_back().unwrap();
        assert_eq!(fs::read(&database).unwrap(), b"before");
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);

        let checkpoint = Checkpoint::take(&dir).unwrap();
        fs::rename(&dir, folder.path().join("older")).unwrap();
        fs::create_dir(&dir).unwrap();
        fs::write(&database, "a person's").unwrap();
        assert!(checkpoint.put_back().is_err());
        assert_eq!(fs::read(&database).unwrap(), b"a person's");
    }
}
