//! The thread that appends applied Raft entries to the backup. After any failure it reads the drive to find where to
//! resume.

use std::{fs, io, thread, time::Duration};

use anyhow::Result;
use daemon::CancellationToken;
use store::whole_file;
use tokio::time::Instant;
use upkeep::drives;

use super::{
    drive,
    segment::{Position, SegmentWriter},
    series::{ROOT, Series},
    target::{ContinuousBackup, Target},
};
use crate::{keys::authority, raft::NextChanges};

/// The polling interval of the backup's threads. Changes made by staff are written at the next tick.
pub(super) const TICK: Duration = Duration::from_millis(200);
/// Answers are batched for this long, to reduce wear on a USB drive's flash memory.
const WRITE_EVERY: Duration = Duration::from_secs(5);
/// How often the writer checks that the drive is still there.
const PROBE_EVERY: Duration = Duration::from_secs(1);
/// The size at which a new segment begins. A reader loads a whole segment into memory.
const SEGMENT_BYTES: u64 = 32 << 20;

struct Writer<'a> {
    backup: &'a ContinuousBackup,
    target: &'a Target,
    file: SegmentWriter,
    connection: CancellationToken,
}

pub(super) fn run(backup: &ContinuousBackup) {
    while !backup.stop.is_cancelled() {
        let Some(target) = backup.target() else {
            backup.centre.hold_log_after(None);
            thread::sleep(TICK);
            continue;
        };
        if let Err(error) = Writer::connect(backup, &target).and_then(Writer::follow) {
            let mut progress = target.progress();
            (progress.writer_problem, progress.needs_room) =
                (Some(drive::problem(&error)), drive::is_full(&error));
            drop(progress);
            thread::sleep(PROBE_EVERY);
        }
    }
}

impl<'a> Writer<'a> {
    fn connect(backup: &'a ContinuousBackup, target: &'a Target) -> Result<Self> {
        backup.check_allowed(target)?;
        // Check that the key is this cluster's. Nobody could restore a backup encrypted with another key.
        authority::of_cluster(&backup.centre, &backup.key).map_err(anyhow::Error::msg)?;
        let (record, applied) = (target.record(), *backup.centre.applied().borrow());
        fs::metadata(record.folder.join(ROOT))?;
        drives::check_separate(&record.folder, &backup.data)?;
        let series = Series::list(&record.series_path())?;
        let (end, newest_full) = (
            end_of(backup, &series)?,
            series.fulls.last().map(|full| full.position),
        );
        if end
            .max(newest_full)
            .is_some_and(|end| end.index > record.written_max.min(applied))
        {
            tracing::warn!(
                series = record.series,
                "the backup is newer than this data directory, so a new series begins"
            );
            backup.save(target, |record| record.series = backup.new_series_name())?;
            return Self::connect(backup, target);
        }
        if !series.path.is_dir() {
            fs::create_dir(&series.path)?;
        }
        whole_file::sync_parent(&series.path)?;
        let last_chain = end.max(newest_full).map_or(0, |last| last.chain);
        let is_damaged = target.progress().damaged_chain == Some(last_chain);
        let after = match end.filter(|end| end.chain == last_chain && !is_damaged) {
            Some(end) if !matches!(backup.centre.changes_after(end.index)?, NextChanges::Gap) => end,
            Some(_) | None => Position {
                chain: last_chain + 1,
                index: applied,
            },
        };
        backup.save(target, |record| {
            record.written_max = record.written_max.max(after.index);
        })?;
        let file = SegmentWriter::create(&series.path, after, &backup.key)?;
        target.progress().newest_full = newest_full.unwrap_or_default();
        let writer = Self {
            backup,
            target,
            file,
            connection: backup.stop.child_token(),
        };
        writer.publish_position();
        Ok(writer)
    }

    /// Appends entries as they are applied. Returns `Ok` at shutdown, when another folder is set, or when the backup
    /// must begin a new chain, as after a gap in the log.
    fn follow(mut self) -> Result<()> {
        let (mut written, mut probed_at) = (None::<(_, Instant)>, Instant::now());
        while !self.target.replaced.is_cancelled() {
            let is_last = self.connection.is_cancelled();
            let version = (self.backup.centre.version(), self.target.progress().newest_full);
            if is_last || written.is_none_or(|(before, at)| before != version || at.elapsed() >= WRITE_EVERY)
            {
                written = Some((version, Instant::now()));
                if !self.catch_up()? || is_last {
                    return self.backup.save(self.target, |_| ());
                }
            } else if probed_at.elapsed() >= PROBE_EVERY {
                self.file.probe()?;
                probed_at = Instant::now();
            }
            thread::sleep(TICK);
        }
        Ok(())
    }

    /// Writes all applied entries. Returns `false` at a gap in the log, or if it was cancelled before catching up.
    fn catch_up(&mut self) -> Result<bool> {
        let centre = &self.backup.centre;
        self.file.probe()?;
        loop {
            let began = (centre.now(), Instant::now());
            let is_current = match centre.changes_after(self.file.end.index)? {
                NextChanges::Gap => return Ok(false),
                NextChanges::Nothing => true,
                NextChanges::Batch(batch) => {
                    self.backup.check_allowed(self.target)?;
                    self.backup.save(self.target, |record| {
                        record.written_max = record.written_max.max(batch.last());
                    })?;
                    self.rotate_if_due()?;
                    self.file.append(&batch)?;
                    self.publish_position();
                    batch.is_newest()
                }
            };
            let is_in_touch = centre.hears_majority();
            let mut progress = self.target.progress();
            progress.writer_problem = None;
            if is_current && is_in_touch && progress.newest_full.chain == self.file.end.chain {
                (progress.record.current_at, progress.current_since) = (Some(began.0), began.1);
            }
            if is_current || self.connection.is_cancelled() {
                return Ok(is_current);
            }
        }
    }

    /// Starts a new segment if the current one is full. A new full backup also ends the segment, so that the earlier
    /// changes can be deleted with the earlier full backup.
    fn rotate_if_due(&mut self) -> io::Result<()> {
        let full = self.target.progress().newest_full;
        if self.file.bytes >= SEGMENT_BYTES || (self.file.segment.after < full && full <= self.file.end) {
            self.file = SegmentWriter::create(
                &self.target.record().series_path(),
                self.file.end,
                &self.backup.key,
            )?;
        }
        Ok(())
    }

    fn publish_position(&self) {
        self.backup.centre.hold_log_after(Some(self.file.end.index));
        self.target.progress().connection = Some((self.file.end, self.connection.clone()));
    }
}

impl Drop for Writer<'_> {
    fn drop(&mut self) {
        self.connection.cancel();
        self.target.progress().connection = None;
    }
}

/// Returns the position of the last intact entry in the series, or `None` if it has no segment. Damaged data only
/// yields an earlier position, but an I/O error is returned.
fn end_of(backup: &ContinuousBackup, series: &Series) -> Result<Option<Position>> {
    let Some(last) = series.segments.last() else {
        return Ok(None);
    };
    let mut batches = Vec::new();
    match last.read(&backup.key, &mut batches) {
        Err(error) if error.is::<io::Error>() => Err(error),
        Ok(()) | Err(_) => Ok(Some(batches.last().map_or(last.after, |batch| Position {
            index: batch.last(),
            ..last.after
        }))),
    }
}
