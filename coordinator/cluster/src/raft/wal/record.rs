//! The encoding of a record in a segment of the Raft log. It does no I/O, and only `wal` uses it.
//!
//! ```text
//! 0   4  length of the payload (all numbers here are little-endian)
//! 4   8  how many bytes of this segment were known to be synced when this record was written
//! 12  8  the first 8 bytes of BLAKE3 over the two fields above and the payload
//! 20  n  the payload: a kind byte, then the value, encoded with `codec`
//! ```
//!
//! The second field distinguishes damage from a torn tail. If a later record shows that a bad record had already been
//! synced, that record was damaged afterwards. Otherwise it is a torn write, which was never acknowledged.

use numbered::numbered;
use protocol::codec::{self, CodecError};
use serde::{Deserialize, Serialize};

use crate::raft::types::{Entry, EntryId, Vote};

pub(super) const HEADER_BYTES: usize = 20;

/// The maximum length of a payload: the codec's limit for an entry, plus the kind byte.
pub(super) const PAYLOAD_BYTES_MAX: usize = protocol::limits::MESSAGE_BYTES_MAX + 1;

const KIND_MARK: u8 = 1;
const KIND_ENTRY: u8 = 2;

/// A record other than an entry. Each variant's discriminant is its tag on the disk.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Mark {
    /// The first record of a segment, with the metadata that resulted from all earlier segments.
    Start(Metadata) = 0,
    Vote(Vote) = 1,
    /// The entries from this one onwards are deleted.
    Truncate(EntryId) = 2,
    /// The entries up to and including this one are covered by a snapshot, and deleted.
    Purge(EntryId) = 3,
    /// The entries up to and including this one are committed.
    Committed(Option<EntryId>) = 4,
}

/// Raft's persistent state apart from the entries.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Metadata {
    pub(super) vote: Option<Vote>,
    pub(super) purged: Option<EntryId>,
    /// The last entry that was known to be committed.
    pub(super) committed: Option<EntryId>,
}

#[derive(Debug)]
pub(super) enum Payload {
    Mark(Mark),
    Entry(Box<Entry>),
}

pub(super) enum Read<'a> {
    /// The payload of a valid record.
    Record(&'a [u8]),
    /// The segment has no further record.
    End,
    /// The bytes are not a valid record.
    Bad,
}

pub(super) fn mark(mark: &Mark) -> Result<Vec<u8>, CodecError> {
    payload(KIND_MARK, mark)
}

pub(super) fn entry(entry: &Entry) -> Result<Vec<u8>, CodecError> {
    payload(KIND_ENTRY, entry)
}

fn payload<T: Serialize>(kind: u8, value: &T) -> Result<Vec<u8>, CodecError> {
    let mut bytes = codec::encode(value)?;
    bytes.insert(0, kind);
    Ok(bytes)
}

/// Decodes a payload. Returns `None` for a kind or a value that this build does not know.
pub(super) fn decode(payload: &[u8]) -> Option<Payload> {
    match payload.split_first()? {
        (&KIND_MARK, rest) => codec::decode(rest).ok().map(Payload::Mark),
        (&KIND_ENTRY, rest) => codec::decode(rest)
            .ok()
            .map(|entry| Payload::Entry(Box::new(entry))),
        _ => None,
    }
}

/// Appends a record to `out`. `synced` is the length of the segment that is known to be synced.
pub(super) fn write(out: &mut Vec<u8>, payload: &[u8], synced: u64) {
    let length = payload.len() as u32;
    out.extend_from_slice(&length.to_le_bytes());
    out.extend_from_slice(&synced.to_le_bytes());
    out.extend_from_slice(&checksum(length, synced, payload));
    out.extend_from_slice(payload);
}

pub(super) fn read(bytes: &[u8], at: usize) -> Read<'_> {
    let rest = bytes.get(at..).unwrap_or_default();
    if rest.is_empty() {
        return Read::End;
    }
    let Some((header, body)) = rest.split_at_checked(HEADER_BYTES) else {
        return Read::Bad;
    };
    let length = u32::from_le_bytes(header[..4].try_into().expect("four bytes were sliced"));
    let synced = u64::from_le_bytes(header[4..12].try_into().expect("eight bytes were sliced"));
    match body.get(..length as usize) {
        Some(payload)
            if length > 0
                && length as usize <= PAYLOAD_BYTES_MAX
                && checksum(length, synced, payload) == header[12..] =>
        {
            Read::Record(payload)
        }
        _ => Read::Bad,
    }
}

/// Returns whether a later valid record proves that the bad record at `at` had already been synced.
pub(super) fn is_damage(bytes: &[u8], at: usize) -> bool {
    (at + 1..bytes.len().saturating_sub(HEADER_BYTES)).any(|later| {
        // Check the `synced` field first. It is implausible at nearly every offset that is not a record, and hashing at
        // each offset would be slow.
        let field = bytes[later + 4..later + 12]
            .try_into()
            .expect("eight bytes were sliced");
        let synced = u64::from_le_bytes(field);
        synced > at as u64 && synced <= later as u64 && matches!(read(bytes, later), Read::Record(_))
    })
}

fn checksum(length: u32, synced: u64, payload: &[u8]) -> [u8; 8] {
    let mut hasher = blake3::Hasher::new();
    hasher.update(&length.to_le_bytes());
    hasher.update(&synced.to_le_bytes());
    hasher.update(payload);
    let mut check = [0; 8];
    check.copy_from_slice(&hasher.finalize().as_bytes()[..8]);
    check
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected bytes follow from the type declarations in commit 13700c9.
    #[test]
    fn marks_are_kept_as_they_were_released() {
        let vote = Vote::new_committed(7, 2);
        let id = |index| crate::raft::types::entry_id(6, 3, index);
        let metadata = Metadata {
            vote: Some(vote),
            purged: Some(id(8)),
            committed: Some(id(9)),
        };
        codec::golden::check_variants(&[
            ("00 01070201 01060308 01060309", Mark::Start(metadata)),
            ("01 070201", Mark::Vote(vote)),
            ("02 060309", Mark::Truncate(id(9))),
            ("03 060308", Mark::Purge(id(8))),
            ("04 01060309", Mark::Committed(Some(id(9)))),
        ]);
        assert_eq!(mark(&Mark::Committed(None)).unwrap(), [1, 4, 0]);
    }

    #[test]
    fn a_record_reads_back_and_a_flipped_bit_is_seen() {
        let mut bytes = Vec::new();
        write(&mut bytes, b"\x01one", 0);
        let second = bytes.len();
        write(&mut bytes, b"\x01two", second as u64);
        assert!(matches!(read(&bytes, second), Read::Record(b"\x01two")));
        assert!(matches!(read(&bytes, bytes.len()), Read::End));
        for bit in 0..second * 8 {
            let mut flipped = bytes.clone();
            flipped[bit / 8] ^= 1 << (bit % 8);
            assert!(matches!(read(&flipped, 0), Read::Bad), "bit {bit}");
            assert!(
                is_damage(&flipped, 0),
                "bit {bit}: what follows shows that it was on the disk"
            );
        }
    }

    #[test]
    fn an_end_that_nobody_was_told_of_is_torn_and_not_damaged() {
        let mut bytes = Vec::new();
        write(&mut bytes, b"\x01one", 0);
        let torn = bytes.len();
        write(&mut bytes, b"\x01two", torn as u64);
        write(&mut bytes, b"\x01three", torn as u64);
        bytes[torn + HEADER_BYTES] ^= 1;
        assert!(matches!(read(&bytes, torn), Read::Bad));
        assert!(!is_damage(&bytes, torn));
    }
}
