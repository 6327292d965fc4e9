//! Stores frames in the database, one run of frames per row, until the upgrade is finished and the journal begins.
//!
//! Within a log, both the first and the last sequences of the rows increase, so no row is contained in another. A
//! sequence is therefore in the last row that begins at or before it, if it is stored at all. A frame may be written
//! twice, in different runs: a snapshot's receiver fetches it, and the Raft log may deliver it too. Both copies have
//! the same bytes.

use std::{collections::btree_map::Entry, sync::PoisonError};

use protocol::{
    frame::Frame,
    ids::{LogId, Sequence},
    watermark::Watermark,
};
use store::durable::Batch;

use super::{
    FRAME,
    run::{self, Run},
};
use crate::raft::state_disk::{StateDisk, StateDiskError};

impl StateDisk {
    /// Returns the watermark of the last stored frame of `log`, wherever it is.
    pub(in crate::raft) fn frames_end(&self, log: LogId) -> Result<Watermark, StateDiskError> {
        let end = || self.watermark_at(log, self.last_stored(log)?);
        // The second attempt finds a damaged run as a hole, or a run that was moving in its new place.
        end().or_else(|_| self.check_journals().and_then(|()| end()))
    }

    /// Stores frames durably. The caller must have verified that they continue their log.
    pub(in crate::raft) fn put_frames(&self, frames: &[Frame]) -> Result<(), StateDiskError> {
        let mut batch = Batch::default();
        self.add_frames(&mut batch, frames)?;
        Ok(self.store.commit(batch)?)
    }

    /// Appends frames to the journal if that has begun, and otherwise adds them to `batch`.
    pub(super) fn add_frames(&self, batch: &mut Batch, frames: &[Frame]) -> Result<(), StateDiskError> {
        if self.is_journalling() {
            return self.append_frames(frames);
        }
        let mut bounds = self.frame_bounds.lock().unwrap_or_else(PoisonError::into_inner);
        for run in Run::of(frames) {
            let bound = match bounds.entry(run.log()) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(unknown) => unknown.insert(self.last_sequence(run.log())?),
            };
            if *bound < run.first() {
                batch.put(&frame_key(run.log(), run.first()), &run.value()?);
            } else {
                self.add_overlapping(batch, &run)?;
            }
            *bound = run.last().max(*bound);
        }
        Ok(())
    }

    /// Returns the last sequence of `log` in the database, or 0 if there is none.
    pub(super) fn last_sequence(&self, log: LogId) -> Result<Sequence, StateDiskError> {
        match self.store.prefix(&log_key(FRAME, log)).next_back() {
            Some(stored) => run::last(&stored?.1),
            None => Ok(Sequence(0)),
        }
    }

    /// Adds a run of which some frames may be stored already.
    fn add_overlapping(&self, batch: &mut Batch, run: &Run) -> Result<(), StateDiskError> {
        let prefix = log_key(FRAME, run.log());
        let (key, end) = (
            frame_key(run.log(), run.first()),
            frame_key(run.log(), run.last()),
        );
        if let Some(stored) = self.store.range_to(&key).next_back() {
            let (before, value) = stored?;
            if before.starts_with(&prefix) && run::last(&value)? >= run.last() {
                // An existing row already covers the whole run.
                return Ok(());
            }
        }
        // `beyond` collects the frames of replaced rows that come after the end of `run`. They must be stored again.
        let mut beyond: Vec<Frame> = Vec::new();
        for stored in self.store.range_from(&key) {
            let (within, value) = stored?;
            if !within.starts_with(&prefix) {
                break;
            }
            if *within > *end {
                // This row stays, and covers everything from its first sequence on, because it ends later than the rows
                // before it.
                beyond.retain(|frame| *frame_key(run.log(), frame.first()) < *within);
                break;
            }
            batch.remove(&within);
            for frame in run::frames(value)? {
                let known = beyond.last().map_or(run.last(), Frame::last);
                if frame.last() > known {
                    beyond.push(frame);
                }
            }
        }
        batch.put(&key, &run.value()?);
        for run in Run::of(&beyond) {
            batch.put(&frame_key(run.log(), run.first()), &run.value()?);
        }
        Ok(())
    }

    /// Iterates over a log's runs in the database, starting with the run that contains `from`.
    pub(super) fn runs_from(
        &self,
        log: LogId,
        from: Sequence,
    ) -> Result<impl Iterator<Item = Result<Vec<Frame>, StateDiskError>> + use<>, StateDiskError> {
        let prefix = log_key(FRAME, log);
        let mut start = frame_key(log, from);
        if let Some(stored) = self.store.range_to(&start).next_back() {
            let (key, value) = stored?;
            if key.starts_with(&prefix) && run::last(&value)? >= from {
                start = key.to_vec();
            }
        }
        let rows = self.store.range_from(&start);
        Ok(rows
            .take_while(move |stored| stored.as_ref().map_or(true, |(key, _)| key.starts_with(&prefix)))
            .map(|stored| run::frames(stored?.1)))
    }
}

