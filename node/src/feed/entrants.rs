//! Looks candidates up in the pages of an exam's list. It copies no row, and decodes a page only when one of its rows
//! is read.

use std::sync::Arc;

use protocol::{
    exam::{Entrant, ExamId},
    feed::{Document, DocumentKey, FeedEntry},
    ids::CandidateId,
};

use super::{document_file::Documents, stored::Stored};

/// All pages of one exam's list, as a map by candidate.
#[derive(Debug, Default)]
pub struct Entrants {
    pages: Vec<Stored>,
    /// The rows' positions, sorted by candidate. If a candidate is on two pages, the later page wins.
    index: Vec<Position>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Position {
    id: CandidateId,
    page: u32,
    row: u32,
}

impl Entrants {
    /// Builds the map from the pages of `exam` in `documents`. Returns `self` if no page has changed.
    pub(super) fn updated(self: &Arc<Self>, documents: &Documents, exam: ExamId) -> Arc<Self> {
        let keys = DocumentKey::Entrants(exam, 0)..=DocumentKey::Entrants(exam, u32::MAX);
        let pages = documents.range(keys).map(|(_, page)| page);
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
        Arc::new(Self { pages, index })
    }

    /// Returns the candidate's row. Its page stays decoded afterwards.
    pub fn get(&self, id: CandidateId) -> Option<&Entrant> {
        let at = self.position(id)?;
        rows(self.pages[at.page as usize].entry()).get(at.row as usize)
    }

    /// Returns whether the candidate has a row. Decodes no page.
    pub fn contains(&self, id: CandidateId) -> bool {
        self.position(id).is_some()
    }

    /// Visits every row without leaving pages decoded. It is too slow to call on every request or timer tick.
    pub fn scan(&self, mut visit: impl FnMut(&Entrant)) {
        for (number, page) in (0..).zip(&self.pages) {
            for (at, row) in positions(number, page).zip(rows(&page.peek())) {
                if self.position(at.id) == Some(at) {
                    visit(row);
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
            .filter(|id| !later.contains(*id))
    }

    fn position(&self, id: CandidateId) -> Option<Position> {
        let found = self.index.binary_search_by_key(&id, |at| at.id);
        found.ok().map(|found| self.index[found])
    }
}

fn rows(page: &FeedEntry) -> &[Entrant] {
    match &page.document {
        Document::Entrants(page) => &page.entrants,
        _ => &[],
    }
}

fn positions(number: u32, page: &Stored) -> impl Iterator<Item = Position> {
    (0..).zip(page.ids()).map(move |(row, id)| Position {
        id: *id,
        page: number,
        row,
    })
}
