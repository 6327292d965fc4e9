//! The encoding of a *run*: consecutive frames of one log, as a journal, the archive and the database store them. During
//! an exam a frame has only one or two answers, so storing each by itself would cost more than the answers do.
//!
//! ```text
//! a frame alone: its bytes, which begin with "PKF"
//! a run: magic "PKR" and the format version, the last sequence (8, big-endian), then
//!     version 2: the frames as a [`Chain`], encoded with `codec`
//!     version 1, which is read and no longer written: for each frame its length (4) and bytes
//! a packed run: either of those, compressed with zstd
//! ```
//!
//! A chain omits the fields that can be derived, which during an exam are more than half of a frame's bytes. Reading a
//! run rebuilds them and verifies them against the last hash. That costs no extra hashing, because reading hashes each
//! frame anyway.

use bytes::{Buf, BufMut, Bytes, BytesMut};
use protocol::{
    codec,
    frame::Frame,
    ids::{LogId, Sequence},
    watermark::Watermark,
    wire::chain::Chain,
};

use super::parse;
use crate::raft::state_disk::StateDiskError;

const MAGIC: [u8; 3] = *b"PKR";
const HEADER_BYTES: usize = MAGIC.len() + 1 + size_of::<u64>();
const WHOLE: u8 = 1;
const CHAINED: u8 = 2;
const LENGTH_BYTES: usize = 4;
const ZSTD_MAGIC: [u8; 4] = [0x28, 0xb5, 0x2f, 0xfd];
const ZSTD_LEVEL: i32 = 3;
/// The most bytes that a packed run may expand to.
const UNPACKED_BYTES_MAX: usize = 256 * 1024;

/// The maximum total size of a run's frames. That is hundreds of small frames, or about 28 KiB once encoded as a
/// [`Chain`], and always below the store's limit for a row.
pub(super) const RUN_BYTES: usize = 64 * 1024;

/// Consecutive frames of one log that are stored in one row.
#[derive(Debug, Clone)]
pub(super) struct Run {
    frames: Vec<Frame>,
}

impl Run {
    /// Splits `frames` into runs, in order. A new run begins at another log, at a gap, or at [`RUN_BYTES`].
    pub(super) fn of(frames: &[Frame]) -> Vec<Self> {
        let mut runs: Vec<Self> = Vec::new();
        let mut bytes = 0;
        for frame in frames {
            let length = frame.bytes().len() + LENGTH_BYTES;
            match runs.last_mut() {
                Some(run)
                    if run.log() == frame.log()
                        && run.last().next() == frame.first()
                        && run.frames[run.frames.len() - 1].hash() == frame.prev()
                        && bytes + length <= RUN_BYTES =>
                {
                    bytes += length;
                    run.frames.push(frame.clone());
                }
                Some(_) | None => {
                    bytes = length;
                    runs.push(Self {
                        frames: vec![frame.clone()],
                    });
                }
            }
        }
        runs
    }

    pub(super) fn log(&self) -> LogId {
        self.frames[0].log()
    }

    pub(super) fn first(&self) -> Sequence {
        self.frames[0].first()
    }

    pub(super) fn last(&self) -> Sequence {
        self.frames[self.frames.len() - 1].last()
    }

    #[cfg(test)]
    pub(super) fn frames(&self) -> &[Frame] {
        &self.frames
    }

    /// Encodes the run as a row's value.
    pub(super) fn value(&self) -> Result<Bytes, StateDiskError> {
        if let [alone] = self.frames.as_slice() {
            return Ok(alone.bytes().clone());
        }
        let chain = Chain::of(&self.frames);
        let chain = codec::encode(&chain.ok_or_else(|| {
            StateDiskError::Damaged("frames that are to be stored do not follow each other".to_owned())
        })?)?;
        let mut value = BytesMut::with_capacity(HEADER_BYTES + chain.len());
        value.put_slice(&MAGIC);
        value.put_u8(CHAINED);
        value.put_u64(self.last().0);
        value.put_slice(&chain);
        Ok(value.freeze())
    }

