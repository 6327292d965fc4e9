//! Rewrites damaged archive files. The frames may come from any source, because the hashes in the catalogue verify
//! them.

use std::collections::{BTreeMap, BTreeSet, btree_map::Entry};

use anyhow::{Result, anyhow};
use bytes::Bytes;
use protocol::{
    frame::Frame,
    hash::Hash,
    ids::{LogId, Sequence},
    watermark::Watermark,
};

use super::{
    centre::Centre,
    server::fetch_some,
    state_disk::{Archive, Span},
};

/// While more bytes of frames than this are buffered, no further file's repair begins. A skipped file is repaired in
/// the next pass over the source of the frames.
const PENDING_BYTES_MAX: usize = 256 << 20;

/// An archive file's log and last sequence.
pub(crate) type FileKey = (LogId, Sequence);

/// Picks the frames of damaged files out of a stream. They may come in any order, and among those of a forked log.
pub(crate) struct ArchiveRepair {
    centre: Centre,
    /// The files still to be repaired.
    files: BTreeMap<FileKey, Collected>,
    pending_bytes: usize,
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
    fn new(centre: &Centre, spans: impl IntoIterator<Item = Span>) -> Self {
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
            centre: centre.clone(),
            files: spans.into_iter().map(file).collect(),
            pending_bytes: 0,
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
            self.centre.archive().write(file.span, &file.chained)?;
            let text = format!(
                "the main server's machine {} has repaired files of past answers within the last day, and lost nothing; unless somebody deleted them, check its disk",
                self.centre.id()
            );
            self.centre.inner.others.note(self.centre.now(), text);
            tracing::warn!(%log, last = file.span.end.sequence.0, "an archive file is repaired");
        }
        Ok(true)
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
        let offer = move |frame: Frame| repair.offer(frame.bytes().clone()).map(drop);
        daemon::blocking::spawn(move || frames.into_iter().try_for_each(offer)).await?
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
