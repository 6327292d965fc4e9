//! An index of the debarred and of the disqualifications in all exams, so that checking an applicant takes a few lookups.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    sync::Arc,
};

use exams::{PersonKey, Registration};
use protocol::{exam::ExamId, ids::CandidateId};
use state::State;

use super::{key_of, read_each};
use crate::Service;

/// The maximum number of debarments that are reported for one applicant, for each way of matching.
const NAMED_MAX: usize = 10;

/// An identifier that an applicant can share with a debarred person.
#[derive(PartialEq, Eq, Hash)]
enum Key {
    Number(CandidateId),
    Application(String),
    Person(PersonKey),
}

/// The index of sanctions. It contains no registration data, so imports do not invalidate it.
#[derive(Default)]
pub(super) struct Sanctions {
    /// The [`State::sanctions_version`] from which the index was built.
    pub(super) version: usize,
    /// The numbers of the debarment entries that have each key.
    debarred: HashMap<Key, Vec<u32>>,
    /// Maps each key from [`word_keys`] to pairs of a debarment entry's number and the count of words in its name.
    by_word: HashMap<PersonKey, Vec<(u32, usize)>>,
    /// A description of each disqualification in force, by exam and candidate. No inner map is empty.
    disqualified: BTreeMap<ExamId, BTreeMap<CandidateId, Arc<str>>>,
}

/// Returns the identifiers by which a person is matched, the most reliable first.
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

/// Returns one key for each word of a name, combined with the date of birth. Honorifics produce no key.
fn word_keys(name: &str, date_of_birth: &str) -> HashSet<PersonKey> {
    name.split(|letter: char| letter.is_whitespace() || matches!(letter, '.' | ',' | '-'))
        .filter_map(|word| PersonKey::new(word, date_of_birth))
        .collect()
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
            let words = word_keys(&one.name, &one.date_of_birth);
            for word in &words {
                all.by_word.entry(*word).or_default().push((entry, words.len()));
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

    /// Returns the debarment entries with the applicant's date of birth and a similar name: one name contains all words
    /// of the other, and they share at least two.
    fn similar(&self, one: &Registration) -> Vec<u32> {
        let (words, mut shared) = (
            word_keys(&one.name, &one.details.date_of_birth),
            BTreeMap::<_, usize>::new(),
        );
        for entry in words.iter().filter_map(|word| self.by_word.get(word)).flatten() {
            *shared.entry(*entry).or_default() += 1;
        }
        shared.retain(|(_, length), count| *count >= 2 && *count == words.len().min(*length));
        shared.into_keys().map(|(entry, _)| entry).collect()
    }

    /// Describes the debarments that the applicant matches and that did not end before `day`.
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
                found.entry(*entry).or_insert_with(|| match key {
                    Key::Number(_) => what,
                    Key::Application(_) => format!("same application number as entry {entry}, who is {what}"),
                    Key::Person(_) => format!("same name and date of birth as entry {entry}, who is {what}"),
                });
            }
        }
        let rows = self
            .similar(one)
            .into_iter()
            .filter_map(|entry| Some((entry, &state.debarment(entry)?.value)));
        for (entry, row) in rows.filter(|(_, row)| !row.has_ended(day)).take(NAMED_MAX) {
            let what = format!("debarred {} ({})", row.term(), row.reason);
            found.entry(entry).or_insert_with(|| {
                format!("similar name and same date of birth as entry {entry}, who is {what}")
            });
        }
        let mut found: Vec<_> = found.into_values().collect();
        found.dedup();
        found
    }

    /// Describes the disqualifications that the applicant matches: their own in other exams, and those of namesakes.
    /// Application numbers need no check, because a known one has already been resolved to `id`.
    pub(super) fn disqualifications(
        &self,
        state: &State,
        exam: ExamId,
        id: CandidateId,
        one: &Registration,
    ) -> Vec<String> {
        let (mut found, key) = (Vec::new(), PersonKey::of(one));
        let of_board = self.disqualified.iter();
        for (other_exam, all) in of_board.filter(|(other, _)| !state.is_examiners_exam(Some(**other))) {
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

    /// Returns every candidate number that may match a sanction in this exam. Some of them may not be registered in it.
    /// Blocks the thread.
    pub(super) fn suspects(&self, service: &Service, exam: ExamId) -> BTreeSet<CandidateId> {
        let mut found = BTreeSet::new();
        read_each(service, self.debarred.keys(), |state, key| match key {
            Key::Number(id) => found.extend([*id]),
            Key::Application(application) => found.extend(state.number_of_application(application)),
            Key::Person(key) => found.extend(state.namesakes().probable(exam, *key)),
        });
        // The state has no index of parts of names, so this takes one pass over the exam.
        if !self.by_word.is_empty() {
            let everybody = service.centre.read(|state| state.candidates_in(exam, None));
            read_each(service, everybody, |state, id| {
                if state
                    .registered(exam, id)
                    .is_some_and(|row| !self.similar(&row.registration).is_empty())
                {
                    found.insert(id);
                }
            });
        }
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
