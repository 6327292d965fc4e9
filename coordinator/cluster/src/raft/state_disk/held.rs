//! Writes segments anew that somebody has deleted while the coordinator runs. The journals and the newest sealed
//! segments are held open, like the database, because no other disk may have their frames yet.

use std::{
    fs::{self, File, OpenOptions},
    io::{self, Seek},
    os::unix::fs::{MetadataExt, OpenOptionsExt},
    path::PathBuf,
    sync::Arc,
};

use store::whole_file;

use super::StateDisk;

impl StateDisk {
    pub(in crate::raft) fn is_deleted(&self) -> bool {
        self.store.is_deleted() || !self.deleted_segments().is_empty()
    }

    /// Recreates the files that somebody has deleted. The store must be reopened before the next write.
    pub(in crate::raft) fn put_back(&self) -> io::Result<()> {
        if self.store.is_deleted() {
            self.store.put_back()?;
        }
        let _no_writer = (self.journals.tail(), self.lock_journal_rewrites());
        for (path, file) in self.deleted_segments() {
            self.archive.create_dir()?;
            let (new, mut deleted) = (path.with_extension("new"), &*file);
            let mut copy = OpenOptions::new()
                .write(true)
                .create(true)
                .truncate(true)
                .mode(0o600)
                .open(&new)?;
            deleted.rewind()?;
            io::copy(&mut deleted, &mut copy)?;
            copy.sync_all()?;
            fs::rename(&new, &path)?;
            whole_file::sync_parent(&path)?;
        }
        Ok(())
    }

    fn deleted_segments(&self) -> Vec<(PathBuf, Arc<File>)> {
        let mut held = self.archive.held();
        held.extend(self.journals.files());
        let unlinked = held
            .into_iter()
            .filter(|(_, file)| file.metadata().is_ok_and(|file| file.nlink() == 0));
        // A file that was replaced is unlinked too, as when a journal is sealed.
        unlinked
            .map(|(segment, file)| (self.archive.segment_path(segment), file))
            .filter(|(path, _)| !path.exists())
            .collect()
    }
}
