//! Issues the printed sign-in slips of people who were registered by name. Each access code is derived from the cluster
//! key, so a slip can be reprinted from any browser without invalidating the code that somebody is using.

use exams::{Patch, Registration, fold};
use import::lists::applications::medium;
use ops_api::{
    access::accounts::Secret,
    prepare::{
        registrations::{ImportRegistrations, RegistrationChunk, RegistrationEntry},
        slips::{LANGUAGES, ListSlips, RenewSlip, RenewSlips, SLIPS_MAX, Slip, SlipTimes},
    },
};
use papers::cards::qr;
use protocol::{
    exam::ExamId,
    ids::CandidateId,
    roster::{access_code_hash, normal_access_code},
    sign_in_link::Base,
    site::Site,
};
use state::{
    Command, State, SubjectCommand, Terms,
    exam::Exam,
    examiners::{ExaminerCommand, OwnersAct},
    slips::SlipCommand,
};

use super::walk;
use crate::{
    Caller, Handler, Service, ServiceError, blocking, exam_day::halls::test_sheets, lookup,
    prepare::slip_codes::derived_code,
};

/// The folded headers of the further columns that name a person's language.
const LANGUAGE_HEADERS: [&str; 5] = ["language", "medium", "भाषा", "माध्यम", "زبان"];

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
        let language = known_language(self.language.as_deref())?;
        let drawn: fn(&Slip) -> Option<&Secret> = match self.qr.as_deref() {
            None => |_| None,
            Some("link") => |slip| slip.link.as_ref(),
            Some("server_link") => |slip| slip.server_link.as_ref(),
            Some(_) => return Err(ServiceError::bad_request("give `qr` as `link` or `server_link`")),
        };
        if service
            .centre
            .read(|state| state.slips_since(exam.id()))
            .is_none()
        {
            return Ok(Vec::new());
        }
        blocking::run(move || {
            let ids = service.centre.read(|state| state.candidates_in(exam.id(), None));
            let mut slips = Vec::new();
            walk(&service, exam.id(), &ids, |state, id, one| {
                // A code would outlive the revocation of a token that read it.
                let code = readable_code(&service, state, &caller, exam.id(), id)
                    .filter(|_| !caller.is_owners_token());
                // Applicants who were imported later have their codes in a codes file.
                if code.is_some() || (one.application.is_empty() && ids.len() <= SLIPS_MAX) {
                    let language = language_of(state, exam.id(), id).or(language);
                    let link = |base: Base<'_>| {
                        let link = base.slip(one.district?, id, code.as_deref()?, language);
                        Some(Secret(link))
                    };
                    let bases = bases(state, exam.id(), id);
                    slips.push(Slip {
                        language: language.map(str::to_owned),
                        link: bases.and_then(|[first, _]| link(first)),
                        server_link: bases.and_then(|[_, server]| link(server)),
                        access_code: code.map(Secret),
                        ..without_secrets(&service, state, &exam, id, one)
                    });
                }
            });
            // Drawing is slow, so it waits until the state's lock is released.
            for slip in &mut slips {
                slip.qr_code = drawn(slip).and_then(|link| qr::svg(&link.0)).map(Secret);
            }
            slips
        })
        .await
    }
}

fn without_secrets(
    service: &Service,
    state: &State,
    exam: &Exam,
    id: CandidateId,
    one: &Registration,
) -> Slip {
    let (sitting, terms) = (state.sitting_of(exam.id(), one), state.own_terms(exam.id(), id));
    let listed = state.list_row(exam.id(), id).cloned().unwrap_or_default();
    // A programme's slip outlasts the test, which keeps its title and the name under which it was sat.
    let owner = state.programme_of(exam.id());
    let member = owner.and_then(|own| state.member(own, id));
    let programme = owner.and_then(|own| state.programme(own));
    let outlasting = programme.filter(|_| state.terms_to_sit(exam.id(), id, service.now()).is_none());
    Slip {
        id: listed.id,
        columns: listed.columns,
        sitting,
        resit: terms
            .as_ref()
            .map(|terms| terms.original)
            .filter(|last| Some(*last) != sitting),
        hall: [one.seat.hall.centre.clone(), one.seat.hall.name.clone()],
        extra_permille: one.extra_permille,
        number: id,
        name: member.map_or(&one.name, |member| &member.name).clone(),
        roll: one.roll.clone(),
        address: address(state, exam.id(), id).unwrap_or_default().to_owned(),
        title: outlasting
            .map_or(&exam.settings.title, |programme| &programme.title)
            .clone(),
        times: terms
            .filter(|_| outlasting.is_none())
            .map(|terms| times(state, &terms)),
        ..Slip::default()
    }
}

