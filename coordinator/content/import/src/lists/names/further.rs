//! Finds a class list's ID column, and reads the cells that are no part of a registration.

use crate::tables::{table::Row, vocabulary::words};

/// Words that say whose ID it is, or that it is a number.
const FILLERS: [&str; 9] = [
    "no",
    "number",
    "code",
    "student",
    "university",
    "id",
    "क्रमांक",
    "क्र",
    "आयडी",
];
/// Headers that name an ID by themselves.
const IDS: [&str; 7] = ["prn", "usn", "urn", "uid", "gr", "shalarth", "शालार्थ"];
/// Headers that name an ID only together with a filler, as in `Staff No`.
const HOLDERS: [&str; 9] = [
    "staff",
    "employee",
    "emp",
    "teacher",
    "enrolment",
    "enrollment",
    "unique",
    "कर्मचारी",
    "शिक्षक",
];
/// The headers of a column that only counts the lines, without their fillers.
const SERIALS: [&str; 7] = ["", "s", "sr", "sl", "serial", "अ", "अनु"];

/// What one line of a class list has beside the registration and the batch.
#[derive(Debug, Clone, Default)]
pub struct Further {
    /// The header of the ID column and this line's cell, if the list has such a column. It may be the roll number too.
    pub id: Option<(String, String)>,
    /// The other skipped columns, as pairs of header and cell. Serial numbers and headers without a letter are left out.
    pub cells: Vec<(String, String)>,
}

/// The index and the header of each column of [`Further`].
pub(super) struct Columns {
    id: Option<(usize, String)>,
    others: Vec<(usize, String)>,
}

impl Columns {
    pub(super) fn find(header: &Row, of_names: &[usize], is_skipped: impl Fn(usize) -> bool) -> Self {
        let all = || header.cells.iter().cloned().enumerate();
        let id = all().find(|(place, cell)| !of_names.contains(place) && is_id(cell));
        let others = all().filter(|(place, cell)| {
            is_skipped(*place) && id.as_ref().is_none_or(|(own, _)| own != place) && is_worth_keeping(cell)
        });
        let others = others.collect();
        Self { id, others }
    }

    pub(super) fn read(&self, row: &Row) -> Further {
        let cell = |(place, header): &(usize, String)| (header.clone(), row.cell(*place).trim().to_owned());
        Further {
            id: self.id.as_ref().map(cell),
            cells: self.others.iter().map(cell).collect(),
        }
    }
}

/// Whether a column has a header with a letter, and does more than count the lines.
pub(super) fn is_worth_keeping(header: &str) -> bool {
    header.contains(char::is_alphabetic) && !SERIALS.contains(&without_fillers(header).as_str())
}

fn without_fillers(header: &str) -> String {
    let mut own = words(header);
    own.retain(|word| !FILLERS.contains(&word.as_str()));
    own.concat()
}

pub(super) fn is_id(header: &str) -> bool {
    let (all, own) = (words(header).concat(), without_fillers(header));
    let is_plain_id = own.is_empty() && (all.contains("id") || all.contains("आयडी"));
    is_plain_id || IDS.contains(&own.as_str()) || (HOLDERS.contains(&own.as_str()) && own != all)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_persons_own_number_is_an_id() {
        for header in [
            "ID",
            "Student ID",
            "Staff No.",
            "EmployeeID",
            "PRN",
            "U.S.N.",
            "Shalarth ID",
            "शालार्थ आयडी",
        ] {
            assert!(is_id(header), "{header}");
        }
        for header in [
            "No",
            "Sr No",
            "Roll No",
            "Email ID",
            "School ID",
            "Teacher",
            "Student",
            "",
        ] {
            assert!(!is_id(header), "{header}");
        }
    }
}
