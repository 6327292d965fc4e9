//! Warns about marks and syllabus units that a person would see in a sheet but the importer does not apply. Each
//! warning is given once for each sheet.

use crate::{
    fault::{ImportErrors, Problem},
    question_table::columns::{Columns, Plain},
    tables::table::Row,
};

pub(super) fn warn(rows: &[Row], columns: &Columns, warnings: &mut ImportErrors) {
    let mut add = |row: Option<&Row>, text: &str| {
        if let Some(row) = row {
            warnings.add(row.line, "", &Problem::Message(text.into()));
        }
    };
    if columns.place(Plain::Marks).is_none() {
        let marked = rows
            .iter()
            .find(|row| row.cells.iter().any(|cell| ends_with_marks(cell)));
        add(
            marked,
            "marks in a question's text are not applied; write them into a column `marks`",
        );
    }
    for (place, _) in columns.classifiers.iter().filter(|(_, one)| one.is_unit()) {
        let is_blank = |row: &&Row| row.cell(*place).is_empty();
        add(
            rows.iter().skip_while(is_blank).find(is_blank),
            "a row without a unit does not take the one above; fill its cell, or merge the cells",
        );
    }
}

/// Returns whether `cell` ends with marks such as `[2 marks]` or `(2 गुण)`.
fn ends_with_marks(cell: &str) -> bool {
    let inner = cell
        .strip_suffix([']', ')'])
        .and_then(|rest| rest.rsplit_once(['[', '(']));
    inner.is_some_and(|(_, inner)| {
        let word = inner.trim_start_matches(char::is_numeric);
        word != inner && ["mark", "marks", "गुण", "अंक"].contains(&word.trim().to_lowercase().as_str())
    })
}
