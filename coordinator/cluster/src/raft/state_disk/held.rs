//! Writes segments anew that somebody has deleted, renamed or replaced while the coordinator runs. The journals and the
//! newest sealed segments are held open, like the database, because no other disk may have their frames yet.

use std::{fs::File, io, path::PathBuf, sync::Arc};

use store::held_file;

use super::StateDisk;

impl StateDisk {
    pub(in crate::raft) fn is_displaced(&self) -> bool {
        let has_displaced_segment = || !self.displaced_segments().is_empty();
        // Sealing replaces a journal too, a moment before the sealed file is held. Only then does this wait for it.
        self.store.is_displaced()
            || has_displaced_segment() && {
                let _no_sealing = self.lock_journal_rewrites();
                has_displaced_segment()
            }
    }

    /// Recreates the displaced files. The store must be reopened before the next write.
    pub(in crate::raft) fn put_back(&self) -> io::Result<()> {
        if self.store.is_displaced() {
            self.store.put_back()?;
        }
        let _no_writer = (self.journals.tail(), self.lock_journal_rewrites());
        for (path, file) in self.displaced_segments() {
            self.archive.create_dir()?;
            held_file::put_back(&file, &path)?;
        }
        Ok(())
    }

    fn displaced_segments(&self) -> Vec<(PathBuf, Arc<File>)> {
        let mut held = self.archive.held();
        held.extend(self.journals.files());
        held.into_iter()
            .map(|(segment, file)| (self.archive.segment_path(segment), file))
            .filter(|(path, file)| held_file::is_displaced(file, path))
            .collect()
    }
}
