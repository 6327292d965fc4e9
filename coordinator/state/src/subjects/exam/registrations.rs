//! Validates single registrations, and writes the batches that imports and draws produce.

use std::collections::BTreeSet;

use exams::{Patch, Registration};
use protocol::{
    exam::ExamId, hall::Seat, ids::CandidateId, limits::ROSTER_PAGE_MAX, needs::Need, time::Instant,
};

use super::{DrawnSeat, Entry, PersonRow, Slot, Timetable, application_key, pages::Touched};
use crate::{
    model::{
        bounds::{
            NAME_BYTES_MAX, PREFERENCES_MAX, SEAT_BYTES_MAX, SEATS_PER_COMMAND_MAX, TITLE_BYTES_MAX,
            check_choices, check_seat, count_within, optional_text, text,
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    state::State,
};

/// The first candidate number to be assigned. Six-digit numbers are read out and typed with few mistakes.
const FIRST_NUMBER: u32 = 100_001;

/// Registrations as they would be after a command.
type Patched = Vec<(CandidateId, Registration)>;

impl State {
    /// Returns the registration that results from applying `patch`, or an error if it would be invalid. It does not
    /// check for clashes of time or seat.
    pub fn patched(
        &self,
        timetable: &Timetable,
        (exam, id): (ExamId, CandidateId),
        patch: &Patch,
    ) -> Result<Registration, Rejection> {
        let held = self.registered(exam, id);
        let blank = || {
            let name = self
                .name_from_roster(id)
                .or_else(|| Some(self.entrants(id).next()?.name));
            Registration {
                name: name.unwrap_or_default().to_owned(),
                ..Registration::default()
            }
        };
        let mut new = held.map_or_else(|| patch.apply(&blank()), |row| patch.apply(&row.registration));
        if held.is_some_and(|row| row.removed.is_some()) {
            new.seat = Seat::default();
        }
        check_bounds(&new)?;
        new.preferences
            .iter()
            .try_for_each(|district| self.registry.known_district(*district).map(drop))?;
        if let Some(other) = self
            .number_of_application(&new.application)
            .filter(|other| *other != id)
        {
            return Err(Rejection::NotPossible(format!(
                "application {} is that of candidate {other}; leave the number out, or give that one",
                new.application
            )));
        }
        // Lists often name the only sitting, which the candidate has by default. Do not count that as a change.
        if let Some(held) = held.map(|row| &row.registration)
            && held.sitting.is_none()
            && held.district == new.district
            && new.sitting == self.sitting_of(exam, held)
        {
            new.sitting = None;
        }
        if held.is_none_or(|row| place(&row.registration) != place(&new)) {
            self.check_place(timetable, exam, &mut new)?;
        }
        Ok(new)
    }

    /// Validates a registration's district, sitting and seat. It also normalises the names of a known venue and hall,
    /// because nodes distinguish halls by exact spelling.
    fn check_place(
        &self,
        timetable: &Timetable,
        exam: ExamId,
        new: &mut Registration,
    ) -> Result<(), Rejection> {
        let invalid = |why: String| Err(Rejection::Invalid(why));
        let Some(district) = new.district else {
            let is_placed = new.sitting.is_some() || new.seat != Seat::default();
            return if is_placed {
                invalid("a sitting or a seat is in a district; give the district too".into())
            } else {
                Ok(())
            };
        };
        let (name, place) = (self.exam_name(exam), self.registry.district_names([&district]));
        match (new.sitting, timetable.slot(exam, new)) {
            (Some(sitting), Slot::Unplanned | Slot::Unassigned) => {
                return invalid(format!(
                    "exam {name} has no sitting {sitting} in {place}; give one of its sittings there"
                ));
            }
            (None, Slot::Unassigned) if new.is_seated() => {
                return invalid(format!(
                    "exam {name} has several sittings in {place}; give the sitting with the seat"
                ));
            }
            _ => {}
        }
        let Some(venue) = self.venue(district, &new.seat.hall.centre) else {
            return Ok(());
        };
        new.seat.hall.centre.clone_from(&venue.name);
        if !new.is_seated() && new.seat.hall.name.is_empty() {
            return Ok(());
        }
        let Some(hall) = venue.hall(&new.seat.hall.name) else {
            let halls = crate::model::wording::list(venue.halls.iter().map(|hall| &hall.name));
            return invalid(format!(
                "{} has no hall `{}`; its halls are: {halls}",
                venue.name, new.seat.hall.name
            ));
        };
        new.seat.hall.name.clone_from(&hall.name);
        match new.seat.label.parse::<u32>() {
            Ok(number) if (1..=hall.seats.into()).contains(&number) => new.seat.label = number.to_string(),
            Ok(number) => {
                return invalid(format!(
                    "{} has the seats 1 to {}, and no seat {number}",
                    new.seat.hall, hall.seats
                ));
            }
            Err(_) => {}
        }
        Ok(())
    }

    /// Validates `entries`, and returns the registrations that they would produce.
    pub(super) fn check_entries(
        &self,
        exam: ExamId,
        entries: &[Entry],
        at: Instant,
    ) -> Result<Patched, Rejection> {
        self.known_exam(exam)?;
        count_within("registrations in one import", entries.len(), ROSTER_PAGE_MAX)?;
        let timetable = self.timetable_among(exam, entries.iter().map(|entry| entry.id));
        let mut all = Patched::new();
        let (mut numbers, mut applications) = (BTreeSet::new(), BTreeSet::new());
        for Entry { id, code_hash, patch } in entries {
            let refused = |why: String| Rejection::Invalid(format!("candidate {id}: {why}"));
            let new = self
                .patched(&timetable, (exam, *id), patch)
                .map_err(|why| refused(why.to_string()))?;
            if id.0 == 0 || code_hash.or_else(|| self.code_hash(*id)).is_none() {
                return Err(refused(
                    "somebody new needs a number from 1 on, and an access code".into(),
                ));
            }
            if !numbers.insert(*id)
                || (!new.application.is_empty() && !applications.insert(new.application.clone()))
            {
                return Err(Rejection::CandidateTwice(*id));
            }
            all.push((*id, new));
        }
        let held = |id: &CandidateId| self.registered(exam, *id);
        let new = all.iter().filter(|(id, _)| held(id).is_none()).count();
        count_within(
            "registrations",
            self.registrations_ever() + new,
            self.registry.capacity().registrations,
        )?;
        let moved = all.iter().filter(|(id, new)| {
            held(id).is_none_or(|row| row.removed.is_none() && new.may_clash_unlike(&row.registration))
        });
        let moved: Vec<_> = moved.map(|(id, new)| (*id, new)).collect();
        self.check_clashes(&timetable, exam, &moved)?;
        self.check_resit_seats(&timetable, exam, &moved, at)?;
        Ok(all)
    }

    pub(super) fn register(
        &mut self,
        exam: ExamId,
        entries: &[Entry],
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let all = self.check_entries(exam, entries, at)?;
        self.forget_lots(exam, &all, changes);
        let (mut added, mut changed, mut unchanged, mut touched) = (0, 0, 0, Touched::default());
        for (entry, (id, new)) in entries.iter().zip(all) {
            let (held, held_code) = (self.registered(exam, id), self.code_hash(id));
            let code_hash = entry.code_hash.or(held_code).unwrap_or_default();
            if held.is_some_and(|row| row.registration == new) && held_code == Some(code_hash) {
                unchanged += 1;
                continue;
            }
            let (is_new, removed) = (held.is_none(), held.and_then(|row| row.removed.clone()));
            *if is_new { &mut added } else { &mut changed } += 1;
            self.set_code((id, code_hash), at, &mut touched, changes);
            self.retired
                .roster
                .set_code(&mut self.registry, id, code_hash, changes);
            if is_new {
                let exams = [self.exams_of(id), &[exam]].concat();
                self.subjects
                    .exams
                    .people
                    .put(changes, id, PersonRow { code_hash, exams });
            }
            if !new.application.is_empty() && self.number_of_application(&new.application).is_none() {
                self.subjects
                    .exams
                    .applications
                    .put(changes, application_key(&new.application), id);
            }
            self.put_registration((exam, id), new, removed, (&mut touched, changes));
        }
        self.send_entrants(touched, changes);
        Ok(Outcome::Candidates {
            added,
            changed,
            unchanged,
        })
    }

    /// Validates a draw's seats, and returns the registrations that they would produce. It skips candidates who are
    /// removed, and those who already have a seat, unless their sitting is cancelled or its paper withdrawn.
    pub(super) fn check_drawn(
        &self,
        exam: ExamId,
        seats: &[DrawnSeat],
        at: Instant,
    ) -> Result<Patched, Rejection> {
        self.known_exam(exam)?;
        count_within("seats in one command", seats.len(), SEATS_PER_COMMAND_MAX)?;
        let (timetable, mut all) = (self.timetable_for(exam), Patched::new());
        let outdated = || {
            Rejection::NotPossible(
                "an exam centre or a sitting changed during the draw; draw again for those who have no seat"
                    .into(),
            )
        };
        for drawn in seats {
            let Some(held) = self
                .registered(exam, drawn.id)
                .filter(|row| row.removed.is_none())
                .map(|row| &row.registration)
            else {
                continue;
            };
            if held.is_seated() && !matches!(timetable.slot(exam, held), Slot::Stopped(_)) {
                continue;
            }
            let venue = self
                .venue_by_key(drawn.district, drawn.venue)
                .ok_or_else(outdated)?;
            let hall = venue
                .halls
                .get(usize::from(drawn.hall))
                .filter(|hall| drawn.seat <= hall.seats)
                .ok_or_else(outdated)?;
            let new = Registration {
                district: Some(drawn.district),
                sitting: Some(drawn.sitting),
                seat: Seat {
                    hall: venue.named(hall),
                    label: drawn.seat.to_string(),
                },
                ..held.clone()
            };
            timetable.slot(exam, &new).shift().ok_or_else(outdated)?;
            all.push((drawn.id, new));
        }
        let seated: Vec<_> = all.iter().map(|(id, new)| (*id, new)).collect();
        self.check_clashes(&timetable, exam, &seated)?;
        self.check_resit_seats(&timetable, exam, &seated, at)?;
        Ok(all)
    }

    fn next_number(&self) -> u32 {
        let next = self.subjects.exams.next_number.get(&());
        next.map_or(FIRST_NUMBER, |next| next.0)
    }

    /// Replaces the lowest candidate number that was never reserved by the one that `skip` returns for it.
    pub(crate) fn skip_candidate_numbers(&mut self, skip: impl FnOnce(u32) -> u32, changes: &mut Changes) {
        let next = CandidateId(skip(self.next_number()));
        self.subjects.exams.next_number.put(changes, (), next);
    }

    /// Returns the first of `count` consecutive candidate numbers that were never used or reserved.
    pub(super) fn free_numbers(&self, count: u32) -> Result<CandidateId, Rejection> {
        let mut first = self.next_number();
        loop {
            let end = first.checked_add(count).ok_or_else(|| {
                Rejection::NotPossible(
                    "no candidate numbers are left; give the list a column `number`".into(),
                )
            })?;
            let range = CandidateId(first)..CandidateId(end);
            let used = [
                self.retired
                    .roster
                    .candidates
                    .range(range.clone())
                    .next_back()
                    .map(|(id, _)| *id),
                self.subjects
                    .exams
                    .people
                    .range(range.clone())
                    .next_back()
                    .map(|(id, _)| *id),
                self.retired
                    .removals
                    .numbers
                    .range(range)
                    .next_back()
                    .map(|(id, _)| *id),
            ];
            match used.into_iter().flatten().max() {
                Some(last) => first = last.0 + 1,
                None => return Ok(CandidateId(first)),
            }
        }
    }
}

pub(super) fn place(one: &Registration) -> impl PartialEq {
    (one.district, one.sitting, &one.seat)
}

pub(super) fn check_bounds(one: &Registration) -> Result<(), Rejection> {
    text("the name", &one.name, TITLE_BYTES_MAX)?;
    optional_text("the application number", &one.application, NAME_BYTES_MAX)?;
    optional_text("the roll number", &one.roll, NAME_BYTES_MAX)?;
    optional_text("the category", &one.details.category, SEAT_BYTES_MAX)?;
    optional_text("the gender", &one.details.gender, NAME_BYTES_MAX)?;
    optional_text("the mother's name", &one.details.mothers_name, TITLE_BYTES_MAX)?;
    count_within("preferred districts", one.preferences.len(), PREFERENCES_MAX)?;
    count_within("thousandths of extra time", one.extra_permille.into(), 1000)?;
    let born = &one.details.date_of_birth;
    if !born.is_empty() && (born.len() != 10 || born.parse::<jiff::civil::Date>().is_err()) {
        return Err(Rejection::Invalid(
            "write the date of birth as year, month and day, such as 1980-01-31".into(),
        ));
    }
    if one.needs.contains(&Need::Time) {
        return Err(Rejection::Invalid(
            "give extra time in minutes an hour, and not among the needs".into(),
        ));
    }
    check_seat(&one.seat)?;
    check_choices(&one.choices)
}
