//! Computes the [`Summary`](super::Summary) of a checked file.

use std::collections::BTreeSet;

use import::lists::applications::Field;
use ops_api::NamedCandidates;
use protocol::ids::CandidateId;

use super::{
    check::{EXAMPLES_MAX, Entry, Person, Plan},
    summary::{ChangedEntry, ExamSummary, OtherName},
};

impl Plan {
    /// Computes the summary, and drops the entries of refused rows.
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

    /// Returns the indices in `people` of everybody who has a valid row, in file order.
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
