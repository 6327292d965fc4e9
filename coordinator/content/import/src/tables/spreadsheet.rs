//! Texts in files that people open with a spreadsheet. One that begins like a formula (`=HYPERLINK(…)`) would be computed
//! there, and could send what stands beside it away; so it gets an apostrophe before it, by which spreadsheets know text.
//!
//! Every CSV file for people is written by a [`Writer`]; whoever reads such a file takes the apostrophe off with [`read`].
//! Other texts and numbers are written as they are.

use std::{
    borrow::Cow,
    fmt::{Display, Write},
    io,
};

/// What spreadsheets take for the beginning of a formula, in its full-width form too: East Asian versions do.
const SIGNS: [char; 8] = ['=', '+', '-', '@', '＝', '＋', '－', '＠'];

/// What a spreadsheet reads text by.
const MARK: char = '\'';

/// Whether a spreadsheet would take a text for a formula. Signed numbers are none, nor are dashes that stand for "nothing".
pub fn is_formula(text: &str) -> bool {
    let text = text.trim_start_matches(is_skipped);
    let Some(rest) = text.strip_prefix(SIGNS) else {
        return false;
    };
    let is_signed = text.starts_with(['+', '-']);
    let is_dashes = text.chars().all(|letter| letter == '-' || letter.is_whitespace());
    !(is_dashes || is_signed && is_number(rest))
}

/// A text as it is written to such a file.
pub fn written(text: &str) -> Cow<'_, str> {
    if is_formula(text.trim_start_matches(MARK)) {
        Cow::Owned(format!("{MARK}{text}"))
    } else {
        Cow::Borrowed(text)
    }
}

/// The text that [`written`] was given.
pub fn read(cell: &str) -> &str {
    match cell.strip_prefix(MARK) {
        Some(text) if is_formula(text.trim_start_matches(MARK)) => text,
        _ => cell,
    }
}

/// Rows of cells as CSV, without a header line of its own.
pub fn rows<Row>(rows: impl IntoIterator<Item = Row>) -> Result<Vec<u8>, csv::Error>
where
    Row: IntoIterator<Item: AsRef<str>>,
{
    let mut csv = Writer::default();
    for row in rows {
        for cell in row {
            csv.cell(&cell.as_ref())?;
        }
        csv.end_row()?;
    }
    csv.finish()
}

/// Writes CSV without an allocation for each cell: a state's export has a billion of them.
pub struct Writer {
    csv: csv::Writer<Vec<u8>>,
    cell: String,
}

impl Default for Writer {
    fn default() -> Self {
        Self {
            csv: csv::Writer::from_writer(Vec::new()),
            cell: String::new(),
        }
    }
}

impl Writer {
    /// Appends a cell to the current row.
    pub fn cell(&mut self, cell: &dyn Display) -> csv::Result<()> {
        self.cell.clear();
        write!(self.cell, "{cell}").map_err(io::Error::other)?;
        self.csv.write_field(written(&self.cell).as_bytes())
    }

    /// Appends several cells to the current row.
    pub fn cells(&mut self, cells: &[&dyn Display]) -> csv::Result<()> {
        cells.iter().try_for_each(|cell| self.cell(cell))
    }

    /// Fails if the row is not as long as the first one.
    pub fn end_row(&mut self) -> csv::Result<()> {
        self.csv.write_record(None::<&[u8]>)
    }

    /// All rows.
    pub fn finish(self) -> csv::Result<Vec<u8>> {
        self.csv.into_inner().map_err(|error| error.into_error().into())
    }
}

/// What does not show at the beginning of a cell, and may be left out when it is read.
fn is_skipped(letter: char) -> bool {
    letter.is_whitespace()
        || letter.is_control()
        || matches!(letter, '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}')
}

/// Digits with at most one point, in groups or not: a mark, a telephone number.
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
        fn every_text_comes_back(text in "[ '=+@\\-\t＝a1.]{0,8}") {
            let cell = written(&text);
            prop_assert!(!is_formula(&cell));
            prop_assert_eq!(read(&cell), text.as_str());
        }
    }
}
