//! Reads a delimited text file as rows, handling its encoding, its separator and its line ends.

use std::{borrow::Cow, collections::BTreeMap};

use csv::{ByteRecord, ReaderBuilder};
use qti::number::DecimalSign;

use super::{IMPORT_BYTES_MAX, IsHeader, ROW_CELLS_MAX, Row, TITLE_ROWS_MAX, Table, bounded_text, width};
use crate::{
    fault::{ImportErrors, Problem},
    text::spaces,
};

/// The most common separator comes first.
const SEPARATORS: [u8; 4] = [b',', b';', b'\t', b'|'];

/// The number of bytes at the start of a file that are searched for the header.
const HEAD_BYTES: usize = 64 * 1024;

/// Returns whether `head` is the beginning of a table with a header that satisfies `is_header`.
pub(crate) fn has_columns(head: &[u8], is_header: IsHeader<'_>) -> bool {
    let text = decoded(head, IMPORT_BYTES_MAX).unwrap_or_default();
    let (_, text, _) = separator_line(&text);
    separator(text, is_header).is_some()
}

/// Returns the first separator with which a header row is found.
fn separator(text: &[u8], is_header: IsHeader<'_>) -> Option<u8> {
    let text = &text[..text.len().min(HEAD_BYTES)];
    SEPARATORS.into_iter().find(|separator| {
        let first = Rows::new(text, *separator, 0).take(TITLE_ROWS_MAX);
        first.filter_map(Result::ok).any(|row| is_header(&row))
    })
}

pub(crate) fn read(bytes: &[u8], rows_max: usize, is_header: IsHeader<'_>) -> Result<Table, ImportErrors> {
    let text = decoded(bytes, IMPORT_BYTES_MAX).map_err(|problem| ImportErrors::only(1, &problem))?;
    let rows = rows(&text, is_header)?;
    let mut table = Table {
        decimal_sign: match rows.separator {
            b',' => Some(DecimalSign::Point),
            b';' => Some(DecimalSign::Comma),
            _ => None,
        },
        may_have_lost_signs: bytes.is_ascii() || !bytes.contains(&0) && str::from_utf8(bytes).is_err(),
        ..Table::default()
    };
    for row in rows {
        match row {
            Ok(row) => table.keep(Some(row)),
            Err((line, problem)) => table.errors.add(line, "", &problem),
        }
        table.check_length(rows_max + TITLE_ROWS_MAX, rows_max)?;
    }
    table.begin_with(is_header);
    table.check_length(rows_max, rows_max)?;
    table.not_empty()
}

/// Returns the rows of a [`decoded`] file. Fails if a row is far too wide to be parsed.
pub(super) fn rows<'a>(text: &'a [u8], is_header: IsHeader<'_>) -> Result<Rows<'a>, ImportErrors> {
    let (named, text, lines_before) = separator_line(text);
    let separator = named.or_else(|| separator(text, is_header)).unwrap_or(b',');
    width::check(text, separator).map_err(|wide| {
        let (held, max) = (wide.cells, ROW_CELLS_MAX);
        ImportErrors::only(wide.line + lines_before, &Problem::RowTooWide { held, max })
    })?;
    Ok(Rows::new(text, separator, lines_before))
}

/// Decodes a file of at most `max` bytes. The result is UTF-8.
pub(crate) fn decoded(bytes: &[u8], max: usize) -> Result<Cow<'_, [u8]>, Problem> {
    if bytes.len() > max {
        let bytes = bytes.len();
        return Err(Problem::FileTooLarge { bytes, max });
    }
    Ok(match qti::text::decode(bytes) {
        Cow::Borrowed(text) => text.as_bytes().into(),
        Cow::Owned(text) => text.into_bytes().into(),
    })
}

/// Parses an optional first line such as `sep=;`. Returns its separator, the text after it, and the number of lines
/// consumed.
fn separator_line(text: &[u8]) -> (Option<u8>, &[u8], u64) {
    let end = text.iter().position(|byte| *byte == b'\n').unwrap_or(text.len());
    match text[..end].split_last() {
        Some((separator, start)) if start.eq_ignore_ascii_case(b"sep=") && SEPARATORS.contains(separator) => {
            (Some(*separator), text.get(end + 1..).unwrap_or_default(), 1)
        }
        _ => (None, text, 0),
    }
}

