//! Works out who the lines of a class list are: new people, or people of an earlier test who keep their slips. It writes
//! nothing.

use std::collections::BTreeMap;

use exams::{Patch, Registration, fold};
use ops_api::prepare::{
    class_tests::{KeptName, ListedName, NameDoubt},
    slips::SLIPS_MAX,
};
use protocol::ids::CandidateId;
use state::{
    State,
    class_lists::{CELL_BYTES_MAX, ListRow},
    exam::Exam,
    examiners::ExaminerId,
};

use crate::{Caller, ServiceError};

/// Somebody who is to be registered in an exam with slips.
pub(crate) struct Person {
    /// `None` for somebody who has no slip yet.
    pub(crate) number: Option<CandidateId>,
    /// Whether their details come from an earlier exam, whose electives the new paper may lack.
    pub(crate) is_carried_over: bool,
    pub(crate) patch: Patch,
    pub(crate) batch: String,
    pub(crate) row: ListRow,
}

/// Reads lists for one exam.
pub(crate) struct ListReader<'a> {
    pub(crate) state: &'a State,
    pub(crate) caller: &'a Caller,
    /// The examiner whose IDs count. `None` for an exam that is no test, which ignores IDs and further columns.
    pub(crate) owner: Option<ExaminerId>,
    /// The length of an attempt, of which extra time is a share.
    pub(crate) duration_ms: u32,
}

impl Person {
    pub(crate) fn name(&self) -> &str {
        self.patch.name.as_deref().unwrap_or_default()
    }
}

impl ListReader<'_> {
    /// Returns a candidate of `earlier` with their batch and their row, unless they were removed. If their number is another
    /// owner's, they are the person whom this owner knows by that ID and name, or else a new one.
    pub(crate) fn copy(&self, earlier: &Exam, number: CandidateId) -> Option<Person> {
        let state = self.state;
        let row = state.registered(earlier.id(), number)?;
        let held = row.removed.is_none().then_some(&row.registration)?;
        let sitting = state
            .sitting_of(earlier.id(), held)
            .and_then(|id| state.sitting(id));
        let row = state.list_row(earlier.id(), number).cloned().unwrap_or_default();
        let number = Some(number).filter(|number| self.may_enrol(*number)).or_else(|| {
            let (own, known) = self.holder(&row.id)?;
            (fold(&known.name) == fold(&held.name)).then_some(own)
        });
        Some(Person {
            number,
            is_carried_over: true,
            patch: Patch {
                electives: Some(held.choices.electives.clone()),
                ..carried_over(held.clone())
            },
            batch: sitting.map_or_default(|one| one.title.clone()),
            row,
        })
    }

    fn may_enrol(&self, number: CandidateId) -> bool {
        let (state, examiner) = (self.state, self.caller.examiner());
        self.owner
            .is_none_or(|owner| !state.is_foreign_number(owner, number))
            && examiner.is_none_or(|own| state.may_enrol(own, number))
    }

    /// Returns the people in the order of the list, and the IDs that are known under another name.
    pub(crate) fn read(&self, names: Vec<ListedName>) -> Result<(Vec<Person>, Vec<NameDoubt>), ServiceError> {
        if names.len() > SLIPS_MAX {
            return Err(ServiceError::conflict(format!(
                "the list has more than {SLIPS_MAX} candidates; hold several tests, or ask the officers for a programme, which takes one list of up to 100,000 people"
            )));
        }
        let (mut people, mut doubts, mut seen) = (Vec::new(), Vec::new(), BTreeMap::new());
        for (place, name) in names.into_iter().enumerate() {
            let keeps = name.keeps;
            let mut person = self.new_person(name)?;
            let (id, listed) = (person.row.id.clone(), person.name().to_owned());
            if let Some(other) = seen.insert(fold(&id), listed.clone()).filter(|_| !id.is_empty()) {
                return Err(ServiceError::bad_request(format!(
                    "{other} and {listed} both have the ID {id}; mend the list, so that each ID is one person's"
                )));
            }
            if let Some((number, held)) = self.holder(&id) {
                if fold(&held.name) != fold(&listed) {
                    let known = held.name.clone();
                    doubts.push(NameDoubt {
                        place,
                        id: id.clone(),
                        listed,
                        known,
                        keeps,
                    });
                    person.patch.name.take_if(|_| keeps == Some(KeptName::Known));
                }
                (person.number, person.is_carried_over) = (Some(number), true);
                person.patch = over(person.patch, held);
            }
            if !id.is_empty() && person.patch.roll.as_ref().is_none_or(String::is_empty) {
                person.patch.roll = Some(id);
            }
            people.push(person);
        }
        Ok((people, doubts))
    }

    fn new_person(&self, name: ListedName) -> Result<Person, ServiceError> {
        let mut patch = name.person;
        let Some(own) = patch.name.as_ref().filter(|_| patch.application.is_none()) else {
            return Err(ServiceError::bad_request(
                "give each person a name, and no application number",
            ));
        };
        check_fields(self.caller, &patch)?;
        let share = |minutes: u16| (u64::from(minutes) * 60_000_000).div_ceil(self.duration_ms.max(1).into());
        let permille = name
            .extra_minutes
            .map(share)
            .or(patch.extra_permille.map(u64::from));
        if permille.is_some_and(|permille| permille > 1000) {
            return Err(ServiceError::bad_request(format!(
                "{own} would have more extra time than the test lasts; give less"
            )));
        }
        patch.extra_permille = permille.map(|permille| permille as u16);
        let columns = name
            .columns
            .iter()
            .map(|(header, value)| (cell(header), cell(value)));
        let row = self.owner.map(|_| ListRow {
            id: name.id.trim().to_owned(),
            columns: columns.collect(),
        });
        let row = row.unwrap_or_default();
        row.check()?;
        Ok(Person {
            number: None,
            is_carried_over: false,
            patch,
            batch: name.batch,
            row,
        })
    }

    /// Returns the person with this ID, and their newest registration. A colleague finds only people of the tests that
    /// she runs, because she could otherwise read the name of anybody whose ID she guessed.
    fn holder(&self, id: &str) -> Option<(CandidateId, &Registration)> {
        let number = self
            .state
            .person_with_id(self.owner.filter(|_| !id.is_empty())?, id)
            .filter(|number| self.may_enrol(*number))?;
        let examiner = self.caller.examiner();
        let mut exams = self.state.exams_of(number).iter().copied();
        let newest = exams.rfind(|exam| examiner.is_none_or(|own| self.state.runs_test(own, *exam)))?;
        Some((number, &self.state.registered(newest, number)?.registration))
    }
}

