//! The roster's candidates, and the pages in which released versions sent them to each district's nodes.
//!
//! No feed has these pages. A change still gives its page a new revision, because the revisions are stored rows.

mod choices;
mod clashes;
mod moves;
mod needs;
mod seats;

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    choices::Choices,
    hall::Seat,
    hash::Hash,
    ids::{CandidateId, DistrictId, Revision},
    limits::ROSTER_PAGE_MAX,
    needs::Needs,
    roster::Candidate,
};
use roaring::RoaringBitmap;
use serde::{Deserialize, Serialize};

use self::moves::MoveRow;
use crate::{
    model::{
        bounds::{NAME_BYTES_MAX, TITLE_BYTES_MAX, count_within, optional_text, text},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    storage::{
        paged_table::PagedTable,
        row::Offset,
        table::{Table, Tag},
    },
    tables::{cohorts::Group, registry::Registry},
};

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Roster {
    pub(crate) candidates: PagedTable<CandidateId, CandidateRow>,
    /// Candidates' moves to another district, deferred until their exam is over.
    pub(crate) moves: Table<CandidateId, MoveRow>,
    pub(crate) pages: Table<(DistrictId, Offset), PageRow>,
    /// The accessibility needs of the candidates who have any.
    pub(crate) needs: PagedTable<CandidateId, Needs>,
    /// The feed pages on which any candidate has or had accessibility needs.
    pub(crate) needs_pages: Table<(DistrictId, Offset), PageRow>,
    /// The candidates' seats. A candidate with a pending move may have a seat in both districts. A removed candidate's
    /// seat is kept, so that the removal can be undone.
    pub(crate) seats: PagedTable<(CandidateId, DistrictId), Seat>,
    /// The feed pages on which any candidate has or had a seat.
    pub(crate) seats_pages: Table<(DistrictId, Offset), PageRow>,
    /// The candidates' mediums and electives. Those of a removed candidate are kept until the number is reused.
    pub(crate) choices: PagedTable<CandidateId, Choices>,
    pub(crate) choices_pages: Table<(DistrictId, Offset), PageRow>,
    /// The candidates on each roster page, derived from `candidates`.
    pub(crate) page_index: PageIndex,
}

/// A candidate, and the number of the feed page that lists them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct CandidateRow {
    pub(crate) candidate: Candidate,
    pub(crate) page: u32,
}

/// The feed revision of one page of a district's roster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct PageRow {
    pub(crate) revision: Revision,
}

/// The candidates on each page of each district's roster.
pub(crate) type PageIndex = BTreeMap<(DistrictId, Offset), RoaringBitmap>;

/// The kinds of feed documents that a district receives for one page of its roster.
#[derive(Clone, Copy)]
enum PageKind {
    Roster,
    Needs,
    Seats,
    Choices,
}

impl Roster {
    pub(crate) fn new() -> Self {
        Self {
            candidates: PagedTable::new(Tag::Candidates),
            moves: Table::new(Tag::Moves),
            pages: Table::new(Tag::Pages),
            needs: PagedTable::new(Tag::Needs),
            needs_pages: Table::new(Tag::NeedsPages),
            seats: PagedTable::new(Tag::Seats),
            seats_pages: Table::new(Tag::SeatsPages),
            choices: PagedTable::new(Tag::Choices),
            choices_pages: Table::new(Tag::ChoicesPages),
            page_index: PageIndex::default(),
        }
    }

    /// Returns the district and roster page of a candidate.
    fn page_of(&self, id: CandidateId) -> Option<(DistrictId, Offset)> {
        let row = self.candidates.get(&id)?;
        Some((row.candidate.district, Offset(row.page)))
    }

    /// Gives these pages new feed revisions.
    fn send_pages(
        &mut self,
        registry: &mut Registry,
        kind: PageKind,
        pages: BTreeSet<(DistrictId, Offset)>,
        changes: &mut Changes,
    ) {
        for page in pages {
            let revision = registry.bump(changes);
            let table = match kind {
                PageKind::Roster => &mut self.pages,
                PageKind::Needs => &mut self.needs_pages,
                PageKind::Seats => &mut self.seats_pages,
                PageKind::Choices => &mut self.choices_pages,
            };
            table.put(changes, page, PageRow { revision });
        }
    }

    pub(crate) fn import_candidates(
        &mut self,
        registry: &mut Registry,
        candidates: &[Candidate],
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        self.check_import(registry, candidates)?;
        let (mut added, mut changed, mut unchanged) = (0, 0, 0);
        let [mut touched, mut with_needs, mut with_seats, mut with_choices] = [const { BTreeSet::new() }; 4];
        for candidate in candidates {
            // An import supersedes any deferred move of the candidate.
            self.moves.remove(changes, &candidate.id);
            let held = self.candidates.get(&candidate.id).cloned();
            match &held {
                Some(row) if row.candidate == *candidate => {
                    unchanged += 1;
                    continue;
                }
                Some(_) => changed += 1,
                None => added += 1,
            }
            let from = self.page_of(candidate.id);
            self.place(registry, candidate, held.as_ref(), &mut touched, changes);
            let to = self.page_of(candidate.id);
            if from != to && self.needs.contains(&candidate.id) {
                with_needs.extend(from.into_iter().chain(to));
            }
            if from != to && self.choices.contains(&candidate.id) {
                if from.is_none() {
                    self.choices.remove(changes, &candidate.id);
                } else {
                    with_choices.extend(from.into_iter().chain(to));
                }
            }
            if from != to {
                // Keep only the seat in the new district. A seat elsewhere is useless, and a new person with this
                // number must not inherit any seat.
                let kept = from.and(to);
                with_seats.extend(
                    from.into_iter()
                        .chain(kept)
                        .filter(|(district, _)| self.seats.contains(&(candidate.id, *district))),
                );
                self.retain_seats(
                    candidate.id,
                    kept.map(|(district, _)| district).as_slice(),
                    changes,
                );
            }
        }
        self.send_pages(registry, PageKind::Needs, with_needs, changes);
        self.send_pages(registry, PageKind::Seats, with_seats, changes);
        self.send_pages(registry, PageKind::Choices, with_choices, changes);
        self.send_pages(registry, PageKind::Roster, touched, changes);
        Ok(Outcome::Candidates {
            added,
            changed,
            unchanged,
        })
    }

