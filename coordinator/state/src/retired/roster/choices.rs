//! Candidates' mediums and electives.

use std::collections::BTreeSet;

use protocol::{choices::Choices, ids::CandidateId, limits::ROSTER_PAGE_MAX};

use super::{PageKind, Roster};
use crate::{
    model::{
        bounds::{check_choices, count_within},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    tables::registry::Registry,
};

impl Roster {
    /// Replaces candidates' choices, skipping candidates who are not on the roster.
    pub(crate) fn set_choices(
        &mut self,
        registry: &mut Registry,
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
        self.send_pages(registry, PageKind::Choices, touched, changes);
        Ok(Outcome::Done)
    }
}
