//! Issues the printed sign-in slips of people who were registered by name. Each access code is derived from the cluster
//! key, so a slip can be reprinted from any browser without invalidating the code that somebody is using.

use exams::{Patch, Registration};
use ops_api::{
    access::accounts::Secret,
    prepare::{
        registrations::{ImportRegistrations, RegistrationChunk, RegistrationEntry},
        slips::{ListSlips, RenewSlip, RenewSlips, SLIPS_MAX, Slip},
    },
};
use protocol::{
    exam::ExamId,
    ids::CandidateId,
    roster::{access_code_hash, normal_access_code},
};
use state::{
    Command, State, SubjectCommand,
    exam::Exam,
    examiners::{ExaminerCommand, OwnersAct},
    slips::SlipCommand,
};

use super::walk;
use crate::{
    Caller, Handler, Service, ServiceError, blocking, exam_day::halls::test_sheets, lookup,
    prepare::slip_codes::derived_code,
};

impl Handler for RenewSlip {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let candidate = self.candidate;
        // One registration is enough, because a person has one code for all their exams.
        let newest = service.centre.read(|state| {
            let is_own = |exam: &ExamId| caller.examiner().is_none_or(|own| state.runs_test(own, *exam));
            let mut all = state.exams_of(candidate).iter().copied();
            state.first_slip(candidate).and_then(|_| all.rfind(is_own))
        });
        let Some(exam) = newest else {
            return Ok(None);
        };
        let command = Command::Subject(SubjectCommand::Slips(SlipCommand::Renew(candidate)));
        Box::pin(renew(&service, &caller, exam, &[candidate], command)).await?;
        let code = service
            .centre
            .read(|state| present_code(&service, state, candidate));
        Ok(code.map(Secret))
    }
}

impl Handler for RenewSlips {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?;
        service
            .centre
            .read(|state| state.check_owners_act(caller.examiner(), exam.id(), OwnersAct::RenewSlips))?;
        // An invigilator can let anybody sign in, so that code goes first. The new slips then end such sign-ins too.
        let tests: Vec<_> = service.centre.read(|state| {
            let all = state.tests_renewed_with(exam.id()).into_iter();
            all.filter_map(|id| state.exam(id).cloned()).collect()
        });
        for test in &tests {
            Box::pin(test_sheets::replace_codes(&service, &caller, test)).await?;
        }
        let people: Vec<_> = service.centre.read(|state| state.own_slips(exam.id()).collect());
        if people.is_empty() {
            return Err(ServiceError::conflict(
                "no slip was renewed, because this test's slips are another examiner's; ask that examiner or an officer",
            ));
        }
        let command = Command::Subject(SubjectCommand::Examiners(ExaminerCommand::RenewSlips(exam.id())));
        Box::pin(renew(&service, &caller, exam.id(), &people, command)).await?;
        Ok(people)
    }
}

/// Proposes `command`, which changes what the codes of `people` are derived from. Then registers the new codes in `exam`,
/// from where they reach all tests of these people.
pub(crate) async fn renew(
    service: &Service,
    caller: &Caller,
    exam: ExamId,
    people: &[CandidateId],
    command: Command,
) -> Result<(), ServiceError> {
    let (name, before): (_, Vec<_>) = service.centre.read(|state| {
        let codes = people.iter().map(|id| (*id, present_code(service, state, *id)));
        (state.exam(exam).map(|one| one.name.clone()), codes.collect())
    });
    service.propose(caller, command).await?;
    let renewed = |state: &State| {
        let entries = before.iter().map(|(id, old)| {
            let code = present_code(service, state, *id);
            (code != *old).then(|| RegistrationEntry {
                number: Some(*id),
                access_code: code,
                patch: Patch::default(),
            })
        });
        entries.collect::<Option<Vec<_>>>()
    };
    for chunk in service.wait_until_applied(renewed).await?.chunks(SLIPS_MAX) {
        let import = ImportRegistrations {
            exam: name.clone().unwrap_or_default(),
            body: RegistrationChunk {
                entries: chunk.to_vec(),
            },
        };
        Box::pin(import.run(service.clone(), caller.clone())).await?;
    }
    Ok(())
}

