//! Reads a log's frames from wherever they are: a journal, the database or the archive. Frames only ever move towards
//! the archive, which is asked last, so they may move during the read.

use std::iter;

use protocol::{
    frame::Frame,
    ids::{LogId, Sequence},
};

use super::{StateDisk, StateDiskError, run};

type Runs = Box<dyn Iterator<Item = Result<Vec<Frame>, StateDiskError>> + Send>;

struct FrameReader {
    disk: StateDisk,
    log: LogId,
    wanted: Sequence,
    run: std::vec::IntoIter<Frame>,
    /// The runs that follow `run` in the same place.
    runs: Runs,
}

impl StateDisk {
    /// Iterates over a log's frames, starting with the frame that contains `from`. The iterator ends after an error, and
    /// at a gap.
    pub(in crate::raft) fn frames_from(
        &self,
        log: LogId,
        from: Sequence,
    ) -> impl Iterator<Item = Result<Frame, StateDiskError>> + use<> {
        let mut reader = Some(FrameReader {
            disk: self.clone(),
            log,
            wanted: from.max(Sequence(1)),
            run: Vec::new().into_iter(),
            runs: Box::new(iter::empty()),
        });
        iter::from_fn(move || reader.as_mut()?.read().inspect_err(|_| reader = None).transpose())
    }

    /// Returns about `bytes_max` of a log's frames after `after` and up to `end`.
    pub(in crate::raft) fn some_frames(
        &self,
        log: LogId,
        (after, end): (Sequence, Sequence),
        bytes_max: usize,
    ) -> Result<Vec<Frame>, StateDiskError> {
        let (mut frames, mut bytes) = (Vec::new(), 0);
        for frame in self.frames_from(log, after.next()) {
            let frame = match frame {
                // Return the frames read so far. The caller may need nothing from the damaged file, as when two
                // coordinators repair each other.
                Err(StateDiskError::Archive(_)) if !frames.is_empty() => break,
                frame => frame?,
            };
            bytes += frame.bytes().len();
            if frame.last() > end || (bytes > bytes_max && !frames.is_empty()) {
                break;
            }
            frames.push(frame);
        }
        Ok(frames)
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
            let run = match self.next_run()? {
                Some(run) => Some(run),
                None => self.seek()?,
            };
            let Some(run) = run else { return Ok(None) };
            self.run = run.into_iter();
        }
    }

    /// Returns the next run in the current place, unless there is a gap before it.
    fn next_run(&mut self) -> Result<Option<Vec<Frame>>, StateDiskError> {
        let run = self.runs.next().transpose()?;
        Ok(run.filter(|run| run.first().is_some_and(|frame| frame.first() <= self.wanted)))
    }

    /// Goes to the place that has the wanted frame, and returns its run.
    fn seek(&mut self) -> Result<Option<Vec<Frame>>, StateDiskError> {
        let (log, wanted) = (self.log, self.wanted);
        self.runs = Box::new(iter::empty());
        match self.disk.journalled_run(log, wanted) {
            Ok(None) => {}
            Ok(run) => return Ok(run),
            Err(error) => return self.disk.check_journals().and(Err(error)),
        }
        self.runs = Box::new(self.disk.runs_from(log, wanted)?);
        if let Some(run) = self.next_run()? {
            return Ok(Some(run));
        }
        let Some(span) = self.disk.archive.holding(log, wanted) else {
            return Ok(None);
        };
        let packed = self.disk.archive.read(span, wanted)?;
        self.runs = Box::new(packed.map(|packed| run::frames(packed?.run)));
        self.next_run()
    }
}
