//! Reports how the importer interprets each column of a table, with sample values, so that the console can ask about
//! the unknown columns.

use qti::archive::{Archive, ArchiveLimits};

use super::format::{Format, Recognised, recognise};
use crate::{
    csv,
    fault::excerpt,
    lists,
    mapping::{ColumnMapping, SKIP},
    question_table::{
        columns::{Columns, classifier::Classifier, explanation_language},
        idle_columns,
    },
    tables::{
        header::{self, Header},
        kind::Kind,
        table::Row,
    },
};

const SAMPLES_MAX: usize = 3;
/// The sample of a cell that has a picture and no text.
const PICTURE: &str = "(a picture)";
/// A column with a greater number is unlikely to be the marks of single questions.
const LIKELY_MARKS_MAX: f64 = 20.0;

/// One column of a table.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Column {
    /// The column's position from 1, as in the mapping `#3=stem`.
    pub position: usize,
    /// The column's header in the file.
    pub header: String,
    /// The importer's name for the column, such as `stem`. `None` if the column is unknown, or if another column maps
    /// to the same name.
    pub name: Option<String>,
    /// Excerpts of the column's first non-empty values.
    pub samples: Vec<String>,
}

/// Returns the position of each unknown column of a paper that may be its marks: the paper has no column of marks, and
/// the samples are small numbers.
pub fn possible_marks(columns: &[Column]) -> Vec<usize> {
    let has_marks = columns.iter().any(|one| one.name.as_deref() == Some("marks"));
    let is_amount = |sample: &String| {
        let number = crate::digits::plain(sample).parse::<f64>();
        number.is_ok_and(|number| number > 0.0 && number <= LIKELY_MARKS_MAX)
    };
    let unknown = columns.iter().filter(|one| one.name.is_none() && !has_marks);
    unknown
        .filter(|one| !one.samples.is_empty() && one.samples.iter().all(is_amount))
        .map(|one| one.position)
        .collect()
}

/// Returns the columns of a table of questions, which may be in an archive with its pictures. `None` for other files.
pub fn paper(format: Format, bytes: &[u8], mapping: &ColumnMapping) -> Option<Vec<Column>> {
    if format != Format::Package {
        return paper_table(format, bytes, mapping);
    }
    let archive = Archive::open(bytes, ArchiveLimits::default()).ok()?;
    let mut found = archive
        .files()
        .filter_map(|(path, content)| match recognise(path, content) {
            Recognised::Questions(format) => Some((format, content)),
            Recognised::Other(_) | Recognised::Unknown(_) => None,
        });
    let (format, content) = found.next().filter(|_| found.next().is_none())?;
    paper_table(format, content, mapping)
}

fn paper_table(format: Format, bytes: &[u8], mapping: &ColumnMapping) -> Option<Vec<Column>> {
    if !matches!(format, Format::Csv | Format::Xlsx) {
        return None;
    }
    let (tables, _) = csv::tables_of(bytes, mapping, crate::drafts::DRAFTS_MAX).ok()?;
    let all = tables.iter().filter_map(|table| {
        let (first, rows) = table.first().ok()?;
        let is_header = Columns::is_intended_header(first, mapping)
            || (header::may_be_one(first) && !Columns::is_headerless_question(first));
        is_header.then(|| paper_columns(&idle_columns::header(first, rows, mapping), rows))
    });
    all.min_by_key(|columns| columns.iter().all(|column| column.name.is_some()))
}

/// Returns the columns of an exam's list of applicants. For a workbook, prefers the first sheet that has an unresolved
/// column.
pub fn applications(bytes: &[u8], mapping: &ColumnMapping) -> Option<Vec<Column>> {
    of_sheets(bytes, mapping, &lists::applications::KIND)
}

/// Like [`applications`], but for a table of venues and halls.
pub fn venues(bytes: &[u8], mapping: &ColumnMapping) -> Option<Vec<Column>> {
    of_sheets(bytes, mapping, &lists::venues::KIND)
}

fn of_sheets(bytes: &[u8], mapping: &ColumnMapping, kind: &Kind) -> Option<Vec<Column>> {
    let source = lists::Source::new(bytes).ok()?;
    let sheets = kind.open(&source, mapping).ok()?;
    let all = sheets.tables.iter().filter_map(|table| {
        let (first, rows) = table.first().ok()?;
        let header = kind.header(first, mapping);
        let is_header = header.read().count() > 0 || header::may_be_one(first);
        is_header.then(|| columns(&header, rows, kind.repeatable))
    });
    all.min_by_key(|columns| columns.iter().all(|column| column.name.is_some()))
}

/// Like [`columns`], but gives the name `tags` to every column that classifies questions, such as by topic or
/// difficulty, and the name `explanation` to every column of explanations.
fn paper_columns(header: &Header<'_>, rows: &[Row]) -> Vec<Column> {
    let mut all = columns(header, rows, &[]);
    for column in &mut all {
        let name = header.given(column.position - 1).unwrap_or(&column.header);
        if Classifier::of(name).is_some() {
            column.name = Some("tags".to_owned());
        } else if explanation_language(name).is_some() {
            column.name = Some("explanation".to_owned());
        }
    }
    all
}

fn columns(header: &Header<'_>, rows: &[Row], repeatable: &[&str]) -> Vec<Column> {
    let is_unique = |name: &String| {
        repeatable.contains(&name.as_str()) || header.read().filter(|(_, other)| other == name).count() < 2
    };
    let column = |place: usize| {
        let cell = header.row.cell(place);
        // A column without a header is skipped if it is between named columns. After the last named column, its values
        // cause their rows to be refused.
        let name = header
            .names
            .get(place)
            .and_then(|name| name.clone().or(cell.is_empty().then(|| SKIP.to_owned())));
        let values = rows.iter().filter_map(|row| match row.cell(place) {
            "" => row.pictures_on(place).next().map(|_| PICTURE),
            text => Some(text),
        });
        Column {
            position: place + 1,
            header: cell.to_owned(),
            name: name.filter(is_unique),
            samples: values.take(SAMPLES_MAX).map(excerpt).collect(),
        }
    };
    let width = rows
        .iter()
        .map(|row| row.cells.len())
        .fold(header.names.len(), usize::max);
    (0..width)
        .map(column)
        .filter(|one| !(one.header.is_empty() && one.samples.is_empty()))
        .collect()
}

#[cfg(test)]
mod tests;
