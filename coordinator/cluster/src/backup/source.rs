//! Lists and reads everything on a drive that may have frames, whichever machine, history or version wrote it.

use std::{
    fs::{self, File},
    io::BufReader,
    ops::ControlFlow,
    path::{Path, PathBuf},
    sync::Arc,
};

use anyhow::Result;
use bytes::Bytes;

use super::{full, own_disk, segment::Segment, series::ROOT, target::Record};
use crate::{
    keys::{backup_file, cluster_key::ClusterKey},
    listing::names_in,
    raft::{self, Changes, FrameSource},
};

/// A full backup, a backup file or a segment.
pub(super) struct Source {
    pub(super) path: PathBuf,
    pub(super) bytes: u64,
    pub(super) kind: Kind,
}

/// The kinds of sources, in the order in which a folder's are searched.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    Full,
    File,
    Changes,
}

/// Lists the sources in the series `own`, in all other folders of [`ROOT`], and those that somebody has copied into
/// [`ROOT`] or beside it. Newer ones come first. What cannot be listed is left out.
pub(super) fn all_in(folder: &Path, own: &Path) -> Vec<Source> {
    let root = folder.join(ROOT);
    let others = newest_first(&root).filter(|path| path != own && path.is_dir());
    let folders = [own.to_owned()]
        .into_iter()
        .chain(others)
        .chain([root.clone(), folder.to_owned()]);
    let sources_in = |folder: PathBuf| {
        let mut sources: Vec<_> = newest_first(&folder).filter_map(Source::at).collect();
        sources.sort_by_key(|source| source.kind);
        sources
    };
    folders.flat_map(sources_in).collect()
}

/// Returns the frames in the backups of the data directory `data`: on its own disk, and on its drive if it has one.
pub fn frames_on_drive(data: &Path, key: &ClusterKey) -> Arc<FrameSource<'static>> {
    let (data, key) = (data.to_owned(), key.clone());
    Arc::new(move |visit| {
        let on_drive = Record::read(&data)
            .into_iter()
            .flat_map(|record| all_in(&record.folder, &record.series_path()));
        let on_own_disk = all_in(&own_disk::folder(&data), Path::new(""));
        for source in on_own_disk.into_iter().chain(on_drive) {
            let mut flow = ControlFlow::Continue(());
            let read = source.read(&key, |frame| {
                flow = visit(frame);
                flow
            });
            if let Err(error) = read {
                tracing::warn!(path = %source.path.display(), %error, "a backup cannot be searched whole");
            }
            if flow.is_break() {
                return;
            }
        }
    })
}

fn newest_first(folder: &Path) -> impl Iterator<Item = PathBuf> {
    let mut names = names_in(folder).unwrap_or_default();
    names.sort();
    names.into_iter().rev().map(|name| folder.join(name))
}

impl Source {
    fn at(path: PathBuf) -> Option<Self> {
        let length = || Some(fs::metadata(&path).ok().filter(fs::Metadata::is_file)?.len());
        let (kind, bytes) = match path.extension()?.to_str()? {
            "full" => (Kind::Full, full::part_bytes(&path).ok()?),
            "backup" => (Kind::File, length()?),
            "changes" => (Kind::Changes, length()?),
            _ => return None,
        };
        Some(Self { path, bytes, kind })
    }

    /// Passes the frames to `visit` until it breaks. Fails if some could not be read, but only after all that could.
    pub(super) fn read(
        &self,
        key: &ClusterKey,
        mut visit: impl FnMut(Bytes) -> ControlFlow<()>,
    ) -> Result<()> {
        match self.kind {
            Kind::Full => read_pieces(full::pieces_in(&self.path, key)?, visit),
            Kind::File => read_pieces(
                backup_file::opened(key, BufReader::new(File::open(&self.path)?))?,
                visit,
            ),
            Kind::Changes => {
                let mut batches = Vec::new();
                let read = Segment::parse(self.path.clone())
                    .map_or(Ok(()), |segment| segment.read(key, &mut batches));
                let _ = batches
                    .into_iter()
                    .flat_map(Changes::into_frames)
                    .try_for_each(&mut visit);
                read
            }
        }
    }
}

/// Reads on after one damaged piece. Two in a row mean that the key is another, or that the pieces' lengths are lost.
fn read_pieces(
    pieces: impl Iterator<Item = Result<Vec<u8>>>,
    mut visit: impl FnMut(Bytes) -> ControlFlow<()>,
) -> Result<()> {
    let (mut outcome, mut follows_damage) = (Ok(()), false);
    for piece in pieces {
        match piece.and_then(|piece| raft::frames_in(&piece)) {
            Ok(Some(frames)) => {
                if frames.into_iter().try_for_each(&mut visit).is_break() {
                    break;
                }
                follows_damage = false;
            }
            Ok(None) => break,
            Err(error) if follows_damage => return Err(error),
            Err(error) => (outcome, follows_damage) = (Err(error), true),
        }
    }
    outcome
}
