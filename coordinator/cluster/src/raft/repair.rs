//! Rewrites damaged archive files. The frames may come from any source, because the hashes in the catalogue verify
//! them.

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

/// While more bytes of frames than this are buffered, no further file's repair begins. A skipped file is repaired in
/// the next pass over the source of the frames.
const PENDING_BYTES_MAX: usize = 256 << 20;

/// Picks the frames of damaged files out of a stream, in which each log's frames come in order.
pub(crate) struct ArchiveRepair {
    centre: Centre,
    /// The files still to be repaired, keyed by log and last sequence, with the frames collected so far.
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

    /// Keeps `frame` if it is the next one that a damaged file needs, and writes the file once it is complete. Blocks.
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

    /// Fails if an archive file of the wanted logs is missing or known to be damaged. A download checks this first,
    /// because once it has begun it can only abort. Blocks.
    pub fn require_archive(&self, is_wanted: impl Fn(&LogId) -> bool) -> Result<(), super::StateDiskError> {
        self.archive().require_intact(is_wanted)
    }

    pub(crate) fn archive_repair(&self) -> ArchiveRepair {
        ArchiveRepair::new(
            self,
            self.archive()
                .entries(|entry| entry.is_damaged)
                .into_iter()
                .map(|entry| entry.span),
        )
    }

    /// Repairs one archive file, unless somebody has already restored it. The frames come from the local database if it
    /// still has them, and otherwise from another coordinator.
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

    /// Returns at least one frame of `log` that follows `after`, read locally or fetched from a live peer.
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
