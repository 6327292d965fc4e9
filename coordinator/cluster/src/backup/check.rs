//! Checks the backup with a trial restore into a folder within the data directory. The restored data is not encrypted,
//! so it must not be written to the backup's drive. If the coordinator's disk has no room for it, the backup is only
//! read and authenticated.

use std::fs;

use anyhow::{Result, bail, ensure};
use daemon::CancellationToken;
use ops_api::machines::backups::BackupCheck;
use upkeep::drives;

use super::{full::Full, series::Series, target::ContinuousBackup};
use crate::raft::{self, RaftSettings};

const TRIAL: &str = "backup-check";
/// The free space that a trial restore needs for each byte of backup. A restored state takes up to three times its
/// backup's size, and the trial must leave as much again free, plus `RESERVE_BYTES`.
const FREE_PER_BYTE: u64 = 6;
const RESERVE_BYTES: u64 = 1 << 30;
/// The trial restore evicts sittings from memory a year before their end (in effect, at once), so that it does not keep
/// a second copy of the open attempts.
const EVICT_AFTER_MS: i64 = -365 * 86_400_000;

/// Checks that `full` and the changes after it restore every entry up to the index `written`, and returns how it was
/// checked. Archive files that `full` names as missing are no fault.
pub(super) fn run(
    backup: &ContinuousBackup,
    series: &Series,
    full: &Full,
    written: u64,
    stop: &CancellationToken,
) -> Result<BackupCheck> {
    let pieces = full.pieces(&backup.key)?.take_while(|_| !stop.is_cancelled());
    let mut reader = series.changes_after(full, &backup.key);
    let changes = reader.by_ref().take_while(|_| !stop.is_cancelled());
    let needed = (full.bytes()? + series.bytes_after(full)?) * FREE_PER_BYTE + RESERVE_BYTES;
    let done = if drives::free_bytes(&backup.data)? >= needed {
        let (trial, settings) = (
            backup.data.join(TRIAL),
            RaftSettings {
                rest_after_ms: EVICT_AFTER_MS,
                ..RaftSettings::default()
            },
        );
        fs::create_dir_all(&trial)?;
        let restored = raft::take_back_with_changes(&trial, &settings, pieces, changes);
        remove_trial(backup);
        let raft::Restored {
            warnings, incomplete, ..
        } = restored?;
        if let Some(warning) = warnings
            .into_iter()
            .find(|warning| Some(warning) != incomplete.as_ref())
        {
            bail!(warning);
        }
        BackupCheck::TrialRestore
    } else {
        tracing::warn!(
            needed,
            "this disk has no room to restore the backup as a check, so it is only read"
        );
        raft::check_whole(pieces)?;
        changes.for_each(drop);
        BackupCheck::Reading
    };
    ensure!(
        reader.reached >= written,
        reader
            .damage
            .unwrap_or_else(|| "its newest changes are damaged".into())
    );
    Ok(done)
}

pub(super) fn remove_trial(backup: &ContinuousBackup) {
    let trial = backup.data.join(TRIAL);
    if trial.exists()
        && let Err(error) = fs::remove_dir_all(&trial)
    {
        tracing::warn!(%error, "the backup's trial restore cannot be deleted");
    }
}
