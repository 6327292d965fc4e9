//! In-memory indexes that are derived from the registrations: which feed page contains whom, who sits
//! in which hall, and who has extra time. They take about 30 bytes per registration, and let a seat be checked without
//! loading other candidates' rows.

use std::{
    collections::{BTreeMap, BTreeSet},
    hash::{BuildHasher, BuildHasherDefault, DefaultHasher},
    iter,
};

use exams::fold;
use protocol::{
    exam::{ENTRANTS_PAGE_MAX, ExamId},
    hall::{Hall, HallId},
    ids::{CandidateId, DistrictId},
    site::Site,
};
use roaring::{MultiOps, RoaringBitmap};
use serde::{Deserialize, Serialize};

use super::{RegistrationRow, namesakes::Namesakes};
use crate::{
    state::State,
    storage::{
        any_table::{AnyTable, Tables},
        row::RowKey,
        table::RestoreError,
    },
    tables::cohorts::{Cohorts, Group},
};

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Index {
    /// The candidates on each feed page. No set is empty.
    pages: BTreeMap<(Site, ExamId, u32), RoaringBitmap>,
    /// Each hall's seated candidates, as pairs of the seat label's hash and the candidate. No set is empty.
    halls: BTreeMap<(ExamId, DistrictId, HallId), BTreeSet<(u32, CandidateId)>>,
    /// Every candidate who has a district and is not removed, by the hall that their registration names. No entry is
    /// empty.
    rolls: BTreeMap<(ExamId, DistrictId), BTreeMap<Hall, RoaringBitmap>>,
    removed: BTreeSet<(CandidateId, ExamId)>,
    /// The extra time, in thousandths of the duration, of each candidate who has any and is not removed.
    extra_times: BTreeMap<(ExamId, CandidateId), u16>,
    namesakes: Namesakes,
}

/// The index has no stored rows, so it lists no tables.
impl Tables for Index {
    fn tables(&self) -> impl Iterator<Item = &dyn AnyTable> {
        iter::empty()
    }

    fn tables_mut(&mut self) -> impl Iterator<Item = &mut dyn AnyTable> {
        iter::empty()
    }
}

/// Hashes a seat's label for the index. The algorithm may change with [`crate::directory_format`].
fn label_hash(label: &str) -> u32 {
    BuildHasherDefault::<DefaultHasher>::new().hash_one(fold(label)) as u32
}

impl Index {
    pub(super) fn insert(
        &mut self,
        cohorts: &mut Cohorts,
        (exam, id): (ExamId, CandidateId),
        row: &RegistrationRow,
    ) {
        let one = &row.registration;
        self.namesakes.insert(exam, id, one);
        if row.removed.is_some() {
            self.removed.insert((id, exam));
            return;
        }
        if one.extra_permille > 0 {
            self.extra_times.insert((exam, id), one.extra_permille);
        }
        cohorts.insert(
            id,
            one.district.unwrap_or_default(),
            Group::Exam(exam, one.sitting),
        );
        let Some((site, venue)) = row.site().zip(row.seated_at()) else {
            return;
        };
        let district = site.district;
        cohorts.seat(id, venue, exam);
        let rolls = self.rolls.entry((exam, district)).or_default();
        match rolls.get_mut(&one.seat.hall) {
            Some(ids) => drop(ids.insert(id.0)),
            None => drop(rolls.insert(one.seat.hall.clone(), [id.0].into())),
        }
        self.pages.entry((site, exam, row.page)).or_default().insert(id.0);
        if one.is_seated() {
            let hall = self
                .halls
                .entry((exam, district, one.seat.hall.id()))
                .or_default();
            hall.insert((label_hash(&one.seat.label), id));
        }
    }

    pub(super) fn remove(
        &mut self,
        cohorts: &mut Cohorts,
        (exam, id): (ExamId, CandidateId),
        row: &RegistrationRow,
    ) {
        let one = &row.registration;
        self.namesakes.remove(exam, id, one);
        self.removed.remove(&(id, exam));
        self.extra_times.remove(&(exam, id));
        cohorts.remove(
            id,
            one.district.unwrap_or_default(),
            Group::Exam(exam, one.sitting),
        );
        let Some((site, venue)) = row.site().zip(row.seated_at()) else {
            return;
        };
        cohorts.unseat(id, venue, exam);
        let (district, page) = (site.district, (site, exam, row.page));
        if let Some(rolls) = self.rolls.get_mut(&(exam, district)) {
            if rolls
                .get_mut(&one.seat.hall)
                .is_some_and(|ids| ids.remove(id.0) && ids.is_empty())
            {
                rolls.remove(&one.seat.hall);
            }
            if rolls.is_empty() {
                self.rolls.remove(&(exam, district));
            }
        }
        if self
            .pages
            .get_mut(&page)
            .is_some_and(|ids| ids.remove(id.0) && ids.is_empty())
        {
            self.pages.remove(&page);
        }
        if one.is_seated() {
            let (hall, seat) = (
                (exam, district, one.seat.hall.id()),
                (label_hash(&one.seat.label), id),
            );
            if self
                .halls
                .get_mut(&hall)
                .is_some_and(|seats| seats.remove(&seat) && seats.is_empty())
            {
                self.halls.remove(&hall);
            }
        }
    }

    /// Returns the number of the site's last page for an exam, or the next number if that page is full.
    pub(super) fn page_with_room(&self, site: Site, exam: ExamId) -> u32 {
        let last = self
            .pages
            .range((site, exam, 0)..=(site, exam, u32::MAX))
            .next_back();
        last.map_or(0, |((_, _, page), ids)| {
            page + u32::from(ids.len() >= ENTRANTS_PAGE_MAX as u64)
        })
    }

