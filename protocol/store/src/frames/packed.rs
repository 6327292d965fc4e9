//! A complete (finished) log in plain files: the usual `<dir>/head`, and `<dir>/frames`, in which each frame follows
//! its length (4 bytes, big-endian). It costs no memory while nobody reads it, whereas an open database takes 8 MiB of
//! memory and as much disk space.
//!
//! If `frames` exists it is authoritative, whatever remains of a database beside it. It is renamed into place only once
//! it is complete, and removed only once a database has all its frames again.

use std::{
    fs::File,
    io::{self, BufRead, BufReader, ErrorKind, Read},
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
    sync::atomic::{AtomicUsize, Ordering},
};

use bytes::Bytes;
use protocol::{
    frame::Frame,
    ids::{LogId, Sequence},
    limits::FRAME_BYTES_MAX,
    watermark::{Continuity, Watermark},
};

use super::{HEAD, head::HeadFile};
use crate::{Doubt, OpenError, StoreError, SyncMode, directory, held_file, page_cache};

pub(super) const PACKED: &str = "frames";

const LENGTH_BYTES: usize = 4;

/// The sparse index stores the file offset of every Nth frame, and this is N.
const REMEMBERED: u64 = 32;

/// The maximum number of `frames` files that are kept open, so that the process does not run out of file descriptors. A
/// file that is kept open can be restored if somebody deletes it.
const OPEN_MAX: usize = 200;

static OPEN: AtomicUsize = AtomicUsize::new(0);

/// The `frames` file of a complete log, with a sparse index from sequence to file offset.
#[derive(Debug)]
pub(super) struct Packed {
    path: PathBuf,
    open: Option<Held>,
    places: Vec<(Sequence, u64)>,
    bytes: u64,
}

/// An open file that counts against [`OPEN_MAX`].
#[derive(Debug)]
struct Held(File);

impl Held {
    fn hold(file: File) -> Option<Self> {
        let before = OPEN.fetch_add(1, Ordering::Relaxed);
        let held = Self(file);
        (before < OPEN_MAX).then_some(held)
    }
}

impl Drop for Held {
    fn drop(&mut self) {
        OPEN.fetch_sub(1, Ordering::Relaxed);
    }
}

pub(super) struct Verified {
    pub(super) packed: Packed,
    pub(super) log: LogId,
    pub(super) head: Watermark,
}

/// Returns whether `dir` contains a complete log in plain files.
pub fn is_complete(dir: &Path) -> bool {
    dir.join(PACKED).is_file()
}

/// Verifies every frame of a complete log and calls `visit` for each, as [`super::FrameLog::open`] does. After damage,
/// the head file may name an earlier end than the `frames` file has. The later frames are then accepted if they chain
/// correctly, and the head file is rewritten.
pub(super) fn verify(
    dir: &Path,
    expected: Option<LogId>,
    visit: &mut dyn FnMut(&Frame),
) -> Result<Result<Verified, Doubt>, OpenError> {
    let refuse = OpenError::io(dir);
    let (mut head_file, head) = match HeadFile::open(&dir.join(HEAD), SyncMode::Durable).map_err(refuse)? {
        Ok(opened) => opened,
        Err(doubt) => return Ok(Err(doubt)),
    };
    if let Some(expected) = expected.filter(|expected| *expected != head.log) {
        let found = head.log;
        return Ok(Err(Doubt::OtherLog { expected, found }));
    }
    let path = dir.join(PACKED);
    let file = File::open(&path).map_err(refuse)?;
    page_cache::forget(&file).map_err(refuse)?;
    let mut reader = BufReader::new(&file);
    let (mut mark, mut places) = (Watermark::default(), Places::default());
    while !reader.fill_buf().map_err(refuse)?.is_empty() {
        let at = mark.sequence.next();
        let damaged = |why: String| Doubt::Damaged { at, why };
        let bytes = match next(&mut reader) {
            Ok(bytes) => bytes,
            Err(error) if error.kind() == ErrorKind::UnexpectedEof => break,
            Err(error) if error.kind() == ErrorKind::InvalidData => {
                return Ok(Err(damaged(error.to_string())));
            }
            Err(error) => return Err(refuse(error)),
        };
        let frame = match Frame::parse(bytes) {
            Ok(frame) if frame.log() == head.log && mark.continuity(&frame) == Continuity::Next => frame,
            Ok(_) => return Ok(Err(damaged("another frame lies in its place".to_owned()))),
            Err(error) => return Ok(Err(damaged(error.to_string()))),
        };
        places.pass(&frame);
        visit(&frame);
        let before = std::mem::replace(&mut mark, Watermark::after(&frame));
        let reaches_head = before.sequence < head.mark.sequence && head.mark.sequence <= mark.sequence;
        if reaches_head && mark != head.mark {
            return Ok(Err(Doubt::OtherHistory(head.mark.sequence)));
        }
    }
    if mark.sequence < head.mark.sequence || places.at < file.metadata().map_err(refuse)?.len() {
        return Ok(Err(Doubt::Short {
            found: mark.sequence,
            expected: head.mark.sequence.max(mark.sequence.next()),
        }));
    }
    if mark != head.mark {
        head_file
            .write(mark)
            .and_then(|()| head_file.sync())
            .map_err(refuse)?;
    }
    Ok(Ok(Verified {
        packed: places.packed(path, file),
        log: head.log,
        head: mark,
    }))
}

