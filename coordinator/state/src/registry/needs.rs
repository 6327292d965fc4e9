//! Candidates' needs. A district gets them page by page beside its roster, and only those of its own candidates.

use std::collections::BTreeSet;

use protocol::{
    feed::NeedsPage,
    ids::{CandidateId, DistrictId},
    limits::ROSTER_PAGE_MAX,
    needs::Needs,
};

use super::{PageRow, Registry};
use crate::{
    bounds::count_within,
    effects::{Changes, Outcome},
    rejection::Rejection,
    row::Offset,
};

impl Registry {
    /// Replaces the needs of those who are registered.
    pub(crate) fn set_needs(
        &mut self,
        candidates: &[(CandidateId, Needs)],
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        count_within("candidates in one import", candidates.len(), ROSTER_PAGE_MAX)?;
        let mut touched = BTreeSet::new();
        for (id, needs) in candidates {
            let is_same = self.needs.get(id).map_or(needs.is_empty(), |held| held == needs);
            let Some(page) = self.page_of(*id).filter(|_| !is_same) else {
                continue;
            };
            touched.insert(page);
            if needs.is_empty() {
                self.needs.remove(changes, id);
            } else {
                self.needs.put(changes, *id, needs.clone());
            }
        }
        self.send_needs(touched, changes);
        Ok(Outcome::Done)
    }

    /// Where a candidate stands.
    pub(super) fn page_of(&self, id: CandidateId) -> Option<(DistrictId, Offset)> {
        let row = self.candidates.get(&id)?;
        Some((row.candidate.district, Offset(row.page)))
    }

    /// The needs of these pages go to their districts again.
    pub(super) fn send_needs(&mut self, pages: BTreeSet<(DistrictId, Offset)>, changes: &mut Changes) {
        for page in pages {
            let revision = self.bump(changes);
            self.needs_pages.put(changes, page, PageRow { revision });
        }
    }

    pub(crate) fn needs_page(&self, district: DistrictId, page: u32) -> NeedsPage {
        let on_page = self
            .page_index
            .get(&(district, Offset(page)))
            .into_iter()
            .flatten();
        let candidates = on_page
            .filter_map(|id| Some((*id, self.needs.get(id)?.clone())))
            .collect();
        NeedsPage { page, candidates }
    }
}
