//! Checks and imports registrations, in chunks. Access codes pass through here in plain text once, under TLS, and are
//! immediately turned into keyed hashes.

use ops_api::{
    InputError,
    prepare::registrations::{
        CHUNK_MAX, CheckRegistrations, CompareRegistrations, EntryChecked, ImportRegistrations, ListedPerson,
        RegistrationEntry, RegistrationsTaken, ReserveNumbers,
    },
};
use protocol::exam::ExamId;
use state::{
    Outcome, State,
    exam::{Entry, Exam, ExamCommand},
};

use super::{
    checker::{Accepted, Checker, Fault, NOBODY},
    command,
};
use crate::{Caller, Handler, Service, ServiceError, blocking, lookup, prepare::namesakes::Matcher};

impl Handler for CheckRegistrations {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let all = check(&service, &lookup::exam(&service, &self.exam)?, self.body.entries).await?;
        let refused = |(column, problem): Fault| EntryChecked {
            error: Some((column.into(), problem)),
            ..EntryChecked::default()
        };
        Ok(all
            .into_iter()
            .map(|one| one.map_or_else(refused, |accepted| accepted.checked))
            .collect())
    }
}

impl Handler for CompareRegistrations {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?.id();
        if self.body.len() > CHUNK_MAX {
            return Err(ServiceError::bad_request(format!(
                "at most {CHUNK_MAX} rows a request; send them in chunks"
            )));
        }
        blocking::run(move || {
            service.centre.read(|state| {
                self.body
                    .iter()
                    .map(|row| contradiction(state, exam, row))
                    .collect()
            })
        })
        .await
    }
}

/// Returns whether two names share a writing system, and so can be compared. Latin ends at U+024F, and each Indian
/// script has its own block of 128 code points.
fn share_a_script(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(|name| {
        let letters = name.chars().filter(|letter| letter.is_alphabetic());
        letters
            .map(|letter| u32::from(letter).max(0x24f) / 128)
            .collect::<std::collections::BTreeSet<_>>()
    });
    !one.is_disjoint(&other)
}

/// Describes how a row contradicts the registration that it refers to. A name with fewer words, or with its words in
/// another order, is no contradiction.
fn contradiction(state: &State, exam: ExamId, row: &ListedPerson) -> Option<String> {
    let id = row
        .number
        .or_else(|| state.number_of_application(&row.application))?;
    let held = &state.registered(exam, id)?.registration;
    let [own, other] = [&held.name, &row.name].map(|name| name.to_lowercase().replace(['.', ','], " "));
    let is_within = |part: &str, whole: &str| {
        part.split_whitespace()
            .all(|word| whole.split_whitespace().any(|full| full.starts_with(word)))
    };
    let has_other_application = !row.application.is_empty()
        && !held.application.is_empty()
        && state.number_of_application(&row.application).map_or_else(
            // A spreadsheet drops leading zeros.
            || {
                !held
                    .application
                    .trim_start_matches('0')
                    .eq_ignore_ascii_case(&row.application)
            },
            |holder| holder != id,
        );
    let differs = if has_other_application {
        format!(
            "the application {} instead of {}",
            row.application, held.application
        )
    } else if share_a_script(&own, &other) && !is_within(&own, &other) && !is_within(&other, &own) {
        format!("the name {}", row.name)
    } else {
        return None;
    };
    Some(format!(
        "this row counts for candidate {id}, {}, but it has {differs}; check who is meant",
        held.name
    ))
}

/// Imports a chunk only if all its entries are valid. Errors give an entry's 1-based position in the chunk as their
/// line.
impl Handler for ImportRegistrations {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?;
        let (mut entries, mut concerned, mut errors) = (Vec::new(), Vec::new(), Vec::new());
        let mut warnings = Vec::new();
        for (line, one) in (1..).zip(check(&service, &exam, self.body.entries).await?) {
            let has_number = |one: Accepted| match one.entry.id {
                NOBODY => Err((
                    "number",
                    "a new person needs a number; reserve numbers first".to_owned(),
                )),
                _ => Ok(one),
            };
            match one.and_then(has_number) {
                Ok(one) => {
                    warnings.extend(one.warnings());
                    entries.push(one.entry);
                    concerned.extend(one.concerned);
                }
                Err((column, problem)) => errors.push(InputError {
                    line,
                    column: column.into(),
                    problem,
                }),
            }
        }
        if !errors.is_empty() {
            return Err(ServiceError::input(errors));
        }
        Ok(RegistrationsTaken {
            concerned,
            warnings,
            ..register(&service, &caller, exam.id(), entries).await?
        })
    }
}

impl Handler for ReserveNumbers {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        match service
            .propose(&caller, command(ExamCommand::ReserveNumbers(self.count)))
            .await?
        {
            Outcome::Numbers(first) => Ok(first),
            _ => Err(ServiceError::fault("reserving numbers gave an unexpected answer")),
        }
    }
}

async fn check(
    service: &Service,
    exam: &Exam,
    entries: Vec<RegistrationEntry>,
) -> Result<Vec<Result<Accepted, Fault>>, ServiceError> {
    if entries.len() > CHUNK_MAX {
        return Err(ServiceError::bad_request(format!(
            "at most {CHUNK_MAX} registrations a request; send them in chunks"
        )));
    }
    let (service, exam) = (service.clone(), exam.clone());
    blocking::run(move || {
        service.centre.read(|state| {
            let checker = Checker::new(state, &exam, service.now());
            let matcher = Matcher::new(&service, state, exam.id());
            entries
                .into_iter()
                .map(|entry| Ok(checker.check_listed(entry)?.matched(state, &matcher)))
                .collect()
        })
    })
    .await
}

/// Proposes the entries, and waits until this coordinator has applied them.
pub(super) async fn register(
    service: &Service,
    caller: &Caller,
    exam: ExamId,
    entries: Vec<Entry>,
) -> Result<RegistrationsTaken, ServiceError> {
    write(
        service,
        caller,
        ExamCommand::Register(exam, entries.clone()),
        exam,
        &entries,
    )
    .await
}

/// Proposes a manual correction, and waits until this coordinator has applied it.
pub(super) async fn correct(
    service: &Service,
    caller: &Caller,
    exam: ExamId,
    entry: Entry,
) -> Result<(), ServiceError> {
    write(
        service,
        caller,
        ExamCommand::Correct(exam, Box::new(entry.clone())),
        exam,
        &[entry],
    )
    .await
    .map(drop)
}

async fn write(
    service: &Service,
    caller: &Caller,
    change: ExamCommand,
    exam: ExamId,
    entries: &[Entry],
) -> Result<RegistrationsTaken, ServiceError> {
    let outcome = service.propose(caller, command(change)).await?;
    let Outcome::Candidates {
        added,
        changed,
        unchanged,
    } = outcome
    else {
        return Err(ServiceError::fault("registering gave an unexpected answer"));
    };
    let are_applied = |state: &State| {
        let timetable = state.timetable_for(exam);
        let is_applied = |Entry { id, code_hash, patch }: &Entry| {
            let held = state.registered(exam, *id).map(|row| &row.registration);
            held.is_some()
                && state.patched(&timetable, (exam, *id), patch).ok().as_ref() == held
                && code_hash.is_none_or(|new| state.code_hash(*id) == Some(new))
        };
        entries.iter().all(is_applied).then_some(())
    };
    service.wait_until_applied(are_applied).await?;
    Ok(RegistrationsTaken {
        added: added.into(),
        changed: changed.into(),
        unchanged: unchanged.into(),
        concerned: Vec::new(),
        warnings: Vec::new(),
    })
}
