//! The row that names the columns of a table, once each cell has been looked up: which columns are unknown or
//! ambiguous, and how a person settles that.

use protocol::wording::first_few;

use super::{
    mapping::{self, ColumnMapping, SKIP, SKIP_UNKNOWN},
    table::{self, Row, Table},
};
use crate::{
    digits::digit,
    fault::{ImportErrors, Problem, excerpt},
};

/// A row with fewer cells may be a title.
const CELLS_MIN: usize = 3;

/// A longer header is named by its position in advice.
const QUOTED_CHARS_MAX: usize = 60;

/// Unknown headers that one sentence lists.
const LISTED_MAX: usize = 40;

/// A row with the importer's name for each of its cells.
pub(crate) struct Header<'a> {
    pub(crate) row: &'a Row,
    pub(crate) mapping: &'a ColumnMapping,
    /// `None` where it is unknown or empty, and [`SKIP`] where it is not read.
    pub(crate) names: Vec<Option<String>>,
}

impl<'a> Header<'a> {
    /// What the person calls a column is looked up like a header, so `Answer text` and `Question (Urdu)` work there too.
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
        Self { row, mapping, names }
    }

    /// What the person called the column.
    pub(crate) fn given(&self, place: usize) -> Option<&'a str> {
        self.mapping.name_of(place, self.row.cell(place))
    }

    /// The places and names of the columns that are read.
    pub(crate) fn read(&self) -> impl Iterator<Item = (usize, &str)> {
        let names = self.names.iter().enumerate();
        names.filter_map(|(place, name)| Some((place, name.as_deref().filter(|name| *name != SKIP)?)))
    }

    /// The headers of the columns that are skipped although nobody asked for it.
    pub(crate) fn skipped(&self) -> impl Iterator<Item = &String> {
        let is_skipped =
            |place: &usize| self.names[*place].as_deref() == Some(SKIP) && self.given(*place).is_none();
        (0..self.names.len())
            .filter(is_skipped)
            .map(|place| &self.row.cells[place])
    }

    /// Spreadsheets leave columns without a header at the end; those are not unknown.
    pub(crate) fn unknown(&self) -> impl Iterator<Item = usize> {
        (0..self.names.len()).filter(move |place| self.names[*place].is_none() && self.is_named(*place))
    }

    /// How many columns there are up to the last that has a header or was given a name.
    pub(crate) fn named_width(&self) -> usize {
        let last = (0..self.names.len()).rfind(|place| self.is_named(*place));
        last.map_or(0, |place| place + 1)
    }

    fn is_named(&self, place: usize) -> bool {
        !self.row.cell(place).is_empty() || self.given(place).is_some()
    }

    /// One error for all unknown columns, and one for each unknown name that the person gave. `known` lists the importer's names.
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

    /// What to do about these unknown columns, of which there is at least one.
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

    /// Adds what the person said about columns that the file does not have.
    pub(crate) fn check_mapping(&self, errors: &mut ImportErrors) {
        for header in self.mapping.unused(&self.row.cells) {
            let problem = format!(
                "--column names `{}`, and the file has no such column; copy its header",
                excerpt(&header)
            );
            errors.add(self.row.line, "", &Problem::Message(problem));
        }
    }

    /// Two columns have one meaning, and only the person knows which counts.
    pub(crate) fn twice(&self, first: usize, second: usize) -> Problem {
        Problem::Message(format!(
            "the column stands twice, as `{}` and as `{}`; decide which one counts, and leave out the other with either --column \"{}=skip\" or --column \"{}=skip\"",
            excerpt(self.row.cell(first)),
            excerpt(self.row.cell(second)),
            self.quoted(first),
            self.quoted(second)
        ))
    }

    /// Too little of the row is understood to be sure that it names columns.
    pub(crate) fn unrecognised(&self, needed: &'static str) -> ImportErrors {
        let mut problem = Problem::NoHeader(needed);
        let unknown: Vec<usize> = self.unknown().collect();
        if may_be_one(self.row) && !unknown.is_empty() {
            let (listed, advice) = (self.listed(&unknown), self.advice(&unknown));
            problem = Problem::Message(format!("{problem}. Not known: {listed}; {advice}"));
        }
        ImportErrors::only(self.row.line, &problem)
    }

    /// The column as `--column` takes it: by its header if that is unique, and safe between a shell's double quotes.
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

/// A required column is not there.
pub(crate) fn missing(name: &str) -> Problem {
    Problem::Message(format!(
        "the column is missing; add it, or say which it is with --column \"HEADER={name}\""
    ))
}

/// How many cells of a row have a text.
pub(crate) fn filled(row: &Row) -> usize {
    row.cells.iter().filter(|cell| !cell.is_empty()).count()
}

/// Whether a row was split at the wrong separator. A whole header is then one cell, whose words may still fit a name.
pub(crate) fn is_unsplit(row: &Row) -> bool {
    filled(row) == 1 && row.cells.iter().any(|cell| cell.contains([';', '\t', '|']))
}

/// Whether a row of unknown words could be a header, rather than the first question or candidate.
pub(crate) fn may_be_one(row: &Row) -> bool {
    let is_sentence = |cell: &String| cell.ends_with(['?', '؟']) || cell.chars().count() > QUOTED_CHARS_MAX;
    filled(row) > 1
        && !row.cell(0).starts_with(|letter| digit(letter).is_some())
        && !row.cells.iter().any(is_sentence)
}

/// Lets a table whose header was not recognised begin with its first wide row. That finds its separator too.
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

/// Whether a row has too many cells to be a title.
pub(crate) fn is_wide(row: &Row) -> bool {
    filled(row) >= CELLS_MIN
}
