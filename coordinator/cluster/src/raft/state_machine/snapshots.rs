//! Making and installing snapshots of the state.

use std::iter;

use bytes::Bytes;
use protocol::{ids::LogId, watermark::Watermark};

use super::{Machine, lock, page_source::page_source};
use crate::raft::{
    message::SNAPSHOT_CHUNK_BYTES,
    restore::{fold_frames, read_rows},
    snapshot::{self, Spool},
    state_disk::{Manifest, StateDiskError, Summaries, View},
    types::{Snapshot, SnapshotMeta},
};

/// A snapshot of the state at one Raft entry. Its rows are read lazily as it is sent, while later entries continue to
/// be applied.
#[derive(Debug)]
pub(in crate::raft) struct OpenSnapshot {
    pub(in crate::raft) meta: SnapshotMeta,
    pub(in crate::raft) logs: Vec<(LogId, Watermark)>,
    pub(super) rows: View,
}

impl OpenSnapshot {
    /// Iterates over the snapshot's bytes, in pieces that fit into a message. Every call yields the same bytes. Blocks.
    pub(in crate::raft) fn pieces(&self) -> impl Iterator<Item = Result<Bytes, StateDiskError>> + use<> {
        let (mut rest, mut chunks) = (snapshot::header(&self.rows.checksum), self.rows.clone().chunks());
        iter::from_fn(move || {
            while rest.is_empty() {
                match chunks.next()? {
                    Ok(rows) => rest = snapshot::encode(&rows),
                    Err(error) => return Some(Err(error)),
                }
            }
            Some(Ok(rest.split_to(rest.len().min(SNAPSHOT_CHUNK_BYTES))))
        })
    }
}

impl Machine {
    /// Records the state on the disk as the latest snapshot, without copying any rows, so that the log may be purged up
    /// to it.
    pub(super) fn mark_snapshot(&self) -> Snapshot {
        let manifest = self.manifest();
        without_rows(lock(&self.core.snapshot).insert(manifest.clone()))
    }

    /// Opens a snapshot of the state on the disk. Blocks while an entry is being applied.
    pub(in crate::raft) fn open_snapshot(&self) -> Result<OpenSnapshot, StateDiskError> {
        let manifest = self.manifest();
        // After a failure the manifest may be ahead of the rows.
        if self.failed().is_cancelled() {
            return Err(StateDiskError::Stopped);
        }
        Ok(OpenSnapshot {
            meta: meta(&manifest),
            logs: self.read(|state| state.watermarks().collect()),
            rows: self.core.state_disk.view(&manifest),
        })
    }

    /// Reads the summaries of evicted frames, while no eviction changes them. Blocks.
    pub(in crate::raft) fn summaries(&self) -> Result<Summaries, StateDiskError> {
        let _one = lock(&self.core.eviction_lock);
        self.core.state_disk.summaries()
    }

    /// Installs a snapshot whose frames have already been fetched. A crash leaves either the old state or the new.
    /// Blocks.
    pub(in crate::raft) fn install(
        &self,
        meta: &SnapshotMeta,
        mut spool: Spool,
    ) -> Result<(), StateDiskError> {
        self.has_room()?;
        let _one = lock(&self.core.eviction_lock);
        let (mut manifest, state_disk) = (self.manifest(), &self.core.state_disk);
        let rows = spool.rows().map_err(StateDiskError::Spool)?;
        let staged = state_disk.stage(&manifest, rows.map(|row| row.map_err(StateDiskError::Spool)))?;
        drop(spool);
        let staged = Manifest {
            applied: meta.last_log_id,
            membership: meta.last_membership.clone(),
            ..staged
        };
        let source = page_source(state_disk, &staged, &self.core.failure);
        let mut state = read_rows(state_disk, &staged, &source)?;
        fold_frames(state_disk, &mut state, self.core.eviction_policy.before())?;
        state_disk.switch_to(&staged)?;
        *manifest = staged;
        self.exchange(&manifest, state)?;
        // Remove the old generation only now, because the old state read its pages from it.
        state_disk.remove_other_generations(&manifest)?;
        *lock(&self.core.snapshot) = Some(manifest.clone());
        self.core
            .applied
            .send_replace(manifest.applied.map_or(0, |entry| entry.index));
        Ok(())
    }
}

/// Builds the placeholder snapshot for `manifest`. See [`Spool::without_rows`].
pub(super) fn without_rows(manifest: &Manifest) -> Snapshot {
    Snapshot {
        meta: meta(manifest),
        snapshot: Spool::without_rows(&manifest.checksum),
    }
}

fn meta(manifest: &Manifest) -> SnapshotMeta {
    SnapshotMeta {
        last_log_id: manifest.applied,
        last_membership: manifest.membership.clone(),
    }
}