/// Whether the code that a person's slip would be printed with signs them in.
pub(crate) fn has_working_slip(service: &Service, state: &State, id: CandidateId) -> bool {
    present_code(service, state, id).is_some_and(|code| works(state, id, &code))
}

impl Handler for ListSlips {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?;
        if service
            .centre
            .read(|state| state.slips_since(exam.id()))
            .is_none()
        {
            return Ok(Vec::new());
        }
        blocking::run(move || {
            let ids = service.centre.read(|state| state.candidates_in(exam.id(), None));
            let (mut slips, timetable) = (Vec::new(), service.centre.read(State::timetable));
            walk(&service, exam.id(), &ids, |state, id, one| {
                let code = present_code(&service, state, id)
                    .filter(|code| may_read(state, &caller, exam.id(), id) && works(state, id, code));
                // Applicants who were imported later have their codes in a codes file.
                if code.is_some() || (one.application.is_empty() && ids.len() <= SLIPS_MAX) {
                    let sitting = state.sitting_of(exam.id(), one);
                    let listed = state.list_row(exam.id(), id).cloned().unwrap_or_default();
                    // A programme's slip outlasts the test, which keeps the name under which it was sat.
                    let member = state
                        .programme_of(exam.id())
                        .and_then(|own| state.member(own, id));
                    slips.push(Slip {
                        id: listed.id,
                        columns: listed.columns,
                        sitting,
                        resit: state
                            .seated_for(&timetable, (exam.id(), id), one)
                            .filter(|last| Some(*last) != sitting),
                        hall: [one.seat.hall.centre.clone(), one.seat.hall.name.clone()],
                        extra_permille: one.extra_permille,
                        number: id,
                        name: member.map_or(&one.name, |member| &member.name).clone(),
                        roll: one.roll.clone(),
                        access_code: code.map(Secret),
                        address: address(state, &exam, id, one).unwrap_or_default(),
                    });
                }
            });
            slips
        })
        .await
    }
}

fn present_code(service: &Service, state: &State, id: CandidateId) -> Option<String> {
    let first = state.first_slip(id)?;
    Some(derived_code(
        service,
        state.exam(first)?,
        state.slip_renewed(id).or(state.slips_since(first))?,
        id,
    ))
}

/// A colleague reads no code. The owner of a test that has another owner's number reads only its first code, so that the
/// other owner can end her access by renewing the slip. A trainer reads a code only while the list has that person in her
/// group.
fn may_read(state: &State, caller: &Caller, exam: ExamId, id: CandidateId) -> bool {
    if caller.trainer().is_some() {
        return crate::query::Listed::new(state, caller).has_person(id);
    }
    caller.examiner().is_none_or(|own| {
        let is_owner = state.test(exam).is_some_and(|test| test.owner == own);
        state.issues_slip(own, id) || (is_owner && state.slip_renewed(id).is_none())
    })
}

fn works(state: &State, id: CandidateId, code: &str) -> bool {
    let both = state.cluster().zip(normal_access_code(code));
    both.is_some_and(|(cluster, code)| {
        state.code_hash(id) == Some(access_code_hash(&cluster.code_key, id, &code))
    })
}

/// Returns the sign-in address for a slip: the short address of a one-PC installation if that PC serves the candidate,
/// and otherwise the URL of one of their nodes.
fn address(state: &State, exam: &Exam, id: CandidateId, one: &Registration) -> Option<String> {
    let site = state.site_serving(Some(exam.id()), one.district?, &one.seat.hall.centre);
    let joined = state.nodes_at(site).filter_map(|(_, row)| row.contact.as_ref());
    let urls: Vec<&str> = joined
        .map(|node| node.candidate_url.trim_end_matches('/'))
        .collect();
    let short = state.typed_address().map(|row| row.address.as_str());
    let short = short.filter(|short| {
        urls.iter()
            .any(|url| url.strip_prefix("https://") == Some(*short))
    });
    let spread = || urls.get((id.0 as usize).checked_rem(urls.len())?).copied();
    short.or_else(spread).map(str::to_owned)
}
