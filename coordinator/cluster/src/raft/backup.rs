//! Writes and restores a backup as a sequence of pieces: all frames, then a snapshot's rows, then an end marker without
//! which the backup is invalid. Restoring works like installing a snapshot on a new coordinator, so every log's hash
//! chain and the rows' checksum are verified. [`crate::keys::backup_file`] encrypts the pieces.

use std::{path::Path, sync::Arc};

use anyhow::{Context, Result, bail};
use bytes::Bytes;
use daemon::SystemClock;
use numbered::numbered;
use protocol::{
    codec,
    frame::Frame,
    ids::{CoordinatorId, Sequence},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{
    centre::Centre,
    changes::Changes,
    message::FRAMES_BYTES,
    settings::RaftSettings,
    snapshot::Spool,
    start::{STATE_DIRECTORY, set_mark},
    state_disk::StateDiskError,
    state_machine::{EvictionPolicy, Machine},
    types::SnapshotMeta,
};

/// One piece of a backup. Each variant's discriminant is its tag in the file.
#[numbered]
#[derive(Debug, PartialEq, Serialize, Deserialize)]
enum Piece {
    /// Consecutive frames of one log.
    Frames(Vec<Bytes>) = 0,
    /// The next bytes of the snapshot.
    Rows(Bytes) = 1,
    /// The end marker, with the coordinator that made the backup and the time.
    End {
        by: CoordinatorId,
        made: Instant,
        meta: Box<SnapshotMeta>,
    } = 2,
}

#[derive(Debug)]
pub struct Restored {
    /// The coordinator that made the backup or, if that one has been removed, another member.
    pub by: CoordinatorId,
    /// The time of the last change that was replayed onto the backup, or of the backup itself if none followed it.
    pub made: Instant,
    pub cluster: state::Cluster,
    /// The link addresses of the coordinators in the backup.
    pub coordinators: Vec<String>,
    /// The numbers of candidates, papers, sittings and answers, as English text.
    pub holds: String,
    /// English descriptions of anything that could not be restored exactly.
    pub warnings: Vec<String>,
}

impl Centre {
    /// Returns the pieces of a backup of everything applied so far. The iterator reads from the disk, and blocks.
    pub fn backup(
        &self,
    ) -> Result<impl Iterator<Item = Result<Vec<u8>, StateDiskError>> + use<>, StateDiskError> {
        Ok(self.backup_with_index()?.1)
    }

    /// Like [`Self::backup`], but also returns the index of the last entry that the backup covers.
    pub(crate) fn backup_with_index(
        &self,
    ) -> Result<(u64, impl Iterator<Item = Result<Vec<u8>, StateDiskError>> + use<>), StateDiskError> {
        let (snapshot, centre) = (self.inner.machine.open_snapshot()?, self.clone());
        let index = snapshot.meta.last_log_id.map_or(0, |entry| entry.index);
        let rows = snapshot.pieces().map(|piece| piece.map(Piece::Rows));
        let frames = snapshot.logs.into_iter().flat_map(move |(log, held)| {
            centre
                .all_frames(log, Sequence(1), FRAMES_BYTES)
                .map_while(move |frames| {
                    let counted = |frames: Vec<Frame>| -> Vec<Bytes> {
                        let counted = frames.iter().take_while(|frame| frame.last() <= held.sequence);
                        counted.map(|frame| frame.bytes().clone()).collect()
                    };
                    match frames.map(counted) {
                        Ok(frames) if frames.is_empty() => None,
                        frames => Some(frames.map(Piece::Frames)),
                    }
                })
        });
        let end = Piece::End {
            by: self.id(),
            made: self.now(),
            meta: Box::new(snapshot.meta),
        };
        Ok((
            index,
            frames
                .chain(rows)
                .chain([Ok(end)])
                .map(|piece| Ok(codec::encode_large(&piece?)?)),
        ))
    }
}

/// Restores a backup's pieces into a data directory that has no state yet. Blocks.
pub fn take_back(
    data: &Path,
    settings: &RaftSettings,
    pieces: impl Iterator<Item = Result<Vec<u8>>>,
) -> Result<Restored> {
    take_back_with_changes(data, settings, pieces, std::iter::empty())
}

/// Reads all pieces without restoring them, and checks that the last is the end marker.
pub(crate) fn check_whole(mut pieces: impl Iterator<Item = Result<Vec<u8>>>) -> Result<()> {
    let last = pieces.try_fold(Vec::new(), |_, piece| piece)?;
    anyhow::ensure!(
        matches!(codec::decode_large(&last), Ok(Piece::End { .. })),
        "its end is missing"
    );
    Ok(())
}

/// Returns the frames in a piece, or `None` for the pieces that follow all frames.
pub(crate) fn frames_in(piece: &[u8]) -> Result<Option<Vec<Bytes>>> {
    Ok(match codec::decode_large(piece)? {
        Piece::Frames(frames) => Some(frames),
        Piece::Rows(_) | Piece::End { .. } => None,
    })
}

/// Deletes what a failed restore has written.
pub(crate) fn discard_state(data: &Path) -> std::io::Result<()> {
    let state = data.join(STATE_DIRECTORY);
    if state.exists() {
        std::fs::remove_dir_all(state)
    } else {
        Ok(())
    }
}

/// Like [`take_back`], and then applies the `changes` that followed the backup. Their batches may overlap, but must
/// have no gap.
pub(crate) fn take_back_with_changes(
    data: &Path,
    settings: &RaftSettings,
    pieces: impl Iterator<Item = Result<Vec<u8>>>,
    changes: impl Iterator<Item = Changes>,
) -> Result<Restored> {
    let eviction_policy = EvictionPolicy::new(Arc::new(SystemClock), settings);
    let machine = Machine::open(&data.join(STATE_DIRECTORY), &settings.store, eviction_policy)?;
    let mut rows = Spool::new(data);
    for piece in pieces {
        match codec::decode_large(&piece?)
            .context("a later version made this backup; restore it with that")?
        {
            Piece::Frames(frames) => {
                let frames: Vec<Frame> = frames.into_iter().map(Frame::parse).collect::<Result<_, _>>()?;
                machine.state_disk().put_frames(&frames)?;
            }
            Piece::Rows(bytes) => rows
                .append(&bytes)
                .with_context(|| format!("its rows cannot be written to {}", data.display()))?,
            Piece::End { by, made, meta } => {
                machine.install(&meta, rows)?;
                let (made, warning) = replay(&machine, made, changes)?;
                set_mark(data)?;
                return machine.read(|state| restored(state, by, made, warning));
            }
        }
    }
    bail!("its end is missing: it was not copied whole")
}

/// Applies `changes` to the state machine. Returns the time of the last change, and a warning if the resulting checksum
/// differs from the one that the coordinator recorded.
fn replay(
    machine: &Machine,
    mut made: Instant,
    changes: impl Iterator<Item = Changes>,
) -> Result<(Instant, Option<String>)> {
    const EVICT_EVERY_BATCHES: usize = 64;
    let mut warning = None;
    for (count, batch) in changes.enumerate() {
        let (applied, _) = machine.position()?;
        anyhow::ensure!(
            batch.after <= applied,
            "the changes after entry {applied} are missing"
        );
        if batch.last() <= applied {
            continue;
        }
        machine.apply_entries(
            batch
                .entries
                .into_iter()
                .filter(|entry| entry.log_id.index > applied)
                .collect(),
        )?;
        let (applied, found) = machine.position()?;
        if let Some(expected) = batch.checksum {
            warning = (found != expected).then(|| format!("the data after change {applied} differs from what the main server had; keep this backup, and tell an engineer"));
        }
        made = made.max(batch.at);
        if count % EVICT_EVERY_BATCHES == 0 {
            machine.evict_unused()?;
            machine.evict_pages(0);
        }
    }
    Ok((made, warning))
}

fn restored(
    state: &state::State,
    by: CoordinatorId,
    made: Instant,
    warning: Option<String>,
) -> Result<Restored> {
    let answers: u64 = state
        .watermarks()
        .map(|(log, _)| state.log_counts(&log).answered)
        .sum();
    let serving = || state.coordinators().filter(|(_, row)| !row.removed);
    Ok(Restored {
        // The last changes may have removed the coordinator that wrote them.
        by: serving()
            .map(|(id, _)| id)
            .min_by_key(|id| *id != by)
            .unwrap_or(by),
        warnings: Vec::from_iter(warning),
        made,
        cluster: state.cluster().cloned().context("it holds no main server")?,
        coordinators: serving().map(|(_, row)| row.entry.link_address.clone()).collect(),
        holds: format!(
            "candidates {}, papers {}, sittings {}, answers {answers}",
            state.people_by_district().values().sum::<u64>() as usize,
            state.papers().count(),
            state.sittings().count()
        ),
    })
}

#[cfg(test)]
mod tests {
    use protocol::codec::golden::check_variants;

    use super::*;

    #[test]
    fn pieces_are_written_as_they_were() {
        let end = Piece::End {
            by: CoordinatorId(2),
            made: Instant(1),
            meta: Box::default(),
        };
        check_variants(&[
            ("00010178", Piece::Frames(vec![Bytes::from_static(b"x")])),
            ("010178", Piece::Rows(Bytes::from_static(b"x"))),
            ("0202020000000000", end),
        ]);
    }
}
