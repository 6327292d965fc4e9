//! Attendance and readiness by hall. It is counted on each tick, in the one walk over a sitting's candidates.

use std::collections::BTreeMap;

use ops_api::operations::halls::HallReport;
use protocol::{
    hall::{DoorCase, Hall, HallId, Progress},
    ids::{DistrictId, SittingId},
};
use state::State;

use crate::{
    progress::Sitter,
    query::{district_name, halls::Corrections},
};

/// Counts each candidate in the hall that they were moved to, if they were.
pub(super) struct HallTally {
    pub(super) corrections: Corrections,
    /// In the order of their first candidates.
    halls: Vec<((DistrictId, HallId), HallReport)>,
    places: BTreeMap<(DistrictId, HallId), usize>,
    /// The same by the index in [`Sitter::hall`], which spares a hash for each candidate.
    by_index: Vec<Option<usize>>,
}

impl HallTally {
    pub(super) fn new(state: &State, original: SittingId) -> Self {
        Self {
            corrections: Corrections::of(state, original),
            halls: Vec::new(),
            places: BTreeMap::new(),
            by_index: Vec::new(),
        }
    }

    /// Gives what stands for their hall in [`Self::takes_attendance`].
    pub(super) fn count(&mut self, state: &State, sitter: &Sitter<'_>) -> usize {
        let (index, hall) = sitter.hall;
        let place = if self.corrections.has(sitter.id) {
            let (seat, _) = self.corrections.apply(state, sitter.id, sitter.district);
            self.place(sitter.district, &seat.hall)
        } else {
            self.by_index.resize(self.by_index.len().max(index + 1), None);
            let place = self.by_index[index].unwrap_or_else(|| self.place(sitter.district, hall));
            *self.by_index[index].insert(place)
        };
        let report = &mut self.halls[place].1;
        let progress = if sitter.begun.is_some() {
            Progress::Begun
        } else {
            Progress::Waiting
        };
        let door = DoorCase::of(sitter.is_present, progress, || true);
        report.begun_unmarked += u32::from(door == Some(DoorCase::BegunUnmarked));
        match sitter.is_present {
            Some(true) => report.present += 1,
            Some(false) if door.is_some() => report.begun_absent += 1,
            Some(false) => report.absent += 1,
            None => report.not_marked += 1,
        }
        place
    }

    fn place(&mut self, district: DistrictId, hall: &Hall) -> usize {
        *self
            .places
            .entry((district, hall.id()))
            .or_insert_with_key(|key| {
                let report = HallReport {
                    name: hall.to_string(),
                    ..HallReport::default()
                };
                self.halls.push((*key, report));
                self.halls.len() - 1
            })
    }

    /// Whether anybody in that hall has a mark. Ask when all are counted.
    pub(super) fn takes_attendance(&self, place: usize) -> bool {
        has_marks(&self.halls[place].1)
    }

    /// By district's name.
    pub(super) fn finish(self, state: &State, original: SittingId) -> BTreeMap<String, Vec<HallReport>> {
        let (ready, mut districts) = (state.ready_halls(original), BTreeMap::<_, Vec<_>>::new());
        for (key, mut report) in self.halls {
            report.ready = ready.get(&key).map(|(at, by)| (at.0, by.clone()));
            if !has_marks(&report) {
                report.begun_unmarked = 0;
            }
            districts
                .entry(district_name(state, key.0))
                .or_default()
                .push(report);
        }
        districts
    }
}

fn has_marks(report: &HallReport) -> bool {
    report.present + report.absent + report.begun_absent > 0
}
