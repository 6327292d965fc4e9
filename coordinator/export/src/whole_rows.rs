//! CSV that comes in pieces, cut anywhere: what is whole of it.

use std::io;

/// A row's length beyond which the stream is not one of ours: a response and its escapes.
const ROW_BYTES_MAX: usize = 16 * 1024 * 1024;

/// What has come and is not a whole row yet.
#[derive(Default)]
pub struct WholeRows {
    rest: Vec<u8>,
    /// How much of `rest` was looked at, and whether that ends within quotes.
    looked: usize,
    is_quoted: bool,
}

impl WholeRows {
    /// Takes a piece; gives the rows that are whole now.
    pub fn take(&mut self, piece: &[u8]) -> io::Result<Vec<u8>> {
        self.rest.extend_from_slice(piece);
        let mut end = 0;
        for (place, byte) in self.rest.iter().enumerate().skip(self.looked) {
            match byte {
                // Two quotes within quotes leave the state as it was.
                b'"' => self.is_quoted = !self.is_quoted,
                b'\n' if !self.is_quoted => end = place + 1,
                _ => {}
            }
        }
        let whole: Vec<u8> = self.rest.drain(..end).collect();
        self.looked = self.rest.len();
        if self.looked > ROW_BYTES_MAX {
            return Err(io::Error::other("a row is longer than any should be"));
        }
        Ok(whole)
    }

    /// Whether nothing of a row is left.
    pub fn are_over(&self) -> bool {
        self.rest.is_empty()
    }
}
