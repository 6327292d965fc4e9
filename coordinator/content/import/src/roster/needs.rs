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
pub(super) const NOTHING: [&str; 10] = [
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

/// Returns the needs of a row. `cell` returns a column's value, or `None` if the file lacks that column. A need that no
/// column covers keeps its registered state from `held`.
pub(super) fn of_row<'a>(
    cell: impl Fn(&str) -> Option<&'a str>,
    held: Needs,
    extra_permille: u16,
    faults: &mut Faults,
) -> Needs {
    let list = cell("needs");
    let mut needs = list.map_or(held, |list| listed(list, extra_permille, faults));
    for (need, _) in CALLED {
        let Some(said) = cell(need.name()) else { continue };
        if !is_nothing(said) && cells::yes(need.name(), said, faults) {
            needs.insert(need);
        } else if list.is_none() {
            needs.remove(&need);
        } else if needs.contains(&need) && !said.is_empty() {
            let expected = "what the column needs says; correct one of the two";
            faults.push((need.name(), Problem::not_a(said, expected)));
        }
    }
    needs
}

#[cfg(test)]
mod tests {
    use protocol::{ids::DistrictId, needs};

    use super::Need;
    use crate::roster::{RosterRow, changes};

    /// Imports a row with these extra `columns` and `cells`, for a candidate registered with the need `Reader`. Returns
    /// the resulting needs, or the error.
    fn after(columns: &str, cells: &str) -> String {
        let registered = |number| {
            Some(RosterRow {
                needs: [Need::Reader].into(),
                ..RosterRow::new(0, number, "Asha".into(), DistrictId(1))
            })
        };
        let file = format!("number,name,{columns}\n1,Asha,{cells}\n");
        let (rows, errors) = changes(file.as_bytes(), &[].into(), &registered);
        errors
            .first()
            .map_or_else(|| needs::listed(&rows[0].needs), ToString::to_string)
    }

    #[test]
    fn needs_are_read_as_offices_write_them() {
        for (columns, cells, needs) in [
            ("roll", "R-1", "reader"),
            ("needs", "", ""),
            ("needs", "N/A", ""),
            ("Special Needs", "\"Large-print, Writer,\"", "scribe, letters"),
            ("सवलती", "लेखनिक व मोठी अक्षरे", "scribe, letters"),
            ("सुविधाएँ", "स्क्रीन रीडर और बड़े अक्षर", "letters, reader"),
            ("needs,दिव्यांग", "Extra time & scribe,होय", "scribe"),
            ("Scribe (Y/N),High contrast", "Y,-", "scribe, reader"),
            ("श्रुतलेखक,वाचक", "हाँ,नहीं", "scribe"),
            ("needs,scribe,letters", "letters,yes,", "scribe, letters"),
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
            ("needs,scribe", "scribe,no", "correct one of the two"),
        ] {
            let said = after(columns, cells);
            assert!(said.contains(fault), "{said}");
        }
    }
}
