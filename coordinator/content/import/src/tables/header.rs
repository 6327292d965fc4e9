//! A table's header row with each cell resolved to a column name. It finds unknown and ambiguous columns, and words the
//! advice on how the user can resolve them.

use protocol::wording::first_few;

use super::{
    mapping::{self, ColumnMapping, SKIP, SKIP_UNKNOWN},
    table::{self, Row, Table},
};
use crate::{
    digits::digit,
    fault::{ImportErrors, Problem, excerpt},
};

/// A row with at least this many filled cells cannot be a title.
const CELLS_MIN: usize = 3;

/// The maximum length of a header that advice quotes. A longer one is identified by its position.
const QUOTED_CHARS_MAX: usize = 60;

const LISTED_MAX: usize = 40;

/// A header row, with the importer's canonical name for each of its cells.
#[derive(Clone)]
pub(crate) struct Header<'a> {
    pub(crate) row: &'a Row,
    pub(crate) mapping: &'a ColumnMapping,
    /// The name of each column: `None` if it is unknown or empty, and [`SKIP`] if it is not read.
    pub(crate) names: Vec<Option<String>>,
    /// The indices of the columns that are skipped because they contain nothing.
    empty: Vec<usize>,
}

impl<'a> Header<'a> {
    /// Resolves each cell with `name_of`. A name from the user's `mapping` is resolved in the same way, so
    /// `Answer text` and `Question (Urdu)` work there too.
    pub(crate) fn new(
        row: &'a Row,
        mapping: &'a ColumnMapping,
        name_of: impl Fn(&str) -> Option<String>,
    ) -> Self {
        let name = |(place, cell): (usize, &String)| match mapping.name_of(place, cell) {
            Some(SKIP) => Some(SKIP.to_owned()),
            Some(given) => name_of(given),
            None if cell.is_empty() => None,
            None => name_of(cell)
                .or_else(|| (mapping.has(SKIP_UNKNOWN) || mapping::is_remark(cell)).then(|| SKIP.to_owned())),
        };
        let names = row.cells.iter().enumerate().map(name).collect();
        Self {
            row,
            mapping,
            names,
            empty: Vec::new(),
        }
    }

    /// Skips each column that is empty in all `rows`, if it is unknown or another column has the same meaning.
    pub(crate) fn skip_empty(&mut self, rows: &[Row]) {
        // From right to left, so that the first of two empty columns with one meaning stays.
        for place in (0..self.names.len()).rev().filter(|_| !rows.is_empty()) {
            let is_needed = self.names[place].as_deref().is_some_and(|name| {
                name == SKIP || self.read().filter(|(_, other)| *other == name).count() == 1
            });
            let is_empty = |row: &Row| {
                row.cell(place).is_empty()
                    && row.pictures_on(place).next().is_none()
                    && row.faults.iter().all(|(own, _)| *own != place)
            };
            if !is_needed && self.is_named(place) && self.given(place).is_none() && rows.iter().all(is_empty)
            {
                self.names[place] = Some(SKIP.to_owned());
                self.empty.push(place);
            }
        }
    }