pub(crate) fn times(state: &State, terms: &Terms<'_>) -> SlipTimes {
    SlipTimes {
        opens: terms.opens().0,
        closes: terms.closes().0,
        duration_ms: terms.planned.duration_ms,
        is_unsupervised: terms.exam.is_some_and(|exam| state.is_unsupervised(exam)),
    }
}

/// Refuses a language that slips and the exam page lack.
pub(crate) fn known_language(code: Option<&str>) -> Result<Option<&'static str>, ServiceError> {
    let unknown = || ServiceError::bad_request("give the language as en, hi, mr or ur, or leave it out");
    code.map(|code| {
        LANGUAGES
            .into_iter()
            .find(|known| *known == code)
            .ok_or_else(unknown)
    })
    .transpose()
}

/// Returns the language that the list names for a person, if slips are printed in it.
pub(crate) fn language_of(state: &State, exam: ExamId, id: CandidateId) -> Option<&'static str> {
    let columns = state.list_row(exam, id).into_iter().flat_map(|row| &row.columns);
    let named = columns.filter(|(header, _)| LANGUAGE_HEADERS.contains(&fold(header).as_str()));
    let registered = state.registered(exam, id)?.registration.choices.medium.clone();
    named
        .filter_map(|(_, cell)| medium(cell))
        .chain([registered])
        .find_map(|code| LANGUAGES.into_iter().find(|known| *known == code))
}

/// Returns the code of a person's slip, if it works and the caller may read it.
pub(crate) fn readable_code(
    service: &Service,
    state: &State,
    caller: &Caller,
    exam: ExamId,
    id: CandidateId,
) -> Option<String> {
    present_code(service, state, id)
        .filter(|code| may_read(state, caller, exam, id) && works(state, id, code))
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

pub(crate) fn serving_site(state: &State, exam: ExamId, id: CandidateId) -> Option<Site> {
    let one = &state.registered(exam, id)?.registration;
    Some(state.site_serving(Some(exam), one.district?, &one.seat.hall.centre))
}

/// Returns the beginnings of a person's two links: the usual one, and the one to their node. Returns `None` while no
/// node serves them.
pub(crate) fn bases(state: &State, exam: ExamId, id: CandidateId) -> Option<[Base<'_>; 2]> {
    let server = Base::ExamServer(node_url(state, exam, id)?);
    let portal = state.link_portal(serving_site(state, exam, id)?);
    // A portal knows the people of tests only.
    let portal = portal.filter(|_| state.test(exam).is_some());
    Some([portal.map_or(server, Base::Portal), server])
}

/// Returns the URL of a one-PC installation if that PC serves the candidate, and otherwise that of one of their nodes.
fn node_url(state: &State, exam: ExamId, id: CandidateId) -> Option<&str> {
    let nodes = state.nodes_at(serving_site(state, exam, id)?);
    let urls: Vec<&str> = nodes
        .filter_map(|(_, row)| row.contact.as_ref())
        .map(|node| node.candidate_url.trim_end_matches('/'))
        .collect();
    let one_pc = urls.iter().find(|url| short_address(state, url).is_some());
    let spread = || urls.get((id.0 as usize).checked_rem(urls.len())?);
    one_pc.or_else(spread).copied()
}

/// Returns the address that a slip asks its candidate to type.
fn address(state: &State, exam: ExamId, id: CandidateId) -> Option<&str> {
    let url = node_url(state, exam, id)?;
    Some(short_address(state, url).unwrap_or(url))
}

/// Returns `url` without its scheme, if it is that of a one-PC installation.
fn short_address<'a>(state: &State, url: &'a str) -> Option<&'a str> {
    let typed = state.typed_address()?;
    url.strip_prefix("https://")
        .filter(|short| *short == typed.address)
}
