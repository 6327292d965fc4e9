//! Keeps a seat from being given twice around a resit. A registration has only one seat, so a resit's candidate may need
//! it twice: in their own sitting, and in the resit. `clashes` compares resit with resit and sitting with sitting.
//!
//! Only a newly given seat is checked here. Planning a resit checks no seats, so it must not block a change of times.

use std::collections::BTreeMap;

use exams::{Registration, Stay, fold};
use protocol::{exam::ExamId, ids::CandidateId, time::Instant};

use super::{Timetable, clashes::Keyed, registrations::place, seated_at};
use crate::{model::rejection::Rejection, state::State};

/// The level from which these checks apply.
const RESIT_SEATS_LEVEL: u16 = 13;

impl State {
    /// Returns the time for which `one` claims a new seat in its regular sitting. Returns `None` if the seat is not new,
    /// or that sitting is over.
    fn new_claim(&self, timetable: &Timetable, ((exam, id), one): Keyed<'_>, at: Instant) -> Option<Stay> {
        if self.level() < RESIT_SEATS_LEVEL || !timetable.has_resits() || !one.is_seated() {
            return None;
        }
        let held = self.registered(exam, id);
        let is_new = held.is_none_or(|row| place(&row.registration) != place(one));
        let shift = timetable.slot(exam, one).shift()?;
        (is_new && at < shift.ends && !self.is_closed(shift.sitting)).then(|| shift.stay(one.extra_permille))
    }

    /// Whether `other` needs their seat during the `claim` of `one`, and one of the two has a resit.
    fn meets_claim(
        &self,
        timetable: &Timetable,
        ((key, one), claim): (Keyed<'_>, Stay),
        (other_key, other): Keyed<'_>,
    ) -> bool {
        let in_resit = self.kept_for_resit(timetable, other_key, other);
        in_resit.is_some_and(|stay| stay.overlaps(claim))
            || self.resit_stay(timetable, key, one).is_some()
                && self.share_regular_time(timetable, (key, one), (other_key, other))
    }

    /// Returns the candidates, each with their exam, whose seat this registration would newly take although
    /// [`Self::seat_holders`] may not name them.
    pub fn seat_holders_around_resits(
        &self,
        timetable: &Timetable,
        key: (ExamId, CandidateId),
        one: &Registration,
        at: Instant,
    ) -> Vec<(ExamId, CandidateId)> {
        let claim = self.new_claim(timetable, (key, one), at);
        let Some((claim, site)) = claim.and_then(|claim| Some((claim, seated_at(one)?))) else {
            return Vec::new();
        };
        let (label, mut holders) = (fold(&one.seat.label), Vec::new());
        for exam in self.exams_seated_during(timetable, site, claim) {
            let hall = (exam, site.district, one.seat.hall.id());
            let on_seat = self.subjects.exams.index.on_seat(hall, &label);
            let holds = |holder: &(ExamId, CandidateId)| {
                self.registered(exam, holder.1).is_some_and(|row| {
                    fold(&row.registration.seat.label) == label
                        && self.meets_claim(timetable, ((key, one), claim), (*holder, &row.registration))
                })
            };
            holders.extend(
                on_seat
                    .filter(|id| *id != key.1)
                    .map(|id| (exam, id))
                    .filter(holds),
            );
        }
        holders
    }

    /// Refuses new seats that somebody else needs around a resit. The registrations replace the stored ones all at once.
    pub(super) fn check_resit_seats(
        &self,
        timetable: &Timetable,
        exam: ExamId,
        all: &[(CandidateId, &Registration)],
        at: Instant,
    ) -> Result<(), Rejection> {
        if !timetable.has_resits() {
            return Ok(());
        }
        let seat = |one: &Registration| (one.district, one.seat.hall.clone(), fold(&one.seat.label));
        let replaced: BTreeMap<CandidateId, &Registration> = all.iter().copied().collect();
        let mut by_seat = BTreeMap::<_, Vec<CandidateId>>::new();
        for (id, one) in all {
            by_seat.entry(seat(one)).or_default().push(*id);
        }
        for &(id, one) in all {
            let own = ((exam, id), one);
            let Some(claim) = self.new_claim(timetable, own, at) else {
                continue;
            };
            let mut stored = self.seat_holders_around_resits(timetable, own.0, one, at);
            stored.retain(|(of, holder)| *of != exam || !replaced.contains_key(holder));
            let others = by_seat[&seat(one)].iter().filter(|other| **other != id);
            let new = others
                .map(|other| (exam, *other))
                .filter(|other| self.meets_claim(timetable, (own, claim), (*other, replaced[&other.1])));
            if let Some(holder) = stored.into_iter().chain(new).next() {
                return Err(self.seat_clash(own, holder));
            }
        }
        Ok(())
    }
}
