//! The format of an archive file, which holds consecutive frames of one log.
//!
//! ```text
//! magic "PKA" and the format version, then sections: length (4, big-endian), BLAKE3 (32), bytes
//! the first section: a `Header`, encoded with `codec`
//! each further one: a run of frames as the database stores it, compressed with zstd
//! ```

use std::{
    fs::File,
    io::{Read, Seek},
    path::Path,
};

use anyhow::{Result, ensure};
use protocol::{
    codec,
    frame::Frame,
    hash::Hash,
    ids::{LogId, Sequence},
    watermark::Watermark,
};
use serde::{Deserialize, Serialize};
use store::page_cache;

use super::run::{self, Run};

const MAGIC: [u8; 4] = *b"PKA\x01";
/// The maximum length of a section, both compressed and decompressed.
const SECTION_BYTES_MAX: usize = 256 * 1024;
const ZSTD_LEVEL: i32 = 3;

/// The range of frames in one archive file. Frames form a hash chain, so the two watermarks determine every frame
/// between them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Span {
    pub(in crate::raft) log: LogId,
    pub(in crate::raft) after: Watermark,
    pub(in crate::raft) end: Watermark,
}

#[derive(Serialize, Deserialize)]
struct Header {
    span: Span,
    /// Each run's last sequence, and the bytes that its section takes in the file.
    runs: Vec<(Sequence, u32)>,
}

/// Reads an archive file, one run of consecutive frames at a time.
pub(super) struct Reader {
    file: File,
    runs_left: usize,
}

impl Span {
    pub(crate) fn overlaps(&self, other: &Self) -> bool {
        self.log == other.log
            && self.after.sequence < other.end.sequence
            && other.after.sequence < self.end.sequence
    }

    pub(crate) fn covers(&self, other: &Self) -> bool {
        self.log == other.log
            && self.after.sequence <= other.after.sequence
            && other.end.sequence <= self.end.sequence
    }

    pub(in crate::raft) fn contains(&self, log: LogId, sequence: Sequence) -> bool {
        self.log == log && self.after.sequence < sequence && sequence <= self.end.sequence
    }
}

pub(super) fn encode(span: Span, frames: &[Frame]) -> Result<Vec<u8>> {
    let (mut header, mut body) = (
        Header {
            span,
            runs: Vec::new(),
        },
        Vec::new(),
    );
    for run in Run::of(frames) {
        let section = section(&zstd::bulk::compress(&run.value()?, ZSTD_LEVEL)?);
        header.runs.push((run.last(), section.len() as u32));
        body.extend_from_slice(&section);
    }
    Ok([&MAGIC[..], &section(&codec::encode(&header)?), &body].concat())
}

/// Verifies every checksum in the file, reading from the disk and not from the page cache.
pub(super) fn verify(path: &Path, span: Span) -> Result<()> {
    page_cache::forget(&File::open(path)?)?;
    let mut reader = Reader::open(path, span, Sequence(0))?;
    (0..reader.runs_left).try_for_each(|_| read_section(&mut reader.file).map(drop))
}

impl Reader {
    /// Opens the file of `span`, positioned at the run that contains `from`.
    pub(super) fn open(path: &Path, span: Span, from: Sequence) -> Result<Self> {
        let mut file = File::open(path)?;
        ensure!(read_array(&mut file)? == MAGIC, "it is no archive file");
        let header: Header = codec::decode(&read_section(&mut file)?)?;
        ensure!(header.span == span, "it holds other frames");
        let (skipped, wanted) = header
            .runs
            .split_at(header.runs.partition_point(|(last, _)| *last < from));
        file.seek_relative(skipped.iter().map(|(_, bytes)| i64::from(*bytes)).sum())?;
        Ok(Self {
            file,
            runs_left: wanted.len(),
        })
    }
}

impl Iterator for Reader {
    type Item = Result<Vec<Frame>>;

    fn next(&mut self) -> Option<Self::Item> {
        self.runs_left = self.runs_left.checked_sub(1)?;
        Some(read_section(&mut self.file).and_then(|packed| {
            Ok(run::frames(
                zstd::bulk::decompress(&packed, SECTION_BYTES_MAX)?.into(),
            )?)
        }))
    }
}

fn section(bytes: &[u8]) -> Vec<u8> {
    [
        &(bytes.len() as u32).to_be_bytes()[..],
        Hash::blake3(bytes).as_bytes(),
        bytes,
    ]
    .concat()
}

fn read_section(file: &mut File) -> Result<Vec<u8>> {
    let (length, hash) = (
        u32::from_be_bytes(read_array(file)?) as usize,
        Hash(read_array(file)?),
    );
    ensure!(length <= SECTION_BYTES_MAX, "a length is wrong");
    let mut bytes = vec![0; length];
    file.read_exact(&mut bytes)?;
    ensure!(Hash::blake3(&bytes) == hash, "a checksum is wrong");
    Ok(bytes)
}

fn read_array<const N: usize>(file: &mut File) -> Result<[u8; N]> {
    let mut bytes = [0; N];
    file.read_exact(&mut bytes)?;
    Ok(bytes)
}
