//! Decides in which series, and after which entry, the writer goes on when the drive connects.

use std::{fs, io, path::Path, time::Duration};

use anyhow::{Context, Result, ensure};
use state::{
    Command, State, SubjectCommand,
    histories::{self, HistoryCommand},
};
use store::whole_file;

use super::{
    choice,
    label::{self, Label},
    segment::Position,
    series::{ROOT, Series},
    target::{ContinuousBackup, Target, new_series_name},
};
use crate::{history, raft::NextChanges};

/// The timeout for catching up with the leader, before this coordinator's data is compared with its backup.
pub(super) const UP_TO_DATE_WITHIN: Duration = Duration::from_secs(5);

/// Returns the series to write to, which exists and has its label if there is one, and the position after which the next segment
/// begins. A new series begins with each history, and whenever another copy of the data directory has written further.
pub(super) fn position(backup: &ContinuousBackup, target: &Target) -> Result<(Series, Position)> {
    let (label, record) = (current_label(backup)?, target.record());
    let applied = *backup.centre.applied().borrow();
    let series = Series::list(&record.series_path())?;
    let (end, is_damaged) = end_of(backup, &series)?;
    let last = end
        .max(series.fulls.last().map(|full| full.position))
        .unwrap_or_default();
    let history = label.as_ref().map_or_default(|label| label.history.id);
    if record.history != history || last.index > record.written_max.min(applied) {
        tracing::warn!(
            series = record.series,
            "the backup is of another history, or newer than this data directory, so a new series begins"
        );
        backup.save(target, |record| {
            (record.series, record.history) = (new_series_name(&backup.centre), history);
        })?;
        return position(backup, target);
    }
    if let Some(label) = label.as_ref().filter(|_| end.is_none())
        && fork_if_behind(backup, &record.folder, label)?
    {
        return position(backup, target);
    }
    if !series.path.is_dir() {
        fs::create_dir(&series.path)?;
    }
    whole_file::sync_parent(&series.path)?;
    if let Some(label) = &label {
        label.write(&series.path, &backup.key)?;
    }
    label::mark_running(&series.path)?;
    warn_if_replaced(backup, &record.folder, label.as_ref());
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

/// Returns `None` while the cluster's level has no histories, unless a restore has begun one. A series then goes by its
/// time, as it did in the version whose level the cluster still has.
pub(super) fn current_label(backup: &ContinuousBackup) -> Result<Option<Label>> {
    // Read the file first, because it is deleted only after the state has its history. The error becomes text, so that
    // the alarm does not blame the backup's drive.
    let pending = history::pending(&backup.data).map_err(|error| anyhow::anyhow!("history.json: {error}"))?;
    backup.centre.read(|state| {
        let cluster = state.cluster().context("the main server is not set up yet")?;
        let recorded = || (state.level() >= histories::HISTORIES_LEVEL).then(|| state.history());
        Ok(pending
            .or_else(recorded)
            .map(|history| Label::new(cluster, history)))
    })
}

/// Raises an alarm if `folder` has the series of a centre that a restore has put in this one's place. The backup goes on,
/// because that restore may have been a mistake.
fn warn_if_replaced(backup: &ContinuousBackup, folder: &Path, own: Option<&Label>) {
    let Some(own) = own else { return };
    let replaces_own = |series: &Series| {
        Label::read(&series.path, &backup.key)
            .ok()
            .flatten()
            .is_some_and(|other| {
                other.installation == own.installation && other.history.replaces.contains_key(&own.history.id)
            })
    };
    if let Some(series) = Series::all_in(&folder.join(ROOT))
        .unwrap_or_default()
        .into_iter()
        .find(replaces_own)
    {
        backup.centre.raise_for_a_day(format!(
            "a restore has replaced this main server, as the backup's drive shows; switch this machine off, and use the new one. Only if \
             that restore was a trial or a mistake, delete {}",
            series.path.display()
        ));
    }
}

/// Begins a new history if the whole centre lacks entries that a series of its history in `folder` has, as after all data
/// directories were put back from copies. The new history does not replace the old one, so a restore asks which to take.
/// Returns whether it began one.
fn fork_if_behind(backup: &ContinuousBackup, folder: &Path, label: &Label) -> Result<bool> {
    let (centre, (all, _)) = (&backup.centre, choice::find(&folder.join(ROOT), &backup.key)?);
    let is_own = |own: &Label| (own.installation, own.history.id) == (label.installation, label.history.id);
    let of_history = all
        .iter()
        .filter(|found| found.label.as_ref().is_some_and(is_own));
    let written = of_history.map(|found| found.index).max().unwrap_or_default();
    let is_behind = || *centre.applied().borrow() < written;
    ensure!(
        !is_behind() || backup.runtime.block_on(centre.read_barrier(UP_TO_DATE_WITHIN)),
        "it is newer than this machine's data, and waits until this machine reaches the others; start them"
    );
    if !is_behind() || centre.read(State::history_id) != label.history.id {
        return Ok(false);
    }
    let mut new = history::draw(centre.now());
    new.inherit(&label.history);
    let fork = SubjectCommand::Histories(HistoryCommand::Fork(label.history.id, new));
    backup
        .runtime
        .block_on(centre.propose("coordinator", Command::Subject(fork)))?;
    Ok(backup.runtime.block_on(centre.read_barrier(UP_TO_DATE_WITHIN)))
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
