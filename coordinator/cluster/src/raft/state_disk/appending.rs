//! Appends frames to the journal. They are on the disk before the rows that count them are committed, so the journal
//! may be ahead of the rows, and never behind. Frames that are stored already are skipped.

use std::sync::atomic::Ordering;

use bytes::Bytes;
use protocol::{
    frame::Frame,
    ids::{LogId, Sequence},
    watermark::Watermark,
};

use super::{StateDisk, StateDiskError, journal::record::Record, packed::CheckedRuns, run::Run};

/// The cluster's feature level from which frames go to the journal. An older program would not find them there.
pub(in crate::raft) const JOURNAL_LEVEL: u16 = 12;

/// The size at which the next journal begins. A start reads the journal whole, and each one adds an entry to the
/// catalogue for each of its logs.
const JOURNAL_BYTES: u64 = if cfg!(test) { 256 << 10 } else { 128 << 20 };

impl StateDisk {
    /// Makes all later frames go to the journal, also after a restart once it has any.
    pub(in crate::raft) fn begin_journalling(&self) {
        self.is_journalling.store(true, Ordering::SeqCst);
    }

    pub(in crate::raft) fn is_journalling(&self) -> bool {
        self.is_journalling.load(Ordering::SeqCst)
    }

    /// Appends frames that continue their logs. Frames of several logs may be mixed.
    pub(super) fn append_frames(&self, frames: &[Frame]) -> Result<(), StateDiskError> {
        let mut frames = frames.to_vec();
        frames.sort_by_key(Frame::log);
        let logs = || frames.chunk_by(|one, next| one.log() == next.log());
        self.append(|| {
            let mut records = Vec::new();
            for of_log in logs() {
                records.extend(self.new_records(of_log)?);
            }
            Ok(records)
        })?;
        for last in logs().filter_map(<[_]>::last) {
            self.expect_frames_to(last.log(), Watermark::after(last));
        }
        Ok(())
    }

    /// Appends packed runs as they are.
    pub(in crate::raft) fn put_runs(&self, checked: &CheckedRuns) -> Result<(), StateDiskError> {
        self.begin_journalling();
        self.append(|| {
            let stored = self.last_stored(checked.log)?;
            if checked.records.iter().all(|record| stored < record.first) {
                return Ok(checked.records.clone());
            }
            self.new_records(&checked.frames()?)
        })?;
        self.expect_frames_to(checked.log, checked.end);
        Ok(())
    }

    /// Returns the last sequence of `log` in the journals, the archive or the database.
    pub(super) fn last_stored(&self, log: LogId) -> Result<Sequence, StateDiskError> {
        let newest = match self.journals.last(log) {
            Some(last) => last,
            None => self.last_sequence(log)?,
        };
        Ok(newest.max(self.archive.end(log).sequence))
    }

    /// Returns whether a journal has the frame of `log` that contains `sequence`.
    pub(in crate::raft) fn is_in_journal(&self, log: LogId, sequence: Sequence) -> bool {
        self.journals.holding(log, sequence).is_some()
    }

    /// Ends the journal that is being written if it has any frames, so that it can be sealed.
    pub(in crate::raft) fn rotate(&self) {
        self.journals.tail().take_if(|tail| tail.bytes > 0);
    }

    /// Encodes those of one log's consecutive `frames` that are not stored yet.
    fn new_records(&self, frames: &[Frame]) -> Result<Vec<Record<Bytes>>, StateDiskError> {
        let Some(last) = frames.last() else {
            return Ok(Vec::new());
        };
        let (log, stored) = (last.log(), self.last_stored(last.log())?);
        let (known, new) = frames.split_at(frames.partition_point(|frame| frame.first() <= stored));
        if let Some(frame) = known.last() {
            self.check_same(frame)?;
        }
        let record = |run: Run| {
            Ok(Record {
                log,
                first: run.first(),
                last: run.last(),
                run: run.value()?,
            })
        };
        Run::of(new).into_iter().map(record).collect()
    }

    /// Fails if another frame is stored in the place of `frame`. Its hash stands for all earlier frames too.
    fn check_same(&self, frame: &Frame) -> Result<(), StateDiskError> {
        match self.frames_from(frame.log(), frame.first()).next() {
            Some(Ok(stored)) if stored != *frame => Err(StateDiskError::Damaged(format!(
                "log {}: another frame is stored at {}",
                frame.log(),
                frame.first()
            ))),
            None | Some(Ok(_) | Err(StateDiskError::Archive(_))) => Ok(()),
            Some(Err(error)) => Err(error),
        }
    }

    /// Appends what `records` returns. No other frames are stored between the call and the write.
    fn append(
        &self,
        records: impl FnOnce() -> Result<Vec<Record<Bytes>>, StateDiskError>,
    ) -> Result<(), StateDiskError> {
        self.check_journal_length()?;
        let mut current = self.journals.tail();
        let records = records()?;
        if records.is_empty() {
            return Ok(());
        }
        // A journal whose write fails is not put back, and so is never written again.
        let mut tail = current.take().map_or_else(|| self.create_journal(), Ok)?;
        let appended = self.journals.append(&mut tail, &records);
        appended.map_err(self.io_error(tail.segment))?;
        *current = (tail.bytes < JOURNAL_BYTES).then_some(tail);
        Ok(())
    }
}
