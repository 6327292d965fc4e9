//! An index of candidate numbers by district and group, at about two bytes a candidate. It finds and counts the candidates of a sitting
//! without loading those of other years. It is derived from the rows.

use std::collections::BTreeMap;

use protocol::{
    exam::ExamId,
    ids::{CandidateId, DistrictId, SittingId},
    site::Site,
    sitting::Sitting,
};
use roaring::{MultiOps, RoaringBitmap};
use serde::{Deserialize, Serialize};

/// The batch or exam sitting that, together with the district, determines a person's sittings. A person is in one group
/// for the roster, and in one for each exam.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Group<Name> {
    /// A batch of the roster. Its name may be empty.
    Batch(Name),
    /// An exam, and the sitting to which the person is assigned, if any.
    Exam(ExamId, Option<SittingId>),
}

/// The candidates of one group in one district. They all have the same sittings, apart from resits.
#[derive(Debug, Clone, Copy)]
pub struct Cohort<'a> {
    /// The candidates' district, or 0 for an exam's candidates who have no district yet.
    pub district: DistrictId,
    pub group: Group<&'a str>,
    pub(crate) ids: &'a RoaringBitmap,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Cohorts {
    groups: BTreeMap<(DistrictId, Group<String>), RoaringBitmap>,
    /// For each venue and exam, the candidates whose seat names that venue, whether or not it has its own nodes. No set
    /// is empty.
    venues: BTreeMap<(Site, ExamId), RoaringBitmap>,
}

impl Group<&str> {
    pub fn exam(self) -> Option<ExamId> {
        match self {
            Self::Batch(_) => None,
            Self::Exam(exam, _) => Some(exam),
        }
    }

    pub fn owned(self) -> Group<String> {
        match self {
            Self::Batch(name) => Group::Batch(name.to_owned()),
            Self::Exam(exam, sitting) => Group::Exam(exam, sitting),
        }
    }
}

impl Group<String> {
    pub fn borrowed(&self) -> Group<&str> {
        match self {
            Self::Batch(name) => Group::Batch(name),
            Self::Exam(exam, sitting) => Group::Exam(*exam, *sitting),
        }
    }
}

impl Cohort<'_> {
    /// Returns the number of candidates, which is at least one.
    pub fn size(&self) -> usize {
        self.ids.len() as usize
    }

    /// Whether the sitting belongs to this cohort's batch or exam and takes place in its district. In an exam, the
    /// cohort may still be assigned to another sitting.
    pub(crate) fn may_sit(&self, sitting: &Sitting) -> bool {
        match self.group {
            Group::Batch(batch) => sitting.includes(self.district, batch),
            Group::Exam(exam, _) => {
                sitting.districts.contains(&self.district) && sitting.exam() == Some(exam)
            }
        }
    }

    pub(crate) fn among(&self, ids: &RoaringBitmap) -> RoaringBitmap {
        self.ids & ids
    }

    pub(crate) fn has(&self, id: CandidateId) -> bool {
        self.ids.contains(id.0)
    }
}

impl Cohorts {
    /// Returns the part that is derived from the roster.
    pub(crate) fn of_roster(&self) -> Self {
        self.filtered(|group| group.exam().is_none())
    }

    /// Returns the part that is derived from the exams' registrations.
    pub(crate) fn of_exams(&self) -> Self {
        Self {
            venues: self.venues.clone(),
            ..self.filtered(|group| group.exam().is_some())
        }
    }

    fn filtered(&self, is_wanted: impl Fn(Group<&str>) -> bool) -> Self {
        let groups = self
            .groups
            .iter()
            .filter(|((_, group), _)| is_wanted(group.borrowed()));
        Self {
            groups: groups.map(|(key, ids)| (key.clone(), ids.clone())).collect(),
            venues: BTreeMap::new(),
        }
    }

    /// Adds a part that shares no group or venue with this one.
    pub(crate) fn append(&mut self, mut part: Self) {
        self.groups.append(&mut part.groups);
        self.venues.append(&mut part.venues);
    }

    pub(crate) fn insert(&mut self, id: CandidateId, district: DistrictId, group: Group<&str>) {
        self.groups
            .entry((district, group.owned()))
            .or_default()
            .insert(id.0);
    }

    pub(crate) fn remove(&mut self, id: CandidateId, district: DistrictId, group: Group<&str>) {
        let key = (district, group.owned());
        if self
            .groups
            .get_mut(&key)
            .is_some_and(|ids| ids.remove(id.0) && ids.is_empty())
        {
            self.groups.remove(&key);
        }
    }

