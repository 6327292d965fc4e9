//! Restores a backup file, or the newest state in a continuous backup's folder. It changes nothing on the drive.

use std::{
    fs::File,
    io::{self, BufReader},
    os::unix::fs::FileTypeExt,
    path::Path,
};

use anyhow::{Context, Result, anyhow};
use protocol::time::Instant;

use super::{
    full::Full,
    series::{ROOT, Series},
};
use crate::{
    evidence_files::EvidenceFiles,
    keys::{backup_file, cluster_key::ClusterKey},
    listing::names_in,
    raft::{self, RaftSettings, Restored},
};

/// Restores a backup into a data directory that has no state yet. Blocks.
///
/// `source` is a backup file, a continuous backup's folder, or one coordinator's subfolder (a series) in it. If it is
/// the folder of a single full backup, that older state is restored without the changes after it. If the newest state
/// is damaged, the next newest is restored, with a warning.
pub fn restore(source: &Path, key: &ClusterKey, data: &Path) -> Result<Restored> {
    let settings = RaftSettings::default();
    anyhow::ensure!(
        !source.metadata()?.file_type().is_block_device(),
        "it is a device; open the drive in the file manager, and name its folder"
    );
    if !source.is_dir() {
        return raft::take_back(
            data,
            &settings,
            backup_file::opened(key, BufReader::new(File::open(source)?))?,
        );
    }
    let all = find_series(&source.canonicalize()?)?;
    let mut failures = Vec::new();
    for (_, series, full) in newest_first(&all, key) {
        let mut changes = series.changes_after(full, key);
        match full
            .pieces(key)
            .and_then(|pieces| raft::take_back_with_changes(data, &settings, pieces, &mut changes))
        {
            Ok(mut restored) => {
                let warnings = &mut restored.warnings;
                let is_later = |other: &&Series| {
                    other.fulls.is_empty()
                        && last_change(&other.segments, key).is_some_and(|(at, _)| at > restored.made)
                };
                warnings.extend(all.iter().filter(is_later).map(|other| {
                    format!(
                        "{} has later changes, but lacks the full backup that they follow",
                        other.path.display()
                    )
                }));
                warnings.extend(
                    failures
                        .iter()
                        .map(|error| format!("{error:#}. Another full backup was used")),
                );
                warnings.extend(
                    changes
                        .damage
                        .map(|damage| format!("{damage}. Nothing after that place is restored")),
                );
                warnings.extend(
                    copy_evidence(series, data)
                        .err()
                        .map(|error| format!("some evidence of objections is not restored: {error}")),
                );
                return Ok(restored);
            }
            Err(error) => failures.push(
                error.context(
                    full.path
                        .strip_prefix(source)
                        .unwrap_or(&full.path)
                        .display()
                        .to_string(),
                ),
            ),
        }
        raft::discard_state(data).context("a failed restore cannot be deleted")?;
    }
    Err(failures.into_iter().next().unwrap_or_else(|| {
        anyhow!("it holds no complete backup; name a backup's file, or the folder that has `{ROOT}` in it")
    }))
}

fn find_series(source: &Path) -> io::Result<Vec<Series>> {
    if let Some(full) = Full::parse(source.into()) {
        return Ok(vec![Series {
            path: source.with_file_name(""),
            fulls: vec![full],
            segments: Vec::new(),
        }]);
    }
    let root = Some(source.join(ROOT))
        .filter(|root| root.is_dir())
        .unwrap_or_else(|| source.into());
    let inner = names_in(&root)?
        .into_iter()
        .filter(|name| name.contains("_machine-"))
        .map(|name| root.join(name));
    inner
        .filter(|path| path.is_dir())
        .chain([root.clone()])
        .map(|path| Series::list(&path))
        .collect()
}

/// Sorts the full backups, newest first, by the time and Raft index that each reaches once its later changes are
/// applied. Within a series, a later backup always comes first, even if the clock was set back.
fn newest_first<'a>(all: &'a [Series], key: &ClusterKey) -> Vec<((Instant, u64), &'a Series, &'a Full)> {
    let mut states = Vec::new();
    for series in all {
        let mut reach = (Instant::default(), 0);
        for full in &series.fulls {
            let last = last_change(series.segments_after(full), key);
            reach = reach
                .max((full.made, full.position.index))
                .max(last.unwrap_or_default());
            states.push((reach, series, full));
        }
    }
    states.sort_by_key(|(reach, ..)| *reach);
    states.reverse();
    states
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

fn last_change(segments: &[super::segment::Segment], key: &ClusterKey) -> Option<(Instant, u64)> {
    segments.iter().rev().find_map(|segment| {
        let mut batches = Vec::new();
        // The restore itself reports any damage.
        let _ = segment.read(key, &mut batches);
        batches.pop().map(|batch| (batch.at, batch.last()))
    })
}
