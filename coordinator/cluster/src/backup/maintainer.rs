//! The maintainer thread, which does the backup's slow work: making and checking full backups, deleting old ones, and
//! copying evidence (files attached to objections).

use std::{collections::BTreeMap, io, sync::Arc, thread, time::Duration};

use anyhow::{Result, ensure};
use daemon::CancellationToken;
use protocol::{exam::ExamId, time::Instant};
use state::State;
use upkeep::drives;

use super::{
    check::{self, Check},
    drive,
    full::Full,
    gaps::GapWatch,
    segment::Position,
    series::Series,
    target::{ContinuousBackup, Target},
    writer::TICK,
};
use crate::{evidence_files::EvidenceFiles, raft::Span};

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
/// How long a full backup waits for the search that may repair the archive. After that it is written incomplete.
const SEARCH_AWAITED: Duration = Duration::from_secs(20);

/// The maintainer thread's state. It is recreated each time the writer thread reconnects to the drive.
pub(super) struct Maintainer<'a> {
    backup: &'a ContinuousBackup,
    target: Arc<Target>,
    chain: u32,
    connection: CancellationToken,
    gaps: GapWatch,
    evidence: EvidenceFiles,
    /// The version of each exam's evidence that was copied, and when.
    copied: BTreeMap<ExamId, (u64, tokio::time::Instant)>,
}

pub(super) fn run(backup: &ContinuousBackup) {
    check::remove_trial(&backup.data);
    while !backup.stop.is_cancelled() {
        thread::sleep(TICK);
        let target = backup.target();
        let (connection, needs_room, series) = {
            let mut progress = target.progress();
            (
                progress.connection.clone(),
                std::mem::take(&mut progress.needs_room),
                progress.record.series_path(),
            )
        };
        if target.is_on_own_disk {
            backup.give_way(&target);
        } else if needs_room {
            // The error can be ignored: the writer's alarm remains if no room was freed.
            let _ = Series::list(&series)
                .and_then(|mut series| series.remove_unfinished().and_then(|()| series.remove_oldest(1)));
        }
        if let Some((Position { chain, .. }, connection)) = connection {
            Maintainer::new(backup, target, chain, connection).run();
        }
    }
}

impl<'a> Maintainer<'a> {
    pub(super) fn new(
        backup: &'a ContinuousBackup,
        target: Arc<Target>,
        chain: u32,
        connection: CancellationToken,
    ) -> Self {
        Self {
            evidence: EvidenceFiles::within(&target.record().series_path()),
            backup,
            target,
            chain,
            connection,
            gaps: GapWatch::default(),
            copied: BTreeMap::new(),
        }
    }

