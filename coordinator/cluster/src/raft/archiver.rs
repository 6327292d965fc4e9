//! Decides when journals are sealed, and when frames from before the journal move from the database to archive files
//! (`docs/decisions/0063-frames-lie-in-files.md`).

use std::time::Duration;

use anyhow::Result;
use protocol::time::Instant;
use state::State;

use super::{
    centre::{Centre, MemberRole},
    pacer::Pacer,
    state_disk::StateDiskError,
};

/// The cluster's feature level from which frames are archived. An older program would not find archived frames.
const ARCHIVE_LEVEL: u16 = 11;
const PAUSE: Duration = Duration::from_mins(1);
const SEAL_PAUSE: Duration = Duration::from_secs(1);
/// Frames are archived only while this much disk space remains free for answers.
const FREE_BYTES_MIN: u64 = 512 << 20;

impl Centre {
    /// Seals each journal once it is full. That is not paced, because it must keep up with the answers.
    pub(super) async fn seal_periodically(self) {
        loop {
            let mut pause = SEAL_PAUSE;
            let centre = self.clone();
            let sealed = daemon::blocking::spawn(move || centre.seal_full_journals()).await;
            if let Err(error) = sealed.unwrap_or_else(|error| Err(error.into())) {
                tracing::warn!(%error, "a journal could not be sealed");
                pause = self.inner.settings.archive_pause(PAUSE);
            }
            tokio::time::sleep(pause).await;
        }
    }

    pub(super) fn seal_full_journals(&self) -> Result<()> {
        let disk = self.inner.machine.state_disk();
        let may_go_on = |_: &_| {
            self.inner.own.disk.free_bytes() > FREE_BYTES_MIN
                && !self.inner.tasks.shutdown_token().is_cancelled()
        };
        let mut full = disk.full_journals().into_iter().take_while(may_go_on);
        full.try_for_each(|segment| disk.seal(segment))
    }

    pub(super) async fn archive_periodically(self) {
        let pacer = Pacer::new(&self.inner.settings);
        loop {
            tokio::time::sleep(self.inner.settings.archive_pause(PAUSE)).await;
            if self.read(State::level) >= ARCHIVE_LEVEL
                && let Err(error) = self.archive_round(&pacer).await
            {
                tracing::warn!(%error, "frames could not be archived");
            }
        }
    }

    /// Does all that is due, with one file in each of the pacer's steps.
    pub(super) async fn archive_round(&self, pacer: &Pacer) -> Result<()> {
        let removed = self.remove_archived(pacer).await;
        removed.and(self.copy_evicted(pacer).await)
    }

    /// Copies the database's evicted frames (those of past sittings, no longer in memory) to the archive. It also ends
    /// the journal early if that has any, so that startup need not read them.
    async fn copy_evicted(&self, pacer: &Pacer) -> Result<()> {
        let disk = self.inner.machine.state_disk();
        let reader = disk.clone();
        for (log, evicted) in daemon::blocking::spawn(move || reader.evicted()).await?? {
            let last = evicted.end.sequence;
            if disk.is_in_journal(log, last) && self.may_archive(Instant(0)) {
                let disk = disk.clone();
                daemon::blocking::spawn(move || disk.rotate()).await?;
            }
            while disk.has_to_archive(log, last)?
                && self.may_archive(Instant(0))
                && self.inner.own.disk.free_bytes() > FREE_BYTES_MIN
            {
                let (disk, now) = (disk.clone(), self.now());
                pacer.step(move || disk.copy_to_archive(log, last, now)).await??;
            }
        }
        Ok(())
    }

    /// Deletes archived frames from the database once their file is `rest_after_ms` old. The delay protects a `tar` of
    /// the running coordinator, which may read the archive first and the database hours later.
    async fn remove_archived(&self, pacer: &Pacer) -> Result<()> {
        let due = self.now().plus_ms(-self.inner.settings.rest_after_ms);
        let waiting = self.archive().entries(|entry| entry.is_in_database);
        let logs: Vec<_> = waiting
            .chunk_by(|one, next| one.span.log == next.span.log)
            .collect();
        for of_log in logs {
            for &entry in of_log {
                if entry.written_at > due || !self.may_archive(entry.written_at) {
                    break;
                }
                let machine = self.inner.machine.clone();
                let remove = move || {
                    machine.has_room()?;
                    machine.state_disk().remove_archived(entry)
                };
                match pacer.step(remove).await? {
                    Err(StateDiskError::Archive(_)) => break,
                    removed => removed?,
                }
                tracing::info!(log = %entry.span.log, last = entry.span.end.sequence.0, "frames have moved to the archive");
            }
        }
        Ok(())
    }

    /// Returns whether a peer or the backup also has everything that was applied at `applied_at`. With two voters or
    /// more, any majority includes another coordinator. An incomplete backup counts, because it lacks only frames that have
    /// left the database. Returns `false` during shutdown.
    fn may_archive(&self, applied_at: Instant) -> bool {
        let has_peer = self
            .other_members()
            .iter()
            .any(|member| member.role == MemberRole::Voter)
            && self.hears_majority();
        let has_backup = self.storage_report().backup.is_some_and(|backup| {
            backup.problem.is_none() && backup.checked_at.is_some() && backup.current_at > Some(applied_at.0)
        });
        (has_peer || has_backup) && !self.inner.tasks.shutdown_token().is_cancelled()
    }
}
