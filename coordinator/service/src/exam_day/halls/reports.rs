//! Attendance and readiness by hall, counted from each hall's set of candidates.

use std::collections::BTreeMap;

use ops_api::exam_day::halls::HallReport;
use protocol::ids::{CandidateId, DistrictId, SittingId};
use state::{HallRoll, RoaringBitmap, Stages, State};

use crate::query::{district_name, halls::Corrections};

/// Returns `halls` with the seat corrections applied, so that each candidate is in the hall to which they were moved at
/// the door.
pub(crate) fn corrected(state: &State, halls: &[HallRoll], corrections: &Corrections) -> Vec<HallRoll> {
    let corrected: RoaringBitmap = corrections.candidates().map(|id| id.0).collect();
    let mut moved = BTreeMap::<_, RoaringBitmap>::new();
    for roll in halls {
        *moved.entry((roll.district, roll.hall.clone())).or_default() |= &roll.candidates - &corrected;
        for id in &roll.candidates & &corrected {
            let (seat, _) = corrections.apply(state, CandidateId(id), roll.district);
            moved.entry((roll.district, seat.hall)).or_default().insert(id);
        }
    }
    HallRoll::sorted(moved)
}

pub(crate) fn takes_attendance(roll: &HallRoll, stages: &Stages) -> bool {
    !roll.candidates.is_disjoint(&stages.present) || !roll.candidates.is_disjoint(&stages.absent)
}

/// Counts a hall's attendance. [`by_district`] fills in `ready` later.
pub(crate) fn count(roll: &HallRoll, stages: &Stages) -> HallReport {
    let (all, absent) = (&roll.candidates, &roll.candidates & &stages.absent);
    let unmarked = all - &stages.present - &absent;
    let begun_absent = absent.intersection_len(&stages.begun);
    let begun_unmarked = if takes_attendance(roll, stages) {
        unmarked.intersection_len(&stages.begun)
    } else {
        0
    };
    HallReport {
        name: roll.hall.to_string(),
        present: all.intersection_len(&stages.present) as u32,
        absent: (absent.len() - begun_absent) as u32,
        not_marked: unmarked.len() as u32,
        begun_absent: begun_absent as u32,
        begun_unmarked: begun_unmarked as u32,
        ..HallReport::default()
    }
}

/// Adds who reported each hall ready, and groups the halls by their district's name.
pub(crate) fn by_district<'a>(
    state: &State,
    original: SittingId,
    halls: impl Iterator<Item = (&'a HallRoll, HallReport)>,
) -> BTreeMap<String, Vec<HallReport>> {
    let (ready, mut districts) = (state.ready_halls(original), BTreeMap::<DistrictId, Vec<_>>::new());
    for (roll, mut report) in halls {
        report.ready = ready
            .get(&(roll.district, roll.hall.id()))
            .map(|(at, by)| (at.0, by.clone()));
        districts.entry(roll.district).or_default().push(report);
    }
    let named = districts
        .into_iter()
        .map(|(id, halls)| (district_name(state, id), halls));
    named.collect()
}
