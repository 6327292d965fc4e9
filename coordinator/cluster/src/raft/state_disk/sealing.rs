//! Seals a journal: rewrites it as an archive file, in which each log's frames lie together and are compressed.
//!
//! The sealed file replaces the journal by a rename. So the name always stands for the same frames, and whoever copies
//! the folder gets them in one form or the other.

use std::{
    collections::BTreeSet,
    fs::{self, File, OpenOptions},
    io::{self, Write},
    os::unix::fs::OpenOptionsExt,
    path::Path,
};

use anyhow::Result;
use bytes::Bytes;
use protocol::{
    frame::Frame,
    ids::{LogId, Sequence},
    watermark::Watermark,
};
use store::{page_cache, whole_file};

use super::{
    StateDisk,
    archive_file::{self, MEMBER_BYTES, Reader, Span},
    journal::{self, Indexed, SegmentNumber},
    run::{self, RUN_BYTES, Run},
    segments::Members,
};

/// A plain run of this length compresses well by itself, so its frames are not decoded and merged with their neighbours.
/// Most of a backlog's runs are that long, and decoding them would slow its delivery.
const LONG_RUN_BYTES: usize = 8 * 1024;

/// Writes the members of one sealed segment.
struct Writer {
    file: File,
    bytes: u64,
    members: Members,
    /// The next member's packed runs, and the frames after them that are not packed yet.
    packed: Vec<(Sequence, Bytes)>,
    frames: Vec<Frame>,
    /// The runs that were encoded anew, by their logs and last sequences. They are decoded when they are read back.
    encoded_anew: BTreeSet<(LogId, Sequence)>,
    /// The size that the next member has as frames, at most.
    pending_bytes: usize,
}

impl StateDisk {
    /// Returns the journals that take no more frames.
    pub(in crate::raft) fn full_journals(&self) -> Vec<SegmentNumber> {
        let tail = self.journals.tail();
        let all = self.journals.files().into_keys();
        all.filter(|segment| tail.as_ref().is_none_or(|tail| tail.segment != *segment))
            .collect()
    }

    /// Seals one of the [`Self::full_journals`]. After an error the journal is unchanged, or only its rows lag behind.
    pub(in crate::raft) fn seal(&self, segment: SegmentNumber) -> Result<()> {
        let sealed = self.try_seal(segment);
        if sealed.is_err() {
            let _ = fs::remove_file(self.archive.segment_path(segment).with_extension("new"));
            // If a damaged record was the cause, the next attempt leaves it out.
            self.check_journals()?;
        }
        sealed
    }

    fn try_seal(&self, segment: SegmentNumber) -> Result<()> {
        let _one = self.lock_journal_rewrites();
        let Some(source) = self.journals.files().remove(&segment) else {
            return Ok(());
        };
        let path = self.archive.segment_path(segment);
        let new = path.with_extension("new");
        let (file, members) = write(&source, &self.journals.runs_in(segment), &new)?;
        fs::rename(&new, &path)?;
        whole_file::sync_parent(&path)?;
        self.put_segment(segment, &members)?;
        // A reader asks the journals first, so it finds each frame in one of the two.
        self.archive.insert_members(segment, &members);
        self.archive.hold(segment, file);
        self.journals.remove(segment);
        tracing::info!(
            segment,
            members = members.len(),
            "a journal's frames have moved to the archive"
        );
        Ok(())
    }
}

/// Writes `runs` durably to `path`, and reads them back from the disk.
fn write(source: &File, runs: &[Indexed], path: &Path) -> Result<(File, Members)> {
    let mut options = OpenOptions::new();
    let mut writer = Writer {
        file: options
            .read(true)
            .write(true)
            .create(true)
            .truncate(true)
            .mode(0o600)
            .open(path)?,
        bytes: 0,
        members: Vec::new(),
        frames: Vec::new(),
        packed: Vec::new(),
        encoded_anew: BTreeSet::new(),
        pending_bytes: 0,
    };
    for consecutive in runs.chunk_by(|one, next| one.log == next.log && one.last.next() == next.first) {
        for run in consecutive {
            writer.add(run.last, journal::read(source, run.run)?)?;
        }
        writer.end_member()?;
    }
    writer.file.sync_all()?;
    page_cache::forget(&writer.file)?;
    for &(span, offset) in &writer.members {
        for packed in Reader::open(path, offset, span, Sequence(0))? {
            let packed = packed?;
            if writer.encoded_anew.contains(&(packed.log, packed.last)) {
                run::frames(packed.run)?;
            }
        }
    }
    Ok((writer.file, writer.members))
}

impl Writer {
    fn add(&mut self, last: Sequence, run: Bytes) -> Result<()> {
        if self.pending_bytes >= MEMBER_BYTES {
            self.end_member()?;
        }
        if run::is_packed(&run) || run.len() >= LONG_RUN_BYTES {
            self.pack_frames()?;
            self.pending_bytes += RUN_BYTES;
            self.packed.push((
                last,
                if run::is_packed(&run) {
                    run
                } else {
                    run::pack(&run)?
                },
            ));
        } else {
            let frames = run::frames(run)?;
            self.pending_bytes += frames.iter().map(|frame| frame.bytes().len()).sum::<usize>();
            self.frames.extend(frames);
        }
        Ok(())
    }

    fn pack_frames(&mut self) -> Result<()> {
        for run in Run::of(&std::mem::take(&mut self.frames)) {
            self.encoded_anew.insert((run.log(), run.last()));
            self.packed.push((run.last(), run.packed()?));
        }
        Ok(())
    }

    fn end_member(&mut self) -> Result<()> {
        self.pack_frames()?;
        let runs = std::mem::take(&mut self.packed);
        self.pending_bytes = 0;
        let (Some((_, first)), Some((_, last))) = (runs.first(), runs.last()) else {
            return Ok(());
        };
        let (first, last) = (run::frames(first.clone())?, run::frames(last.clone())?);
        let ends = first.first().zip(last.last());
        let (first, last) = ends.ok_or(io::Error::from(io::ErrorKind::InvalidData))?;
        let span = Span {
            log: first.log(),
            after: run::watermark_before(first),
            end: Watermark::after(last),
        };
        let member = archive_file::encode(span, &runs)?;
        self.file.write_all(&member)?;
        self.members.push((span, self.bytes));
        self.bytes += member.len() as u64;
        Ok(())
    }
}
