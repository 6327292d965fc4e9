//! Parses candidates' accessibility needs, such as a scribe, as offices write them in English, Hindi or Marathi: as a
//! list in one cell, or as a yes/no column for each need.

use protocol::needs::{Need, Needs};

use super::cells::{self, Faults};
use crate::{fault::Problem, tables::names::compared};

// The names that people use for each need, in a cell or as a header.
pub(super) const SCRIBE: &[&str] = &[
    "writer",
    "scribe required",
    "लेखनिक",
    "लेखक",
    "श्रुतलेखक",
    "श्रुतिलेखक",
    "स्क्राइब",
];
pub(super) const LETTERS: &[&str] = &[
    "large letters",
    "large print",
    "large font",
    "large text",
    "larger text",
    "बड़े अक्षर",
    "ब\u{95c}े अक्षर",
    "मोठी अक्षरे",
    "मोठे अक्षर",
];
pub(super) const CONTRAST: &[&str] = &[
    "high contrast",
    "कंट्रास्ट",
    "उच्च कंट्रास्ट",
    "कॉन्ट्रास्ट",
    "उच्च कॉन्ट्रास्ट",
];
pub(super) const READER: &[&str] = &["screen reader", "वाचक", "स्क्रीन रीडर"];
const TIME: &[&str] = &[
    "extra time",
    "compensatory time",
    "अतिरिक्त समय",
    "अतिरिक्त वेळ",
    "जादा वेळ",
];

const CALLED: [(Need, &[&str]); 5] = [
    (Need::Time, TIME),
    (Need::Scribe, SCRIBE),
    (Need::Letters, LETTERS),
    (Need::Contrast, CONTRAST),
    (Need::Reader, READER),
];

/// The ways in which people write "none". A hyphen is normalised to the empty string.
const NOTHING: [&str; 10] = [
    "",
    "–",
    "no",
    "none",
    "nil",
    "na",
    "n a",
    "नहीं",
    "कोई नहीं",
    "नाही",
];

const AND: [&str; 4] = [" and ", " और ", " आणि ", " व "];

pub(super) fn is_nothing(cell: &str) -> bool {
    NOTHING.contains(&compared(cell).as_str())
}

/// Parses a list of needs. It may mention extra time only if `extra_permille` is not zero.
pub(super) fn listed(cell: &str, extra_permille: u16, faults: &mut Faults) -> Needs {
    let mut needs = Needs::new();
    if is_nothing(cell) {
        return needs;
    }
    let cell = AND
        .iter()
        .fold(cell.to_lowercase(), |cell, and| cell.replace(and, ","));
    for written in cell.split([',', ';', '/', '+', '&', '\n']) {
        let name = compared(written);
        let known = CALLED
            .iter()
            .find(|(need, usual)| need.name() == name || usual.contains(&name.as_str()));
        let expected = match known {
            Some((Need::Time, _)) if extra_permille == 0 => {
                "enough to give time; write the minutes in a column extra_minutes_per_hour"
            }
            None if !name.is_empty() => {
                "a need; write scribe, letters, contrast or reader, with commas between them"
            }
            Some((Need::Time, _)) | None => continue,
            Some((need, _)) => {
                needs.insert(*need);
                continue;
            }
        };
        faults.push(("needs", Problem::not_a(written.trim(), expected)));
    }
    needs
}

/// Parses a cell of the column `needs`, or of the yes/no column of one need.
pub(super) fn of_cell(column: &'static str, cell: &str, extra_permille: u16, faults: &mut Faults) -> Needs {
    match CALLED.iter().find(|(need, _)| need.name() == column) {
        Some((need, _)) if !is_nothing(cell) && cells::yes(column, cell, faults) => [*need].into(),
        Some(_) => Needs::new(),
        None => listed(cell, extra_permille, faults),
    }
}

#[cfg(test)]
mod tests {
    use crate::{
        lists::applications::{Field, read},
        mapping::ColumnMapping,
    };

    /// Reads a row with these further `columns` and `cells`. Returns its needs, or the error.
    fn after(columns: &str, cells: &str) -> String {
        let (file, none) = (
            format!("number,name,{columns}\n1,Asha,{cells}\n"),
            ColumnMapping::default(),
        );
        let list = read(file.as_bytes(), &none, &none);
        if let Some(error) = list.errors.first() {
            return error.to_string();
        }
        let cells = list.sheets[0].columns.iter().zip(list.rows[0].cells());
        let needs = cells.filter(|(column, cell)| column.field == Field::Needs && !cell.is_empty());
        needs.map(|(_, cell)| cell).collect::<Vec<_>>().join(", ")
    }

    #[test]
    fn needs_are_read_as_offices_write_them() {
        for (columns, cells, needs) in [
            ("needs", "", ""),
            ("needs", "N/A", ""),
            ("Special Needs", "\"Large-print, Writer,\"", "scribe, letters"),
            ("सवलती", "लेखनिक व मोठी अक्षरे", "scribe, letters"),
            ("सुविधाएँ", "स्क्रीन रीडर और बड़े अक्षर", "letters, reader"),
            ("needs,दिव्यांग", "Extra time & scribe,होय", "scribe"),
            ("Scribe (Y/N),High contrast", "Y,-", "scribe"),
            ("श्रुतलेखक,वाचक", "हाँ,नहीं", "scribe"),
            ("needs,scribe,letters", "letters,yes,", "letters, scribe"),
        ] {
            assert_eq!(after(columns, cells), needs, "{columns}: {cells}");
        }
    }

    #[test]
    fn what_is_not_clear_is_not_guessed() {
        for (columns, cells, fault) in [
            ("needs", "scribe / ramp", "`ramp` is not a need; write"),
            ("needs", "no scribe", "`no scribe` is not a need"),
            ("needs", "extra time", "write the minutes"),
            ("scribe", "Ravi", "`Ravi` is not yes or no"),
        ] {
            let said = after(columns, cells);
            assert!(said.contains(fault), "{said}");
        }
    }
}
