//! The state's place on the disk: rows, frames and "last applied" in one durable store. Called by the state machine on
//! threads that may block; it knows nothing of what rows mean.
//!
//! | key | value |
//! |---|---|
//! | `m` | [`Manifest`] |
//! | `r` generation, row key, part | a row; part 0: how many parts, then bytes; others: bytes (a store's value is bounded) |
//! | `k` generation, pack's name, part | neighbouring rows in one pack ([`pack`]), in parts too |
//! | `f` node, incarnation, first sequence | one frame, or a run of frames ([`run`]), unchanged bytes |
//! | `z` node, incarnation | the summary of the log's evicted frames ([`evicted`]) |
//! | `a` node, incarnation, last sequence | the entry of a file that has these frames ([`archive`]) |
//! | `g` | the bytes that have moved there since the last [`compaction`] |
//! | `s` set of scores | the sum over its rows ([`sets`]) |
//! | `t` sitting, part | the tally of an evicted sitting ([`evicted`]) |
//! | `n` note's number | what a node noted that belongs to no candidate |
//!
//! A snapshot's rows are written under a new generation and count from the one commit that names it, so that a crash
//! in the middle leaves the old state whole. Frames never change, and those of another coordinator's state were agreed
//! on: they may be stored before the rows that count them.

mod archive;
mod archive_file;
mod archiving;
mod compaction;
mod evicted;
mod frame_reader;
mod frames;
mod pack;
mod rows;
mod run;
mod sets;
#[cfg(test)]
mod tests;
mod view;

use std::{
    collections::BTreeMap,
    io,
    path::Path,
    sync::{Arc, Mutex},
};

use bytes::Bytes;
use protocol::{
    codec::{self, CodecError},
    frame::{Frame, FrameError},
    ids::{LogId, Sequence},
};
use serde::{Deserialize, Serialize};
use state::StoredRow;
use store::{
    OpenError, StoreError,
    durable::{Batch, Durable},
};

pub(super) use self::{archive::Archive, archive_file::Span, view::View};
use self::{rows::Kind, view::Views};
use super::{
    checksum::Checksum,
    types::{EntryId, Membership},
};

/// Bytes that one commit of many rows or frames holds.
pub(super) const COMMIT_BYTES: usize = 8 * 1024 * 1024;

/// Bytes of small rows in one commit while a generation is written or removed. sled needs 4 KB for each row until the commit ends.
const BULK_BYTES: usize = 1024 * 1024;

/// The archive lies beside the store's directory, under this name.
pub(super) const ARCHIVE_DIRECTORY: &str = "archive";

const MANIFEST: &[u8] = b"m";
const FRAME: u8 = b'f';
const ARCHIVED: u8 = b'a';
const FREED: &[u8] = b"g";
const EVICTED: u8 = b'z';
const SET: u8 = b's';
const NOTE: u8 = b'n';
const TALLY: u8 = b't';

/// Why the state on the disk cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum StateDiskError {
    /// It does not open.
    #[error(transparent)]
    Open(#[from] OpenError),
    /// It does not answer.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// What it holds is not what was written.
    #[error(
        "the coordinator's state on the disk cannot be trusted ({0}): keep the data directory for an inquiry, and join this machine anew with a new token"
    )]
    Damaged(String),
    /// An archive file cannot be read. Only its own exams are affected.
    #[error(
        "the archive file {0} is damaged or missing; the main server fetches it from its other machines or its backup, so connect those and try again"
    )]
    Archive(std::path::PathBuf),
    /// A directory cannot be renamed or deleted while the database is shrunk.
    #[error("{0}: {1}; check that this user may write there")]
    Io(std::path::PathBuf, io::Error),
    /// A value cannot be encoded.
    #[error(transparent)]
    Codec(#[from] CodecError),
    /// The disk stayed full until the coordinator was stopped.
    #[error("the disk is full, and the coordinator stops; what waited comes again from the others")]
    Full,
    /// It was not read to the end.
    #[error("the coordinator stops")]
    Stopped,
    /// A snapshot was installed while the rows were read.
    #[error("this coordinator took a newer state from the others meanwhile; try again")]
    Replaced,
    /// A snapshot that was received is not whole, or its temporary file cannot be read.
    #[error("the snapshot that was received cannot be read: {0}")]
    Spool(io::Error),
}

/// What is applied, and what the rows must amount to. Fields are added at the end only.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Manifest {
    /// The last entry that is applied.
    pub(super) applied: Option<EntryId>,
    /// The last membership that was applied.
    pub(super) membership: Membership,
    /// Under which generation the rows lie.
    pub(super) generation: u64,
    /// The checksum over all rows of this generation.
    pub(super) checksum: Checksum,
}

