//! Persists the state machine: rows and the last applied entry in a database, and frames in files beside it
//! (`docs/decisions/0063-frames-lie-in-files.md`). The state machine calls it on blocking threads. It does not interpret
//! the rows.
//!
//! | key | value |
//! |---|---|
//! | `m` | [`Manifest`] |
//! | `r` generation, row key, part | a row, split into parts because the store limits a value's size; part 0 begins with the number of parts |
//! | `k` generation, pack's name, part | neighbouring rows in one pack ([`pack`]), also in parts |
//! | `f` node, incarnation, first sequence | a run of frames ([`run`]) that was stored before the journal began |
//! | `j` segment, part | the members of a sealed segment, or none while it is a journal ([`segments`]) |
//! | `z` node, incarnation | the summary of the log's evicted frames ([`evicted`]) |
//! | `a` node, incarnation, last sequence | the catalogue entry of a member that has a file of its own ([`archive`]) |
//! | `g` | the number of bytes moved to the archive since the last [`compaction`] |
//! | `s` set of scores | the checksum of the set's rows ([`sets`]) |
//! | `u` table's tag | the checksum of a paged table's rows ([`directories`]) |
//! | `t` sitting, part | the tally of an evicted sitting ([`evicted`]) |
//! | `n` note's number | a note from a node's log that belongs to no candidate |
//!
//! A snapshot's rows are written under a new generation, which takes effect with the single commit that names it in the
//! manifest. So a crash midway leaves the old state intact. Frames never change, and those in another coordinator's
//! state are already committed, so they may be stored before the rows that refer to them.

mod appending;
mod archive;
mod archive_file;
mod archiving;
mod compaction;
mod directories;
mod evicted;
mod frame_reader;
mod frames;
mod held;
mod holes;
mod journal;
mod missing;
mod pack;
mod packed;
mod repair;
mod rows;
mod run;
mod sealing;
mod segments;
mod sets;
mod start_rows;
#[cfg(test)]
mod tests;
mod view;

use std::{
    collections::BTreeMap,
    io,
    path::Path,
    sync::{Arc, Mutex, atomic::AtomicBool},
};

use bytes::Bytes;
use protocol::{
    codec::{self, CodecError},
    frame::{Frame, FrameError},
    ids::{LogId, Sequence},
    watermark::Watermark,
};
use serde::{Deserialize, Serialize};
use state::StoredRow;
use store::{
    OpenError, StoreError,
    durable::{Batch, Durable},
};

pub(super) use self::{
    appending::JOURNAL_LEVEL,
    archive::{Archive, ArchiveEntry},
    compaction::{adopt_finished_copy, compact, has_database},
    directories::TableSums,
    missing::Summaries,
    packed::{CheckedRuns, unpack_all},
    view::View,
};
pub(crate) use self::{
    archive_file::Span,
    repair::{ArchiveRepair, FileKey},
};
use self::{journal::Journals, rows::Kind, view::Views};
use super::{
    checksum::Checksum,
    types::{EntryId, Membership},
};

/// The size at which a bulk write of rows or frames is split into another commit.
pub(super) const COMMIT_BYTES: usize = 8 * 1024 * 1024;

/// The size of one commit of small rows while a generation is written or removed. It is small because sled needs 4 KB
/// for each row until the commit ends.
const BULK_BYTES: usize = 1024 * 1024;

/// The name of the archive's directory, which is beside the store's directory.
pub(super) const ARCHIVE_DIRECTORY: &str = "archive";

const MANIFEST: &[u8] = b"m";
const FRAME: u8 = b'f';
const ARCHIVED: u8 = b'a';
const FREED: &[u8] = b"g";
const EVICTED: u8 = b'z';
const SET: u8 = b's';
const NOTE: u8 = b'n';
const TALLY: u8 = b't';
const SEGMENT: u8 = b'j';
const TABLE_SUM: u8 = b'u';

#[derive(Debug, thiserror::Error)]
pub enum StateDiskError {
    #[error(transparent)]
    Open(#[from] OpenError),
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The stored data differs from what was written.
    #[error(
        "the coordinator's state on the disk cannot be trusted ({0}): keep the data directory for an inquiry, and join this machine anew with a new token"
    )]
    Damaged(String),
    /// An archive file cannot be read. Only its own exams are affected. The message names its folder, because a hole
    /// has no file yet.
    #[error(
        "a file of answers in {} is damaged or missing; start the main server's other machines, connect a drive with an earlier backup and name it as the backup's folder, or import the exam server's exported logs; then try again",
        .0.parent().unwrap_or(.0).display()
    )]
    Archive(std::path::PathBuf),
    /// A journal cannot be read or written, or a directory cannot be renamed or deleted.
    #[error("{0}: {1}; check the disk, that it has room and that this user may write there")]
    Io(std::path::PathBuf, io::Error),
    #[error(transparent)]
    Codec(#[from] CodecError),
    /// The disk stayed full until the coordinator was stopped.
    #[error("the disk is full, and the coordinator stops; what waited comes again from the others")]
    Full,
    #[error("the coordinator stops")]
    Stopped,
    /// A snapshot was installed while the rows were read.
    #[error("this coordinator took a newer state from the others meanwhile; try again")]
    Replaced,
    #[error("the snapshot that was received cannot be read: {0}")]
    Spool(io::Error),
}

