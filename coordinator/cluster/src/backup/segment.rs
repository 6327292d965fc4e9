//! A segment is a file of incremental changes, encrypted like a backup file, one batch at a time. Each batch is synced
//! before the next, so only the last can be torn. Nothing is appended after a failure or a restart: a new segment
//! begins after the last whole batch.

use std::{
    fmt,
    fs::{self, File, OpenOptions},
    io::{self, Read, Write},
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use protocol::{codec, time::Instant};
use store::page_cache;

use crate::{
    keys::{
        backup_file::{self, Sealer},
        cluster_key::ClusterKey,
    },
    raft::Changes,
};

/// The size at which a new segment begins. A reader loads a whole segment into memory.
pub(super) const SEGMENT_BYTES: u64 = 32 << 20;
/// No segment is longer than this, because it exceeds [`SEGMENT_BYTES`] by one batch at most.
const READ_BYTES_MAX: u64 = 2 * SEGMENT_BYTES;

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

    /// Appends the segment's batches to `batches`. A torn tail is not an error, but a bad place with a later batch is.
    /// After an error, the batches read so far are still valid.
    pub(super) fn read(&self, key: &ClusterKey, batches: &mut Vec<Changes>) -> Result<()> {
        let (mut file, mut bytes) = (File::open(&self.path)?, Vec::new());
        page_cache::forget(&file)?;
        // Keep what precedes a sector that the drive cannot read.
        let unreadable = (&mut file).take(READ_BYTES_MAX).read_to_end(&mut bytes).err();
        let mut end = backup_file::HEADER_BYTES;
        if bytes.len() > end {
            for piece in backup_file::opened(key, &bytes[..])?.map_while(Result::ok) {
                end += backup_file::sealed_bytes(&piece);
                batches.push(
                    codec::decode_large(&piece).context("a later version wrote it; restore it with that")?,
                );
            }
            ensure!(
                !backup_file::has_later_piece(&bytes[end..]),
                "it is damaged after byte {end}"
            );
        }
        unreadable.map_or(Ok(()), |error| Err(error.into()))
    }

    /// Returns the time and the index of the last batch that can be read.
    pub(super) fn last_change(&self, key: &ClusterKey) -> Option<(Instant, u64)> {
        let mut batches = Vec::new();
        // The restore itself reports any damage.
        let _ = self.read(key, &mut batches);
        batches.pop().map(|batch| (batch.at, batch.last()))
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