/// Refuses an examiner the fields that only the board's exams have. Checking them would tell her of the board's
/// applications and exam centres.
fn check_fields(caller: &Caller, patch: &Patch) -> Result<(), ServiceError> {
    let texts = [&patch.application, &patch.venue, &patch.hall, &patch.seat];
    if caller.examiner().is_some() && texts.into_iter().flatten().any(|text| !text.is_empty()) {
        return Err(ServiceError::bad_request(
            "the people of a test have no application number, exam centre, hall or seat; leave these out",
        ));
    }
    Ok(())
}

/// Fills in what a list leaves out from a person's last registration.
fn over(listed: Patch, held: &Registration) -> Patch {
    let merged = carried_over(listed.apply(held));
    Patch {
        preferences: listed.preferences,
        sitting: listed.sitting,
        electives: listed.electives,
        ..merged
    }
}

/// Returns the personal details that carry over into a person's next exam.
fn carried_over(one: Registration) -> Patch {
    Patch {
        name: Some(one.name),
        roll: Some(one.roll),
        preferences: Some(one.district.into_iter().collect()),
        medium: Some(one.choices.medium),
        extra_permille: Some(one.extra_permille),
        needs: Some(one.needs),
        category: Some(one.details.category),
        disability: Some(one.details.disability),
        gender: Some(one.details.gender),
        date_of_birth: Some(one.details.date_of_birth),
        ..Patch::default()
    }
}

/// Puts a further column's text on one line, and shortens it. A long remark must not refuse the whole list.
pub(crate) fn cell(text: &str) -> String {
    let mut line = text.trim().replace(char::is_control, " ");
    while line.len() > CELL_BYTES_MAX {
        line.pop();
    }
    line
}
