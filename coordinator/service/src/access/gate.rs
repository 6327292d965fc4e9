//! Checks what a request's parameters name. An examiner reaches only her own tests. Of the roles, only officer and
//! auditor reach an examiner's test. The refusal is the one for something that does not exist.
//!
//! The gate sees no bodies. Handlers check those, and the state machine checks every command again.

use ops_api::{
    Method, Operation, Parameters, Permission, Spec,
    access::{
        examiners::{FindTest, ListTests, OPERATIONS},
        named::Named,
    },
};
use protocol::{
    exam::ExamId,
    ids::{CandidateId, PaperId, PaperRef, SittingId},
    sitting::Sitting,
};
use state::{Rejection, State};

use crate::{Caller, ServiceError, lookup, query::Listed};

/// The operations whose parameters only filter a list that their handler has already limited.
const LISTS: [&str; 2] = [ListTests::SPEC.name, FindTest::SPEC.name];

/// The operations in which the role `district` may name a programme. Their handlers limit it to its districts.
const REPORTS: [&str; 3] = ["GetReport", "ListReportChoices", "ExportRoundMarks"];

pub(crate) fn check(
    state: &State,
    caller: &Caller,
    spec: Spec,
    parameters: &Parameters,
) -> Result<(), ServiceError> {
    if caller.has(Permission::Records) {
        return check_reader(spec);
    }
    let own = Listed::new(state, caller);
    for (name, value) in &parameters.0 {
        match Named::by_parameter(name) {
            Some(Named::Programme) if caller.examiner().is_none() && REPORTS.contains(&spec.name) => {}
            Some(named) if named != Named::Programme && LISTS.contains(&spec.name) => {}
            Some(named) => check_value(state, own, named, value)?,
            None if caller.examiner().is_some() => {
                return Err(ServiceError::forbidden(format!(
                    "an examiner cannot give `{name}`; leave it out"
                )));
            }
            None => {}
        }
    }
    Ok(())
}

/// Officers and auditors read a programme, but what its managers decide alone is theirs alone.
fn check_reader(spec: Spec) -> Result<(), ServiceError> {
    if spec.method != Method::Get && spec.has_path_parameter("programme") && OPERATIONS.contains(&spec.name) {
        return Err(ServiceError::forbidden(
            "only a programme's managers do this; ask one of them, or sign in with a manager's account",
        ));
    }
    Ok(())
}

/// Skips a value that cannot be parsed, because the handler then reads nothing by it either.
fn check_value(state: &State, own: Listed<'_>, named: Named, value: &str) -> Result<(), ServiceError> {
    let parts = || value.split(',').map(str::trim);
    let mut papers = parts().filter_map(|text| text.parse::<PaperRef>().ok());
    let refusal = match named {
        Named::Exam => {
            let exam = ExamId::of(&value.to_ascii_lowercase());
            (!own.has_exam(exam)).then(|| lookup::unknown_exam(value))
        }
        Named::Sittings => parts()
            .filter_map(|text| text.parse::<SittingId>().ok())
            .find(|id| !own.has_exam_or_none(state.sitting(*id).and_then(Sitting::exam)))
            .map(lookup::unknown_sitting),
        Named::Paper => papers
            .find(|paper| !own.has_paper(*paper))
            .map(lookup::unknown_paper),
        Named::Sources => papers
            .find(|paper| !own.has_source(*paper))
            .map(lookup::unknown_paper),
        Named::PaperNumber => {
            let id = value.parse().ok().map(PaperId);
            let unknown = id.filter(|id| !own.has_versions(*id));
            unknown.map(|id| Rejection::UnknownPaper(id).into())
        }
        Named::Candidate => {
            let unknown = value
                .parse::<CandidateId>()
                .ok()
                .filter(|id| !own.has_person(*id));
            unknown.map(|id| Rejection::UnknownCandidate(id).into())
        }
        Named::Programme => {
            let is_own = state.programme_named(value).is_ok_and(|id| own.has_programme(id));
            (!is_own).then(|| lookup::unknown_programme(value))
        }
        Named::Nothing => None,
    };
    refusal.map_or(Ok(()), Err)
}

/// Refuses a paper that a request's body names, unless it is the examiner's own. Other callers may name any paper.
pub(crate) fn check_paper(state: &State, caller: &Caller, paper: PaperRef) -> Result<(), ServiceError> {
    match caller.examiner() {
        Some(_) if !Listed::new(state, caller).has_paper(paper) => Err(lookup::unknown_paper(paper)),
        Some(_) | None => Ok(()),
    }
}
