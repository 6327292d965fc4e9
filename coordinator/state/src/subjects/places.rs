//! Tracks where each candidate took a sitting. A registration has one seat, which may change on the exam morning or for
//! a resit. An attempt's **place** never changes: it is the site whose log has the start, and the seat that was
//! registered there at that time.
//!
//! A place is stored only if it differs from the registration. It is fixed by the start record or by the move,
//! whichever arrives second.

use exams::{Registration, Venue};
use protocol::{
    exam::ExamId,
    hall::{Hall, Seat},
    ids::{CandidateId, DistrictId, NodeId, SittingId},
    site::Site,
    sitting::Sitting,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use crate::{
    model::effects::Changes,
    state::State,
    storage::{any_table::tables, paged_table::PagedTable},
    tables::cohorts::Group,
};

/// The maximum number of former seats kept for one registration. Beyond it, the oldest is dropped.
const FORMER_MAX: usize = 32;

/// If a candidate is moved less than this long before a sitting opens, their old site may not learn of the move, and
/// may still receive their answers.
const UNHEARD_MOVE_MS: i64 = 24 * 3_600_000;

tables! {
    pub(crate) struct Places {
        /// Each registration's former districts and seats, oldest first, each with the time until which it applied.
        former: PagedTable<(ExamId, CandidateId), Vec<(Instant, Placement)>> = PagedTable::new(141_u8),
        /// Where each candidate took a sitting, if that differs from their registration. A candidate who had not begun
        /// when the sitting closed keeps the seat at which they were expected. Reserves use their original sitting's
        /// key.
        fixed: PagedTable<(SittingId, CandidateId), Placement> = PagedTable::new(142_u8),
    }
}

/// A seat in a district.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Placement {
    pub district: DistrictId,
    /// The venue, hall and seat. Unknown parts are empty.
    pub seat: Seat,
}

impl Placement {
    pub(crate) fn of(registration: &Registration) -> Option<Self> {
        Some(Self {
            district: registration.district?,
            seat: registration.seat.clone(),
        })
    }

    /// Returns the seat's venue, whether or not it has its own nodes, or the district's own site if the seat names no
    /// venue.
    pub fn venue(&self) -> Site {
        Venue::site_named(self.district, &self.seat.hall.centre)
    }
}

impl State {
    /// Returns where a candidate took an exam's sitting, or is or was expected to. It ignores corrections that the hall
    /// made at the door.
    pub fn place_in(&self, original: &Sitting, id: CandidateId) -> Option<Placement> {
        let fixed = self.subjects.places.fixed.get(&(original.id, id)).cloned();
        fixed.or_else(|| Placement::of(&self.registered(original.exam()?, id)?.registration))
    }

    /// Returns a registration's former districts and seats, oldest first, each with the time until which it applied.
    pub fn former_places(&self, exam: ExamId, id: CandidateId) -> &[(Instant, Placement)] {
        self.subjects
            .places
            .former
            .get(&(exam, id))
            .map_or(&[], Vec::as_slice)
    }

    /// Returns the candidates' seats in a sitting that were frozen, and so no longer follow the registrations.
    pub(crate) fn fixed_places(
        &self,
        original: SittingId,
    ) -> impl Iterator<Item = (CandidateId, &Placement)> {
        let all = (original, CandidateId(0))..=(original, CandidateId(u32::MAX));
        let fixed = self.subjects.places.fixed.range(all);
        fixed.map(|((_, id), place)| (*id, place))
    }

