//! A frame: the records of one group commit. It is written once and never split or changed. The bytes that a node
//! commits are the same bytes that its peer stores, that are shipped, that Raft replicates and that an auditor
//! verifies.
//!
//! ```text
//! 0   4  magic "PKF" and the format version
//! 4   4  node            (big-endian, as all header numbers)
//! 8   8  incarnation
//! 16  8  first sequence
//! 24  4  count of records
//! 28  32 hash of the previous frame (zero for the first)
//! 60  n  records, each: varint length, bincode 2
//! -42 10 salt            (absent in frames of 0.8.0 and earlier)
//! -32 32 BLAKE3 of all bytes before
//! ```
//!
//! Staff see a log's last hash while its answers are secret, and know or can guess most of a small frame. The random
//! salt keeps them from testing guesses at the answers. Every release reads only the counted records, and hashes and
//! carries whatever follows them, so the salt needs no new format version.

mod choice;

use bytes::Bytes;

use crate::{
    codec::{self, CodecError, push_number, take_number},
    hash::Hash,
    ids::{Incarnation, LogId, NodeId, Sequence},
    limits::{FRAME_BYTES_MAX, RECORD_BYTES_MAX},
    record::Record,
};

const MAGIC: [u8; 4] = *b"PKF\x01";
const HEADER_BYTES: usize = 60;
const HASH_BYTES: usize = 32;
const SALT_BYTES: usize = 10;

/// The initial buffer size for encoding a record. It fits a single-choice answer, for which an empty buffer would need
/// four allocations.
const USUAL_RECORD_BYTES: usize = 64;

/// A frame whose bytes were verified: header, length and hash. Cheap to clone.
#[derive(Clone, PartialEq, Eq)]
pub struct Frame {
    bytes: Bytes,
    log: LogId,
    first: Sequence,
    count: u32,
    prev: Hash,
    hash: Hash,
}

/// Why bytes are not a frame, or a frame cannot be made.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FrameError {
    /// The bytes are too short, too long, or lack the magic. Contains their length.
    #[error(
        "these {0} bytes are not a frame (a frame is 93 to {FRAME_BYTES_MAX} bytes and begins with its magic)"
    )]
    NotAFrame(usize),
    /// The frame has a format version that this build does not know.
    #[error("frame format version {0} is not known here; update this program")]
    Version(u8),
    /// The frame's hash does not match its bytes, so it was altered or damaged.
    #[error(
        "the frame at sequence {first} of log {log} does not have the hash it carries: it was altered or damaged"
    )]
    Hash {
        /// The log that the header names.
        log: LogId,
        /// The first sequence that the header names.
        first: Sequence,
    },
    /// The frame has no records, or its range of sequences is invalid.
    #[error("a frame without records is not valid")]
    Empty,
    /// A record has this many bytes, which exceeds the limit for one record.
    #[error("a record of {0} bytes is over the limit of {RECORD_BYTES_MAX}; shorten it")]
    RecordTooLarge(usize),
}

/// A record of a frame: decoded, or kept as bytes because this build cannot read it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Entry {
    /// A record that this build can decode.
    Known(Record),
    /// A record from a newer or faulty writer. It is kept and counted and raises an alarm, but does not block other
    /// records.
    Unreadable(Bytes),
}

impl std::fmt::Debug for Frame {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(
            f,
            "Frame({} {}+{} {:?})",
            self.log, self.first, self.count, self.hash
        )
    }
}

impl Frame {
    /// Parses and verifies bytes from a disk or the network.
    pub fn parse(bytes: Bytes) -> Result<Self, FrameError> {
        if bytes.len() <= HEADER_BYTES + HASH_BYTES
            || bytes.len() > FRAME_BYTES_MAX
            || bytes[..3] != MAGIC[..3]
        {
            return Err(FrameError::NotAFrame(bytes.len()));
        }
        if bytes[3] != MAGIC[3] {
            return Err(FrameError::Version(bytes[3]));
        }
        let (log, first, count) = place(&bytes);
        let body = bytes.len() - HASH_BYTES;
        let hash = hash_at(&bytes, body);
        if Hash::blake3(&bytes[..body]) != hash {
            return Err(FrameError::Hash { log, first });
        }
        if count == 0 || first.0 == 0 || first.0.checked_add(u64::from(count)).is_none() {
            return Err(FrameError::Empty);
        }
        Ok(Self {
            prev: hash_at(&bytes, 28),
            log,
            first,
            count,
            hash,
            bytes,
        })
    }

    /// Returns the log and the last sequence in a frame's header, without verifying anything. Use it only to peek at
    /// bytes that will be passed to [`Self::parse`] afterwards.
    pub fn end_of(bytes: &[u8]) -> Option<(LogId, Sequence)> {
        let header = bytes.get(..HEADER_BYTES)?;
        let (log, first, count) = place(header);
        let end = first.0.checked_add(u64::from(count))?.checked_sub(1)?;
        Some((log, Sequence(end)))
    }

