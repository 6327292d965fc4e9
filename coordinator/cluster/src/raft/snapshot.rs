//! The encoding of a snapshot: every row of the state, and their checksum. Frames are not included. The watermark rows
//! identify them, and the receiver fetches those that it lacks before it installs the rows. A snapshot contains the
//! rosters and scores of all years, so neither side keeps all of it in memory.
//!
//! ```text
//! magic "PKS" and the format version, then the sum (length u32 and the codec's bytes), then for each row:
//! length of the key u32, length of the value u32 (big-endian), key, value
//! ```

use std::{
    io::{self, BufRead, BufReader, Read, Seek, Write},
    iter,
    path::Path,
};

use bytes::Bytes;
use protocol::codec;
use state::StoredRow;
use tempfile::SpooledTempFile;

use super::checksum::Checksum;

const MAGIC: [u8; 4] = *b"PKS\x01";

/// A received snapshot larger than this is spilled to a temporary file.
pub(super) const IN_MEMORY_BYTES_MAX: usize = 16 << 20;

/// The maximum length of a key or value. No row is longer, because the store saves a row in at most 255 parts of 96
/// KiB.
const FIELD_BYTES_MAX: u32 = 24 << 20;

/// A received snapshot's bytes, in memory or in a temporary file. The file has no name, so a crash leaves nothing
/// behind.
#[derive(Debug)]
pub(super) struct Spool(SpooledTempFile);

/// Encodes a snapshot's header. `checksum` is the one stored with the rows, so that the receiver detects any difference
/// in them.
pub(super) fn header(checksum: &Checksum) -> Bytes {
    let sum = codec::encode(checksum).expect("two numbers are within the codec's limit");
    [&MAGIC[..], &(sum.len() as u32).to_be_bytes(), &sum]
        .concat()
        .into()
}

pub(super) fn encode(rows: &[StoredRow]) -> Bytes {
    let mut bytes = Vec::new();
    for (key, value) in rows {
        bytes.extend_from_slice(&(key.len() as u32).to_be_bytes());
        bytes.extend_from_slice(&(value.len() as u32).to_be_bytes());
        bytes.extend_from_slice(key);
        bytes.extend_from_slice(value);
    }
    bytes.into()
}

impl Spool {
    pub(super) fn new(dir: &Path) -> Self {
        Self(tempfile::spooled_tempfile_in(IN_MEMORY_BYTES_MAX, dir))
    }

    /// Creates the placeholder snapshot that openraft is given. The real rows are read only when a snapshot is sent.
    /// The placeholder cannot be installed by mistake, because it fails its checksum.
    pub(super) fn without_rows(checksum: &Checksum) -> Self {
        let mut spool = Self(tempfile::spooled_tempfile(IN_MEMORY_BYTES_MAX));
        spool.append(&header(checksum)).expect("a header stays in memory");
        spool
    }

    /// Appends received bytes. Blocks.
    pub(super) fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.0.write_all(bytes)
    }

    /// Iterates over the rows from the beginning. Yields an error at the end if they do not match the checksum. Blocks.
    pub(super) fn rows(&mut self) -> io::Result<impl Iterator<Item = io::Result<StoredRow>>> {
        self.0.rewind()?;
        let mut reader = BufReader::new(&mut self.0);
        if number(&mut reader)?.to_be_bytes() != MAGIC {
            return Err(damaged());
        }
        let length = number(&mut reader)?;
        let expected: Checksum = codec::decode(&field(&mut reader, length)?).map_err(|_| damaged())?;
        let mut found = Checksum::default();
        let mut next = move || {
            if reader.fill_buf()?.is_empty() {
                return if found == expected {
                    Ok(None)
                } else {
                    Err(damaged())
                };
            }
            let lengths = (number(&mut reader)?, number(&mut reader)?);
            let (key, value) = (field(&mut reader, lengths.0)?, field(&mut reader, lengths.1)?);
            found.add(&key, &value);
            Ok(Some((key, value)))
        };
        Ok(iter::from_fn(move || next().transpose()))
    }
}

fn number(reader: &mut impl Read) -> io::Result<u32> {
    Ok(u32::from_be_bytes(
        field(reader, 4)?.try_into().map_err(|_| damaged())?,
    ))
}

fn field(reader: &mut impl Read, length: u32) -> io::Result<Vec<u8>> {
    if length > FIELD_BYTES_MAX {
        return Err(damaged());
    }
    let mut bytes = vec![0; length as usize];
    match reader.read_exact(&mut bytes) {
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Err(damaged()),
        read => read.map(|()| bytes),
    }
}

fn damaged() -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, "it is cut or altered")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bytes(rows: &[StoredRow]) -> Vec<u8> {
        [header(&Checksum::of(rows)), encode(rows)].concat()
    }

    fn decode(bytes: &[u8]) -> io::Result<Vec<StoredRow>> {
        let mut spool = Spool::new(&std::env::temp_dir());
        spool.append(bytes)?;
        assert_eq!(spool.0.is_rolled(), bytes.len() > IN_MEMORY_BYTES_MAX);
        spool.rows()?.collect()
    }

    #[test]
    fn a_snapshot_reads_back_unless_it_is_cut_or_altered() {
        let rows = [(vec![1, 2], vec![3; 5]), (vec![4], vec![])];
        let whole = bytes(&rows);
        assert_eq!(decode(&whole).unwrap(), rows);
        for at in 0..whole.len() {
            let mut altered = whole.clone();
            altered[at] ^= 0x40;
            assert!(
                decode(&altered).is_err() && decode(&whole[..at]).is_err(),
                "at {at}"
            );
        }
    }

    #[test]
    fn a_large_snapshot_goes_through_a_file() {
        let rows: Vec<_> = (0..17).map(|key| (vec![key], vec![key; 1 << 20])).collect();
        assert!(decode(&bytes(&rows)).unwrap() == rows);
    }
}
