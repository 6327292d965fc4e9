//! The errors of an import: what is wrong with a file, where, and what to do. The importers collect them. The
//! operators' API sends [`RowError`] as JSON, and `parikshactl` prints it.

mod problem;

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use protocol::wording::{and_more, first_few};
use qti::{Refusal, Refusals, Remark};
use serde::{Deserialize, Serialize};

pub(crate) use self::problem::{Problem, excerpt};

/// The maximum number of errors that one import lists. Further errors are only counted.
pub const ERRORS_MAX: usize = 10_000;

/// One fault of an imported file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[error("{}{problem}", said_before(*line, column, place))]
pub struct RowError {
    /// The line of the file on which the row begins, from 1. 0 if the error concerns the whole file.
    pub line: u64,
    /// The column's name. Empty if the error concerns the whole row or file.
    pub column: String,
    /// What is wrong and what to do.
    pub problem: String,
    /// The location as the author's program shows it, such as `Sheet "Final", D7`. Empty if `line` is enough, as in a
    /// CSV file.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub place: String,
}

fn said_before(line: u64, column: &str, place: &str) -> String {
    match (place, column) {
        ("", "") if line == 0 => String::new(),
        ("", "") => format!("line {line}: "),
        ("", column) => format!("line {line}, column {column}: "),
        (place, "") => format!("{place}: "),
        (place, column) => format!("{place}, column {column}: "),
    }
}

impl RowError {
    /// Creates an error about a whole row, or about the whole file if `line` is 0.
    pub(crate) fn whole(line: u64, problem: String) -> Self {
        Self {
            line,
            column: String::new(),
            problem,
            place: String::new(),
        }
    }
}

impl From<Refusal> for RowError {
    fn from(refusal: Refusal) -> Self {
        let (line, said) = (refusal.line, Refusal { line: 0, ..refusal });
        Self::whole(line, said.to_string())
    }
}

impl From<RowError> for Refusal {
    fn from(error: RowError) -> Self {
        Self {
            file: error.place,
            line: error.line,
            what: match error.column.as_str() {
                "" => "the row".to_owned(),
                column => format!("column {column}"),
            },
            why: error.problem,
        }
    }
}

impl From<Remark> for RowError {
    fn from(remark: Remark) -> Self {
        Self::whole(remark.line.into(), remark.text)
    }
}

/// Everything that is wrong with a file. Never empty when it is returned as an error.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct ImportErrors {
    /// At most [`ERRORS_MAX`] errors, in the order of their lines.
    pub errors: Vec<RowError>,
    /// The number of further errors that are not listed.
    pub more: usize,
}

impl ImportErrors {
    pub(crate) fn only(line: u64, problem: &Problem) -> Self {
        let mut errors = Self::default();
        errors.add(line, "", problem);
        errors
    }

    pub(crate) fn add(&mut self, line: u64, column: &str, problem: &Problem) {
        if self.errors.len() < ERRORS_MAX {
            self.errors.push(RowError {
                line,
                column: column.to_owned(),
                problem: problem.to_string(),
                place: String::new(),
            });
        } else {
            self.more += 1;
        }
    }

    /// Returns `Ok(value)` if there are no errors, and otherwise `Err(self)`.
    pub(crate) fn or<T>(self, value: T) -> Result<T, Self> {
        if self.is_empty() { Ok(value) } else { Err(self) }
    }

    pub(crate) fn count(&self) -> usize {
        self.errors.len() + self.more
    }

    /// Returns whether there are no errors.
    pub fn is_empty(&self) -> bool {
        self.errors.is_empty()
    }

    pub(crate) fn sort(&mut self) {
        self.errors.sort_by_key(|error| error.line);
    }
}

impl From<Refusals> for ImportErrors {
    fn from(refusals: Refusals) -> Self {
        Self {
            errors: refusals.refused.into_iter().map(RowError::from).collect(),
            more: refusals.more,
        }
    }
}

impl fmt::Display for ImportErrors {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, error) in self.errors.iter().enumerate() {
            let line_end = if index == 0 { "" } else { "\n" };
            write!(f, "{line_end}{error}")?;
        }
        if self.more > 0 {
            write!(f, "\n{}", and_more(self.more))?;
        }
        Ok(())
    }
}

impl std::error::Error for ImportErrors {}

/// Merges the repeats of a file-wide fault into one error, on the first affected line. A fault is file-wide if it is a
/// wrong encoding, or if most rows have it. `good_rows` is the number of rows without an error.
pub fn condensed(errors: Vec<RowError>, good_rows: usize) -> Vec<RowError> {
    let encoding =
        [Problem::Undecoded, Problem::WrongLetters, Problem::OldCodePage].map(|problem| problem.to_string());
    let rows = good_rows
        + errors
            .iter()
            .map(|error| error.line)
            .collect::<BTreeSet<_>>()
            .len();
    // The threshold is capped, because errors beyond `ERRORS_MAX` are dropped, so in a long file they would never cover
    // half of the rows.
    let most = (rows / 2).clamp(2, ERRORS_MAX / 10);
    let key = |error: &RowError| (error.column.clone(), error.problem.clone());
    let mut lines: BTreeMap<_, Vec<u64>> = BTreeMap::new();
    for error in &errors {
        lines.entry(key(error)).or_default().push(error.line);
    }
    lines.retain(|(_, problem), lines| lines.len() > if encoding.contains(problem) { 1 } else { most });
    let once = errors.into_iter().filter_map(|mut error| {
        if let Some(lines) = lines.get_mut(&key(&error)).map(std::mem::take) {
            error.problem = format!("{} (also in {})", error.problem, lines_in_words(lines.get(1..)?));
        }
        Some(error)
    });
    once.collect()
}

/// Formats line numbers as `line 3` or `lines 3, 4, 9`. Lines beyond the tenth are only counted.
pub fn lines_in_words(lines: &[u64]) -> String {
    let word = if lines.len() == 1 { "line" } else { "lines" };
    format!("{word} {}", first_few(lines, 10))
}