    /// Returns the name that the user's mapping gives to the column at index `place`.
    pub(crate) fn given(&self, place: usize) -> Option<&'a str> {
        self.mapping.name_of(place, self.row.cell(place))
    }

    pub(crate) fn read(&self) -> impl Iterator<Item = (usize, &str)> {
        let names = self.names.iter().enumerate();
        names.filter_map(|(place, name)| Some((place, name.as_deref().filter(|name| *name != SKIP)?)))
    }

    /// Returns the headers of the columns that are skipped although the user did not name them, except empty ones.
    pub(crate) fn skipped(&self) -> impl Iterator<Item = &String> {
        let is_skipped =
            |place: &usize| self.names[*place].as_deref() == Some(SKIP) && self.given(*place).is_none();
        (0..self.names.len())
            .filter(is_skipped)
            .filter(|place| !self.empty.contains(place))
            .map(|place| &self.row.cells[place])
    }

    /// Returns the indices of the unknown columns. Columns without a header, which spreadsheets leave at the end, do
    /// not count.
    pub(crate) fn unknown(&self) -> impl Iterator<Item = usize> {
        (0..self.names.len()).filter(move |place| self.names[*place].is_none() && self.is_named(*place))
    }

    /// Returns the number of columns up to the last one that has a header or a name from the mapping.
    pub(crate) fn named_width(&self) -> usize {
        let last = (0..self.names.len()).rfind(|place| self.is_named(*place));
        last.map_or(0, |place| place + 1)
    }

    fn is_named(&self, place: usize) -> bool {
        !self.row.cell(place).is_empty() || self.given(place).is_some()
    }

    /// Returns one error for all unknown columns, and one for each unknown name in the user's mapping. `known` lists
    /// the valid names.
    pub(crate) fn check(&self, known: &str) -> ImportErrors {
        let (mut errors, mut unknown) = (ImportErrors::default(), Vec::new());
        let mut add = |places: &[usize], fault: &str| {
            let problem = format!(
                "{} {fault}; {}. The names are {known}",
                self.listed(places),
                self.advice(places)
            );
            errors.add(self.row.line, "", &Problem::Message(problem));
        };
        for place in self.unknown() {
            match self.given(place) {
                Some(name) => add(&[place], &format!("cannot be read as `{}`", excerpt(name))),
                None => unknown.push(place),
            }
        }
        match unknown.len() {
            0 => {}
            1 => add(&unknown, "is not a column of this file"),
            _ => add(&unknown, "are not columns of this file"),
        }
        errors
    }

    fn listed(&self, places: &[usize]) -> String {
        first_few(
            places
                .iter()
                .map(|place| format!("`{}`", excerpt(self.row.cell(*place)))),
            LISTED_MAX,
        )
    }

    /// Returns advice on the unknown columns at the indices `places`, which must not be empty.
    fn advice(&self, places: &[usize]) -> String {
        let quoted = self.quoted(places[0]);
        if places.len() == 1 {
            return format!(
                "say what it is with --column \"{quoted}=NAME\", or leave it out with --column \"{quoted}=skip\""
            );
        }
        format!(
            "name those that you need, as in --column \"{quoted}=NAME\", and leave out all others with --column \"{SKIP_UNKNOWN}\""
        )
    }

    /// Adds an error for each column that the user's mapping names but the file lacks.
    pub(crate) fn check_mapping(&self, errors: &mut ImportErrors) {
        for header in self.mapping.unused(&self.row.cells) {
            let problem = format!(
                "--column names `{}`, and the file has no such column; copy its header",
                excerpt(&header)
            );
            errors.add(self.row.line, "", &Problem::Message(problem));
        }
    }

    /// Returns the error for two columns with the same meaning. Only the user knows which one counts.
    pub(crate) fn twice(&self, first: usize, second: usize) -> Problem {
        Problem::Message(format!(
            "the column stands twice, as `{}` and as `{}`; decide which one counts, and leave out the other with either --column \"{}=skip\" or --column \"{}=skip\"",
            excerpt(self.row.cell(first)),
            excerpt(self.row.cell(second)),
            self.quoted(first),
            self.quoted(second)
        ))
    }

    /// Returns the error for a row with too few known column names to be sure that it is a header. `needed` describes
    /// the required columns.
    pub(crate) fn unrecognised(&self, needed: &'static str) -> ImportErrors {
        let mut problem = Problem::NoHeader(needed);
        let unknown: Vec<usize> = self.unknown().collect();
        if may_be_one(self.row) && !unknown.is_empty() {
            let (listed, advice) = (self.listed(&unknown), self.advice(&unknown));
            problem = Problem::Message(format!("{problem}. Not known: {listed}; {advice}"));
        }
        ImportErrors::only(self.row.line, &problem)
    }

    /// Returns the column's name for `--column`: its header if that is unique and safe between a shell's double quotes,
    /// and otherwise its position.
    pub(crate) fn quoted(&self, place: usize) -> String {
        let cell = self.row.cell(place);
        let is_plain = (1..=QUOTED_CHARS_MAX).contains(&cell.chars().count())
            && !cell.contains(['"', '$', '`', '\\', '!', '#', '\n'])
            && !cell.starts_with('-');
        let is_same =
            |other: &&String| other.len() == cell.len() && mapping::folded(other) == mapping::folded(cell);
        if is_plain && self.row.cells.iter().filter(is_same).count() == 1 {
            cell.to_owned()
        } else {
            mapping::position(place)
        }
    }
}

pub(crate) fn missing(name: &str) -> Problem {
    Problem::Message(format!(
        "the column is missing; add it, or say which it is with --column \"HEADER={name}\""
    ))
}

pub(crate) fn filled(row: &Row) -> usize {
    row.cells.iter().filter(|cell| !cell.is_empty()).count()
}

/// Returns whether a row was split at the wrong separator. A whole header is then one cell, whose words might still
/// match a column name.
pub(crate) fn is_unsplit(row: &Row) -> bool {
    filled(row) == 1 && row.cells.iter().any(|cell| cell.contains([';', '\t', '|']))
}

/// Returns whether a row of unknown words could be a header, rather than the first question or candidate.
pub(crate) fn may_be_one(row: &Row) -> bool {
    let is_sentence = |cell: &String| cell.ends_with(['?', '؟']) || cell.chars().count() > QUOTED_CHARS_MAX;
    filled(row) > 1
        && !row.cell(0).starts_with(|letter| digit(letter).is_some())
        && !row.cells.iter().any(is_sentence)
}

/// Rereads a table whose header was not recognised, starting at its first wide row. This also detects its separator.
pub(crate) fn from_first_wide_row(
    table: Table,
    bytes: &[u8],
    rows_max: usize,
) -> Result<Table, ImportErrors> {
    if is_wide(table.first()?.0) {
        return Ok(table);
    }
    drop(table);
    table::read(bytes, rows_max, &is_wide)
}

/// Returns whether a row has too many filled cells to be a title.
pub(crate) fn is_wide(row: &Row) -> bool {
    filled(row) >= CELLS_MIN
}
