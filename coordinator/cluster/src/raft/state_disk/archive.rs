//! The folder of archive files, and the catalogue of the files that must exist. The catalogue is stored in the
//! database, so startup opens none of the files. Calls that access a file block.

use std::{
    collections::BTreeMap,
    fs, io,
    path::PathBuf,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use anyhow::{Result, ensure};
use protocol::{
    frame::Frame,
    ids::{LogId, Sequence},
    time::Instant,
    watermark::{Continuity, Watermark},
};
use serde::{Deserialize, Serialize};
use store::whole_file;

use super::{
    StateDiskError,
    archive_file::{self, Reader, Span},
};

const NOTE: &str = "These are the ANSWERS of past exams. Delete nothing here, also when the disk is full.\n";

#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(in crate::raft) struct ArchiveEntry {
    pub(in crate::raft) span: Span,
    pub(in crate::raft) written_at: Instant,
    /// Whether the file's frames are still in the database too.
    pub(in crate::raft) is_in_database: bool,
    #[serde(skip)]
    pub(in crate::raft) is_damaged: bool,
}

/// The entries by their log and last sequence. A log's files have no gap, and begin with its first frame.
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
}

impl ArchiveEntry {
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
        }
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

    pub(in crate::raft) fn entries(&self, is_wanted: impl Fn(&ArchiveEntry) -> bool) -> Vec<ArchiveEntry> {
        self.catalogue().values().copied().filter(is_wanted).collect()
    }

    /// Returns the watermark up to which `log` is archived.
    pub(in crate::raft) fn end(&self, log: LogId) -> Watermark {
        let catalogue = self.catalogue();
        let last = catalogue
            .range((log, Sequence(0))..=(log, Sequence(u64::MAX)))
            .next_back();
        last.map(|(_, entry)| entry.span.end).unwrap_or_default()
    }

    pub(in crate::raft) fn holding(&self, log: LogId, sequence: Sequence) -> Option<Span> {
        self.catalogue()
            .range((log, sequence)..=(log, Sequence(u64::MAX)))
            .next()
            .map(|(_, entry)| entry.span)
    }

    /// Returns whether a file with frames of `span` is known to be lost.
    pub(in crate::raft) fn has_lost(&self, span: &Span) -> bool {
        let catalogue = self.catalogue();
        let later = catalogue.range((span.log, span.after.sequence.next())..);
        later
            .take_while(|(_, entry)| entry.span.overlaps(span))
            .any(|(_, entry)| entry.is_lost())
    }

    /// Writes a new file durably, or replaces a damaged one. Fails unless `frames` are exactly the frames of `span`.
    pub(in crate::raft) fn write(&self, span: Span, frames: &[Frame]) -> Result<()> {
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
        whole_file::replace(&self.path(span), &archive_file::encode(span, frames)?)?;
        Ok(self.verify(span)?)
    }

    /// Reads a file's runs of frames, starting with the run that contains `from`.
    pub(super) fn read(
        &self,
        span: Span,
        from: Sequence,
    ) -> Result<impl Iterator<Item = Result<Vec<Frame>, StateDiskError>> + use<>, StateDiskError> {
        let archive = self.clone();
        let runs = Reader::open(&self.path(span), span, from).map_err(|error| self.damage(span, &error))?;
        Ok(runs.map(move |run| run.map_err(|error| archive.damage(span, &error))))
    }

    /// Verifies a file's checksums, and records the result in its catalogue entry.
    pub(in crate::raft) fn verify(&self, span: Span) -> Result<(), StateDiskError> {
        archive_file::verify(&self.path(span), span).map_err(|error| self.damage(span, &error))?;
        if let Some(entry) = self.catalogue().get_mut(&(span.log, span.end.sequence)) {
            entry.is_damaged = false;
        }
        Ok(())
    }

    /// Marks each missing file as damaged, without reading any file.
    pub(in crate::raft) fn find_missing(&self) {
        for entry in self.entries(|entry| !entry.is_damaged) {
            if let Err(error) = fs::metadata(self.path(entry.span)) {
                self.damage(entry.span, &error.into());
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
        damaged.first().map_or(Ok(()), |entry| {
            Err(StateDiskError::Archive(self.path(entry.span)))
        })
    }

    fn damage(&self, span: Span, error: &anyhow::Error) -> StateDiskError {
        let path = self.path(span);
        if let Some(entry) = self.catalogue().get_mut(&(span.log, span.end.sequence))
            && !std::mem::replace(&mut entry.is_damaged, true)
        {
            tracing::error!(path = %path.display(), %error, "an archive file is damaged or missing");
        }
        StateDiskError::Archive(path)
    }

    fn path(&self, Span { log, after, .. }: Span) -> PathBuf {
        self.dir.join(format!(
            "{}-{:016x}-{}.frames",
            log.node,
            log.incarnation.0,
            after.sequence.next()
        ))
    }

    fn catalogue(&self) -> MutexGuard<'_, Catalogue> {
        self.catalogue.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
