//! Splits CSV that arrives in chunks, cut anywhere, at the ends of its rows.

use crate::Error;

/// A row's length beyond which the stream is not one of ours: a response and its escapes.
const ROW_BYTES_MAX: usize = 16 * 1024 * 1024;

/// What has come and is not a whole row yet.
#[derive(Default)]
pub(crate) struct CsvStream {
    rest: Vec<u8>,
    /// How much of `rest` was scanned, and whether that ends within quotes.
    scanned: usize,
    is_quoted: bool,
}

impl CsvStream {
    /// Takes a piece; gives the rows that are whole now.
    pub(crate) fn take(&mut self, piece: &[u8]) -> Result<Vec<u8>, Error> {
        self.rest.extend_from_slice(piece);
        let mut end = 0;
        for (place, byte) in self.rest.iter().enumerate().skip(self.scanned) {
            match byte {
                // Two quotes within quotes leave the state as it was.
                b'"' => self.is_quoted = !self.is_quoted,
                b'\n' if !self.is_quoted => end = place + 1,
                _ => {}
            }
        }
        let whole: Vec<u8> = self.rest.drain(..end).collect();
        self.scanned = self.rest.len();
        if self.scanned > ROW_BYTES_MAX {
            return Err(Error::RowTooLong);
        }
        Ok(whole)
    }

    /// Whether nothing of a row is left.
    pub(crate) fn is_empty(&self) -> bool {
        self.rest.is_empty()
    }
}
