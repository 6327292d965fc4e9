//! The rows that list this store's **segments**, and how they are opened at a start. A segment is a numbered file in
//! the archive. It begins as a journal, and is later replaced, under the same name, by its sealed form.
//!
//! The rows and the file may disagree about the form: after a crash, or in a `tar` that read them at different times.
//! Then the file decides. Files that no row lists are never used, and never overwritten.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::{File, OpenOptions},
    io,
    os::unix::fs::{FileExt, OpenOptionsExt},
    sync::{Arc, atomic::Ordering},
};

use protocol::{
    codec,
    ids::{LogId, Sequence},
    watermark::Watermark,
};
use store::{durable::Batch, held_file, whole_file};

use super::{
    SEGMENT, StateDisk, StateDiskError,
    archive::HELD_FILES_MAX,
    archive_file::{self, Span},
    journal::{SegmentNumber, Tail, record},
};

/// The most members in one row, which keeps it below the store's limit for a value.
const MEMBERS_PER_ROW: usize = 512;

/// The members of a sealed segment, each with its offset. A journal has none.
pub(super) type Members = Vec<(Span, u64)>;

impl StateDisk {
    /// Enters the members of all sealed segments into the catalogue. Returns the journals, which are not read yet.
    pub(super) fn load_segments(&self) -> Result<Vec<(SegmentNumber, File)>, StateDiskError> {
        let (listed, mut journals) = (self.listed_segments()?, Vec::new());
        self.is_journalling.store(!listed.is_empty(), Ordering::SeqCst);
        let older = listed.len().saturating_sub(HELD_FILES_MAX);
        for (count, (segment, mut members)) in listed.into_iter().enumerate() {
            let is_listed_as_journal = members.is_empty();
            let file = if is_listed_as_journal || count >= older {
                self.open_segment(segment, is_listed_as_journal)?
            } else {
                None
            };
            if let Some(file) = file {
                let mut magic = [0; 4];
                // A file that is too short or unreadable has neither magic.
                let _ = file.read_exact_at(&mut magic, 0);
                if is_listed_as_journal && magic == archive_file::MAGIC {
                    members = archive_file::members(&self.archive.segment_path(segment));
                    self.put_segment(segment, &members)?;
                } else if is_listed_as_journal || magic == record::MAGIC {
                    if !is_listed_as_journal {
                        self.put_segment(segment, &[])?;
                    }
                    journals.push((segment, file));
                    continue;
                }
                self.archive.hold(segment, file);
            }
            self.archive.insert_members(segment, &members);
        }
        Ok(journals)
    }

    /// Indexes the journals' runs, except those that the catalogue has in another file after a repair.
    pub(super) fn load_journals(&self, journals: Vec<(SegmentNumber, File)>) -> Result<(), StateDiskError> {
        for (segment, file) in journals {
            let loaded = self.journals.load(segment, file, |record| {
                self.archive.holding(record.log, record.first).is_none()
            });
            loaded.map_err(self.io_error(segment))?;
        }
        Ok(())
    }

    /// Makes the stored frames agree with the rows' `watermarks`, once at a start. It ignores the newest journal after
    /// the last run that the rows count, and enters each gap as a [hole](super::holes). It changes no file.
    pub(in crate::raft) fn settle(
        &self,
        watermarks: &BTreeMap<LogId, Watermark>,
    ) -> Result<(), StateDiskError> {
        if let Some((segment, _)) = self.journals.files().pop_last() {
            let runs = self.journals.runs_in(segment).into_iter();
            let counted = runs.filter(|run| {
                watermarks
                    .get(&run.log)
                    .is_some_and(|end| run.first <= end.sequence)
            });
            let bytes = counted.map(|run| run.run.end()).max().unwrap_or_default();
            self.journals
                .retain(|run| run.run.segment != segment || run.run.end() <= bytes);
        }
        if self.is_journalling() {
            let journalled = self
                .journals
                .files()
                .into_keys()
                .flat_map(|segment| self.journals.runs_in(segment));
            let archived = self
                .archive
                .entries(|_| true)
                .into_iter()
                .map(|entry| entry.span.log);
            let logs = journalled.map(|run| run.log).chain(archived);
            let logs: BTreeSet<LogId> = logs.chain(watermarks.keys().copied()).collect();
            for log in logs {
                self.expect_frames_to(log, watermarks.get(&log).copied().unwrap_or_default());
                self.enter_holes(log)?;
            }
        }
        Ok(())
    }

