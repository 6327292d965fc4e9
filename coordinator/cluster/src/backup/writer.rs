//! The thread that appends applied Raft entries to the backup. After any failure it reads the drive to find where to
//! resume.

use std::{fs, io, thread, time::Duration};

use anyhow::Result;
use daemon::CancellationToken;
use protocol::history::HistoryId;
use state::{State, histories::HISTORIES_LEVEL};
use tokio::time::Instant;
use upkeep::drives;

use super::{
    drive, label, own_disk, resume,
    segment::{SEGMENT_BYTES, SegmentWriter},
    series::ROOT,
    target::{ContinuousBackup, Target},
};
use crate::{keys::authority, raft::NextChanges};

/// The polling interval of the backup's threads. Changes made by staff are written at the next tick.
pub(super) const TICK: Duration = Duration::from_millis(200);
/// Answers are batched for this long, to reduce wear on a USB drive's flash memory.
const WRITE_EVERY: Duration = Duration::from_secs(5);
/// How often the writer checks that the drive is still there.
const PROBE_EVERY: Duration = Duration::from_secs(1);

struct Writer<'a> {
    backup: &'a ContinuousBackup,
    target: &'a Target,
    file: SegmentWriter,
    /// What [`recorded_history`] returned when the drive connected. A change needs a new label.
    history: Option<HistoryId>,
    connection: CancellationToken,
}

pub(super) fn run(backup: &ContinuousBackup) {
    while !backup.stop.is_cancelled() {
        let target = backup.target();
        if let Err(error) = Writer::connect(backup, &target).and_then(Writer::follow) {
            let mut progress = target.progress();
            (progress.writer_problem, progress.needs_room) =
                (Some(target.problem(&error)), drive::is_full(&error));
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
        let folder = target.record().folder;
        if target.is_on_own_disk {
            own_disk::prepare(&folder)?;
        } else {
            fs::metadata(folder.join(ROOT))?;
            drives::check_separate(&folder, &backup.data)?;
        }
        let history = backup.centre.read(recorded_history);
        let (series, after) = resume::position(backup, target)?;
        if target.is_on_own_disk {
            backup.warn_of_lost_changes()?;
        }
        backup.save(target, |record| {
            record.written_max = record.written_max.max(after.index);
        })?;
        let file = SegmentWriter::create(&series.path, after, &backup.key)?;
        let mut progress = target.progress();
        progress.newest_full = series.fulls.last().map_or_default(|full| full.position);
        progress.is_read_through = false;
        drop(progress);
        let writer = Self {
            backup,
            target,
            file,
            history,
            connection: backup.stop.child_token(),
        };
        writer.publish_position();
        Ok(writer)
    }

    /// Appends entries as they are applied. Returns `Ok` at shutdown, when another folder is set, or when the backup
    /// must begin a new chain or series, as after a gap in the log.
    fn follow(mut self) -> Result<()> {
        let (mut written, mut probed_at) = (None::<(_, Instant)>, Instant::now());
        while !self.target.replaced.is_cancelled() {
            let is_last = self.connection.is_cancelled();
            let version = {
                let (staff_changes, progress) = (self.backup.centre.version(), self.target.progress());
                (staff_changes, progress.newest_full, progress.is_read_through)
            };
            if is_last || written.is_none_or(|(before, at)| before != version || at.elapsed() >= WRITE_EVERY)
            {
                written = Some((version, Instant::now()));
                if !self.catch_up()? || is_last {
                    return self.backup.save(self.target, |_| ());
                }
            } else if probed_at.elapsed() >= PROBE_EVERY {
                self.file.probe()?;
                self.backup.check_room(self.target)?;
                probed_at = Instant::now();
            }
            thread::sleep(TICK);
        }
        Ok(())
    }

    /// Writes all applied entries. Returns `false` at a gap in the log, when a new history begins, or if it was cancelled before catching up.
    fn catch_up(&mut self) -> Result<bool> {
        let centre = &self.backup.centre;
        self.file.probe()?;
        loop {
            let began = (centre.now(), Instant::now());
            let is_current = match centre.changes_after(self.file.end.index)? {
                NextChanges::Gap => return Ok(false),
                NextChanges::Nothing => true,
                NextChanges::Batch(_) if centre.read(recorded_history) != self.history => return Ok(false),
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
            let is_restorable = progress.newest_full.chain == self.file.end.chain && progress.is_read_through;
            if is_current && is_in_touch && is_restorable {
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
        if self.target.replaced.is_cancelled()
            && let Err(error) = label::mark_stopped(&self.target.record().series_path())
        {
            tracing::warn!(%error, "the former backup cannot be marked as stopped");
        }
        self.target.progress().connection = None;
    }
}

/// Returns the id of the state's history, or `None` while the cluster's level has no histories.
fn recorded_history(state: &State) -> Option<HistoryId> {
    (state.level() >= HISTORIES_LEVEL).then(|| state.history_id())
}
