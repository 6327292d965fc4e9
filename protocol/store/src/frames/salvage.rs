//! Salvages frames from a damaged directory. Frames are found by their magic anywhere in the raw files, and verified by
//! their hash.
//!
//! sled overwrites what it cannot read when it opens a database. So the raw files are copied aside before each opening,
//! if the free space allows. The copy is removed once the log has been verified. This module never
//! modifies the original files.

use std::{
    collections::HashSet,
    fs::{self, File},
    io::{self, Read},
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
};

use bytes::Bytes;
use protocol::{
    frame::Frame,
    hash::Hash,
    ids::{LogId, Sequence},
    limits::FRAME_BYTES_MAX,
};

use super::{DATABASE, packed::PACKED};
use crate::directory;

/// The subdirectory for the copy of the raw files that is kept while a log is opened.
const BEFORE: &str = "before";

/// The room that the copy leaves for the opening, unless the database itself is smaller than this.
const SPARE_BYTES: u64 = 128 * 1024 * 1024;

const WINDOW_BYTES: usize = 4 * 1024 * 1024;

const MAGIC: &[u8] = b"PKF";

/// The locations of the frames that were found, sorted by log and sequence. Their bytes are read only on demand.
#[derive(Debug, Default)]
pub struct Salvage {
    files: Vec<PathBuf>,
    found: Vec<Found>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Found {
    log: LogId,
    first: Sequence,
    file: usize,
    offset: u64,
    bytes: usize,
}

impl Salvage {
    /// Scans a log's directory, quarantined or not, for intact frames. Blocks while it reads.
    pub fn of(dir: &Path) -> io::Result<Self> {
        let mut salvage = Self::default();
        let mut seen = HashSet::new();
        for database in [dir.join(BEFORE), dir.join(DATABASE)] {
            for file in files_of(&database)? {
                salvage.scan(file, &mut seen)?;
            }
        }
        let complete = dir.join(PACKED);
        if complete.is_file() {
            salvage.scan(complete, &mut seen)?;
        }
        salvage.found.sort_unstable();
        Ok(salvage)
    }

    /// Returns the number of distinct frames that were found.
    pub fn len(&self) -> usize {
        self.found.len()
    }

    pub fn is_empty(&self) -> bool {
        self.found.is_empty()
    }

    /// Reads and verifies each frame again, skipping any that are no longer readable.
    pub fn frames(&self) -> impl Iterator<Item = Frame> {
        self.found.iter().filter_map(|found| {
            let mut bytes = vec![0; found.bytes];
            let file = File::open(&self.files[found.file]).ok()?;
            file.read_exact_at(&mut bytes, found.offset).ok()?;
            Frame::parse(Bytes::from(bytes)).ok()
        })
    }

    fn scan(&mut self, path: PathBuf, seen: &mut HashSet<Hash>) -> io::Result<()> {
        let mut file = File::open(&path)?;
        self.files.push(path);
        let (mut window, mut start) = (Vec::with_capacity(WINDOW_BYTES), 0_u64);
        loop {
            let wanted = (WINDOW_BYTES - window.len()) as u64;
            let read = (&mut file).take(wanted).read_to_end(&mut window)?;
            let is_last = read == 0;
            // Any frame that begins before this offset lies entirely within the window.
            let sure = if is_last {
                window.len()
            } else {
                window.len().saturating_sub(FRAME_BYTES_MAX)
            };
            self.look(&window, sure, start, seen);
            if is_last {
                return Ok(());
            }
            window.drain(..sure);
            start += sure as u64;
        }
    }

    fn look(&mut self, window: &[u8], until: usize, start: u64, seen: &mut HashSet<Hash>) {
        let mut at = 0;
        while let Some(next) = find(&window[at..]).map(|offset| at + offset) {
            if next >= until {
                return;
            }
            at = next + MAGIC.len();
            let Some(frame) = Frame::parse_prefix(&window[next..]) else {
                continue;
            };
            at = next + frame.bytes().len();
            if seen.insert(frame.hash()) {
                self.found.push(Found {
                    log: frame.log(),
                    first: frame.first(),
                    file: self.files.len() - 1,
                    offset: start + next as u64,
                    bytes: frame.bytes().len(),
                });
            }
        }
    }
}

fn find(bytes: &[u8]) -> Option<usize> {
    let mut at = 0;
    loop {
        // Search for the first byte alone, which is much faster than comparing the whole magic at each offset.
        at += bytes[at..].iter().position(|byte| *byte == MAGIC[0])?;
        if bytes[at..].starts_with(MAGIC) {
            return Some(at);
        }
        at += 1;
    }
}

/// Lists a sled database's main file and its blob files.
fn files_of(database: &Path) -> io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    let file = database.join("db");
    if file.is_file() {
        files.push(file);
    }
    match fs::read_dir(database.join("blobs")) {
        Ok(entries) => {
            for entry in entries {
                let path = entry?.path();
                if path.is_file() {
                    files.push(path);
                }
            }
        }
        Err(error) if error.kind() == io::ErrorKind::NotFound => {}
        Err(error) => return Err(error),
    }
    Ok(files)
}

