//! An index of the debarred and of the disqualifications in all exams, so that checking an applicant takes a few lookups.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::Arc,
};

use exams::{PersonKey, Registration};
use protocol::{exam::ExamId, ids::CandidateId};
use state::State;

use super::{key_of, read_each};
use crate::Service;

/// The most debarments that are named for one applicant.
const NAMED_MAX: usize = 10;

/// What an applicant can share with a debarred person.
#[derive(PartialEq, Eq, Hash)]
enum Key {
    Number(CandidateId),
    Application(String),
    Person(PersonKey),
}

/// It holds nothing of any registration, so an import does not outdate it.
#[derive(Default)]
pub(super) struct Sanctions {
    /// The [`State::sanctions_version`] that it was built at.
    pub(super) version: usize,
    /// The numbers of the entries that have each key.
    debarred: HashMap<Key, Vec<u32>>,
    /// Each standing disqualification in words. No inner map is empty.
    disqualified: BTreeMap<ExamId, BTreeMap<CandidateId, Arc<str>>>,
}

/// Returns a person's keys, the surest first.
fn keys(
    number: Option<CandidateId>,
    application: &str,
    person: Option<PersonKey>,
) -> impl Iterator<Item = Key> {
    let application = (!application.is_empty()).then(|| Key::Application(application.to_owned()));
    [number.map(Key::Number), person.map(Key::Person), application]
        .into_iter()
        .flatten()
}

impl Sanctions {
    pub(super) fn of(state: &State) -> Self {
        let mut all = Self {
            version: state.sanctions_version(),
            ..Self::default()
        };
        for (entry, row) in state.debarments() {
            let one = &row.value;
            for key in keys(
                one.number,
                &one.application,
                PersonKey::new(&one.name, &one.date_of_birth),
            ) {
                all.debarred.entry(key).or_default().push(entry);
            }
        }
        for exam in state.exams() {
            let (exam_id, mut texts) = (exam.id(), HashMap::<_, Arc<str>>::new());
            for (id, reason) in state.disqualifications(exam_id) {
                let text = texts
                    .entry(reason)
                    .or_insert_with(|| format!("disqualified in {} ({reason})", exam.name).into());
                all.disqualified
                    .entry(exam_id)
                    .or_default()
                    .insert(id, text.clone());
            }
        }
        all
    }

    pub(super) fn is_disqualified(&self, exam: ExamId, id: CandidateId) -> bool {
        self.disqualified
            .get(&exam)
            .is_some_and(|all| all.contains_key(&id))
    }

    /// Words the debarments that the applicant matches and that have not ended before `day`.
    pub(super) fn debarments(
        &self,
        state: &State,
        day: &str,
        id: CandidateId,
        one: &Registration,
    ) -> Vec<String> {
        let mut found = BTreeMap::new();
        for key in keys(Some(id), &one.application, PersonKey::of(one)) {
            let entries = self.debarred.get(&key).into_iter().flatten();
            let rows = entries.filter_map(|entry| Some((entry, &state.debarment(*entry)?.value)));
            for (entry, row) in rows.filter(|(_, row)| !row.has_ended(day)).take(NAMED_MAX) {
                let what = format!("debarred {} ({})", row.term(), row.reason);
                found.entry(entry).or_insert_with(|| match key {
                    Key::Number(_) => what,
                    Key::Application(_) => format!("same application number as entry {entry}, who is {what}"),
                    Key::Person(_) => format!("same name and date of birth as entry {entry}, who is {what}"),
                });
            }
        }
        let mut found: Vec<_> = found.into_values().collect();
        found.dedup();
        found
    }

    /// Words the disqualifications outside `exam` that the applicant matches. A known application has led to their number already.
    pub(super) fn disqualifications(
        &self,
        state: &State,
        exam: ExamId,
        id: CandidateId,
        one: &Registration,
    ) -> Vec<String> {
        let (mut found, key) = (Vec::new(), PersonKey::of(one));
        for (other_exam, all) in &self.disqualified {
            found.extend(
                all.get(&id)
                    .filter(|_| *other_exam != exam)
                    .map(ToString::to_string),
            );
            // A namesake counts in the same exam too: it may be the second application of somebody who was caught.
            for other in key
                .into_iter()
                .flat_map(|key| state.namesakes().probable(*other_exam, key))
            {
                if let Some(what) = all.get(&other)
                    && other != id
                    && key_of(state, *other_exam, other) == key
                {
                    found.push(format!(
                        "same name and date of birth as candidate {other}, who is {what}"
                    ));
                }
            }
        }
        found
    }

    /// Returns every number that may match a sanction in this exam, and some that the exam lacks. Blocks.
    pub(super) fn suspects(&self, service: &Service, exam: ExamId) -> BTreeSet<CandidateId> {
        let mut found = BTreeSet::new();
        read_each(service, self.debarred.keys(), |state, key| match key {
            Key::Number(id) => found.extend([*id]),
            Key::Application(application) => found.extend(state.number_of_application(application)),
            Key::Person(key) => found.extend(state.namesakes().probable(exam, *key)),
        });
        for (other_exam, all) in &self.disqualified {
            read_each(service, all.keys(), |state, id| {
                found.insert(*id);
                if let Some(key) = key_of(state, *other_exam, *id) {
                    found.extend(state.namesakes().probable(exam, key));
                }
            });
        }
        found
    }
}
