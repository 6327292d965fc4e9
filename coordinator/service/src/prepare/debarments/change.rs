//! Turns an officer's request into the entries to add or delete, their preview and their act. Everything here blocks
//! the thread, except `approve`.

use std::collections::{BTreeMap, BTreeSet};

use exams::{Debarment, PersonKey};
use import::{ERRORS_MAX, lists::people, mapping::ColumnMapping};
use ops_api::{
    Decided,
    prepare::debarments::{DebarmentChange, DebarmentPreview, ImportDebarments, Lifting},
};
use papers::plural::counted;
use protocol::{codec, hash::Hash, wording::first_few};
use state::{
    Act, Command, Rejection, State, SubjectCommand,
    debarments::{ACT_ENTRIES_MAX, Caption, DebarmentCommand, NAMED_MAX, PART_ENTRIES_MAX, check_entry},
};

use super::{all_rows, of_candidate};
use crate::{
    Caller, Service, ServiceError,
    access::approvals,
    prepare::namesakes::{day_of, read_each},
};

#[derive(Default)]
pub(super) struct Change {
    people: Vec<Debarment>,
    /// The numbers of the entries to delete, or `None` if `people` are added.
    lifted: Option<BTreeSet<u32>>,
    reason: String,
    /// The number of a file's rows that were skipped, because they are already on the list or have expired.
    skipped: usize,
}

impl Change {
    pub(super) fn asked(service: &Service, asked: DebarmentChange) -> Result<Self, ServiceError> {
        let given = match asked {
            DebarmentChange::Lift(asked) => return Self::lifting(service, asked),
            DebarmentChange::Add(given) => given,
        };
        let one = service
            .centre
            .read(|state| completed(state, given))
            .map_err(ServiceError::bad_request)?;
        if one.has_ended(&day_of(&service.zone(), service.now())) {
            return Err(ServiceError::bad_request(format!(
                "{} has passed; give the last day of the debarment, or none for life",
                one.until
            )));
        }
        let is_new = service
            .centre
            .read(|state| state.debarments().all(|(_, held)| held.value != one));
        Ok(Self {
            reason: one.reason.clone(),
            people: Vec::from_iter(is_new.then_some(one)),
            ..Self::default()
        })
    }

    pub(super) fn of_file(service: &Service, file: ImportDebarments) -> Result<Self, ServiceError> {
        let [columns, until, reason] =
            [file.columns, file.until, file.reason].map(|text| text.unwrap_or_default().trim().to_owned());
        let columns: ColumnMapping = columns
            .parse()
            .map_err(|error| ServiceError::bad_request(format!("columns: {error}")))?;
        let rows = people::debarred(&file.body.0, &columns)
            .map_err(|errors| ServiceError::input(errors.into_iter().map(Into::into).collect()))?;
        check_defaults(&rows, &until, &reason)?;
        let (today, mut people, mut errors) =
            (day_of(&service.zone(), service.now()), Vec::new(), Vec::new());
        let mut known: BTreeSet<_> = all_rows(service).into_iter().map(|row| row.person).collect();
        let or = |own: &str, default: &str| if own.is_empty() { default } else { own }.to_owned();
        read_each(service, &rows, |state, row| {
            let given = Debarment {
                number: row.number,
                application: row.application.clone(),
                name: row.name.clone(),
                date_of_birth: row.date_of_birth.clone(),
                mothers_name: row.mothers_name.clone(),
                until: or(&row.until, &until),
                reason: or(&row.reason, &reason),
            };
            if known.contains(&given) || given.has_ended(&today) {
                return;
            }
            match completed(state, given) {
                Ok(one) => people.extend(known.insert(one.clone()).then_some(one)),
                Err(problem) => errors.push(row.error("", problem).into()),
            }
        });
        if !errors.is_empty() {
            errors.truncate(ERRORS_MAX);
            return Err(ServiceError::input(errors));
        }
        if people.len() > ACT_ENTRIES_MAX {
            return Err(ServiceError::bad_request(format!(
                "the file adds {} people, and one request takes {ACT_ENTRIES_MAX}; split it",
                people.len()
            )));
        }
        Ok(Self {
            skipped: rows.len() - people.len(),
            people,
            lifted: None,
            reason,
        })
    }

