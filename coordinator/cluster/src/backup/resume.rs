//! Decides in which series, and after which entry, the writer goes on when the drive connects.

use std::{fs, io, time::Duration};

use anyhow::{Context, Result, ensure};
use state::{Command, State, SubjectCommand, histories::HistoryCommand};
use store::whole_file;

use super::{
    label::{self, Label},
    segment::Position,
    series::Series,
    target::{ContinuousBackup, Target},
};
use crate::{history, raft::NextChanges};

/// The timeout for catching up with the leader, before this coordinator's data is compared with its backup.
const UP_TO_DATE_WITHIN: Duration = Duration::from_secs(5);

/// Returns the series to write to, which exists and has its label, and the position after which the next segment
/// begins. A new series begins with each history, and whenever another copy of the data directory has written further.
pub(super) fn position(backup: &ContinuousBackup, target: &Target) -> Result<(Series, Position)> {
    let (label, record) = (current_label(backup)?, target.record());
    let applied = *backup.centre.applied().borrow();
    let series = Series::list(&record.series_path())?;
    let (end, is_damaged) = end_of(backup, &series)?;
    let last = end
        .max(series.fulls.last().map(|full| full.position))
        .unwrap_or_default();
    let is_of_history = record.history == label.history.id;
    if !is_of_history || last.index > record.written_max.min(applied) {
        if is_of_history {
            tracing::warn!(
                series = record.series,
                "the backup is newer than this data directory, so a new series begins"
            );
            fork_if_behind(backup, last.index)?;
        }
        backup.save(target, |record| {
            (record.series, record.history) = (backup.new_series_name(), label.history.id);
        })?;
        return position(backup, target);
    }
    if !series.path.is_dir() {
        fs::create_dir(&series.path)?;
    }
    whole_file::sync_parent(&series.path)?;
    label.write(&series.path, &backup.key)?;
    label::mark_running(&series.path)?;
    if let Some(end) = end.filter(|_| is_damaged) {
        target.progress().set_broken(end.chain);
    }
    let is_unusable = {
        let progress = target.progress();
        [progress.damaged_chain, progress.broken_chain].contains(&Some(last.chain))
    };
    let after = match end.filter(|end| end.chain == last.chain && !is_unusable) {
        Some(end) if !matches!(backup.centre.changes_after(end.index)?, NextChanges::Gap) => end,
        Some(_) | None => Position {
            chain: last.chain + 1,
            index: applied,
        },
    };
    Ok((series, after))
}

fn current_label(backup: &ContinuousBackup) -> Result<Label> {
    // Read the file first, because it is deleted only after the state has its history. The error becomes text, so that
    // the alarm does not blame the backup's drive.
    let pending = history::pending(&backup.data).map_err(|error| anyhow::anyhow!("history.json: {error}"))?;
    backup.centre.read(|state| {
        let cluster = state.cluster().context("the main server is not set up yet")?;
        Ok(Label::new(cluster, pending.unwrap_or_else(|| state.history())))
    })
}

/// Begins a new history if the whole centre lacks entries up to `written` that its backup has, as after all data
/// directories were put back from copies. The new history does not replace the old one, so a restore asks which to take.
fn fork_if_behind(backup: &ContinuousBackup, written: u64) -> Result<()> {
    let centre = &backup.centre;
    ensure!(
        backup.runtime.block_on(centre.read_barrier(UP_TO_DATE_WITHIN)),
        "it is newer than this machine's data, and waits until this machine reaches the others; start them"
    );
    let (old, mut new) = (centre.read(State::history), history::draw(centre.now()));
    new.inherit(&old);
    let fork = Command::Subject(SubjectCommand::Histories(HistoryCommand::Fork(old.id, new)));
    if *centre.applied().borrow() < written
        && let Some(fork) = fork.at_level(centre.read(State::level))
    {
        backup.runtime.block_on(centre.propose("coordinator", fork))?;
    }
    Ok(())
}

/// Returns the position of the last intact entry in the series, or `None` if it has no segment, and whether its last
/// segment is damaged after that entry. Only an I/O error is returned as an error.
fn end_of(backup: &ContinuousBackup, series: &Series) -> Result<(Option<Position>, bool)> {
    let Some(last) = series.segments.last() else {
        return Ok((None, false));
    };
    let mut batches = Vec::new();
    let is_damaged = match last.read(&backup.key, &mut batches) {
        Err(error) if error.is::<io::Error>() => return Err(error),
        read => read.is_err(),
    };
    let index = batches
        .last()
        .map_or(last.after.index, crate::raft::Changes::last);
    Ok((Some(Position { index, ..last.after }), is_damaged))
}
