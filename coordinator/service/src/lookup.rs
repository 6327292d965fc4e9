//! Resolves the papers, exams and sittings that a request names, with errors for unknown ones.

use protocol::{
    exam::ExamId,
    ids::{CandidateId, PaperRef, SittingId},
};
use state::{State, exam::Exam, examiners::ExaminerId};

use crate::{Caller, Remedy, Service, ServiceError, query::Listed};

/// Returns who would own a test that the caller creates now. Returns `None` if she can create only an exam of the board.
pub(crate) fn test_owner(state: &State, caller: &Caller) -> Option<ExaminerId> {
    let is_sole_officer = state.approves_alone() && !matches!(caller, Caller::Program(_));
    caller
        .examiner()
        .or(is_sole_officer.then_some(ExaminerId::OFFICER))
}

/// Returns the caller under whose name the leader acts in a test. An owner who could no longer do that by hand lends no
/// name.
pub(crate) fn acting_owner(state: &State, exam: ExamId) -> Option<Caller> {
    let owner = state.test(exam)?.owner;
    if owner != ExaminerId::OFFICER {
        let account = state.examiner(owner).filter(|_| state.runs_test(owner, exam));
        return account.map(Caller::signed_in);
    }
    state.approves_alone().then(|| {
        let mut accounts = state.accounts();
        let officer = accounts.find(|one| !one.is_removed && one.profile.is_officer());
        officer.map_or(Caller::Operator, |one| Caller::Officer(one.profile.name.clone()))
    })
}

/// Resolves a programme's short name. The gate has checked that the caller may name it.
pub(crate) fn programme(service: &Service, name: &str) -> Result<ExaminerId, ServiceError> {
    let found = service.centre.read(|state| state.programme_named(name));
    found.map_err(|_| unknown_programme(name))
}

pub(crate) fn unknown_programme(name: &str) -> ServiceError {
    ServiceError::not_found(format!("there is no programme {}", name.escape_debug()))
}

/// Returns the caller under whose name the leader acts for a programme.
pub(crate) fn acting_programme(state: &State, programme: ExaminerId) -> Option<Caller> {
    state
        .programme(programme)
        .and(state.examiner(programme))
        .map(Caller::signed_in)
}

/// Returns whether a caller who passed the operation's permission reaches a test. An examiner reaches her own, a manager
/// her programme's, and a trainer those that she trains.
pub(crate) fn reaches(state: &State, caller: &Caller, exam: ExamId) -> bool {
    caller.examiner().is_none() || Listed::new(state, caller).has_exam(exam)
}

/// Returns whose corrections a caller sees. Officers see those of the tests that one PC's sole officer created.
pub(crate) fn corrections_owner(
    caller: &Caller,
    programme: Option<&str>,
) -> Result<ExaminerId, ServiceError> {
    match caller.examiner() {
        Some(owner) => Ok(owner),
        None if programme.is_none() => Ok(ExaminerId::OFFICER),
        None => Err(ServiceError::forbidden(
            "only a programme's managers see its keys and corrections",
        )),
    }
}

/// Whether a number belongs to an examiner's tests or to a programme, and not to the board or one PC's sole officer.
pub(crate) fn is_tests_person(state: &State, id: CandidateId) -> bool {
    state.programme_of_number(id).is_some() || state.is_examiners_exam(state.test_of_number(id))
}

/// Returns whether the caller's acts wait for a second officer.
pub(crate) fn needs_second_officer(state: &State, caller: &Caller) -> bool {
    caller.examiner().is_none() && state.has_officers()
}

/// Parses a paper's version, such as `1v1`.
pub(crate) fn paper_ref(text: &str) -> Result<PaperRef, ServiceError> {
    text.parse().map_err(|_| {
        ServiceError::bad_request(format!(
            "`{text}` does not name a paper's version; write for example 1v1"
        ))
    })
}

pub(crate) fn exam(service: &Service, name: &str) -> Result<Exam, ServiceError> {
    service.centre.read(|state| exam_in(state, name).cloned())
}

pub(crate) fn exam_in<'a>(state: &'a State, name: &str) -> Result<&'a Exam, ServiceError> {
    state.exam_named(name).map_err(|_| unknown_exam(name))
}

pub(crate) fn unknown_exam(name: &str) -> ServiceError {
    ServiceError::not_found(format!("there is no exam {}", name.escape_debug())).remedy(Remedy::ListExams)
}

pub(crate) fn known_sitting(service: &Service, sitting: SittingId) -> Result<SittingId, ServiceError> {
    let is_known = service.centre.read(|state| state.sitting(sitting).is_some());
    is_known
        .then_some(sitting)
        .ok_or_else(|| unknown_sitting(sitting))
}

pub(crate) fn unknown_sitting(sitting: SittingId) -> ServiceError {
    ServiceError::not_found(format!("there is no sitting {sitting}")).remedy(Remedy::ListSittings)
}

pub(crate) fn unknown_paper(paper: PaperRef) -> ServiceError {
    ServiceError::not_found(format!("there is no paper {paper}")).remedy(Remedy::ListPapers)
}

/// Looks up an exam by name, and fails unless it is a class test: an exam made from a class list, whose candidates get
/// printed sign-in slips.
pub(crate) fn class_test(service: &Service, name: &str) -> Result<Exam, ServiceError> {
    let found = exam(service, name)?;
    if service
        .centre
        .read(|state| state.slips_since(found.id()))
        .is_none()
    {
        return Err(ServiceError::conflict(format!(
            "exam {} has no slips, and this is only for an exam that was made from a class list",
            found.name
        )));
    }
    Ok(found)
}

/// Like [`exam_in`], for a name in a request's body. For an examiner, an exam that she does not run does not exist.
pub(crate) fn own_exam_in<'a>(
    state: &'a State,
    caller: &Caller,
    name: &str,
) -> Result<&'a Exam, ServiceError> {
    let exam = exam_in(state, name)?;
    let is_own = reaches(state, caller, exam.id());
    is_own.then_some(exam).ok_or_else(|| unknown_exam(name))
}

/// Like [`class_test`], for a name in a request's body.
pub(crate) fn own_class_test(service: &Service, caller: &Caller, name: &str) -> Result<Exam, ServiceError> {
    service
        .centre
        .read(|state| own_exam_in(state, caller, name).map(drop))?;
    class_test(service, name)
}
