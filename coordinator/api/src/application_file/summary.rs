//! What an import would do, for the person who decides on it.

use std::collections::{BTreeMap, BTreeSet};

use import::roster::applications::Field;
use protocol::ids::CandidateId;
use serde::Serialize;

use super::check::{EXAMPLES_MAX, Entry, Person, Plan};
use crate::{NamedCandidates, operations::registrations::FieldChange};

/// What the good rows of a file would do.
#[derive(Debug, Clone, Default, Serialize)]
pub struct Summary {
    /// In the order in which the import names them.
    pub exams: Vec<ExamSummary>,
    /// How many different people the rows are about.
    pub people: usize,
    /// How many of them get an access code that is made now. With none, there is no codes file.
    pub codes_needed: usize,
    /// Those whose present access code stops working.
    pub replaced_codes: NamedCandidates,
    /// Rows that are skipped, because they are for none of the import's exams.
    pub for_other_exams: usize,
}

/// The same in one exam.
#[derive(Debug, Clone, Default, Serialize)]
pub struct ExamSummary {
    /// The exam's name.
    pub exam: String,
    /// The exam's title.
    pub title: String,
    /// Not registered in it yet.
    pub new: usize,
    /// Registered with other data.
    pub changed: usize,
    /// Registered as the file says, but perhaps for their access code.
    pub unchanged: usize,
    /// Registered, and not named by the file. They stay as they are.
    pub not_in_file: u64,
    /// For how many each field changes.
    pub fields: BTreeMap<String, usize>,
    /// The first 50 changes.
    pub examples: Vec<ChangedEntry>,
    /// Those who were removed from this exam, and stay so.
    pub removed: NamedCandidates,
    /// How many have a name that is spelt otherwise in another exam or in the roster.
    pub other_names: usize,
    /// The first 50 of them.
    pub other_name_examples: Vec<OtherName>,
    /// Those for whom the file has a value that was corrected by hand since. The corrections stay.
    pub kept_corrections: NamedCandidates,
    /// Those whose admit card is no longer right afterwards.
    pub outdated_cards: NamedCandidates,
}

/// A registration that a row changes.
#[derive(Debug, Clone, Serialize)]
pub struct ChangedEntry {
    /// The row's line in the file or its sheet.
    pub line: u64,
    /// Whose it is.
    pub number: CandidateId,
    /// Never empty.
    pub changes: Vec<FieldChange>,
}

/// A name that is spelt in two ways.
#[derive(Debug, Clone, Serialize)]
pub struct OtherName {
    /// The row's line in the file or its sheet.
    pub line: u64,
    /// Whose it is.
    pub number: CandidateId,
    /// As the file has it.
    pub name: String,
    /// As another exam or the roster has it.
    pub other: String,
}

impl Plan {
    /// Also drops the entries of refused rows.
    pub(super) fn sum_up(&mut self) {
        let mut registered = vec![0; self.file.meant.exams.len()];
        for entry in self
            .entries
            .iter()
            .filter(|entry| !entry.is_new && !entry.is_removed)
        {
            registered[entry.exam] += 1;
        }
        self.entries
            .retain(|entry| !self.refused.contains_key(&entry.row));
        self.summary.exams = registered
            .into_iter()
            .enumerate()
            .map(|(exam, named)| self.of_exam(exam, named))
            .collect();
        let people: Vec<&Person> = self
            .taken_people()
            .into_iter()
            .map(|place| &self.people[place])
            .collect();
        let is_replaced =
            |person: &&&Person| person.replaces_code || (person.has_code && self.needs_code(person));
        let replaced: Vec<CandidateId> = people
            .iter()
            .filter(is_replaced)
            .filter_map(|person| person.number)
            .collect();
        self.summary.codes_needed = people.iter().filter(|person| self.needs_code(person)).count();
        (self.summary.people, self.summary.replaced_codes) = (people.len(), replaced.into());
    }

    /// The places of the people of good rows, in the order of the file.
    pub(super) fn taken_people(&self) -> BTreeSet<usize> {
        self.entries.iter().map(|entry| entry.person).collect()
    }

    pub(super) fn needs_code(&self, person: &Person) -> bool {
        person.code.is_none() && (!person.has_code || self.file.options.replace_codes)
    }

    fn of_exam(&self, exam: usize, named: u64) -> ExamSummary {
        let row = &self.file.meant.exams[exam];
        let entries = || self.entries.iter().filter(move |entry| entry.exam == exam);
        let count = |test: &dyn Fn(&Entry) -> bool| entries().filter(|entry| test(entry)).count();
        let numbers = |test: fn(&Entry) -> bool| {
            let numbers = entries()
                .filter(|entry| test(entry))
                .filter_map(|entry| self.people[entry.person].number);
            NamedCandidates::from(numbers.collect::<Vec<_>>())
        };
        let fields = (0..32).zip(&self.fields).map(|(bit, field)| {
            (
                field.clone(),
                count(&|entry| entry.changed_fields >> bit & 1 == 1),
            )
        });
        let mut summary = ExamSummary {
            exam: row.name.clone(),
            title: row.title.clone(),
            new: count(&|entry| entry.is_new),
            changed: count(&|entry| entry.changed_fields != 0),
            unchanged: count(&|entry| !entry.is_new && entry.changed_fields == 0),
            not_in_file: row.registered.saturating_sub(named),
            fields: fields.filter(|(_, count)| *count > 0).collect(),
            removed: numbers(|entry| entry.is_removed),
            other_names: count(&|entry| entry.has_other_name),
            kept_corrections: numbers(|entry| entry.keeps_correction),
            outdated_cards: numbers(|entry| entry.outdates_card),
            ..ExamSummary::default()
        };
        for entry in entries() {
            let Some((changes, other)) = entry.example.as_deref().cloned() else {
                continue;
            };
            let (line, number) = (
                self.file.list.rows[entry.row].line,
                self.people[entry.person].number.unwrap_or_default(),
            );
            let name = self.file.cell(entry.row, Field::Name).to_owned();
            summary
                .examples
                .extend((!changes.is_empty()).then_some(ChangedEntry {
                    line,
                    number,
                    changes,
                }));
            summary.other_name_examples.extend(other.map(|other| OtherName {
                line,
                number,
                name,
                other,
            }));
        }
        summary.examples.truncate(EXAMPLES_MAX);
        summary.other_name_examples.truncate(EXAMPLES_MAX);
        summary
    }
}
