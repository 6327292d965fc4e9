//! The folder of archive files, and the catalogue of their members. The catalogue is stored in the database, so startup
//! reads none of the files. Calls that access a file block.

use std::{
    collections::BTreeMap,
    fs::{self, File},
    io,
    path::{Path, PathBuf},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use anyhow::{Result, ensure};
use bytes::Bytes;
use protocol::{
    frame::Frame,
    ids::{LogId, Sequence},
    time::Instant,
    watermark::{Continuity, Watermark},
};
use serde::{Deserialize, Serialize};
use store::{page_cache, whole_file};

use super::{
    StateDiskError,
    archive_file::{self, Reader, Span},
    journal::{SegmentNumber, record::Record},
};
use crate::listing::names_in;

const NOTE: &str = "These are the ANSWERS of all exams. Delete nothing here, also when the disk is full.\n";
const EXTENSION: &str = ".frames";

/// The number of newest sealed segments that are held open. That is more than the state's test writes.
pub(super) const HELD_FILES_MAX: usize = 128;

#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(in crate::raft) struct ArchiveEntry {
    pub(in crate::raft) span: Span,
    pub(in crate::raft) written_at: Instant,
    /// Whether the file's frames are still in the database too.
    pub(in crate::raft) is_in_database: bool,
    #[serde(skip)]
    pub(in crate::raft) is_damaged: bool,
    /// The segment that has the member, and its offset there. `None` if the member has a file of its own.
    #[serde(skip)]
    pub(in crate::raft) place: Option<(SegmentNumber, u64)>,
}

/// The entries by their log and last sequence. They do not overlap. Frames between them are in a journal or the database.
type Catalogue = BTreeMap<(LogId, Sequence), ArchiveEntry>;

/// A handle to the directory of archive files. Clones share its catalogue.
#[derive(Debug, Clone)]
pub(in crate::raft) struct Archive {
    dir: PathBuf,
    catalogue: Arc<Mutex<Catalogue>>,
    /// Serialises writes, because two repairs of one file would use the same temporary name.
    writing: Arc<Mutex<()>>,
    /// Held while a log's next file is chosen and entered, so that two files never begin at the same frame.
    extending: Arc<Mutex<()>>,
    held: Arc<Mutex<BTreeMap<SegmentNumber, Arc<File>>>>,
}

impl ArchiveEntry {
    /// Returns the entry of a file of its own, whose frames the database does not have.
    pub(super) fn new(span: Span) -> Self {
        Self {
            span,
            written_at: Instant(0),
            is_in_database: false,
            is_damaged: false,
            place: None,
        }
    }

    /// Returns whether this coordinator is known to lack some of the file's frames.
    pub(in crate::raft) fn is_lost(&self) -> bool {
        self.is_damaged && !self.is_in_database
    }
}

impl Archive {
    pub(super) fn new(dir: PathBuf) -> Self {
        Self {
            dir,
            catalogue: Arc::default(),
            writing: Arc::default(),
            extending: Arc::default(),
            held: Arc::default(),
        }
    }

    pub(in crate::raft) fn dir(&self) -> &Path {
        &self.dir
    }

    pub(super) fn segment_path(&self, segment: SegmentNumber) -> PathBuf {
        self.dir.join(format!("{segment:08}{EXTENSION}"))
    }

    /// Returns the highest number among the segments in the folder, whichever store wrote them.
    pub(super) fn last_segment_file(&self) -> io::Result<Option<SegmentNumber>> {
        let number = |name: &String| name.strip_suffix(EXTENSION)?.parse().ok();
        Ok(names_in(&self.dir)?.iter().filter_map(number).max())
    }

    pub(super) fn hold(&self, segment: SegmentNumber, file: File) {
        let mut held = self.held.lock().unwrap_or_else(PoisonError::into_inner);
        held.insert(segment, Arc::new(file));
        if held.len() > HELD_FILES_MAX {
            held.pop_first();
        }
    }

