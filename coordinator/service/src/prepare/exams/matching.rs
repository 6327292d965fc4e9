//! Maps the applicants' electives and mediums to those of the exam's papers. A list that was imported before the paper
//! was planned may use other names for them.

use exams::{Meaning, Patch, Topic, fold};
use ops_api::prepare::{
    exams::{ChoiceMatch, ExamStep, MatchChoices, Matched, UnmatchedChoice},
    registrations::{CHUNK_MAX, SaveMeanings},
};
use protocol::choices::{Choices, Elective, Electives, listed};
use state::{State, exam::Entry};

use super::{detail, registrations::register};
use crate::{Caller, Handler, Service, ServiceError, blocking, lookup};

/// Renames the matched electives and mediums in all registrations, except those of candidates who are known to have
/// begun. The centre does not know who began at an offline node that officers unlocked with key shares, so those
/// registrations can still change.
impl Handler for MatchChoices {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (exam, matches) = (lookup::exam(&service, &self.exam)?, self.body);
        let found = detail(&service, exam.clone()).await?;
        // Refuse once the exam is running, because an offline node may have attempts that the centre does not know of.
        if found.exam.step >= ExamStep::Running
            || !found.exam.can(ops_api::prepare::exams::ExamAction::Import)
        {
            return Err(ServiceError::conflict(
                "the exam has begun, so nothing is matched for everybody any more; change the details of single candidates",
            ));
        }
        check(&matches, &found.unmatched)?;
        let body = service.centre.read(|state| meanings(state, &exam.name, &matches));
        SaveMeanings { body }.run(service.clone(), caller.clone()).await?;
        let (exam, mut changed) = (exam.id(), 0);
        let ids = service.centre.read(|state| state.candidates_in(exam, None));
        // Each chunk is read just before it is written, so that a concurrent change of details is not overwritten.
        for ids in ids.chunks(CHUNK_MAX) {
            let (worker, ids, matches) = (service.clone(), ids.to_vec(), matches.clone());
            let entries = blocking::run(move || {
                let mut entries = Vec::new();
                super::walk(&worker, exam, &ids, |state, id, one| {
                    // Check each candidate, because officers' key shares can unlock a paper before the centre releases
                    // it.
                    if state
                        .sitting_of(exam, one)
                        .is_some_and(|own| state.has_begun(own, id))
                    {
                        return;
                    }
                    entries.extend(patch(&one.choices, &matches).map(|patch| Entry {
                        id,
                        code_hash: None,
                        patch,
                    }));
                });
                entries
            })
            .await?;
            if !entries.is_empty() {
                changed += register(&service, &caller, exam, entries).await?.changed;
            }
        }
        Ok(Matched { changed })
    }
}

/// Checks that each match replaces an elective or medium that the papers lack, either with one that they have or with
/// nothing.
fn check(matches: &[ChoiceMatch], unmatched: &[UnmatchedChoice]) -> Result<(), ServiceError> {
    let mut open: Vec<_> = unmatched.iter().collect();
    for ChoiceMatch { topic, value, means } in matches {
        let place = open
            .iter()
            .position(|one| one.topic == *topic && one.value == *value);
        let found = open.swap_remove(place.ok_or_else(|| {
            ServiceError::conflict(format!(
                "`{value}` does not wait for a match; look at the exam again"
            ))
        })?);
        if let Some(means) = means.as_ref().filter(|means| !found.offered.contains(means)) {
            return Err(ServiceError::bad_request(format!(
                "the exam's papers lack `{means}` too; choose none, or one of: {}",
                found.offered.join(", ")
            )));
        }
    }
    Ok(())
}

/// Returns what `matches` maps `value` to: nothing if its entry has no `means`, or `value` itself if it has no entry.
fn replaced<'a>(topic: Topic, value: &'a str, matches: &'a [ChoiceMatch]) -> &'a str {
    let found = matches
        .iter()
        .find(|one| one.topic == topic && one.value == value);
    found.map_or(value, |one| one.means.as_deref().unwrap_or_default())
}

fn electives<'a>(names: impl Iterator<Item = &'a str>, matches: &[ChoiceMatch]) -> Electives {
    names
        .filter_map(|name| replaced(Topic::Electives, name.trim(), matches).parse().ok())
        .collect()
}

/// Returns the patch that applies `matches` to a candidate's choices, or `None` if nothing changes.
fn patch(held: &Choices, matches: &[ChoiceMatch]) -> Option<Patch> {
    let medium = replaced(Topic::Medium, &held.medium, matches);
    let chosen = electives(held.electives.iter().map(Elective::as_str), matches);
    let patch = Patch {
        medium: (medium != held.medium).then(|| medium.to_owned()),
        electives: (chosen != held.electives).then_some(chosen),
        ..Patch::default()
    };
    (patch != Patch::default()).then_some(patch)
}

/// Returns the word mappings to remember for the next import: each matched elective, and each word that was earlier
/// mapped to such an elective. Mediums are not remembered, because their mappings would apply to all exams.
fn meanings(state: &State, exam: &str, matches: &[ChoiceMatch]) -> Vec<Meaning> {
    let earlier = state
        .meanings()
        .filter(|one| one.topic == Topic::Electives && one.exam == exam);
    let matched = matches.iter().filter(|one| one.topic == Topic::Electives);
    let words: std::collections::BTreeMap<_, _> = earlier
        .map(|one| (fold(&one.value), &one.means))
        .chain(matched.map(|one| (fold(&one.value), &one.value)))
        .collect();
    let updated = words.into_iter().filter_map(|(value, before)| {
        let means = listed(&electives(before.split(','), matches));
        (means != *before).then(|| Meaning {
            topic: Topic::Electives,
            exam: exam.to_owned(),
            value,
            means,
        })
    });
    updated.collect()
}
