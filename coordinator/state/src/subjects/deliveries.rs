//! Tracks whether each site has delivered all records of each sitting. Silence never counts as delivery.
//!
//! A node **confirms** a sitting by reporting where its logs end, at a time when nobody could answer there any more. A
//! site is complete when every node that served it has confirmed, including nodes that were removed since. Until then
//! it is waiting, unless two officers write it off. `docs/decisions/0050-delivered-is-what-a-node-has-said.md` has the
//! reasons.

mod command;
mod confirmation;
#[cfg(test)]
mod golden;

use std::collections::BTreeMap;

use exams::edition::{Undelivered, UndeliveredSite};
use protocol::{
    ids::{CandidateId, NodeId, SittingId},
    record::{Event, Record, SubmittedBy},
    site::{Site, VenueId},
    sitting::Sitting,
    time::Instant,
};
use roaring::RoaringBitmap;

pub use self::command::DeliveryCommand;
#[cfg(test)]
pub(crate) use self::golden::{golden, prepare_golden};
use crate::{
    model::effects::Changes,
    state::State,
    storage::{any_table::tables, table::Table},
    subjects::results::Approved,
    tables::registry::Terms,
};

tables! {
    /// The delivery records. The keys name only original sittings, whose rows also cover the reserve sittings that
    /// replace them.
    pub(crate) struct Deliveries {
        /// When the cluster reached feature level 10. Sittings that had ended by then are not tracked.
        since: Table<(), Instant> = Table::new(144_u8),
        /// For each sitting and node, the time up to which the centre has all of the node's records.
        confirmed: Table<(SittingId, NodeId), Instant> = Table::new(145_u8),
        /// For each sitting and node, when the node last began, reopened or extended an attempt, by its own clock.
        opened: Table<(SittingId, NodeId), Instant> = Table::new(146_u8),
        /// The candidates who were moved away from a site shortly before or during a sitting, and the time of the last
        /// such move.
        departed: Table<(SittingId, Site), (RoaringBitmap, Instant)> = Table::new(147_u8),
        write_offs: Table<(SittingId, Site), Approved<String>> = Table::new(148_u8),
        /// When a sitting was found to have no waiting site. It avoids rechecking every site of every past sitting.
        settled: Table<SittingId, Instant> = Table::new(149_u8),
    }
}

/// A site that has not delivered a sitting.
#[derive(Debug, Clone)]
pub struct Shortfall<'a> {
    /// The sitting's current times, paper and candidates at the site.
    pub terms: Terms<'a>,
    /// The nodes that have not confirmed the sitting, including removed ones. Never empty.
    pub nodes: Vec<NodeId>,
    /// The time that a node's confirmation must reach in order to count.
    pub due: Instant,
    /// Every candidate who may have sat at the site.
    pub candidates: RoaringBitmap,
    /// The officers' reason for writing the site off, or `None` while the site is waiting.
    pub write_off: Option<&'a Approved<String>>,
}

/// The sittings in which one frame shows activity. Each has the time at which an attempt last began, was reopened or
/// got more time, or `None` if the only activity is late answers or submissions.
#[derive(Default)]
pub(crate) struct Activity(BTreeMap<SittingId, Option<Instant>>);

/// The candidates whose venue for a sitting is stored separately from their registration: all of them, and grouped by
/// venue.
struct Moves {
    all: RoaringBitmap,
    by_venue: BTreeMap<Site, RoaringBitmap>,
}

impl Activity {
    /// Notes a record's activity. It is called for every record, so it must be cheap. Answers in time are ignored,
    /// because their attempt is known to be open anyway.
    pub(crate) fn add(&mut self, record: &Record) {
        let opened = match &record.event {
            Event::Started { .. } | Event::Reopened { .. } | Event::Extended { .. } => Some(record.when.at),
            Event::Answered { late: true, .. } => None,
            Event::Submitted(submission) if submission.by != SubmittedBy::Deadline => None,
            _ => return,
        };
        let last = self.0.entry(record.attempt.sitting).or_default();
        *last = opened.max(*last);
    }
}

impl State {
    /// Whether a sitting's deliveries are tracked. They are not if it ended before the upgrade to level 10.
    pub fn tracks(&self, original: &Sitting) -> bool {
        let since = self.subjects.deliveries.since.get(&());
        since.is_some_and(|since| *since < self.last_close(original))
    }

    /// Returns the sittings, excluding reserves, that may have a [`Shortfall`]. Future sittings are included.
    pub fn unsettled_sittings(&self) -> impl Iterator<Item = &Sitting> {
        let active = &self.registry.active;
        let all = active.sittings.union(&active.lingering.0);
        all.filter_map(|id| self.sitting(*id))
            .filter(|one| self.may_have_shortfall(one))
    }

    pub(crate) fn may_have_shortfall(&self, one: &Sitting) -> bool {
        self.registry.original_of(one.id) == one.id
            && self.tracks(one)
            && (!self.is_settled(one) || self.written_off_sites(one.id).next().is_some())
    }

