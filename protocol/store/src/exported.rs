//! Streams through a file of exported logs piece by piece, whatever its size, for code that verifies or forwards it. It
//! checks positions and signatures, but cannot decrypt the frames, and changes nothing.

use std::{
    fs::File,
    io::{self, Read},
    path::Path,
};

use protocol::export::{
    ExportError, ExportHeader, ExportReader, Extent, HEADER_BYTES_MAX, PIECE_BYTES_MAX, Piece,
};
use protocol::ids::Sequence;

#[derive(Debug, thiserror::Error)]
pub enum ExportedError {
    #[error("the file cannot be read: {0}")]
    Io(#[from] io::Error),
    #[error(transparent)]
    Export(#[from] ExportError),
}

/// The next element of an exported file.
#[derive(Debug)]
pub enum Step {
    /// The header that begins a log.
    Log {
        header: Box<ExportHeader>,
        bytes: Vec<u8>,
    },
    /// An encrypted frame.
    Frame {
        /// The frame's index among its log's pieces (the file's records).
        index: u64,
        first: Sequence,
        last: Sequence,
        /// The raw bytes of the frame's piece.
        bytes: Vec<u8>,
    },
    /// The record that ends a log, which shows that the log is complete.
    End(Extent),
}

/// A streaming reader for a file of exported logs.
#[derive(Debug)]
pub struct Exported<R = File> {
    from: R,
    buffer: Vec<u8>,
    is_read: bool,
    log: Option<ExportReader>,
    logs: u64,
    end_piece: Vec<u8>,
}

impl Exported {
    /// Opens a file for reading, and also returns its length.
    pub fn open(path: &Path) -> io::Result<(Self, u64)> {
        let file = File::open(path)?;
        let bytes = file.metadata()?.len();
        Ok((Self::new(file), bytes))
    }
}

impl<R: Read> Exported<R> {
    /// Reads from `from`, which must be at the start of an exported file.
    pub fn new(from: R) -> Self {
        Self {
            from,
            buffer: Vec::new(),
            is_read: false,
            log: None,
            logs: 0,
            end_piece: Vec::new(),
        }
    }

    /// Returns the next element, or `None` after the end of the last log. Do not call it again after an error.
    pub fn next_step(&mut self) -> Result<Option<Step>, ExportedError> {
        self.fill()?;
        let Some(reader) = &mut self.log else {
            return self.begin();
        };
        let index = reader.index();
        let Some((piece, used)) = reader.next(&self.buffer)? else {
            return Err(ExportError::CutOff(reader.last()).into());
        };
        let step = match piece {
            Piece::Frame(frame) => Step::Frame {
                index,
                first: frame.first,
                last: frame.last,
                bytes: self.buffer[..used].to_vec(),
            },
            Piece::End(extent) => {
                self.log = None;
                self.end_piece = self.buffer[..used].to_vec();
                Step::End(extent)
            }
        };
        self.buffer.drain(..used);
        Ok(Some(step))
    }

    /// Returns the signed bytes of the latest [`Step::End`].
    pub fn end_piece(&self) -> &[u8] {
        &self.end_piece
    }

    fn begin(&mut self) -> Result<Option<Step>, ExportedError> {
        if self.buffer.is_empty() && self.logs > 0 {
            return Ok(None);
        }
        let opened = ExportReader::open(&self.buffer)?;
        let (reader, used) = opened.ok_or(if self.logs > 0 {
            ExportError::CutOff(Sequence(0))
        } else {
            ExportError::NotAnExport
        })?;
        let step = Step::Log {
            header: Box::new(reader.header().clone()),
            bytes: self.buffer.drain(..used).collect(),
        };
        self.log = Some(reader);
        self.logs += 1;
        Ok(Some(step))
    }

    /// Fills the buffer with at least one whole header, frame or end record, unless the file ends first.
    fn fill(&mut self) -> io::Result<()> {
        let wanted = PIECE_BYTES_MAX.max(HEADER_BYTES_MAX + 8);
        while self.buffer.len() < wanted && !self.is_read {
            let missing = (2 * wanted - self.buffer.len()) as u64;
            let read = (&mut self.from).take(missing).read_to_end(&mut self.buffer)?;
            self.is_read = read == 0;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_no_export_or_empty_is_refused_by_name() {
        for bytes in [&b""[..], b"P", b"hello, this is a letter"] {
            let refused = Exported::new(bytes).next_step();
            assert!(
                matches!(refused, Err(ExportedError::Export(ExportError::NotAnExport))),
                "{bytes:?}"
            );
        }
    }
}
