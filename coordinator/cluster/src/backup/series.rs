//! A series is the folder that one coordinator writes to, with its full backups and segments. Nobody else changes it.

use std::{
    fs, io,
    path::{Path, PathBuf},
};

use super::{
    full::{Full, UNFINISHED},
    segment::Segment,
};
use crate::{keys::cluster_key::ClusterKey, listing::names_in, raft::Changes};

/// The name of the folder that contains every coordinator's backup. It is created only when a backup folder is
/// configured, so it is missing at an empty mount point.
pub const ROOT: &str = "pariksha-backup";

/// The full backups and segments of a series, each sorted oldest first.
#[derive(Debug)]
pub(super) struct Series {
    pub(super) path: PathBuf,
    pub(super) fulls: Vec<Full>,
    pub(super) segments: Vec<Segment>,
}

/// Reads the changes after a full backup, up to the first gap.
pub(super) struct ChangeReader<'a> {
    key: &'a ClusterKey,
    segments: &'a [Segment],
    batches: std::vec::IntoIter<Changes>,
    /// The index of the last entry that was read.
    pub(super) reached: u64,
    /// After the iterator has ended: why later changes are unusable, if they are.
    pub(super) damage: Option<String>,
}

impl Series {
    pub(super) fn list(path: &Path) -> io::Result<Self> {
        let names = names_in(path)?;
        let paths = || names.iter().map(|name| path.join(name));
        let mut series = Self {
            path: path.into(),
            fulls: paths().filter_map(Full::parse).collect(),
            segments: paths().filter_map(Segment::parse).collect(),
        };
        series.fulls.sort();
        series.segments.sort();
        Ok(series)
    }

    /// Lists the series in `root`, which is a [`ROOT`] folder, sorted by name.
    pub(super) fn all_in(root: &Path) -> io::Result<Vec<Self>> {
        let mut names = names_in(root)?;
        names.sort();
        let paths = names
            .iter()
            .filter(|name| name.contains("_machine-"))
            .map(|name| root.join(name));
        paths
            .filter(|path| path.is_dir())
            .map(|path| Self::list(&path))
            .collect()
    }

    pub(super) fn newest_full(&self, chain: u32) -> Option<&Full> {
        self.fulls.iter().rfind(|full| full.position.chain == chain)
    }

    /// Returns the segments that may contain entries after `full`.
    pub(super) fn segments_after(&self, full: &Full) -> &[Segment] {
        let mut chains = self
            .segments
            .chunk_by(|one, next| one.after.chain == next.after.chain);
        let chain = chains
            .find(|chain| chain[0].after.chain == full.position.chain)
            .unwrap_or_default();
        &chain[chain
            .partition_point(|segment| segment.after <= full.position)
            .saturating_sub(1)..]
    }

    /// Returns the total size of the segments after `full`, excluding the segment that was being written when `full`
    /// was made.
    pub(super) fn bytes_after(&self, full: &Full) -> io::Result<u64> {
        let later = self
            .segments
            .iter()
            .filter(|segment| segment.after >= full.position);
        later.map(|segment| Ok(fs::metadata(&segment.path)?.len())).sum()
    }

    pub(super) fn changes_after<'a>(&'a self, full: &Full, key: &'a ClusterKey) -> ChangeReader<'a> {
        ChangeReader {
            key,
            segments: self.segments_after(full),
            batches: Vec::new().into_iter(),
            reached: full.position.index,
            damage: None,
        }
    }

    pub(super) fn remove_unfinished(&self) -> io::Result<()> {
        match fs::remove_dir_all(self.path.join(UNFINISHED)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            removed => removed,
        }
    }
}

impl ChangeReader<'_> {
    /// Reads all remaining changes. Returns the index that a restore would reach, and why it would stop there if later
    /// changes are unusable.
    pub(super) fn read_through(mut self) -> (u64, Option<String>) {
        self.by_ref().for_each(drop);
        (self.reached, self.damage)
    }
}

impl Iterator for ChangeReader<'_> {
    type Item = Changes;

    fn next(&mut self) -> Option<Changes> {
        loop {
            if let Some(batch) = self.batches.next() {
                self.reached = self.reached.max(batch.last());
                return Some(batch);
            }
            let segment = self.segments.split_off_first()?;
            let name = segment.path.display();
            if segment.after.index > self.reached {
                self.damage
                    .get_or_insert_with(|| format!("some changes before {name} are missing or damaged"));
                self.segments = &[];
                return None;
            }
            let mut batches = Vec::new();
            self.damage = segment
                .read(self.key, &mut batches)
                .err()
                .map(|error| format!("{name}: {error:#}"));
            self.batches = batches.into_iter();
        }
    }
}
