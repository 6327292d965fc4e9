//! Deletes the sittings, papers and tests that the centre has [retired](Retired), except sittings that still have records in
//! the logs.

use std::{
    collections::{BTreeSet, HashSet},
    io,
};

use protocol::{
    feed::{Document, DocumentKey, Retired},
    sitting::Sitting,
};

use super::{Catalogue, Documents, Feed, Stored, retired_tests};

impl Feed {
    /// Deletes retired documents and their blobs, and returns the number of documents. A sitting for which `is_logged`
    /// is true is kept, and a paper is kept as long as any of its sittings. Blocks on the disk.
    pub fn forget_retired(&self, is_logged: impl Fn(&Sitting) -> bool) -> io::Result<usize> {
        let disk = &mut *self.disk();
        let before = self.catalogue();
        let (mut done, mut gone) = listed(&disk.documents, &before, &is_logged);
        let is_test_logged = |planned: &Sitting| before.sittings.get(&planned.id).is_some_and(&is_logged);
        for key in retired_tests::erasable(&disk.documents, is_test_logged) {
            done.sittings.extend(key.sitting());
            done.papers.extend(key.paper());
            gone.insert(key);
        }
        if gone.is_empty() {
            return Ok(0);
        }
        // Delete the documents after their amendments and keys, so that the next call still finds them after a crash.
        disk.amendments.forget(&done.sittings)?;
        disk.unlocked.forget(&done.papers)?;
        let mut documents = disk.documents.clone();
        documents.retain(|key, _| !gone.contains(key));
        disk.file.write_anew(&documents)?;
        disk.documents = documents;
        if gone.iter().any(|key| disk.lapsed.contains(key)) {
            disk.lapsed.settle(gone.iter().copied(), &[])?;
        }
        self.publish(disk.catalogue(&before));
        let staying: HashSet<_> = self
            .catalogue()
            .papers
            .values()
            .map(|notice| notice.blob)
            .collect();
        for notice in before.papers.values() {
            if !staying.contains(&notice.blob) {
                self.shared.blobs.remove(notice.blob)?;
            }
        }
        Ok(gone.len())
    }
}

/// Returns the part of the stored [`Retired`] list that may be deleted, and the keys of its stored documents.
fn listed(
    documents: &Documents,
    catalogue: &Catalogue,
    is_logged: impl Fn(&Sitting) -> bool,
) -> (Retired, BTreeSet<DocumentKey>) {
    let list = documents.get(&DocumentKey::Retired);
    let Some((list, mut done)) = list.zip(among(list).cloned()) else {
        return (Retired::default(), BTreeSet::new());
    };
    // A document that is newer than the retirement list has been reinstated, and the next list will show that.
    let is_older = |key: &DocumentKey| {
        documents
            .get(key)
            .is_some_and(|held| held.revision() < list.revision())
    };
    for sitting in catalogue.sittings.values() {
        let is_retired = done.sittings.contains(&sitting.id) && is_older(&DocumentKey::Sitting(sitting.id));
        if !is_retired || is_logged(sitting) {
            done.sittings.remove(&sitting.id);
            done.papers.remove(&sitting.paper);
        }
    }
    let held = documents.keys().copied();
    let gone = held.filter(|key| done.covers(*key) && is_older(key)).collect();
    (done, gone)
}