    /// Removes a candidate from the roster with their accessibility needs and deferred move, and resends their feed
    /// pages. Their seats, medium and electives stay stored.
    pub(crate) fn remove_candidate(
        &mut self,
        registry: &mut Registry,
        id: CandidateId,
        changes: &mut Changes,
    ) {
        let Some(page) = self.page_of(id) else { return };
        if self.needs.contains(&id) {
            self.needs.remove(changes, &id);
            self.send_pages(registry, PageKind::Needs, [page].into(), changes);
        }
        if self.seats.contains(&(id, page.0)) {
            self.send_pages(registry, PageKind::Seats, [page].into(), changes);
        }
        if self.choices.contains(&id) {
            self.send_pages(registry, PageKind::Choices, [page].into(), changes);
        }
        self.moves.remove(changes, &id);
        self.unindex(registry, id);
        self.candidates.remove(changes, &id);
        self.send_pages(registry, PageKind::Roster, [page].into(), changes);
    }

    pub(crate) fn check_import(
        &self,
        registry: &Registry,
        candidates: &[Candidate],
    ) -> Result<(), Rejection> {
        count_within("candidates in one import", candidates.len(), ROSTER_PAGE_MAX)?;
        let mut seen = BTreeSet::new();
        let mut new = 0;
        for candidate in candidates {
            registry.known_district(candidate.district)?;
            text("a candidate's name", &candidate.name, TITLE_BYTES_MAX)?;
            optional_text("a roll number", &candidate.roll, NAME_BYTES_MAX)?;
            optional_text("a batch", &candidate.batch, NAME_BYTES_MAX)?;
            if !seen.insert(candidate.id) {
                return Err(Rejection::CandidateTwice(candidate.id));
            }
            new += usize::from(!self.candidates.contains(&candidate.id));
        }
        count_within(
            "candidates",
            self.candidates.len() + new,
            registry.capacity().candidates,
        )
    }

    fn place(
        &mut self,
        registry: &mut Registry,
        candidate: &Candidate,
        held: Option<&CandidateRow>,
        touched: &mut BTreeSet<(DistrictId, Offset)>,
        changes: &mut Changes,
    ) {
        let page = match held {
            Some(row) if row.candidate.district == candidate.district => Offset(row.page),
            Some(_) | None => self.page_with_room(candidate.district),
        };
        touched.extend(self.page_of(candidate.id));
        touched.insert((candidate.district, page));
        self.unindex(registry, candidate.id);
        self.candidates.put(
            changes,
            candidate.id,
            CandidateRow {
                candidate: candidate.clone(),
                page: page.0,
            },
        );
        self.index(registry, candidate.id);
    }

    /// Returns the number of the district's last page, or the next number if that page is full.
    fn page_with_room(&self, district: DistrictId) -> Offset {
        let pages = (district, Offset(0))..=(district, Offset(u32::MAX));
        match self.page_index.range(pages).next_back() {
            Some(((_, page), held)) if held.len() < ROSTER_PAGE_MAX as u64 => *page,
            Some(((_, page), _)) => Offset(page.0 + 1),
            None => Offset(0),
        }
    }

    pub(crate) fn index(&mut self, registry: &mut Registry, id: CandidateId) {
        if let Some(CandidateRow { candidate, page }) = self.candidates.get(&id) {
            self.page_index
                .entry((candidate.district, Offset(*page)))
                .or_default()
                .insert(id.0);
            registry
                .cohorts
                .insert(id, candidate.district, Group::Batch(&candidate.batch));
        }
    }

    fn unindex(&mut self, registry: &mut Registry, id: CandidateId) {
        if let Some(CandidateRow { candidate, page }) = self.candidates.get(&id) {
            self.page_index
                .entry((candidate.district, Offset(*page)))
                .or_default()
                .remove(id.0);
            registry
                .cohorts
                .remove(id, candidate.district, Group::Batch(&candidate.batch));
        }
    }

    /// Adds the emptied pages to the index after a restore. They count when a new candidate is placed.
    pub(crate) fn index_empty_pages(&mut self) {
        for (page, _) in self.pages.iter() {
            self.page_index.entry(*page).or_default();
        }
    }

    /// Copies an access code that was set in an exam to the candidate's roster entry, if they have one.
    pub(crate) fn set_code(
        &mut self,
        registry: &mut Registry,
        id: CandidateId,
        code_hash: Hash,
        changes: &mut Changes,
    ) {
        let Some(mut row) = self
            .candidates
            .get(&id)
            .filter(|row| row.candidate.code_hash != code_hash)
            .cloned()
        else {
            return;
        };
        row.candidate.code_hash = code_hash;
        self.candidates.put(changes, id, row);
        self.send_pages(
            registry,
            PageKind::Roster,
            self.page_of(id).into_iter().collect(),
            changes,
        );
    }
}