    pub(super) fn packed(&self) -> Result<Bytes, StateDiskError> {
        pack(&self.value()?)
    }
}

/// Compresses a plain run.
pub(super) fn pack(value: &[u8]) -> Result<Bytes, StateDiskError> {
    let packed = zstd::bulk::compress(value, ZSTD_LEVEL);
    Ok(packed
        .map_err(|error| StateDiskError::Damaged(error.to_string()))?
        .into())
}

pub(super) fn is_packed(value: &[u8]) -> bool {
    value.starts_with(&ZSTD_MAGIC)
}

pub(super) fn watermark_before(frame: &Frame) -> Watermark {
    Watermark {
        sequence: Sequence(frame.first().0 - 1),
        hash: frame.prev(),
    }
}

/// Decodes a plain or packed run, which has at least one frame.
pub(super) fn frames(mut value: Bytes) -> Result<Vec<Frame>, StateDiskError> {
    if is_packed(&value) {
        let unpacked = zstd::bulk::decompress(&value, UNPACKED_BYTES_MAX).map_err(|_| cut())?;
        value = unpacked.into_boxed_slice().into();
    }
    let frames = match version(&value) {
        None => return Ok(vec![parse(value)?]),
        Some(CHAINED) => chained(&value.slice(HEADER_BYTES..))?,
        Some(WHOLE) => whole(value.slice(HEADER_BYTES..))?,
        Some(version) => {
            return Err(StateDiskError::Damaged(format!(
                "a run of frames is of format {version}, which this program does not know"
            )));
        }
    };
    if frames.last().map(Frame::last) == Some(last(&value)?) {
        Ok(frames)
    } else {
        Err(cut())
    }
}

fn chained(body: &[u8]) -> Result<Vec<Frame>, StateDiskError> {
    let chain: Chain = codec::decode(body).map_err(|error| StateDiskError::Damaged(error.to_string()))?;
    chain
        .frames()
        .map_err(|error| StateDiskError::Damaged(error.to_string()))
}

fn whole(mut rest: Bytes) -> Result<Vec<Frame>, StateDiskError> {
    let mut frames = Vec::new();
    while rest.has_remaining() {
        if rest.remaining() < LENGTH_BYTES {
            return Err(cut());
        }
        let length = rest.get_u32() as usize;
        if rest.remaining() < length {
            return Err(cut());
        }
        // Copy the bytes, so that a retained frame does not keep the whole row in memory.
        frames.push(parse(Bytes::copy_from_slice(&rest.split_to(length)))?);
    }
    Ok(frames)
}

/// Returns the last sequence in a row's value, without decoding a run's frames.
pub(super) fn last(value: &Bytes) -> Result<Sequence, StateDiskError> {
    match version(value) {
        Some(_) => Ok(Sequence(value.slice(MAGIC.len() + 1..).get_u64())),
        None => Ok(parse(value.clone())?.last()),
    }
}

/// Returns a run's format version, or `None` if the value is a single frame.
fn version(value: &Bytes) -> Option<u8> {
    (value.len() > HEADER_BYTES && value.starts_with(&MAGIC)).then(|| value[MAGIC.len()])
}

fn cut() -> StateDiskError {
    StateDiskError::Damaged("a run of frames is cut".to_owned())
}

/// Encodes a run in format version 1.
#[cfg(test)]
pub(super) fn whole_value(frames: &[Frame]) -> Bytes {
    let mut value = BytesMut::new();
    value.put_slice(&MAGIC);
    value.put_u8(WHOLE);
    value.put_u64(frames[frames.len() - 1].last().0);
    for frame in frames {
        value.put_u32(frame.bytes().len() as u32);
        value.put_slice(frame.bytes());
    }
    value.freeze()
}
