//! Writes CSV that is safe to open in a spreadsheet. A text that begins like a formula (`=HYPERLINK(…)`) would be
//! evaluated there, and could leak neighbouring cells. Such a text gets a leading apostrophe, which marks it as text.
//!
//! Every CSV file meant for people is written by a [`Writer`]. Code that reads such a file removes the apostrophe with
//! [`read`]. Other texts and numbers are written unchanged.

use std::{
    borrow::Cow,
    fmt::{Display, Write},
    io,
};

/// The characters that begin a formula, including the full-width forms that East Asian spreadsheet versions accept.
const SIGNS: [char; 8] = ['=', '+', '-', '@', '＝', '＋', '－', '＠'];

/// The prefix that makes a spreadsheet treat a cell as text.
const MARK: char = '\'';

/// Returns whether a spreadsheet would take `text` for a formula. Signed numbers do not count, nor do dashes that mean
/// "nothing".
pub fn is_formula(text: &str) -> bool {
    let text = text.trim_start_matches(is_skipped);
    let Some(rest) = text.strip_prefix(SIGNS) else {
        return false;
    };
    let is_signed = text.starts_with(['+', '-']);
    let is_dashes = text.chars().all(|letter| letter == '-' || letter.is_whitespace());
    !(is_dashes || is_signed && is_number(rest))
}

/// Escapes `text` for a spreadsheet, by prefixing an apostrophe if it looks like a formula.
pub fn written(text: &str) -> Cow<'_, str> {
    if is_formula(text.trim_start_matches(MARK)) {
        Cow::Owned(format!("{MARK}{text}"))
    } else {
        Cow::Borrowed(text)
    }
}

/// Reverses [`written`].
pub fn read(cell: &str) -> &str {
    match cell.strip_prefix(MARK) {
        Some(text) if is_formula(text.trim_start_matches(MARK)) => text,
        _ => cell,
    }
}

/// Serialises rows of cells as CSV. It adds no header line of its own.
pub fn rows<Row>(rows: impl IntoIterator<Item = Row>) -> Result<Vec<u8>, csv::Error>
where
    Row: IntoIterator<Item: AsRef<str>>,
{
    let mut csv = Writer::default();
    for row in rows {
        for cell in row {
            csv.text(cell.as_ref());
        }
        csv.end_row()?;
    }
    csv.finish()
}

/// Writes CSV without an allocation for each cell, because a state's export has a billion cells.
#[derive(Default)]
pub struct Writer {
    /// The output so far. Each cell is followed by a comma, and [`Self::end_row`] replaces the last one.
    csv: Vec<u8>,
    row_start: usize,
    cells_in_row: usize,
    cells_in_first_row: Option<usize>,
    formatted: String,
}

/// A cell that is escaped in advance, for a value that many rows share.
pub struct EscapedCell(Vec<u8>);

impl EscapedCell {
    /// Escapes `text` as [`Writer::text`] does.
    pub fn new(text: &str) -> Self {
        let mut csv = Vec::new();
        push_cell(&mut csv, text);
        Self(csv)
    }
}

impl Writer {
    /// Creates a writer with a buffer preallocated to `bytes`.
    pub fn with_capacity(bytes: usize) -> Self {
        Self {
            csv: Vec::with_capacity(bytes),
            ..Self::default()
        }
    }

    /// Appends a cell to the current row.
    pub fn cell(&mut self, cell: &dyn Display) -> csv::Result<()> {
        self.formatted.clear();
        write!(self.formatted, "{cell}").map_err(io::Error::other)?;
        push_cell(&mut self.csv, &self.formatted);
        self.cells_in_row += 1;
        Ok(())
    }

    /// Appends several cells to the current row.
    pub fn cells(&mut self, cells: &[&dyn Display]) -> csv::Result<()> {
        cells.iter().try_for_each(|cell| self.cell(cell))
    }

    /// Appends a text, in quotes where CSV needs them.
    pub fn text(&mut self, text: &str) -> &mut Self {
        push_cell(&mut self.csv, text);
        self.cells_in_row += 1;
        self
    }

    /// Appends a cell that is already escaped.
    #[inline]
    pub fn escaped(&mut self, cell: &EscapedCell) -> &mut Self {
        self.csv.extend_from_slice(&cell.0);
        self.cells_in_row += 1;
        self
    }

    /// Appends a whole number, which never needs escaping.
    #[inline]
    pub fn number(&mut self, number: impl itoa::Integer) -> &mut Self {
        self.csv
            .extend_from_slice(itoa::Buffer::new().format(number).as_bytes());
        self.empty()
    }

    /// Appends an empty cell.
    #[inline]
    pub fn empty(&mut self) -> &mut Self {
        self.csv.push(b',');
        self.cells_in_row += 1;
        self
    }

