//! The thread that repairs damaged archive files from the backup's drive. Backups have no index, so it reads each from
//! its beginning, and remembers which it has read in vain. It only reads the drive, so a full or read-only one will do.

#[cfg(test)]
mod tests;

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::ControlFlow,
    path::PathBuf,
    thread,
    time::Duration,
};

use anyhow::Result;
use daemon::CancellationToken;
use tokio::time::Instant;

use super::{
    source::{self, Kind, Source},
    target::{ContinuousBackup, Target},
    writer::TICK,
};
use crate::raft::{ArchiveRepair, FileKey};

/// The pause between two looks at the drive. After a failure, it is ten times the search's duration if that is longer.
const PAUSE: Duration = Duration::from_secs(2);
/// A segment that has grown is read again only after this long without a change, because a coordinator may be writing it.
const SEGMENT_SETTLES_IN: Duration = Duration::from_mins(1);

/// What is known about one configured folder.
pub(super) struct Search<'a> {
    backup: &'a ContinuousBackup,
    target: &'a Target,
    /// The writer's connection at the last look.
    connection: Option<CancellationToken>,
    /// The archive files for which the sources in `searched` were read.
    wanted: BTreeSet<FileKey>,
    searched: BTreeMap<PathBuf, Searched>,
}

struct Searched {
    bytes: u64,
    /// When the source's length last changed, if it has since it was read.
    changed_at: Option<Instant>,
    /// Whether it has some frames of a wanted file. It is read again if another source with some appears.
    has_wanted: bool,
    /// Whether a part could not be read. It is read again when the drive reconnects.
    has_failed: bool,
}

pub(super) fn run(backup: &ContinuousBackup) {
    while !backup.stop.is_cancelled() {
        thread::sleep(TICK);
        let target = backup.target();
        let mut search = Search::new(backup, &target);
        while !search.is_stopped() {
            let began = Instant::now();
            let pause = match search.look() {
                Ok(_) => PAUSE,
                Err(error) => {
                    tracing::error!(%error, "a repaired archive file cannot be written; check this machine's own disk");
                    PAUSE.max(began.elapsed() * 10)
                }
            };
            let next = Instant::now() + pause;
            while Instant::now() < next && !search.is_stopped() {
                thread::sleep(TICK);
            }
        }
    }
}

impl<'a> Search<'a> {
    pub(super) fn new(backup: &'a ContinuousBackup, target: &'a Target) -> Self {
        Self {
            backup,
            target,
            connection: None,
            wanted: BTreeSet::new(),
            searched: BTreeMap::new(),
        }
    }

    /// Searches the sources that are new, or all if another archive file is damaged. Returns how many it has read.
    pub(super) fn look(&mut self) -> Result<usize> {
        let mut repair = self.backup.centre.archive_repair();
        if !repair.wanted().is_subset(&std::mem::take(&mut self.wanted)) {
            self.searched.clear();
        }
        let count = if repair.is_done() {
            Ok(0)
        } else {
            self.search(&mut repair)
        };
        self.target.progress().searched_in_vain = repair.wanted();
        if count.is_ok() {
            self.wanted = repair.wanted();
        }
        count
    }

    fn search(&mut self, repair: &mut ArchiveRepair) -> Result<usize> {
        let record = self.target.record();
        let sources = source::all_in(&record.folder, &record.series_path());
        self.forget_changed(&sources);
        let new: Vec<_> = sources
            .iter()
            .filter(|source| !self.searched.contains_key(&source.path))
            .collect();
        let mut count = self.read_all(&new, repair)?;
        let mut is_promising = new.iter().any(|source| self.has_wanted(source));
        // A file's frames may be spread over new and known sources, and one pass buffers only some of the files.
        while is_promising {
            let useful: Vec<_> = sources.iter().filter(|source| self.has_wanted(source)).collect();
            let before = repair.wanted().len();
            count += self.read_all(&useful, repair)?;
            is_promising = repair.wanted().len() < before;
        }
        if count > 0 && !repair.is_done() {
            tracing::warn!(
                sources = count,
                "the backups that were searched lack some of the archive's damaged files"
            );
        }
        Ok(count)
    }

    /// Forgets the sources that are gone or have changed, and after a reconnection those that could not be read.
    fn forget_changed(&mut self, sources: &[Source]) {
        let current = self.target.progress().connection.clone().map(|(_, token)| token);
        let has_reconnected = current.is_some()
            && self
                .connection
                .as_ref()
                .is_none_or(CancellationToken::is_cancelled);
        self.connection = current;
        let mut known = std::mem::take(&mut self.searched);
        for source in sources {
            let Some(mut searched) = known.remove(&source.path) else {
                continue;
            };
            let settles_in = if source.kind == Kind::Changes {
                SEGMENT_SETTLES_IN
            } else {
                Duration::ZERO
            };
            if searched.bytes != source.bytes {
                (searched.bytes, searched.changed_at) = (source.bytes, Some(Instant::now()));
            } else if searched.changed_at.is_some_and(|at| at.elapsed() >= settles_in) {
                continue;
            }
            if !(has_reconnected && searched.has_failed) {
                self.searched.insert(source.path.clone(), searched);
            }
        }
    }

    /// Reads `sources` until nothing is left to repair, and returns how many it has read. It fails only if a repaired
    /// file cannot be written.
    fn read_all(&mut self, sources: &[&Source], repair: &mut ArchiveRepair) -> Result<usize> {
        for (count, source) in sources.iter().enumerate() {
            if repair.is_done() || self.is_stopped() {
                return Ok(count);
            }
            let (mut has_wanted, mut written) = (false, Ok(()));
            let read = source.read(&self.backup.key, |bytes| {
                written = repair.offer(bytes).map(|is_wanted| has_wanted |= is_wanted);
                if written.is_err() || repair.is_done() || self.is_stopped() {
                    ControlFlow::Break(())
                } else {
                    ControlFlow::Continue(())
                }
            });
            written?;
            if let Err(error) = &read {
                tracing::warn!(path = %source.path.display(), %error, "a backup cannot be searched whole");
            }
            let searched = Searched {
                bytes: source.bytes,
                changed_at: None,
                has_wanted,
                has_failed: read.is_err(),
            };
            self.searched.insert(source.path.clone(), searched);
        }
        Ok(sources.len())
    }

    fn has_wanted(&self, source: &Source) -> bool {
        self.searched
            .get(&source.path)
            .is_some_and(|searched| searched.has_wanted)
    }

    fn is_stopped(&self) -> bool {
        self.backup.stop.is_cancelled() || self.target.replaced.is_cancelled()
    }
}