/// The store. Clones share it.
#[derive(Debug, Clone)]
pub(super) struct StateDisk {
    store: Durable,
    pub(super) archive: Archive,
    views: Arc<Views>,
    /// For each log that was written since the opening, a sequence after which no frame is stored or in a batch.
    frame_bounds: Arc<Mutex<BTreeMap<LogId, Sequence>>>,
}

impl StateDisk {
    /// Opens the store, removes what an interrupted snapshot left, and packs what an earlier version left unpacked.
    pub(super) fn open(dir: &Path, settings: &store::Settings) -> Result<(Self, Manifest), StateDiskError> {
        let state_disk = Self {
            store: compaction::open(dir, settings)?,
            archive: Archive::new(dir.with_file_name(ARCHIVE_DIRECTORY)),
            views: Arc::default(),
            frame_bounds: Arc::default(),
        };
        let manifest = match state_disk.store.get(MANIFEST)? {
            Some(bytes) => {
                codec::decode_large(&bytes).map_err(|error| StateDiskError::Damaged(error.to_string()))?
            }
            None => Manifest::default(),
        };
        state_disk.load_catalogue()?;
        state_disk.remove_other_generations(&manifest)?;
        state_disk.gather_packs(manifest.generation)?;
        Ok((state_disk, manifest))
    }

    /// Writes changed rows, new frames and the manifest in one commit. The manifest's sum is brought up to date.
    pub(super) fn write(
        &self,
        manifest: &mut Manifest,
        rows: &BTreeMap<Vec<u8>, Option<Vec<u8>>>,
        frames: &[Frame],
    ) -> Result<(), StateDiskError> {
        let mut batch = Batch::default();
        self.add_rows(&mut batch, manifest, rows)?;
        self.add_frames(&mut batch, frames)?;
        batch.put(MANIFEST, &codec::encode_large(manifest)?);
        let _views = self.preserve(manifest.generation, &rows.keys())?;
        Ok(self.store.commit(batch)?)
    }

    /// Writes a snapshot's rows as the next generation, and returns their manifest. They count only after [`Self::switch_to`].
    pub(super) fn stage(
        &self,
        old: &Manifest,
        rows: impl Iterator<Item = Result<StoredRow, StateDiskError>>,
    ) -> Result<Manifest, StateDiskError> {
        // Rows that an earlier try left would else stay among the new ones.
        self.remove_other_generations(old)?;
        let generation = old.generation + 1;
        let checksum = self.write_all(generation, rows)?;
        self.sum_sets_anew(generation)?;
        Ok(Manifest {
            generation,
            checksum,
            ..Manifest::default()
        })
    }

    /// Makes staged rows count. The old ones stay readable until [`Self::remove_other_generations`].
    pub(super) fn switch_to(&self, staged: &Manifest) -> Result<(), StateDiskError> {
        self.close_views();
        self.write(&mut staged.clone(), &BTreeMap::new(), &[])
    }

    /// The directory of the store.
    pub(super) fn dir(&self) -> &Path {
        self.store.dir()
    }

    /// Whether somebody deleted the store's files.
    pub(super) fn is_deleted(&self) -> bool {
        self.store.is_deleted()
    }

    /// Writes a deleted store anew. Nothing more is written here: open it again.
    pub(super) fn put_back(&self) -> io::Result<()> {
        self.store.put_back()
    }

    pub(super) fn remove_other_generations(&self, manifest: &Manifest) -> Result<(), StateDiskError> {
        let mut batch = Batch::default();
        for kind in Kind::ALL {
            let kept = rows::prefix(kind, manifest.generation);
            // They lie before and after what is kept, which is not read for this: it holds the scores of all years.
            let all = || self.store.prefix(&[kind as u8]);
            let is_other = |stored: &Result<(Bytes, Bytes), StoreError>| {
                !stored.as_ref().is_ok_and(|(key, _)| key.starts_with(&kept))
            };
            for stored in all().take_while(is_other).chain(all().rev().take_while(is_other)) {
                batch.remove(&stored?.0);
                if batch.bytes() >= BULK_BYTES {
                    self.store.commit(std::mem::take(&mut batch))?;
                }
            }
        }
        if batch.bytes() > 0 {
            self.store.commit(batch)?;
        }
        Ok(())
    }
}

fn parse(bytes: Bytes) -> Result<Frame, StateDiskError> {
    Frame::parse(bytes).map_err(|error: FrameError| StateDiskError::Damaged(error.to_string()))
}
