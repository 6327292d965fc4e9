//! Makes the invigilator's sheets of an examiner's test, and replaces their codes. The codes are those of
//! [`ExamId::test_hall`], so they open no hall of the board and no other test.

use std::collections::BTreeMap;

use ops_api::{
    Permission,
    exam_day::halls::{HallExam, HallSheet, HallSheets, MakeTestSheets, ReplaceTestCode},
};
use protocol::{exam::ExamId, hall::Day, hash::Hash, ids::DistrictId};
use state::{Command, State, SubjectCommand, exam::Exam, hall_codes::HallCodeCommand};

use super::{
    codes::cut_off,
    sheets::{DAYS_MAX, addresses, telephone_key},
};
use crate::{
    Caller, Handler, Service, ServiceError, exam_day::days::parse_day, lookup, query::district_name,
};

/// A test, with what its codes are derived from.
struct TestHall {
    exam: ExamId,
    title: String,
    district: DistrictId,
    key: Hash,
}

impl Handler for MakeTestSheets {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let test = TestHall::find(&service, &caller, &self.exam)?;
        let today = service.zone().day(service.now());
        let sheets = service.centre.read(|state| test.sheets(state, today));
        if !sheets.is_empty() {
            let subject = format!("test {}", self.exam);
            service.propose(&caller, Command::NoteHallSheets(subject)).await?;
        }
        Ok(HallSheets {
            sheets,
            warnings: Vec::new(),
        })
    }
}

impl Handler for ReplaceTestCode {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (test, now) = (TestHall::find(&service, &caller, &self.exam)?, service.now());
        let day = self
            .day
            .as_deref()
            .map_or(Ok(service.zone().day(now)), parse_day)?;
        let (district, hall) = (test.district, test.exam.test_hall(&test.key));
        let id = hall.id();
        let generation = service.centre.read(|state| {
            if !test.batches(state, day).contains_key(&day) {
                return Err(ServiceError::bad_request(format!(
                    "this test has no batch on {day}; name the day of the sheet"
                )));
            }
            if !state.may_replace_test_code(district, now) {
                return Err(ServiceError::conflict(
                    "too many codes were replaced in this district; try again in two days",
                ));
            }
            Ok(state.hall_code_generation(district, id, day).saturating_add(1))
        })?;
        let command = HallCodeCommand::Replace {
            district,
            hall,
            day,
            generation,
            reason: format!("for test {}, asked by {}", self.exam, caller.audit_name()),
        };
        // The state cannot tell this hall from the board's, and so lets no examiner replace a code.
        let command = Command::Subject(SubjectCommand::HallCodes(command));
        service.centre.propose("coordinator", command).await?;
        let mut sheets = service
            .wait_until_applied(|state| {
                (state.hall_code_generation(district, id, day) >= generation).then(|| test.sheets(state, day))
            })
            .await?;
        sheets.truncate(1);
        Ok(HallSheets {
            sheets,
            warnings: Vec::from_iter(cut_off(&service, &[district.into()], generation).await),
        })
    }
}

/// Returns a test's sheets from today on, or none once it is closed. The caller must audit that they were read.
pub(crate) fn of_open_test(
    service: &Service,
    caller: &Caller,
    name: &str,
) -> Result<Vec<HallSheet>, ServiceError> {
    let (test, today) = (
        TestHall::find(service, caller, name)?,
        service.zone().day(service.now()),
    );
    Ok(service.centre.read(|state| {
        let unclosed = state.unclosed_sittings(test.exam).next();
        unclosed.map_or_default(|_| test.sheets(state, today))
    }))
}

/// Replaces the invigilators' codes of all days on which an examiner's test can still be sat. Other exams have none.
pub(crate) async fn replace_codes(
    service: &Service,
    caller: &Caller,
    exam: &Exam,
) -> Result<(), ServiceError> {
    let is_open_test = |state: &State| {
        state.is_examiners_exam(Some(exam.id())) && state.unclosed_sittings(exam.id()).next().is_some()
    };
    if !service.centre.read(is_open_test) {
        return Ok(());
    }
    let test = TestHall::find(service, caller, &exam.name)?;
    // An evening's code stays valid past midnight.
    let yesterday = Day(service.zone().day(service.now()).0 - 1);
    for day in service
        .centre
        .read(|state| test.batches(state, yesterday))
        .into_keys()
    {
        let replace = ReplaceTestCode {
            exam: exam.name.clone(),
            day: Some(day.to_string()),
        };
        replace.run(service.clone(), caller.clone()).await?;
    }
    Ok(())
}

impl TestHall {
    fn find(service: &Service, caller: &Caller, name: &str) -> Result<Self, ServiceError> {
        service.centre.read(|state| {
            let found = lookup::exam_in(state, name)?;
            let exam = found.id();
            let test = state.test(exam).filter(|_| state.is_examiners_exam(Some(exam)));
            let district = test.map(|test| test.district).ok_or_else(|| {
                ServiceError::conflict(format!(
                    "exam {name} is not an examiner's test; its invigilators use the hall sheets"
                ))
            })?;
            if !caller.scope(Permission::Halls).sees(district) {
                return Err(ServiceError::forbidden(format!(
                    "test {name} is held in another district; ask its examiner for the sheet"
                )));
            }
            let key = telephone_key(service, state, district.into())
                .ok_or_else(|| ServiceError::fault("a district has no key for hall codes"))?;
            Ok(Self {
                exam,
                title: found.settings.title.clone(),
                district,
                key,
            })
        })
    }

    /// Returns the test's batches by day, from `first` on. An unsupervised test has no invigilators, and so no days.
    fn batches(&self, state: &State, first: Day) -> BTreeMap<Day, Vec<HallExam>> {
        if state.is_unsupervised(self.exam) {
            return BTreeMap::new();
        }
        let all = state.sittings_in(Some(self.exam));
        let mut coming: Vec<_> = all
            .map(|one| state.terms(one, self.district))
            .filter(|terms| terms.takes_place() && state.zone().begins(first) <= terms.ends())
            .collect();
        coming.sort_by_key(state::Terms::opens);
        let mut days = BTreeMap::<_, Vec<_>>::new();
        for terms in coming {
            for day in state
                .zone()
                .days(terms.opens().max(state.zone().begins(first)), terms.ends())
                .take(DAYS_MAX)
            {
                days.entry(day).or_default().push(HallExam {
                    title: terms.planned.title.clone(),
                    opens: terms.opens().0,
                    candidates: state.members_at(terms.site, &terms).len(),
                });
            }
        }
        days
    }

    fn sheets(&self, state: &State, first: Day) -> Vec<HallSheet> {
        let id = self.exam.test_hall(&self.key).id();
        let code =
            |day| id.code_of_generation(&self.key, day, state.hall_code_generation(self.district, id, day));
        let sheet = |(day, exams): (Day, Vec<HallExam>)| HallSheet {
            district: district_name(state, self.district),
            centre: String::new(),
            hall: self.title.clone(),
            day: day.to_string(),
            code: code(day),
            extra_digits: protocol::hall::extra_digits(&self.key, &code(day)),
            candidates: exams.iter().map(|one| one.candidates).sum(),
            addresses: addresses(state, self.district.into()),
            exams,
        };
        let days = self.batches(state, first).into_iter();
        days.take(DAYS_MAX).map(sheet).collect()
    }
}
