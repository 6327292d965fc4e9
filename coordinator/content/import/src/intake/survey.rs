//! The columns of a table as the importer understands them, with samples, so that the console can ask about the others.

use qti::archive::{Archive, ArchiveLimits};

use super::format::{Format, Recognised, recognise};
use crate::{
    csv,
    fault::excerpt,
    mapping::{ColumnMapping, SKIP},
    question_table::columns::{Columns, classifier::Classifier},
    roster,
    tables::{
        header::{self, Header},
        kind::Kind,
        table::Row,
    },
};

/// Values that are shown of a column.
const SAMPLES_MAX: usize = 3;

/// One column of a table.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Column {
    /// Its place from 1, as in `#3=stem`.
    pub position: usize,
    /// What the file calls it.
    pub header: String,
    /// What it is read as; `None` where it is unknown, or another column has the same meaning.
    pub name: Option<String>,
    /// The beginnings of its first values.
    pub samples: Vec<String>,
}

/// The columns of a table of questions, which may be packed with its pictures. `None` for other files.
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
        let is_header = Columns::are_meant_by(first, mapping)
            || (header::may_be_one(first) && !Columns::are_six_in(first));
        is_header.then(|| paper_columns(&Columns::header(first, mapping), rows))
    });
    all.min_by_key(|columns| columns.iter().all(|column| column.name.is_some()))
}

/// The columns of a roster. `None` for a file that is no table, or has no header.
pub fn roster(bytes: &[u8], mapping: &ColumnMapping) -> Option<Vec<Column>> {
    let source = roster::Source::new(bytes).ok()?;
    let (table, _) = source.head(None, mapping).ok()?;
    let (first, rows) = table.first().ok()?;
    let header = roster::headers::of_row(first, mapping);
    (header.read().count() > 0 || header::may_be_one(first)).then(|| columns(&header, rows))
}

/// The columns of an exam's list of applicants; of a workbook, those of the first sheet that has one in doubt.
pub fn applications(bytes: &[u8], mapping: &ColumnMapping) -> Option<Vec<Column>> {
    of_sheets(bytes, mapping, &roster::applications::KIND)
}

/// The same of a table of venues and halls.
pub fn venues(bytes: &[u8], mapping: &ColumnMapping) -> Option<Vec<Column>> {
    of_sheets(bytes, mapping, &roster::venues::KIND)
}

fn of_sheets(bytes: &[u8], mapping: &ColumnMapping, kind: &Kind) -> Option<Vec<Column>> {
    let source = roster::Source::new(bytes).ok()?;
    let sheets = kind.open(&source, mapping).ok()?;
    let all = sheets.tables.iter().filter_map(|table| {
        let (first, rows) = table.first().ok()?;
        let header = kind.header(first, mapping);
        let is_header = header.read().count() > 0 || header::may_be_one(first);
        is_header.then(|| columns_with(&header, rows, kind.repeatable))
    });
    all.min_by_key(|columns| columns.iter().all(|column| column.name.is_some()))
}

/// Columns that classify questions are all shown as tags.
fn paper_columns(header: &Header<'_>, rows: &[Row]) -> Vec<Column> {
    let mut all = columns(header, rows);
    for column in &mut all {
        if Classifier::of(header.given(column.position - 1).unwrap_or(&column.header)).is_some() {
            column.name = Some("tags".to_owned());
        }
    }
    all
}

fn columns(header: &Header<'_>, rows: &[Row]) -> Vec<Column> {
    columns_with(header, rows, &[roster::headers::ELECTIVES])
}

fn columns_with(header: &Header<'_>, rows: &[Row], repeatable: &[&str]) -> Vec<Column> {
    let is_unique = |name: &String| {
        repeatable.contains(&name.as_str()) || header.read().filter(|(_, other)| other == name).count() < 2
    };
    let column = |place: usize| {
        let cell = header.row.cell(place);
        // A column without a header is skipped between the others, and refuses its rows beyond the last.
        let name = header
            .names
            .get(place)
            .and_then(|name| name.clone().or(cell.is_empty().then(|| SKIP.to_owned())));
        let values = rows
            .iter()
            .map(|row| row.cell(place))
            .filter(|value| !value.is_empty());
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
