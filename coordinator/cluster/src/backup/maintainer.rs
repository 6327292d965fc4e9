//! The maintainer thread, which does the backup's slow work: making and checking full backups, deleting old ones, and
//! copying evidence (files attached to objections).

use std::{collections::BTreeMap, io, sync::Arc, thread, time::Duration};

use anyhow::{Result, ensure};
use daemon::CancellationToken;
use protocol::{exam::ExamId, time::Instant};
use state::State;
use upkeep::drives;

use super::{
    check, drive,
    full::Full,
    segment::Position,
    series::Series,
    target::{ContinuousBackup, Target},
    writer::TICK,
};
use crate::evidence_files::EvidenceFiles;

const DAY_MS: i64 = 86_400_000;
const CHECK_EVERY_MS: i64 = 7 * DAY_MS;
/// No full backup or check begins during a sitting or within this time before it, unless it is long overdue, or the
/// current chain has no full backup yet.
const BEFORE_SITTING_MS: i64 = 3_600_000;
/// A full backup or check that is overdue by this much begins even during a sitting, because a practice sitting may be
/// open all year.
const POSTPONED_MS_MAX: i64 = 30 * DAY_MS;
/// A new full backup is due when the incremental changes exceed both this size and the size of the last full backup.
const CHANGES_BYTES_MIN: u64 = 64 << 20;
/// How often the evidence on the drive is listed again, so that files deleted from it are copied anew.
const RELIST_EVIDENCE_EVERY: Duration = Duration::from_hours(1);
/// A full backup must leave this much room for incremental changes.
const SPARE_BYTES: u64 = 32 << 20;
/// The pause between two maintenance rounds. After a failed round, the pause is ten times that round's duration, if
/// that is longer.
const PAUSE: Duration = Duration::from_secs(2);

/// The maintainer thread's state. It is recreated each time the writer thread reconnects to the drive.
struct Maintainer<'a> {
    backup: &'a ContinuousBackup,
    target: Arc<Target>,
    chain: u32,
    connection: CancellationToken,
    evidence: EvidenceFiles,
    /// The version of each exam's evidence that was copied, and when.
    copied: BTreeMap<ExamId, (u64, tokio::time::Instant)>,
}

pub(super) fn run(backup: &ContinuousBackup) {
    check::remove_trial(backup);
    while !backup.stop.is_cancelled() {
        thread::sleep(TICK);
        let Some(target) = backup.target() else { continue };
        let (connection, needs_room, series) = {
            let mut progress = target.progress();
            (
                progress.connection.clone(),
                std::mem::take(&mut progress.needs_room),
                progress.record.series_path(),
            )
        };
        if needs_room {
            // The error can be ignored: the writer's alarm remains if no room was freed.
            let _ = Series::list(&series)
                .and_then(|mut series| series.remove_unfinished().and_then(|()| series.remove_oldest()));
        }
        if let Some((Position { chain, .. }, connection)) = connection {
            Maintainer {
                backup,
                target,
                chain,
                connection,
                evidence: EvidenceFiles::within(&series),
                copied: BTreeMap::new(),
            }
            .run();
        }
    }
}

