//! A file of named sections, signed with the board's key. It is written in one pass, and read with positional reads.
//!
//! ```text
//! the sections | the trailer as a line of JSON | a signed note over that line | u32: bytes of line and note | "PKP" | format
//! ```
//!
//! The last section has a checksum of each block of the others, and every read is checked against it. Otherwise a
//! reader could not tell a damaged record from a wrong access code, or a damaged index from a missing record.

use std::{
    collections::BTreeMap,
    fs::File,
    io::{self, Write},
    os::unix::fs::FileExt as _,
    sync::atomic::{AtomicBool, Ordering::Relaxed},
};

use exams::tlog::{self, BoardKey, Checkpoint, Tree};
use protocol::hash::Hash;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use crate::{Error, FileName};

/// The maximum size of one file. A publication of a million candidates takes about a quarter of this.
pub const FILE_BYTES_MAX: u64 = 8 << 30;

const MAGIC: [u8; 3] = *b"PKP";
const FORMAT: u8 = 1;
const FOOTER_BYTES: u64 = 8;
const TRAILER_BYTES_MAX: u64 = 256 * 1024;
/// The maximum number of bytes that one read loads into memory.
const READ_BYTES_MAX: u64 = 256 << 20;
const CHUNK_BYTES: u64 = 1 << 20;
const CHECKSUMS: &str = "checksums";
const BLOCK_BYTES: u64 = 4096;
const CHECKSUM_BYTES: u64 = 8;

/// When a file's content last changed at the centre, in milliseconds since the Unix epoch. A portal never goes back to
/// a lower revision.
pub type Revision = i64;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Span {
    /// The offset from the start of the file.
    pub offset: u64,
    pub bytes: u64,
}

#[derive(Debug, Serialize, Deserialize)]
struct Trailer {
    name: FileName,
    revision: Revision,
    /// The length of everything before the trailer. `blake3` is the hash of those bytes.
    bytes: u64,
    blake3: Hash,
    sections: BTreeMap<String, Span>,
}

pub(crate) struct Writer<W> {
    out: W,
    hasher: blake3::Hasher,
    sections: BTreeMap<String, Span>,
    section_start: u64,
    /// The bytes of the block that is not full yet.
    block: Vec<u8>,
    checksums: Vec<u8>,
}

/// An open file whose trailer has a valid signature from the board. Reads notice a disk's faults, but only
/// [`Self::check_whole`] verifies the sections against the signed hash.
#[derive(Debug)]
pub struct SignedFile {
    file: File,
    trailer: Trailer,
    checksums: Checksums,
    has_failed_read: AtomicBool,
}

#[derive(Debug)]
enum Checksums {
    Stored(Span),
    /// Files of versions before 0.9.0 have no checksums, so they are read whole when they are opened.
    Computed(Vec<u8>),
}

/// Returns the checksum of each block of `bytes`. The last block may be shorter.
fn checksums_of(bytes: &[u8]) -> impl Iterator<Item = u8> {
    let blocks = bytes.chunks(BLOCK_BYTES as usize);
    blocks.flat_map(|block| Hash::blake3(block).0.into_iter().take(CHECKSUM_BYTES as usize))
}

impl Trailer {
    fn check_bounds(&self, span: Span) -> Result<(), Error> {
        if span.offset.saturating_add(span.bytes) > self.bytes {
            return Err(Error::damaged("a place in it is out of bounds"));
        }
        Ok(())
    }

    fn checkpoint(&self, line: &[u8]) -> Checkpoint {
        Checkpoint {
            origin: format!("pariksha-portal/{}", self.name),
            size: 1,
            root: Tree::from_iter([line.to_vec()]).root(),
        }
    }
}

impl<W: Write> Writer<W> {
    pub(crate) fn new(out: W) -> Self {
        Self {
            out,
            hasher: blake3::Hasher::new(),
            sections: BTreeMap::new(),
            section_start: 0,
            block: Vec::new(),
            checksums: Vec::new(),
        }
    }

    pub(crate) fn position(&self) -> u64 {
        self.hasher.count()
    }