    /// Returns the sites that have not delivered a sitting, among those that pass `is_wanted`. Before the sitting ends,
    /// that is normally every site that serves it.
    pub fn shortfalls<'a>(
        &'a self,
        original: &'a Sitting,
        is_wanted: impl Fn(&Terms<'_>) -> bool,
    ) -> Vec<Shortfall<'a>> {
        let sites: Vec<Site> = match (self.tracks(original), self.is_settled(original)) {
            (false, _) => Vec::new(),
            (true, true) => self.written_off_sites(original.id).collect(),
            (true, false) => {
                let all = original
                    .districts
                    .iter()
                    .flat_map(|id| self.registry.sites_ever_in(*id));
                all.filter(|site| site.venue.is_none() || original.exam_name().is_some())
                    .collect()
            }
        };
        let moves = std::cell::LazyCell::new(|| self.moves(original.id));
        let terms = sites.into_iter().map(|site| self.selected(original, site));
        terms
            .filter(|terms| !terms.is_cancelled() && is_wanted(terms))
            .filter_map(|terms| self.shortfall(terms, || self.roll_at(&terms, &moves)))
            .collect()
    }

    /// Returns the sites that have not delivered a sitting, in the form that is signed in an exam's closing or a
    /// publication of results.
    pub fn undelivered_sites(&self, original: &Sitting) -> Vec<UndeliveredSite> {
        let all = self.shortfalls(original, |_| true);
        all.iter().map(|one| self.signed_form(one)).collect()
    }

    /// Returns the latest time up to which any node has confirmed a sitting.
    pub fn confirmed_until(&self, original: SittingId) -> Option<Instant> {
        let all = (original, NodeId(0))..(SittingId(original.0.saturating_add(1)), NodeId(0));
        self.subjects
            .deliveries
            .confirmed
            .range(all)
            .map(|(_, until)| *until)
            .max()
    }

    /// Converts a shortfall to the form that is signed, which omits its nodes and candidates.
    pub fn signed_form(&self, shortfall: &Shortfall<'_>) -> UndeliveredSite {
        let Terms { original, site, .. } = shortfall.terms;
        UndeliveredSite {
            sitting: original,
            district: site.district,
            venue: self.venue_name(site).unwrap_or_default().to_owned(),
            state: shortfall
                .write_off
                .map_or(Undelivered::Waiting, |one| Undelivered::WrittenOff {
                    reason: one.value.clone(),
                    by: one.by.clone(),
                    at: one.at,
                }),
        }
    }

    fn shortfall<'a>(
        &'a self,
        terms: Terms<'a>,
        roll: impl FnOnce() -> RoaringBitmap,
    ) -> Option<Shortfall<'a>> {
        let (tables, id, site) = (&self.subjects.deliveries, terms.original, terms.site);
        let opened = self.last_opened(id, site);
        let serving: Vec<NodeId> = self
            .nodes_ever_at(site)
            .filter(|node| self.has_served(&terms, *node, opened))
            .collect();
        let unconfirmed = |due: Instant| -> Vec<NodeId> {
            let is_confirmed = |node| {
                tables
                    .confirmed
                    .get(&(id, node))
                    .is_some_and(|until| self.covers(node, *until, due))
            };
            serving
                .iter()
                .copied()
                .filter(|node| !is_confirmed(*node))
                .collect()
        };
        let last_start = terms.closes().max(opened.unwrap_or_default());
        if unconfirmed(last_start).is_empty() {
            return None;
        }
        let (roll, departed) = (roll(), tables.departed.get(&(id, site)));
        if roll.is_empty() && departed.is_none() && opened.is_none() {
            return None;
        }
        // A site can be complete before the planned close, once nobody is left who could begin.
        let nobody_left_since = match self.withdrawal(terms.planned.paper) {
            Some(withdrawal) => Some(withdrawal.at),
            None => roll
                .iter()
                .all(|who| self.has_begun(id, CandidateId(who)))
                .then(|| departed.map_or(terms.opens(), |(_, at)| terms.opens().max(*at))),
        };
        let due = nobody_left_since.map_or(last_start, |since| {
            last_start.min(since.max(opened.unwrap_or_default()))
        });
        let nodes = unconfirmed(due);
        (!nodes.is_empty()).then(|| Shortfall {
            terms,
            nodes,
            due,
            candidates: departed.map_or(roll.clone(), |(ids, _)| roll | ids),
            write_off: tables.write_offs.get(&(id, site)),
        })
    }

    /// Whether a node's report made at `said` is recent enough for `due`. A report made after the node's removal is its
    /// last, so it always suffices.
    fn covers(&self, node: NodeId, said: Instant, due: Instant) -> bool {
        said >= due || self.left_at(node).is_some_and(|left| said >= left)
    }

    /// Whether a node belonged to its site at any time when a candidate could answer. It allows for extra time of up to
    /// the sitting's duration.
    fn has_served(&self, terms: &Terms<'_>, node: NodeId, opened: Option<Instant>) -> bool {
        let over = terms
            .ends()
            .max(opened.unwrap_or_default())
            .plus_ms(terms.planned.duration_ms.into());
        let was_there = self.node(node).is_some_and(|row| row.contact.is_some())
            && self.joined_at(node).is_none_or(|joined| joined < over)
            && self.left_at(node).is_none_or(|left| terms.opens() <= left);
        was_there || self.subjects.deliveries.opened.contains(&(terms.original, node))
    }

    fn last_opened(&self, original: SittingId, site: Site) -> Option<Instant> {
        let opened = |node| self.subjects.deliveries.opened.get(&(original, node)).copied();
        self.nodes_ever_at(site).filter_map(opened).max()
    }

    /// Returns the candidates who sit at the site of `terms`. A district's own site includes the venues that had no
    /// nodes of their own when the sitting closed.
    fn roll_at(&self, terms: &Terms<'_>, moves: &Moves) -> RoaringBitmap {
        let mut roll = self.registry.members(terms) - &moves.all;
        if terms.site.venue.is_some() {
            roll.extend(moves.by_venue.get(&terms.site).into_iter().flatten());
            return roll;
        }
        let had_nodes = |venue: &Site| {
            let was_there = |node| {
                self.joined_at(node).is_none_or(|joined| joined < terms.closes())
                    && self.left_at(node).is_none_or(|left| terms.closes() <= left)
            };
            venue.venue.is_some() && self.nodes_ever_at(*venue).any(was_there)
        };
        for venue in self.registry.sites_ever_in(terms.district).filter(had_nodes) {
            if let Some(seated) = terms
                .exam
                .and_then(|exam| self.registry.cohorts.at_venue(venue, exam))
            {
                roll -= seated;
            }
        }
        let moved = moves
            .by_venue
            .iter()
            .filter(|(venue, _)| venue.district == terms.district && !had_nodes(venue));
        moved.fold(roll, |roll, (_, ids)| roll | ids)
    }

    fn moves(&self, original: SittingId) -> Moves {
        let (mut all, mut by_venue) = (RoaringBitmap::new(), BTreeMap::<_, RoaringBitmap>::new());
        for (id, place) in self.fixed_places(original) {
            all.insert(id.0);
            by_venue.entry(place.venue()).or_default().insert(id.0);
        }
        Moves { all, by_venue }
    }

    fn is_settled(&self, original: &Sitting) -> bool {
        let settled = self.subjects.deliveries.settled.get(&original.id);
        settled.is_some_and(|at| self.last_close(original) <= *at)
    }

    fn written_off_sites(&self, original: SittingId) -> impl Iterator<Item = Site> {
        let [first, last] = [(0, None), (u16::MAX, Some(VenueId(u64::MAX)))].map(|(district, venue)| {
            let district = protocol::ids::DistrictId(district);
            (original, Site { district, venue })
        });
        self.subjects
            .deliveries
            .write_offs
            .range(first..=last)
            .map(|((_, site), _)| *site)
    }

    /// Starts tracking deliveries if the cluster has reached level 10 and tracking has not yet started.
    pub(crate) fn begin_tracking_deliveries(&mut self, changes: &mut Changes) {
        if self.tracks_deliveries() && !self.subjects.deliveries.since.contains(&()) {
            let at = changes.at;
            self.subjects.deliveries.since.put(changes, (), at);
        }
    }

    /// Records a node's new activity in sittings. It cancels the node's confirmation of each, so the node must confirm
    /// again.
    pub(crate) fn note_activity(&mut self, node: NodeId, activity: Activity, changes: &mut Changes) {
        for (sitting, opened) in activity.0 {
            let Some(id) = self.original_of(sitting).ok().map(|original| original.id) else {
                continue;
            };
            if !self.registry.active.sittings.contains(&id) {
                self.registry.active.lingering.0.insert(id);
            }
            let tables = &mut self.subjects.deliveries;
            tables.confirmed.remove(changes, &(id, node));
            tables.settled.remove(changes, &id);
            if let Some(at) = opened.filter(|at| tables.opened.get(&(id, node)) < Some(at)) {
                tables.opened.put(changes, (id, node), at);
            }
        }
    }

    /// Cancels a node's confirmations of all sittings that are not closed, because the centre has lost records of it.
    pub(crate) fn cancel_confirmations(&mut self, node: NodeId, changes: &mut Changes) {
        let confirmed = self.subjects.deliveries.confirmed.iter().map(|(key, _)| *key);
        let open = confirmed.filter(|(sitting, by)| *by == node && !self.is_closed(*sitting));
        let activity = Activity(open.map(|(sitting, _)| (sitting, None)).collect());
        self.note_activity(node, activity, changes);
    }

    /// Records that a candidate was moved away from a site, which may not receive the change in time.
    pub(crate) fn note_departure(&mut self, key: (SittingId, Site), who: CandidateId, changes: &mut Changes) {
        let departed = &mut self.subjects.deliveries.departed;
        let mut ids = departed.get(&key).map_or_default(|(ids, _)| ids.clone());
        ids.insert(who.0);
        let at = changes.at;
        departed.put(changes, key, (ids, at));
    }
}