/// The applied position of the stored state, and the checksum that its rows must have. New fields may be added only at
/// the end.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Manifest {
    pub(super) applied: Option<EntryId>,
    pub(super) membership: Membership,
    /// The number in the key prefix of the current rows. Installing a snapshot increments it.
    pub(super) generation: u64,
    /// The checksum over all rows of this generation.
    pub(super) checksum: Checksum,
}

/// A handle to the state machine's durable store. Clones share it.
#[derive(Debug, Clone)]
pub(super) struct StateDisk {
    store: Durable,
    pub(super) archive: Archive,
    journals: Arc<Journals>,
    is_journalling: Arc<AtomicBool>,
    /// The furthest watermark that each log is known to have had stored.
    log_ends: Arc<Mutex<BTreeMap<LogId, Watermark>>>,
    rewriting: Arc<Mutex<()>>,
    has_repaired: Arc<AtomicBool>,
    /// The checksum for which each table's stored directory was made.
    directories: Arc<Mutex<TableSums>>,
    views: Arc<Views>,
    /// An upper bound on the frame sequences that are in the database or in a pending batch, for each log written since the
    /// store was opened.
    frame_bounds: Arc<Mutex<BTreeMap<LogId, Sequence>>>,
}

impl StateDisk {
    /// Opens the store, and removes the remains of an interrupted snapshot install. It also groups into packs any rows
    /// that an earlier version stored individually. Call [`Self::settle`] before any frame is stored.
    pub(super) fn open(dir: &Path, settings: &store::Settings) -> Result<(Self, Manifest), StateDiskError> {
        let state_disk = Self {
            store: compaction::open(dir, settings)?,
            archive: Archive::new(dir.with_file_name(ARCHIVE_DIRECTORY)),
            journals: Arc::default(),
            is_journalling: Arc::default(),
            log_ends: Arc::default(),
            rewriting: Arc::default(),
            has_repaired: Arc::default(),
            directories: Arc::default(),
            views: Arc::default(),
            frame_bounds: Arc::default(),
        };
        let manifest = match state_disk.store.get(MANIFEST)? {
            Some(bytes) => {
                codec::decode_large(&bytes).map_err(|error| StateDiskError::Damaged(error.to_string()))?
            }
            None => Manifest::default(),
        };
        let journals = state_disk.load_segments()?;
        // A member that was repaired has a file of its own, whose entry replaces the segment's.
        state_disk.load_catalogue()?;
        state_disk.load_journals(journals)?;
        state_disk.remove_other_generations(&manifest)?;
        state_disk.gather_packs(manifest.generation)?;
        Ok((state_disk, manifest))
    }

    /// Stores new frames, and then changed rows and the manifest in one commit. It updates the manifest's checksum. A
    /// row's value of `None` deletes it.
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

    /// Writes a snapshot's rows as the next generation, and returns their manifest. They take effect only with
    /// [`Self::switch_to`].
    pub(super) fn stage(
        &self,
        old: &Manifest,
        rows: impl Iterator<Item = Result<StoredRow, StateDiskError>>,
    ) -> Result<Manifest, StateDiskError> {
        // Rows left by an earlier attempt would otherwise be mixed with the new ones.
        self.remove_other_generations(old)?;
        let generation = old.generation + 1;
        let checksum = self.write_all(generation, rows)?;
        self.recompute_set_checksums(generation)?;
        Ok(Manifest {
            generation,
            checksum,
            ..Manifest::default()
        })
    }

    /// Makes the staged generation current. The old rows stay readable until [`Self::remove_other_generations`].
    pub(super) fn switch_to(&self, staged: &Manifest) -> Result<(), StateDiskError> {
        self.close_views();
        self.write(&mut staged.clone(), &BTreeMap::new(), &[])
    }

    pub(super) fn dir(&self) -> &Path {
        self.store.dir()
    }

    pub(super) fn remove_other_generations(&self, manifest: &Manifest) -> Result<(), StateDiskError> {
        let mut batch = Batch::default();
        for kind in Kind::ALL {
            let kept = rows::prefix(kind, manifest.generation);
            // Other generations sort before and after the current one. Scan from both ends to skip the current one,
            // which is large because it has the scores of all years.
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
