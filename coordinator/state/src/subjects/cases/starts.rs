//! Where each attempt was begun. Sites do not talk to each other, so somebody who is moved while a line is down can begin at both.

use protocol::{
    ids::{CandidateId, NodeId, SittingId},
    site::Site,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{Attempt, Case, CaseId, Kind, Source};
use crate::{model::effects::Changes, state::State};

/// The first start to arrive from a second site.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct SecondStart {
    node: NodeId,
    at: Instant,
}

impl State {
    pub(super) fn note_start(&mut self, attempt: Attempt, node: NodeId, at: Instant, changes: &mut Changes) {
        let is_elsewhere = self
            .began_at(attempt.0, attempt.1)
            .map(|first| Some(first) != self.site_of_node(node));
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

    /// The site at which somebody began an original sitting, on any paper. Of two, the one that delivered first.
    pub fn began_at(&self, original: SittingId, who: CandidateId) -> Option<Site> {
        self.site_of_node(*self.subjects.cases.starts.get(&(original, who))?)
    }

    /// The two sites of somebody who began at two.
    pub fn began_twice(&self, original: SittingId, who: CandidateId) -> Option<[Site; 2]> {
        let second = self.subjects.cases.second_starts.get(&(original, who))?;
        Some([self.began_at(original, who)?, self.site_of_node(second.node)?])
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
