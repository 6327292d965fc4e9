//! Enforces that nobody sits two exams at once and that no seat has two people at once, with extra time included. A
//! registration has only one seat. For a resit's candidate that is the resit's seat, which somebody else may have used
//! in the original sitting. `resit_seats` has the further checks that a newly given seat gets.

use std::collections::{BTreeMap, BTreeSet};

use exams::{Registration, Stay, fold};
use protocol::{
    exam::{self, ExamId},
    hall::{Hall, Seat},
    ids::{CandidateId, DistrictId, SittingId},
    time::Instant,
};

use super::{Slot, Timetable, pages::Touched, seated_at};
use crate::{
    model::{command::NewSitting, effects::Changes, rejection::Rejection, wording::time},
    state::State,
    tables::{
        cohorts::Group,
        registry::{Terms, named},
    },
};

/// A registration with its exam and candidate number.
pub(super) type Keyed<'a> = ((ExamId, CandidateId), &'a Registration);

/// The candidates who were in their exam's only sitting by default. They must be assigned to it explicitly when a
/// second sitting is planned.
pub(crate) struct Staying {
    exam: ExamId,
    sittings: Vec<(CandidateId, SittingId)>,
}

/// Formats a seat, such as `Modern College, Hall 3, seat 7`.
pub fn seat_in_words(seat: &Seat) -> String {
    let comma = if seat.hall == Hall::default() { "" } else { ", " };
    format!("{}{comma}seat {}", seat.hall, seat.label)
}

impl Timetable {
    /// Whether two registrations sit at overlapping times. Candidates of an exam that has no sitting yet are assumed to
    /// sit together.
    fn at_once(
        &self,
        (exam, one): (ExamId, &Registration),
        (other_exam, other): (ExamId, &Registration),
    ) -> bool {
        match (self.slot(exam, one), self.slot(other_exam, other)) {
            (Slot::In(own), Slot::In(theirs)) => own
                .stay(one.extra_permille)
                .overlaps(theirs.stay(other.extra_permille)),
            (Slot::Unplanned, Slot::Unplanned) => exam == other_exam,
            _ => false,
        }
    }
}

impl State {
    /// Whether two registrations would need a seat at the same time, so that `one` cannot have the seat of `other`.
    /// Resit times count only if `one` is in a resit: planning a resit checks no seats, so it must not block a later
    /// change to an ordinary sitting.
    fn need_seat_at_once(
        &self,
        timetable: &Timetable,
        (key, one): Keyed<'_>,
        (other_key, other): Keyed<'_>,
    ) -> bool {
        match self.resit_stay(timetable, key, one) {
            Some(own) => self
                .resit_stay(timetable, other_key, other)
                .or_else(|| timetable.stay(other_key.0, other))
                .is_some_and(|theirs| own.overlaps(theirs)),
            None => self.share_regular_time(timetable, (key, one), (other_key, other)),
        }
    }

    /// Whether `other` needs their present seat in their regular sitting while `one` is in theirs.
    pub(super) fn share_regular_time(
        &self,
        timetable: &Timetable,
        (key, one): Keyed<'_>,
        (other_key, other): Keyed<'_>,
    ) -> bool {
        timetable.at_once((key.0, one), (other_key.0, other))
            && !(self.resit_stay(timetable, other_key, other).is_some()
                && self.has_left_seat(timetable, (other_key, other)))
    }

    /// Whether a candidate's current seat differs from the seat that they had in their regular sitting, before any
    /// resit.
    fn has_left_seat(&self, timetable: &Timetable, ((exam, id), one): Keyed<'_>) -> bool {
        let own = timetable
            .slot(exam, one)
            .shift()
            .and_then(|shift| self.sitting(shift.sitting));
        own.and_then(|sitting| self.place_in(sitting, id))
            .is_some_and(|place| place.seat != one.seat)
    }

