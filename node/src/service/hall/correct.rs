//! Corrects a candidate's medium, subjects, room or seat in the hall. It needs no line to the centre, because a
//! correction is an entry in the log.

use protocol::{
    choices::{self, ELECTIVES_MAX, Elective, Electives},
    exam::ExamId,
    hall::{Correction, Deed, Hall, HallId, Seat},
    ids::{AttemptKey, CandidateId, SittingId},
    language::Language,
    sitting::Sitting,
};
use serde::{Deserialize, Serialize};

use super::{
    actions::{Written, seat_label},
    days::{may_be_on, originals_of},
    seat::{Exam, SeatState, SeatView},
};
use crate::{
    attempts::{placement::Placement, wall},
    feed::Catalogue,
    service::{Error, Invigilator, Service, error::CorrectionRefusal as Refusal, lookup::exams_of},
};

/// A request for a correction. Fields that are omitted stay unchanged.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CorrectForm {
    sitting: SittingId,
    candidate: CandidateId,
    medium: Option<String>,
    /// The candidate's complete new choice among the electives that this paper offers.
    electives: Option<Electives>,
    room: Option<HallId>,
    seat: Option<String>,
}

/// The electives, mediums and rooms that the invigilator can choose from in a correction.
#[derive(Debug, Default, Serialize)]
pub(super) struct Offer {
    offered: Vec<Elective>,
    mediums: Vec<Medium>,
    rooms: Vec<Room>,
}

#[derive(Debug, Serialize)]
struct Medium {
    code: &'static str,
    name: &'static str,
}

#[derive(Debug, Serialize)]
struct Room {
    id: HallId,
    name: String,
    own: bool,
}

impl Offer {
    /// Lists the choices for `sitting`. Every medium is offered, because a reserve paper may have other languages. The
    /// hall page marks those that the current paper lacks.
    pub(super) fn of(catalogue: &Catalogue, own: HallId, sitting: SittingId) -> Self {
        let medium = |language: &Language| Medium {
            code: language.code,
            name: language.own_name,
        };
        let room = |(id, hall): (HallId, &Hall)| Room {
            id,
            name: hall.name.clone(),
            own: id == own,
        };
        let sitting = catalogue.sittings.get(&sitting);
        let test = sitting.and_then(|one| wall::test_of(catalogue, one));
        let mut rooms: Vec<_> = rooms_beside(catalogue, own, test).map(room).collect();
        rooms.sort_by(|one, other| one.name.cmp(&other.name));
        Self {
            offered: Vec::from_iter(sitting.map_or_default(|one| offered(catalogue, one))),
            mediums: Language::all().iter().map(medium).collect(),
            rooms,
        }
    }
}

impl Service {
    /// Records a correction. Medium and subjects can change until the candidate begins, and room and seat until they
    /// submit.
    pub async fn correct(&self, who: &Invigilator, form: CorrectForm) -> Result<Written, Error> {
        let (catalogue, attempts) = (&*self.deps.feed.catalogue(), &self.deps.attempts);
        let key = AttemptKey {
            sitting: catalogue.original_of(form.sitting),
            candidate: form.candidate,
        };
        let _turn = self.shared.seating.lock().await;
        // Recognise a retry before authorising, because the first try may have moved the candidate out of the caller's
        // hall.
        let earlier = attempts.table().corrections(key);
        if let Some((_, entry)) = earlier.iter().find(|(id, _)| *id == who.request) {
            return Ok(Written::of(who, entry.at));
        }
        self.admit_entry(who, form.sitting, &[form.candidate])?;
        self.has_room_for_entries(&[key])?;
        let (person, sittings) = exams_of(catalogue, attempts.table(), key.candidate, Some(form.sitting))?;
        let (exam, view) = self.seat_of(catalogue, key)?;
        let now = Placement::of(catalogue, attempts.table(), exam.original, person);
        let mut correction = Correction::default();
        if let Some(medium) = form.medium.as_ref().filter(|one| **one != now.choices.medium) {
            let known = Language::named(medium).ok_or_else(|| Refusal::NotOffered("this medium".into()))?;
            correction.medium = Some(known.code.to_owned()).filter(|one| *one != now.choices.medium);
        }
        if let Some((chosen, sitting)) = form.electives.as_ref().zip(sittings.first()) {
            correction.electives = electives(&offered(catalogue, sitting), &now.choices.electives, chosen)?;
        }
        if correction != Correction::default() && view.deadline.is_some() {
            return Err(Refusal::Begun.into());
        }
        let wanted = place(catalogue, &now.seat, &form, who.session.test)?;
        correction.place = Some(wanted).filter(|place| *place != now.seat);
        if let Some(place) = &correction.place {
            self.may_move(catalogue, key, place.hall.id(), &place.label)?;
        }
        if correction == Correction::default() {
            return Err(Refusal::NoChange.into());
        }
        let deed = Deed::Corrected(correction);
        attempts.write_entry(key, &who.author(), deed).await?;
        Ok(Written::of(who, self.deps.time.now()))
    }

