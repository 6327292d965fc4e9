//! The rule that an import gives no candidate of the roster two sittings at once.

use protocol::{roster::Candidate, sitting::Sitting};

use super::Roster;
use crate::{
    model::{
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    tables::{
        cohorts::Group,
        registry::{Clashes, Registry, Terms, named},
    },
};

impl Roster {
    /// Imports candidates, unless one of them would have two overlapping sittings.
    pub(crate) fn enrol(
        &mut self,
        registry: &mut Registry,
        candidates: &[Candidate],
        rule: Clashes,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        for candidate in candidates {
            registry.check_clash(candidate, rule)?;
        }
        self.import_candidates(registry, candidates, changes)
    }
}

impl Registry {
    pub(crate) fn check_clash(&self, candidate: &Candidate, rule: Clashes) -> Result<(), Rejection> {
        match self.clash(candidate, rule) {
            Some((first, second)) => Err(Rejection::TwoAtOnce {
                candidate: candidate.id,
                first: named(first),
                second: named(second),
            }),
            None => Ok(()),
        }
    }

    /// Finds two of a candidate's sittings that overlap in time. It ignores late starts and added time: the board may
    /// have to accept such an overlap, which must not block all later roster imports.
    fn clash(&self, candidate: &Candidate, rule: Clashes) -> Option<(&Sitting, &Sitting)> {
        let all = self.terms_in(candidate.district);
        let mut theirs: Vec<Terms<'_>> = all
            .filter(|terms| {
                terms.includes(candidate.id, Group::Batch(&candidate.batch)) && rule.counts(terms)
            })
            .collect();
        let closes = |terms: &Terms<'_>| terms.planned.closes.plus_ms(terms.amendment.moved_ms());
        theirs.retain(|terms| terms.opens() < closes(terms));
        // Once they are sorted by opening time, any overlap shows between two neighbours.
        theirs.sort_by_key(|terms| (terms.opens(), terms.planned.id));
        let pair = theirs
            .windows(2)
            .find(|pair| pair[1].opens() < closes(&pair[0]))?;
        Some((pair[0].planned, pair[1].planned))
    }
}
