//! Registers people by name alone, and issues their printed sign-in slips. Each access code is derived from the cluster
//! key, so a slip can be reprinted from any browser without invalidating the code that somebody is using.

use exams::{Patch, Registration};
use ops_api::{
    access::accounts::Secret,
    prepare::{
        registrations::{
            CorrectRegistration, Correction, ImportRegistrations, RegistrationChunk, RegistrationEntry,
            ReserveNumbers,
        },
        slips::{ListSlips, RegisterAgain, RegisterNames, RenewSlip, SLIPS_MAX, Slip},
    },
};
use protocol::{
    ids::CandidateId,
    roster::{access_code, access_code_hash, normal_access_code},
    time::Instant,
};
use state::{Command, State, SubjectCommand, exam::Exam, slips::SlipCommand};

use super::walk;
use crate::{Caller, Handler, Service, ServiceError, blocking, lookup};

impl Handler for RegisterNames {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?;
        let is_complete = |one: &Patch| one.name.is_some() && one.application.is_none();
        if self.body.is_empty() || !self.body.iter().all(is_complete) {
            return Err(ServiceError::bad_request(
                "give at least one person, each with a name and without an application number",
            ));
        }
        let since = use_slips(&service, &caller, &exam, self.body.len()).await?;
        let count = self.body.len() as u32;
        let first = ReserveNumbers { count }
            .run(service.clone(), caller.clone())
            .await?;
        let numbers: Vec<_> = (0..count).map(|step| CandidateId(first.0 + step)).collect();
        let entries = self
            .body
            .into_iter()
            .zip(numbers.clone())
            .map(|(patch, id)| RegistrationEntry {
                number: Some(id),
                access_code: Some(derived_code(&service, &exam, since, id)),
                patch,
            });
        let body = RegistrationChunk {
            entries: entries.collect(),
        };
        ImportRegistrations {
            exam: self.exam,
            body,
        }
        .run(service, caller)
        .await?;
        Ok(numbers)
    }
}

impl Handler for RegisterAgain {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (exam, from) = (
            lookup::exam(&service, &self.exam)?,
            lookup::class_test(&service, &self.body.from)?,
        );
        let entries = service.centre.read(|state| {
            let offered = super::counts(state, &exam, service.now()).electives;
            let new = self
                .body
                .people
                .iter()
                .filter(|(id, _)| state.registered(exam.id(), *id).is_none());
            new.map(|&(id, sitting)| {
                let held = state
                    .registered(from.id(), id)
                    .filter(|row| row.removed.is_none());
                let held = held.ok_or_else(|| {
                    ServiceError::not_found(format!("exam {} has no candidate {id}", from.name))
                })?;
                let electives = Some(&held.registration.choices.electives & &offered);
                Ok(RegistrationEntry {
                    number: Some(id),
                    access_code: None,
                    patch: Patch {
                        sitting,
                        electives,
                        ..person(held.registration.clone())
                    },
                })
            })
            .collect::<Result<Vec<_>, ServiceError>>()
        })?;
        if entries.is_empty() {
            return Ok(());
        }
        use_slips(&service, &caller, &exam, entries.len()).await?;
        let body = RegistrationChunk { entries };
        ImportRegistrations {
            exam: self.exam,
            body,
        }
        .run(service, caller)
        .await
        .map(drop)
    }
}

impl Handler for RenewSlip {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let candidate = self.candidate;
        if service
            .centre
            .read(|state| state.level() < 11 || state.first_slip(candidate).is_none())
        {
            return Ok(None);
        }
        let before = service
            .centre
            .read(|state| present_code(&service, state, candidate));
        service
            .propose(
                &caller,
                Command::Subject(SubjectCommand::Slips(SlipCommand::Renew(candidate))),
            )
            .await?;
        let code = service
            .wait_until_applied(|state| {
                present_code(&service, state, candidate).filter(|code| Some(code) != before.as_ref())
            })
            .await?;
        let body = Correction {
            access_code: Some(code.clone()),
            ..Correction::default()
        };
        CorrectRegistration { candidate, body }
            .run(service, caller)
            .await?;
        Ok(Some(Secret(code)))
    }
}

/// Returns the personal details that carry over into a person's next exam.
fn person(one: Registration) -> Patch {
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

/// Checks that the exam can take `count` more people with slips, switches it to slips if necessary, and returns the
/// time of that switch.
async fn use_slips(
    service: &Service,
    caller: &Caller,
    exam: &Exam,
    count: usize,
) -> Result<Instant, ServiceError> {
    service.centre.read(|state| check(state, exam, count))?;
    let since = |state: &State| state.slips_since(exam.id());
    if service.centre.read(since).is_none() {
        let command = SubjectCommand::Slips(SlipCommand::Use(exam.id()));
        service.propose(caller, Command::Subject(command)).await?;
    }
    service.wait_until_applied(since).await
}

fn check(state: &State, exam: &Exam, count: usize) -> Result<(), ServiceError> {
    let (name, registered) = (&exam.name, state.registration_count(exam.id()));
    let why = if registered > 0 && state.slips_since(exam.id()).is_none() {
        format!("exam {name} has a list of applicants")
    } else if registered + count as u64 > SLIPS_MAX as u64 {
        format!("exam {name} would have more than {SLIPS_MAX} candidates")
    } else {
        return Ok(());
    };
    Err(ServiceError::conflict(format!(
        "{why}; import these people with application numbers"
    )))
}

impl Handler for ListSlips {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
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
                let code = present_code(&service, state, id).filter(|code| works(state, id, code));
                // Applicants who were imported later have their codes in a codes file.
                if code.is_some() || (one.application.is_empty() && ids.len() <= SLIPS_MAX) {
                    let sitting = state.sitting_of(exam.id(), one);
                    slips.push(Slip {
                        sitting,
                        resit: state
                            .seated_for(&timetable, (exam.id(), id), one)
                            .filter(|last| Some(*last) != sitting),
                        hall: [one.seat.hall.centre.clone(), one.seat.hall.name.clone()],
                        extra_permille: one.extra_permille,
                        number: id,
                        name: one.name.clone(),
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

/// Derives a slip's access code. `first` is the person's first exam with slips. `since` is when their slip was last
/// renewed, or else when that exam was switched to slips.
fn derived_code(service: &Service, first: &Exam, since: Instant, id: CandidateId) -> String {
    let secret = service
        .cluster_key
        .slip_secret(&format!("{} {} {id}", first.name, since.0));
    access_code(std::array::from_fn(|place| secret.0[place]))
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