    /// Freezes a candidate's old seat for the sittings that they have begun or that have closed, and records departures
    /// from sites. Call it before the new registration is written.
    pub(crate) fn note_move(
        &mut self,
        key @ (exam, id): (ExamId, CandidateId),
        new: &Registration,
        changes: &mut Changes,
    ) {
        let at = changes.at;
        let Some(row) = self.registered(exam, id).filter(|row| row.removed.is_none()) else {
            return;
        };
        let held = &row.registration;
        if !self.tracks_deliveries() || (held.district, &held.seat) == (new.district, &new.seat) {
            return;
        }
        let Some((old, served_by)) = Placement::of(held).zip(row.site()) else {
            return;
        };
        let group = Group::Exam(exam, held.sitting);
        let (mut past, mut near) = (Vec::new(), Vec::new());
        for sitting in self.originals_in(exam) {
            let terms = self.selected(sitting, served_by);
            let is_theirs = terms.includes(id, group);
            if self.has_begun(sitting.id, id) || (is_theirs && terms.closes() <= at) {
                past.push(sitting.id);
            } else if is_theirs && terms.opens() <= at.plus_ms(UNHEARD_MOVE_MS) {
                near.push(sitting.id);
            }
        }
        // Store no history for a first seat: a draw gives one to everybody, long before anybody can begin.
        if old.seat == Seat::default() && past.is_empty() && near.is_empty() {
            return;
        }
        let stays = Placement::of(new).is_some_and(|new| self.registry.serving(new.venue()) == served_by);
        for sitting in near.into_iter().filter(|_| !stays) {
            self.note_departure((sitting, served_by), id, changes);
        }
        let places = &mut self.subjects.places;
        for sitting in past {
            if !places.fixed.contains(&(sitting, id)) {
                places.fixed.put(changes, (sitting, id), old.clone());
            }
        }
        let mut former = places.former.get(&key).cloned().unwrap_or_default();
        former.push((at, old));
        former.drain(..former.len().saturating_sub(FORMER_MAX));
        places.former.put(changes, key, former);
    }

    /// Determines and freezes an attempt's seat once its first start record has arrived. If the candidate was
    /// registered at another site at the start, returns that site.
    pub(crate) fn fix_place(
        &mut self,
        attempt @ (original, id): (SittingId, CandidateId),
        (node, started): (NodeId, Instant),
        changes: &mut Changes,
    ) -> Option<Site> {
        let (exam, site) = (self.sitting(original)?.exam()?, self.site_of_node(node)?);
        let former = self.former_places(exam, id);
        // Fast path: nearly everybody begins at the only venue that they ever had. The index shows that without loading
        // their registration.
        let seated = self.registry.cohorts.at_venue(site, exam);
        if former.is_empty() && seated.is_some_and(|ids| ids.contains(id.0)) {
            self.subjects.places.fixed.remove(changes, &attempt);
            return None;
        }
        let current = Placement::of(&self.registered(exam, id)?.registration)?;
        let (earlier, later) = former.split_at(former.partition_point(|(until, _)| *until <= started));
        let mut since = later.iter().map(|(_, place)| place).chain([&current]);
        let registered = since.next()?;
        let is_served = |place: &&Placement| self.served_at(place.venue(), site, started);
        // An offline node may have known only an earlier seat.
        let known = earlier.iter().rev().map(|(_, place)| place);
        let found = [registered].into_iter().chain(known).chain(since).find(is_served);
        let place = found.cloned().unwrap_or_else(|| self.place_without_seat(site));
        let elsewhere = (!is_served(&registered)).then(|| registered.venue());
        let fixed = &mut self.subjects.places.fixed;
        if place == current {
            fixed.remove(changes, &attempt);
        } else {
            fixed.put(changes, attempt, place);
        }
        elsewhere
    }

    /// Whether the nodes of `site` served the seats of `venue` at time `at`.
    fn served_at(&self, venue: Site, site: Site, at: Instant) -> bool {
        let was_there = |node| {
            let has_joined = self.joined_at(node).is_some_and(|joined| joined <= at);
            has_joined && self.left_at(node).is_none_or(|left| at < left)
        };
        venue == site || (venue.of_district() == site && !self.nodes_ever_at(venue).any(was_there))
    }

    pub(crate) fn place_without_seat(&self, site: Site) -> Placement {
        let hall = Hall {
            centre: self.venue_name(site).unwrap_or_default().to_owned(),
            name: String::new(),
        };
        Placement {
            district: site.district,
            seat: Seat {
                hall,
                label: String::new(),
            },
        }
    }
}

#[cfg(test)]
impl Places {
    pub(crate) fn put_golden(&mut self, attempt: (SittingId, CandidateId), changes: &mut Changes) {
        let mut seat = Seat::default();
        (seat.hall.centre, seat.hall.name, seat.label) = ("v".into(), "h".into(), "s".into());
        let place = Placement {
            district: DistrictId(1),
            seat,
        };
        self.former
            .put(changes, (ExamId(2), attempt.1), vec![(Instant(3), place.clone())]);
        self.fixed.put(changes, attempt, place);
    }
}