    pub(crate) fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.hasher.update(bytes);
        self.block.extend_from_slice(bytes);
        let full = self.block.len() - self.block.len() % BLOCK_BYTES as usize;
        self.checksums
            .extend(checksums_of(self.block.drain(..full).as_slice()));
        self.out.write_all(bytes)
    }

    /// Records everything written since the previous section as the section `name`.
    pub(crate) fn end_section(&mut self, name: &str) {
        let (offset, end) = (self.section_start, self.position());
        self.section_start = end;
        self.sections.insert(
            name.into(),
            Span {
                offset,
                bytes: end - offset,
            },
        );
    }

    pub(crate) fn json(&mut self, name: &str, value: &impl Serialize) -> Result<(), Error> {
        self.write(&serde_json::to_vec(value).map_err(Error::damaged)?)?;
        self.end_section(name);
        Ok(())
    }

    pub(crate) fn finish(mut self, name: FileName, revision: Revision, key: &BoardKey) -> Result<(), Error> {
        let mut checksums = std::mem::take(&mut self.checksums);
        checksums.extend(checksums_of(&self.block));
        self.write(&checksums)?;
        self.end_section(CHECKSUMS);
        let trailer = Trailer {
            name,
            revision,
            bytes: self.position(),
            blake3: Hash(self.hasher.finalize().into()),
            sections: self.sections,
        };
        let line = serde_json::to_string(&trailer).map_err(Error::damaged)?;
        let note = key
            .sign(&trailer.checkpoint(line.as_bytes()))
            .map_err(Error::damaged)?;
        let text = format!("{line}\n{note}");
        for part in [
            text.as_bytes(),
            &(text.len() as u32).to_be_bytes(),
            &MAGIC,
            &[FORMAT],
        ] {
            self.out.write_all(part)?;
        }
        Ok(self.out.flush()?)
    }
}

impl SignedFile {
    /// Opens `file` and verifies the signature of its trailer. `board_key` is a C2SP verifier key.
    pub fn open(file: File, board_key: &str) -> Result<Self, Error> {
        let cut_short = || Error::damaged("its end is missing");
        let end = file
            .metadata()?
            .len()
            .checked_sub(FOOTER_BYTES)
            .ok_or_else(cut_short)?;
        let mut footer = [0; FOOTER_BYTES as usize];
        file.read_exact_at(&mut footer, end)?;
        let [length @ .., p, k, q, format] = footer;
        let length = u64::from(u32::from_be_bytes(length));
        if [p, k, q] != MAGIC || length > end.min(TRAILER_BYTES_MAX) {
            return Err(cut_short());
        }
        if format != FORMAT {
            return Err(Error::Format(format));
        }
        let mut text = vec![0; length as usize];
        file.read_exact_at(&mut text, end - length)?;
        let text = String::from_utf8(text).map_err(Error::damaged)?;
        let (line, note) = text.split_once('\n').ok_or_else(cut_short)?;
        let trailer: Trailer = serde_json::from_str(line).map_err(Error::damaged)?;
        let is_signed = tlog::signers(note, &[board_key]).is_ok_and(|signers| !signers.is_empty());
        if !is_signed || Checkpoint::parse(note) != Ok(trailer.checkpoint(line.as_bytes())) {
            return Err(Error::Signature);
        }
        if trailer.bytes != end - length {
            return Err(Error::damaged("it does not have the length that was signed"));
        }
        // Check the bounds once, so that readers can add to a section's offset without overflow.
        trailer
            .sections
            .values()
            .try_for_each(|span| trailer.check_bounds(*span))?;
        let stored = trailer.sections.get(CHECKSUMS).copied();
        let mut opened = Self {
            file,
            trailer,
            checksums: stored.map_or(Checksums::Computed(Vec::new()), Checksums::Stored),
            has_failed_read: AtomicBool::new(false),
        };
        if stored.is_none() {
            let mut computed = Vec::new();
            opened.read_whole(|chunk| computed.extend(checksums_of(chunk)))?;
            opened.checksums = Checksums::Computed(computed);
        }
        Ok(opened)
    }

    /// Returns the name that was signed, regardless of the file's name on disk.
    pub fn name(&self) -> &FileName {
        &self.trailer.name
    }

