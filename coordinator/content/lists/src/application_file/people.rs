//! Lists the applicants in a checked file who match a debarment or disqualification, or who seem to have applied twice.
//! Their rows are still imported.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use exams::Likeness;
use import::lists::applications::Field;
use protocol::wording::first_few;

use super::check::{Entry, Plan};

/// The maximum number of one person's other applications that a warning lists.
const NAMED_MAX: usize = 10;

impl Plan {
    /// Fills in the summary's `sanctioned` and `applied_twice`. Call it after the refused rows are dropped. A row for
    /// several exams is listed once.
    pub(super) fn name_people(&mut self) {
        let (mut sanctioned, mut twice) = (BTreeSet::new(), BTreeMap::<_, BTreeSet<_>>::new());
        for entries in self.entries.chunk_by(|one, next| one.exam == next.exam) {
            let active = || entries.iter().filter(|entry| !entry.is_removed);
            let compared: Vec<_> = active()
                .filter_map(|entry| Some((self.likeness(entry)?, entry)))
                .collect();
            // The file replaces these people's details, so the centre's duplicate matches for them are based on
            // outdated data.
            let in_file: HashSet<_> = compared
                .iter()
                .filter_map(|(_, entry)| self.people[entry.person].number)
                .collect();
            for rows in Likeness::groups(
                compared
                    .into_iter()
                    .map(|(one, entry)| (one, entry.row))
                    .collect(),
            ) {
                twice
                    .entry(rows[0])
                    .or_default()
                    .extend(rows[1..].iter().map(|row| self.application(*row)));
            }
            for (row, (sanctions, duplicates)) in
                active().filter_map(|entry| Some((entry.row, entry.matches.as_deref()?)))
            {
                sanctioned.extend(sanctions.iter().map(|what| (row, what)));
                for id in duplicates.iter().filter(|id| !in_file.contains(id)) {
                    twice.entry(row).or_default().insert(format!("candidate {id}"));
                }
            }
        }
        let sanctioned = sanctioned
            .into_iter()
            .map(|(row, what)| format!("{}: {what}", self.applicant(row)));
        self.summary.sanctioned = sanctioned.collect();
        let twice = twice.into_iter().map(|(row, others)| {
            format!(
                "{}: same name and date of birth as {}",
                self.applicant(row),
                first_few(others, NAMED_MAX)
            )
        });
        self.summary.applied_twice = twice.collect();
    }

    fn likeness(&self, entry: &Entry) -> Option<Likeness> {
        let cell = |field| self.file.cell(entry.row, field);
        Likeness::new(
            cell(Field::Name),
            cell(Field::DateOfBirth),
            cell(Field::MothersName),
        )
    }

    /// Describes a row's application, as in `A977 (line 4)`.
    fn application(&self, row: usize) -> String {
        let number = match self.file.cell(row, Field::Application) {
            "" => self.file.cell(row, Field::Number),
            application => application,
        };
        format!("{number} ({})", self.file.place(row))
    }

    fn applicant(&self, row: usize) -> String {
        match self.file.cell(row, Field::Name) {
            "" => self.application(row),
            name => format!("{name}, {}", self.application(row)),
        }
    }
}
