//! Archive files that a coordinator has lost: which sittings they affect, and how a snapshot's receiver does without
//! them. It enters them as missing too, and has them repaired like any other. Otherwise one lost exam would keep a main
//! server from ever gaining a machine.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result};
use bytes::Bytes;
use protocol::{
    codec,
    hash::Hash,
    ids::{CoordinatorId, LogId, Sequence, SittingId},
    watermark::Watermark,
};
use serde::{Deserialize, Serialize};
use state::State;

use super::{
    centre::Centre,
    message::{FRAMES_BYTES, PeerRequest, PeerResponse},
    state_disk::{ArchiveEntry, Span, Summaries},
    target::TRANSFER_SILENCE,
};

const SITTINGS_NAMED_MAX: usize = 20;

/// A coordinator's lost files, and what another needs to start without them. It is sent in parts, as its hash followed
/// by its encoding. The hash shows whether it has changed between two parts.
#[derive(Serialize, Deserialize)]
struct Loss {
    files: Vec<Span>,
    summaries: Summaries,
}

/// What the coordinators that should have a snapshot's frames have lost.
pub(super) struct Losses<'a> {
    centre: &'a Centre,
    holders: &'a [(CoordinatorId, String)],
    watermarks: BTreeMap<LogId, Watermark>,
    known: Vec<Loss>,
}

/// Returns the sittings that cannot be loaded without `files`, which are all that share their logs.
pub(super) fn sittings_in(state: &State, files: &[Span]) -> BTreeSet<SittingId> {
    files
        .iter()
        .flat_map(|span| state.sittings_in_log(&span.log))
        .collect()
}

impl Centre {
    /// Returns the numbers of the newest sittings that need `files`, or `None` if there are no files.
    pub(crate) fn sittings_needing(&self, files: &[Span]) -> Option<Vec<u32>> {
        (!files.is_empty()).then(|| {
            let all = self.read(|state| sittings_in(state, files));
            let older = all.len().saturating_sub(SITTINGS_NAMED_MAX);
            all.into_iter().skip(older).map(|id| id.0).collect()
        })
    }

    /// Returns whether some frames of `span` are known to be lost. It reads no file.
    pub(crate) fn has_lost(&self, span: &Span) -> bool {
        self.archive().has_lost(span)
    }

    /// Reads the frames of `span`, and returns whether all are there. Blocks.
    pub(crate) fn can_read(&self, span: &Span) -> bool {
        let disk = self.inner.machine.state_disk();
        disk.frames_from(span.log, span.after.sequence.next())
            .map_while(Result::ok)
            .any(|frame| frame.last() >= span.end.sequence)
    }

    /// Marks the archive's deleted files as damaged now, and not only at the scrubber's next look. Blocks.
    pub(crate) fn find_missing_files(&self) {
        self.archive().find_missing();
    }

    fn own_loss(&self) -> Result<Loss> {
        let lost = self.archive().entries(ArchiveEntry::is_lost);
        Ok(Loss {
            files: lost.into_iter().map(|entry| entry.span).collect(),
            summaries: self.inner.machine.summaries()?,
        })
    }

    pub(super) async fn loss_part(&self, offset: u32) -> PeerResponse {
        let centre = self.clone();
        let encode = move || {
            let bytes = codec::encode_large(&centre.own_loss()?)?;
            anyhow::Ok([&Hash::blake3(&bytes).as_bytes()[..], &bytes].concat())
        };
        match daemon::blocking::spawn(encode).await {
            Ok(Ok(all)) => {
                let rest = all.get(offset as usize..).unwrap_or_default();
                PeerResponse::Loss(Bytes::copy_from_slice(&rest[..rest.len().min(FRAMES_BYTES)]))
            }
            Ok(Err(_)) | Err(_) => PeerResponse::Failed("it cannot read its summaries".into()),
        }
    }

    /// Fetches another coordinator's loss, or returns `None` on any failure.
    async fn loss_at(&self, id: CoordinatorId, address: &str) -> Option<Loss> {
        let (peers, mut all) = (&self.inner.peers, Vec::new());
        while all.len() <= codec::LARGE_BYTES_MAX
            && PeerRequest::Loss(0).is_known_in(peers.version(id, address).await.ok()?)
        {
            let request = PeerRequest::Loss(all.len() as u32);
            let Ok(PeerResponse::Loss(part)) = peers.transfer(id, address, &request, TRANSFER_SILENCE).await
            else {
                break;
            };
            all.extend_from_slice(&part);
            if part.len() < FRAMES_BYTES {
                let (hash, bytes) = all.split_first_chunk()?;
                return codec::decode_large(bytes)
                    .ok()
                    .filter(|_| Hash::blake3(bytes) == Hash(*hash));
            }
        }
        None
    }
}

impl<'a> Losses<'a> {
    pub(super) fn new(
        centre: &'a Centre,
        holders: &'a [(CoordinatorId, String)],
        logs: &[(LogId, Watermark)],
    ) -> Self {
        Self {
            centre,
            holders,
            watermarks: logs.iter().copied().collect(),
            known: Vec::new(),
        }
    }

    /// Enters the file with the frame `wanted` as missing, if a holder has lost it. Returns the file's end.
    pub(super) async fn skip(&mut self, log: LogId, wanted: Sequence) -> Result<Option<Watermark>> {
        let find = |known: &[Loss]| {
            known.iter().find_map(|loss| {
                let is_wanted = |span: &Span| span.contains(log, wanted) && loss.summaries.cover(span);
                loss.files.iter().copied().find(is_wanted)
            })
        };
        if find(&self.known).is_none() {
            self.ask().await;
        }
        let Some(span) = find(&self.known) else {
            return Ok(None);
        };
        let (disk, now) = (self.centre.inner.machine.state_disk().clone(), self.centre.now());
        daemon::blocking::spawn(move || disk.put_missing(span, now)).await??;
        Ok(Some(span.end))
    }

    /// Takes a holder's summaries, if the snapshot cannot be installed with the local ones. Call it once all frames are
    /// fetched.
    pub(super) async fn take_summaries(mut self) -> Result<()> {
        if self.centre.archive().entries(ArchiveEntry::is_lost).is_empty() {
            return Ok(());
        }
        let centre = self.centre.clone();
        let Loss { files, mut summaries } = daemon::blocking::spawn(move || centre.own_loss()).await??;
        summaries.limit_to(&self.watermarks);
        let suffice = |summaries: &Summaries| files.iter().all(|span| summaries.cover(span));
        if suffice(&summaries) {
            return Ok(());
        }
        self.ask().await;
        let theirs = self.known.into_iter().map(|loss| loss.summaries).find(suffice);
        let theirs = theirs
            .context("files of the archive are lost, and no other machine has a summary of them yet")?;
        let disk = self.centre.inner.machine.state_disk().clone();
        Ok(daemon::blocking::spawn(move || disk.put_summaries(theirs)).await??)
    }

    async fn ask(&mut self) {
        self.known.clear();
        for (id, address) in self.holders {
            if let Some(mut loss) = self.centre.loss_at(*id, address).await {
                loss.summaries.limit_to(&self.watermarks);
                self.known.push(loss);
            }
        }
    }
}
