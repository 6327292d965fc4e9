//! Works out how a changed registration affects a sitting that has opened, and which moves must then be refused.

use exams::Registration;
use ops_api::{Concerned, OnExam};
use protocol::ids::CandidateId;

use super::{Checker, Fault};

const LEAVES_SITTING: &str = "had not begun this sitting, which is open, and cannot begin it there any more";
const LEAVES_SITE: &str = "had not begun this sitting as far as the main server has heard; if the exam centre that they leave has no line, they can still begin there too";

impl Checker<'_> {
    /// Returns whether the change moves the candidate to another site. Its nodes would not know of an existing attempt,
    /// so the move is refused while that attempt could continue or be begun again.
    fn check_change_of_site(
        &self,
        id: CandidateId,
        held: &Registration,
        new: &Registration,
    ) -> Result<bool, Fault> {
        let state = self.state;
        let site = |one: &Registration| {
            Some(state.site_serving(Some(self.exam), one.district?, &one.seat.hall.centre))
        };
        if held.seat.hall.centre == new.seat.hall.centre && held.district == new.district
            || site(held) == site(new)
        {
            return Ok(false);
        }
        for sitting in state.sittings_in(Some(self.exam)) {
            let is_open = |one: &Registration| {
                let terms = state::exam::seated_at(one).map(|site| state.terms(sitting, site));
                terms.is_some_and(|terms| {
                    !terms.is_cancelled()
                        && terms.includes(id, state::Group::Exam(self.exam, one.sitting))
                        && self.now < terms.shift().stay(one.extra_permille).until
                })
            };
            if let Some(began) = state
                .began_at(sitting.id, id)
                .filter(|began| Some(*began) != site(new) && (is_open(held) || is_open(new)))
            {
                let (sitting, place) = (sitting.id, state.site_name(began));
                return Err((
                    "",
                    format!(
                        "candidate {id} has begun sitting {sitting} at {place}, and could begin it again elsewhere; move them when it is over, and plan a resit"
                    ),
                ));
            }
        }
        Ok(true)
    }

    /// Returns the effects of a change on the candidate's open sitting, as far as the centre knows. A candidate who has
    /// begun must keep their district and sitting, because elsewhere they could begin again.
    pub(super) fn concerned(
        &self,
        id: CandidateId,
        held: &Registration,
        new: &Registration,
        replaces_code: bool,
    ) -> Result<Vec<Concerned>, Fault> {
        let (state, mut all) = (self.state, Vec::new());
        let changes_site = self.check_change_of_site(id, held, new)?;
        let Some(shift) = self
            .timetable
            .slot(self.exam, held)
            .shift()
            .filter(|shift| shift.opens <= self.now && (held != new || replaces_code))
        else {
            return Ok(all);
        };
        let mut add = |effect, what: &str| {
            all.push(Concerned {
                candidate: id.0,
                name: new.name.clone(),
                sitting: shift.sitting.0,
                effect,
                what: what.into(),
            });
        };
        let is_moved =
            state.sitting_of(self.exam, new).zip(new.district) != Some((shift.sitting, shift.district));
        let has_begun = state.begun_on_any_paper(shift.sitting, id).is_some();
        // If the sitting's attempts were evicted from memory, assume that the candidate has begun.
        if is_moved && (has_begun || state.attempts_of(shift.sitting).is_none()) {
            return Err((
                "",
                format!(
                    "candidate {id} has sat sitting {} or may have, and stays in it and in its district; plan a resit for them",
                    shift.sitting
                ),
            ));
        }
        if (is_moved || changes_site) && self.now < shift.ends {
            add(
                OnExam::NotBegun,
                if is_moved { LEAVES_SITTING } else { LEAVES_SITE },
            );
        }
        if state
            .open_exams(id, self.now)
            .any(|(sitting, _)| sitting.exam() == Some(self.exam))
        {
            let effects = [
                (
                    replaces_code,
                    OnExam::NewCode,
                    "is signed out, and goes on with the new access code only",
                ),
                (
                    held.choices.electives != new.choices.electives,
                    OnExam::GoesOn,
                    "keeps the electives that this exam began with",
                ),
                (
                    held.extra_permille < new.extra_permille,
                    OnExam::MoreTime,
                    "gets the extra time as soon as the exam server hears of it",
                ),
                (
                    held.extra_permille > new.extra_permille,
                    OnExam::KeepsTime,
                    "keeps the time that this exam has now",
                ),
            ];
            effects
                .into_iter()
                .filter(|(is_so, ..)| *is_so)
                .for_each(|(_, effect, what)| add(effect, what));
        }
        Ok(all)
    }
}
