//! Candidates' accessibility needs.

use std::collections::BTreeSet;

use protocol::{ids::CandidateId, limits::ROSTER_PAGE_MAX, needs::Needs};

use super::{PageKind, Roster};
use crate::{
    model::{
        bounds::count_within,
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    tables::registry::Registry,
};

impl Roster {
    /// Replaces candidates' accessibility needs, skipping candidates who are not on the roster.
    pub(crate) fn set_needs(
        &mut self,
        registry: &mut Registry,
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
        self.send_pages(registry, PageKind::Needs, touched, changes);
        Ok(Outcome::Done)
    }
}
