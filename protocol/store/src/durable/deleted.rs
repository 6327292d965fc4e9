//! Recovers from the deletion of an open store's files, as when somebody deletes the logs to free a full disk. While
//! this process lives it can still read the database through its open handle, and rewrites the files from that. Writes
//! to a deleted file are never acknowledged.

use std::{io, os::unix::fs::MetadataExt, sync::PoisonError};

use super::Durable;
use crate::{directory, held_file, whole_file};

pub(super) const DATABASE_FILE: &str = "db";
pub(super) const SETTINGS_FILE: &str = "conf";

impl Durable {
    /// Returns whether the database file was unlinked, so that its data would be lost when this process ends.
    pub fn is_deleted(&self) -> bool {
        self.0.file.metadata().is_ok_and(|file| file.nlink() == 0)
    }

    /// Returns whether the database file was deleted, renamed or replaced, so that the next start would not open it.
    pub fn is_displaced(&self) -> bool {
        held_file::is_displaced(&self.0.file, &self.0.dir.join(DATABASE_FILE))
    }

    /// Recreates the files of a deleted database. This handle accepts nothing afterwards, so open the store again.
    pub fn put_back(&self) -> io::Result<()> {
        let _one = self.0.committing.lock().unwrap_or_else(PoisonError::into_inner);
        if self.check().is_ok() {
            self.fail("its files were deleted".to_owned());
        }
        let dir = &self.0.dir;
        directory::create(dir)?;
        whole_file::replace(&dir.join(SETTINGS_FILE), &self.0.settings)?;
        held_file::put_back(&self.0.file, &dir.join(DATABASE_FILE))
    }
}