fn next(reader: &mut impl Read) -> io::Result<Bytes> {
    let mut length = [0; LENGTH_BYTES];
    reader.read_exact(&mut length)?;
    let length = u32::from_be_bytes(length) as usize;
    if length > FRAME_BYTES_MAX {
        return Err(io::Error::new(
            ErrorKind::InvalidData,
            format!("a frame of {length} bytes"),
        ));
    }
    let mut bytes = vec![0; length];
    reader.read_exact(&mut bytes)?;
    Ok(bytes.into())
}

/// Builds the sparse index of file offsets while the frames are read or written.
#[derive(Default)]
pub(super) struct Places {
    remembered: Vec<(Sequence, u64)>,
    frames: u64,
    at: u64,
}

impl Places {
    pub(super) fn pass(&mut self, frame: &Frame) {
        if self.frames.is_multiple_of(REMEMBERED) {
            self.remembered.push((frame.first(), self.at));
        }
        self.frames += 1;
        self.at += (LENGTH_BYTES + frame.bytes().len()) as u64;
    }

    pub(super) fn packed(self, path: PathBuf, file: File) -> Packed {
        Packed {
            path,
            open: Held::hold(file),
            places: self.remembered,
            bytes: self.at,
        }
    }
}

impl Packed {
    /// Reads frames, starting with the frame that contains the sequence `from`. Their total size is at most
    /// `bytes_max`, except that one frame is always allowed.
    pub(super) fn read(&self, from: Sequence, bytes_max: usize) -> Result<Vec<Frame>, StoreError> {
        let failed = |why: String| StoreError::Failed {
            dir: directory::parent(&self.path),
            why,
        };
        let opened;
        let file = if let Some(held) = &self.open {
            &held.0
        } else {
            opened = File::open(&self.path).map_err(|error| failed(error.to_string()))?;
            &opened
        };
        let after = self.places.partition_point(|(first, _)| *first <= from);
        let place = self.places.get(after.saturating_sub(1));
        let mut reader = BufReader::new(Part {
            file,
            next: place.map_or(0, |(_, at)| *at),
            end: self.bytes,
        });
        let (mut frames, mut bytes) = (Vec::new(), 0);
        loop {
            let read = match next(&mut reader) {
                Ok(read) => read,
                Err(error) if error.kind() == ErrorKind::UnexpectedEof => return Ok(frames),
                Err(error) => return Err(failed(error.to_string())),
            };
            let frame = Frame::parse(read).map_err(|error| failed(error.to_string()))?;
            if frame.last() < from {
                continue;
            }
            if !frames.is_empty() && bytes + frame.bytes().len() > bytes_max {
                return Ok(frames);
            }
            bytes += frame.bytes().len();
            frames.push(frame);
        }
    }

    /// Returns whether the file was deleted, renamed or replaced. This can be detected only if the file was kept open.
    pub(super) fn is_displaced(&self) -> bool {
        let open = self.open.as_ref();
        open.is_some_and(|held| held_file::is_displaced(&held.0, &self.path))
    }

    /// Recreates a displaced file from its open handle.
    pub(super) fn put_back(&self) -> io::Result<()> {
        let open = self.open.as_ref();
        open.map_or(Ok(()), |held| held_file::put_back(&held.0, &self.path))
    }

    pub(super) fn dir(&self) -> PathBuf {
        directory::parent(&self.path)
    }
}

/// Reads a byte range of a file with positional reads, so that concurrent readers do not share a cursor.
struct Part<'a> {
    file: &'a File,
    next: u64,
    end: u64,
}

