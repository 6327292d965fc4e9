//! Reads a log's frames from the database or the archive. It falls back to the archive whenever the database lacks the
//! next frame, so frames may be archived during the read.

use std::iter;

use protocol::{
    frame::Frame,
    ids::{LogId, Sequence},
};

use super::{StateDisk, StateDiskError};

type Runs = Box<dyn Iterator<Item = Result<Vec<Frame>, StateDiskError>> + Send>;

struct FrameReader {
    disk: StateDisk,
    log: LogId,
    wanted: Sequence,
    run: std::vec::IntoIter<Frame>,
    runs: Runs,
    is_in_file: bool,
}

impl StateDisk {
    /// Iterates over a log's frames, starting with the frame that contains `from`. The iterator ends after an error.
    /// The caller must check for gaps.
    pub(in crate::raft) fn frames_from(
        &self,
        log: LogId,
        from: Sequence,
    ) -> Result<impl Iterator<Item = Result<Frame, StateDiskError>> + use<>, StateDiskError> {
        let mut reader = Some(FrameReader {
            disk: self.clone(),
            log,
            wanted: from.max(Sequence(1)),
            run: Vec::new().into_iter(),
            runs: Box::new(self.runs_from(log, from)?),
            is_in_file: false,
        });
        Ok(iter::from_fn(move || {
            reader.as_mut()?.read().inspect_err(|_| reader = None).transpose()
        }))
    }
}

impl FrameReader {
    fn read(&mut self) -> Result<Option<Frame>, StateDiskError> {
        loop {
            // Stored runs may overlap, so skip frames that were already returned.
            if let Some(frame) = self.run.find(|frame| frame.last() >= self.wanted) {
                self.wanted = frame.last().next();
                return Ok(Some(frame));
            }
            let run = self.runs.next().transpose()?.unwrap_or_default();
            let follows = run.first().is_some_and(|frame| frame.first() <= self.wanted);
            if run.is_empty() && self.is_in_file {
                (self.runs, self.is_in_file) = (Box::new(self.disk.runs_from(self.log, self.wanted)?), false);
            } else if !follows
                && !self.is_in_file
                && let Some(span) = self.disk.archive.holding(self.log, self.wanted)
            {
                (self.runs, self.is_in_file) = (Box::new(self.disk.archive.read(span, self.wanted)?), true);
            } else if run.is_empty() {
                return Ok(None);
            } else {
                self.run = run.into_iter();
            }
        }
    }
}
