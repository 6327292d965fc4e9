//! The ballast: a file whose only purpose is to occupy space. It is deleted when the disk is almost full, so that
//! accepted data, the end of the log and a restart still have room. It is recreated once there is space again.

use std::{
    fs::{self, File},
    io::{self, ErrorKind, Write},
    path::{Path, PathBuf},
};

use rustix::fs::{FallocateFlags, fallocate};

const FILE: &str = "ballast";

/// The zeros that are written repeatedly if the file system does not support `fallocate`.
static CHUNK: [u8; 64 * 1024] = [0; 64 * 1024];

#[derive(Debug)]
pub(super) struct Ballast {
    path: PathBuf,
    bytes: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Step {
    Leave,
    Release,
    Make,
}

/// Decides what to do with the ballast from the `free` bytes. `held` is its current size, and `wanted` its target size.
pub(super) fn step(free: u64, high_water: u64, held: u64, wanted: u64) -> Step {
    let plenty = wanted.saturating_mul(2).saturating_add(high_water);
    if held > 0 && free < high_water / 4 {
        Step::Release
    } else if held < wanted && free >= plenty {
        Step::Make
    } else {
        Step::Leave
    }
}

impl Ballast {
    /// Describes the ballast in `directory`, with a target size of `wanted` bytes, capped at `most`.
    pub(super) fn of(directory: &Path, wanted: u64, most: u64) -> Self {
        Self {
            path: directory.join(FILE),
            bytes: wanted.min(most),
        }
    }

    /// Returns the target size in bytes.
    pub(super) fn wanted(&self) -> u64 {
        self.bytes
    }

    /// Returns the file's current size, or 0 if it does not exist.
    pub(super) fn held(&self) -> u64 {
        fs::metadata(&self.path).map_or(0, |metadata| metadata.len())
    }

    /// Creates the file. Blocks. A partly written file is removed.
    pub(super) fn make(&self) -> io::Result<()> {
        let made = self.write();
        if made.is_err() {
            self.release()?;
        }
        made
    }

    fn write(&self) -> io::Result<()> {
        let mut file = File::create(&self.path)?;
        if fallocate(&file, FallocateFlags::empty(), 0, self.bytes).is_err() {
            let mut left = self.bytes;
            while left > 0 {
                let length = left.min(CHUNK.len() as u64);
                file.write_all(&CHUNK[..length as usize])?;
                left -= length;
            }
        }
        file.sync_all()
    }

    pub(super) fn release(&self) -> io::Result<()> {
        match fs::remove_file(&self.path) {
            Err(error) if error.kind() != ErrorKind::NotFound => Err(error),
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MIB: u64 = 1 << 20;

    #[test]
    fn it_is_released_only_when_nearly_nothing_is_left_and_made_again_only_when_there_is_plenty() {
        let step = |free, held| step(free * MIB, 64 * MIB, held * MIB, 64 * MIB);
        assert_eq!(step(1_000, 64), Step::Leave);
        assert_eq!(
            step(63, 64),
            Step::Leave,
            "answers are refused; that may be enough"
        );
        assert_eq!(step(15, 64), Step::Release);
        assert_eq!(step(79, 0), Step::Leave, "making it would fill the disk again");
        assert_eq!(step(191, 0), Step::Leave);
        assert_eq!(step(192, 0), Step::Make);
    }

    #[test]
    fn it_takes_its_room_and_gives_it_back() {
        let directory = tempfile::tempdir().unwrap();
        let ballast = Ballast::of(directory.path(), MIB, u64::MAX);
        ballast.make().unwrap();
        assert_eq!(ballast.held(), MIB);
        ballast.release().unwrap();
        ballast.release().unwrap();
        assert_eq!(ballast.held(), 0);
        assert_eq!(Ballast::of(directory.path(), MIB, 100).wanted(), 100);
    }
}
