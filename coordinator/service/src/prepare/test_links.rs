//! Gives another system a link that signs one person in to one test. It only reads indexes of the state.
//!
//! The person's parameters are not among the audit log's subjects, so all links of one test or round share an entry,
//! as its slips do. An entry for each person would cost a Raft write for each link.

use ops_api::{
    access::accounts::Secret,
    prepare::slips::{GetSignInLink, SignInLink},
};
use protocol::{
    exam::ExamId,
    ids::CandidateId,
    sign_in_link::{MINUTES_DEFAULT, MINUTES_MAX, TestLink},
};
use state::{State, examiners::ExaminerId};

use super::exams::slips;
use crate::{Caller, Handler, Service, ServiceError, lookup, programmes::rounds, query::Listed};

impl Handler for GetSignInLink {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let language = slips::known_language(self.language.as_deref())?;
        let minutes = self.minutes.unwrap_or(MINUTES_DEFAULT);
        if !(1..=MINUTES_MAX).contains(&minutes) {
            return Err(ServiceError::bad_request(format!(
                "a link is valid for 1 to {MINUTES_MAX} minutes; give `minutes` in that range"
            )));
        }
        let ((test, id), now) = (find(&service, &caller, &self)?, service.now());
        service.centre.read(|state| {
            if slips::readable_code(&service, state, &caller, test, id).is_none() {
                return Err(ServiceError::forbidden(format!(
                    "a link is only for whoever can print the slip of candidate {id}; ask the examiner who owns it"
                )));
            }
            let terms = state.terms_to_sit(test, id, now);
            let terms = terms.ok_or_else(|| not_to_be_sat(state, test, id))?;
            let link = TestLink {
                candidate: id,
                district: terms.district,
                test,
                expires: now.plus_ms(i64::from(minutes) * 60_000),
            };
            let sealed = slips::serving_site(state, test, id).and_then(|site| state.seal_link(site, link));
            let (sealed, [usual, server]) = sealed.zip(slips::bases(state, test, id)).ok_or_else(|| {
                ServiceError::conflict(format!(
                    "the district of candidate {id} has no exam server; ask an engineer to add one"
                ))
            })?;
            let language = slips::language_of(state, test, id).or(language);
            Ok(SignInLink {
                link: Secret(usual.test(&sealed, language)),
                server_link: Secret(server.test(&sealed, language)),
                expires: link.expires.0,
                number: id,
                test: state.exam(test).map_or_default(|exam| exam.name.clone()),
                times: slips::times(state, &terms),
            })
        })
    }
}

/// Returns the test and the person that a request names.
fn find(
    service: &Service,
    caller: &Caller,
    asked: &GetSignInLink,
) -> Result<(ExamId, CandidateId), ServiceError> {
    match (&asked.exam, &asked.programme, &asked.round) {
        (Some(name), _, None) => service.centre.read(|state| {
            let exam = lookup::exam_in(state, name)?;
            let test = state.test(exam.id()).ok_or_else(|| {
                ServiceError::conflict(format!(
                    "{} is an exam of the board, whose candidates sign in with their codes; name a test",
                    exam.name
                ))
            })?;
            let is_in_test = |id: &CandidateId| {
                let row = state.registered(exam.id(), *id);
                row.is_some_and(|row| row.removed.is_none())
            };
            let id = person(state, caller, test.owner, asked)?.filter(is_in_test);
            id.map(|id| (exam.id(), id)).ok_or_else(|| {
                ServiceError::not_found(format!(
                    "that person is not in the test {}; check the ID or number",
                    exam.name
                ))
            })
        }),
        (None, Some(programme), Some(round)) => {
            let (programme, round) = rounds::find(service, programme, round)?;
            service.centre.read(|state| {
                let id = person(state, caller, programme, asked)?;
                let id = id.filter(|id| state.member(programme, *id).is_some()).ok_or_else(|| {
                    ServiceError::not_found("that person is not on your list; check the ID or number")
                })?;
                let test = state.test_in_round(programme, round, id);
                let test = test.filter(|test| lookup::reaches(state, caller, *test));
                test.map(|test| (test, id)).ok_or_else(|| {
                    ServiceError::not_found(format!(
                        "candidate {id} is not in round {round}, or its tests are still being made; look at the round's page"
                    ))
                })
            })
        }
        _ => Err(ServiceError::bad_request(
            "name a test by `exam`, or else a round by `programme` and `round`",
        )),
    }
}

/// Returns `None` alike for somebody who does not exist and for somebody whom the caller may not see.
fn person(
    state: &State,
    caller: &Caller,
    owner: ExaminerId,
    asked: &GetSignInLink,
) -> Result<Option<CandidateId>, ServiceError> {
    let id = match (&asked.person_id, asked.person_number) {
        (Some(id), None) => state.person_with_id(owner, id),
        (None, number @ Some(_)) => number,
        _ => {
            return Err(ServiceError::bad_request(
                "give either `person_id` or `person_number`",
            ));
        }
    };
    Ok(id.filter(|id| caller.examiner().is_none() || Listed::new(state, caller).has_person(*id)))
}

fn not_to_be_sat(state: &State, test: ExamId, id: CandidateId) -> ServiceError {
    let why = match state.own_terms(test, id) {
        None => "has no batch for them",
        Some(terms) if terms.is_cancelled() => "is cancelled",
        Some(terms) if state.closing_of(terms.original).is_some() => "is closed",
        Some(_) => "is over",
    };
    ServiceError::conflict(format!(
        "the test of candidate {id} {why}; they need a make-up or a repeat to sit it"
    ))
}
