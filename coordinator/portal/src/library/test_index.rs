//! Which tests each candidate number is in, so that a sign-in opens only those. The index is compared with the tests'
//! folders at the start, after `import` or `doctor`, and a minute after an upload. Only changed folders are read.

use std::{
    collections::BTreeSet,
    fs, io,
    sync::{
        Arc, Mutex,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
};

use portal_format::wire::{TESTS_PER_PAGE, TestPage, TestsStatus};
use protocol::ids::CandidateId;

use super::{Library, TestShelf, test_entries::Entries};
use crate::lock::lock;

/// How many calls of [`TestIndex::refresh`] pass between a change and the saving of the index.
const REFRESHES_PER_SAVE: u32 = 60;

pub(crate) struct TestIndex {
    pub(crate) shelf: TestShelf,
    /// The lock is held while the entries are changed, so that a comparison loses no upload.
    upkeep: Mutex<Upkeep>,
    entries: Mutex<Entries>,
    epoch: AtomicU64,
}

struct Upkeep {
    /// The shelf's announcement when it was last read.
    seen: Option<Vec<u8>>,
    /// The refreshes since the first change that is not saved, or `None` if there is no such change.
    unsaved_for: Option<u32>,
}

impl TestIndex {
    pub(crate) fn open(shelf: TestShelf) -> io::Result<Self> {
        let saved = fs::read(shelf.index_path()).ok();
        let entries = saved.and_then(|file| Entries::decode(&file, &shelf.board_key));
        let index = Self {
            upkeep: Mutex::new(Upkeep {
                seen: shelf.announcement()?,
                unsaved_for: None,
            }),
            entries: Mutex::new(entries.unwrap_or_default()),
            epoch: AtomicU64::new(rand::random()),
            shelf,
        };
        index.compare(&mut lock(&index.upkeep))?;
        Ok(index)
    }

    /// Updates the index if another process has changed the shelf, or if it is due to be saved. Otherwise it reads one
    /// small file. It is called once a second.
    pub(crate) fn refresh(&self) -> io::Result<()> {
        let (mut upkeep, announcement) = (lock(&self.upkeep), self.shelf.announcement()?);
        upkeep.unsaved_for = upkeep.unsaved_for.map(|count| count + 1);
        if upkeep.seen != announcement {
            self.compare(&mut upkeep)?;
            upkeep.seen = announcement;
            self.epoch.store(rand::random(), Relaxed);
        } else if upkeep.unsaved_for >= Some(REFRESHES_PER_SAVE) {
            self.compare(&mut upkeep)?;
        }
        Ok(())
    }

    /// Reads the tests whose folders have changed, and saves the index. If a test is lost, a new epoch begins, in which
    /// the centre finds it missing.
    fn compare(&self, upkeep: &mut Upkeep) -> io::Result<()> {
        upkeep.unsaved_for = None;
        let present: BTreeSet<String> = self.shelf.names()?.into_iter().collect();
        let (before, mut has_news) = (lock(&self.entries).count, false);
        lock(&self.entries).retain(&present);
        for exam in &present {
            let stamp = self.shelf.stamp(exam);
            if stamp.is_some() && lock(&self.entries).get(exam).and_then(|one| one.stamp) == stamp {
                continue;
            }
            match self.shelf.library(exam) {
                Ok(library) => {
                    let mut entries = lock(&self.entries);
                    entries.add(exam, &library.catalogue(), stamp);
                    has_news |= entries.get(exam).is_some_and(|one| one.stamp.is_some());
                    upkeep.unsaved_for = upkeep.unsaved_for.or(stamp.is_none().then_some(0));
                }
                Err(error) => {
                    tracing::error!(exam, %error, "a test's folder cannot be read");
                    lock(&self.entries).add_unreadable(exam);
                }
            }
        }
        let has_lost = lock(&self.entries).count < before;
        if has_lost {
            self.epoch.store(rand::random(), Relaxed);
        }
        if has_news || has_lost {
            let file = lock(&self.entries).encode(&self.shelf.board_key);
            if let Err(error) = file
                .map_err(io::Error::other)
                .and_then(|file| self.shelf.save_index(&file))
            {
                tracing::warn!(%error, "the index of the tests cannot be saved, so the next start takes longer");
            }
        }
        Ok(())
    }

    /// Updates the index after a file was installed in a test's `library`.
    pub(crate) fn note(&self, exam: &str, library: &Library) {
        let mut upkeep = lock(&self.upkeep);
        upkeep.unsaved_for.get_or_insert(0);
        lock(&self.entries).add(exam, &library.catalogue(), None);
    }

    /// Verifies a test that counts as intact. If it is not, a new epoch begins, in which the centre finds it missing.
    pub(crate) fn check(&self, exam: &str) -> io::Result<()> {
        let is_intact = || {
            lock(&self.entries)
                .get(exam)
                .is_some_and(|one| one.revision.is_some())
        };
        if !is_intact() {
            return Ok(());
        }
        let library = self.shelf.library(exam)?;
        library.check_all();
        library.refresh()?;
        self.note(exam, &library);
        if !is_intact() {
            self.shelf.touch(exam)?;
            self.shelf.announce_change()?;
        }
        Ok(())
    }

    pub(crate) fn has_unreadable(&self) -> bool {
        !lock(&self.entries).unreadable.is_empty()
    }

    pub(crate) fn tests_of(&self, candidate: CandidateId) -> Vec<Arc<str>> {
        lock(&self.entries).tests_of(candidate)
    }

    pub(crate) fn status(&self) -> TestsStatus {
        let entries = lock(&self.entries);
        TestsStatus {
            epoch: self.epoch.load(Relaxed).to_string(),
            count: entries.count,
            newest: entries.newest,
        }
    }

    pub(crate) fn page(&self, after: Option<&str>) -> TestPage {
        let entries = lock(&self.entries);
        let intact = entries
            .after(after)
            .filter_map(|(name, one)| Some((name.to_owned(), one.revision?)));
        intact.take(TESTS_PER_PAGE).collect()
    }
}
