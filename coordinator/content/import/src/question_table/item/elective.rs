//! Parses the column `elective`, which people also fill in for the questions that everybody gets.

use protocol::choices::Elective;

use crate::{fault::Problem, tables::names::compared};

const EVERYBODY: [&str; 18] = [
    "",
    "no",
    "none",
    "nil",
    "na",
    "n a",
    "not applicable",
    "false",
    "all",
    "everybody",
    "common",
    "compulsory",
    "mandatory",
    "नाही",
    "नहीं",
    "सर्व",
    "सभी",
    "अनिवार्य",
];

const UNNAMED: [&str; 5] = ["yes", "true", "होय", "हाँ", "हां"];

/// Returns the elective that `cell` names, or `None` for a question that everybody gets.
pub(super) fn of_cell(cell: &str) -> Result<Option<String>, Problem> {
    let words = compared(cell.trim_matches(['–', '—']));
    if EVERYBODY.contains(&words.as_str()) {
        return Ok(None);
    }
    if UNNAMED.contains(&words.as_str()) {
        return Err(Problem::not_a(
            cell,
            "an elective's name; write it as the list of applicants does, such as `science`",
        ));
    }
    cell.parse::<Elective>()
        .map(|_| Some(cell.to_owned()))
        .map_err(|error| Problem::Message(error.to_string()))
}
