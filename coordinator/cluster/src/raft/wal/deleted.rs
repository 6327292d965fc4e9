//! Detects and rewrites segments that were deleted, renamed or replaced while they were open.

use std::io;

use store::held_file;

use super::{Segment, Wal, numbers};

impl Segment {
    /// Returns whether the next start would not find this file.
    pub(super) fn is_displaced(&self) -> bool {
        held_file::is_displaced(&self.file, &self.path)
    }
}

impl Wal {
    pub(in crate::raft) fn is_displaced(&self) -> bool {
        self.segments.values().any(Segment::is_displaced)
    }

    /// Rewrites the displaced segments from their open files. The log must be reopened before it can be written again.
    pub(in crate::raft) fn put_back(&mut self) -> io::Result<()> {
        self.failed
            .get_or_insert_with(|| "its files were deleted".to_owned());
        for segment in self.segments.values().filter(|segment| segment.is_displaced()) {
            held_file::put_back(&segment.file, &segment.path)?;
        }
        // An older copy brings purged segments along, and a torn one of those would count as damage.
        for number in numbers(&self.dir)? {
            if !self.segments.contains_key(&number) {
                held_file::set_aside(&self.path(number))?;
            }
        }
        Ok(())
    }
}
