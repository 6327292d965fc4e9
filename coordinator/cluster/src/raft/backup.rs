//! Writes a backup as a sequence of pieces: all frames, then a snapshot's rows, then an end marker without which the
//! backup is invalid. [`crate::keys::backup_file`] encrypts the pieces, and [`super::restored`] restores them.
//!
//! If an archive file cannot be read, the backup is **incomplete**: a piece that names the file stands in place of its
//! frames, and the summaries of evicted frames follow the last frame. Once the journal has begun, frames are written as
//! packed runs. A complete backup from before that has none of these three pieces, so version 0.7.0 restores it.

use std::{collections::VecDeque, iter};

use anyhow::Result;
use bytes::Bytes;
use numbered::numbered;
use protocol::{
    codec,
    frame::Frame,
    ids::{CoordinatorId, LogId, Sequence},
    time::Instant,
    watermark::Watermark,
};
use serde::{Deserialize, Serialize};

use super::{
    centre::Centre,
    message::FRAMES_BYTES,
    state_disk::{Span, StateDiskError, Summaries, unpack_all},
    types::SnapshotMeta,
};

const MISSING_TAG: u8 = 3;

/// One piece of a backup. Each variant's discriminant is its tag in the file.
#[numbered]
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub(super) enum Piece {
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
    /// An archive file that could not be read. Its first frames may have preceded this piece.
    Missing(Span) = 3,
    /// The next bytes of the encoded [`Summaries`].
    Summaries(Bytes) = 4,
    /// Consecutive packed runs of one log.
    Runs(Vec<Bytes>) = 5,
}

/// Yields the pieces that precede the rows.
struct FramePieces {
    centre: Centre,
    /// The logs that are still to be read, with the snapshot's watermarks.
    logs: VecDeque<(LogId, Watermark)>,
    /// The last sequence of the first of `logs` that was yielded.
    at: Sequence,
    summaries: Summaries,
    /// What remains to be yielded of the encoded summaries. `None` while no file is missing.
    summary_bytes: Option<Bytes>,
}

impl FramePieces {
    fn read(&mut self) -> Result<Option<Piece>, StateDiskError> {
        while let Some(&(log, held)) = self.logs.front() {
            if self.at < held.sequence {
                match self.next_frames(log, held.sequence) {
                    Err(error @ StateDiskError::Archive(_)) => return self.skip_file(log, error).map(Some),
                    Ok(None) => {}
                    piece => return piece,
                }
            }
            self.logs.pop_front();
            self.at = Sequence(0);
        }
        let rest = self.summary_bytes.as_mut().filter(|rest| !rest.is_empty());
        Ok(rest.map(|rest| Piece::Summaries(rest.split_to(rest.len().min(FRAMES_BYTES)))))
    }

    /// Reads the next frames of `log`, up to `end` at most.
    fn next_frames(&mut self, log: LogId, end: Sequence) -> Result<Option<Piece>, StateDiskError> {
        let (disk, after) = (self.centre.inner.machine.state_disk(), self.at);
        let piece = if disk.is_journalling() {
            let runs;
            (runs, self.at) = disk.packed_runs(log, (after, end), FRAMES_BYTES)?;
            Piece::Runs(runs)
        } else {
            let frames = disk.some_frames(log, (after, end), FRAMES_BYTES)?;
            self.at = frames.last().map_or(after, Frame::last);
            Piece::Frames(frames.iter().map(Frame::bytes).cloned().collect())
        };
        Ok((self.at > after).then_some(piece))
    }

    /// Goes on after the file that has the next frame. Returns `error` if a restore could not do without that file.
    fn skip_file(&mut self, log: LogId, error: StateDiskError) -> Result<Piece, StateDiskError> {
        let span = self.centre.archive().holding(log, self.at.next());
        let span = span.filter(|span| self.summaries.cover(span)).ok_or(error)?;
        if self.summary_bytes.is_none() {
            self.summary_bytes = Some(codec::encode_large(&self.summaries)?.into());
        }
        self.at = span.end.sequence;
        Ok(Piece::Missing(span))
    }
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
        // The summaries are read first, so that none goes beyond the snapshot.
        let summaries = self.inner.machine.summaries()?;
        let snapshot = self.inner.machine.open_snapshot()?;
        let index = snapshot.meta.last_log_id.map_or(0, |entry| entry.index);
        let rows = snapshot.pieces().map(|piece| piece.map(Piece::Rows));
        let mut frames = FramePieces {
            centre: self.clone(),
            logs: snapshot.logs.into(),
            at: Sequence(0),
            summaries,
            summary_bytes: None,
        };
        let end = Piece::End {
            by: self.id(),
            made: self.now(),
            meta: Box::new(snapshot.meta),
        };
        Ok((
            index,
            iter::from_fn(move || frames.read().transpose())
                .chain(rows)
                .chain([Ok(end)])
                .map(|piece| Ok(codec::encode_large(&piece?)?)),
        ))
    }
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
        Piece::Runs(runs) => Some(unpack_all(runs)?.iter().map(Frame::bytes).cloned().collect()),
        Piece::Missing(_) => Some(Vec::new()),
        Piece::Summaries(_) | Piece::Rows(_) | Piece::End { .. } => None,
    })
}

/// Returns the span of the missing archive file that a piece stands for, or `None` for any other piece.
pub(crate) fn missing_in(piece: &[u8]) -> Option<Span> {
    // The tag is compared first, so that a piece of frames is not decoded in vain.
    match piece
        .starts_with(&[MISSING_TAG])
        .then(|| codec::decode_large(piece))?
    {
        Ok(Piece::Missing(span)) => Some(span),
        Ok(_) | Err(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use protocol::{
        codec::golden::check_variants,
        ids::{Incarnation, NodeId},
    };

    use super::*;

    #[test]
    fn pieces_are_written_as_they_were() {
        let end = Piece::End {
            by: CoordinatorId(2),
            made: Instant(1),
            meta: Box::default(),
        };
        let span = Span {
            log: LogId {
                node: NodeId(5),
                incarnation: Incarnation(6),
            },
            after: Watermark::default(),
            end: Watermark {
                sequence: Sequence(7),
                ..Watermark::default()
            },
        };
        check_variants(&[
            ("00010178", Piece::Frames(vec![Bytes::from_static(b"x")])),
            ("010178", Piece::Rows(Bytes::from_static(b"x"))),
            ("0202020000000000", end),
            ("03 0506 00 00x32 07 00x32", Piece::Missing(span)),
            ("040178", Piece::Summaries(Bytes::from_static(b"x"))),
            ("05010178", Piece::Runs(vec![Bytes::from_static(b"x")])),
        ]);
        let encoded = |piece: Piece| codec::encode_large(&piece).unwrap();
        assert_eq!(missing_in(&encoded(Piece::Missing(span))), Some(span));
        assert_eq!(missing_in(&encoded(Piece::Frames(Vec::new()))), None);
    }
}