    /// Ends the current row. Fails if it has a different number of cells than the first row.
    #[inline]
    pub fn end_row(&mut self) -> csv::Result<()> {
        let cells = std::mem::take(&mut self.cells_in_row);
        let expected = *self.cells_in_first_row.get_or_insert(cells);
        if cells != expected {
            return unequal_lengths([expected, cells]);
        }
        if cells > 0 {
            self.csv.pop();
        }
        // Readers skip an empty line, so write an explicit empty cell.
        if self.csv.len() == self.row_start {
            self.csv.extend_from_slice(b"\"\"");
        }
        self.csv.push(b'\n');
        self.row_start = self.csv.len();
        Ok(())
    }

    /// Returns the CSV of all rows.
    pub fn finish(mut self) -> csv::Result<Vec<u8>> {
        if self.cells_in_row > 0 {
            self.csv.pop();
        }
        Ok(self.csv)
    }
}

/// Fails with [`csv::ErrorKind::UnequalLengths`], which only that crate can construct.
fn unequal_lengths(lengths: [usize; 2]) -> csv::Result<()> {
    let mut csv = csv::Writer::from_writer(io::sink());
    lengths
        .into_iter()
        .try_for_each(|cells| csv.write_record(std::iter::repeat_n("", cells)))
}

/// Appends a cell and its comma, byte for byte as the crate `csv` would.
fn push_cell(csv: &mut Vec<u8>, text: &str) {
    let text = written(text);
    if text
        .bytes()
        .any(|byte| matches!(byte, b',' | b'"' | b'\r' | b'\n'))
    {
        csv.push(b'"');
        for byte in text.bytes() {
            if byte == b'"' {
                csv.push(byte);
            }
            csv.push(byte);
        }
        csv.push(b'"');
    } else {
        csv.extend_from_slice(text.as_bytes());
    }
    csv.push(b',');
}

/// Returns whether `letter` is invisible at the beginning of a cell, so that a spreadsheet may skip it.
fn is_skipped(letter: char) -> bool {
    letter.is_whitespace()
        || letter.is_control()
        || matches!(letter, '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}')
}

/// Returns whether `text` has only digits, spaces and at most one decimal point, like a mark or a telephone number.
fn is_number(text: &str) -> bool {
    let is_digit = |letter: char| letter.is_ascii_digit();
    text.contains(is_digit)
        && text.matches('.').count() <= 1
        && text
            .chars()
            .all(|letter| is_digit(letter) || letter == '.' || letter == ' ')
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_text_that_begins_like_a_formula_is_told_from_numbers_and_dashes() {
        for text in [
            "=HYPERLINK(\"https://example.org\")",
            "=1+1",
            "+1+1",
            "-2+3",
            "-A1",
            "@SUM(A1)",
            "+91-98765-43210",
            "  =1",
            "\t=1",
            "\r\n=1",
            "\u{feff}=1",
            "\u{a0}=1",
            "＝1+1",
            "＠SUM(A1)",
            "－1+1",
            "-1.2.3",
        ] {
            assert!(is_formula(text), "{text}");
            assert_eq!(written(text), format!("'{text}"));
        }
        for text in [
            "",
            "-1.25",
            "+91 98765 43210",
            "+919876543210",
            "-",
            "--",
            "Asha = Meera",
            "मीरा",
            "'quoted'",
            "O'Brien",
            "a\t=1",
            "{\"text\":\"=1\"}",
        ] {
            assert!(!is_formula(text), "{text}");
            assert_eq!(written(text), text);
            assert_eq!(read(text), text);
        }
    }

    #[test]
    fn rows_without_formulas_are_plain_csv() {
        let table = [vec!["1", "-1.25", "a,\"b\"\nc", ""], vec!["", "x", "-", "'y'"]];
        let mut plain = csv::Writer::from_writer(Vec::new());
        for row in &table {
            plain.write_record(row).unwrap();
        }
        assert_eq!(rows(&table).unwrap(), plain.into_inner().unwrap());
        assert_eq!(rows([["=1"]]).unwrap(), b"'=1\n");
    }

    proptest! {
        #[test]
        fn any_table_is_written_or_refused_as_the_csv_crate_does(
            table in prop::collection::vec(prop::collection::vec("[ ,\"\r\n='aक]{0,3}", 0..3), 0..4)
        ) {
            let mut plain = csv::Writer::from_writer(Vec::new());
            let is_even = table
                .iter()
                .all(|row| plain.write_record(row.iter().map(|cell| written(cell).into_owned())).is_ok());
            prop_assert_eq!(rows(&table).ok(), is_even.then(|| plain.into_inner().unwrap()));
        }

        #[test]
        fn numbers_and_escaped_cells_are_written_like_their_texts(number in any::<i64>(), text in "[,\"=a]{0,3}") {
            let mut writer = Writer::default();
            writer.number(number).escaped(&EscapedCell::new(&text)).empty().end_row().unwrap();
            prop_assert_eq!(writer.finish().unwrap(), rows([[number.to_string(), text, String::new()]]).unwrap());
        }

        #[test]
        fn every_text_comes_back(text in "[ '=+@\\-\t＝a1.]{0,8}") {
            let cell = written(&text);
            prop_assert!(!is_formula(&cell));
            prop_assert_eq!(read(&cell), text.as_str());
        }
    }
}