    /// Returns the candidates of an exam whom a site serves.
    pub(super) fn served_by(&self, site: Site, exam: ExamId) -> RoaringBitmap {
        let pages = self.pages.range((site, exam, 0)..=(site, exam, u32::MAX));
        pages.map(|(_, ids)| ids).union()
    }

    pub(super) fn on_page(&self, site: Site, exam: ExamId, page: u32) -> impl Iterator<Item = CandidateId> {
        self.pages
            .get(&(site, exam, page))
            .into_iter()
            .flatten()
            .map(CandidateId)
    }

    /// Returns the candidates who may have this seat. The caller must compare labels, because different labels can have
    /// the same hash.
    pub(super) fn on_seat(
        &self,
        hall: (ExamId, DistrictId, HallId),
        label: &str,
    ) -> impl Iterator<Item = CandidateId> {
        let hash = label_hash(label);
        let seats = self.halls.get(&hall).into_iter();
        seats
            .flat_map(move |seats| seats.range((hash, CandidateId(0))..=(hash, CandidateId(u32::MAX))))
            .map(|(_, id)| *id)
    }
}

impl State {
    /// Returns the index of all registrations by name and date of birth.
    pub fn namesakes(&self) -> &Namesakes {
        &self.subjects.exams.index.namesakes
    }

    pub(crate) fn registrations_index(&self) -> &Index {
        &self.subjects.exams.index
    }

    pub(crate) fn registrations_index_mut(&mut self) -> &mut Index {
        &mut self.subjects.exams.index
    }

    /// Inserts and indexes a stored registration while restoring. `key` excludes the tag.
    pub(crate) fn load_registration(&mut self, key: &[u8], value: &[u8]) -> Result<(), RestoreError> {
        let exams = &mut self.subjects.exams;
        exams.registrations.load(key, value)?;
        if let Some(key) = RowKey::read(key)
            && let Some(row) = exams.registrations.get(&key)
        {
            exams.index.insert(&mut self.registry.cohorts, key, row);
        }
        Ok(())
    }

    /// Returns a registered candidate's extra time without loading their row. The leader needs everybody's after each
    /// change, and reading the rows for that took a fifth of a seat draw's CPU time.
    pub(crate) fn extra_permille_in(&self, exam: ExamId, id: CandidateId) -> u16 {
        let extra_times = &self.subjects.exams.index.extra_times;
        extra_times.get(&(exam, id)).copied().unwrap_or_default()
    }

    /// Returns a candidate's extra time in `exam`, or in the roster if `exam` is `None`. Returns 0 for an unknown
    /// candidate. It loads a registration only if the candidate was removed.
    pub fn extra_permille_of(&self, exam: Option<ExamId>, id: CandidateId) -> u16 {
        match exam.filter(|exam| !self.subjects.exams.index.removed.contains(&(id, *exam))) {
            Some(exam) => self.extra_permille_in(exam, id),
            None => self.entrant(exam, id).map_or(0, |one| one.extra_permille),
        }
    }

    /// Returns an exam's candidates who have a seat in this hall in any sitting, in ascending order.
    pub fn in_hall(&self, exam: ExamId, district: DistrictId, hall: &Hall) -> Vec<CandidateId> {
        let seats = self.subjects.exams.index.halls.get(&(exam, district, hall.id()));
        let mut ids: Vec<_> = seats.into_iter().flatten().map(|(_, id)| *id).collect();
        ids.sort_unstable();
        ids
    }

    /// Returns each hall that an exam's registrations name, with the candidates registered there in any sitting.
    pub(crate) fn halls_of(&self, exam: ExamId) -> impl Iterator<Item = (DistrictId, &Hall, &RoaringBitmap)> {
        let rolls = &self.subjects.exams.index.rolls;
        let districts = rolls.range((exam, DistrictId(0))..=(exam, DistrictId(u16::MAX)));
        districts.flat_map(|((_, district), halls)| halls.iter().map(|(hall, ids)| (*district, hall, ids)))
    }

    pub fn seated_count(&self, exam: ExamId) -> u64 {
        // District ids start at 1, so any key with district 0 sorts before all of the exam's halls.
        let halls = self
            .subjects
            .exams
            .index
            .halls
            .range((exam, DistrictId(0), Hall::default().id())..)
            .take_while(|((of, ..), _)| *of == exam);
        halls.map(|(_, seats)| seats.len() as u64).sum()
    }

    pub(crate) fn removed_from_exams(&self) -> RoaringBitmap {
        self.subjects
            .exams
            .index
            .removed
            .iter()
            .map(|(id, _)| id.0)
            .collect()
    }

    /// Checks the invariants of the exams' tables, appending violations to `broken`. It also adds all registrations to
    /// `cohorts`, which the caller compares.
    pub(crate) fn check_exams(&self, cohorts: &mut Cohorts, broken: &mut Vec<String>) {
        let (exams, mut index) = (&self.subjects.exams, Index::default());
        for (&(exam, id), row) in exams.registrations.range(..) {
            index.insert(cohorts, (exam, id), row);
            if row.removed.is_none()
                && row.site() != row.seated_at().map(|venue| self.registry.serving(venue))
            {
                broken.push(format!(
                    "candidate {id} is sent to a site that does not serve their seat"
                ));
            }
            if self.exam(exam).is_none() || !self.exams_of(id).contains(&exam) {
                broken.push(format!(
                    "candidate {id} has a registration without an exam or a person"
                ));
            }
            if self
                .candidate(id)
                .is_some_and(|one| Some(one.code_hash) != self.code_hash(id))
            {
                broken.push(format!("candidate {id} has two access codes"));
            }
        }
        if index != exams.index {
            broken.push("the index of the exams differs from their registrations".into());
        }
    }
}
