//! Lists, checks and imports the roster's candidates, in chunks. Access codes pass through here in plain text once,
//! under TLS, and are immediately turned into keyed hashes. **An import never costs a candidate a running exam or any
//! of its time**: a change of district is deferred until the exam is over.
//!
//! Known gap: a roster's access codes are hashed under one key for the whole cluster. Only the codes of exams have a
//! key for each site.

mod choices;
mod concerned;
mod needs;
mod past;
mod seats;

use import::spreadsheet;
use ops_api::{
    InputError, REGISTERED_PAGE, Registered, RosterChecked, RosterChunk, RosterEntry, RosterTaken,
    by_batch::roster::{CheckRoster, ImportRoster, ListCandidates, PreviewRoster},
};
use protocol::{
    choices::Choices,
    hash::Hash,
    ids::{CandidateId, DistrictId},
    limits::ROSTER_PAGE_MAX,
    roster::{Candidate, access_code, access_code_hash, normal_access_code},
    time::Instant,
};
use state::Command;

use crate::{Caller, Handler, Remedy, Service, ServiceError, prepare::candidates};

/// A parsed chunk: the valid candidates with their 1-based positions in the chunk, and the errors of the other entries.
struct Parsed {
    candidates: Vec<(u64, Candidate)>,
    errors: Vec<InputError>,
}

impl Handler for ListCandidates {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let candidates: Vec<RosterEntry> = service.centre.read(|state| {
            let after = state.candidates_after(CandidateId(self.after.unwrap_or_default()));
            let entry = |candidate: &Candidate| {
                let candidate = registered_as(state, candidate);
                let seat = state
                    .seat(candidate.id, candidate.district)
                    .filter(|_| self.seats);
                let choices = Some(state.choices(candidate.id))
                    .filter(|choices| self.seats && *choices != Choices::NONE);
                RosterEntry {
                    needs: state.needs(candidate.id).filter(|_| self.needs).cloned(),
                    centre: seat.map(|seat| seat.hall.centre.clone()),
                    hall: seat.map(|seat| seat.hall.name.clone()),
                    seat: seat.map(|seat| seat.label.clone()),
                    medium: choices.map(|choices| choices.medium.clone()),
                    electives: choices.map(|choices| choices.electives.clone()),
                    ..entry(&candidate)
                }
            };
            after.take(REGISTERED_PAGE).map(entry).collect()
        });
        let is_full = candidates.len() == REGISTERED_PAGE;
        let next_after = candidates.last().filter(|_| is_full).map(|last| last.number);
        Ok(Registered {
            candidates,
            next_after,
            keeps_seats: service.centre.read(state::State::keeps_seats),
            total: Some(service.centre.read(state::State::candidate_count) as u64),
        })
    }
}

/// Returns the candidate with any deferred change of district already applied.
fn registered_as(state: &state::State, candidate: &Candidate) -> Candidate {
    Candidate {
        district: state.waiting_move(candidate.id).unwrap_or(candidate.district),
        ..candidate.clone()
    }
}

/// Converts a candidate to a roster entry, without the access code.
fn entry(candidate: &Candidate) -> RosterEntry {
    RosterEntry {
        number: candidate.id.0,
        name: Some(candidate.name.clone()),
        roll: Some(candidate.roll.clone()),
        district: Some(candidate.district.0),
        batch: Some(candidate.batch.clone()),
        extra_permille: Some(candidate.extra_permille),
        ..RosterEntry::default()
    }
}

/// Imports a chunk only if all its entries are valid. Errors give an entry's 1-based position in the chunk as their
/// line.
impl Handler for ImportRoster {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let needs = needs::wanted(&service, &self.body)?;
        let seats = service.centre.read(|state| seats::wanted(state, &self.body));
        let choices = service.centre.read(|state| choices::wanted(state, &self.body));
        let wanted = checked(&service, self.body)?;
        let imported = wanted.len() as u64;
        let now = service.now();
        let past = service.centre.read(|state| past::sittings(state, &wanted, now));
        let (candidates, moves, concerned) = service.centre.read(|state| {
            let concerned = wanted
                .iter()
                .flat_map(|one| concerned::of(state, one, now))
                .chain(choices::concerned(state, &choices, now))
                .collect();
            let mut moves = Vec::new();
            let placed = wanted.iter().map(|one| placed(state, one, now, &mut moves));
            (placed.collect::<Vec<Candidate>>(), moves, concerned)
        });
        let last = candidates.last().cloned();
        let command = if service.centre.read(state::State::has_withdrawals) {
            Command::EnrolPastWithdrawn { candidates }
        } else {
            Command::Enrol { candidates }
        };
        service.propose(&caller, command).await?;
        // Propose `MoveLater` only when needed, because coordinators at command level 0 do not know it and would halt
        // on it.
        if !moves.is_empty() {
            service.propose(&caller, Command::MoveLater { moves }).await?;
        }
        choices::set(&service, &caller, choices).await?;
        needs::set(&service, &caller, needs).await?;
        seats::set(&service, &caller, seats).await?;
        if let Some(last) = last {
            service
                .wait_until_applied(|state| (state.candidate(last.id) == Some(&last)).then_some(()))
                .await?;
        }
        Ok(RosterTaken {
            imported,
            concerned,
            past,
        })
    }
}

