//! Where somebody sat a sitting. A registration has one seat, which may change on the morning or for a resit. The place of an attempt
//! never does: it is the site whose log has the start, and the seat that was registered there at that time.
//!
//! Only a place that differs from the registration is stored. It is fixed by the start or by the move, whichever arrives second.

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

/// The former places that are kept of one registration. The oldest makes room.
const FORMER_MAX: usize = 32;

/// A site may hold the answers of somebody who was moved away this long before the opening, because it may not have heard of the move.
const UNHEARD_MOVE_MS: i64 = 24 * 3_600_000;

tables! {
    pub(crate) struct Places {
        /// The places that a registration had, each with the time until which it held, the oldest first.
        former: PagedTable<(ExamId, CandidateId), Vec<(Instant, Placement)>> = PagedTable::new(141_u8),
        /// By original sitting. Somebody who had not begun when it closed has the place at which they were expected.
        fixed: PagedTable<(SittingId, CandidateId), Placement> = PagedTable::new(142_u8),
    }
}

/// A seat in a district.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Placement {
    /// The district of the seat.
    pub district: DistrictId,
    /// Empty as far as it is not known.
    pub seat: Seat,
}

impl Placement {
    pub(crate) fn of(registration: &Registration) -> Option<Self> {
        Some(Self {
            district: registration.district?,
            seat: registration.seat.clone(),
        })
    }

    /// The venue that the seat names, whether or not that has its own nodes. Without one, the district's own site.
    pub fn venue(&self) -> Site {
        Venue::site_named(self.district, &self.seat.hall.centre)
    }
}

impl State {
    /// Where somebody sat a sitting of an exam, or is or was expected to. It lacks what the hall corrected at the door.
    pub fn place_in(&self, original: &Sitting, id: CandidateId) -> Option<Placement> {
        let fixed = self.subjects.places.fixed.get(&(original.id, id)).cloned();
        fixed.or_else(|| Placement::of(&self.registered(original.exam()?, id)?.registration))
    }

    /// The places that a registration had before, each with the time until which it held, the oldest first.
    pub fn former_places(&self, exam: ExamId, id: CandidateId) -> &[(Instant, Placement)] {
        self.subjects
            .places
            .former
            .get(&(exam, id))
            .map_or(&[], Vec::as_slice)
    }

    /// The places in a sitting that no longer follow the registrations.
    pub(crate) fn fixed_places(
        &self,
        original: SittingId,
    ) -> impl Iterator<Item = (CandidateId, &Placement)> {
        let all = (original, CandidateId(0))..=(original, CandidateId(u32::MAX));
        let fixed = self.subjects.places.fixed.range(all);
        fixed.map(|((_, id), place)| (*id, place))
    }

    /// Remembers what a registration's new place must not rewrite. Call it before the registration is written.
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
        // A draw gives everybody their first seat, long before anybody can begin.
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

    /// Fixes the place of an attempt whose first start has arrived. If they were registered at another site then, it returns that one.
    pub(crate) fn fix_place(
        &mut self,
        attempt @ (original, id): (SittingId, CandidateId),
        (node, started): (NodeId, Instant),
        changes: &mut Changes,
    ) -> Option<Site> {
        let (exam, site) = (self.sitting(original)?.exam()?, self.site_of_node(node)?);
        let former = self.former_places(exam, id);
        // Nearly everybody begins at the only venue that they ever had. The index knows that without loading their registration.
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
        // A node that had no line knew only an earlier seat.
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

    /// Whether a site's nodes were those for the seats at a venue.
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
