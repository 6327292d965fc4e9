//! Applied entries for the continuous backup. They are read from the log afterwards, so applying never waits for the backup's drive.

use std::path::Path;

use anyhow::Result;
use openraft::EntryPayload;
use protocol::time::Instant;
use serde::{Deserialize, Serialize};

use super::{
    centre::Centre,
    checksum::Checksum,
    types::{Entry, frames_in_entry},
};

/// The file that exists in the data directory while a backup folder is configured.
pub(crate) const BACKUP_RECORD: &str = "backup.json";
/// The folder in the data directory that has the backup while no other is configured.
pub(crate) const OWN_DISK_BACKUP: &str = "backup";
/// The approximate maximum size of the entries in one batch.
const BATCH_BYTES: usize = 1 << 20;

/// A batch of consecutive applied entries. Its encoding is part of the backup's format.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Changes {
    /// The index of the entry before the first.
    pub(crate) after: u64,
    /// The time of the last command, or of the batch if it has no command.
    pub(crate) at: Instant,
    pub(super) entries: Vec<Entry>,
    /// The checksum of all rows after the last entry was applied. `None` unless that was the newest applied entry.
    pub(super) checksum: Option<Checksum>,
}

pub(crate) enum NextChanges {
    Nothing,
    Batch(Changes),
    /// The next entry is not in the log: it was purged, or arrived as part of a snapshot.
    Gap,
}

/// Returns whether the data directory has a backup to continue. Raft's log is then not purged straight after the start.
pub(super) fn has_backup(data: &Path) -> bool {
    [BACKUP_RECORD, OWN_DISK_BACKUP]
        .iter()
        .any(|name| data.join(name).exists())
}

impl Changes {
    pub(crate) fn last(&self) -> u64 {
        self.after + self.entries.len() as u64
    }

    /// Returns all frames in the batch's commands, including duplicates and frames that were refused.
    pub(crate) fn into_frames(self) -> impl Iterator<Item = bytes::Bytes> {
        self.entries.into_iter().flat_map(frames_in_entry)
    }

    /// Returns whether the batch ended at the last applied entry when it was read.
    pub(crate) fn is_newest(&self) -> bool {
        self.checksum.is_some()
    }
}

impl Centre {
    /// Reads the next batch of applied entries after the index `after`. Blocks.
    pub(crate) fn changes_after(&self, after: u64) -> Result<NextChanges> {
        let (applied, checksum) = self.inner.machine.position()?;
        if applied <= after {
            return Ok(NextChanges::Nothing);
        }
        let entries = self
            .inner
            .files
            .log
            .read_blocking(after + 1..=applied, BATCH_BYTES)?;
        if entries
            .first()
            .is_none_or(|first| first.log_id.index != after + 1)
        {
            return Ok(NextChanges::Gap);
        }
        let at = entries.iter().rev().find_map(|entry| match &entry.payload {
            EntryPayload::Normal(stamped) => Some(stamped.at),
            EntryPayload::Blank | EntryPayload::Membership(_) => None,
        });
        let checksum = (after + entries.len() as u64 == applied).then_some(checksum);
        Ok(NextChanges::Batch(Changes {
            after,
            at: at.unwrap_or_else(|| self.now()),
            entries,
            checksum,
        }))
    }
}
