//! Deletes a series' old full backups and changes. It must never delete frames that all newer backups lack, which
//! happens when those were written after an archive file was lost.

use std::{fs, io};

use super::{
    full::{Full, UNFINISHED},
    segment::Position,
    series::Series,
};
use crate::{drive_files, raft::Span};

/// The file in a full backup's folder that stores where its own changes end, once the next full backup is deleted.
const CHANGES_END: &str = "changes-end";

impl Series {
    /// Deletes the oldest full backup that is not needed, with the changes up to the next one. It spares the newest
    /// `kept` full backups. Returns whether it deleted one.
    pub(super) fn remove_oldest(&mut self, kept: usize) -> io::Result<bool> {
        let mut older = 0..self.fulls.len().saturating_sub(kept);
        let Some(index) = older.find(|index| !is_needed(&self.fulls[*index], &self.fulls[index + 1..]))
        else {
            return Ok(false);
        };
        let removed = self.fulls.remove(index);
        self.remove_unfinished()?;
        drive_files::rename(&removed.path, &self.path.join(UNFINISHED))?;
        self.remove_unfinished()?;
        if let Some(before) = self.fulls[..index]
            .last()
            .filter(|before| changes_end(before).is_none())
        {
            drive_files::write(
                &before.path.join(CHANGES_END),
                removed.position.to_string().as_bytes(),
            )?;
        }
        self.remove_unused_segments()?;
        Ok(true)
    }

    /// Deletes the segments that have none of any full backup's own changes.
    fn remove_unused_segments(&mut self) -> io::Result<()> {
        let segments = std::mem::take(&mut self.segments);
        let used = self.fulls.iter().enumerate().map(|(index, full)| {
            let next = self.fulls.get(index + 1);
            let end = next.map(|next| changes_end(full).unwrap_or(next.position));
            let begun = segments.partition_point(|segment| segment.after <= full.position);
            begun.saturating_sub(1)
                ..segments.partition_point(|segment| end.is_none_or(|end| segment.after < end))
        });
        let used: Vec<_> = used.collect();
        for (index, segment) in segments.into_iter().enumerate() {
            if used.iter().any(|range| range.contains(&index)) {
                self.segments.push(segment);
            } else {
                fs::remove_file(segment.path)?;
            }
        }
        Ok(())
    }
}

fn changes_end(full: &Full) -> Option<Position> {
    Position::parse(&fs::read_to_string(full.path.join(CHANGES_END)).ok()?)
}

/// Returns whether `full` or the changes after it may have frames that none of the `newer` backups is known to have.
/// A newer backup counts only if it has passed its check, and still has its parts.
fn is_needed(full: &Full, newer: &[Full]) -> bool {
    let proven = newer
        .iter()
        .filter(|newer| newer.checked_at().is_some() && newer.has_all_parts().unwrap_or(false));
    let lacks: Vec<Vec<Span>> = proven.filter_map(|newer| newer.missing().ok()).collect();
    let Some((first, others)) = lacks.split_first() else {
        return true;
    };
    let own = full.missing().unwrap_or_default();
    first.iter().any(|span| {
        others
            .iter()
            .all(|other| other.iter().any(|lacked| lacked.overlaps(span)))
            && !own.iter().any(|lacked| lacked.covers(span))
    })
}

#[cfg(test)]
mod tests {
    use ops_api::machines::backups::BackupCheck;
    use protocol::{codec, time::Instant};
    use tempfile::TempDir;

    use super::*;
    use crate::{keys::cluster_key::ClusterKey, raft::tests::past_exam::span};

    /// Writes a checked full backup for each of `lacks`, at the indexes 10, 20 and so on. As on a real drive, a segment
    /// begins just after each.
    fn series(lacks: &[&[Span]]) -> (TempDir, Series) {
        let folder = tempfile::tempdir().unwrap();
        let key = ClusterKey::read_or_create(&folder.path().join("key"), [7; 32]).unwrap();
        let at = |index| Position { chain: 1, index };
        fs::write(folder.path().join(format!("{}.changes", at(9))), "").unwrap();
        for (index, missing) in (10..).step_by(10).zip(lacks) {
            let full = Full::new(folder.path(), at(index), Instant(0), 11);
            let pieces = missing.iter().map(|span| Ok(codec::encode_large(&(3_u8, span))?));
            full.write(&key, pieces).unwrap();
            full.set_checked(Some((Instant(0), BackupCheck::Reading)))
                .unwrap();
            fs::write(folder.path().join(format!("{}.changes", at(index + 1))), "").unwrap();
        }
        let series = Series::list(folder.path()).unwrap();
        (folder, series)
    }

    /// Returns the indexes of the full backups and of the segments that stay on the drive.
    fn left(series: &mut Series, kept: usize) -> [Vec<u64>; 2] {
        while series.remove_oldest(kept).unwrap() {}
        let found = Series::list(&series.path).unwrap();
        [
            found.fulls.iter().map(|full| full.position.index).collect(),
            found.segments.iter().map(|segment| segment.after.index).collect(),
        ]
    }

    #[test]
    fn complete_backups_go_oldest_first_and_the_newest_checked_stays() {
        let (_folder, mut series) = series(&[&[], &[], &[], &[]]);
        assert_eq!(left(&mut series, 3), [vec![20, 30, 40], vec![11, 21, 31, 41]]);
        series.fulls[2].set_checked(None).unwrap();
        assert_eq!(left(&mut series, 1), [vec![30, 40], vec![21, 31, 41]]);
    }

    #[test]
    fn the_last_backup_before_a_loss_stays_with_its_changes_and_the_others_go() {
        let lost: &[Span] = &[span(0, 5)];
        let (_folder, mut series) = series(&[&[], &[], lost, lost, lost, lost, lost]);
        assert_eq!(
            left(&mut series, 3),
            [vec![20, 50, 60, 70], vec![11, 21, 41, 51, 61, 71]]
        );
        assert_eq!(left(&mut series, 1), [vec![20, 70], vec![11, 21, 61, 71]]);
    }

    #[test]
    fn each_loss_keeps_one_backup_until_a_newer_one_has_the_frames() {
        let (one, other) = (span(0, 5), span(5, 9));
        let (_folder, mut twice) = series(&[&[], &[one], &[one, other], &[one, other]]);
        assert_eq!(left(&mut twice, 1)[0], [10, 20, 40]);
        let (_folder, mut repaired) = series(&[&[], &[one], &[one, other], &[other]]);
        assert_eq!(left(&mut repaired, 1)[0], [20, 40]);
        let (_folder, mut whole) = series(&[&[], &[one], &[]]);
        assert_eq!(left(&mut whole, 1), [vec![30], vec![21, 31]]);
    }

    #[test]
    fn an_incomplete_backup_whose_list_is_deleted_or_damaged_replaces_nothing() {
        let (_folder, mut series) = series(&[&[], &[span(0, 5)]]);
        let list = series.fulls[1].path.join("missing");
        let mut bytes = fs::read(&list).unwrap();
        bytes[33] ^= 1;
        fs::write(&list, bytes).unwrap();
        assert_eq!(left(&mut series, 1)[0], [10, 20]);
        fs::remove_file(&list).unwrap();
        assert_eq!(left(&mut series, 1)[0], [10, 20]);
    }
}
