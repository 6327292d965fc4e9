//! A snapshot as bytes: every row of the state and the sum over them. Frames are not in it: it names them by the
//! watermark rows, and the receiver fetches what it lacks from the sender before it installs the rows. Made in memory,
//! and only when somebody needs one: it holds the scores of all years.
//!
//! ```text
//! magic "PKS" and the format version, then the sum (length u32 and the codec's bytes), then for each row:
//! length of the key u32, length of the value u32 (big-endian), key, value
//! ```

use std::io::Cursor;

use bytes::Bytes;
use protocol::codec;

use super::{
    checksum::Checksum,
    types::{Snapshot, SnapshotMeta},
};
use crate::raft::state_disk::{StateDiskError, StoredRow};

const MAGIC: [u8; 4] = *b"PKS\x01";

/// The longest snapshot that is taken over: four million scores of 500 bytes.
pub(super) const SNAPSHOT_BYTES_MAX: u64 = 2 << 30;

/// The rows as bytes, with the sum that they have on the disk: the receiver finds out if these are other rows.
pub(super) fn encode(rows: Vec<StoredRow>, checksum: &Checksum) -> Result<Vec<u8>, StateDiskError> {
    let sum = codec::encode(checksum)?;
    let mut bytes = Vec::new();
    bytes.extend_from_slice(&MAGIC);
    bytes.extend_from_slice(&(sum.len() as u32).to_be_bytes());
    bytes.extend_from_slice(&sum);
    for (key, value) in rows {
        bytes.extend_from_slice(&(key.len() as u32).to_be_bytes());
        bytes.extend_from_slice(&(value.len() as u32).to_be_bytes());
        bytes.extend_from_slice(&key);
        bytes.extend_from_slice(&value);
    }
    Ok(bytes)
}

/// The rows back, checked against their sum.
pub(super) fn decode(bytes: &[u8]) -> Result<Vec<StoredRow>, StateDiskError> {
    let damaged = || StateDiskError::Damaged("the snapshot that was received is cut or altered".to_owned());
    let mut rest = bytes.strip_prefix(&MAGIC).ok_or_else(damaged)?;
    let sum = take_length(&mut rest)
        .and_then(|length| take(&mut rest, length))
        .ok_or_else(damaged)?;
    let expected: Checksum = codec::decode(sum)?;
    let mut rows = Vec::new();
    let mut checksum = Checksum::default();
    while !rest.is_empty() {
        let row = take_row(&mut rest).ok_or_else(damaged)?;
        checksum.add(&row.0, &row.1);
        rows.push(row);
    }
    if checksum == expected {
        Ok(rows)
    } else {
        Err(damaged())
    }
}

fn take_row(rest: &mut &[u8]) -> Option<StoredRow> {
    let (key, value) = (take_length(rest)?, take_length(rest)?);
    Some((take(rest, key)?.to_vec(), take(rest, value)?.to_vec()))
}

fn take_length(rest: &mut &[u8]) -> Option<usize> {
    take(rest, 4).map(|bytes| u32::from_be_bytes(bytes.try_into().expect("four bytes were taken")) as usize)
}

fn take<'a>(rest: &mut &'a [u8], length: usize) -> Option<&'a [u8]> {
    let (taken, left) = rest.split_at_checked(length)?;
    *rest = left;
    Some(taken)
}

/// A snapshot, and how far it goes.
#[derive(Debug, Clone)]
pub(super) struct BuiltSnapshot {
    pub(super) meta: SnapshotMeta,
    pub(super) bytes: Bytes,
}

impl BuiltSnapshot {
    /// What openraft is given; the rows are read when it is sent. Nobody could install it by mistake: its sum says that they are missing.
    pub(super) fn without_rows(meta: SnapshotMeta, checksum: &Checksum) -> Result<Self, StateDiskError> {
        Ok(Self {
            meta,
            bytes: encode(Vec::new(), checksum)?.into(),
        })
    }

    pub(super) fn into_snapshot(self) -> Snapshot {
        Snapshot {
            meta: self.meta,
            snapshot: Box::new(Cursor::new(self.bytes.into())),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_snapshot_reads_back_and_a_cut_one_is_refused() {
        let rows = vec![(b"a".to_vec(), vec![1; 70_000]), (b"b".to_vec(), vec![])];
        let mut checksum = Checksum::default();
        for (key, value) in &rows {
            checksum.add(key, value);
        }
        let bytes = encode(rows.clone(), &checksum).unwrap();
        assert_eq!(decode(&bytes).unwrap(), rows);
        for end in [0, 3, 9, bytes.len() / 2, bytes.len() - 1] {
            assert!(decode(&bytes[..end]).is_err(), "cut at {end}");
        }
        let without_the_last_row = bytes.len() - 9;
        assert!(decode(&bytes[..without_the_last_row]).is_err());
    }
}