/// Reports which candidates' exams an import of the chunk would affect. Changes nothing.
impl Handler for PreviewRoster {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        needs::wanted(&service, &self.body)?;
        let choices = service.centre.read(|state| choices::wanted(state, &self.body));
        let wanted = checked(&service, self.body)?;
        let now = service.now();
        let concerned = service.centre.read(|state| {
            wanted
                .iter()
                .flat_map(|one| concerned::of(state, one, now))
                .chain(choices::concerned(state, &choices, now))
                .collect()
        });
        Ok(RosterTaken {
            imported: 0,
            concerned,
            past: service.centre.read(|state| past::sittings(state, &wanted, now)),
        })
    }
}

impl Handler for CheckRoster {
    async fn run(mut self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        needs::wanted(&service, &self.body)?;
        // Missing access codes are generated after the check, and no rule depends on their values, so a placeholder
        // will do.
        let has_code: Vec<bool> = self
            .body
            .candidates
            .iter()
            .map(|entry| entry.access_code.is_some())
            .collect();
        let any_code = access_code([0; 10]);
        for entry in &mut self.body.candidates {
            entry.access_code.get_or_insert_with(|| any_code.clone());
        }
        let Parsed {
            candidates,
            mut errors,
        } = parse(&service, self.body)?;
        let now = service.now();
        Ok(service.centre.read(|state| {
            let (mut removed, mut other_codes, mut have_codes) = (Vec::new(), Vec::new(), Vec::new());
            for (line, wanted) in candidates {
                let held_code = code_of(state, wanted.id);
                if has_code[line as usize - 1] && held_code.is_some_and(|held| held != wanted.code_hash) {
                    other_codes.push(wanted.id.0);
                }
                if held_code.is_some() && state.candidate(wanted.id).is_none() {
                    have_codes.push(wanted.id.0);
                }
                // A candidate who is sitting an exam stays in their old district for now, so the entry must be valid
                // for both districts.
                let both = [&placed(state, &wanted, now, &mut Vec::new()), &wanted];
                if let Err(rejection) = both.into_iter().try_for_each(|one| state.check_enrolment(one)) {
                    let (column, problem) = (String::new(), rejection.to_string());
                    errors.push(InputError {
                        line,
                        column,
                        problem,
                    });
                } else if state.removal(wanted.id).is_some() {
                    removed.extend(
                        state
                            .entrant(None, wanted.id)
                            .map(|one| candidates::row(state, &one)),
                    );
                }
            }
            errors.sort_by_key(|error| error.line);
            let room = state.candidates_max().saturating_sub(state.candidate_count());
            RosterChecked {
                errors,
                removed,
                room,
                other_codes,
                have_codes,
            }
        }))
    }
}

/// Returns the candidate as they should be stored now. A candidate who is sitting an exam keeps their district until it
/// is over, and the change is appended to `moves`.
fn placed(
    state: &state::State,
    wanted: &Candidate,
    now: Instant,
    moves: &mut Vec<(CandidateId, DistrictId)>,
) -> Candidate {
    let held = state.roster_entry(wanted.id).map(|held| held.district);
    let stays = held.filter(|held| *held != wanted.district && state.held_by(wanted, now).is_some());
    if stays.is_some() {
        moves.push((wanted.id, wanted.district));
    }
    Candidate {
        district: stays.unwrap_or(wanted.district),
        ..wanted.clone()
    }
}

fn checked(service: &Service, chunk: RosterChunk) -> Result<Vec<Candidate>, ServiceError> {
    let Parsed { candidates, errors } = parse(service, chunk)?;
    if errors.is_empty() {
        Ok(candidates.into_iter().map(|(_, candidate)| candidate).collect())
    } else {
        Err(ServiceError::input(errors))
    }
}

