//! Finds the frames that a journal has lost. Such a gap is a **hole**: a catalogue entry without a file, which is
//! reported and repaired like a lost file. The frames around it give the hashes at its ends, so holes are not stored,
//! but found again at each start.

use std::{
    collections::BTreeSet,
    fs::{self, File},
    sync::{MutexGuard, PoisonError},
};

use protocol::{
    frame::Frame,
    ids::{LogId, Sequence},
    watermark::Watermark,
};
use store::{durable::Batch, page_cache};

use super::{StateDisk, StateDiskError, archive_file::Span, archiving::entry_key, journal, run};

impl StateDisk {
    /// Records that `log` must have its frames up to `end`, which closes a hole at the log's end.
    pub(super) fn expect_frames_to(&self, log: LogId, end: Watermark) {
        let mut ends = self.log_ends.lock().unwrap_or_else(PoisonError::into_inner);
        let known = ends.entry(log).or_default();
        if end.sequence > known.sequence {
            *known = end;
        }
    }

    /// Reads all journals from the disk, and turns each damaged run into a hole.
    pub(in crate::raft) fn check_journals(&self) -> Result<(), StateDiskError> {
        let _one = self.lock_journal_rewrites();
        let mut damaged = BTreeSet::new();
        for (segment, file) in self.journals.files() {
            // This syncs, so it needs a handle of its own: each handle reports a failed write only once, and the writer
            // must get that report.
            let _ = File::open(self.archive.segment_path(segment)).and_then(|own| page_cache::forget(&own));
            let runs = self.journals.runs_in(segment).into_iter();
            let bad = runs.filter(|run| journal::read(&file, run.run).is_err());
            damaged.extend(bad.map(|run| (run.log, run.last)));
        }
        if damaged.is_empty() {
            return Ok(());
        }
        self.journals
            .retain(|run| !damaged.contains(&(run.log, run.last)));
        let logs: BTreeSet<LogId> = damaged.into_iter().map(|(log, _)| log).collect();
        logs.into_iter().try_for_each(|log| self.enter_holes(log))
    }

    /// Ends the newest journal if it was shortened in place, and enters what it has lost as holes. Its handle cannot
    /// bring those bytes back, and the next append would hide the loss.
    pub(in crate::raft) fn check_journal_length(&self) -> Result<(), StateDiskError> {
        let shortened = self.journals.tail().take_if(|tail| tail.is_shortened());
        shortened.map_or(Ok(()), |_| self.check_journals())
    }

    pub(super) fn enter_holes(&self, log: LogId) -> Result<(), StateDiskError> {
        let ends = self.log_ends.lock().unwrap_or_else(PoisonError::into_inner);
        let end = ends.get(&log).copied().unwrap_or_default();
        drop(ends);
        let runs = self
            .journals
            .runs_of(log)
            .into_iter()
            .map(|run| (run.first, run.last));
        let members = self.archive.spans_of(log).into_iter();
        let members = members.map(|span| (span.after.sequence.next(), span.end.sequence));
        let mut stored: Vec<_> = runs.chain(members).collect();
        stored.push((end.sequence.next(), end.sequence));
        stored.sort_unstable();
        let mut at = Sequence(0);
        for (first, last) in stored {
            if first > at.next() {
                at = at.max(self.last_sequence(log)?);
            }
            if first > at.next() {
                let before = (first == end.sequence.next()).then_some(end);
                self.archive.insert_hole(Span {
                    log,
                    after: self.watermark_at(log, at)?,
                    end: before.map_or_else(|| self.watermark_before(log, first), Ok)?,
                });
            }
            at = at.max(last);
        }
        Ok(())
    }

    /// Drops the frames of `log` after `to`, for a coordinator whose node must deliver them again. The caller lowers the
    /// log's watermark afterwards. A journal that has any of them stays on the disk as `NUMBER.damaged`.
    pub(in crate::raft) fn drop_frames_after(&self, log: LogId, to: Watermark) -> anyhow::Result<()> {
        let runs = self.journals.runs_of(log).into_iter();
        let later = runs.filter(|run| run.last > to.sequence);
        let segments: BTreeSet<_> = later.map(|run| run.run.segment).collect();
        self.journals
            .retain(|run| run.log != log || run.last <= to.sequence);
        for segment in segments {
            let path = self.archive.segment_path(segment);
            // The link is there already if an earlier start was interrupted.
            let _ = fs::hard_link(&path, path.with_extension("damaged"));
            self.rotate();
            self.seal(segment)?;
        }
        let mut batch = Batch::default();
        for span in self.archive.remove_after(log, to.sequence) {
            batch.remove(&entry_key(span));
        }
        self.store.commit(batch)?;
        self.unlist_after(log, to.sequence)?;
        let mut ends = self.log_ends.lock().unwrap_or_else(PoisonError::into_inner);
        ends.insert(log, to);
        drop(ends);
        Ok(self.enter_holes(log)?)
    }

    /// Excludes sealing and checking from each other, so that no run is both sealed and entered as a hole.
    pub(super) fn lock_journal_rewrites(&self) -> MutexGuard<'_, ()> {
        self.rewriting.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the watermark at `sequence`, which must be 0, or the end of a stored run or of a catalogue entry.
    pub(super) fn watermark_at(&self, log: LogId, sequence: Sequence) -> Result<Watermark, StateDiskError> {
        if let Some(frames) = self.journalled_run(log, sequence)? {
            return Ok(frames.last().map_or_default(Watermark::after));
        }
        let span = self.archive.holding(log, sequence);
        if let Some(span) = span.filter(|span| span.end.sequence == sequence) {
            return Ok(span.end);
        }
        if sequence == Sequence(0) {
            return Ok(Watermark::default());
        }
        let frames = self.runs_from(log, sequence)?.next().transpose()?;
        let last = frames.unwrap_or_default().last().map(Watermark::after);
        last.filter(|last| last.sequence == sequence)
            .ok_or_else(|| no_frame(log, sequence))
    }

    /// Returns the watermark before `first`, which must be the beginning of a run in a journal or of a catalogue entry.
    fn watermark_before(&self, log: LogId, first: Sequence) -> Result<Watermark, StateDiskError> {
        let before = match self.journalled_run(log, first)? {
            Some(frames) => frames.first().map(run::watermark_before),
            None => self.archive.holding(log, first).map(|span| span.after),
        };
        before.ok_or_else(|| no_frame(log, first))
    }

    /// Reads the run that contains `sequence`, if a journal has it.
    pub(super) fn journalled_run(
        &self,
        log: LogId,
        sequence: Sequence,
    ) -> Result<Option<Vec<Frame>>, StateDiskError> {
        let Some((indexed, file)) = self.journals.holding(log, sequence) else {
            return Ok(None);
        };
        let damaged = |_| StateDiskError::Archive(self.archive.segment_path(indexed.run.segment));
        run::frames(journal::read(&file, indexed.run).map_err(damaged)?).map(Some)
    }
}

fn no_frame(log: LogId, sequence: Sequence) -> StateDiskError {
    StateDiskError::Damaged(format!("log {log}: the frame at {sequence} is gone"))
}
