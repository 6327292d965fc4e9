//! Tracks where each attempt was begun. Sites do not communicate with each other, so a candidate who is moved while a
//! site is offline can begin at the old site, or at both.

use protocol::{
    ids::{CandidateId, NodeId, SittingId},
    site::Site,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{Attempt, Case, CaseId, Kind, Source};
use crate::{model::effects::Changes, state::State};

/// The first start record of an attempt to arrive from a second site.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct SecondStart {
    node: NodeId,
    at: Instant,
}

/// An attempt's first start, at a site where the candidate was not registered.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct StartElsewhere {
    registered: Site,
    at: Instant,
}

impl State {
    pub(super) fn note_start(&mut self, attempt: Attempt, node: NodeId, at: Instant, changes: &mut Changes) {
        let is_elsewhere = self
            .began_at(attempt.0, attempt.1)
            .map(|first| Some(first) != self.site_of_node(node));
        if is_elsewhere.is_none()
            && self.tracks_deliveries()
            && let Some(registered) = self.fix_place(attempt, (node, at), changes)
        {
            let starts = &mut self.subjects.cases.starts_elsewhere;
            starts.put(changes, attempt, StartElsewhere { registered, at });
        }
        let tables = &mut self.subjects.cases;
        match is_elsewhere {
            None => tables.starts.put(changes, attempt, node),
            Some(true) if !tables.second_starts.contains(&attempt) => {
                tables
                    .second_starts
                    .put(changes, attempt, SecondStart { node, at });
            }
            Some(_) => {}
        }
    }

    /// Returns the site at which a candidate began the sitting `original` or one of its reserves. If they began at two
    /// sites, returns the one whose record arrived first.
    pub fn began_at(&self, original: SittingId, who: CandidateId) -> Option<Site> {
        self.site_of_node(*self.subjects.cases.starts.get(&(original, who))?)
    }

    /// Returns both sites if a candidate began at two, in the order of delivery.
    pub fn began_twice(&self, original: SittingId, who: CandidateId) -> Option<[Site; 2]> {
        let second = self.subjects.cases.second_starts.get(&(original, who))?;
        Some([self.began_at(original, who)?, self.site_of_node(second.node)?])
    }

    /// Returns the site at which a candidate was registered, if they began at another site.
    pub fn was_registered_at(&self, original: SittingId, who: CandidateId) -> Option<Site> {
        Some(
            self.subjects
                .cases
                .starts_elsewhere
                .get(&(original, who))?
                .registered,
        )
    }

    pub(super) fn sat_elsewhere_cases(&self, original: SittingId) -> impl Iterator<Item = Case<'_>> {
        let all = (original, CandidateId(0))..=(original, CandidateId(u32::MAX));
        let rows = self.subjects.cases.starts_elsewhere.range(all);
        rows.filter_map(|(attempt, _)| self.sat_elsewhere(*attempt))
    }

    /// Returns the case of a start at the wrong site. If the candidate began twice, that case covers it and this
    /// returns `None`.
    pub(super) fn sat_elsewhere(&self, attempt @ (sitting, who): Attempt) -> Option<Case<'_>> {
        let tables = &self.subjects.cases;
        let start = tables.starts_elsewhere.get(&attempt)?;
        let id = CaseId {
            sitting,
            district: self.began_at(sitting, who)?.district,
            source: Source::SatElsewhere(who),
        };
        (!tables.second_starts.contains(&attempt))
            .then(|| Case::new(id, Kind::SatElsewhere, (start.at, ""), vec![who]))
    }

    pub(super) fn sat_twice_cases(&self, original: SittingId) -> impl Iterator<Item = Case<'_>> {
        let all = (original, CandidateId(0))..=(original, CandidateId(u32::MAX));
        let rows = self.subjects.cases.second_starts.range(all);
        rows.filter_map(|(attempt, _)| self.sat_twice(*attempt))
    }

    pub(super) fn sat_twice(&self, attempt @ (sitting, who): Attempt) -> Option<Case<'_>> {
        let second = self.subjects.cases.second_starts.get(&attempt)?;
        let id = CaseId {
            sitting,
            district: self.node(second.node)?.district,
            source: Source::SatTwice(who),
        };
        Some(Case::new(id, Kind::SatTwice, (second.at, ""), vec![who]))
    }
}

#[cfg(test)]
impl super::Cases {
    pub(crate) fn put_golden_start(&mut self, attempt: Attempt, registered: Site, changes: &mut Changes) {
        let at = Instant(3);
        self.starts_elsewhere
            .put(changes, attempt, StartElsewhere { registered, at });
    }
}
