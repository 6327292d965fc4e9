//! Repairs damaged archive files from the backup. The backup has no index, so this reads it from its beginning.
//!
//! Known gap: a lone coordinator has no other source, so nothing repairs its archive while its backup is stopped.

use anyhow::Result;
use daemon::CancellationToken;
use protocol::frame::Frame;

use super::{series::Series, target::ContinuousBackup};
use crate::raft;

/// Searches each full backup and its changes for the damaged frames, newest backup first. An unreadable backup is
/// skipped, and left for the backup's own check to report.
pub(super) fn run(backup: &ContinuousBackup, series: &Series, stop: &CancellationToken) -> Result<()> {
    let mut repair = backup.centre.archive_repair();
    for full in series.fulls.iter().rev() {
        let pieces = full.pieces(&backup.key).into_iter().flatten();
        let frames = pieces
            .map_while(|piece| raft::frames_in(&piece.ok()?).ok()?)
            .flatten();
        for bytes in frames.chain(
            series
                .changes_after(full, &backup.key)
                .flat_map(raft::Changes::into_frames),
        ) {
            if repair.is_done() || stop.is_cancelled() {
                return Ok(());
            }
            if let Ok(frame) = Frame::parse(bytes) {
                repair.offer(frame)?;
            }
        }
    }
    Ok(())
}