    /// Checks that the candidate may move to the seat `label` in `hall`. The seat is taken if a candidate of any
    /// sitting needs it during this candidate's exam. The caller must hold `shared.seating`.
    pub(super) fn may_move(
        &self,
        catalogue: &Catalogue,
        key: AttemptKey,
        hall: HallId,
        label: &str,
    ) -> Result<(), Error> {
        let (exam, view) = self.seat_of(catalogue, key)?;
        if view.closed || view.state == SeatState::HandedIn {
            return Err(Refusal::Over.into());
        }
        let (from, until) = (exam.original.opens.max(self.deps.time.now()), exam.end_of(&view));
        let overlaps = |one: &&Sitting| {
            one.id == key.sitting || (one.opens < until && may_be_on(one, from.max(one.opens)))
        };
        for sitting in originals_of(catalogue, wall::test_of(catalogue, exam.original)).filter(overlaps) {
            let other = Exam::new(self, catalogue, sitting);
            let holder = other.seats_in(hall).find(|seat| {
                !label.is_empty()
                    && seat.seat.to_lowercase() == label.to_lowercase()
                    && seat.candidate != key.candidate
                    && !seat.done
                    && (sitting.id == key.sitting || from < other.end_of(seat))
            });
            if let Some(seat) = holder {
                return Err(Refusal::SeatTaken(seat.seat, seat.name).into());
            }
        }
        Ok(())
    }

    fn seat_of<'a>(
        &'a self,
        catalogue: &'a Catalogue,
        key: AttemptKey,
    ) -> Result<(Exam<'a>, SeatView), Error> {
        let original = catalogue.sittings.get(&key.sitting).ok_or(Error::OtherDay)?;
        let exam = Exam::new(self, catalogue, original);
        let view = exam.seat(key.candidate).ok_or(Error::OtherHall)?;
        Ok((exam, view))
    }
}

fn place(catalogue: &Catalogue, now: &Seat, form: &CorrectForm, test: Option<ExamId>) -> Result<Seat, Error> {
    let own = now.hall.id();
    let hall = match form.room.filter(|room| *room != own) {
        None => &now.hall,
        Some(room) => rooms_beside(catalogue, own, test)
            .find_map(|(id, hall)| (id == room).then_some(hall))
            .ok_or_else(|| Refusal::NotOffered("a room outside this exam centre".into()))?,
    };
    let label = match form.seat.as_deref().unwrap_or_default() {
        "" if *hall == now.hall || now.label.is_empty() => now.label.clone(),
        typed => seat_label(typed)?,
    };
    Ok(Seat {
        hall: hall.clone(),
        label,
    })
}

/// Returns the candidate's complete new set of electives, or `None` if it is unchanged. Electives that this paper does
/// not offer belong to other papers, and are kept.
fn electives(offered: &Electives, now: &Electives, chosen: &Electives) -> Result<Option<Electives>, Refusal> {
    let new = chosen | &(now - offered);
    if new == *now {
        return Ok(None);
    }
    let unknown = &(chosen - offered) - now;
    if !unknown.is_empty() {
        let names = choices::listed(&unknown.into_iter().take(ELECTIVES_MAX).collect());
        return Err(Refusal::NotOffered(format!("the subject {names}")));
    }
    if chosen.is_disjoint(offered) || new.len() > ELECTIVES_MAX {
        return Err(Refusal::NotOffered(format!(
            "no subject, or more than {ELECTIVES_MAX}"
        )));
    }
    Ok(Some(new))
}

fn offered(catalogue: &Catalogue, sitting: &Sitting) -> Electives {
    let items = catalogue.electives.get(&sitting.paper);
    items.iter().flat_map(|items| items.0.keys().cloned()).collect()
}

/// Returns the rooms of the venue that contains the hall `own`, including that hall. A node knows only rooms in which
/// somebody is seated. An examiner's `test` has no room but its own.
fn rooms_beside(
    catalogue: &Catalogue,
    own: HallId,
    test: Option<ExamId>,
) -> impl Iterator<Item = (HallId, &Hall)> {
    let halls = catalogue.halls();
    let centre = halls.get(&own).map(|(hall, _)| &hall.centre);
    let all = halls.iter().map(|(id, (hall, _))| (*id, hall));
    all.filter(move |(id, hall)| Some(&hall.centre) == centre && (test.is_none() || *id == own))
}
