//! Attendance and readiness by hall. It is counted on each tick, in the one walk over a sitting's candidates.

use std::collections::BTreeMap;

use ops_api::operations::halls::HallReport;
use protocol::{
    hall::HallId,
    ids::{DistrictId, SittingId},
};
use state::State;

use crate::{query::district_name, service::progress::Sitter};

/// By the index in [`Sitter::hall`].
#[derive(Default)]
pub(super) struct HallTally(Vec<Option<((DistrictId, HallId), HallReport)>>);

impl HallTally {
    pub(super) fn count(&mut self, sitter: &Sitter<'_>) {
        let (index, hall) = sitter.hall;
        if self.0.len() <= index {
            self.0.resize(index + 1, None);
        }
        let (_, report) = self.0[index].get_or_insert_with(|| {
            let report = HallReport {
                name: hall.to_string(),
                ready: None,
                present: 0,
                absent: 0,
                not_marked: 0,
            };
            ((sitter.district, hall.id()), report)
        });
        match sitter.is_present {
            Some(true) => report.present += 1,
            Some(false) => report.absent += 1,
            None => report.not_marked += 1,
        }
    }

    /// By district's name, in the order of the halls' first candidates.
    pub(super) fn finish(self, state: &State, original: SittingId) -> BTreeMap<String, Vec<HallReport>> {
        let (ready, mut districts) = (state.ready_halls(original), BTreeMap::<_, Vec<_>>::new());
        for (key, mut report) in self.0.into_iter().flatten() {
            report.ready = ready.get(&key).map(|(at, by)| (at.0, by.clone()));
            districts
                .entry(district_name(state, key.0))
                .or_default()
                .push(report);
        }
        districts
    }
}
