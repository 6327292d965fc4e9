//! Creates and indexes sittings. A sitting offers one paper in a time window, to a batch or an exam, in some districts.

use std::collections::BTreeSet;

use protocol::{
    exam,
    ids::{DistrictId, Revision, SittingId},
    sitting::Sitting,
};
use roaring::{MultiOps, RoaringBitmap};

use super::{Registry, SittingRow};
use crate::model::{
    bounds::{DURATION_MS, NAME_BYTES_MAX, TITLE_BYTES_MAX, optional_text, room, text},
    command::NewSitting,
    effects::{Changes, Outcome},
    rejection::Rejection,
};

impl Registry {
    pub(crate) fn create_sitting(
        &mut self,
        new: &NewSitting,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        self.check_sitting(new)?;
        let id = self.next_sitting(changes);
        self.place_sitting(new.clone().numbered(id), changes);
        Ok(Outcome::Sitting(id))
    }

    pub(crate) fn known_sitting(&self, id: SittingId) -> Result<&Sitting, Rejection> {
        self.sittings
            .get(&id)
            .map(|row| &row.sitting)
            .ok_or(Rejection::UnknownSitting(id))
    }

    pub(crate) fn next_sitting(&mut self, changes: &mut Changes) -> SittingId {
        self.count(changes, |counters| {
            counters.sitting = SittingId(counters.sitting.0 + 1);
            counters.sitting
        })
    }

    pub(crate) fn place_sitting(&mut self, sitting: Sitting, changes: &mut Changes) {
        let revision = self.count(changes, |counters| {
            // A sitting reserves three revisions: see `SittingRow`.
            counters.revision = Revision(counters.revision.0 + 3);
            counters.revision
        });
        let id = sitting.id;
        if let Some(SittingRow { sitting: old, .. }) = self.sittings.get(&id) {
            self.sittings_by_exam.remove(&(old.exam(), id));
            self.sittings_by_paper.remove(&(old.paper.paper, id));
        }
        self.sittings.put(changes, id, SittingRow { sitting, revision });
        self.index_sitting(id);
    }

    pub(crate) fn check_sitting(&self, new: &NewSitting) -> Result<(), Rejection> {
        text("the sitting's title", &new.title, TITLE_BYTES_MAX)?;
        self.check_batch(&new.batch)?;
        room("sittings", self.sittings.len(), self.capacity().sittings)?;
        self.known_paper(new.paper)?;
        if new.closes <= new.opens {
            return Err(Rejection::SittingWindow);
        }
        if !DURATION_MS.contains(&new.duration_ms) {
            return Err(Rejection::SittingDuration(new.duration_ms));
        }
        let districts: BTreeSet<DistrictId> = new.districts.iter().copied().collect();
        if districts.is_empty() || districts.len() != new.districts.len() {
            return Err(Rejection::SittingDistricts);
        }
        districts
            .into_iter()
            .try_for_each(|district| self.known_district(district).map(|_| ()))
    }

    pub(crate) fn sittings_in(&self, district: DistrictId) -> impl Iterator<Item = &SittingRow> {
        self.active_sittings()
            .filter(move |row| row.sitting.districts.contains(&district))
    }

    /// Returns the candidates whom a sitting admits, in all its districts.
    pub(crate) fn rostered(&self, sitting: &Sitting) -> RoaringBitmap {
        self.all_terms(sitting).map(|terms| self.members(&terms)).union()
    }

    pub(crate) fn index_sitting(&mut self, id: SittingId) {
        let Some(row) = self.sittings.get(&id) else { return };
        let exam = row.sitting.exam();
        // An adopted sitting was indexed outside any exam.
        self.sittings_by_exam.remove(&(None, id));
        self.sittings_by_exam.insert((exam, id));
        self.active.index_sitting(id, exam);
        self.sittings_by_paper.insert((row.sitting.paper.paper, id));
        if let Some(exam) = exam.filter(|_| !self.amendments.replacements.contains(&id)) {
            self.shifts.entry(exam).or_default().insert(id);
        }
    }

    /// Validates a sitting's batch name. An exam's sitting has a batch name with a control character, which is refused
    /// below feature level 9.
    pub(super) fn check_batch(&self, batch: &str) -> Result<(), Rejection> {
        let has_exams = self.level.get(&()).is_some_and(|level| *level >= 9);
        let shown = exam::name_in(batch).filter(|_| has_exams).unwrap_or(batch);
        optional_text("the batch", shown, NAME_BYTES_MAX)
    }
}
