//! Candidates' halls and seats. A seat belongs to one district.

use std::collections::BTreeSet;

use protocol::{
    hall::Seat,
    ids::{CandidateId, DistrictId},
    limits::ROSTER_PAGE_MAX,
};

use super::{PageKind, Roster};
use crate::{
    model::{
        bounds::{check_seat, count_within},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    tables::registry::Registry,
};

impl Roster {
    /// Replaces candidates' seats. A seat is skipped unless its candidate is in the seat's district or waiting to move
    /// there.
    pub(crate) fn set_seats(
        &mut self,
        registry: &mut Registry,
        seats: &[(CandidateId, DistrictId, Seat)],
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        count_within("candidates in one import", seats.len(), ROSTER_PAGE_MAX)?;
        seats.iter().try_for_each(|(_, _, seat)| check_seat(seat))?;
        let (mut touched, none) = (BTreeSet::new(), Seat::default());
        for (id, district, seat) in seats {
            let Some(page) = self.page_of(*id) else { continue };
            let (key, theirs) = (
                (*id, *district),
                [page.0, self.moves.get(id).map_or(page.0, |row| row.to)],
            );
            self.retain_seats(*id, &theirs, changes);
            if !theirs.contains(district) || self.seats.get(&key).unwrap_or(&none) == seat {
                continue;
            }
            touched.extend((page.0 == *district).then_some(page));
            if *seat == none {
                self.seats.remove(changes, &key);
            } else {
                self.seats.put(changes, key, seat.clone());
            }
        }
        self.send_pages(registry, PageKind::Seats, touched, changes);
        Ok(Outcome::Done)
    }

    /// Returns a candidate's seats, in the form that [`Self::set_seats`] accepts.
    pub(crate) fn seats_of(&self, id: CandidateId) -> Vec<(CandidateId, DistrictId, Seat)> {
        let rows = self.seats.range((id, DistrictId(0))..=(id, DistrictId(u16::MAX)));
        rows.map(|((_, district), seat)| (id, *district, seat.clone()))
            .collect()
    }

    /// Deletes a candidate's seats outside `districts`. The caller resends the affected pages.
    pub(super) fn retain_seats(&mut self, id: CandidateId, districts: &[DistrictId], changes: &mut Changes) {
        for (_, district, _) in self.seats_of(id) {
            if !districts.contains(&district) {
                self.seats.remove(changes, &(id, district));
            }
        }
    }
}
