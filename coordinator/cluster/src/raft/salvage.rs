//! Gets back frames that a start must fold and cannot read, because a file is damaged or a copy of the folder lacks it.
//!
//! It looks in Raft's log, in copies of the archive, and in the backup. If frames are still missing, the start fails.
//! Only `recover` goes further: it **rewinds** the log to before the damage, so that the node delivers the rest again.

use std::{cell::RefCell, ops::ControlFlow, path::PathBuf};

use anyhow::Result;
use bytes::Bytes;
use protocol::{ids::LogId, watermark::Watermark};
use state::State;

use super::{
    restore::evicted_prefixes,
    state_disk::{ArchiveEntry, ArchiveRepair, Manifest, StateDisk},
};

/// Passes all frames of some source to a visitor, until that breaks. Frames that cannot be read are skipped.
pub type FrameSource<'a> = dyn Fn(&mut dyn FnMut(Bytes) -> ControlFlow<()>) + Send + Sync + 'a;

/// What a start may use to get frames back.
#[derive(Clone, Copy, Default)]
pub(super) struct Salvage<'a> {
    pub(super) raft_log: Option<&'a FrameSource<'a>>,
    pub(super) backup: Option<&'a FrameSource<'a>>,
    pub(super) may_rewind: bool,
    /// Collects the files that the repair adds to the archive.
    pub(super) created: Option<&'a RefCell<Vec<PathBuf>>>,
}

impl Salvage<'_> {
    /// Repairs or rewinds what it can, and returns the logs that it has rewound. `state` must not be folded yet.
    pub(super) fn run(
        &self,
        disk: &StateDisk,
        manifest: &mut Manifest,
        state: &mut State,
    ) -> Result<Vec<LogId>> {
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
        let mut repair = ArchiveRepair::new(disk, lost().into_iter().map(|entry| entry.span));
        let searched = search(&mut repair, self.raft_log)
            .and_then(|()| repair.offer_files(&disk.copied_files()))
            .and_then(|()| search(&mut repair, self.backup));
        if let Some(created) = self.created {
            created.borrow_mut().append(&mut repair.created);
        }
        searched?;
        if !self.may_rewind {
            return Ok(Vec::new());
        }
        let (lost, mut rewound) = (lost(), Vec::new());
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
            return Ok(rewound);
        }
        for (log, to) in ends {
            disk.drop_frames_after(log, to)?;
            let held = state.watermark(&log).sequence;
            if to.sequence < held {
                disk.write(manifest, &state.rewind_log(log, to).into_iter().collect(), &[])?;
                rewound.push(log);
            }
        }
        Ok(rewound)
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
