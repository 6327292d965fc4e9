//! Splits a CSV stream that arrives in arbitrary chunks at row boundaries.

use crate::Error;

/// The maximum length of a row: enough for one response with its escapes. A longer row cannot come from the centre.
const ROW_BYTES_MAX: usize = 16 * 1024 * 1024;

/// A word with the lowest bit of each byte set. Multiplying by it computes prefix sums of the bytes.
const ONES: u64 = u64::from_le_bytes([1; 8]);

/// Buffers the incomplete last row of a CSV stream.
#[derive(Default)]
pub(crate) struct CsvStream {
    rest: Vec<u8>,
    /// Whether `rest` ends within quotes.
    is_quoted: bool,
    /// The number of unquoted commas in `rest`.
    commas: usize,
}

impl CsvStream {
    /// Consumes the next chunk, and returns the bytes of the rows that are now complete.
    pub(crate) fn take(&mut self, piece: &[u8]) -> Result<Vec<u8>, Error> {
        self.take_counting(piece, |_| {})
    }

    /// Like [`Self::take`], but also calls `show` with the number of cells in each completed row.
    pub(crate) fn take_counting(&mut self, piece: &[u8], show: impl FnMut(usize)) -> Result<Vec<u8>, Error> {
        let (ended, open) = piece.split_at(self.scan(piece, show));
        let mut whole = Vec::new();
        if !ended.is_empty() {
            whole = std::mem::take(&mut self.rest);
            whole.extend_from_slice(ended);
        }
        self.rest.extend_from_slice(open);
        if self.rest.len() > ROW_BYTES_MAX {
            return Err(Error::RowTooLong);
        }
        Ok(whole)
    }

    /// Returns the offset just after the last row end in `piece`, or 0 if there is none. Scans eight bytes at a time,
    /// because an export has gigabytes.
    fn scan(&mut self, piece: &[u8], mut show: impl FnMut(usize)) -> usize {
        let (words, tail) = piece.as_chunks::<8>();
        let mut padded = [0; 8];
        padded[..tail.len()].copy_from_slice(tail);
        let (mut is_quoted, mut commas_in_row, mut end) = (self.is_quoted, self.commas, 0);
        // One extra iteration handles the padded tail.
        let count = words.len() + 1;
        for index in 0..count {
            let word = u64::from_le_bytes(*words.get(index).unwrap_or(&padded));
            // A byte is quoted if an odd number of quotes precedes it, so an escaped quote (`""`) changes nothing.
            let quoted = (flags(word, b'"') ^ u64::from(is_quoted)).wrapping_mul(ONES) & ONES;
            is_quoted = quoted >> 56 == 1;
            let (mut commas, mut row_ends) = (flags(word, b',') & !quoted, flags(word, b'\n') & !quoted);
            while row_ends != 0 {
                let before = (row_ends - 1) & !row_ends;
                show(commas_in_row + sum(commas & before) + 1);
                end = 8 * index + row_ends.trailing_zeros() as usize / 8 + 1;
                commas_in_row = 0;
                commas &= !before;
                row_ends &= row_ends - 1;
            }
            commas_in_row += sum(commas);
        }
        (self.is_quoted, self.commas) = (is_quoted, commas_in_row);
        end
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.rest.is_empty()
    }
}

/// Returns a word whose bytes are 1 where `word` contains `byte`, and 0 elsewhere.
#[inline]
fn flags(word: u64, byte: u8) -> u64 {
    const LOW_BITS: u64 = 0x7f * ONES;
    let difference = word ^ (u64::from(byte) * ONES);
    (!(((difference & LOW_BITS) + LOW_BITS) | difference) >> 7) & ONES
}

#[inline]
fn sum(flags: u64) -> usize {
    (flags.wrapping_mul(ONES) >> 56) as usize
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cells_are_counted_wherever_the_pieces_are_cut() {
        // The last row has bytes that differ from a quote, a comma and a line break only in the highest bit.
        let text = "a,b\n,\n1\n,,,,,,,,,,\n\"two,\nlines, \"\"quoted\"\"\",\"\",-\nढबऊ,#\n".as_bytes();
        for size in 1..=text.len() {
            let (mut stream, mut whole, mut cells) = (CsvStream::default(), Vec::new(), Vec::new());
            for piece in text.chunks(size) {
                whole.extend(stream.take_counting(piece, |count| cells.push(count)).unwrap());
            }
            assert_eq!(cells, [2, 2, 1, 11, 3, 2], "cut by {size}");
            assert_eq!(whole, text);
        }
    }
}
