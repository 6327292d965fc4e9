//! Finds the nodes that can confirm a sitting's delivery now. It reads the per-sitting tallies, which are not
//! replicated, so only a proposer may call it, and never the code that applies a command.

use protocol::{
    deadline::UNSUPERVISED_GRACE_MS,
    ids::{AttemptKey, CandidateId, NodeId, SittingId},
    site::Site,
    sitting::Sitting,
    time::Instant,
};

use crate::{state::State, tables::registry::Terms};

impl State {
    /// Returns the confirmations that a sitting lacks and that can be proposed now. `delivered_until` returns the time
    /// up to which, according to a node itself, the centre has all its records.
    pub fn due_confirmations(
        &self,
        original: &Sitting,
        delivered_until: impl Fn(NodeId) -> Option<Instant>,
    ) -> Vec<(NodeId, Instant)> {
        if self.to_recount(original.id).next().is_some() {
            return Vec::new();
        }
        let said_when_idle = |terms: &Terms<'_>, node| {
            let said = delivered_until(node).filter(|said| terms.opens() <= *said)?;
            self.covers(node, said, self.busy_until(original.id, terms.site))
                .then_some(said)
        };
        let is_new = |node, said| self.subjects.deliveries.confirmed.get(&(original.id, node)) < Some(&said);
        let has_news = |terms: &Terms<'_>| {
            let mut nodes = self.nodes_ever_at(terms.site);
            nodes.any(|node| said_when_idle(terms, node).is_some_and(|said| is_new(node, said)))
        };
        let mut found = Vec::new();
        for shortfall in self.shortfalls(original, has_news) {
            found.extend(shortfall.nodes.iter().filter_map(|&node| {
                let said = said_when_idle(&shortfall.terms, node)?;
                let is_whole = !self.lacks_signed_records(node, shortfall.terms.opens()..=said);
                (is_whole && self.covers(node, said, shortfall.due)).then_some((node, said))
            }));
        }
        found
    }

    /// Returns the latest deadline for in-time answers among the attempts that began at `site`.
    pub fn busy_until(&self, original: SittingId, site: Site) -> Instant {
        let of_site = |tally: &crate::tables::tally::Tally| {
            let own = self.nodes_ever_at(site).filter_map(|node| tally.nodes.get(&node));
            own.map(crate::NodeTally::busy_until).max()
        };
        self.tallies(original)
            .filter_map(of_site)
            .chain(self.grace_ends(original))
            .max()
            .unwrap_or_default()
    }

    /// Returns until when answers count in an unsupervised test's attempts that no person has handed in. Returns `None`
    /// if there is no such attempt, and for any other sitting.
    pub fn grace_ends(&self, original: SittingId) -> Option<Instant> {
        if !self.is_unsupervised_sitting(original) {
            return None;
        }
        let stages = self.stages(original);
        let waiting = stages.begun - stages.handed_in_by_person;
        let sittings = std::iter::once(original).chain(self.reserves_of(original).map(|one| one.id));
        let keys = sittings.flat_map(|sitting| {
            let all = waiting.iter().map(CandidateId);
            all.map(move |candidate| AttemptKey { sitting, candidate })
        });
        let last = keys.filter_map(|key| self.milestones(key).deadline).max()?;
        Some(last.plus_ms(UNSUPERVISED_GRACE_MS))
    }

    /// Whether [`super::DeliveryCommand::Settle`] would change anything.
    pub fn can_settle(&self, original: &Sitting, at: Instant) -> bool {
        self.tracks(original)
            && !self.is_settled(original)
            && self.last_close(original) <= at
            && self
                .shortfalls(original, |_| true)
                .iter()
                .all(|one| one.write_off.is_some())
    }

    /// Whether the centre lacks records up to a log head that the node signed within `time`. This catches a log that
    /// the node has lost, which its later reports no longer mention.
    fn lacks_signed_records(&self, node: NodeId, time: std::ops::RangeInclusive<Instant>) -> bool {
        let [first, last] = [0, u64::MAX].map(|incarnation| protocol::ids::LogId {
            node,
            incarnation: protocol::ids::Incarnation(incarnation),
        });
        self.evidence.heads.range(first..=last).any(|(log, signed)| {
            time.contains(&signed.checkpoint.at)
                && self.watermark(log).sequence < signed.checkpoint.head.sequence
        })
    }
}