    /// Sets aside what [`Self::settle`] ignores of the newest journal, and goes on writing there. Call it once the start
    /// can no longer be refused. Repairs search what was set aside, so newer rows that turn up get their frames back.
    pub(in crate::raft) fn resume_journal(&self) -> Result<(), StateDiskError> {
        if let Some((segment, file)) = self.journals.files().pop_last() {
            let runs = self.journals.runs_in(segment);
            let bytes = runs.iter().map(|run| run.run.end()).max().unwrap_or_default();
            let tail = held_file::cut(&file, &self.archive.segment_path(segment), bytes)
                .and_then(|()| self.journals.resume(segment, file, bytes));
            *self.journals.tail() = Some(tail.map_err(self.io_error(segment))?);
        }
        Ok(())
    }

    /// Creates the next journal. Its row is committed first, so that a start finds every journal with counted frames.
    pub(super) fn create_journal(&self) -> Result<Tail, StateDiskError> {
        let listed = self.store.prefix(&[SEGMENT]).next_back().transpose()?;
        let listed = listed.and_then(|(key, _)| segment_of(&key));
        let found = self.archive.last_segment_file();
        let found = found.map_err(|error| StateDiskError::Io(self.archive.dir().into(), error))?;
        let segment = listed.max(found).unwrap_or_default() + 1;
        self.put_segment(segment, &[])?;
        let create = || {
            let path = self.archive.segment_path(segment);
            self.archive.create_dir()?;
            let mut options = OpenOptions::new();
            let file = options
                .read(true)
                .write(true)
                .create_new(true)
                .mode(0o600)
                .open(&path)?;
            whole_file::sync_parent(&path)?;
            self.journals.resume(segment, Arc::new(file), 0)
        };
        create().map_err(self.io_error(segment))
    }

    /// Replaces a segment's rows in one commit.
    pub(super) fn put_segment(
        &self,
        segment: SegmentNumber,
        members: &[(Span, u64)],
    ) -> Result<(), StateDiskError> {
        let (prefix, mut batch) = (segment_key(segment), Batch::default());
        for stored in self.store.prefix(&prefix) {
            batch.remove(&stored?.0);
        }
        let parts = members
            .chunks(MEMBERS_PER_ROW)
            .chain(members.is_empty().then_some(members));
        for (number, part) in (0_u32..).zip(parts) {
            batch.put(
                &[&prefix[..], &number.to_be_bytes()].concat(),
                &codec::encode(part)?,
            );
        }
        Ok(self.store.commit(batch)?)
    }

    /// Removes the members of `log` that end after `sequence` from the rows. Also removes the rows of absent journals,
    /// because their frames would be stored twice if the files turned up.
    pub(super) fn unlist_after(&self, log: LogId, sequence: Sequence) -> Result<(), StateDiskError> {
        let journals = self.journals.files();
        for (segment, mut members) in self.listed_segments()? {
            let count = members.len();
            members.retain(|(span, _)| span.log != log || span.end.sequence <= sequence);
            if members.is_empty() && !journals.contains_key(&segment) {
                let mut batch = Batch::default();
                for stored in self.store.prefix(&segment_key(segment)) {
                    batch.remove(&stored?.0);
                }
                self.store.commit(batch)?;
            } else if members.len() < count {
                self.put_segment(segment, &members)?;
            }
        }
        Ok(())
    }

    pub(super) fn io_error(&self, segment: SegmentNumber) -> impl Fn(io::Error) -> StateDiskError {
        move |error| StateDiskError::Io(self.archive.segment_path(segment), error)
    }

    fn listed_segments(&self) -> Result<BTreeMap<SegmentNumber, Members>, StateDiskError> {
        let mut listed = BTreeMap::<_, Members>::new();
        for stored in self.store.prefix(&[SEGMENT]) {
            let (key, value) = stored?;
            let (segment, members) = segment_of(&key)
                .zip(codec::decode::<Members>(&value).ok())
                .ok_or_else(|| {
                    StateDiskError::Damaged("the list of the archive's files is damaged".into())
                })?;
            listed.entry(segment).or_default().extend(members);
        }
        Ok(listed)
    }

    /// Opens a segment's file. A sealed one that cannot be opened counts as absent, so that it stops no other exam.
    fn open_segment(&self, segment: SegmentNumber, is_needed: bool) -> Result<Option<File>, StateDiskError> {
        let path = self.archive.segment_path(segment);
        match OpenOptions::new().read(true).write(true).open(&path) {
            Ok(file) => Ok(Some(file)),
            Err(error) if is_needed && error.kind() != io::ErrorKind::NotFound => {
                Err(StateDiskError::Io(path, error))
            }
            Err(_) => Ok(None),
        }
    }
}

fn segment_key(segment: SegmentNumber) -> Vec<u8> {
    [&[SEGMENT][..], &segment.to_be_bytes()].concat()
}

fn segment_of(key: &[u8]) -> Option<SegmentNumber> {
    Some(SegmentNumber::from_be_bytes(*key.get(1..)?.first_chunk()?))
}
