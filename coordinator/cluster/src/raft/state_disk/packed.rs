//! Moves frames between stores as **packed runs**, the compressed form in which the archive holds them. The sender
//! copies them from its files. The receiver verifies each hash chain, and then stores the bytes that it got.

use anyhow::ensure;
use bytes::Bytes;
use protocol::{
    frame::Frame,
    ids::{LogId, Sequence},
    watermark::{Continuity, Watermark},
};

use super::{
    StateDisk, StateDiskError,
    journal::record::Record,
    run::{self, Run},
};

/// The most runs that are read or accepted at once. That bounds their frames to 16 MiB, however well they compress.
const RUNS_MAX: usize = 256;

/// Packed runs that were verified to continue one log.
#[derive(Debug)]
pub(in crate::raft) struct CheckedRuns {
    pub(super) records: Vec<Record<Bytes>>,
    pub(in crate::raft) log: LogId,
    pub(in crate::raft) end: Watermark,
    pub(in crate::raft) frame_count: u64,
}

impl CheckedRuns {
    /// Verifies that `runs` are consecutive frames of one log, which begin at the watermark that `start` returns for it.
    pub(in crate::raft) fn new(
        runs: Vec<Bytes>,
        start: impl FnOnce(LogId) -> Watermark,
    ) -> anyhow::Result<Self> {
        ensure!(
            (1..=RUNS_MAX).contains(&runs.len()),
            "{} runs of frames came at once",
            runs.len()
        );
        let log = run::frames(runs[0].clone())?[0].log();
        let (mut records, mut end, mut frame_count) = (Vec::new(), start(log), 0);
        for run in runs {
            let first = end.sequence.next();
            for frame in run::frames(run.clone())? {
                ensure!(
                    frame.log() == log && end.continuity(&frame) == Continuity::Next,
                    "the frames of log {log} break off after {}",
                    end.sequence
                );
                (end, frame_count) = (Watermark::after(&frame), frame_count + 1);
            }
            let last = end.sequence;
            records.push(Record {
                log,
                first,
                last,
                run,
            });
        }
        Ok(Self {
            records,
            log,
            end,
            frame_count,
        })
    }

    pub(super) fn frames(&self) -> Result<Vec<Frame>, StateDiskError> {
        unpack_all(self.records.iter().map(|record| record.run.clone()))
    }
}

pub(in crate::raft) fn unpack_all(
    runs: impl IntoIterator<Item = Bytes>,
) -> Result<Vec<Frame>, StateDiskError> {
    let mut frames = Vec::new();
    for run in runs {
        frames.extend(run::frames(run)?);
    }
    Ok(frames)
}

impl StateDisk {
    /// Returns about `bytes_max` of packed runs with the frames after `after` and up to `end`, and the last sequence in
    /// them. It may return fewer, but none only if the next frame is not stored.
    pub(in crate::raft) fn packed_runs(
        &self,
        log: LogId,
        (after, end): (Sequence, Sequence),
        bytes_max: usize,
    ) -> Result<(Vec<Bytes>, Sequence), StateDiskError> {
        let (mut runs, mut at, mut bytes, mut until) = (Vec::new(), after, 0, end);
        let member = self.archive.holding(log, after.next());
        let stored = member.and_then(|span| self.archive.read(span, after.next()).ok());
        // An error shows again below, unless the database still has the frames.
        for run in stored.into_iter().flatten().map_while(Result::ok).take(RUNS_MAX) {
            if run.first != at.next() || run.last > end {
                // Only this run is packed anew, so that the next call begins where a stored run does.
                until = run.last.min(end);
                break;
            }
            bytes += run.run.len();
            if bytes > bytes_max && !runs.is_empty() {
                break;
            }
            at = run.last;
            runs.push(run.run);
        }
        if runs.is_empty() {
            for run in Run::of(&self.some_frames(log, (after, until), bytes_max)?) {
                at = run.last();
                runs.push(run.packed()?);
            }
        }
        Ok((runs, at))
    }
}