    pub(crate) fn seat(&mut self, id: CandidateId, venue: Site, exam: ExamId) {
        if venue.venue.is_some() {
            self.venues.entry((venue, exam)).or_default().insert(id.0);
        }
    }

    pub(crate) fn unseat(&mut self, id: CandidateId, venue: Site, exam: ExamId) {
        let ids = self.venues.get_mut(&(venue, exam));
        if ids.is_some_and(|ids| ids.remove(id.0) && ids.is_empty()) {
            self.venues.remove(&(venue, exam));
        }
    }

    /// Returns an exam's candidates whose seat names this venue.
    pub(crate) fn at_venue(&self, venue: Site, exam: ExamId) -> Option<&RoaringBitmap> {
        self.venues.get(&(venue, exam))
    }

    /// Returns each exam that has candidates seated at this venue, with those candidates.
    pub(crate) fn exams_at(&self, venue: Site) -> impl Iterator<Item = (ExamId, &RoaringBitmap)> {
        let all = self.venues.range((venue, ExamId(0))..=(venue, ExamId(u64::MAX)));
        all.map(|((_, exam), ids)| (*exam, ids))
    }

    /// Returns each venue that an exam's seats name, with the candidates seated there.
    pub(crate) fn venues_of(&self, exam: ExamId) -> impl Iterator<Item = (Site, &RoaringBitmap)> {
        let own = self.venues.iter().filter(move |((_, of), _)| *of == exam);
        own.map(|((venue, _), ids)| (*venue, ids))
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = Cohort<'_>> {
        self.starting_at(DistrictId(0), Group::Batch(String::new()))
    }

    /// Returns a district's batches and its cohorts in `exam`. These are the only cohorts that a sitting can admit.
    pub(crate) fn of(&self, district: DistrictId, exam: Option<ExamId>) -> impl Iterator<Item = Cohort<'_>> {
        let batches = self
            .starting_at(district, Group::Batch(String::new()))
            .take_while(move |one| one.district == district && one.group.exam().is_none());
        batches.chain(
            exam.into_iter()
                .flat_map(move |exam| self.in_exam(district, exam)),
        )
    }

    pub(crate) fn of_exam(&self, exam: ExamId) -> impl Iterator<Item = Cohort<'_>> {
        let last = self
            .groups
            .keys()
            .next_back()
            .map_or(0, |(district, _)| district.0);
        (0..=last).flat_map(move |district| self.in_exam(DistrictId(district), exam))
    }

    fn in_exam(&self, district: DistrictId, exam: ExamId) -> impl Iterator<Item = Cohort<'_>> {
        self.starting_at(district, Group::Exam(exam, None))
            .take_while(move |one| one.district == district && one.group.exam() == Some(exam))
    }

    fn starting_at(&self, district: DistrictId, group: Group<String>) -> impl Iterator<Item = Cohort<'_>> {
        self.groups
            .range((district, group)..)
            .map(|((district, group), ids)| Cohort {
                district: *district,
                group: group.borrowed(),
                ids,
            })
    }

    /// Like [`Self::select`], among one exam's cohorts.
    pub(crate) fn select_in(&self, exam: ExamId, is_wanted: impl Fn(&Cohort<'_>) -> bool) -> RoaringBitmap {
        self.of_exam(exam)
            .filter(is_wanted)
            .map(|cohort| cohort.ids)
            .union()
    }

    pub(crate) fn select(&self, is_wanted: impl Fn(&Cohort<'_>) -> bool) -> RoaringBitmap {
        self.iter().filter(is_wanted).map(|cohort| cohort.ids).union()
    }

    /// Returns the number of people in each district. A person in several of its groups counts once.
    pub(crate) fn people(&self) -> BTreeMap<DistrictId, u64> {
        let (mut counts, mut in_exams) = (BTreeMap::new(), BTreeMap::<_, RoaringBitmap>::new());
        for cohort in self.iter().filter(|cohort| cohort.group.exam().is_some()) {
            *in_exams.entry(cohort.district).or_default() |= cohort.ids;
        }
        counts.extend(in_exams.iter().map(|(district, ids)| (*district, ids.len())));
        for cohort in self.iter().filter(|cohort| cohort.group.exam().is_none()) {
            let counted = in_exams.get(&cohort.district);
            *counts.entry(cohort.district).or_default() +=
                counted.map_or(cohort.ids.len(), |counted| cohort.ids.difference_len(counted));
        }
        counts
    }
}
