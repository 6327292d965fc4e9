//! Notices that files which a restore needs are missing or damaged. The changes are read through when the drive
//! connects, and again whenever a file that was read has gone or shrunk. The full backup is only measured, because it
//! may have gigabytes; its content is left to the weekly check.

use std::{collections::BTreeMap, fs, io, path::PathBuf};

use daemon::CancellationToken;

use super::{full::Full, series::Series};
use crate::keys::cluster_key::ClusterKey;

/// The lengths that the needed segments had when they were last listed. `None` until they have been read through.
#[derive(Default)]
pub(super) struct GapWatch(Option<(PathBuf, BTreeMap<PathBuf, u64>)>);

impl GapWatch {
    /// Returns why `full` and its changes do not reach the index `written`, or `None` if they do. Blocks.
    pub(super) fn find(
        &mut self,
        (series, full): (&Series, &Full),
        written: u64,
        key: &ClusterKey,
        stop: &CancellationToken,
    ) -> io::Result<Option<String>> {
        if !full.has_all_parts()? {
            return Ok(Some(format!("{} lacks a part", full.path.display())));
        }
        let lengths = series
            .segments_after(full)
            .iter()
            .map(|segment| Ok((segment.path.clone(), fs::metadata(&segment.path)?.len())));
        let lengths: BTreeMap<_, _> = lengths.collect::<io::Result<_>>()?;
        let is_unchanged = self.0.as_ref().is_some_and(|(of_full, before)| {
            *of_full == full.path
                && before
                    .iter()
                    .all(|(path, length)| lengths.get(path) >= Some(length))
        });
        if !is_unchanged {
            let mut changes = series.changes_after(full, key);
            changes
                .by_ref()
                .take_while(|_| !stop.is_cancelled())
                .for_each(drop);
            if changes.reached < written {
                return Ok(Some(
                    changes
                        .damage
                        .unwrap_or_else(|| "its newest changes are missing".into()),
                ));
            }
        }
        self.0 = Some((full.path.clone(), lengths));
        Ok(None)
    }
}
