//! Reads the archive, the journals and the rows slowly to find damage. It reports damaged frames, and has them repaired.
//! It also stores the directories, by which a start leaves the reading of the rows to it.

use std::time::Duration;

use rand::seq::SliceRandom;
use tokio::time::{Instant, sleep};

use super::{centre::Centre, pacer::Pacer, repair::SearchedCopies, state_disk::TableSums};

/// The pause after each file, besides the pacer's rest. It limits reading to a few megabytes a second.
const TICK: Duration = Duration::from_secs(1);
const BETWEEN_PASSES: Duration = Duration::from_hours(12);
const FIND_MISSING_EVERY: Duration = Duration::from_mins(1);
/// The rows are first read this long after a start, when the coordinator has caught up.
const ROWS_AFTER: Duration = Duration::from_mins(1);
/// A table's directory is stored once the table has not changed for this long.
const TABLE_QUIET: Duration = Duration::from_secs(2);
/// Storing directories is followed by a rest this many times as long, because no entries are applied while one is encoded.
const REST_PER_DIRECTORY_WORK: u32 = 20;

impl Centre {
    pub(super) async fn scrub(self) {
        tokio::join!(
            self.keep_verifying(),
            self.keep_verifying_rows(),
            self.keep_storing_directories(),
            self.keep_finding_missing(),
            self.keep_repairing()
        );
    }

    /// Verifies all archive files repeatedly. The order is random, so that a PC which is switched off each evening
    /// still reaches every file.
    async fn keep_verifying(&self) {
        let pacer = Pacer::new(&self.inner.settings);
        loop {
            let mut files = self.archive().by_file(|_| true);
            files.shuffle(&mut rand::rng());
            for members in files {
                let archive = self.archive().clone();
                // The results are recorded in the catalogue.
                let verify = move || members.iter().for_each(|entry| drop(archive.verify(entry.span)));
                let _ = pacer.step(verify).await;
                sleep(TICK).await;
            }
            sleep(self.inner.settings.archive_pause(BETWEEN_PASSES)).await;
            // The journals come last, because a start has just read them.
            let disk = self.inner.machine.state_disk().clone();
            if let Ok(Err(error)) = pacer.step(move || disk.check_journals()).await {
                tracing::warn!(%error, "the journals could not be checked");
            }
        }
    }

    async fn keep_verifying_rows(&self) {
        let pacer = Pacer::new(&self.inner.settings);
        sleep(ROWS_AFTER).await;
        loop {
            let machine = self.inner.machine.clone();
            let mut scrub = pacer.step(move || machine.scrub_rows().ok()).await.ok().flatten();
            while let Some(mut step) = scrub {
                scrub = pacer.step(move || step().then_some(step)).await.ok().flatten();
            }
            sleep(BETWEEN_PASSES).await;
        }
    }

    async fn keep_storing_directories(&self) {
        let mut sums = TableSums::new();
        loop {
            let (machine, began) = (self.inner.machine.clone(), Instant::now());
            let stored = daemon::blocking::spawn(move || machine.store_directories(&sums)).await;
            sums = stored.unwrap_or_else(|error| Err(error.into())).unwrap_or_else(|error| {
                tracing::warn!(%error, "a table's directory could not be stored, so the next start takes longer");
                TableSums::new()
            });
            sleep((began.elapsed() * REST_PER_DIRECTORY_WORK).clamp(TABLE_QUIET, ROWS_AFTER)).await;
        }
    }

    async fn keep_finding_missing(&self) {
        loop {
            let archive = self.archive().clone();
            let _ = daemon::blocking::spawn(move || archive.find_missing()).await;
            sleep(self.inner.settings.archive_pause(FIND_MISSING_EVERY)).await;
        }
    }

    async fn keep_repairing(&self) {
        let mut searched = SearchedCopies::default();
        loop {
            let disk = self.inner.machine.state_disk().clone();
            if let Ok(Err(error)) = daemon::blocking::spawn(move || disk.check_journal_length()).await {
                tracing::warn!(%error, "the journals could not be checked");
            }
            if self.inner.machine.state_disk().take_has_repaired() {
                let now = self.now();
                self.note_repair(self.id(), now);
                self.report_storage(|report| report.repaired_at = Some(now));
            }
            let damaged = self.archive().entries(|entry| entry.is_damaged);
            let damaged: Vec<_> = damaged.into_iter().map(|entry| entry.span).collect();
            let sittings = self.sittings_needing(&damaged);
            self.report_storage(|report| report.damaged_archive = sittings);
            let began = Instant::now();
            if damaged.is_empty() {
                self.forget_imported_frames();
            } else {
                let centre = self.clone();
                let search = daemon::blocking::spawn(move || centre.repair_from_copies(&searched));
                searched = search.await.ok().and_then(Result::ok).unwrap_or_default();
            }
            for span in damaged {
                if let Err(error) = self.repair_file(span).await {
                    tracing::debug!(log = %span.log, %error, "an archive file is not repaired yet");
                }
            }
            sleep(began.elapsed().clamp(TICK, 10 * TICK)).await;
        }
    }
}
