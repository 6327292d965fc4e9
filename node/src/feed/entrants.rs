//! Looks candidates up in the feed's pages: roster, accessibility needs, seats, choices, and each exam's list. It
//! copies no row, and decodes a page only when one of its rows is read.

use std::{marker::PhantomData, sync::Arc};

use protocol::{
    choices::Choices,
    exam::Entrant,
    feed::{Document, DocumentKey},
    hall::Seat,
    ids::CandidateId,
    needs::Needs,
    roster::Candidate,
};

use super::{document_file::Documents, stored::Stored};

/// The data that one kind of page has for a candidate.
pub trait Row: 'static {
    /// Returns the row with index `row`, or `None` if `page` is of another kind or shorter.
    fn at(page: &Document, row: usize) -> Option<&Self>;
}

/// All pages of one kind, as a map by candidate.
#[derive(Debug)]
pub struct Paged<T> {
    pages: Vec<Stored>,
    /// The rows' positions, sorted by candidate. If a candidate is on two pages, the later page wins.
    index: Vec<Position>,
    rows: PhantomData<T>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Position {
    id: CandidateId,
    page: u32,
    row: u32,
}

impl<T> Default for Paged<T> {
    fn default() -> Self {
        Self {
            pages: Vec::new(),
            index: Vec::new(),
            rows: PhantomData,
        }
    }
}

impl<T: Row> Paged<T> {
    /// Builds the map from the pages in `documents`, where `key` maps a page number to its document key. Returns `self`
    /// if no page has changed.
    pub(super) fn updated(
        self: &Arc<Self>,
        documents: &Documents,
        key: impl Fn(u32) -> DocumentKey,
    ) -> Arc<Self> {
        let pages = documents.range(key(0)..=key(u32::MAX)).map(|(_, page)| page);
        if pages.clone().eq(&self.pages) {
            return Arc::clone(self);
        }
        let pages: Vec<Stored> = pages.cloned().collect();
        let mut index = Vec::with_capacity(pages.iter().map(|page| page.ids().len()).sum());
        index.extend(
            (0..)
                .zip(&pages)
                .flat_map(|(number, page)| positions(number, page)),
        );
        index.sort_unstable_by_key(|at| (at.id, std::cmp::Reverse((at.page, at.row))));
        index.dedup_by_key(|at| at.id);
        Arc::new(Self {
            pages,
            index,
            rows: PhantomData,
        })
    }

    /// Returns the candidate's row. Its page stays decoded afterwards.
    pub fn get(&self, id: &CandidateId) -> Option<&T> {
        self.row(self.position(*id)?)
    }

    /// Returns whether the candidate has a row. Decodes no page.
    pub fn contains_key(&self, id: &CandidateId) -> bool {
        self.position(*id).is_some()
    }

    pub fn len(&self) -> usize {
        self.index.len()
    }

    pub fn is_empty(&self) -> bool {
        self.index.is_empty()
    }

    /// Visits every row without leaving pages decoded. It is too slow to call on every request or timer tick.
    pub fn scan(&self, mut visit: impl FnMut(CandidateId, &T)) {
        for (number, page) in (0..).zip(&self.pages) {
            let entry = page.peek();
            for at in positions(number, page).filter(|at| self.counts(*at)) {
                if let Some(row) = T::at(&entry.document, at.row as usize) {
                    visit(at.id, row);
                }
            }
        }
    }

    /// Returns the candidates who have a row, in ascending order.
    pub fn ids(&self) -> impl Iterator<Item = CandidateId> {
        self.index.iter().map(|at| at.id)
    }

    /// Returns the candidates who have a row here and none in `later`. Only pages that differ are examined.
    pub(super) fn missing_from(&self, later: &Self) -> impl Iterator<Item = CandidateId> {
        let pages = self.pages.iter().enumerate();
        let changed = pages.filter(|(number, page)| later.pages.get(*number) != Some(*page));
        changed
            .flat_map(|(_, page)| page.ids())
            .copied()
            .filter(|id| !later.contains_key(id))
    }

    fn position(&self, id: CandidateId) -> Option<Position> {
        let found = self.index.binary_search_by_key(&id, |at| at.id);
        found.ok().map(|found| self.index[found])
    }

    fn counts(&self, at: Position) -> bool {
        self.position(at.id) == Some(at)
    }

    fn row(&self, at: Position) -> Option<&T> {
        T::at(&self.pages[at.page as usize].entry().document, at.row as usize)
    }
}

impl Paged<Candidate> {
    /// Returns the candidates of `batch`, or all candidates if `batch` is empty.
    pub fn of_batch(&self, batch: &str) -> impl Iterator<Item = &Candidate> {
        (0..)
            .zip(&self.pages)
            .filter(|(_, page)| page.has_batch(batch))
            .flat_map(|(number, page)| positions(number, page))
            .filter(|at| self.counts(*at))
            .filter_map(|at| self.row(at))
            .filter(move |one| batch.is_empty() || one.batch == batch)
    }

    /// A cheap pre-filter for [`Self::of_batch`]: `false` means that the candidate is certainly not in `batch`. Decodes
    /// no page.
    pub fn may_be_of_batch(&self, id: CandidateId, batch: &str) -> bool {
        self.position(id)
            .is_some_and(|at| self.pages[at.page as usize].has_batch(batch))
    }
}

fn positions(number: u32, page: &Stored) -> impl Iterator<Item = Position> {
    (0..).zip(page.ids()).map(move |(row, id)| Position {
        id: *id,
        page: number,
        row,
    })
}

#[cfg(test)]
impl<T: Row> std::ops::Index<&CandidateId> for Paged<T> {
    type Output = T;

    fn index(&self, id: &CandidateId) -> &T {
        self.get(id).unwrap()
    }
}

impl Row for Candidate {
    fn at(page: &Document, row: usize) -> Option<&Self> {
        let Document::Roster(page) = page else { return None };
        page.candidates.get(row)
    }
}

impl Row for Entrant {
    fn at(page: &Document, row: usize) -> Option<&Self> {
        let Document::Entrants(page) = page else {
            return None;
        };
        page.entrants.get(row)
    }
}

impl Row for Needs {
    fn at(page: &Document, row: usize) -> Option<&Self> {
        let Document::Needs(page) = page else { return None };
        page.candidates.get(row).map(|(_, value)| value)
    }
}

impl Row for Seat {
    fn at(page: &Document, row: usize) -> Option<&Self> {
        let Document::Seats(page) = page else { return None };
        page.candidates.get(row).map(|(_, value)| value)
    }
}

impl Row for Choices {
    fn at(page: &Document, row: usize) -> Option<&Self> {
        let Document::Choices(page) = page else {
            return None;
        };
        page.candidates.get(row).map(|(_, value)| value)
    }
}

#[cfg(test)]
impl<const N: usize> From<[(CandidateId, Candidate); N]> for Paged<Candidate> {
    fn from(rows: [(CandidateId, Candidate); N]) -> Self {
        let page = Stored::from(super::tests::page(1, rows.map(|(_, one)| one).into()));
        Arc::into_inner(Arc::new(Self::default()).updated(&[(page.key(), page)].into(), DocumentKey::Roster))
            .unwrap()
    }
}