/// Copies the raw files aside before sled touches them. Fails if the disk has no room for them. An existing copy is
/// kept: it comes from an opening that did not succeed, and is closer to the original data.
pub(super) fn save_pre_open_copy(dir: &Path) -> io::Result<()> {
    let (before, unfinished) = (dir.join(BEFORE), dir.join("before.new"));
    if before.exists() {
        return Ok(());
    }
    if unfinished.exists() {
        fs::remove_dir_all(&unfinished)?;
    }
    let files = files_of(&dir.join(DATABASE))?;
    let mut bytes = 0;
    for file in &files {
        bytes += fs::metadata(file)?.len();
    }
    let stat = rustix::fs::statvfs(dir)?;
    if stat.f_bavail.saturating_mul(stat.f_frsize) < bytes + bytes.min(SPARE_BYTES) {
        return Err(io::ErrorKind::StorageFull.into());
    }
    fs::create_dir_all(unfinished.join("blobs"))?;
    for file in &files {
        let place = file.strip_prefix(dir.join(DATABASE)).map_err(io::Error::other)?;
        // Half a copy would take the room that the opening needs.
        fs::copy(file, unfinished.join(place)).inspect_err(|_| drop(fs::remove_dir_all(&unfinished)))?;
    }
    fs::rename(&unfinished, &before)
}

/// Removes the copy of the raw files, once the log has been verified.
pub(super) fn remove_pre_open_copy(dir: &Path) {
    let before = dir.join(BEFORE);
    if before.exists()
        && let Err(error) = fs::remove_dir_all(&before).and_then(|()| directory::sync(dir))
    {
        tracing::warn!(dir = %before.display(), %error, "a copy that is not needed any more cannot be removed");
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::frames::{OpenOutcome, chain};

    fn written(dir: &Path) -> Vec<Frame> {
        let frames = chain::frames(200, 3);
        chain::written(dir, &frames);
        frames
    }

    fn opened(dir: &Path) -> OpenOutcome {
        chain::opened(dir).unwrap().0
    }

    #[test]
    fn every_frame_of_a_whole_directory_is_found_in_its_raw_files() {
        let place = tempfile::tempdir().unwrap();
        let dir = place.path().join("log");
        let frames = written(&dir);
        let salvage = Salvage::of(&dir).unwrap();
        assert!(salvage.frames().eq(frames));
    }

    #[test]
    fn what_sled_overwrites_at_open_is_still_found_in_the_copy() {
        let place = tempfile::tempdir().unwrap();
        let dir = place.path().join("log");
        let frames = written(&dir);
        let file = dir.join("sled/db");
        let mut bytes = fs::read(&file).unwrap();
        let middle = bytes.windows(3).position(|three| three == MAGIC).unwrap() + 70;
        bytes[middle] ^= 0x55;
        fs::write(&file, bytes).unwrap();
        let outcome = opened(&dir);
        assert!(matches!(outcome, OpenOutcome::Doubt { .. }), "{outcome:?}");
        let salvage = Salvage::of(&dir).unwrap();
        let lost = frames.len() - salvage.len();
        assert!(lost <= 1, "{lost} of {} frames were not found", frames.len());
    }

    #[test]
    fn only_the_free_room_limits_the_copy() {
        let place = tempfile::tempdir().unwrap();
        let dir = place.path();
        fs::create_dir(dir.join(DATABASE)).unwrap();
        // The file is sparse, so it takes no room itself.
        let database = File::create(dir.join(DATABASE).join("db")).unwrap();
        let stat = rustix::fs::statvfs(dir).unwrap();
        database.set_len(stat.f_blocks * stat.f_frsize).unwrap();
        let refusal = save_pre_open_copy(dir).unwrap_err();
        assert_eq!(refusal.kind(), io::ErrorKind::StorageFull);
        assert_eq!(fs::read_dir(dir).unwrap().count(), 1);

        database.set_len(513 << 20).unwrap();
        save_pre_open_copy(dir).unwrap();
        assert_eq!(
            fs::metadata(dir.join(BEFORE).join("db")).unwrap().len(),
            513 << 20
        );
    }

    #[test]
    fn a_verified_log_leaves_no_copy_behind() {
        let place = tempfile::tempdir().unwrap();
        let dir = place.path().join("log");
        written(&dir);
        for _ in 0..2 {
            assert!(matches!(opened(&dir), OpenOutcome::Opened { .. }));
            assert!(!dir.join(BEFORE).exists());
        }
    }
}
