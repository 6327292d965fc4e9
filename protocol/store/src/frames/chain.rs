//! Chains of real frames for this crate's tests.

use std::path::Path;

use protocol::{
    epoch::Epoch,
    frame::{EncodedRecord, Frame, FrameBuilder},
    hash::Hash,
    ids::{
        AttemptKey, CandidateId, DeviceTag, Incarnation, ItemNo, LogId, NodeId, OptionId, ResponseSeq,
        Sequence, SittingId,
    },
    record::{Event, Record},
    response::Response,
    time::{Instant, When},
    watermark::Watermark,
};

use super::{FrameLog, FrameStore, OpenOutcome};
use crate::{OpenError, Settings};

pub(crate) fn log() -> LogId {
    LogId {
        node: NodeId(11),
        incarnation: Incarnation(0x00c0_ffee),
    }
}

/// Returns settings with a small cache and a short timeout, because the tests open many logs and some of them hang.
pub(crate) fn settings() -> Settings {
    Settings {
        open_limit_seconds: 5,
        ..Settings::default()
    }
    .with_cache_bytes(4 * 1024 * 1024)
}

/// Builds the frame that follows `head`, with `records` answers by `candidate`.
pub(crate) fn frame_after(head: Watermark, records: u32, candidate: u32) -> Frame {
    let mut builder = FrameBuilder::new(log(), head.sequence.next(), head.hash);
    for seq in 0..records {
        let record = Record {
            when: When {
                at: Instant(1_700_000_000_000),
                elapsed_ms: u64::from(seq),
                error_ms: 1,
            },
            attempt: AttemptKey {
                sitting: SittingId(1),
                candidate: CandidateId(candidate),
            },
            event: Event::Answered {
                item: ItemNo(1),
                epoch: Epoch::first(DeviceTag(1)),
                seq: ResponseSeq(seq),
                response: Some(Response::Choice(OptionId(1))),
                marked: false,
                late: false,
            },
        };
        builder.push(&EncodedRecord::new(&record).unwrap());
    }
    builder.finish().unwrap()
}

/// Builds a log's first `count` frames, each with `records` records.
pub(crate) fn frames(count: u32, records: u32) -> Vec<Frame> {
    let mut head = Watermark {
        sequence: Sequence(0),
        hash: Hash::ZERO,
    };
    let mut chain = Vec::new();
    for candidate in 0..count {
        let frame = frame_after(head, records, candidate);
        head = Watermark::after(&frame);
        chain.push(frame);
    }
    chain
}

/// Creates a log in `dir` with the frames `chain`, and closes it.
pub(crate) fn written(dir: &Path, chain: &[Frame]) {
    let mut log = FrameLog::create(dir, log(), &settings()).unwrap();
    for frame in chain {
        log.append(frame).unwrap();
    }
}

/// Opens a log, and returns the outcome with the visited frames.
pub(crate) fn opened(dir: &Path) -> Result<(OpenOutcome, Vec<Frame>), OpenError> {
    let mut visited = Vec::new();
    let outcome = FrameLog::open(
        dir,
        Some(log()),
        &settings(),
        &mut |frame| visited.push(frame.clone()),
        &mut |_| (),
    )?;
    Ok((outcome, visited))
}

pub(crate) fn copy_directory(from: &Path, to: &Path) {
    crate::directory::copy(from, to).unwrap();
}
