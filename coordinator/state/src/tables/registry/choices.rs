//! Candidates' mediums and electives, and the electives that papers offer.

use std::collections::BTreeSet;

use protocol::{
    choices::{Choices, ChoicesPage, ElectiveItems, PAPER_ELECTIVES_MAX},
    hash::Hash,
    ids::{CandidateId, DistrictId},
    limits::{ITEMS_MAX, ROSTER_PAGE_MAX},
};

use super::{Registry, roster::PageKind};
use crate::model::{
    bounds::{check_choices, count_within, room},
    effects::{Changes, Outcome},
    rejection::Rejection,
};

impl Registry {
    /// Replaces candidates' choices, skipping candidates who are not on the roster.
    pub(crate) fn set_choices(
        &mut self,
        candidates: &[(CandidateId, Choices)],
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        count_within("candidates in one import", candidates.len(), ROSTER_PAGE_MAX)?;
        candidates
            .iter()
            .try_for_each(|(_, choices)| check_choices(choices))?;
        let mut touched = BTreeSet::new();
        for (id, choices) in candidates {
            let is_same = self.choices.get(id).unwrap_or(Choices::NONE) == choices;
            let Some(page) = self.page_of(*id).filter(|_| !is_same) else {
                continue;
            };
            touched.insert(page);
            if choices == Choices::NONE {
                self.choices.remove(changes, id);
            } else {
                self.choices.put(changes, *id, choices.clone());
            }
        }
        self.send_pages(PageKind::Choices, touched, changes);
        Ok(Outcome::Done)
    }

    pub(crate) fn choices_page(&self, district: DistrictId, page: u32) -> ChoicesPage {
        let candidates = self.values_on_page(district, page, |id| self.choices.get(&id).cloned());
        ChoicesPage { page, candidates }
    }

    pub(crate) fn set_electives(
        &mut self,
        blob: Hash,
        electives: &ElectiveItems,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        // Allow twice as many rows as papers, because an interrupted import leaves a row without a paper.
        room(
            "papers with electives",
            self.electives.len(),
            2 * self.capacity().papers,
        )?;
        count_within("electives of a paper", electives.0.len(), PAPER_ELECTIVES_MAX)?;
        count_within("items", electives.0.values().map(BTreeSet::len).sum(), ITEMS_MAX)?;
        self.electives.put(changes, blob, electives.clone());
        Ok(Outcome::Done)
    }
}
