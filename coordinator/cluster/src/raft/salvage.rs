//! Gets back frames that a start must fold and cannot read, because a file is damaged or a copy of the folder lacks it.
//!
//! It looks in Raft's log, in copies of the archive, and in the backup. If frames are still missing, the start fails.
//! Only `recover` goes further: it **rewinds** the log to before the damage, so that the node delivers the rest again.
//! A rewind cannot be undone, so it is made in memory, and stored only once `recover` can no longer refuse.

use std::{cell::RefCell, collections::BTreeMap, fs::File, ops::ControlFlow, path::PathBuf};

use anyhow::Result;
use bytes::Bytes;
use protocol::{ids::LogId, watermark::Watermark};
use state::State;

use super::{
    restore::evicted_prefixes,
    state_disk::{ArchiveEntry, ArchiveRepair, StateDisk},
};

/// Passes all frames of some source to a visitor, until that breaks. Frames that cannot be read are skipped.
pub type FrameSource<'a> = dyn Fn(&mut dyn FnMut(Bytes) -> ControlFlow<()>) + Send + Sync + 'a;

/// What a start may use to get frames back.
#[derive(Clone, Copy, Default)]
pub(super) struct Salvage<'a> {
    pub(super) raft_log: Option<&'a FrameSource<'a>>,
    pub(super) backup: Option<&'a FrameSource<'a>>,
    pub(super) may_rewind: bool,
    pub(super) repairs: Option<&'a RefCell<Repairs>>,
}

/// What a repair has changed in the archive, so that a refusal can undo it.
#[derive(Default)]
pub(super) struct Repairs {
    pub(super) created: Vec<PathBuf>,
    /// The files that the repair may have replaced, each with a handle to its former content.
    pub(super) replaced: Vec<(PathBuf, File)>,
}

/// A log whose frames after `to` must be dropped from the disk.
pub(super) struct Rewind {
    pub(super) log: LogId,
    pub(super) to: Watermark,
    /// The rows that lower the log's watermark. There are none if the state counts no frame after `to`.
    pub(super) rows: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
}

impl Salvage<'_> {
    /// Repairs what it can, and rewinds the other logs in `state`, which must not be folded yet.
    pub(super) fn run(&self, disk: &StateDisk, state: &mut State) -> Result<Vec<Rewind>> {
        let evicted = evicted_prefixes(disk, state)?;
        let is_needed = |entry: &ArchiveEntry| {
            let evicted = evicted.get(&entry.span.log);
            evicted.is_some_and(|evicted| evicted.end.sequence < entry.span.end.sequence)
        };
        for entry in disk.archive.entries(is_needed) {
            // The result is recorded in the entry.
            let _ = disk.archive.verify(entry.span);
        }
        let lost = || disk.archive.entries(|entry| entry.is_lost() && is_needed(entry));
        let paths = lost().into_iter().map(|entry| disk.archive.own_path(entry.span));
        let replaced = paths.filter_map(|path| File::open(&path).ok().map(|file| (path, file)));
        let replaced = replaced.collect();
        let mut repair = ArchiveRepair::new(disk, lost().into_iter().map(|entry| entry.span));
        let searched = search(&mut repair, self.raft_log)
            .and_then(|()| repair.offer_files(&disk.copied_files()))
            .and_then(|()| search(&mut repair, self.backup));
        if let Some(repairs) = self.repairs {
            let created = repair.created;
            repairs.replace(Repairs { created, replaced });
        }
        searched?;
        if !self.may_rewind {
            return Ok(Vec::new());
        }
        let lost = lost();
        let firsts = lost
            .chunk_by(|one, next| one.span.log == next.span.log)
            .map(|of_log| of_log[0].span);
        let ends: Vec<(LogId, Watermark)> = firsts
            .map(|span| {
                (
                    span.log,
                    std::cmp::max_by_key(span.after, evicted[&span.log].end, |end| end.sequence),
                )
            })
            .collect();
        // Nodes may have deleted the records of a closed exam, and an older program must find all frames as they were.
        if !disk.is_journalling()
            || ends
                .iter()
                .any(|(log, to)| state.is_counted_after(*log, to.sequence))
        {
            return Ok(Vec::new());
        }
        let rewind = |(log, to): (LogId, Watermark)| {
            let mut rows = BTreeMap::new();
            if to.sequence < state.watermark(&log).sequence {
                rows.extend(state.rewind_log(log, to));
            }
            Rewind { log, to, rows }
        };
        Ok(ends.into_iter().map(rewind).collect())
    }
}

/// Offers the frames of `source`, again and again while that repairs more, because one pass buffers only some files.
fn search(repair: &mut ArchiveRepair, source: Option<&FrameSource<'_>>) -> Result<()> {
    let mut before = usize::MAX;
    while let Some(source) = source
        && !repair.is_done()
        && std::mem::replace(&mut before, repair.wanted().len()) > repair.wanted().len()
    {
        let mut written = Ok(());
        source(&mut |frame| {
            written = repair.offer(frame).map(drop);
            if written.is_err() || repair.is_done() {
                ControlFlow::Break(())
            } else {
                ControlFlow::Continue(())
            }
        });
        written?;
    }
    Ok(())
}