/// An iterator over the rows of a text, including blank ones. An unreadable row is an error with its line.
pub(super) struct Rows<'a> {
    text: &'a [u8],
    reader: csv::Reader<&'a [u8]>,
    separator: u8,
    record: ByteRecord,
    lines_before: u64,
    is_over: bool,
}

impl<'a> Rows<'a> {
    fn new(text: &'a [u8], separator: u8, lines_before: u64) -> Self {
        let reader = ReaderBuilder::new()
            .has_headers(false)
            .flexible(true)
            .delimiter(separator)
            .from_reader(text);
        Self {
            text,
            reader,
            separator,
            record: ByteRecord::new(),
            lines_before,
            is_over: false,
        }
    }
}

impl Iterator for Rows<'_> {
    type Item = Result<Row, (u64, Problem)>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.is_over {
            return None;
        }
        let before = self.reader.position().clone();
        let line = before.line() + self.lines_before;
        match self.reader.read_byte_record(&mut self.record) {
            Ok(true) => {
                let line = line + blank_lines(self.text, before.byte());
                let written = self
                    .text
                    .get(before.byte() as usize..self.reader.position().byte() as usize);
                let written = written.unwrap_or_default().trim_ascii();
                let Some(quoting) = quoting_cells(written, self.separator) else {
                    let last = line + written.split(|byte| *byte == b'\n').skip(1).count() as u64;
                    return Some(Err((line, Problem::OpenQuote(line, last))));
                };
                if !quoting.is_empty() {
                    let cells = self.record.iter().enumerate();
                    self.record = cells
                        .map(|(place, cell)| *quoting.get(&place).unwrap_or(&cell))
                        .collect();
                }
                Some(row(&self.record, line))
            }
            Ok(false) => None,
            Err(error) => {
                // Reading from memory has no transient failures, so the rest of the file cannot be trusted.
                self.is_over = true;
                Some(Err((line, Problem::Csv(error.to_string()))))
            }
        }
    }
}

/// Returns, by their index, the cells that only begin with a quotation, such as `"Hamlet" is by`. The CSV reader drops their
/// marks. `None` if a quoted cell spans a line break and is not properly closed, so that it has swallowed the rows below.
fn quoting_cells(row: &[u8], separator: u8) -> Option<BTreeMap<usize, &[u8]>> {
    let (mut bytes, mut quoting) = (row.iter().copied().peekable(), BTreeMap::new());
    for place in 0.. {
        let (start, mut goes_on) = (row.len() - bytes.len(), false);
        if bytes.next_if_eq(&b'"').is_some() {
            let mut has_lines = false;
            loop {
                match bytes.next() {
                    None => return (!has_lines).then_some(quoting),
                    Some(b'"') if bytes.next_if_eq(&b'"').is_none() => break,
                    Some(byte) => has_lines |= byte == b'\n',
                }
            }
            while bytes.next_if_eq(&b' ').is_some() {}
            goes_on = bytes.peek().is_some_and(|next| *next != separator);
            if has_lines && goes_on {
                return None;
            }
        }
        let is_last = !bytes.any(|byte| byte == separator);
        if goes_on {
            quoting.insert(
                place,
                &row[start..row.len() - bytes.len() - usize::from(!is_last)],
            );
        }
        if is_last {
            break;
        }
    }
    Some(quoting)
}

/// Counts the line breaks at offset `from`. The CSV reader's position is before the line ends and blank lines that it
/// skips.
fn blank_lines(text: &[u8], from: u64) -> u64 {
    let rest = usize::try_from(from).ok().and_then(|from| text.get(from..));
    rest.unwrap_or_default()
        .iter()
        .take_while(|byte| **byte == b'\n')
        .count() as u64
}

fn row(record: &ByteRecord, line: u64) -> Result<Row, (u64, Problem)> {
    if record.len() > ROW_CELLS_MAX {
        let (held, max) = (record.len(), ROW_CELLS_MAX);
        return Err((line, Problem::RowTooWide { held, max }));
    }
    let mut row = Row {
        line,
        cells: Vec::with_capacity(record.len()),
        ..Row::default()
    };
    for (place, bytes) in record.iter().enumerate() {
        let written = String::from_utf8_lossy(bytes);
        row.indents
            .extend(spaces::indent(&written).map(|width| (place, width)));
        let cell = bounded_text(&written).unwrap_or_else(|problem| {
            row.faults.push((place, problem));
            String::new()
        });
        row.cells.push(cell);
    }
    Ok(row)
}