    /// Returns the other candidates, each with their exam, who have this registration's seat at an overlapping time.
    pub fn seat_holders(
        &self,
        timetable: &Timetable,
        key: (ExamId, CandidateId),
        one: &Registration,
    ) -> Vec<(ExamId, CandidateId)> {
        let (exam, label) = (key.0, fold(&one.seat.label));
        let Some(district) = one.district.filter(|_| one.is_seated()) else {
            return Vec::new();
        };
        let resit = self.resit_stay(timetable, key, one);
        let in_resit =
            resit.and_then(|stay| Some(self.exams_seated_during(timetable, seated_at(one)?, stay)));
        let own = timetable.stay(exam, one).filter(|_| resit.is_none()).into_iter();
        let during = own
            .flat_map(|stay| timetable.exams_during(stay))
            .chain(in_resit.into_iter().flatten());
        let (exams, hall) = (
            during.filter(|other| *other != exam).chain([exam]),
            one.seat.hall.id(),
        );
        let on_seat = exams.flat_map(|exam| {
            self.subjects
                .exams
                .index
                .on_seat((exam, district, hall), &label)
                .map(move |id| (exam, id))
        });
        let holds = |&(other_exam, id): &(ExamId, CandidateId)| {
            self.registered(other_exam, id).is_some_and(|row| {
                self.need_seat_at_once(timetable, (key, one), ((other_exam, id), &row.registration))
                    && fold(&row.registration.seat.label) == label
            })
        };
        on_seat.filter(|holder| holder.1 != key.1).filter(holds).collect()
    }

    /// Whether somebody else would need a candidate's current seat during a resit that is not planned yet.
    pub fn is_seat_needed_during(
        &self,
        timetable: &Timetable,
        resit: &protocol::sitting::Sitting,
        id: CandidateId,
    ) -> bool {
        let own = resit
            .exam()
            .and_then(|exam| self.registered(exam, id))
            .map(|row| &row.registration);
        let Some((one, site)) = own
            .filter(|one| one.is_seated())
            .and_then(|one| Some((one, seated_at(one)?)))
        else {
            return false;
        };
        let (stay, label) = (
            self.terms(resit, site).shift().stay(one.extra_permille),
            fold(&one.seat.label),
        );
        self.exams_seated_during(timetable, site, stay)
            .into_iter()
            .any(|exam| {
                let on_seat = self
                    .subjects
                    .exams
                    .index
                    .on_seat((exam, site.district, one.seat.hall.id()), &label);
                let mut others = on_seat
                    .filter(|other| *other != id)
                    .filter_map(|other| Some((other, &self.registered(exam, other)?.registration)));
                others.any(|(other, theirs)| {
                    let mut stays = self
                        .resit_stay(timetable, (exam, other), theirs)
                        .into_iter()
                        .chain(timetable.stay(exam, theirs));
                    fold(&theirs.seat.label) == label && stays.any(|theirs| theirs.overlaps(stay))
                })
            })
    }

    /// Returns a candidate's sittings outside this exam that overlap `within`. Each comes with its time span and the
    /// registration, which is `None` for a sitting that belongs to no exam. An unsupervised test overlaps nothing, because
    /// its candidates choose their own time.
    pub fn other_stays(
        &self,
        timetable: &Timetable,
        (exam, id): (ExamId, CandidateId),
        within: Stay,
    ) -> Vec<(SittingId, Stay, Option<&Registration>)> {
        if self.is_unsupervised(exam) {
            return Vec::new();
        }
        let others = timetable
            .exams_during(within)
            .filter(|other| *other != exam && !self.is_unsupervised(*other))
            .filter_map(|other| {
                let one = &self
                    .registered(other, id)
                    .filter(|row| row.removed.is_none())?
                    .registration;
                let shift = timetable.slot(other, one).shift()?;
                Some((shift.sitting, shift.stay(one.extra_permille), Some(one)))
            });
        let by_batch = self.candidate(id).into_iter().flat_map(|one| {
            let theirs = self
                .terms_in(one.district)
                .filter(|terms| terms.takes_place() && terms.includes(id, Group::Batch(&one.batch)));
            theirs.map(|terms| (terms.original, terms.shift().stay(one.extra_permille), None))
        });
        others
            .chain(by_batch)
            .filter(|(_, stay, _)| stay.overlaps(within))
            .collect()
    }

