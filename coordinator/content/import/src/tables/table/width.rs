//! Detects rows so wide that parsing them would exhaust memory. 20 MB of commas are one row of 20 million cells, and
//! the CSV reader stores the end of each. This check uses the same CSV rules, but stores nothing.

use csv_core::{ReadFieldResult, ReaderBuilder};

/// The maximum number of cells in a row that is still parsed. A wider row refuses the whole file. Between
/// `ROW_CELLS_MAX` and this limit, only the row is refused.
const CELLS_MAX: usize = 50_000;

/// A file with fewer separators than this cannot have a row that is too wide.
const SEPARATORS_FREE: usize = CELLS_MAX;

/// The size of the scratch buffer into which cells are read and discarded.
const CELL_BYTES: usize = 8 * 1024;

#[derive(Debug, PartialEq, Eq)]
pub(super) struct TooWide {
    /// The line on which the limit was exceeded.
    pub(super) line: u64,
    /// The number of cells counted up to that point.
    pub(super) cells: usize,
}

/// Scans a whole file, and fails at the first row with more than [`CELLS_MAX`] cells.
pub(super) fn check(text: &[u8], separator: u8) -> Result<(), TooWide> {
    if text
        .split(|byte| *byte == separator)
        .nth(SEPARATORS_FREE)
        .is_none()
    {
        return Ok(());
    }
    let mut reader = ReaderBuilder::new().delimiter(separator).build();
    let mut rest = text;
    let mut cell = [0; CELL_BYTES];
    let mut cells = 0;
    loop {
        let (result, read, _) = reader.read_field(rest, &mut cell);
        rest = &rest[read..];
        match result {
            ReadFieldResult::Field { record_end: true } => cells = 0,
            ReadFieldResult::Field { record_end: false } => cells += 1,
            // The cell continues, or the reader needs one more call with empty input to finish it.
            ReadFieldResult::OutputFull | ReadFieldResult::InputEmpty => {}
            ReadFieldResult::End => return Ok(()),
        }
        if cells > CELLS_MAX {
            let line = reader.line();
            return Err(TooWide { line, cells });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_row_of_too_many_cells_is_found_on_its_line_whatever_its_quotes_hold() {
        let wide = ",".repeat(CELLS_MAX + 1);
        let found = check(format!("a,b\n{wide}").as_bytes(), b',').unwrap_err();
        assert_eq!((found.line, found.cells), (2, CELLS_MAX + 1));
        // Commas within a quoted cell are text, and a row may continue after a line break within quotes.
        assert_eq!(check(format!("a,\"{wide}\"\n").as_bytes(), b','), Ok(()));
        let half = ",".repeat(CELLS_MAX / 2 + 1);
        assert!(check(format!("{half}\"\n\"{half}").as_bytes(), b',').is_err());
        assert_eq!(check(format!("{half}\n{half}").as_bytes(), b','), Ok(()));
    }
}
