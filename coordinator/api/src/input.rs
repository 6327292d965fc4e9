//! The errors in an uploaded file, by line.

use import::{ImportErrors, RowError};
use protocol::wording::and_more;
use serde::{Deserialize, Serialize};

/// An error in one line of an input file.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct InputError {
    /// The line, from 1; 0 for the file as a whole.
    pub line: u64,
    /// The column's name; empty for the whole line.
    #[serde(default)]
    pub column: String,
    /// What is wrong and what to do.
    pub problem: String,
}

/// Converts the importer's errors for the API. If the importer omitted errors, a last entry reports how many.
pub fn input_errors(errors: ImportErrors) -> Vec<InputError> {
    let more = errors.more;
    let mut list: Vec<InputError> = errors.errors.into_iter().map(InputError::from).collect();
    if more > 0 {
        list.push(InputError {
            line: 0,
            column: String::new(),
            problem: format!("{} errors; mend these first", and_more(more)),
        });
    }
    list
}

impl From<RowError> for InputError {
    fn from(error: RowError) -> Self {
        Self {
            line: error.line,
            column: error.column,
            problem: match error.place.as_str() {
                "" => error.problem,
                place => format!("{place}: {}", error.problem),
            },
        }
    }
}