fn parse(service: &Service, chunk: RosterChunk) -> Result<Parsed, ServiceError> {
    let count = chunk.candidates.len();
    if count > ROSTER_PAGE_MAX {
        return Err(ServiceError::bad_request(format!(
            "at most {ROSTER_PAGE_MAX} candidates a request; send it in chunks"
        )));
    }
    let is_new = |entry| seats::names_seat(entry) || choices::names_choices(entry);
    // Pariksha's own clients check `keeps_seats` first, and omit seats, mediums and electives if it is false.
    if !service.centre.read(state::State::keeps_seats) && chunk.candidates.iter().any(is_new) {
        let why = "not every machine of the main server may know halls and seats yet, nor mediums and electives; leave them out, or finish the upgrade first";
        return Err(ServiceError::conflict(why).remedy(Remedy::FinishUpgrade));
    }
    let cluster = service
        .centre
        .read(|state| state.cluster().map(|cluster| cluster.code_key));
    let code_key = cluster
        .ok_or_else(|| ServiceError::unavailable("this machine has not finished joining the main server"))?;
    let mut candidates = Vec::with_capacity(count);
    let mut errors = Vec::new();
    for (line, entry) in (1..).zip(chunk.candidates) {
        errors.extend(formulas(line, &entry));
        errors.extend(needs::fault(line, &entry));
        errors.extend(seats::fault(line, &entry));
        errors.extend(choices::fault(line, &entry));
        let parsed = service.centre.read(|state| {
            let id = CandidateId(entry.number);
            let (held, chosen) = (
                state.candidate(id).map(|held| registered_as(state, held)),
                entry.electives.clone(),
            );
            let wanted = candidate(entry, held.as_ref(), code_of(state, id), &code_key)?;
            check_not_anothers(state, &wanted)?;
            choices::check_offered(state, &wanted, chosen.as_ref(), service.now())?;
            Ok(wanted)
        });
        match parsed {
            Ok(candidate) => candidates.push((line, candidate)),
            Err((column, problem)) => errors.push(InputError {
                line,
                column: column.into(),
                problem,
            }),
        }
    }
    Ok(Parsed { candidates, errors })
}

/// Returns the hash of the candidate's current access code. Returns `None` if the number is neither on the roster nor
/// in any exam, and so needs a new code.
fn code_of(state: &state::State, id: CandidateId) -> Option<Hash> {
    state
        .code_hash(id)
        .filter(|_| state.candidate(id).is_some() || !state.exams_of(id).is_empty())
}

/// Refuses to give a candidate number to a different person if an exam has used it. Numbers that only the roster has
/// used may be reassigned.
fn check_not_anothers(state: &state::State, wanted: &Candidate) -> Result<(), (&'static str, String)> {
    let id = wanted.id;
    let mut registrations = state
        .exams_of(id)
        .iter()
        .filter_map(|exam| Some(&state.registered(*exam, id)?.registration));
    let Some(first) = registrations.clone().next() else {
        return Ok(());
    };
    let is_known = state
        .roster_entry(id)
        .is_some_and(|held| held.name == wanted.name);
    let may_be_theirs = state.other_holder(id, &wanted.name, "").is_none()
        && registrations.any(|one| !one.contradicts(&wanted.name, ""));
    if is_known || may_be_theirs {
        return Ok(());
    }
    let problem = format!(
        "{id} is the number of {} in an exam, and stays theirs; give this person another number, or write the name as the exam has it",
        first.name
    );
    Err(("number", problem))
}

/// Returns an error for each field that a spreadsheet would evaluate as a formula when the results are opened.
fn formulas(line: u64, entry: &RosterEntry) -> Vec<InputError> {
    let texts = [
        ("name", &entry.name),
        ("roll", &entry.roll),
        ("batch", &entry.batch),
        ("centre", &entry.centre),
        ("hall", &entry.hall),
        ("seat", &entry.seat),
    ];
    let formulas = texts
        .into_iter()
        .filter(|(_, text)| text.as_ref().is_some_and(|text| spreadsheet::is_formula(text)));
    formulas
        .map(|(column, _)| InputError {
            line,
            column: column.into(),
            problem: format!(
                "candidate {}: a spreadsheet would take this for a formula; take the sign at its beginning out",
                entry.number
            ),
        })
        .collect()
}

/// Merges a roster entry into the stored candidate `held`. Fields that the entry omits keep their values. The error is
/// a column name and a message.
fn candidate(
    entry: RosterEntry,
    held: Option<&Candidate>,
    held_code: Option<Hash>,
    code_key: &Hash,
) -> Result<Candidate, (&'static str, String)> {
    let id = CandidateId(entry.number);
    let is_new = |what: &str| format!("candidate {id} is new and needs {what}");
    let code_hash = match &entry.access_code {
        Some(code) => normal_access_code(code)
            .map(|code| access_code_hash(code_key, id, &code))
            .ok_or_else(|| format!("candidate {id}: this is not an access code (16 letters and digits)")),
        None => held_code.ok_or_else(|| is_new("an access code")),
    };
    let district = entry.district.map(DistrictId).or(held.map(|held| held.district));
    let name = entry.name.or_else(|| held.map(|held| held.name.clone()));
    Ok(Candidate {
        id,
        district: district.ok_or_else(|| ("district", is_new("a district")))?,
        name: name.ok_or_else(|| ("name", is_new("a name")))?,
        roll: entry
            .roll
            .or_else(|| held.map(|held| held.roll.clone()))
            .unwrap_or_default(),
        batch: entry
            .batch
            .or_else(|| held.map(|held| held.batch.clone()))
            .unwrap_or_default(),
        extra_permille: entry
            .extra_permille
            .or(held.map(|held| held.extra_permille))
            .unwrap_or_default(),
        code_hash: code_hash.map_err(|problem| ("access_code", problem))?,
    })
}
