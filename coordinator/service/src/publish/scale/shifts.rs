//! Counts how the candidates of each paper came to their shift, and judges whether one draw made the groups alike.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::publish::scale::PlacementCounts;
use protocol::{exam::ExamId, ids::DistrictId, sitting::Sitting};
use state::{RoaringBitmap, State};

/// A shift still counts as drawn by lot if at most one in this many of its candidates came to it in another way.
const ONE_OTHER_IN: u64 = 10;

/// Only an exam's first draw can be the lot. Otherwise one officer could take draws back until she likes one, or keep
/// the wanted part of each.
const FIRST_DRAW: u32 = 1;

/// Whom the counts of a paper cover.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Counted {
    Registered,
    /// Those who began, so that moving absentees changes nothing. The sittings' tallies must be loaded.
    Attempts,
}

/// The shifts that have one paper. A shift is a sitting that is neither a reserve nor a resit.
#[derive(Debug, Default)]
pub(super) struct PaperShifts {
    /// The districts in which one of the shifts takes place. Empty if all are cancelled.
    pub(super) districts: BTreeSet<DistrictId>,
    pub(super) placed: PlacementCounts,
    /// Like `districts`, with those in which two officers have cancelled the shift.
    planned: BTreeSet<DistrictId>,
    members: RoaringBitmap,
    /// The candidates whom any draw placed.
    drawn: RoaringBitmap,
    /// The candidates whom the first draw placed freely, by their district.
    free: BTreeMap<DistrictId, RoaringBitmap>,
}

/// An exam's shifts, by the name of their paper.
#[derive(Debug, Default)]
pub(super) struct Shifts(pub(super) BTreeMap<String, PaperShifts>);

pub(super) fn is_shift(state: &State, sitting: &Sitting) -> bool {
    state.replacement(sitting.id).is_none()
}

/// Returns the districts in which a sitting takes place at any site.
pub(super) fn held_in<'a>(state: &'a State, sitting: &'a Sitting) -> impl Iterator<Item = DistrictId> {
    let held = state.all_terms(sitting).filter(state::Terms::takes_place);
    held.map(|terms| terms.district)
}

impl PaperShifts {
    pub(super) fn candidates(&self) -> u64 {
        self.members.len()
    }

    pub(super) fn is_by_lot(&self) -> bool {
        let others = self.placed.by_other_draws + self.placed.by_hand;
        self.placed.by_lot > 0 && others * ONE_OTHER_IN <= self.candidates()
    }

    fn add(&mut self, state: &State, sitting: &Sitting, counted: Counted) {
        let held: BTreeSet<_> = held_in(state, sitting).collect();
        let (mut registered, mut cancelled) = (RoaringBitmap::new(), RoaringBitmap::new());
        for placement in state.placements(sitting) {
            if held.contains(&placement.district) {
                registered |= placement.members;
            } else {
                cancelled |= placement.members;
            }
            self.drawn |= placement.restricted;
            for (draw, ids) in placement.by_draw {
                self.drawn |= &ids;
                if draw == FIRST_DRAW {
                    *self.free.entry(placement.district).or_default() |= ids;
                }
            }
        }
        self.members |= match counted {
            Counted::Registered => registered,
            Counted::Attempts => state.stages(sitting.id).begun - cancelled,
        };
        self.districts.extend(held);
        self.planned.extend(&sitting.districts);
    }
}

impl Shifts {
    pub(super) fn of(state: &State, exam: ExamId, counted: Counted) -> Self {
        let mut shifts = Self::default();
        for sitting in state.sittings_in(Some(exam)).filter(|one| is_shift(state, one)) {
            let own = shifts.0.entry(sitting.paper.to_string()).or_default();
            own.add(state, sitting, counted);
        }
        let lot = shifts.lot();
        for one in shifts.0.values_mut() {
            let in_lot = one.free.iter().filter(|(district, _)| lot.contains(district));
            let by_lot = in_lot.map(|(_, ids)| ids.intersection_len(&one.members)).sum();
            let drawn = one.drawn.intersection_len(&one.members);
            one.placed = PlacementCounts {
                by_lot,
                by_other_draws: drawn - by_lot,
                by_hand: one.candidates() - drawn,
            };
        }
        shifts
    }

    /// Returns the papers that are not cancelled everywhere.
    pub(super) fn held(&self) -> impl Iterator<Item = (&String, &PaperShifts)> + Clone {
        self.0.iter().filter(|(_, one)| !one.districts.is_empty())
    }

    /// Returns all papers that are held if each was drawn by lot, and otherwise none.
    pub(super) fn by_lot(&self) -> BTreeSet<String> {
        let are_all = self.held().all(|(_, one)| one.is_by_lot());
        self.held()
            .filter(|_| are_all)
            .map(|(paper, _)| paper.clone())
            .collect()
    }

    /// Returns the districts in which the first draw chose among all shifts.
    fn lot(&self) -> BTreeSet<DistrictId> {
        let mut districts: BTreeSet<_> = self
            .held()
            .flat_map(|(_, one)| one.free.keys().copied())
            .collect();
        districts.retain(|district| {
            let sizes = self
                .held()
                .filter(|(_, one)| one.districts.contains(district))
                .map(|(_, one)| one.free.get(district).map_or(0, RoaringBitmap::len));
            let [least, most] = [sizes.clone().min(), sizes.max()].map(Option::unwrap_or_default);
            // A draw fills a district's shifts evenly. Far from that, a shift had no seats or had another paper then.
            most <= 2 * least + 1 && self.held().all(|(_, one)| one.planned.contains(district))
        });
        districts
    }
}