pub(super) fn log_key(kind: u8, log: LogId) -> Vec<u8> {
    let mut key = vec![kind];
    key.extend_from_slice(&log.node.0.to_be_bytes());
    key.extend_from_slice(&log.incarnation.0.to_be_bytes());
    key
}

pub(super) fn frame_key(log: LogId, first: Sequence) -> Vec<u8> {
    let mut key = log_key(FRAME, log);
    key.extend_from_slice(&first.0.to_be_bytes());
    key
}

#[cfg(test)]
mod tests {
    use protocol::{
        epoch::Epoch,
        frame::{EncodedRecord, FrameBuilder},
        ids::{AttemptKey, CandidateId, DeviceTag, Incarnation, NodeId, SittingId},
        record::{Event, Record},
        time::{Instant, When},
    };

    use super::*;

    fn log(node: u32) -> LogId {
        LogId {
            node: NodeId(node),
            incarnation: Incarnation(5),
        }
    }

    /// Builds `count` consecutive frames of one to three records each.
    fn frames(log: LogId, count: u32) -> Vec<Frame> {
        let mut mark = Watermark::default();
        let frame = |index: u32| {
            let mut builder = FrameBuilder::new(log, mark.sequence.next(), mark.hash);
            for _ in 0..=index % 3 {
                let record = Record {
                    when: When {
                        at: Instant(0),
                        elapsed_ms: 0,
                        error_ms: 0,
                    },
                    attempt: AttemptKey {
                        sitting: SittingId(1),
                        candidate: CandidateId(index),
                    },
                    event: Event::Moved {
                        epoch: Epoch::first(DeviceTag(1)),
                    },
                };
                builder.push(&EncodedRecord::new(&record).unwrap());
            }
            let frame = builder.finish().unwrap();
            mark = Watermark::after(&frame);
            frame
        };
        (0..count).map(frame).collect()
    }

    fn state_disk(dir: &std::path::Path) -> StateDisk {
        StateDisk::open(dir, &store::Settings::default()).unwrap().0
    }

    fn from(state_disk: &StateDisk, log: LogId, from: u64) -> Vec<Frame> {
        let frames = state_disk.frames_from(log, Sequence(from));
        frames.collect::<Result<_, _>>().unwrap()
    }

    /// Asserts that reading from any sequence yields the remaining frames in order, each once.
    fn all_are_there(state_disk: &StateDisk, frames: &[Frame]) {
        let log = frames[0].log();
        for (index, frame) in frames.iter().enumerate() {
            for sequence in frame.first().0..=frame.last().0 {
                assert_eq!(
                    from(state_disk, log, sequence),
                    &frames[index..],
                    "from {sequence}"
                );
            }
        }
        let last = &frames[frames.len() - 1];
        assert_eq!(from(state_disk, log, last.last().0 + 1), []);
        assert_eq!(state_disk.frames_end(log).unwrap(), Watermark::after(last));
    }

    fn rows(state_disk: &StateDisk) -> usize {
        state_disk.store.prefix(&[FRAME]).count()
    }

    #[test]
    fn many_small_frames_lie_in_few_rows_and_all_are_found() {
        let dir = tempfile::tempdir().unwrap();
        let (one, other) = (frames(log(1), 60), frames(log(2), 7));
        let state_disk = state_disk(dir.path());
        let mixed: Vec<Frame> = one[..30]
            .iter()
            .chain(&other)
            .chain(&one[30..])
            .cloned()
            .collect();
        state_disk.put_frames(&mixed).unwrap();
        assert_eq!(rows(&state_disk), 3);
        all_are_there(&state_disk, &one);
        all_are_there(&state_disk, &other);
        assert_eq!(from(&state_disk, log(3), 1), []);
    }

