//! Restores a backup file, or the newest state in a continuous backup's folder. It changes nothing on the drive.

use std::{
    fs::File,
    io::{self, BufReader},
    os::unix::fs::FileTypeExt,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, anyhow};
use protocol::{history::History, time::Instant};

use super::{
    choice::{self, Branch, Found},
    label,
    series::{ROOT, Series},
};
use crate::{
    evidence_files::EvidenceFiles,
    keys::{backup_file, cluster_key::ClusterKey},
    raft::{self, RaftSettings, Restored},
};

/// What a restore has brought back.
#[derive(Debug)]
pub struct Restoration {
    /// The restored state. Its warnings say why the backup is not whole.
    pub state: Restored,
    /// English sentences on why a later state may exist elsewhere, although the backup is whole.
    pub cautions: Vec<String>,
    /// The histories that the restored centre replaces, each with the highest index that it is known to have reached.
    pub replaced: Vec<(History, u64)>,
}

/// The error for a folder with several histories that each went on. A person must choose one.
#[derive(Debug, thiserror::Error)]
#[error("it has the backups of {} main servers that each went on alone", .0.len())]
pub struct Forked(pub Vec<Fork>);

/// One of the histories of a [`Forked`] folder.
#[derive(Debug)]
pub struct Fork {
    /// The series that restores it.
    pub folder: PathBuf,
    /// When a restore began it. `None` for an installation's first history.
    pub began: Option<Instant>,
    /// Whether a restore has replaced it with one of the others.
    pub is_replaced: bool,
    pub state: Restored,
}

struct Restoring<'a> {
    key: &'a ClusterKey,
    data: &'a Path,
    /// Why full backups could not be restored, in the order in which they were tried.
    failures: Vec<anyhow::Error>,
    /// The damage that was found in changes.
    damage: Vec<String>,
}

/// Restores a backup into a data directory that has no state yet. Blocks.
///
/// `source` is a backup file, a continuous backup's folder, or one coordinator's subfolder (a series) in it. If it is
/// the folder of a single full backup, that older state is restored without the changes after it. If the newest state
/// is damaged, the next newest is restored, with a warning. Fails with [`Forked`] if no state is the newest.
pub fn restore(source: &Path, key: &ClusterKey, data: &Path) -> Result<Restoration> {
    anyhow::ensure!(
        !source.metadata()?.file_type().is_block_device(),
        "it is a device; open the drive in the file manager, and name its folder"
    );
    if !source.is_dir() {
        let pieces = backup_file::opened(key, BufReader::new(File::open(source)?))?;
        let state = raft::take_back(data, &RaftSettings::default(), pieces)?;
        return Ok(Restoration {
            replaced: vec![(state.history.clone(), state.index)],
            cautions: Vec::new(),
            state,
        });
    }
    let (named, others) = choice::find(&source.canonicalize()?, key)?;
    // If nothing opens, the attempt's error says that the key is wrong.
    let (own, foreign): (Vec<_>, Vec<_>) = named
        .iter()
        .partition(|found| found.opens || !named.iter().any(|any| any.opens));
    let mut restoring = Restoring {
        key,
        data,
        failures: Vec::new(),
        damage: Vec::new(),
    };
    let (branch, taken, mut state) = restoring.newest(own.clone())?;
    state
        .warnings
        .extend(restoring.warnings(&own, &branch, taken, &state));
    if let Err(error) = copy_evidence(&taken.series, data) {
        state
            .warnings
            .push(format!("some evidence of objections is not restored: {error}"));
    }
    let others: Vec<_> = others.iter().filter(|found| found.opens).collect();
    let mut replaced: Vec<_> = own
        .iter()
        .chain(&others)
        .map(|found| (found.history(), found.index))
        .collect();
    // The label may have a history that the state has not recorded yet, and is right then.
    let history = taken
        .label
        .as_ref()
        .map_or(&state.history, |label| &label.history);
    replaced.push((history.clone(), state.index));
    Ok(Restoration {
        cautions: cautions(&branch, taken, &state, &others, &foreign),
        replaced,
        state,
    })
}