    /// Returns the revision, which orders the versions of a file with the same name.
    pub fn revision(&self) -> Revision {
        self.trailer.revision
    }

    /// Reads every byte, a chunk at a time, and compares the hash with the signed one.
    pub fn check_whole(&self) -> Result<(), Error> {
        self.read_whole(|_| ())
    }

    fn read_whole(&self, mut each: impl FnMut(&[u8])) -> Result<(), Error> {
        let mut hasher = blake3::Hasher::new();
        for offset in (0..self.trailer.bytes).step_by(CHUNK_BYTES as usize) {
            let chunk = self.read_unchecked(offset, CHUNK_BYTES.min(self.trailer.bytes - offset))?;
            hasher.update(&chunk);
            each(&chunk);
        }
        if hasher.finalize() == self.trailer.blake3.0 {
            return Ok(());
        }
        Err(Error::damaged("its content is not what was signed"))
    }

    /// Reads the bytes in `span`. Fails if it is out of bounds or too large, or lies in a damaged block.
    pub fn read(&self, span: Span) -> Result<Vec<u8>, Error> {
        self.read_blocks(span)
            .inspect_err(|_| self.has_failed_read.store(true, Relaxed))
    }

    /// Returns whether a read has failed since the last call.
    pub fn take_failed_read(&self) -> bool {
        self.has_failed_read.swap(false, Relaxed)
    }

    fn read_blocks(&self, span: Span) -> Result<Vec<u8>, Error> {
        let covered = match self.checksums {
            Checksums::Stored(section) => section.offset,
            Checksums::Computed(_) => self.trailer.bytes,
        };
        let end = span.offset.saturating_add(span.bytes);
        if end > covered {
            return Err(Error::damaged("a place in it is out of bounds"));
        }
        if span.bytes > READ_BYTES_MAX {
            return Err(Error::damaged("a part of it is too long"));
        }
        let (first, after) = (span.offset / BLOCK_BYTES, end.div_ceil(BLOCK_BYTES));
        let start = first * BLOCK_BYTES;
        let mut bytes = self.read_unchecked(start, covered.min(after * BLOCK_BYTES) - start)?;
        let (from, to) = (first * CHECKSUM_BYTES, after * CHECKSUM_BYTES);
        let expected = match &self.checksums {
            Checksums::Stored(section) => self.read_unchecked(section.offset + from, to - from)?,
            Checksums::Computed(all) => all[from as usize..to as usize].to_vec(),
        };
        if !checksums_of(&bytes).eq(expected) {
            return Err(Error::damaged("its content is not what was signed"));
        }
        bytes.truncate((end - start) as usize);
        bytes.drain(..(span.offset - start) as usize);
        Ok(bytes)
    }

    fn read_unchecked(&self, offset: u64, length: u64) -> io::Result<Vec<u8>> {
        let mut bytes = vec![0; length as usize];
        self.file.read_exact_at(&mut bytes, offset)?;
        Ok(bytes)
    }

    /// Reads `span` in chunks of 1 MiB; the last may be shorter.
    pub(crate) fn chunks(&self, span: Span) -> impl Iterator<Item = Result<Vec<u8>, Error>> {
        (0..span.bytes).step_by(CHUNK_BYTES as usize).map(move |from| {
            self.read(Span {
                offset: span.offset + from,
                bytes: CHUNK_BYTES.min(span.bytes - from),
            })
        })
    }

    pub(crate) fn section(&self, name: &str) -> Result<Span, Error> {
        let found = self.trailer.sections.get(name).copied();
        found.ok_or_else(|| Error::damaged(format!("it has no section {name}")))
    }

    pub(crate) fn json<T: DeserializeOwned>(&self, name: &str) -> Result<T, Error> {
        serde_json::from_slice(&self.read(self.section(name)?)?).map_err(Error::damaged)
    }

    /// Returns the short name of the file's exam, or an empty string for a file that belongs to no exam.
    pub(crate) fn exam(&self) -> &str {
        match self.name() {
            FileName::Board | FileName::Completions(_) => "",
            FileName::Exam(exam, _) | FileName::Test(exam, _) => exam,
        }
    }
}
