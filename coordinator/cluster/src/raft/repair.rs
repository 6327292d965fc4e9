//! Writes damaged archive files again. Frames may come from anywhere, because the catalogue's hashes prove them.

use std::collections::BTreeMap;

use anyhow::{Result, anyhow};
use protocol::{
    frame::Frame,
    ids::{LogId, Sequence},
    watermark::{Continuity, Watermark},
};

use super::{
    centre::Centre,
    server::fetch_some,
    state_disk::{Archive, Span},
};

/// No further file is begun while so many bytes of frames wait in memory. The next pass over the source takes it.
const PENDING_BYTES_MAX: usize = 256 << 20;

/// Picks the frames of damaged files out of a stream, in which each log's frames come in order.
pub(crate) struct ArchiveRepair {
    centre: Centre,
    /// The files that are still wanted, by their log and last sequence, with their frames so far.
    files: BTreeMap<(LogId, Sequence), (Span, Vec<Frame>)>,
    pending_bytes: usize,
}

impl ArchiveRepair {
    fn new(centre: &Centre, spans: impl IntoIterator<Item = Span>) -> Self {
        let files = spans
            .into_iter()
            .map(|span| ((span.log, span.end.sequence), (span, Vec::new())))
            .collect();
        Self {
            centre: centre.clone(),
            files,
            pending_bytes: 0,
        }
    }

    pub(crate) fn is_done(&self) -> bool {
        self.files.is_empty()
    }

    /// Keeps the frame if it is the next of a file, and writes a file that it completes. Blocks.
    pub(crate) fn offer(&mut self, frame: Frame) -> Result<()> {
        let Some((&key, (span, frames))) = self.files.range_mut((frame.log(), frame.last())..).next() else {
            return Ok(());
        };
        let is_next = span.log == frame.log()
            && frames
                .last()
                .map_or(span.after, Watermark::after)
                .continuity(&frame)
                == Continuity::Next;
        if !is_next || (frames.is_empty() && self.pending_bytes > PENDING_BYTES_MAX) {
            return Ok(());
        }
        let is_last = frame.last() == span.end.sequence;
        self.pending_bytes += frame.bytes().len();
        frames.push(frame);
        if is_last && let Some((span, frames)) = self.files.remove(&key) {
            self.pending_bytes -= frames.iter().map(|frame| frame.bytes().len()).sum::<usize>();
            self.centre.archive().write(span, &frames)?;
            let text = format!(
                "the main server's machine {} has repaired files of past answers within the last day, and lost nothing; unless somebody deleted them, check its disk",
                self.centre.id()
            );
            self.centre.inner.others.note(self.centre.now(), text);
            tracing::warn!(log = %span.log, last = span.end.sequence.0, "an archive file is repaired");
        }
        Ok(())
    }
}

impl Centre {
    pub(super) fn archive(&self) -> &Archive {
        &self.inner.machine.state_disk().archive
    }

    /// Fails if archived frames of these logs are known to be unreadable. A download asks first, because later it can only break off. Blocks.
    pub fn require_archive(&self, is_wanted: impl Fn(&LogId) -> bool) -> Result<(), super::StateDiskError> {
        self.archive().require_intact(is_wanted)
    }

    /// Begins a repair of all files that are known to be damaged.
    pub(crate) fn archive_repair(&self) -> ArchiveRepair {
        ArchiveRepair::new(
            self,
            self.archive()
                .entries(|entry| entry.is_damaged)
                .into_iter()
                .map(|entry| entry.span),
        )
    }

    /// Takes the frames from the database while it has them, and otherwise from another coordinator. Somebody may also have put the file back.
    pub(super) async fn repair_file(&self, span: Span) -> Result<()> {
        let archive = self.archive().clone();
        if daemon::blocking::spawn(move || archive.verify(span))
            .await?
            .is_ok()
        {
            return Ok(());
        }
        let (mut at, mut frames) = (span.after, Vec::new());
        while at.sequence < span.end.sequence {
            frames.extend(self.frames_from_anybody(span.log, at).await?);
            at = frames.last().map_or(at, Watermark::after);
        }
        let mut repair = ArchiveRepair::new(self, [span]);
        daemon::blocking::spawn(move || frames.into_iter().try_for_each(|frame| repair.offer(frame))).await?
    }

    /// Returns at least one frame.
    async fn frames_from_anybody(&self, log: LogId, after: Watermark) -> Result<Vec<Frame>> {
        let centre = self.clone();
        let own = daemon::blocking::spawn(move || {
            centre.frames(log, after.sequence.next(), super::message::FRAMES_BYTES)
        })
        .await?;
        if let Some(frames) = own.ok().filter(|frames| !frames.is_empty()) {
            return Ok(frames);
        }
        for (id, address) in self.inner.others.live_peers() {
            if let Ok(frames) = fetch_some(self, id, &address, log, after).await {
                return Ok(frames);
            }
        }
        Err(anyhow!("no other coordinator gives its frames"))
    }
}