    /// Parses the frame at the start of `bytes`, ignoring what follows it. This is how frames are found in a damaged
    /// file: the records' lengths give the frame's length, and its hash shows whether it is intact.
    pub fn parse_prefix(bytes: &[u8]) -> Option<Self> {
        if bytes.len() <= HEADER_BYTES + HASH_BYTES || bytes[..4] != MAGIC {
            return None;
        }
        let body = &bytes[HEADER_BYTES..bytes.len().min(FRAME_BYTES_MAX)];
        let mut end = 0;
        for _ in 0..number_u32(bytes, 24) {
            (_, end) = next_record(body, end)?;
        }
        [SALT_BYTES, 0].into_iter().find_map(|salt_bytes| {
            let whole = bytes.get(..HEADER_BYTES + end + salt_bytes + HASH_BYTES)?;
            Self::parse(Bytes::copy_from_slice(whole)).ok()
        })
    }

    /// Builds a frame from its parts. The result has exactly the bytes that the original writer produced.
    pub(crate) fn assemble(
        log: LogId,
        first: Sequence,
        prev: Hash,
        count: u32,
        body: &[u8],
    ) -> Result<Self, FrameError> {
        let length = HEADER_BYTES + body.len() + HASH_BYTES;
        if body.is_empty() || length > FRAME_BYTES_MAX {
            return Err(FrameError::NotAFrame(length));
        }
        if count == 0 || first.0 == 0 || first.0.checked_add(u64::from(count)).is_none() {
            return Err(FrameError::Empty);
        }
        let mut bytes = Vec::with_capacity(length);
        bytes.extend_from_slice(&MAGIC);
        bytes.extend_from_slice(&log.node.0.to_be_bytes());
        bytes.extend_from_slice(&log.incarnation.0.to_be_bytes());
        bytes.extend_from_slice(&first.0.to_be_bytes());
        bytes.extend_from_slice(&count.to_be_bytes());
        bytes.extend_from_slice(prev.as_bytes());
        bytes.extend_from_slice(body);
        let hash = Hash::blake3(&bytes);
        bytes.extend_from_slice(hash.as_bytes());
        Ok(Self {
            bytes: bytes.into(),
            log,
            first,
            count,
            prev,
            hash,
        })
    }

    /// Returns the encoded records and any salt, which are the bytes between the header and the hash.
    pub(crate) fn body(&self) -> Bytes {
        self.bytes.slice(HEADER_BYTES..self.bytes.len() - HASH_BYTES)
    }

    /// Returns the frame's bytes, as they are stored and sent.
    pub fn bytes(&self) -> &Bytes {
        &self.bytes
    }

    /// Returns the log that the frame belongs to.
    pub fn log(&self) -> LogId {
        self.log
    }

    /// Returns the sequence of the first record.
    pub fn first(&self) -> Sequence {
        self.first
    }

    /// Returns the sequence of the last record.
    pub fn last(&self) -> Sequence {
        Sequence(self.first.0 + u64::from(self.count) - 1)
    }

    /// Returns the number of records.
    pub fn count(&self) -> u32 {
        self.count
    }

    /// Returns the hash of the previous frame, or zero for a log's first frame.
    pub fn prev(&self) -> Hash {
        self.prev
    }

    /// Returns the frame's own hash.
    pub fn hash(&self) -> Hash {
        self.hash
    }

    /// Decodes the records, with their sequences. A record that cannot be decoded becomes an [`Entry::Unreadable`].
    /// After an invalid length prefix, all remaining bytes become one unreadable entry.
    pub fn records(&self) -> Vec<(Sequence, Entry)> {
        let body = self.body();
        let mut entries = Vec::with_capacity(self.count.min(4096) as usize);
        let mut at = 0;
        for index in 0..u64::from(self.count) {
            let sequence = Sequence(self.first.0 + index);
            let Some((start, end)) = next_record(&body, at) else {
                entries.push((sequence, Entry::Unreadable(body.slice(at.min(body.len())..))));
                break;
            };
            let raw = body.slice(start..end);
            let entry = codec::decode(&raw).map_or_else(|_| Entry::Unreadable(raw.clone()), Entry::Known);
            entries.push((sequence, entry));
            at = end;
        }
        entries
    }

    /// Calls `visit` with each sequence and record in order, passing `None` for a record that cannot be decoded. It is
    /// like [`Self::records`], for callers that do not need the unreadable bytes.
    pub fn visit(&self, mut visit: impl FnMut(Sequence, Option<Record>)) {
        let body = &self.bytes[HEADER_BYTES..self.bytes.len() - HASH_BYTES];
        let mut at = 0;
        for index in 0..u64::from(self.count) {
            let sequence = Sequence(self.first.0 + index);
            let Some((start, end)) = next_record(body, at) else {
                return visit(sequence, None);
            };
            let bytes = &body[start..end];
            visit(
                sequence,
                choice::decode(bytes).or_else(|| codec::decode(bytes).ok()),
            );
            at = end;
        }
    }

