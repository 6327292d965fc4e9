//! The format of a journal: records one after the other, without a header. Each holds one run of frames.
//!
//! ```text
//! 0   4  magic "PKJ" and the format version
//! 4   8  the first bytes of the BLAKE3 of the rest of the record
//! 12  4  node            (big-endian, as all numbers)
//! 16  8  incarnation
//! 24  8  first sequence
//! 32  8  last sequence
//! 40  4  length of the run
//! 44  n  the run, plain or packed
//! ```
//!
//! A reader finds the next record by its magic, so damage costs only the records that it touches.

use std::iter;

use protocol::ids::{Incarnation, LogId, NodeId, Sequence};

pub(in crate::raft::state_disk) const MAGIC: [u8; 4] = *b"PKJ\x01";
const CHECKED_FROM: usize = 12;
const HEADER_BYTES: usize = 44;

/// A run with the place that it has in its log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(in crate::raft::state_disk) struct Record<Run> {
    pub(in crate::raft::state_disk) log: LogId,
    pub(in crate::raft::state_disk) first: Sequence,
    pub(in crate::raft::state_disk) last: Sequence,
    pub(in crate::raft::state_disk) run: Run,
}

impl<Run: AsRef<[u8]>> Record<Run> {
    /// Returns the number of bytes that the record takes in the file.
    pub(super) fn bytes(&self) -> usize {
        HEADER_BYTES + self.run.as_ref().len()
    }

    pub(super) fn write(&self, out: &mut Vec<u8>) {
        let (start, run) = (out.len(), self.run.as_ref());
        out.extend_from_slice(&MAGIC);
        out.resize(start + CHECKED_FROM, 0);
        out.extend_from_slice(&self.log.node.0.to_be_bytes());
        for number in [self.log.incarnation.0, self.first.0, self.last.0] {
            out.extend_from_slice(&number.to_be_bytes());
        }
        out.extend_from_slice(&(run.len() as u32).to_be_bytes());
        out.extend_from_slice(run);
        let sum = checksum(&out[start + CHECKED_FROM..]);
        out[start + MAGIC.len()..start + CHECKED_FROM].copy_from_slice(&sum);
    }
}

/// Returns the record at the beginning of `bytes`, if an intact one is there.
pub(super) fn read(bytes: &[u8]) -> Option<Record<&[u8]>> {
    let (sum, checked) = bytes.strip_prefix(&MAGIC)?.split_first_chunk()?;
    let (node, rest) = checked.split_first_chunk()?;
    let (incarnation, rest) = rest.split_first_chunk()?;
    let (first, rest) = rest.split_first_chunk()?;
    let (last, rest) = rest.split_first_chunk()?;
    let (length, rest) = rest.split_first_chunk()?;
    let run = rest.get(..u32::from_be_bytes(*length) as usize)?;
    (checksum(&checked[..HEADER_BYTES - CHECKED_FROM + run.len()]) == *sum).then(|| Record {
        log: LogId {
            node: NodeId(u32::from_be_bytes(*node)),
            incarnation: Incarnation(u64::from_be_bytes(*incarnation)),
        },
        first: Sequence(u64::from_be_bytes(*first)),
        last: Sequence(u64::from_be_bytes(*last)),
        run,
    })
}

/// Iterates over the intact records of a whole journal, each with its offset.
pub(in crate::raft::state_disk) fn scan(bytes: &[u8]) -> impl Iterator<Item = (usize, Record<&[u8]>)> {
    let mut next = 0;
    iter::from_fn(move || {
        let (offset, record) = (next..bytes.len()).find_map(|at| Some((at, read(&bytes[at..])?)))?;
        next = offset + record.bytes();
        Some((offset, record))
    })
}

fn checksum(bytes: &[u8]) -> [u8; 8] {
    let mut sum = [0; 8];
    sum.copy_from_slice(&blake3::hash(bytes).as_bytes()[..8]);
    sum
}

#[cfg(test)]
mod tests {
    use protocol::codec::golden;

    use super::*;

    fn record(first: u64) -> Record<&'static [u8]> {
        Record {
            log: LogId {
                node: NodeId(5),
                incarnation: Incarnation(6),
            },
            first: Sequence(first),
            last: Sequence(first + 1),
            run: b"run",
        }
    }

    #[test]
    fn a_record_is_written_as_it_was() {
        let mut bytes = Vec::new();
        record(7).write(&mut bytes);
        let checked = golden::bytes("00000005 00x7 06 00x7 07 00x7 08 00000003 72756e");
        let sum = blake3::hash(&checked);
        assert_eq!(bytes, [b"PKJ\x01", &sum.as_bytes()[..8], &checked].concat());
    }

    #[test]
    fn damage_at_any_byte_costs_only_its_own_record() {
        let (records, mut whole) = ([1, 3, 5].map(record), Vec::new());
        for record in &records {
            record.write(&mut whole);
        }
        for at in 0..whole.len() {
            let (hit, mut altered) = (at / records[0].bytes(), whole.clone());
            altered[at] ^= 0x10;
            let mut others = records.to_vec();
            others.remove(hit);
            assert!(scan(&altered).map(|(_, record)| record).eq(others), "byte {at}");
            assert_eq!(scan(&whole[..at]).count(), hit, "cut at {at}");
        }
    }
}
