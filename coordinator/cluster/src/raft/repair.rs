//! Has the archive's damaged members repaired while the coordinator runs: from its own database, from the other
//! coordinators, from copies that people have put into the archive's folder, or from a node's imported export. The
//! backup has a search of its own.

use std::{collections::BTreeSet, path::PathBuf, sync::PoisonError};

use anyhow::{Result, anyhow};
use protocol::{frame::Frame, ids::LogId, watermark::Watermark};

use super::{
    centre::Centre,
    fetch::fetch_frames,
    state_disk::{Archive, ArchiveRepair, FileKey, Span},
};

/// The copied files that were last searched, and the members that they did not repair.
pub(super) type SearchedCopies = (Vec<(PathBuf, u64)>, BTreeSet<FileKey>);

/// The result of [`Centre::repair_from_import`].
pub struct ImportRepair {
    /// Whether the frames have completed a lost file.
    pub has_repaired: bool,
    /// The frames that may be proposed. Those of files that are still lost are left out, because they would be refused.
    pub deliverable: Vec<Frame>,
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
        self.inner.machine.state_disk().repair()
    }

    /// Repairs lost files from imported `frames`. A file's frames may come in several calls. Blocks.
    pub fn repair_from_import(&self, mut frames: Vec<Frame>) -> Result<ImportRepair> {
        let slot = self.inner.import_repair.lock();
        let (mut slot, fresh) = (
            slot.unwrap_or_else(PoisonError::into_inner),
            self.archive_repair(),
        );
        let begun = slot.take().filter(|begun| begun.wanted() == fresh.wanted());
        let mut repair = begun.unwrap_or(fresh);
        let lost = repair.wanted().len();
        for frame in &frames {
            repair.offer(frame.bytes().clone())?;
        }
        frames.retain(|frame| !repair.wants(frame.log(), frame.first(), frame.last()));
        let has_repaired = repair.wanted().len() < lost;
        *slot = Some(repair);
        Ok(ImportRepair {
            has_repaired,
            deliverable: frames,
        })
    }

    /// Frees what an unfinished import has brought for files that are repaired by now.
    pub(super) fn forget_imported_frames(&self) {
        if let Ok(mut slot) = self.inner.import_repair.try_lock() {
            *slot = None;
        }
    }

    /// Searches the copies in the archive's subfolders, unless nothing has changed since they were `searched`. Blocks.
    pub(super) fn repair_from_copies(&self, searched: &SearchedCopies) -> Result<SearchedCopies> {
        let (copies, mut repair) = (
            self.inner.machine.state_disk().copied_files(),
            self.archive_repair(),
        );
        if copies != searched.0 || !repair.wanted().is_subset(&searched.1) {
            repair.offer_files(&copies)?;
        }
        Ok((copies, repair.wanted()))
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
        let mut repair = ArchiveRepair::new(self.inner.machine.state_disk(), [span]);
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
            if let Ok(frames) = fetch_frames(self, (id, &address), log, after).await {
                return Ok(frames);
            }
        }
        Err(anyhow!("no other coordinator gives its frames"))
    }
}
