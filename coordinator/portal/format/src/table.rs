//! An on-disk map from 32-bit keys to values, stored as two sections of a signed file: the values, and a sorted index.
//!
//! A reader keeps a bounded sample of the index's keys in memory. A lookup then takes two reads, whatever the table's
//! size.

use std::io::Write;

use crate::{
    Error,
    signed_file::{SignedFile, Span, Writer},
};

/// The size of an index entry: the key, the value's length and its offset, each big-endian.
const ENTRY_BYTES: u64 = 4 + 4 + 8;
const FENCES_MAX: u64 = 2048;
/// The maximum size of a value, so that a damaged index cannot cause a huge allocation.
const VALUE_BYTES_MAX: u64 = 16 << 20;

#[derive(Debug)]
pub(crate) struct Table {
    index: Span,
    block_bytes: u64,
    /// The first key of each block of the index.
    fences: Vec<u32>,
}

/// Writes the table `name`. The `rows` may come in any order, but their keys must be unique.
pub(crate) fn write<W: Write>(
    writer: &mut Writer<W>,
    name: &str,
    rows: impl Iterator<Item = Result<(u32, Vec<u8>), Error>>,
) -> Result<(), Error> {
    let mut index = Vec::new();
    for row in rows {
        let (key, value) = row?;
        index.push((key, value.len() as u32, writer.position()));
        writer.write(&value)?;
    }
    writer.end_section(name);
    index.sort_unstable();
    for (key, bytes, offset) in index {
        writer.write(
            &[
                &key.to_be_bytes()[..],
                &bytes.to_be_bytes(),
                &offset.to_be_bytes(),
            ]
            .concat(),
        )?;
    }
    writer.end_section(&format!("{name}.index"));
    Ok(())
}

impl Table {
    pub(crate) fn open(file: &SignedFile, name: &str) -> Result<Self, Error> {
        let index = file.section(&format!("{name}.index"))?;
        let block_bytes = (index.bytes / ENTRY_BYTES).div_ceil(FENCES_MAX).max(1) * ENTRY_BYTES;
        let fence = |from| {
            let bytes = file.read(Span {
                offset: index.offset + from,
                bytes: 4,
            })?;
            Ok(number(&bytes) as u32)
        };
        let fences = (0..index.bytes).step_by(block_bytes as usize).map(fence);
        Ok(Self {
            index,
            block_bytes,
            fences: fences.collect::<Result<_, Error>>()?,
        })
    }

    pub(crate) fn len(&self) -> u64 {
        self.index.bytes / ENTRY_BYTES
    }

    /// Reads all keys, in ascending order.
    pub(crate) fn keys(&self, file: &SignedFile) -> Result<Vec<u32>, Error> {
        let index = file.read(self.index)?;
        let entries = index.as_chunks::<{ ENTRY_BYTES as usize }>().0;
        Ok(entries.iter().map(|entry| number(&entry[..4]) as u32).collect())
    }

    pub(crate) fn get(&self, file: &SignedFile, key: u32) -> Result<Option<Vec<u8>>, Error> {
        let Some(block) = self.fences.partition_point(|first| *first <= key).checked_sub(1) else {
            return Ok(None);
        };
        let from = block as u64 * self.block_bytes;
        let block = file.read(Span {
            offset: self.index.offset + from,
            bytes: self.block_bytes.min(self.index.bytes - from),
        })?;
        let entries = block.as_chunks::<{ ENTRY_BYTES as usize }>().0;
        let Ok(place) = entries.binary_search_by_key(&u64::from(key), |entry| number(&entry[..4])) else {
            return Ok(None);
        };
        let (bytes, offset) = (number(&entries[place][4..8]), number(&entries[place][8..]));
        if bytes > VALUE_BYTES_MAX {
            return Err(Error::damaged("a record is too long"));
        }
        file.read(Span { offset, bytes }).map(Some)
    }
}

fn number(bytes: &[u8]) -> u64 {
    bytes.iter().fold(0, |sum, byte| sum << 8 | u64::from(*byte))
}
