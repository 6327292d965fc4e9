//! A segment is a file of incremental changes, encrypted like a backup file, one batch at a time. Each batch is synced
//! before the next, so only the last can be torn. Nothing is appended after a failure or a restart: a new segment
//! begins after the last whole batch.

use std::{
    fmt,
    fs::{self, File, OpenOptions},
    io::{self, BufReader, Write},
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, bail, ensure};
use protocol::codec;
use store::page_cache;

use crate::{
    keys::{
        backup_file::{self, Sealer},
        cluster_key::ClusterKey,
    },
    raft::Changes,
};

/// A position in a backup: a chain and a Raft index. A chain is a run of Raft entries without a gap. Chains are
/// numbered from 1.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Position {
    pub(super) chain: u32,
    pub(super) index: u64,
}

/// The file `CHAIN_INDEX.changes`, which contains the entries after that index.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Segment {
    pub(super) after: Position,
    pub(super) path: PathBuf,
}

/// Appends to a new segment. The file is closed between batches, so that the drive can be ejected.
pub(super) struct SegmentWriter {
    pub(super) segment: Segment,
    pub(super) end: Position,
    pub(super) bytes: u64,
    sealer: Sealer,
}

impl Position {
    pub(super) fn parse(text: &str) -> Option<Self> {
        let (chain, index) = text.split_once('_')?;
        Some(Self {
            chain: chain.parse().ok()?,
            index: index.parse().ok()?,
        })
    }
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}_{:010}", self.chain, self.index)
    }
}

impl Segment {
    pub(super) fn parse(path: PathBuf) -> Option<Self> {
        Some(Self {
            after: Position::parse(path.file_name()?.to_str()?.strip_suffix(".changes")?)?,
            path,
        })
    }

    /// Appends the segment's batches to `batches`. A torn tail is not an error. After an error, the batches read so far
    /// are still valid.
    pub(super) fn read(&self, key: &ClusterKey, batches: &mut Vec<Changes>) -> Result<()> {
        let file = File::open(&self.path)?;
        page_cache::forget(&file)?;
        let has_pieces = file.metadata()?.len() > backup_file::HEADER_BYTES;
        let mut pieces = match backup_file::opened(key, BufReader::new(file)) {
            Err(_) if !has_pieces => return Ok(()),
            opened => opened?,
        };
        while let Some(piece) = pieces.next() {
            match piece {
                Ok(piece) => batches.push(
                    codec::decode_large(&piece).context("a later version wrote it; restore it with that")?,
                ),
                Err(error) if error.is::<io::Error>() => return Err(error),
                Err(_) if pieces.next().is_some_and(|next| next.is_ok()) => bail!("it is damaged"),
                Err(_) => break,
            }
        }
        Ok(())
    }
}

impl SegmentWriter {
    /// Creates the segment for the entries that follow `after`. It overwrites any segment of the same name, which
    /// cannot contain a complete batch.
    pub(super) fn create(series: &Path, after: Position, key: &ClusterKey) -> io::Result<Self> {
        let (path, (sealer, header)) = (series.join(format!("{after}.changes")), Sealer::begin(key));
        crate::drive_files::write(&path, &header)?;
        Ok(Self {
            segment: Segment { after, path },
            end: after,
            bytes: header.len() as u64,
            sealer,
        })
    }

    /// Checks the file's length, to detect a drive that was unplugged or exchanged, or has lost synced data.
    pub(super) fn probe(&self) -> Result<()> {
        ensure!(
            fs::metadata(&self.segment.path)?.len() == self.bytes,
            "the drive has lost data that it had confirmed"
        );
        Ok(())
    }

    pub(super) fn append(&mut self, batch: &Changes) -> Result<()> {
        self.probe()?;
        let piece = self.sealer.seal(&codec::encode_large(batch)?)?;
        let mut file = OpenOptions::new().append(true).open(&self.segment.path)?;
        file.write_all(&piece)?;
        file.sync_all()?;
        self.bytes += piece.len() as u64;
        self.end.index = batch.last();
        Ok(())
    }
}
