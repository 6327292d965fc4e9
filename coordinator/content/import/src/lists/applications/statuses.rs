//! Watches columns such as `Payment Status`. No exam needs them, but they can show that a row is not a valid
//! application.

use std::collections::BTreeMap;

use crate::{
    fault::{ImportErrors, Problem, excerpt},
    mapping::{ColumnMapping, SKIP, folded},
    tables::{header::Header, names::compared, table::Row, vocabulary::words},
};

/// Words that suggest an invalid application when a cell starts or ends with one.
const ADVERSE: &str = "fail,failed,failure,reject,rejected,cancelled,canceled,declined,withdrawn,refunded,unsuccessful,unpaid,not paid,\
                       ineligible,not eligible,pending,incomplete,aborted,initiated,timeout,timed out,\
                       अपात्र,अयशस्वी,असफल,अस्वीकृत,नामंजूर,रद्द";

/// Whole cell values that suggest a valid application.
const GOOD: &str = "success,successful,txn success,payment success,payment successful,paid,captured,complete,completed,approved,\
                    accepted,verified,eligible,exempt,exempted,yes,y,यशस्वी,सफल,पात्र,मंजूर,होय";

/// Under a header with one of these words, `No` suggests an invalid application.
const REQUIREMENTS: [&str; 5] = ["paid", "payment", "verified", "approved", "भरले"];

/// The maximum number of distinct values tracked for one column, separately for adverse and other values.
const VALUES_MAX: usize = 5;

/// The maximum length of an adverse value such as `Failed`. A longer cell is an address or a sentence.
const VALUE_BYTES_MAX: usize = 60;

/// The word that stands for an empty cell in a `--where` condition.
const EMPTY: &str = "none";

/// The values that a skipped column has in the accepted rows.
#[derive(Debug, Default)]
pub struct Status {
    /// The first few adverse values such as `Failed`, each with its lines.
    pub adverse: BTreeMap<String, Vec<u64>>,
    /// The first few other values, each with its number of rows.
    others: Vec<(String, usize)>,
}

/// Selects the rows of a sheet to import, and tracks the columns that may contain a status.
pub(super) struct Filter {
    /// For each column named in a condition, its index and the accepted values.
    wanted: Vec<(usize, Vec<String>)>,
    /// The skipped columns that no condition names, each with its index and its name as `--column` accepts it.
    watched: Vec<(usize, String)>,
}

impl Status {
    /// Returns the values to suggest as a filter: those known to be good, and the most common one. Empty if the column
    /// has too many distinct values.
    pub fn proposed(&self) -> Vec<String> {
        if self.others.len() > VALUES_MAX {
            return Vec::new();
        }
        let is_good = |value: &str| GOOD.split(',').any(|good| good == compared(value));
        let commonest = self
            .others
            .iter()
            .max_by_key(|(value, rows)| (*rows, is_good(value)));
        let proposed = self
            .others
            .iter()
            .filter(|one| is_good(&one.0) || Some(*one) == commonest);
        proposed.map(|(value, _)| value.clone()).collect()
    }

    fn add(&mut self, header: &str, value: &str, line: u64) {
        if let Some((_, rows)) = self.others.iter_mut().find(|(other, _)| other == value) {
            *rows += 1;
        } else if value.len() <= VALUE_BYTES_MAX && is_adverse(header, value) {
            let has_room = self.adverse.len() < VALUES_MAX || self.adverse.contains_key(value);
            self.adverse
                .entry(if has_room { value } else { "…" }.to_owned())
                .or_default()
                .push(line);
        } else if self.others.len() <= VALUES_MAX {
            self.others.push((value.to_owned(), 1));
        }
    }
}

impl Filter {
    /// Builds the filter. Each of `conditions` is a line `HEADER=VALUE`. A column named in a condition no longer counts
    /// as unknown.
    pub(super) fn new(header: &mut Header<'_>, conditions: &[ColumnMapping]) -> Result<Self, ImportErrors> {
        if let Some(name) = conditions
            .iter()
            .flat_map(|one| one.unused(&header.row.cells))
            .next()
        {
            let problem = format!(
                "--where names `{}`, and the table has no such column; copy its header",
                excerpt(&name)
            );
            return Err(ImportErrors::only(header.row.line, &Problem::Message(problem)));
        }
        let (mut wanted, mut watched) = (Vec::new(), Vec::new());
        for (place, cell) in header.row.cells.iter().enumerate() {
            let values: Vec<String> = conditions
                .iter()
                .filter_map(|one| one.name_of(place, cell))
                .map(str::to_owned)
                .collect();
            if !values.is_empty() {
                header.names[place].get_or_insert_with(|| SKIP.to_owned());
                wanted.push((place, values));
            } else if header.names[place].as_deref().is_none_or(|name| name == SKIP) {
                watched.push((place, header.quoted(place)));
            }
        }
        Ok(Self { wanted, watched })
    }

    pub(super) fn takes(&self, row: &Row) -> bool {
        self.wanted
            .iter()
            .all(|(place, values)| values.contains(&folded(value(row, *place))))
    }

    /// Adds the row's cells in the watched columns to `statuses`, which is keyed by header.
    pub(super) fn watch(&self, row: &Row, statuses: &mut BTreeMap<String, Status>) {
        for (place, header) in &self.watched {
            statuses
                .entry(header.clone())
                .or_default()
                .add(header, value(row, *place), row.line);
        }
    }
}

fn value(row: &Row, place: usize) -> &str {
    Some(row.cell(place))
        .filter(|cell| !cell.is_empty())
        .unwrap_or(EMPTY)
}

fn is_adverse(header: &str, value: &str) -> bool {
    let value = compared(value);
    if matches!(value.as_str(), "no" | "n" | "false" | "नाही" | "नहीं") {
        return words(header)
            .iter()
            .any(|word| REQUIREMENTS.contains(&word.as_str()));
    }
    ADVERSE.split(',').any(|word| {
        value
            .strip_prefix(word)
            .is_some_and(|rest| rest.is_empty() || rest.starts_with(' '))
            || value
                .strip_suffix(word)
                .is_some_and(|rest| rest.ends_with(' ') && !matches!(rest, "not " | "no "))
    })
}
