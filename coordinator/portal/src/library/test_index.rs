//! Which tests each candidate number is in, so that a sign-in opens only those. The index is in memory, and is built
//! from the numbers that the codes files have unencrypted. It is built at the start, and after `import` or `doctor`.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    io,
    ops::Bound,
    sync::{Arc, Mutex},
};

use portal_format::{
    signed_file::Revision,
    wire::{TESTS_PER_PAGE, TestPage, TestsStatus},
};
use protocol::{ids::CandidateId, time::Instant};

use super::{Catalogue, Library, TestShelf};
use crate::lock::lock;

pub(crate) struct TestIndex {
    pub(crate) shelf: TestShelf,
    /// The shelf's announcement when it was last read. The lock is held while the index is changed, so that a rebuild
    /// loses no upload.
    seen: Mutex<Option<Vec<u8>>>,
    entries: Mutex<Entries>,
}

#[derive(Default)]
struct Entries {
    epoch: u64,
    newest: Revision,
    /// The revisions of the tests whose files are intact.
    revisions: BTreeMap<Arc<str>, Revision>,
    by_candidate: HashMap<CandidateId, Vec<Arc<str>>>,
    /// The tests whose list of candidates cannot be read. Anybody may be in them.
    unreadable: BTreeSet<String>,
}

impl TestIndex {
    pub(crate) fn open(shelf: TestShelf) -> io::Result<Self> {
        Ok(Self {
            seen: Mutex::new(shelf.announcement()?),
            entries: Mutex::new(Entries::read(&shelf)?),
            shelf,
        })
    }

    /// Rebuilds the index if another process has changed the shelf. Otherwise it reads one small file.
    pub(crate) fn refresh(&self) -> io::Result<()> {
        let (mut seen, announcement) = (lock(&self.seen), self.shelf.announcement()?);
        if *seen != announcement {
            let entries = Entries::read(&self.shelf)?;
            *lock(&self.entries) = entries;
            *seen = announcement;
        }
        Ok(())
    }

    /// Updates the index after a file was installed in a test's `library`.
    pub(crate) fn note(&self, exam: &str, library: &Library) {
        let _changing = lock(&self.seen);
        lock(&self.entries).add(exam, &library.catalogue());
    }

    /// Verifies a test that counts as intact. If it is not, a new epoch begins, in which the centre finds it missing.
    pub(crate) fn check(&self, exam: &str) -> io::Result<()> {
        let is_intact = || lock(&self.entries).revisions.contains_key(exam);
        if !is_intact() {
            return Ok(());
        }
        let library = self.shelf.library(exam)?;
        library.check_all();
        library.refresh()?;
        self.note(exam, &library);
        if !is_intact() {
            self.shelf.announce_change()?;
        }
        Ok(())
    }

    pub(crate) fn has_unreadable(&self) -> bool {
        !lock(&self.entries).unreadable.is_empty()
    }

    pub(crate) fn tests_of(&self, candidate: CandidateId) -> Vec<Arc<str>> {
        let entries = lock(&self.entries);
        entries.by_candidate.get(&candidate).cloned().unwrap_or_default()
    }

    pub(crate) fn status(&self) -> TestsStatus {
        let entries = lock(&self.entries);
        TestsStatus {
            epoch: entries.epoch.to_string(),
            count: entries.revisions.len(),
            newest: entries.newest,
        }
    }

    pub(crate) fn page(&self, after: Option<&str>) -> TestPage {
        let entries = lock(&self.entries);
        let from = after.map_or(Bound::Unbounded, Bound::Excluded);
        let page = entries.revisions.range::<str, _>((from, Bound::Unbounded));
        page.take(TESTS_PER_PAGE)
            .map(|(name, revision)| (name.to_string(), *revision))
            .collect()
    }
}

impl Entries {
    fn read(shelf: &TestShelf) -> io::Result<Self> {
        let mut entries = Self {
            epoch: rand::random(),
            ..Self::default()
        };
        for exam in shelf.names()? {
            match shelf.library(&exam) {
                Ok(library) => entries.add(&exam, &library.catalogue()),
                Err(error) => {
                    tracing::error!(exam, %error, "a test's folder cannot be read");
                    entries.unreadable.insert(exam);
                }
            }
        }
        Ok(entries)
    }

    /// Adds a test once it has its marks file, which the centre sends last.
    fn add(&mut self, exam: &str, catalogue: &Catalogue) {
        self.revisions.remove(exam);
        self.unreadable.remove(exam);
        let files = catalogue.exams.get(exam);
        let marks = files.and_then(|one| one.marks.as_ref());
        if marks.is_none() && catalogue.damaged.is_empty() {
            return;
        }
        let Some(candidates) = files.and_then(|one| one.codes.as_ref()?.candidates().ok()) else {
            self.unreadable.insert(exam.into());
            return;
        };
        let name = Arc::<str>::from(exam);
        for candidate in candidates {
            let own = self.by_candidate.entry(candidate).or_default();
            if !own.contains(&name) {
                own.push(name.clone());
            }
        }
        let has_all = files.is_some_and(|one| one.require_live_after(0, Instant(i64::MAX)).is_ok());
        if let Some(marks) = marks.filter(|_| has_all && catalogue.damaged.is_empty()) {
            let revision = marks.file().revision();
            self.newest = self.newest.max(revision);
            self.revisions.insert(name, revision);
        }
    }
}
