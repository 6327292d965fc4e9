//! Infers which exams a column of electives does not apply to, where the board has not said so.

use std::collections::BTreeMap;

use import::lists::applications::{Column, Field, is_nothing};

use super::Interpreter;
use crate::application_file::suggest;

impl Interpreter<'_> {
    /// Excludes a column of electives from the exams that it evidently does not apply to. For example, if only paper 2
    /// has subjects, the application form leaves the subject empty for everybody who applied for paper 1 alone.
    pub(super) fn infer_electives(&mut self) {
        let list = self.list;
        let is_open = |column: &Column| column.field == Field::Electives && column.only.is_empty();
        // Whether any row fills the column, keyed by header and by the row's exam value.
        let mut filled: BTreeMap<&str, BTreeMap<Option<&str>, bool>> = BTreeMap::new();
        for row in &list.rows {
            let value = self.meant.exam_value(list, row);
            for (column, cell) in list.sheets[row.sheet]
                .columns
                .iter()
                .zip(row.cells())
                .filter(|(column, _)| is_open(column))
            {
                let is_filled = filled
                    .entry(&column.header)
                    .or_default()
                    .entry(value)
                    .or_default();
                *is_filled = *is_filled || !is_nothing(cell);
            }
        }
        for (header, values) in filled {
            for exam in 0..self.exams.len() {
                let Some(why) = self.why_not_for(exam, &values) else {
                    continue;
                };
                self.note(format!(
                    "`{header}` is not read for {}, because {why}",
                    self.exams[exam].name
                ));
                for (sheet, meaning) in list.sheets.iter().zip(&mut self.meant.sheets) {
                    let columns = sheet.columns.iter().zip(&mut meaning.holds);
                    columns
                        .filter(|(column, _)| is_open(column) && column.header == header)
                        .for_each(|(_, holds)| holds[exam] = false);
                }
            }
        }
    }

    fn why_not_for(&self, exam: usize, filled: &BTreeMap<Option<&str>, bool>) -> Option<String> {
        if !filled.values().any(|is_filled| *is_filled) {
            return None;
        }
        let is_own = |value: &str| {
            self.meant
                .papers
                .get(value)
                .is_some_and(|exams| exams.as_deref() == Some(&[exam][..]))
        };
        let own = || {
            filled
                .iter()
                .filter_map(|(value, is_filled)| Some((value.filter(|value| is_own(value))?, *is_filled)))
        };
        // In an import of one exam, a value such as `Both` also resolves to that exam alone, so it proves nothing.
        let is_telling =
            |value: &str| self.exams.len() > 1 || suggest::spelt_exams(value, &self.exams, &[]).is_some();
        if own().any(|(value, is_filled)| is_filled && is_telling(value)) {
            return None;
        }
        if let Some((value, _)) = own().find(|(_, is_filled)| !is_filled) {
            return Some(format!("it is empty in all rows of `{value}`"));
        }
        let own = self.exams[exam];
        let others_offer = self.exams.iter().any(|other| !other.electives.is_empty());
        (others_offer && own.electives.is_empty() && !own.sittings.is_empty())
            .then(|| "its paper has no electives".to_owned())
    }
}
