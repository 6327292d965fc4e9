//! Parses an uploaded file of marks, which is CSV with one line for each script. Parsing needs no state.

use std::collections::BTreeMap;

use import::spreadsheet;
use ops_api::InputError;
use papers::{Marks, manual::Mark};
use protocol::{
    ids::{ItemNo, SittingId},
    wording::and_more,
};
use qti::marks::NotMarks;
use serde::Deserialize;
use state::ScriptId;

use crate::{Remedy, ServiceError, mark::scripts::ByHand};

const LINES_MAX: usize = 500_000;
/// The maximum number of errors that are listed. Further errors are only counted.
const ERRORS_MAX: usize = 1000;

/// One raw CSV record. Files from older versions and hand-made files have only the first four columns.
#[derive(Debug, Deserialize)]
struct Record {
    sitting: SittingId,
    item: ItemNo,
    script: String,
    #[serde(default)]
    marks: String,
    #[serde(default)]
    max: String,
    #[serde(default)]
    marker: String,
    #[serde(default)]
    revision: String,
    /// The line's number in the marker's original file, if the upload was converted from another file.
    #[serde(default)]
    line: Option<u64>,
}

/// A parsed line that contains a mark.
#[derive(Debug)]
pub(super) struct Line {
    /// The line's number in the marker's original file.
    pub(super) number: u64,
    pub(super) script: ScriptId,
    pub(super) marks: Marks,
    /// The item's maximum marks when the file was exported.
    pub(super) max: Option<Marks>,
    /// The marker for whom the file was exported.
    pub(super) marker: Option<String>,
    /// The script's [`super::revision`] when the file was exported.
    pub(super) revision: Option<usize>,
}

#[derive(Debug, Default)]
pub(super) struct MarksFile {
    pub(super) lines: BTreeMap<SittingId, BTreeMap<ItemNo, Vec<Line>>>,
    /// The number of lines without a mark.
    pub(super) empty: u64,
    pub(super) errors: Vec<InputError>,
}

pub(super) fn read(bytes: &[u8]) -> Result<MarksFile, ServiceError> {
    let mut csv = csv::ReaderBuilder::new().trim(csv::Trim::All).from_reader(bytes);
    let headers = csv
        .headers()
        .map_err(|error| ServiceError::bad_request(error.to_string()))?
        .clone();
    for name in ["sitting", "item", "script", "marks"] {
        if !headers.iter().any(|header| header == name) {
            return Err(ServiceError::bad_request(format!(
                "the file has no column {name}; fill in the file that was exported for the marker"
            ))
            .remedy(Remedy::ExportScripts));
        }
    }
    let mut file = MarksFile::default();
    for (place, record) in csv.records().enumerate() {
        if place >= LINES_MAX {
            return Err(ServiceError::bad_request(format!(
                "the file has more than {LINES_MAX} lines; split it"
            )));
        }
        let record =
            record.map_err(|error| ServiceError::bad_request(format!("the file is not CSV: {error}")))?;
        let at = record.position().map_or(0, csv::Position::line);
        match record.deserialize::<Record>(Some(&headers)) {
            Err(error) => file.errors.push(fault(at, "", error.to_string())),
            Ok(record) if record.marks.is_empty() => file.empty += 1,
            Ok(record) => match parse(&record, record.line.unwrap_or(at)) {
                Ok(line) => {
                    let of_sitting = file.lines.entry(record.sitting).or_default();
                    of_sitting.entry(record.item).or_default().push(line);
                }
                Err(error) => file.errors.push(error),
            },
        }
    }
    Ok(file)
}

fn parse(record: &Record, number: u64) -> Result<Line, InputError> {
    let script = record.script.parse().map_err(|_| {
        let short: String = record.script.chars().take(20).collect();
        let problem = format!("`{short}` is not a script: 16 hexadecimal digits are expected");
        fault(number, "script", problem)
    })?;
    let marks = record.marks.parse();
    let marker = spreadsheet::read(&record.marker);
    Ok(Line {
        number,
        script,
        marks: marks.map_err(|error: NotMarks| fault(number, "marks", error.to_string()))?,
        max: record.max.parse().ok(),
        marker: (!marker.is_empty()).then(|| marker.to_owned()),
        revision: record.revision.parse().ok(),
    })
}

pub(super) fn fault(line: u64, column: &str, problem: String) -> InputError {
    InputError {
        line,
        column: column.to_owned(),
        problem,
    }
}

/// Fails if there are any `errors`, and lists at most `ERRORS_MAX` of them.
pub(super) fn refuse(mut errors: Vec<InputError>) -> Result<(), ServiceError> {
    if errors.is_empty() {
        return Ok(());
    }
    errors.sort_by_key(|error| error.line);
    let more = errors.len().saturating_sub(ERRORS_MAX);
    errors.truncate(ERRORS_MAX);
    if more > 0 {
        errors.push(fault(
            0,
            "",
            format!("{} errors; mend these first", and_more(more)),
        ));
    }
    Err(ServiceError::input(errors))
}

impl Line {
    /// Returns the line's mark. It is out of the line's `max` if that has ever been the item's maximum, and otherwise
    /// out of the current maximum.
    pub(super) fn mark(&self, rules: &ByHand) -> Mark {
        let named = self.max.filter(|max| rules.worths.contains(*max));
        Mark {
            marks: self.marks,
            out_of: named.unwrap_or(rules.max),
        }
    }
}
