//! An index of candidate numbers by district and group, at about two bytes a candidate. It finds and counts the candidates of a sitting
//! without loading those of other years. It is derived from the rows, and never stored.

use std::collections::BTreeMap;

use protocol::{
    exam::ExamId,
    ids::{CandidateId, DistrictId, SittingId},
    site::Site,
    sitting::Sitting,
};
use roaring::{MultiOps, RoaringBitmap};

/// What decides, with the district, which sittings are somebody's. A person is in one group for the roster, and in one for each exam.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Group<Name> {
    /// A batch of the roster; may be empty.
    Batch(Name),
    /// An exam, and the sitting of it that they were given.
    Exam(ExamId, Option<SittingId>),
}

/// The candidates of one group in one district. They have the same sittings, resits apart.
#[derive(Debug, Clone, Copy)]
pub struct Cohort<'a> {
    /// Where they are registered; 0 for those of an exam who have no district yet.
    pub district: DistrictId,
    /// Their batch, or their exam and sitting.
    pub group: Group<&'a str>,
    pub(crate) ids: &'a RoaringBitmap,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Cohorts {
    groups: BTreeMap<(DistrictId, Group<String>), RoaringBitmap>,
    /// Those of each exam whose seat names a venue, whether or not it has its own nodes. No entry is empty.
    venues: BTreeMap<(Site, ExamId), RoaringBitmap>,
}

impl Group<&str> {
    /// The exam; `None` for a batch.
    pub fn exam(self) -> Option<ExamId> {
        match self {
            Self::Batch(_) => None,
            Self::Exam(exam, _) => Some(exam),
        }
    }

    /// A copy that borrows nothing.
    pub fn owned(self) -> Group<String> {
        match self {
            Self::Batch(name) => Group::Batch(name.to_owned()),
            Self::Exam(exam, sitting) => Group::Exam(exam, sitting),
        }
    }
}

impl Group<String> {
    /// The inverse of [`Group::owned`].
    pub fn borrowed(&self) -> Group<&str> {
        match self {
            Self::Batch(name) => Group::Batch(name),
            Self::Exam(exam, sitting) => Group::Exam(*exam, *sitting),
        }
    }
}

impl Cohort<'_> {
    /// How many candidates it has: at least one.
    pub fn size(&self) -> usize {
        self.ids.len() as usize
    }

    /// Whether the sitting is of its batch or exam, and held in its district. An exam may have put it into another sitting.
    pub(crate) fn may_sit(&self, sitting: &Sitting) -> bool {
        match self.group {
            Group::Batch(batch) => sitting.includes(self.district, batch),
            Group::Exam(exam, _) => {
                sitting.districts.contains(&self.district) && sitting.exam() == Some(exam)
            }
        }
    }

    /// Those of `ids` who are in it.
    pub(crate) fn among(&self, ids: &RoaringBitmap) -> RoaringBitmap {
        self.ids & ids
    }

    pub(crate) fn has(&self, id: CandidateId) -> bool {
        self.ids.contains(id.0)
    }
}

impl Cohorts {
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

    /// Those of an exam whose seat names this venue.
    pub(crate) fn at_venue(&self, venue: Site, exam: ExamId) -> Option<&RoaringBitmap> {
        self.venues.get(&(venue, exam))
    }

    /// The same for each exam that has anybody there.
    pub(crate) fn exams_at(&self, venue: Site) -> impl Iterator<Item = (ExamId, &RoaringBitmap)> {
        let all = self.venues.range((venue, ExamId(0))..=(venue, ExamId(u64::MAX)));
        all.map(|((_, exam), ids)| (*exam, ids))
    }

    /// Each venue that the seats of an exam name, with those who are seated there.
    pub(crate) fn venues_of(&self, exam: ExamId) -> impl Iterator<Item = (Site, &RoaringBitmap)> {
        let own = self.venues.iter().filter(move |((_, of), _)| *of == exam);
        own.map(|((venue, _), ids)| (*venue, ids))
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = Cohort<'_>> {
        self.starting_at(DistrictId(0), Group::Batch(String::new()))
    }

    /// A district's batches, and its cohorts in this exam. A sitting admits no others.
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

    /// The numbers in all cohorts that are wanted.
    pub(crate) fn select(&self, is_wanted: impl Fn(&Cohort<'_>) -> bool) -> RoaringBitmap {
        self.iter().filter(is_wanted).map(|cohort| cohort.ids).union()
    }

    /// How many people each district has. Somebody in several groups there counts once.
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