    fn run(mut self) {
        while !self.connection.is_cancelled() {
            let began = tokio::time::Instant::now();
            let outcome = self
                .find_gap()
                .and_then(|()| self.tend_fulls())
                .and(self.copy_evidence())
                .and(self.check_key_is_absent());
            let problem = outcome
                .err()
                .filter(|_| !self.connection.is_cancelled())
                .map(|error| self.target.problem(&error));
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

    /// Has the writer begin a new chain, and so a new full backup, if a restore would not reach what was written.
    fn find_gap(&mut self) -> Result<()> {
        let written = self.written();
        let mut find = || {
            let series = Series::list(&self.target.record().series_path())?;
            series.newest_full(self.chain).map_or(Ok(None), |full| {
                // The status must name what the backup lacks before it counts as current. A damaged list is a gap.
                let _ = publish(self.backup, &self.target, full);
                self.gaps
                    .find((&series, full), written, &self.backup.key, &self.connection)
            })
        };
        // Unplugging the drive looks like a gap too. Pause before the retry, so that the writer thread can notice a
        // missing drive.
        let gap = match find()? {
            Some(_) => {
                thread::sleep(PAUSE);
                find()?
            }
            None => None,
        };
        let mut progress = self.target.progress();
        self.check_connected()?;
        progress.is_read_through = gap.is_none();
        if let Some(gap) = gap {
            tracing::error!(
                gap,
                "the backup lacks files or is damaged, so a new full backup is written"
            );
            progress.set_broken(self.chain);
            self.connection.cancel();
        }
        self.check_connected()
    }

    /// Returns the index of the last entry that the writer has put on the drive.
    fn written(&self) -> u64 {
        self.target
            .progress()
            .connection
            .as_ref()
            .map_or(0, |(end, _)| end.index)
    }

    /// Deletes old full backups, and then checks the newest or writes another, if that is due.
    pub(super) fn tend_fulls(&self) -> Result<()> {
        let (mut series, centre) = (
            Series::list(&self.target.record().series_path())?,
            &self.backup.centre,
        );
        let Some(full) = series.newest_full(self.chain).cloned() else {
            let mut progress = self.target.progress();
            if std::mem::take(&mut progress.newest_full).chain == self.chain || series.fulls.is_empty() {
                // The full backup that the status relied on has been deleted.
                progress.record.current_at = None;
            }
            drop(progress);
            return self.write_full(&mut series);
        };
        let (now, checked_at) = (centre.now(), full.checked_at());
        let missing = publish(self.backup, &self.target, &full)?;
        let kept = if self.target.is_on_own_disk {
            1
        } else {
            self.backup.settings.fulls_kept.get().into()
        };
        while series.remove_oldest(kept)? {}
        let may_begin = |due: Instant| {
            now.since_ms(due) > POSTPONED_MS_MAX || !centre.read(|state| is_sitting_near(state, now))
        };
        let check_due = checked_at.map_or(full.made.min(now), |at| at.plus_ms(CHECK_EVERY_MS));
        if check_due <= now && may_begin(check_due) {
            return self.check(&full);
        }
        // A backup that can be complete again is written even during a sitting. The frames are read first, because
        // damage that nobody has noticed since a restart would otherwise cause the same incomplete backup again.
        let repaired: Vec<_> = missing.iter().filter(|span| !centre.has_lost(span)).collect();
        if (repaired.len() == missing.len() || may_begin(full.made))
            && repaired.iter().any(|span| centre.can_read(span))
        {
            return self.write_full(&mut series);
        }
        if check_due <= now {
            return Ok(());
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
        self.await_search();
        self.check_connected()?;
        series.remove_unfinished()?;
        if let Some(last) = series.fulls.last() {
            let needed = last.bytes()? + series.bytes_after(last)? + SPARE_BYTES;
            let reserved = self.backup.reserved_bytes(&self.target);
            while drives::free_bytes(&series.path)?.saturating_sub(reserved) < needed {
                ensure!(
                    series.remove_oldest(1)?,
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
        let pieces = pieces.map(|piece| {
            self.check_connected()?;
            self.backup.check_room(&self.target)?;
            Ok(piece?)
        });
        full.write(&self.backup.key, pieces)
            .inspect_err(|_| drop(series.remove_unfinished()))?;
        let missing_files = publish(self.backup, &self.target, &full)?.len();
        self.target.progress().broken_chain = None;
        tracing::info!(path = %full.path.display(), missing_files, "a full backup is written");
        Ok(())
    }

    /// Waits a while until the archive is repaired, or the drive has been searched for its damaged files.
    fn await_search(&self) {
        let centre = &self.backup.centre;
        centre.find_missing_files();
        upkeep::within(SEARCH_AWAITED, || {
            let wanted = centre.archive_repair().wanted();
            self.connection.is_cancelled() || wanted.is_subset(&self.target.progress().searched_in_vain)
        });
    }

    fn check(&self, full: &Full) -> Result<()> {
        let check = Check {
            data: self.backup.data.clone(),
            full: full.path.clone(),
            written: self.written(),
        };
        // On the own disk, only the weekly check is a trial. A start or an upgrade then costs no memory for a second state.
        let is_only_read = self.target.is_on_own_disk && full.checked_at().is_none();
        let attempt = || {
            if is_only_read {
                check.read(&self.backup.key, &self.connection)
            } else {
                check.run(self.backup.checker.as_ref(), &self.backup.key, &self.connection)
            }
        };
        // Unplugging the drive also fails the check. Pause before the retry, so that the writer thread can notice a
        // missing drive.
        let outcome = attempt().or_else(|_| {
            thread::sleep(PAUSE);
            attempt()
        });
        self.check_connected()?;
        full.set_checked(outcome.as_ref().ok().map(|by| (self.backup.centre.now(), *by)))?;
        let Err(error) = outcome else {
            self.target.progress().damaged_chain = None;
            tracing::info!(path = %full.path.display(), "the backup has passed its check");
            if full.missing()?.is_empty() {
                self.backup.remove_from_own_disk(full.path.parent());
            }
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

    /// The own disk has the key anyway.
    fn check_key_is_absent(&self) -> Result<()> {
        if self.target.is_on_own_disk {
            return Ok(());
        }
        drive::check_key_is_absent(&self.target.record().folder, &self.backup.key)
    }

    fn check_connected(&self) -> Result<()> {
        ensure!(!self.connection.is_cancelled(), "the drive is gone");
        Ok(())
    }
}

/// Makes `full` the newest full backup of the status, and returns the archive files that it lacks.
fn publish(backup: &ContinuousBackup, target: &Target, full: &Full) -> io::Result<Vec<Span>> {
    let (missing, checked) = (full.missing()?, (full.checked_at(), full.checked_by()));
    let sittings = backup.centre.sittings_needing(&missing);
    let mut progress = target.progress();
    (progress.checked_at, progress.checked_by) = checked;
    (progress.missing, progress.missing_sittings) = (missing.clone(), sittings);
    progress.newest_full = full.position;
    Ok(missing)
}

fn is_sitting_near(state: &State, now: Instant) -> bool {
    let open = state
        .active_sittings()
        .filter(|sitting| !state.is_closed(sitting.id) && !state.is_unsupervised_sitting(sitting.id));
    open.flat_map(|sitting| state.all_terms(sitting)).any(|terms| {
        terms.takes_place() && (terms.opens().plus_ms(-BEFORE_SITTING_MS)..terms.ends()).contains(&now)
    })
}
