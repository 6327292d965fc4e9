//! Detects and rewrites segments that were unlinked while they were open.

use std::{
    fs::{self, File},
    io::{self, Seek},
    os::unix::fs::MetadataExt,
};

use super::{Segment, Wal};

impl Segment {
    /// Returns whether the file has been unlinked, so that its contents would be lost when this process ends.
    pub(super) fn is_deleted(&self) -> bool {
        self.file.metadata().is_ok_and(|file| file.nlink() == 0)
    }
}

impl Wal {
    pub(in crate::raft) fn is_deleted(&self) -> bool {
        self.segments.values().any(Segment::is_deleted)
    }

    /// Rewrites the deleted segments from their open files. The log must be reopened before it can be written again.
    pub(in crate::raft) fn put_back(&mut self) -> io::Result<()> {
        self.failed
            .get_or_insert_with(|| "its files were deleted".to_owned());
        fs::create_dir_all(&self.dir)?;
        for segment in self.segments.values().filter(|segment| segment.is_deleted()) {
            let mut new = File::create(&segment.path)?;
            let mut deleted = &*segment.file;
            deleted.rewind()?;
            io::copy(&mut deleted, &mut new)?;
            new.sync_all()?;
        }
        File::open(&self.dir)?.sync_all()
    }
}
