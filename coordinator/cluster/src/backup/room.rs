//! Watches the backup on the coordinator's own disk. It must never take the room that answers need, so it deletes itself
//! long before the disk is nearly full.

use std::{
    fs, io,
    path::{Path, PathBuf},
};

use anyhow::{Result, ensure};
use ops_api::machines::backups::BackupStatus;
use state::State;
use upkeep::drives;

use super::{
    choice::{self, Found},
    own_disk::{NO_ROOM, Shortage, folder},
    resume,
    series::{ROOT, Series},
    target::{BEHIND_AFTER, ContinuousBackup, Target},
};
use crate::listing::names_in;

/// The backup leaves this much room above the mark at which the coordinator refuses uploads.
const SPARE_BYTES: u64 = 1 << 30;
const ONLY_COPY: &str = "it is on the same disk as the closed exams, so one failed disk loses them all; connect a drive, and name it for the backup";

impl ContinuousBackup {
    /// Returns the status of the backup on this coordinator's own disk, or `None` if a drive is named. Once an exam is
    /// closed, it is a problem that neither a drive nor another coordinator has a copy.
    pub fn status_on_own_disk(&self) -> Option<BackupStatus> {
        let target = Some(self.target()).filter(|target| target.is_on_own_disk)?;
        let is_only_copy = self.centre.other_members().is_empty() && self.centre.read(State::has_closed_exam);
        let (status, progress) = (target.status(&self.centre), target.progress());
        // Nobody can unplug this backup, so the writer gets over most failures by itself.
        let is_behind = progress.current_since.elapsed() > BEHIND_AFTER;
        let problem = progress
            .shortage
            .map(|_| NO_ROOM)
            .or(progress.writer_problem.as_deref().filter(|_| is_behind))
            .or(progress.maintainer_problem.as_deref())
            .or(is_only_copy.then_some(ONLY_COPY));
        Some(BackupStatus {
            problem: problem.map(str::to_owned),
            ..status
        })
    }

    /// Returns the free space that the backup must leave on the target's disk.
    pub(super) fn reserved_bytes(&self, target: &Target) -> u64 {
        if target.is_on_own_disk {
            self.centre.own_space().high_water.saturating_add(SPARE_BYTES)
        } else {
            0
        }
    }

    /// Fails with `StorageFull` if the backup is on the coordinator's own disk, and must leave it the remaining room.
    pub(super) fn check_room(&self, target: &Target) -> Result<()> {
        if !target.is_on_own_disk {
            return Ok(());
        }
        let (free, reserved) = (drives::free_bytes(&self.data)?, self.reserved_bytes(target));
        let known = target.progress().shortage;
        if known.is_none() && free < reserved {
            let wanted_bytes = reserved.saturating_add(2 * bytes_in(&folder(&self.data)));
            target.progress().shortage = Some(Shortage {
                wanted_bytes,
                has_given_way: false,
            });
            tracing::warn!(wanted_bytes, "the backup on this disk waits for more room");
        }
        let mut progress = target.progress();
        progress
            .shortage
            .take_if(|shortage| free >= shortage.wanted_bytes);
        ensure!(
            progress.shortage.is_none(),
            io::Error::from(io::ErrorKind::StorageFull)
        );
        Ok(())
    }

    /// Deletes the backup on the own disk during a shortage. It waits until the writer has left it, and until it has been
    /// searched for the archive's damaged files.
    pub(super) fn give_way(&self, target: &Target) {
        let searched = {
            let progress = target.progress();
            let is_due = progress.shortage.is_some_and(|shortage| !shortage.has_given_way);
            if !is_due || progress.connection.is_some() {
                return;
            }
            progress.searched_in_vain.clone()
        };
        if !self.centre.archive_repair().wanted().is_subset(&searched) {
            return;
        }
        self.centre.hold_log_after(None);
        self.remove_from_own_disk(None);
        let mut progress = target.progress();
        (
            progress.record.current_at,
            progress.checked_at,
            progress.checked_by,
        ) = (None, None, None);
        if let Some(shortage) = &mut progress.shortage {
            shortage.has_given_way = true;
        }
    }

    /// Deletes the series on the own disk, except `kept` and those that may have changes which this coordinator lacks.
    pub(super) fn remove_from_own_disk(&self, kept: Option<&Path>) {
        let remove = || {
            let ahead = self.series_ahead()?;
            for series in Series::all_in(&folder(&self.data).join(ROOT))? {
                if kept != Some(series.path.as_path()) && !ahead.contains(&series.path) {
                    fs::remove_dir_all(&series.path)?;
                }
            }
            anyhow::Ok(())
        };
        if let Err(error) = remove() {
            tracing::warn!(%error, "a backup on this machine's own disk cannot be deleted");
        }
    }

    /// Raises an alarm if a coordinator without peers lacks changes that the backup on its own disk has, as after its
    /// database was put back from a copy. Nothing else would tell that removed accounts work again.
    pub(super) fn warn_of_lost_changes(&self) -> Result<()> {
        // Right after a start, Raft may not have applied its whole log yet.
        if self.centre.other_members().is_empty()
            && !self.series_ahead()?.is_empty()
            && self
                .runtime
                .block_on(self.centre.read_barrier(resume::UP_TO_DATE_WITHIN))
            && let Some(series) = self.series_ahead()?.first()
        {
            self.centre.raise_for_a_day(format!(
                "this main server has lost changes that its own backup still has, as after an older copy was put back; change nothing, \
                 stop it, move {} out of its data folder, and restore that. Only if going back was meant, delete {}",
                folder(&self.data).display(),
                series.display()
            ));
        }
        Ok(())
    }

    /// Returns the series on the own disk that have changes which this coordinator lacks.
    pub(super) fn series_ahead(&self) -> Result<Vec<PathBuf>> {
        let history = resume::current_label(self)?.map_or_default(|label| label.history);
        let (all, _) = choice::find(&folder(&self.data).join(ROOT), &self.key)?;
        let applied = *self.centre.applied().borrow();
        let is_known = |found: &Found| match found.history().id {
            id if id == history.id => found.index <= applied,
            id => history.covers(id, found.index),
        };
        let ahead = all.into_iter().filter(|found| !is_known(found));
        Ok(ahead.map(|found| found.series.path).collect())
    }
}

/// Returns the size of the files at or below `path`. What cannot be read counts as empty.
fn bytes_in(path: &Path) -> u64 {
    match fs::symlink_metadata(path) {
        Ok(found) if found.is_dir() => {
            let names = names_in(path).unwrap_or_default();
            names.iter().map(|name| bytes_in(&path.join(name))).sum()
        }
        found => found.map_or(0, |file| file.len()),
    }
}