    /// Refuses a registration that would sit two exams at once.
    pub fn check_time(
        &self,
        timetable: &Timetable,
        key: (ExamId, CandidateId),
        one: &Registration,
    ) -> Result<(), Rejection> {
        self.check_time_naming(timetable, key, one, format_args!("candidate {}", key.1))
    }

    /// Like [`Self::check_time`], but the error message names the person as `who`, because an applicant may have no
    /// number yet.
    pub fn check_time_naming(
        &self,
        timetable: &Timetable,
        key: (ExamId, CandidateId),
        one: &Registration,
        who: impl std::fmt::Display,
    ) -> Result<(), Rejection> {
        let Some(shift) = timetable.slot(key.0, one).shift() else {
            return Ok(());
        };
        let own = shift.stay(one.extra_permille);
        let Some((sitting, other, _)) = self.other_stays(timetable, key, own).into_iter().next() else {
            return Ok(());
        };
        let mut both = [(shift.sitting, own), (sitting, other)];
        both.sort_by_key(|(_, stay)| stay.from);
        let with_exam = |sitting| match self.sitting(sitting).map(|one| (named(one), one.exam_name())) {
            Some((name, Some(exam))) => format!("{name} (exam {exam})"),
            Some((name, None)) => name,
            None => "the new sitting".into(),
        };
        let [first, second] = both.map(|(id, _)| with_exam(id));
        Err(Rejection::NotPossible(format!(
            "with any extra time, {who} may write in {first} until {}, but {second} opens at {}; leave more time between the two",
            time(both[0].1.until),
            time(both[1].1.from),
        )))
    }

    /// Checks registrations of one exam for clashes of time and seat. They are treated as replacing the stored ones all
    /// at once, so that two candidates may swap seats.
    pub(super) fn check_clashes(
        &self,
        timetable: &Timetable,
        exam: ExamId,
        all: &[(CandidateId, &Registration)],
    ) -> Result<(), Rejection> {
        let replaced: BTreeSet<CandidateId> = all.iter().map(|(id, _)| *id).collect();
        let mut claimed = BTreeMap::<_, Vec<(CandidateId, &Registration)>>::new();
        for &(id, one) in all {
            self.check_time(timetable, (exam, id), one)?;
            let keeps_resit_seat = self.resit_stay(timetable, (exam, id), one).is_some()
                && self
                    .registered(exam, id)
                    .is_some_and(|row| row.removed.is_none() && row.registration == *one);
            if !one.is_seated() || keeps_resit_seat {
                continue;
            }
            let stored = self.seat_holders(timetable, (exam, id), one).into_iter();
            let stored = stored.filter(|(of, holder)| *of != exam || !replaced.contains(holder));
            let earlier = claimed
                .entry((one.district, &one.seat.hall, fold(&one.seat.label)))
                .or_default();
            let new = earlier.iter().filter(|(holder, other)| {
                self.need_seat_at_once(timetable, ((exam, id), one), ((exam, *holder), other))
            });
            if let Some(holder) = stored.chain(new.map(|(holder, _)| (exam, *holder))).next() {
                return Err(self.seat_clash(((exam, id), one), holder));
            }
            earlier.push((id, one));
        }
        Ok(())
    }

    pub(super) fn seat_clash(
        &self,
        ((exam, id), one): Keyed<'_>,
        (of, holder): (ExamId, CandidateId),
    ) -> Rejection {
        Rejection::NotPossible(format!(
            "candidate {id} of exam {} and candidate {holder} of exam {} would both have {} at one time, extra time counted; give one of them another seat or time",
            self.exam_name(exam),
            self.exam_name(of),
            seat_in_words(&one.seat),
        ))
    }

