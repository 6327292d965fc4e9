//! Tracks which candidates' lists have changed recently, so that the centre need not collect all of them every time. It
//! is kept in memory only: a cursor from another process, or one that is too old, selects every list.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Mutex,
};

use protocol::ids::CandidateId;

use crate::lock::lock;

/// The maximum number of changed lists remembered for one exam. That is ample, because the centre polls every few
/// seconds.
const REMEMBERED_MAX: u64 = 20_000;

pub(super) struct Changes {
    pub(super) epoch: u64,
    exams: Mutex<BTreeMap<String, Log>>,
}

#[derive(Default)]
struct Log {
    count: u64,
    /// Every change with a number above this is still in `latest`.
    floor: u64,
    latest: BTreeMap<CandidateId, u64>,
}

impl Changes {
    pub(super) fn new(epoch: u64, exams: Vec<String>) -> Self {
        let exams = exams.into_iter().map(|exam| (exam, Log::default()));
        Self {
            epoch,
            exams: Mutex::new(exams.collect()),
        }
    }

    /// Records that the candidate's list has changed. Call it after the write, so that a cursor never covers a change
    /// that cannot be read yet.
    pub(super) fn note(&self, exam: &str, candidate: CandidateId) {
        let mut exams = lock(&self.exams);
        let log = exams.entry(exam.into()).or_default();
        log.count += 1;
        log.latest.insert(candidate, log.count);
        if log.latest.len() as u64 > REMEMBERED_MAX {
            log.floor = log.count - REMEMBERED_MAX / 2;
            log.latest.retain(|_, count| *count > log.floor);
        }
    }

    pub(super) fn cursors(&self) -> BTreeMap<String, String> {
        let cursor = |(exam, log): (&String, &Log)| (exam.clone(), format!("{:x}-{}", self.epoch, log.count));
        lock(&self.exams).iter().map(cursor).collect()
    }

    /// Returns the candidates whose lists have changed since `cursor`, or `None` if the cursor is unknown or too old.
    pub(super) fn since(&self, exam: &str, cursor: &str) -> Option<BTreeSet<CandidateId>> {
        let seen: u64 = cursor.strip_prefix(&format!("{:x}-", self.epoch))?.parse().ok()?;
        let exams = lock(&self.exams);
        let log = exams
            .get(exam)
            .filter(|log| (log.floor..=log.count).contains(&seen))?;
        let changed = log.latest.iter().filter(|(_, count)| **count > seen);
        Some(changed.map(|(candidate, _)| *candidate).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cursor_gives_all_later_changes_or_is_unknown() {
        let changes = Changes::new(7, vec!["tet".into()]);
        let first = changes.cursors()["tet"].clone();
        (0..REMEMBERED_MAX as u32).for_each(|number| changes.note("tet", CandidateId(number)));
        assert_eq!(changes.since("tet", &first).unwrap().len() as u64, REMEMBERED_MAX);

        let second = changes.cursors()["tet"].clone();
        let later = [3, 900_000].map(CandidateId);
        for candidate in later {
            changes.note("tet", candidate);
        }
        assert_eq!(changes.since("tet", &second), Some(later.into()));
        assert_eq!(changes.since("tet", &first), None);
        assert_eq!(Changes::new(8, vec!["tet".into()]).since("tet", &first), None);
    }
}