impl Restoring<'_> {
    /// Restores the only history that no other covers. One that cannot be restored at all gives way to those that it
    /// covers.
    fn newest<'a>(&mut self, mut left: Vec<&'a Found>) -> Result<(Branch<'a>, &'a Found, Restored)> {
        loop {
            let (heads, mut restored) = (choice::heads(&left), Vec::new());
            let count = heads.len();
            for branch in heads {
                raft::discard_state(self.data).context("a trial restore cannot be deleted")?;
                match self.furthest(&branch)? {
                    Some((taken, state)) => restored.push((branch, taken, state)),
                    None => left.retain(|found| !branch.0.iter().any(|bad| std::ptr::eq(*bad, *found))),
                }
            }
            if restored.len() < count {
                continue;
            }
            if count > 1 {
                raft::discard_state(self.data).context("a trial restore cannot be deleted")?;
                let replaced: Vec<_> = restored
                    .iter()
                    .flat_map(|(_, taken, _)| taken.history().replaces.into_keys())
                    .collect();
                let forks = restored.into_iter().map(|(_, taken, mut state)| {
                    let own = taken.series.path.display().to_string();
                    state
                        .warnings
                        .extend(self.damage.iter().filter(|text| text.contains(&own)).cloned());
                    Fork {
                        folder: taken.series.path.clone(),
                        is_replaced: replaced.contains(&taken.history().id),
                        began: Some(taken.history())
                            .filter(|history| *history != History::default())
                            .map(|history| history.began),
                        state,
                    }
                });
                return Err(Forked(forks.collect()).into());
            }
            return restored.pop().ok_or_else(|| {
                std::mem::take(&mut self.failures).into_iter().next().unwrap_or_else(|| {
                    anyhow!("it holds no complete backup; name a backup's file, or the folder that has `{ROOT}` in it")
                })
            });
        }
    }

    /// Restores the state of one history that reaches furthest. Returns `None` if all its full backups fail.
    fn furthest<'a>(&mut self, branch: &Branch<'a>) -> Result<Option<(&'a Found, Restored)>> {
        let mut starts = branch.starts();
        while let Some(start) = choice::take_best(&mut starts, self.key, &mut self.damage) {
            let mut changes = start.found.series.changes_after(start.full, self.key);
            let restored = start.full.pieces(self.key).and_then(|pieces| {
                raft::take_back_with_changes(self.data, &RaftSettings::default(), pieces, &mut changes)
            });
            match restored {
                Ok(state) => {
                    self.damage
                        .extend(changes.damage.filter(|text| !self.damage.contains(text)));
                    return Ok(Some((start.found, state)));
                }
                Err(error) => self
                    .failures
                    .push(error.context(start.full.path.display().to_string())),
            }
            raft::discard_state(self.data).context("a failed restore cannot be deleted")?;
        }
        Ok(None)
    }

    /// Describes all damage that was found, and each series with changes that `state` lacks.
    fn warnings(&self, own: &[&Found], branch: &Branch<'_>, taken: &Found, state: &Restored) -> Vec<String> {
        let is_later = |found: &Found| match found.has_history_of(taken) {
            _ if std::ptr::eq(found, taken) => found.index > state.index,
            true if branch.goes_by_time() || found.label.is_none() || taken.label.is_none() => {
                found.at > taken.at
            }
            true => found.index > state.index,
            false => !taken.covers(found),
        };
        let failures = self
            .failures
            .iter()
            .map(|error| format!("{error:#}. Another full backup was used"));
        let damage = self
            .damage
            .iter()
            .map(|text| format!("{text}. Nothing after that place is restored from there"));
        let mut warnings: Vec<_> = failures.chain(damage).collect();
        for found in own {
            let path = found.series.path.display().to_string();
            if is_later(found) && !self.damage.iter().any(|text| text.contains(&path)) {
                warnings.push(format!(
                    "{path} has later changes, but lacks the full backup that they follow"
                ));
            }
            if let Some(error) = &found.label_damage {
                warnings.push(format!(
                    "{path}/history: {error}. It is not known which restore this folder followed"
                ));
            }
        }
        warnings
    }
}

/// Says why a later state may exist. `others` are the series beside the one that the user named, and `foreign` those
/// that do not open with the key.
fn cautions(
    branch: &Branch<'_>,
    taken: &Found,
    state: &Restored,
    others: &[&Found],
    foreign: &[&Found],
) -> Vec<String> {
    let mut cautions = Vec::new();
    if branch.goes_by_time() {
        cautions.push(format!(
            "some of these backups are from before the upgrade to 0.8.0 was finished, so the one with the latest time was taken: {}. If a lost machine was switched on \
             again since, name another folder beside that one",
            taken.series.path.display()
        ));
    }
    if label::is_stopped(&taken.series.path)
        && state.index >= taken.index
        && !taken.series.segments.is_empty()
    {
        cautions.push("this backup was stopped then, and the main server went on without it. Look for a later one elsewhere".to_owned());
    }
    let is_left = |found: &Found| {
        if found.has_history_of(taken) {
            found.index > state.index
        } else {
            !taken.covers(found)
        }
    };
    for found in others.iter().filter(|found| is_left(found)) {
        cautions.push(format!(
            "{} has changes that this state lacks. If candidates sat there, read the old disk before you close their exam",
            found.series.path.display()
        ));
    }
    for found in foreign {
        cautions.push(format!(
            "{} was passed over, because it is damaged or another main server's",
            found.series.path.display()
        ));
    }
    cautions
}

/// Copies the series' evidence files into `data`. It continues after a file fails, and returns the first such error.
fn copy_evidence(series: &Series, data: &Path) -> io::Result<()> {
    let (from, to, mut outcome) = (
        EvidenceFiles::within(&series.path),
        EvidenceFiles::within(data),
        Ok(()),
    );
    for exam in from.exams()? {
        for id in from.list(exam)? {
            outcome = outcome.and(from.read(&id).and_then(|sealed| to.write(&id, &sealed)));
        }
    }
    outcome
}