    /// Checks for clashes of time and seat if a sitting had the times in `terms`, which has one entry per site. Does
    /// nothing for a resit, or for a sitting that belongs to no exam.
    pub(crate) fn check_exam_times(&self, terms: &[Terms<'_>]) -> Result<(), Rejection> {
        let Some(exam) = terms
            .first()
            .filter(|first| first.named.is_none())
            .and_then(|first| first.exam)
        else {
            return Ok(());
        };
        let mut timetable = self.timetable_among(exam, self.candidates_in(exam, None));
        for terms in terms {
            timetable.put(terms);
        }
        terms.iter().try_for_each(|terms| {
            let ids = self.registry.members(terms).into_iter().map(CandidateId);
            let all: Vec<_> = ids
                .filter_map(|id| Some((id, &self.registered(exam, id)?.registration)))
                .collect();
            self.check_clashes(&timetable, exam, &all)
        })
    }

    /// Checks a new sitting of an exam for clashes of time and seat, without planning it. Does nothing for a sitting
    /// that belongs to no exam.
    pub fn preview_exam_plan(&self, new: &NewSitting, now: Instant) -> Result<(), Rejection> {
        self.check_exam_plan(new, now).map(drop)
    }

    /// Checks a new sitting of an exam. If it is the second sitting, returns the candidates who must stay in the first
    /// because they have a seat there or may have sat it. Returns `None` for a sitting that belongs to no exam.
    pub(crate) fn check_exam_plan(
        &self,
        new: &NewSitting,
        now: Instant,
    ) -> Result<Option<Staying>, Rejection> {
        let Some(name) = exam::name_in(&new.batch).filter(|_| self.has_exams()) else {
            return Ok(None);
        };
        let exam = self.exam_named(name)?.id();
        let timetable = self.timetable_of(self.sittings_in(Some(exam)));
        self.registry.check_sitting(new)?;
        let sitting = new.clone().numbered(SittingId(0));
        self.check_exam_times(&self.all_terms(&sitting).collect::<Vec<_>>())?;
        let without = self.registry.cohorts.select_in(exam, |cohort| {
            cohort.group == Group::Exam(exam, None) && new.districts.contains(&cohort.district)
        });
        let sittings = without.into_iter().map(CandidateId).filter_map(|id| {
            let one = &self.registered(exam, id)?.registration;
            let shift = timetable.slot(exam, one).shift()?;
            let paper = self
                .selected(self.sitting(shift.sitting)?, seated_at(one)?)
                .planned
                .paper;
            let may_have_sat =
                shift.opens <= now && (self.is_released(paper) || self.authorised(paper).is_some());
            (one.is_seated() || may_have_sat).then_some((id, shift.sitting))
        });
        Ok(Some(Staying {
            exam,
            sittings: sittings.collect(),
        }))
    }

    pub(crate) fn keep_in_sittings(&mut self, Staying { exam, sittings }: Staying, changes: &mut Changes) {
        let mut touched = Touched::default();
        for (id, sitting) in sittings {
            if let Some(row) = self.registered(exam, id) {
                let one = Registration {
                    sitting: Some(sitting),
                    ..row.registration.clone()
                };
                self.put_registration((exam, id), one, None, (&mut touched, changes));
            }
        }
        self.send_entrants(touched, changes);
    }

    /// Returns the exam name, candidate number and seat of everybody who has a seat in this hall for a sitting that has
    /// not ended or is not planned yet.
    pub(crate) fn seated_in(
        &self,
        district: DistrictId,
        hall: &Hall,
        now: Instant,
    ) -> Vec<(&str, CandidateId, &Seat)> {
        let (timetable, mut all) = (self.timetable(), Vec::new());
        for exam in self
            .exams()
            .into_iter()
            .filter(|exam| timetable.span(exam.id()).is_none_or(|span| now < span.until))
        {
            for id in self.in_hall(exam.id(), district, hall) {
                let Some(one) = self.registered(exam.id(), id).map(|row| &row.registration) else {
                    continue;
                };
                if timetable.slot(exam.id(), one) == Slot::Unplanned
                    || timetable
                        .stay(exam.id(), one)
                        .is_some_and(|stay| now < stay.until)
                {
                    all.push((exam.name.as_str(), id, &one.seat));
                }
            }
        }
        all
    }
}