impl Read for Part<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let left = usize::try_from(self.end - self.next).unwrap_or(usize::MAX);
        let wanted = buffer.len().min(left);
        let read = self.file.read_at(&mut buffer[..wanted], self.next)?;
        self.next += read as u64;
        Ok(read)
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::frames::{DATABASE, FrameReader, FrameStore, OpenOutcome, chain, open_complete};

    fn completed(dir: &Path, chain: &[Frame]) -> FrameReader {
        chain::written(dir, chain);
        let OpenOutcome::Opened { log, .. } = chain::opened(dir).unwrap().0 else {
            panic!("it is sound")
        };
        log.complete()
    }

    #[test]
    fn a_complete_log_reads_as_before_and_leaves_its_database() {
        let place = tempfile::tempdir().unwrap();
        let dir = place.path().join("log");
        let frames = chain::frames(100, 3);
        let reader = completed(&dir, &frames);
        assert!(is_complete(&dir) && !dir.join(DATABASE).exists());
        let mut shown = Vec::new();
        let again = open_complete(&dir, Some(chain::log()), &mut |frame| shown.push(frame.clone()));
        let again = again.unwrap().unwrap();
        assert_eq!(shown, frames);
        for reader in [&reader, &again] {
            assert_eq!(reader.head(), Watermark::after(&frames[99]));
            assert_eq!(reader.read(Sequence(1), usize::MAX).unwrap(), frames);
            assert_eq!(
                reader.read(Sequence(200), 1).unwrap(),
                frames[66..67],
                "the frame that holds 200"
            );
            assert!(reader.read(Sequence(301), 1).unwrap().is_empty());
        }
    }

    #[test]
    fn more_can_be_appended_to_one_that_was_complete() {
        let place = tempfile::tempdir().unwrap();
        let dir = place.path().join("log");
        let frames = chain::frames(40, 3);
        drop(completed(&dir, &frames[..39]));
        let (outcome, visited) = chain::opened(&dir).unwrap();
        let OpenOutcome::Opened { mut log, .. } = outcome else {
            panic!("{outcome:?}")
        };
        assert_eq!(visited, frames[..39]);
        log.append(&frames[39]).unwrap();
        drop(log);
        assert!(!is_complete(&dir));
        assert_eq!(chain::opened(&dir).unwrap().1, frames);
    }

    #[test]
    fn whatever_is_damaged_is_doubted_and_a_database_beside_it_is_not_asked() {
        let place = tempfile::tempdir().unwrap();
        let dir = place.path().join("log");
        let frames = chain::frames(20, 2);
        drop(completed(&dir, &frames));
        fs::create_dir(dir.join(DATABASE)).unwrap();
        let whole = fs::read(dir.join(PACKED)).unwrap();
        let open = || open_complete(&dir, None, &mut |_| ()).unwrap();
        assert!(open().is_ok());
        for at in (0..whole.len()).step_by(97) {
            let mut damaged = whole.clone();
            damaged[at] ^= 0x20;
            fs::write(dir.join(PACKED), &damaged).unwrap();
            assert!(open().is_err(), "byte {at}");
            fs::write(dir.join(PACKED), &whole[..at]).unwrap();
            assert!(matches!(open(), Err(Doubt::Short { .. })), "cut at {at}");
        }
    }

    #[test]
    fn a_head_that_lost_its_newest_slot_hides_no_frame() {
        let place = tempfile::tempdir().unwrap();
        let dir = place.path().join("log");
        let frames = chain::frames(3, 2);
        drop(completed(&dir, &frames));
        let head = fs::read(dir.join(HEAD)).unwrap();
        let file = fs::read(dir.join(PACKED)).unwrap();
        let open = || open_complete(&dir, None, &mut |_| ()).unwrap();
        for slot in [0, 4096] {
            let mut damaged = head.clone();
            damaged[slot..slot + 4096].fill(0);
            fs::write(dir.join(HEAD), &damaged).unwrap();
            assert_eq!(
                open().unwrap().head(),
                Watermark::after(&frames[2]),
                "slot at {slot}"
            );
            assert_eq!(open().unwrap().read(Sequence(1), usize::MAX).unwrap(), frames);
            // Even with a damaged head slot, a flipped byte anywhere in the file must be detected, so that the frames
            // are refetched or salvaged.
            for at in (0..file.len()).step_by(31) {
                fs::write(dir.join(HEAD), &damaged).unwrap();
                let mut flipped = file.clone();
                flipped[at] ^= 1;
                fs::write(dir.join(PACKED), &flipped).unwrap();
                assert!(open().is_err(), "byte {at} with the slot at {slot}");
                if at > 0 {
                    fs::write(dir.join(PACKED), &file[..at]).unwrap();
                    assert!(open().is_err(), "cut at {at} with the slot at {slot}");
                }
            }
            fs::write(dir.join(PACKED), &file).unwrap();
        }
    }

    #[test]
    fn a_deleted_or_renamed_one_is_written_anew() {
        for is_renamed in [false, true] {
            let place = tempfile::tempdir().unwrap();
            let dir = place.path().join("log");
            let frames = chain::frames(20, 2);
            let reader = completed(&dir, &frames);
            assert!(!reader.is_displaced());
            if is_renamed {
                fs::rename(&dir, place.path().join("elsewhere")).unwrap();
            } else {
                fs::remove_dir_all(&dir).unwrap();
            }
            assert!(reader.is_displaced());
            reader.put_back().unwrap();
            let again = open_complete(&dir, None, &mut |_| ()).unwrap().unwrap();
            assert_eq!(again.read(Sequence(1), usize::MAX).unwrap(), frames);
        }
    }
}
