//! Erases former candidates from the feed's files. The caller decides which of them are still needed.

use std::{collections::BTreeSet, io};

use protocol::{
    feed::DocumentKey,
    ids::{CandidateId, SittingId},
    roster::Candidate,
};

use super::{Catalogue, Cause, Documents, Feed, Stored};

impl Feed {
    /// Erases the candidates whom the board removed or moved and who are not needed, and returns how many.
    /// `is_needed` also gets the last sitting that the candidate may have begun.
    /// `erase_photo` runs before their rows are erased, so that a call after a crash still finds the candidates. Blocks
    /// on the disk.
    pub fn erase_former_candidates(
        &self,
        is_needed: impl Fn(&Catalogue, &Candidate, SittingId) -> bool,
        erase_photo: impl Fn(CandidateId) -> io::Result<()>,
    ) -> io::Result<usize> {
        let disk = &mut *self.disk();
        let catalogue = self.catalogue();
        let newest = catalogue.sittings.keys().copied().rfind(|id| !id.is_drill());
        disk.former.note_last_sitting(newest.unwrap_or(SittingId(0)))?;
        // After a crash between two writes, somebody can be both a former candidate and on a list.
        let done = disk
            .former
            .erasable()
            .filter(|(one, last)| !catalogue.knows(one.id) && !is_needed(&catalogue, one, *last));
        let ids: BTreeSet<CandidateId> = done.map(|(one, _)| one.id).collect();
        if !ids.is_empty() {
            ids.iter().copied().try_for_each(erase_photo)?;
            // Rewrite the append-only file, because its outdated pages still contain the erased candidates' names.
            disk.file.write_anew(&disk.documents)?;
            disk.former.erase(&ids)?;
            self.publish(disk.catalogue(&catalogue));
        }
        Ok(ids.len())
    }
}

/// Returns whether a change of documents comes from a restore of the centre. Only a restored centre drops a document,
/// or replaces one with another that is not newer.
pub(super) fn cause_of(held: &Documents, instead: &[Stored], gone: &[DocumentKey]) -> Cause {
    let goes_back = |entry: &Stored| {
        held.get(&entry.key())
            .is_some_and(|held| held.revision() >= entry.revision())
    };
    if !gone.is_empty() || instead.iter().any(goes_back) {
        Cause::Restore
    } else {
        Cause::Change
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::feed::tests::{candidate, page};

    #[test]
    fn whom_a_restored_centre_lacks_is_kept_until_the_board_removes_them() {
        let directory = tempfile::tempdir().unwrap();
        let open = || Feed::open(directory.path()).unwrap();
        let erase = || {
            open()
                .erase_former_candidates(|_, _, _| false, |_| Ok(()))
                .unwrap()
        };
        open().store(vec![page(9, vec![candidate(1, "Asha")])]).unwrap();
        open().reconcile(vec![page(5, Vec::new())], &[]).unwrap();
        assert_eq!(erase(), 0);
        open().store(vec![page(6, vec![candidate(1, "Asha")])]).unwrap();
        open().store(vec![page(7, Vec::new())]).unwrap();
        let failed = open().erase_former_candidates(|_, _, _| false, |_| Err(io::Error::other("read-only")));
        assert!(failed.is_err());
        assert_eq!([erase(), erase()], [1, 0]);
    }
}
