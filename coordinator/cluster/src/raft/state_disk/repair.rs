//! Rewrites the damaged members of archive files, and fills holes. The frames may come from any source, because the
//! hashes in the catalogue verify them. Each repaired member gets a file of its own.

use std::{
    collections::{BTreeMap, BTreeSet, btree_map::Entry},
    fs,
    path::PathBuf,
    sync::atomic::Ordering,
};

use anyhow::Result;
use bytes::Bytes;
use protocol::{
    frame::Frame,
    hash::Hash,
    ids::{LogId, Sequence},
};
use store::durable::Batch;

use super::{
    ArchiveEntry, Span, StateDisk,
    archive_file::{self, Reader},
    journal::record,
    run,
};

/// While more bytes of frames than this are buffered, no further file's repair begins. A skipped file is repaired in
/// the next pass over the source of the frames.
const PENDING_BYTES_MAX: usize = 256 << 20;

/// An archive file's log and last sequence.
pub(crate) type FileKey = (LogId, Sequence);

/// Picks the frames of damaged files out of a stream. They may come in any order, and among those of a forked log.
pub(crate) struct ArchiveRepair {
    disk: StateDisk,
    /// The files still to be repaired.
    files: BTreeMap<FileKey, Collected>,
    pending_bytes: usize,
    /// The repaired files that were not there before.
    pub(in crate::raft) created: Vec<PathBuf>,
}

/// The frames that were offered for one file.
struct Collected {
    span: Span,
    /// The frames that the hash chain leads to from the span's end, last first.
    chained: Vec<Frame>,
    /// The other frames, by their hashes.
    loose: BTreeMap<Hash, Frame>,
    bytes: usize,
}

impl Collected {
    /// Keeps a frame unless it is known or replaced already. Returns whether the file is complete.
    fn add(&mut self, frame: Frame) -> bool {
        let is_before_chain = self
            .chained
            .last()
            .is_none_or(|first| frame.last() < first.first());
        if is_before_chain && let Entry::Vacant(entry) = self.loose.entry(frame.hash()) {
            self.bytes += entry.insert(frame).bytes().len();
        }
        while let Some(frame) = self.loose.remove(&self.wanted_hash()) {
            self.chained.push(frame);
        }
        self.wanted_hash() == self.span.after.hash
    }

    fn wanted_hash(&self) -> Hash {
        self.chained.last().map_or(self.span.end.hash, Frame::prev)
    }
}

impl ArchiveRepair {
    pub(in crate::raft) fn new(disk: &StateDisk, spans: impl IntoIterator<Item = Span>) -> Self {
        let file = |span: Span| {
            let collected = Collected {
                span,
                chained: Vec::new(),
                loose: BTreeMap::new(),
                bytes: 0,
            };
            ((span.log, span.end.sequence), collected)
        };
        Self {
            disk: disk.clone(),
            files: spans.into_iter().map(file).collect(),
            pending_bytes: 0,
            created: Vec::new(),
        }
    }

    pub(crate) fn is_done(&self) -> bool {
        self.files.is_empty()
    }

    /// Returns the files that are still to be repaired.
    pub(crate) fn wanted(&self) -> BTreeSet<FileKey> {
        self.files.keys().copied().collect()
    }

    /// Keeps the frame in `bytes` if it may belong to a damaged file, and writes that file once it is complete. Returns
    /// whether it may belong to one. Blocks.
    pub(crate) fn offer(&mut self, bytes: Bytes) -> Result<bool> {
        let Some((log, last)) = Frame::end_of(&bytes) else {
            return Ok(false);
        };
        let next = self.files.range_mut((log, last)..).next();
        let Some((&key, file)) = next.filter(|(_, file)| file.span.contains(log, last)) else {
            return Ok(false);
        };
        let before = file.bytes;
        if before == 0 && self.pending_bytes > PENDING_BYTES_MAX {
            return Ok(true);
        }
        let is_complete = Frame::parse(bytes).is_ok_and(|frame| file.add(frame));
        self.pending_bytes += file.bytes - before;
        if is_complete && let Some(mut file) = self.files.remove(&key) {
            self.pending_bytes -= file.bytes;
            file.chained.reverse();
            let path = self.disk.archive.own_path(file.span);
            self.created.extend((!path.exists()).then_some(path));
            self.disk.archive.write(file.span, &file.chained)?;
            let entry = ArchiveEntry {
                is_damaged: false,
                place: None,
                ..self.disk.archive.entry(file.span)
            };
            self.disk.put_entry(Batch::default(), entry)?;
            self.disk.has_repaired.store(true, Ordering::SeqCst);
            tracing::warn!(%log, last = file.span.end.sequence.0, "an archive file is repaired");
        }
        Ok(true)
    }

    /// Offers the frames in archive files or journals that any coordinator has written. It skips what is damaged there.
    pub(in crate::raft) fn offer_files(&mut self, files: &[(PathBuf, u64)]) -> Result<()> {
        for (path, _) in files {
            let members = archive_file::members(path);
            if members.is_empty() {
                for (_, record) in record::scan(&fs::read(path).unwrap_or_default()) {
                    if self.wants(record.log, record.first, record.last) {
                        self.offer_run(Bytes::copy_from_slice(record.run))?;
                    }
                }
            }
            for (span, offset) in members {
                if self.wants(span.log, span.after.sequence.next(), span.end.sequence) {
                    let runs = Reader::open(path, offset, span, Sequence(0))
                        .into_iter()
                        .flatten();
                    runs.map_while(Result::ok)
                        .try_for_each(|packed| self.offer_run(packed.run))?;
                }
            }
        }
        Ok(())
    }

    /// Returns whether a file that is still to be repaired has any of the frames from `first` to `last`.
    pub(in crate::raft) fn wants(&self, log: LogId, first: Sequence, last: Sequence) -> bool {
        let next = self.files.range((log, first)..).next();
        next.is_some_and(|(_, file)| file.span.log == log && file.span.after.sequence < last)
    }

    fn offer_run(&mut self, run: Bytes) -> Result<()> {
        let frames = run::frames(run).unwrap_or_default();
        frames
            .iter()
            .try_for_each(|frame| self.offer(frame.bytes().clone()).map(drop))
    }
}

impl StateDisk {
    /// Begins the repair of everything that is known to be damaged.
    pub(in crate::raft) fn repair(&self) -> ArchiveRepair {
        let damaged = self.archive.entries(|entry| entry.is_damaged);
        ArchiveRepair::new(self, damaged.into_iter().map(|entry| entry.span))
    }

    /// Returns whether anything was repaired since the last call.
    pub(in crate::raft) fn take_has_repaired(&self) -> bool {
        self.has_repaired.swap(false, Ordering::SeqCst)
    }

    /// Lists the files in the archive's subfolders, with their lengths. People put copies there to repair the archive.
    pub(in crate::raft) fn copied_files(&self) -> Vec<(PathBuf, u64)> {
        let entries = |dir| fs::read_dir(dir).into_iter().flatten().flatten();
        let files = entries(self.archive.dir().to_owned()).flat_map(|folder| entries(folder.path()));
        let mut files: Vec<_> = files
            .filter(|file| {
                file.path()
                    .extension()
                    .is_some_and(|extension| extension == "frames")
            })
            .filter_map(|file| Some((file.path(), file.metadata().ok()?.len())))
            .collect();
        files.sort();
        files
    }
}
