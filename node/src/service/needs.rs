//! The list of candidates with special needs, for the invigilator. It is personal data, so it is not part of the status
//! that monitoring reads.

use std::collections::HashSet;

use protocol::{
    exam::{Entrant, ExamId},
    ids::{AttemptKey, CandidateId},
    needs::Needs,
    roster::Candidate,
    sitting::Sitting,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{Caller, Service};
use crate::{
    attempts::{AttemptTable, eligibility},
    feed::{Catalogue, Listing},
};

/// How long before their sitting opens a candidate counts as expected. A hall is prepared on the day before.
const AHEAD_MS: i64 = 24 * 3_600_000;

/// A candidate with special needs, such as a screen reader or extra time.
#[derive(Debug, Serialize, Deserialize)]
pub struct WithNeeds {
    /// The number with which the candidate signs in.
    pub candidate: CandidateId,
    /// The registered name, by which the invigilator checks that it is the right person.
    pub name: String,
    pub roll: String,
    pub needs: Needs,
    /// Extra time in thousandths of the duration.
    pub extra_permille: u16,
    /// `None` if the candidate has no sitting now or within the next day.
    pub presence: Option<Presence>,
}

/// How close a candidate is to sitting an exam. The variants are ordered from the closest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Presence {
    /// The candidate has an open attempt.
    Answering,
    /// The candidate has signed in, but not begun.
    SignedIn,
    Expected,
}

impl Service {
    /// Lists the candidates who have needs, those closest to sitting first. An invigilator sees only their own hall.
    pub fn needs(&self, caller: &Caller) -> Vec<WithNeeds> {
        let (catalogue, attempts) = (self.deps.feed.catalogue(), &self.deps.attempts);
        let now = attempts.when().at;
        let mut all = Vec::new();
        let mut add = |exam, entrant: &Entrant| {
            let (one, needs) = (&entrant.candidate, Listing::new(entrant).needs());
            if !needs.is_empty()
                && caller
                    .scope()
                    .is_none_or(|scope| self.sees(&catalogue, scope, one.id))
            {
                all.push(WithNeeds {
                    candidate: one.id,
                    name: one.name.clone(),
                    roll: one.roll.clone(),
                    needs,
                    extra_permille: one.extra_permille,
                    presence: presence(&catalogue, attempts.table(), exam, one, now),
                });
            }
        };
        for (exam, entrants) in &catalogue.entrants {
            entrants.scan(|one| add(*exam, one));
        }
        all.sort_by_key(|one| (one.presence.is_none(), one.presence, one.candidate));
        // Keep only the closest exam of a candidate who is on several lists.
        let mut seen = HashSet::new();
        all.retain(|one| seen.insert(one.candidate));
        all
    }
}

fn presence(
    catalogue: &Catalogue,
    table: &AttemptTable,
    exam: ExamId,
    candidate: &Candidate,
    now: Instant,
) -> Option<Presence> {
    let at = |sitting: &Sitting| {
        let may_begin = sitting.opens.plus_ms(-AHEAD_MS) <= now && now < sitting.closes;
        let key = AttemptKey {
            sitting: sitting.id,
            candidate: candidate.id,
        };
        let Some(slot) = table.get(key) else {
            return may_begin.then_some(Presence::Expected);
        };
        slot.read(|state| match (state.merged.started, state.merged.signed_in) {
            (Some(_), _) => state.merged.submission().is_none().then_some(Presence::Answering),
            (None, Some(_)) => may_begin.then_some(Presence::SignedIn),
            (None, None) => may_begin.then_some(Presence::Expected),
        })
    };
    let theirs = catalogue.sittings.values().filter(|sitting| {
        sitting.exam() == Some(exam)
            && eligibility::is_theirs(catalogue, table, sitting, candidate)
            && catalogue.stopped(sitting).is_none()
    });
    theirs.filter_map(at).min()
}