    pub(super) fn held(&self) -> BTreeMap<SegmentNumber, Arc<File>> {
        self.held.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub(super) fn lock_ends(&self) -> MutexGuard<'_, ()> {
        self.extending.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn create_dir(&self) -> io::Result<()> {
        if !self.dir.is_dir() {
            fs::create_dir(&self.dir)?;
        }
        whole_file::sync_parent(&self.dir)?;
        whole_file::note(&self.dir, NOTE);
        Ok(())
    }

    pub(super) fn insert(&self, entry: ArchiveEntry) {
        self.catalogue()
            .insert((entry.span.log, entry.span.end.sequence), entry);
    }

    pub(super) fn insert_members(&self, segment: SegmentNumber, members: &[(Span, u64)]) {
        for &(span, offset) in members {
            self.insert(ArchiveEntry {
                place: Some((segment, offset)),
                ..ArchiveEntry::new(span)
            });
        }
    }

    pub(super) fn insert_hole(&self, span: Span) {
        let (after, last) = (span.after.sequence.0, span.end.sequence.0);
        tracing::error!(log = %span.log, after, last, "a part of a journal is damaged or missing");
        self.insert(ArchiveEntry {
            is_damaged: true,
            ..ArchiveEntry::new(span)
        });
    }

    /// Removes the entries of `log` that end after `sequence`, and returns their spans.
    pub(super) fn remove_after(&self, log: LogId, sequence: Sequence) -> Vec<Span> {
        let later = (log, sequence.next())..=(log, Sequence(u64::MAX));
        let mut catalogue = self.catalogue();
        let removed = catalogue.extract_if(later, |_, _| true);
        removed.map(|(_, entry)| entry.span).collect()
    }

    pub(in crate::raft) fn entries(&self, is_wanted: impl Fn(&ArchiveEntry) -> bool) -> Vec<ArchiveEntry> {
        self.catalogue().values().copied().filter(is_wanted).collect()
    }

    pub(super) fn entry(&self, span: Span) -> ArchiveEntry {
        let entry = self.catalogue().get(&(span.log, span.end.sequence)).copied();
        entry.unwrap_or(ArchiveEntry::new(span))
    }

    pub(super) fn spans_of(&self, log: LogId) -> Vec<Span> {
        let catalogue = self.catalogue();
        let entries = catalogue.range((log, Sequence(0))..=(log, Sequence(u64::MAX)));
        entries.map(|(_, entry)| entry.span).collect()
    }

    /// Returns the watermark at the end of the last entry of `log`.
    pub(in crate::raft) fn end(&self, log: LogId) -> Watermark {
        let catalogue = self.catalogue();
        let last = catalogue
            .range((log, Sequence(0))..=(log, Sequence(u64::MAX)))
            .next_back();
        last.map_or_default(|(_, entry)| entry.span.end)
    }

    /// Returns the watermark up to which `log` is archived without a gap.
    pub(in crate::raft) fn end_of_prefix(&self, log: LogId) -> Watermark {
        let next = |end: Watermark, span: Span| if span.after == end { span.end } else { end };
        self.spans_of(log).into_iter().fold(Watermark::default(), next)
    }

    pub(in crate::raft) fn holding(&self, log: LogId, sequence: Sequence) -> Option<Span> {
        self.catalogue()
            .range((log, sequence)..=(log, Sequence(u64::MAX)))
            .next()
            .map(|(_, entry)| entry.span)
            .filter(|span| span.contains(log, sequence))
    }

    /// Returns whether a file with frames of `span` is known to be lost.
    pub(in crate::raft) fn has_lost(&self, span: &Span) -> bool {
        let catalogue = self.catalogue();
        let later = catalogue.range((span.log, span.after.sequence.next())..);
        later
            .take_while(|(_, entry)| entry.span.overlaps(span))
            .any(|(_, entry)| entry.is_lost())
    }

    /// Writes `span` durably into a file of its own. Fails unless `frames` are exactly the frames of `span`.
    pub(super) fn write(&self, span: Span, frames: &[Frame]) -> Result<()> {
        let end = frames.iter().try_fold(span.after, |at, frame| {
            (at.continuity(frame) == Continuity::Next).then(|| Watermark::after(frame))
        });
        ensure!(
            end == Some(span.end),
            "the frames of log {} are not those that were agreed on",
            span.log
        );
        let _one = self.writing.lock().unwrap_or_else(PoisonError::into_inner);
        self.create_dir()?;
        let path = self.own_path(span);
        whole_file::replace(&path, &archive_file::encode(span, &archive_file::pack(frames)?)?)?;
        verify_file(&path, 0, span)
    }

    /// Reads a member's packed runs, starting with the run that contains `from`.
    pub(super) fn read(
        &self,
        span: Span,
        from: Sequence,
    ) -> Result<impl Iterator<Item = Result<Record<Bytes>, StateDiskError>> + use<>, StateDiskError> {
        let (archive, (path, offset)) = (self.clone(), self.place(&self.entry(span)));
        let runs = Reader::open(&path, offset, span, from).map_err(|error| self.damage(span, &error))?;
        Ok(runs.map(move |run| run.map_err(|error| archive.damage(span, &error))))
    }

    /// Verifies a member's checksums, and records the result in its catalogue entry.
    pub(in crate::raft) fn verify(&self, span: Span) -> Result<(), StateDiskError> {
        let (path, offset) = self.place(&self.entry(span));
        verify_file(&path, offset, span).map_err(|error| self.damage(span, &error))?;
        if let Some(entry) = self.catalogue().get_mut(&(span.log, span.end.sequence)) {
            entry.is_damaged = false;
        }
        Ok(())
    }

    /// Returns the entries that `is_wanted` selects, grouped by their files.
    pub(in crate::raft) fn by_file(
        &self,
        is_wanted: impl Fn(&ArchiveEntry) -> bool,
    ) -> Vec<Vec<ArchiveEntry>> {
        let mut entries = self.entries(is_wanted);
        entries.sort_by_key(|entry| entry.place);
        let segment = |entry: &ArchiveEntry| entry.place.map(|(segment, _)| segment);
        let files = entries.chunk_by(|one, next| one.place.is_some() && segment(one) == segment(next));
        files.map(<[_]>::to_vec).collect()
    }

    /// Marks the members of each missing file as damaged, without reading any file.
    pub(in crate::raft) fn find_missing(&self) {
        for members in self.by_file(|entry| !entry.is_damaged) {
            if let Err(error) = fs::metadata(self.place(&members[0]).0) {
                let error = error.into();
                for entry in members {
                    self.damage(entry.span, &error);
                }
            }
        }
    }

    /// Fails if a file of these logs is missing, or known to be damaged.
    pub(in crate::raft) fn require_intact(
        &self,
        is_wanted: impl Fn(&LogId) -> bool,
    ) -> Result<(), StateDiskError> {
        self.find_missing();
        let damaged = self.entries(|entry| entry.is_damaged && is_wanted(&entry.span.log));
        damaged
            .first()
            .map_or(Ok(()), |entry| Err(StateDiskError::Archive(self.place(entry).0)))
    }

    fn damage(&self, span: Span, error: &anyhow::Error) -> StateDiskError {
        let (path, _) = self.place(&self.entry(span));
        if let Some(entry) = self.catalogue().get_mut(&(span.log, span.end.sequence))
            && !std::mem::replace(&mut entry.is_damaged, true)
        {
            tracing::error!(path = %path.display(), %error, "an archive file is damaged or missing");
        }
        StateDiskError::Archive(path)
    }

    /// Returns the path of an entry's file, and its offset there.
    fn place(&self, entry: &ArchiveEntry) -> (PathBuf, u64) {
        match entry.place {
            Some((segment, offset)) => (self.segment_path(segment), offset),
            None => (self.own_path(entry.span), 0),
        }
    }

    pub(in crate::raft) fn own_path(&self, Span { log, after, .. }: Span) -> PathBuf {
        self.dir.join(format!(
            "{}-{:016x}-{}{EXTENSION}",
            log.node,
            log.incarnation.0,
            after.sequence.next()
        ))
    }

    fn catalogue(&self) -> MutexGuard<'_, Catalogue> {
        self.catalogue.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Verifies every checksum of a member, reading from the disk and not from the page cache.
fn verify_file(path: &Path, offset: u64, span: Span) -> Result<()> {
    page_cache::forget(&File::open(path)?)?;
    Reader::open(path, offset, span, Sequence(0))?.try_for_each(|run| run.map(drop))
}