    /// Returns the records that this build can decode, and skips the rest.
    pub fn known_records(&self) -> impl Iterator<Item = (Sequence, Record)> {
        self.records()
            .into_iter()
            .filter_map(|(sequence, entry)| match entry {
                Entry::Known(record) => Some((sequence, record)),
                Entry::Unreadable(_) => None,
            })
    }
}

fn next_record(body: &[u8], at: usize) -> Option<(usize, usize)> {
    let mut rest = body.get(at..)?;
    let length = usize::try_from(take_number(&mut rest)?).ok()?;
    let start = body.len() - rest.len();
    (length <= RECORD_BYTES_MAX && length <= rest.len()).then_some((start, start + length))
}

/// An encoded record, ready to be added to a frame. The task that submits a record encodes it, so that the committer
/// does not have to.
#[derive(Debug, Clone)]
pub struct EncodedRecord(Vec<u8>);

impl EncodedRecord {
    /// Encodes a record. Fails if it exceeds the size limit for one record.
    pub fn new(record: &Record) -> Result<Self, EncodeRecordError> {
        let bytes = codec::encode_with_capacity(record, USUAL_RECORD_BYTES)?;
        if bytes.len() > RECORD_BYTES_MAX {
            return Err(FrameError::RecordTooLarge(bytes.len()).into());
        }
        Ok(Self(bytes))
    }

    /// Returns an upper bound on the record's size in a frame, including its length prefix.
    pub fn frame_bytes(&self) -> usize {
        self.0.len() + 3
    }
}

/// Why a record cannot be encoded.
#[derive(Debug, thiserror::Error)]
pub enum EncodeRecordError {
    /// The codec refused the record.
    #[error(transparent)]
    Codec(#[from] CodecError),
    /// The encoded record exceeds the size limit for one record.
    #[error(transparent)]
    Frame(#[from] FrameError),
}

/// Collects records into one frame until it is full.
pub struct FrameBuilder {
    log: LogId,
    first: Sequence,
    prev: Hash,
    count: u32,
    body: Vec<u8>,
}

impl FrameBuilder {
    /// Starts a frame that begins at the sequence `first` and follows the frame with the hash `prev`.
    pub fn new(log: LogId, first: Sequence, prev: Hash) -> Self {
        Self {
            log,
            first,
            prev,
            count: 0,
            body: Vec::with_capacity(4096),
        }
    }

    /// Returns whether `record` still fits into the frame.
    pub fn fits(&self, record: &EncodedRecord) -> bool {
        HEADER_BYTES + self.body.len() + record.frame_bytes() + SALT_BYTES + HASH_BYTES <= FRAME_BYTES_MAX
    }

    /// Returns whether no record has been added yet.
    pub fn is_empty(&self) -> bool {
        self.count == 0
    }

    /// Adds a record and returns its sequence. The caller must check [`Self::fits`] first.
    pub fn push(&mut self, record: &EncodedRecord) -> Sequence {
        debug_assert!(self.fits(record), "the caller asks fits() first");
        push_number(&mut self.body, record.0.len() as u64);
        self.body.extend_from_slice(&record.0);
        self.count += 1;
        Sequence(self.first.0 + u64::from(self.count) - 1)
    }

    /// Builds the frame with `salt`, which must be random. Fails if it has no records.
    pub fn finish_salted(mut self, salt: [u8; SALT_BYTES]) -> Result<Frame, FrameError> {
        self.body.extend_from_slice(&salt);
        self.finish()
    }

    /// Builds the frame without a salt, as 0.8.0 and earlier did. Fails if it has no records.
    pub fn finish(self) -> Result<Frame, FrameError> {
        if self.count == 0 {
            return Err(FrameError::Empty);
        }
        Frame::assemble(self.log, self.first, self.prev, self.count, &self.body)
    }
}

/// Reads the log, the first sequence and the number of records from a frame's header.
fn place(header: &[u8]) -> (LogId, Sequence, u32) {
    let log = LogId {
        node: NodeId(number_u32(header, 4)),
        incarnation: Incarnation(number_u64(header, 8)),
    };
    (log, Sequence(number_u64(header, 16)), number_u32(header, 24))
}

fn number_u32(bytes: &[u8], at: usize) -> u32 {
    u32::from_be_bytes(bytes[at..at + 4].try_into().expect("four bytes were sliced"))
}

fn number_u64(bytes: &[u8], at: usize) -> u64 {
    u64::from_be_bytes(bytes[at..at + 8].try_into().expect("eight bytes were sliced"))
}

fn hash_at(bytes: &[u8], at: usize) -> Hash {
    Hash(
        bytes[at..at + HASH_BYTES]
            .try_into()
            .expect("32 bytes were sliced"),
    )
}

#[cfg(test)]
mod tests;
