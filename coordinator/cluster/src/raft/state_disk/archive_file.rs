//! The format of an archive file: one or more **members**, each with consecutive frames of one log. A sealed segment
//! has many. A file that is named after a log has one.
//!
//! ```text
//! a member: magic "PKA" and the format version, then sections: length (4, big-endian), BLAKE3 (32), bytes
//! the first section: a `Header`, encoded with `codec`
//! each further one: a packed run of frames
//! ```

use std::{
    fs::File,
    io::{Read, Seek, SeekFrom},
    path::Path,
};

use anyhow::{Result, ensure};
use bytes::Bytes;
use protocol::{
    codec,
    frame::Frame,
    hash::Hash,
    ids::{LogId, Sequence},
    watermark::Watermark,
};
use serde::{Deserialize, Serialize};

use super::{StateDiskError, journal::record::Record, run::Run};

pub(super) const MAGIC: [u8; 4] = *b"PKA\x01";
const SECTION_BYTES_MAX: usize = 256 * 1024;
/// The approximate size of the frames in one member, before compression. A member is built in memory, when it is
/// written and when it is repaired.
pub(super) const MEMBER_BYTES: usize = if cfg!(test) { 100 << 10 } else { 16 << 20 };

/// The range of frames in one member. Frames form a hash chain, so the two watermarks determine every frame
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

/// Reads a member, one packed run at a time.
pub(super) struct Reader {
    file: File,
    log: LogId,
    /// The last sequence before the next run.
    at: Sequence,
    /// The last sequence of each run that is left.
    lasts: std::vec::IntoIter<Sequence>,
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

/// Packs consecutive frames into runs, each with its last sequence.
pub(super) fn pack(frames: &[Frame]) -> Result<Vec<(Sequence, Bytes)>, StateDiskError> {
    let runs = Run::of(frames).into_iter();
    runs.map(|run| Ok((run.last(), run.packed()?))).collect()
}

pub(super) fn encode(span: Span, runs: &[(Sequence, Bytes)]) -> Result<Vec<u8>> {
    let (mut index, mut body) = (Vec::new(), Vec::new());
    for (last, run) in runs {
        let section = section(run);
        index.push((*last, section.len() as u32));
        body.extend_from_slice(&section);
    }
    let header = codec::encode(&Header { span, runs: index })?;
    Ok([&MAGIC[..], &section(&header), &body].concat())
}

/// Lists a file's members with their offsets, up to the first whose header is damaged.
pub(super) fn members(path: &Path) -> Vec<(Span, u64)> {
    let mut members = Vec::new();
    let mut list = || -> Result<()> {
        let mut file = File::open(path)?;
        loop {
            let (offset, header) = (file.stream_position()?, read_header(&mut file)?);
            members.push((header.span, offset));
            file.seek_relative(bytes_of(&header.runs))?;
        }
    };
    // The end of the file ends the list with an error too.
    let _ = list();
    members
}

impl Reader {
    /// Opens the member of `span` at `offset`, positioned at the run that contains `from`.
    pub(super) fn open(path: &Path, offset: u64, span: Span, from: Sequence) -> Result<Self> {
        let mut file = File::open(path)?;
        file.seek(SeekFrom::Start(offset))?;
        let header = read_header(&mut file)?;
        ensure!(header.span == span, "it holds other frames");
        let (skipped, wanted) = header
            .runs
            .split_at(header.runs.partition_point(|(last, _)| *last < from));
        file.seek_relative(bytes_of(skipped))?;
        Ok(Self {
            file,
            log: span.log,
            at: skipped.last().map_or(span.after.sequence, |(last, _)| *last),
            lasts: wanted
                .iter()
                .map(|(last, _)| *last)
                .collect::<Vec<_>>()
                .into_iter(),
        })
    }
}

impl Iterator for Reader {
    type Item = Result<Record<Bytes>>;

    fn next(&mut self) -> Option<Self::Item> {
        let last = self.lasts.next()?;
        let first = std::mem::replace(&mut self.at, last).next();
        Some(read_section(&mut self.file).map(|run| Record {
            log: self.log,
            first,
            last,
            run: run.into(),
        }))
    }
}

fn bytes_of(runs: &[(Sequence, u32)]) -> i64 {
    runs.iter().map(|(_, bytes)| i64::from(*bytes)).sum()
}

fn read_header(file: &mut File) -> Result<Header> {
    ensure!(read_array(file)? == MAGIC, "it is no archive file");
    Ok(codec::decode(&read_section(file)?)?)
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
