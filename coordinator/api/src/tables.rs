//! The columns of the exported tables. They are declared only here, for the API's header lines, the Parquet schemas and
//! `docs/reference/lists.md`. Columns are only ever added, at the end.

/// The type of a column's values.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Column {
    /// UTF-8 text. A missing value is the empty string.
    Text,
    /// A 64-bit integer. An empty cell is null.
    Whole,
    /// A decimal number with at most the given number of decimal places. An empty cell is null.
    Decimal(u8),
}

const MARKS_COLUMN: Column = Decimal(4);

/// The name and columns of one exported table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Table {
    /// The table's name, which its file has too.
    pub name: &'static str,
    /// The name and type of each column, in order.
    pub columns: &'static [(&'static str, Column)],
}

use Column::{Decimal, Text, Whole};

/// One row for each scored candidate.
pub const RESULTS: Table = Table {
    name: "results",
    columns: &[
        ("candidate", Whole),
        ("roll", Text),
        ("name", Text),
        ("district", Text),
        ("total", MARKS_COLUMN),
        ("max", MARKS_COLUMN),
        ("right", Whole),
        ("wrong", Whole),
        ("omitted", Whole),
        ("review", Whole),
        ("digest", Text),
        ("key_version", Whole),
        ("policy", Text),
        ("partial", Whole),
        ("unmarked", Whole),
        ("dropped", Whole),
        ("bonus", Whole),
        ("sections", Text),
        ("below_minimum", Text),
        ("outdated", Text),
        ("warnings", Text),
    ],
};

/// One row for each scored candidate and item.
pub const RESPONSES: Table = Table {
    name: "responses",
    columns: &[
        ("candidate", Whole),
        ("item", Whole),
        ("verdict", Text),
        ("marks", MARKS_COLUMN),
        ("response", Text),
        ("given_at_ms", Whole),
        ("marked_for_review", Whole),
        ("script", Text),
        ("decision", Text),
    ],
};

/// One row for each record of the sitting in the nodes' logs.
pub const EVENTS: Table = Table {
    name: "events",
    columns: &[
        ("log", Text),
        ("sequence", Whole),
        ("at_ms", Whole),
        ("elapsed_ms", Whole),
        ("error_ms", Whole),
        ("candidate", Whole),
        ("event", Text),
        ("item", Whole),
        ("epoch", Whole),
        ("device", Whole),
        ("seq", Whole),
        ("response", Text),
        ("marked_for_review", Whole),
        ("late", Whole),
        ("detail", Text),
    ],
};

/// One row for each mark that anybody ever gave.
pub const MARKS: Table = Table {
    name: "marks",
    columns: &[
        ("item", Whole),
        ("script", Text),
        ("role", Text),
        ("marker", Text),
        ("marks", MARKS_COLUMN),
        ("at_ms", Whole),
        ("max", MARKS_COLUMN),
        ("withdrawn_at_ms", Whole),
        ("withdrawn_reason", Text),
    ],
};

/// The tables of a sitting's export.
pub const EXPORTED: [Table; 4] = [RESULTS, RESPONSES, EVENTS, MARKS];

impl Table {
    /// Returns the CSV header line, including its newline.
    pub fn header(&self) -> Vec<u8> {
        let names: Vec<&str> = self.columns.iter().map(|(name, _)| *name).collect();
        let mut line = names.join(",").into_bytes();
        line.push(b'\n');
        line
    }
}
