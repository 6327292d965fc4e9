//! Reads the cells of one row of a correction by column name. Printed tables use a dash for "no change", so a dash is
//! read as an empty cell.

use papers::Cancellation;
use qti::{marks::Marks, number::DecimalSign};

use crate::{
    fault::Problem,
    tables::{kind::Layout, table::Row},
    text::numbers::{self, FileSign},
};

/// The name of a column, and the fault in it.
pub(super) type Fault = (&'static str, Problem);

pub(super) struct Cells<'a> {
    row: &'a Row,
    columns: &'a Layout,
    sign: FileSign,
}

fn is_dash(cell: &str) -> bool {
    let is_stroke = |sign| matches!(sign, '-' | '\u{2010}'..='\u{2015}' | '−' | ' ');
    !cell.is_empty() && cell.chars().all(is_stroke)
}

impl<'a> Cells<'a> {
    pub(super) fn new(row: &'a Row, columns: &'a Layout, sign: FileSign) -> Self {
        Self { row, columns, sign }
    }

    pub(super) fn line(&self) -> u64 {
        self.row.line
    }

    /// Returns the column's index, unless the file lacks the column or the cell is a dash.
    fn place(&self, column: &str) -> Option<usize> {
        self.columns.place_of(column).filter(|_| !self.has_dash(column))
    }

    pub(super) fn has_dash(&self, column: &str) -> bool {
        is_dash(self.columns.cell(self.row, column))
    }

    pub(super) fn text(&self, column: &str) -> &'a str {
        self.place(column).map_or("", |place| self.row.cell(place))
    }

    /// Returns a numeric cell in ASCII digits, without a workbook's formatting.
    pub(super) fn number(&self, column: &str) -> String {
        self.place(column)
            .map_or_else(String::new, |place| self.row.number(place))
    }

    /// Returns the decimal sign of a numeric cell.
    pub(super) fn sign(&self, column: &str) -> FileSign {
        let is_value = self
            .place(column)
            .is_some_and(|place| self.row.numbers.contains_key(&place));
        if is_value {
            Some(DecimalSign::Point)
        } else {
            self.sign
        }
    }

    pub(super) fn says_none(&self, column: &str) -> bool {
        self.text(column).eq_ignore_ascii_case("none")
    }

    /// Returns the cancellation that the row requests (`spread` or `attempted`), with the name of its column.
    pub(super) fn cancellation(&self) -> Option<(&'static str, Cancellation)> {
        ["dropped", "bonus"]
            .into_iter()
            .find_map(|column| Some((column, self.cancellation_in(column)?)))
    }

    fn cancellation_in(&self, column: &str) -> Option<Cancellation> {
        match (column, self.text(column).to_ascii_lowercase().as_str()) {
            ("dropped", "spread") => Some(Cancellation::Spread),
            ("bonus", "attempted") => Some(Cancellation::Attempted),
            _ => None,
        }
    }

    /// Parses a cell as yes or no, with `None` for an empty one. `spread` and `attempted` count as yes in their
    /// columns.
    pub(super) fn yes_or_no(&self, column: &'static str) -> Result<Option<bool>, Fault> {
        match self.text(column).to_ascii_lowercase().as_str() {
            "" => Ok(None),
            "yes" | "y" | "true" => Ok(Some(true)),
            "no" | "n" | "false" => Ok(Some(false)),
            _ if self.cancellation_in(column).is_some() => Ok(Some(true)),
            other if column == "dropped" => Err((column, Problem::not_a(other, "yes, no or spread"))),
            other if column == "bonus" => Err((column, Problem::not_a(other, "yes, no or attempted"))),
            other => Err((column, Problem::not_a(other, "yes or no"))),
        }
    }

    pub(super) fn marks(&self, column: &'static str) -> Result<Option<Marks>, Fault> {
        match self.number(column).as_str() {
            "" => Ok(None),
            text => numbers::marks(text)
                .map(Some)
                .map_err(|error| (column, Problem::Marks(error))),
        }
    }
}
