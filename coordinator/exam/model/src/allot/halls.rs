//! Tracks which seats are free during a draw.

use std::{
    collections::{BTreeSet, HashMap},
    ops::Range,
};

use protocol::ids::DistrictId;

use super::{Applicant, Bond, Elsewhere, HallIndex, Lot, Request, Seated, Taken, usable};
use crate::Stay;

pub(super) struct Halls<'a> {
    request: &'a Request,
    lot: Lot,
    /// For each shift, the halls that may still have room: ordinary halls at index 0, and accessible halls at index 1.
    open: Vec<[BTreeSet<HallIndex>; 2]>,
    /// The number of candidates that this draw has seated in each shift.
    seated: Vec<u32>,
    /// For each shift and hall, the seats that may still be free, in shuffled order. They are assigned from the end.
    free: HashMap<(usize, HallIndex), Vec<u16>>,
    /// For each hall, the periods in which each usable seat is occupied. Index 0 is seat 1.
    stays: HashMap<HallIndex, Vec<Vec<Stay>>>,
}

/// A free seat that a candidate could get. The lowest-sorting offer is the best: the earliest hall, and then the
/// emptiest shift. An open hall therefore fills evenly in all sittings, and the sittings stay comparable.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Offer {
    pub(super) hall: HallIndex,
    /// The number of candidates that this draw has seated in the shift.
    seated: u32,
    /// An index into [`Request::shifts`].
    pub(super) shift: usize,
    seat: u16,
}

impl<'a> Halls<'a> {
    pub(super) fn new(request: &'a Request, lot: Lot) -> Self {
        let open_in = |district| {
            let mut open = [BTreeSet::new(), BTreeSet::new()];
            for (venue, one) in request
                .venues
                .iter()
                .enumerate()
                .filter(|(_, one)| one.district == district)
            {
                for (hall, one) in one.halls.iter().enumerate() {
                    open[usize::from(one.accessible)].insert(HallIndex { venue, hall });
                }
            }
            open
        };
        let mut halls = Self {
            request,
            lot,
            open: request
                .shifts
                .iter()
                .map(|shift| open_in(shift.district))
                .collect(),
            seated: vec![0; request.shifts.len()],
            free: HashMap::new(),
            stays: HashMap::new(),
        };
        halls.take_given(&request.taken);
        halls
    }

    /// Marks the already assigned seats as occupied. A seat with no number, or a number outside the usable range,
    /// occupies the highest free seat instead, so that the same number of computers stays spare.
    fn take_given(&mut self, taken: &[Taken]) {
        let mut unnumbered = Vec::new();
        for one in taken {
            let stays = self.stays_of(one.hall);
            for offset in 0..=usize::from(one.has_scribe) {
                let index = one.seat.and_then(|seat| usize::from(seat).checked_sub(1));
                match index.and_then(|index| stays.get_mut(index + offset)) {
                    Some(seat) => seat.push(one.stay),
                    None => unnumbered.push(one),
                }
            }
        }
        for one in unnumbered {
            if let Some(seat) = self
                .stays_of(one.hall)
                .iter_mut()
                .rfind(|seat| is_free(seat, one.stay))
            {
                seat.push(one.stay);
            }
        }
    }

    /// Assigns a candidate the first allowed seat in `districts`.
    pub(super) fn seat(&mut self, one: &Applicant, districts: &Range<DistrictId>) -> Option<Seated> {
        let request = self.request;
        let shifts: Vec<usize> = (0..request.shifts.len())
            .filter(|index| {
                let shift = &request.shifts[*index];
                districts.contains(&shift.district) && one.may_get(shift, request) && one.has_time(shift)
            })
            .collect();
        one.hall_kinds().iter().find_map(|is_accessible| {
            let found = shifts
                .iter()
                .filter_map(|shift| self.first_free(one, *shift, *is_accessible, 0));
            let offer = found.min()?;
            Some(self.take(one, offer))
        })
    }

    /// Returns the first seat that suits a candidate in one shift, at the venue with index `from` or a later one.
    pub(super) fn first_free(
        &mut self,
        one: &Applicant,
        shift: usize,
        is_accessible: bool,
        from: usize,
    ) -> Option<Offer> {
        let venues = match one.bond(&self.request.shifts[shift], self.request) {
            Bond::Free => from..usize::MAX,
            Bond::To(Elsewhere::Listed(index)) if from <= index => index..index + 1,
            Bond::To(_) => return None,
        };
        let [mut next, end] = [venues.start, venues.end].map(|venue| HallIndex { venue, hall: 0 });
        loop {
            let hall = *self.open[shift][usize::from(is_accessible)]
                .range(next..end)
                .next()?;
            if let Some(seat) = self.free_seat(one, shift, hall) {
                return Some(Offer {
                    hall,
                    seated: self.seated[shift],
                    shift,
                    seat,
                });
            }
            if self.free[&(shift, hall)].is_empty() {
                self.open[shift][usize::from(is_accessible)].remove(&hall);
            }
            next = HallIndex {
                hall: hall.hall + 1,
                ..hall
            };
        }
    }

    fn free_seat(&mut self, one: &Applicant, shift_index: usize, hall: HallIndex) -> Option<u16> {
        let (shift, lot, count) = (
            &self.request.shifts[shift_index],
            self.lot,
            self.stays_of(hall).len() as u16,
        );
        let stays = &self.stays[&hall];
        let fits = |seat: u16, stay| {
            stays
                .get(usize::from(seat) - 1)
                .is_some_and(|seat| is_free(seat, stay))
        };
        let free = self.free.entry((shift_index, hall)).or_insert_with(|| {
            let mut all: Vec<u16> = (1..=count).collect();
            let [venue, hall] = [hall.venue, hall.hall].map(|index| index as u32);
            all.sort_by_cached_key(|seat| lot.draw(&[venue, hall, u32::from(*seat)]));
            all
        });
        while free.pop_if(|seat| !fits(*seat, shift.stay(0))).is_some() {}
        let stay = shift.stay(one.extra_permille);
        let mut allowed = free
            .iter()
            .rev()
            .copied()
            .filter(|seat| fits(*seat, stay) && (!one.has_scribe || fits(seat + 1, stay)));
        // Prefer odd seats for a candidate with a scribe, so that no single seats are left between such pairs.
        let aligned = allowed.clone().find(|seat| !one.has_scribe || seat % 2 == 1);
        aligned.or_else(|| allowed.next())
    }

    pub(super) fn take(&mut self, one: &Applicant, offer: Offer) -> Seated {
        let Offer {
            hall, shift, seat, ..
        } = offer;
        self.seated[shift] += 1;
        let shift = self.request.shifts[shift];
        let from_theirs = self.stays_of(hall).iter_mut().skip(usize::from(seat) - 1);
        for stays in from_theirs.take(1 + usize::from(one.has_scribe)) {
            stays.push(shift.stay(one.extra_permille));
        }
        Seated {
            id: one.id,
            sitting: shift.sitting,
            hall,
            seat,
        }
    }

    fn stays_of(&mut self, hall: HallIndex) -> &mut Vec<Vec<Stay>> {
        let seats = self.request.venues[hall.venue].halls[hall.hall].seats;
        let usable = usable(seats, self.request.spare_percent);
        self.stays
            .entry(hall)
            .or_insert_with(|| vec![Vec::new(); usable.into()])
    }
}

fn is_free(seat: &[Stay], stay: Stay) -> bool {
    seat.iter().all(|other| !other.overlaps(stay))
}