    fn lifting(service: &Service, asked: Lifting) -> Result<Self, ServiceError> {
        let (mut entries, now) = (asked.entries, service.now());
        for id in asked.candidates {
            let own = service.centre.read(|state| of_candidate(state, id, now));
            if own.is_empty() {
                return Err(ServiceError::not_found(format!(
                    "no entry of the debarred has candidate {id}; find them in the list, and name the entry"
                )));
            }
            entries.extend(own.iter().map(|row| row.entry));
        }
        if asked.ended {
            let ended = all_rows(service).into_iter().filter(|row| row.has_ended);
            entries.extend(ended.map(|row| row.entry).take(ACT_ENTRIES_MAX));
        } else if entries.is_empty() {
            return Err(ServiceError::bad_request("choose at least one entry"));
        }
        let person = |entry: &u32| {
            let held = service
                .centre
                .read(|state| Some(state.debarment(*entry)?.value.clone()));
            held.ok_or_else(|| {
                ServiceError::not_found(format!("the list of the debarred has no entry {entry}"))
            })
        };
        Ok(Self {
            people: entries.iter().map(person).collect::<Result<_, _>>()?,
            lifted: Some(entries),
            reason: asked.reason.trim().to_owned(),
            skipped: 0,
        })
    }

    pub(super) fn preview(self, service: &Service) -> DebarmentPreview {
        let mut warnings = match self.lifted {
            Some(_) => vec![
                "the entries are deleted. A disqualification stays until you reinstate the candidate".into(),
            ],
            None => consequences(service, &self.people),
        };
        if self.skipped > 0 {
            warnings.push(format!(
                "{} left out: on the list already, or past the last day",
                counted(self.skipped, "row is", "rows are")
            ));
        }
        DebarmentPreview {
            is_lifting: self.lifted.is_some(),
            people: self.people,
            warnings,
        }
    }

    pub(super) async fn approve(self, service: &Service, caller: &Caller) -> Result<Decided, ServiceError> {
        if self.people.is_empty() {
            return Err(ServiceError::conflict(
                "this would not change the list of the debarred, so nothing was done",
            ));
        }
        // Refuse before uploading the entries with [`stage`], or the operators' token could use up the state's room for
        // them.
        if caller.officer().is_none()
            && service
                .centre
                .read(|state| state.has_officers() && !state.approves_alone())
        {
            return Err(Rejection::OfficerNeeded.into());
        }
        let mut candidates: BTreeSet<_> = self.people.iter().filter_map(|one| one.number).collect();
        if candidates.len() > NAMED_MAX {
            candidates.clear();
        }
        let caption = Caption {
            count: self.people.len() as u32,
            candidates,
            reason: self.reason,
        };
        let command = match self.lifted {
            Some(entries) => DebarmentCommand::Lift(entries, caption),
            None => DebarmentCommand::Add(stage(service, caller, &self.people).await?, caption),
        };
        approvals::decide(service, caller, Act::Subject(SubjectCommand::Debarments(command))).await
    }
}

/// Makes the preview that the second officer reads.
pub(crate) fn preview_waiting(
    service: &Service,
    command: DebarmentCommand,
) -> Result<DebarmentPreview, ServiceError> {
    let change = match command {
        DebarmentCommand::Stage(..) => Change::default(),
        DebarmentCommand::Add(parts, _) => Change {
            people: service
                .centre
                .read(|state| state.staged_debarments(&parts).cloned().collect()),
            ..Change::default()
        },
        DebarmentCommand::Lift(entries, _) => Change::lifting(
            service,
            Lifting {
                entries,
                ..Lifting::default()
            },
        )?,
    };
    Ok(change.preview(service))
}

async fn stage(service: &Service, caller: &Caller, people: &[Debarment]) -> Result<Vec<Hash>, ServiceError> {
    service.has_room()?;
    let mut hashes = Vec::new();
    for part in people.chunks(PART_ENTRIES_MAX) {
        let hash = Hash::blake3(&codec::encode_large(&part).map_err(ServiceError::fault)?);
        let command = SubjectCommand::Debarments(DebarmentCommand::Stage(hash, part.to_vec()));
        service.propose(caller, Command::Subject(command)).await?;
        hashes.push(hash);
    }
    Ok(hashes)
}

/// Validates the default last day and reason for a whole file, so that an error in them is reported once rather than
/// for every row.
fn check_defaults(rows: &[people::Person], until: &str, reason: &str) -> Result<(), ServiceError> {
    // In a file that has its own last days, an empty cell means for life, which a default would shorten.
    if !until.is_empty() && rows.iter().any(|row| !row.until.is_empty()) {
        return Err(ServiceError::bad_request(
            "the file has its own last days, so give none for all",
        ));
    }
    if let Some(row) = rows.iter().find(|row| reason.is_empty() && row.reason.is_empty()) {
        return Err(ServiceError::bad_request(format!(
            "line {} has no reason; give one for all such rows",
            row.line
        )));
    }
    Ok(check_entry(&Debarment {
        name: "anybody".into(),
        until: until.into(),
        reason: if reason.is_empty() { "their own" } else { reason }.into(),
        ..Debarment::default()
    })?)
}