impl Maintainer<'_> {
    fn run(mut self) {
        while !self.connection.is_cancelled() {
            let began = tokio::time::Instant::now();
            let outcome = self
                .repair_archive()
                .and_then(|()| self.tend_fulls())
                .and(self.copy_evidence())
                .and(drive::check_key_is_absent(
                    &self.target.record().folder,
                    &self.backup.key,
                ));
            let problem = outcome
                .err()
                .filter(|_| !self.connection.is_cancelled())
                .map(|error| drive::problem(&error));
            let next = tokio::time::Instant::now()
                + if problem.is_some() {
                    PAUSE.max(began.elapsed() * 10)
                } else {
                    PAUSE
                };
            self.target.progress().maintainer_problem = problem;
            while tokio::time::Instant::now() < next && !self.connection.is_cancelled() {
                thread::sleep(TICK);
            }
        }
    }

    /// Repairs damaged files of the coordinator's frame archive from the backup. A failure counts as a backup problem,
    /// because no full backup can be made while the archive is damaged.
    fn repair_archive(&self) -> Result<()> {
        let is_whole = || self.backup.centre.archive_repair().is_done();
        if !is_whole() {
            super::repair::run(
                self.backup,
                &Series::list(&self.target.record().series_path())?,
                &self.connection,
            )?;
            ensure!(
                is_whole(),
                "it has not repaired all files of the archive; if this stays, name a drive with an earlier backup"
            );
        }
        Ok(())
    }

    fn tend_fulls(&self) -> Result<()> {
        let (mut series, centre) = (
            Series::list(&self.target.record().series_path())?,
            &self.backup.centre,
        );
        let Some(full) = series.newest_full(self.chain).cloned() else {
            self.target.progress().newest_full = Position::default();
            return self.write_full(&mut series);
        };
        let (now, checked_at) = (centre.now(), full.checked_at());
        self.target.progress().newest_full = full.position;
        self.target.progress().checked_at = checked_at;
        while series.fulls.len() > self.backup.settings.fulls_kept.get().into() && series.remove_oldest()? {}
        let may_begin = |due: Instant| {
            now.since_ms(due) > POSTPONED_MS_MAX || !centre.read(|state| is_sitting_near(state, now))
        };
        let check_due = checked_at.map_or(full.made.min(now), |at| at.plus_ms(CHECK_EVERY_MS));
        if check_due <= now {
            return if may_begin(check_due) {
                self.check(&full)
            } else {
                Ok(())
            };
        }
        let full_due = full
            .made
            .plus_ms(i64::from(self.backup.settings.full_every_seconds) * 1000);
        let is_due = full_due <= now
            || full.level != centre.read(State::level)
            || series.bytes_after(&full)? > full.bytes()?.max(CHANGES_BYTES_MIN);
        let has_changed = full.position.index < *centre.applied().borrow();
        if is_due && has_changed && centre.hears_majority() && may_begin(full_due) {
            self.write_full(&mut series)
        } else {
            Ok(())
        }
    }

    fn write_full(&self, series: &mut Series) -> Result<()> {
        series.remove_unfinished()?;
        if let Some(last) = series.fulls.last() {
            let needed = last.bytes()? + series.bytes_after(last)? + SPARE_BYTES;
            while drives::free_bytes(&series.path)? < needed {
                ensure!(
                    series.remove_oldest()?,
                    io::Error::from(io::ErrorKind::StorageFull)
                );
            }
        }
        let centre = &self.backup.centre;
        let level = centre.read(State::level);
        let (index, pieces) = centre.backup_with_index()?;
        self.backup.check_allowed(&self.target)?;
        self.backup.save(&self.target, |record| {
            record.written_max = record.written_max.max(index);
        })?;
        let full = Full::new(
            &series.path,
            Position {
                chain: self.chain,
                index,
            },
            centre.now(),
            level,
        );
        let pieces = pieces.map(|piece| self.check_connected().and_then(|()| Ok(piece?)));
        full.write(&self.backup.key, pieces)
            .inspect_err(|_| drop(series.remove_unfinished()))?;
        self.target.progress().newest_full = full.position;
        tracing::info!(path = %full.path.display(), "a full backup is written");
        Ok(())
    }

    fn check(&self, full: &Full) -> Result<()> {
        let written = self
            .target
            .progress()
            .connection
            .as_ref()
            .map_or(0, |(end, _)| end.index);
        let attempt = || {
            check::run(
                self.backup,
                &Series::list(&self.target.record().series_path())?,
                full,
                written,
                &self.connection,
            )
        };
        // Unplugging the drive also fails the check. Pause before the retry, so that the writer thread can notice a
        // missing drive.
        let outcome = attempt().or_else(|_| {
            thread::sleep(PAUSE);
            attempt()
        });
        self.check_connected()?;
        full.set_checked(outcome.is_ok().then(|| self.backup.centre.now()))?;
        let Err(error) = outcome else {
            self.target.progress().damaged_chain = None;
            tracing::info!(path = %full.path.display(), "the backup has passed its check");
            return Ok(());
        };
        let mut progress = self.target.progress();
        ensure!(
            progress.damaged_chain.is_none(),
            "it fails its check although it was written again ({error:#}); use another drive"
        );
        tracing::error!(
            error = format!("{error:#}"),
            "the backup has failed its check, and is written again"
        );
        progress.damaged_chain = Some(self.chain);
        self.connection.cancel();
        Ok(())
    }

    fn copy_evidence(&mut self) -> Result<()> {
        let own = self.backup.centre.evidence();
        let there: Vec<_> = self.evidence.exams()?.collect();
        for (exam, version) in own.versions()? {
            let is_current = self
                .copied
                .get(&exam)
                .is_some_and(|(copied, at)| *copied == version && at.elapsed() < RELIST_EVIDENCE_EVERY);
            if !is_current || !there.contains(&exam) {
                for id in own.list(exam)?.difference(&self.evidence.list(exam)?) {
                    self.check_connected()?;
                    self.backup.check_allowed(&self.target)?;
                    self.evidence.write(id, &own.read(id)?)?;
                }
                self.copied.insert(exam, (version, tokio::time::Instant::now()));
            }
        }
        Ok(())
    }

    fn check_connected(&self) -> Result<()> {
        ensure!(!self.connection.is_cancelled(), "the drive is gone");
        Ok(())
    }
}

fn is_sitting_near(state: &State, now: Instant) -> bool {
    let open = state.sittings().filter(|sitting| !state.is_closed(sitting.id));
    open.flat_map(|sitting| state.all_terms(sitting)).any(|terms| {
        terms.takes_place() && (terms.opens().plus_ms(-BEFORE_SITTING_MS)..terms.ends()).contains(&now)
    })
}