    #[test]
    fn a_run_ends_where_a_frame_is_missing_and_where_it_is_full() {
        let long = frames(log(1), 1_800);
        let runs = Run::of(&long);
        assert!(runs.len() > 2, "{} runs", runs.len());
        for run in &runs {
            let (value, whole) = (run.value().unwrap(), run::whole_value(run.frames()));
            assert!(whole.len() <= 66 * 1024, "{} bytes", whole.len());
            assert!(value.len() < whole.len(), "a chain leaves out what follows");
        }
        let gap: Vec<Frame> = long[..3].iter().chain(&long[4..6]).cloned().collect();
        assert_eq!(Run::of(&gap).len(), 2);
        assert_eq!(Run::of(&[]).len(), 0);
    }

    #[test]
    fn frames_that_come_twice_in_other_runs_are_there_once() {
        const FRAMES: u32 = 8;
        let dir = tempfile::tempdir().unwrap();
        let state_disk = state_disk(dir.path());
        let mut logs = (1..).map(|node| frames(log(node), FRAMES));
        let places =
            |count: usize| (0..count).flat_map(move |start| (start + 1..=count).map(move |end| (start, end)));
        for (start, end) in places(FRAMES as usize) {
            for cut in 1..FRAMES as usize {
                let all = logs.next().unwrap();
                state_disk.put_frames(&all[..cut]).unwrap();
                state_disk.put_frames(&all[cut..]).unwrap();
                state_disk.put_frames(&all[start..end]).unwrap();
                all_are_there(&state_disk, &all);
            }
        }
    }

    #[test]
    fn frames_that_were_stored_ahead_stay_when_fewer_come_again() {
        let dir = tempfile::tempdir().unwrap();
        let all = frames(log(1), 20);
        let state_disk = state_disk(dir.path());
        state_disk.put_frames(&all[5..]).unwrap();
        state_disk.put_frames(&all[..8]).unwrap();
        all_are_there(&state_disk, &all);
        state_disk.put_frames(&all[3..15]).unwrap();
        all_are_there(&state_disk, &all);
    }

    #[test]
    fn frames_that_were_stored_ahead_are_known_after_a_restart() {
        let dir = tempfile::tempdir().unwrap();
        let all = frames(log(1), 9);
        state_disk(dir.path()).put_frames(&all).unwrap();
        let state_disk = state_disk(dir.path());
        for some in all[..6].chunks(3) {
            state_disk.put_frames(some).unwrap();
        }
        assert_eq!(rows(&state_disk), 1);
        all_are_there(&state_disk, &all);
    }

    #[test]
    fn rows_of_single_frames_of_an_earlier_version_are_read() {
        let dir = tempfile::tempdir().unwrap();
        let all = frames(log(1), 9);
        let state_disk = state_disk(dir.path());
        for frame in &all[..6] {
            state_disk.put_frames(std::slice::from_ref(frame)).unwrap();
        }
        assert_eq!(rows(&state_disk), 6);
        state_disk.put_frames(&all[6..]).unwrap();
        assert_eq!(rows(&state_disk), 7);
        all_are_there(&state_disk, &all);
    }

    #[test]
    fn runs_of_whole_frames_of_an_earlier_version_are_read_and_gone_on_from() {
        let dir = tempfile::tempdir().unwrap();
        let all = frames(log(1), 12);
        let state_disk = state_disk(dir.path());
        let mut batch = Batch::default();
        let key = frame_key(log(1), all[0].first());
        batch.put(&key, &run::whole_value(&all[..7]));
        state_disk.store.commit(batch).unwrap();
        all_are_there(&state_disk, &all[..7]);
        state_disk.put_frames(&all[4..]).unwrap();
        all_are_there(&state_disk, &all);
    }

    #[test]
    fn a_cut_or_altered_run_is_damage() {
        let all = frames(log(1), 4);
        for value in [Run::of(&all)[0].value().unwrap(), run::whole_value(&all)] {
            assert_eq!(run::frames(value.clone()).unwrap(), all);
            for end in 0..value.len() {
                assert!(run::frames(value.slice(..end)).is_err(), "cut at {end}");
                let mut altered = value.to_vec();
                altered[end] ^= 1;
                let read = run::frames(altered.into());
                assert!(read.is_err(), "a bit of byte {end} was flipped");
            }
        }
    }
}