/// Fills in an entry's missing details from the candidate's registrations, newest first. They identify the person next
/// year, when the application number will differ. Fails if a given number belongs to somebody else.
fn completed(state: &State, mut one: Debarment) -> Result<Debarment, String> {
    const REMEDY: &str = "correct the number, or leave it out if it is from another system";
    for text in [
        &mut one.application,
        &mut one.name,
        &mut one.mothers_name,
        &mut one.reason,
    ] {
        *text = text.trim().to_owned();
    }
    one.application.make_ascii_uppercase();
    check_entry(&one).map_err(|why| why.to_string())?;
    let applicant = Some(&one.application)
        .filter(|text| !text.is_empty())
        .and_then(|text| state.number_of_application(text));
    let Some(id) = one.number.or(applicant) else {
        return Ok(one);
    };
    if let Some(other) = applicant.filter(|other| *other != id) {
        return Err(format!(
            "application {} is that of candidate {other}, not of {id}; {REMEDY}",
            one.application
        ));
    }
    let all = state
        .exams_of(id)
        .iter()
        .rev()
        .filter_map(|exam| Some(&state.registered(*exam, id)?.registration));
    let newest = all
        .clone()
        .next()
        .ok_or_else(|| format!("no exam has candidate {id}; {REMEDY}"))?;
    if !one.name.is_empty()
        && !all
            .clone()
            .any(|held| held.confirms(&one.name, &one.date_of_birth))
    {
        // Application numbers from earlier years can recur, so an entry without a candidate number is kept as it is,
        // and only leads to warnings.
        return match one.number {
            Some(_) => Err(format!(
                "candidate {id} is {}, not {}; {REMEDY}",
                newest.name, one.name
            )),
            None => Ok(one),
        };
    }
    one.number = Some(id);
    for held in all {
        for (own, known) in [
            (&mut one.application, &held.application),
            (&mut one.name, &held.name),
            (&mut one.date_of_birth, &held.details.date_of_birth),
            (&mut one.mothers_name, &held.details.mothers_name),
        ] {
            if own.is_empty() {
                own.clone_from(known);
            }
        }
    }
    Ok(one)
}

/// Returns warnings about what debarring `people` will not achieve by itself.
fn consequences(service: &Service, people: &[Debarment]) -> Vec<String> {
    let numbers: BTreeSet<_> = people.iter().filter_map(|one| one.number).collect();
    let mut exams = BTreeMap::<_, Vec<_>>::new();
    read_each(service, &numbers, |state, id| {
        for exam in state.exams_of(*id) {
            if state
                .registered(*exam, *id)
                .is_some_and(|row| row.removed.is_none())
            {
                exams.entry(*exam).or_default().push(*id);
            }
        }
    });
    let mut found = Vec::new();
    read_each(service, exams, |state, (exam, mut ids)| {
        let disqualified = state.disqualifications(exam);
        ids.retain(|id| !disqualified.contains_key(id));
        if let Some(exam) = state.exam(exam).filter(|_| !ids.is_empty()) {
            found.push(format!("exam {} has {}. Debarring changes no registration or result: remove or disqualify them there", exam.name, first_few(ids, NAMED_MAX)));
        }
    });
    let listed = all_rows(service)
        .into_iter()
        .filter(|row| !row.has_ended)
        .filter_map(|row| row.person.number);
    let again: BTreeSet<_> = listed.filter(|id| numbers.contains(id)).collect();
    if !again.is_empty() {
        found.push(format!(
            "the list has {} already, and the earlier entry holds too until you lift it",
            first_few(again, NAMED_MAX)
        ));
    }
    let (name_only, numbered): (Vec<_>, Vec<_>) = people
        .iter()
        .filter(|one| PersonKey::new(&one.name, &one.date_of_birth).is_none())
        .partition(|one| one.number.is_none() && one.application.is_empty());
    if !name_only.is_empty() {
        found.push(format!(
            "a name alone never matches an applicant; add a date of birth or a number for {}",
            first_few(name_only.iter().map(|one| &one.name), NAMED_MAX)
        ));
    }
    if !numbered.is_empty() {
        found.push(format!(
            "{} a name or a date of birth, and cannot be recognised under a new application number",
            counted(numbered.len(), "person lacks", "people lack")
        ));
    }
    found
}
