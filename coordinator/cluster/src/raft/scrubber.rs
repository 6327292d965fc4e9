//! Reads the archive slowly to find damage, reports it, and has it repaired from the other coordinators.

use std::time::Duration;

use rand::seq::SliceRandom;
use tokio::time::sleep;

use super::{centre::Centre, pacer::Pacer};

/// The pause after each file, besides the pacer's rest. It limits reading to a few megabytes a second.
const TICK: Duration = Duration::from_secs(1);
const BETWEEN_PASSES: Duration = Duration::from_hours(12);
const FIND_MISSING_EVERY: Duration = Duration::from_mins(1);

impl Centre {
    pub(super) async fn scrub_archive(self) {
        tokio::join!(
            self.keep_verifying(),
            self.keep_finding_missing(),
            self.keep_repairing()
        );
    }

    /// Verifies all archive files repeatedly. The order is random, so that a PC which is switched off each evening
    /// still reaches every file.
    async fn keep_verifying(&self) {
        let pacer = Pacer::new(&self.inner.settings);
        loop {
            let mut entries = self.archive().entries(|_| true);
            entries.shuffle(&mut rand::rng());
            for entry in entries {
                let archive = self.archive().clone();
                // The result is recorded in the file's catalogue entry.
                let _ = pacer.step(move || archive.verify(entry.span)).await;
                sleep(TICK).await;
            }
            sleep(self.inner.settings.archive_pause(BETWEEN_PASSES)).await;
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
        loop {
            let damaged = self.archive().entries(|entry| entry.is_damaged);
            let damaged: Vec<_> = damaged.into_iter().map(|entry| entry.span).collect();
            let sittings = self.sittings_needing(&damaged);
            self.report_storage(|report| report.damaged_archive = sittings);
            let began = tokio::time::Instant::now();
            for span in damaged {
                if let Err(error) = self.repair_file(span).await {
                    tracing::debug!(log = %span.log, %error, "an archive file is not repaired yet");
                }
            }
            sleep(began.elapsed().clamp(TICK, 10 * TICK)).await;
        }
    }
}