pub(super) fn among<'a>(entries: impl IntoIterator<Item = &'a Stored>) -> Option<&'a Retired> {
    entries
        .into_iter()
        .find_map(|entry| match &entry.unless_page()?.document {
            Document::Retired(retired) => Some(retired),
            _ => None,
        })
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use protocol::{
        exam::batch_of,
        feed::{FeedEntry, Release},
        hash::Hash,
        ids::{DistrictId, Revision, SittingId},
        time::Instant,
    };

    use super::*;
    use crate::feed::{
        Origin,
        tests::{PAPER, announce, candidate, page},
    };

    const SEALED: Bytes = Bytes::from_static(b"sealed");

    fn at(revision: u64, document: Document) -> FeedEntry {
        FeedEntry {
            revision: Revision(revision),
            document,
        }
    }

    fn sitting(id: u32) -> Document {
        Document::Sitting(Sitting {
            id: SittingId(id),
            title: "Morning".into(),
            paper: PAPER,
            opens: Instant(0),
            closes: Instant(1),
            duration_ms: 1,
            districts: vec![DistrictId(1)],
            batch: batch_of("tet"),
            order_secret: Hash::ZERO,
        })
    }

    fn retired(revision: u64) -> FeedEntry {
        let retired = Retired {
            sittings: [SittingId(1)].into(),
            papers: [PAPER].into(),
        };
        at(revision, Document::Retired(retired))
    }

    fn after_an_exam(directory: &tempfile::TempDir) -> Feed {
        let feed = Feed::open(directory.path()).unwrap();
        let release = Document::Release(Release {
            paper: PAPER,
            key: [7; 32],
        });
        let list = page(1, vec![candidate(1, "Asha Kale")]);
        feed.store(vec![
            list,
            announce(2, &SEALED),
            at(3, sitting(1)),
            at(4, release),
        ])
        .unwrap();
        feed.import_paper(&SEALED).unwrap();
        feed
    }

    fn is_on_disk(directory: &tempfile::TempDir, wanted: &[u8]) -> bool {
        let files = ["feed", "blobs"].map(|name| std::fs::read_dir(directory.path().join(name)).unwrap());
        let mut files = files
            .into_iter()
            .flatten()
            .map(|file| std::fs::read(file.unwrap().path()).unwrap());
        files.any(|bytes| bytes.windows(wanted.len()).any(|part| part == wanted))
    }

    #[test]
    fn what_a_bundle_retires_stays_with_its_logs_and_then_leaves_the_disk() {
        let directory = tempfile::tempdir().unwrap();
        let feed = after_an_exam(&directory);
        let origin = Origin {
            made: Instant(9),
            revision: Revision(9),
        };
        feed.import(origin, vec![page(9, Vec::new()), retired(9)], origin.made)
            .unwrap();
        assert!(feed.catalogue().lapsed.is_empty(), "it is no restored centre");
        let traces = [&b"Asha Kale"[..], b"Morning", b"sealed", &[7; 32]];
        assert_eq!(feed.forget_retired(|_| true).unwrap(), 0);
        assert_eq!(traces.map(|trace| is_on_disk(&directory, trace)), [true; 4]);

        assert_eq!(feed.forget_retired(|_| false).unwrap(), 3);
        assert_eq!(
            feed.erase_former_candidates(|_, _, _| false, |_| Ok(())).unwrap(),
            1
        );
        feed.put_back().unwrap();
        assert_eq!(traces.map(|trace| is_on_disk(&directory, trace)), [false; 4]);
        assert!(feed.missing_blobs().is_empty() && feed.catalogue().sittings.is_empty());
    }

    #[test]
    fn a_paper_that_is_used_again_stays_before_the_next_list_has_come() {
        let directory = tempfile::tempdir().unwrap();
        let feed = after_an_exam(&directory);
        feed.store(vec![retired(9), at(10, sitting(2))]).unwrap();
        assert_eq!(feed.forget_retired(|_| false).unwrap(), 1);
        assert!(feed.catalogue().releases.contains_key(&PAPER) && feed.has_blob(Hash::blake3(&SEALED)));
    }

    #[test]
    fn a_restored_centre_that_forgot_the_retirement_takes_it_back() {
        let directory = tempfile::tempdir().unwrap();
        let feed = after_an_exam(&directory);
        feed.store(vec![retired(9)]).unwrap();
        feed.forget_retired(|_| false).unwrap();
        feed.reconcile(
            vec![announce(2, &SEALED), at(3, sitting(1))],
            &[DocumentKey::Retired],
        )
        .unwrap();
        assert_eq!(feed.forget_retired(|_| false).unwrap(), 0);
        assert_eq!(feed.missing_blobs(), [Hash::blake3(&SEALED)]);
    }
}
