//! What a district's nodes know of tests. Tests are many, so no document lists those that are over.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{DocumentKey, Retired};
use crate::{exam::ExamId, sitting::Sitting, time::Instant};

/// Tells a district's own nodes that an exam is a test.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "StoredNotice", into = "StoredNotice")]
pub struct TestNotice {
    /// Whether an examiner owns the test, so that it is kept apart from the board's exams. It is `false` for a test of
    /// one PC's sole officer.
    pub is_walled: bool,
    /// Whether the test closes by itself and then shows the marks.
    pub closes_itself: bool,
    /// Whether the test needs no invigilator, and may be open for days.
    pub is_unsupervised: bool,
    /// The portal's public address, or `None` if the centre knows none. On one PC the node's own address leads there.
    pub marks_url: Option<String>,
}

/// The encoded form of a [`TestNotice`]. Release 0.8.0 stored `closes_itself` as a boolean in the byte that now has the
/// flags, so its documents decode unchanged.
#[derive(Serialize, Deserialize)]
struct StoredNotice {
    is_walled: bool,
    flags: u8,
    marks_url: Option<String>,
}

const CLOSES_ITSELF: u8 = 1;
const UNSUPERVISED: u8 = 2;

/// Retires every test that is not listed here, whose notice is older than this document, and whose sittings were all
/// planned to close before `before`. A test that is missing from the feed and not that old was lost in a restore.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetiredTests {
    /// The time before which the retired tests were last used.
    pub before: Instant,
    /// The district's tests that stayed in the feed when this document was made.
    pub current: BTreeSet<ExamId>,
}

/// Selects all documents of some tests.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TestDocuments {
    /// The selected tests.
    pub exams: BTreeSet<ExamId>,
    /// Their sittings, and the papers that no other sitting uses.
    pub parts: Retired,
}

impl TestNotice {
    /// Creates the notice of a test that has an invigilator.
    pub fn new(is_walled: bool, closes_itself: bool, marks_url: Option<String>) -> Self {
        Self {
            is_walled,
            closes_itself,
            is_unsupervised: false,
            marks_url,
        }
    }

    /// Returns this notice for a test that needs no invigilator.
    #[must_use]
    pub fn unsupervised(self) -> Self {
        Self {
            is_unsupervised: true,
            ..self
        }
    }
}

impl From<StoredNotice> for TestNotice {
    fn from(stored: StoredNotice) -> Self {
        Self {
            is_walled: stored.is_walled,
            closes_itself: stored.flags & CLOSES_ITSELF != 0,
            is_unsupervised: stored.flags & UNSUPERVISED != 0,
            marks_url: stored.marks_url,
        }
    }
}

impl From<TestNotice> for StoredNotice {
    fn from(notice: TestNotice) -> Self {
        let flag = |is_set, bit| if is_set { bit } else { 0 };
        Self {
            is_walled: notice.is_walled,
            flags: flag(notice.closes_itself, CLOSES_ITSELF) | flag(notice.is_unsupervised, UNSUPERVISED),
            marks_url: notice.marks_url,
        }
    }
}

impl RetiredTests {
    /// Creates a value.
    pub fn new(before: Instant, current: BTreeSet<ExamId>) -> Self {
        Self { before, current }
    }
}

impl TestDocuments {
    /// Selects the documents of `exams` in a feed whose sittings are `sittings`.
    pub fn new<'a>(exams: BTreeSet<ExamId>, sittings: impl IntoIterator<Item = &'a Sitting>) -> Self {
        let (own, others): (Vec<&Sitting>, Vec<&Sitting>) = sittings
            .into_iter()
            .partition(|one| one.exam().is_some_and(|exam| exams.contains(&exam)));
        let mut parts = Retired {
            sittings: own.iter().map(|one| one.id).collect(),
            papers: own.iter().map(|one| one.paper).collect(),
        };
        for other in others {
            parts.papers.remove(&other.paper);
        }
        Self { exams, parts }
    }

    /// Returns whether the document with `key` is selected.
    pub fn covers(&self, key: DocumentKey) -> bool {
        self.parts.covers(key) || key.exam().is_some_and(|exam| self.exams.contains(&exam))
    }
}
