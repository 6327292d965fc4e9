//! The workbook of corrections: all questions of a file of any format, with the refused ones marked, for their author to
//! correct and import. `parikshactl paper check` and the console call it. It contains the keys, and is never stored.

mod layout;
#[cfg(test)]
mod tests;

use import::{
    ImportErrors, Options, beside::Beside, corrections::Sheet, decisions::Decisions, paper::Source,
};
use rust_xlsxwriter::XlsxError;

/// How often the workbook is written at most. A row changes at most twice, but can change how other rows are read.
const WRITINGS_MAX: usize = 8;

/// A workbook of corrections.
pub struct Corrections {
    /// The `.xlsx` file.
    pub bytes: Vec<u8>,
    /// The number of rows below the header.
    pub rows: usize,
    /// The number of rows that are refused until somebody corrects them.
    pub marked: usize,
}

/// Why there is no workbook.
#[derive(Debug, thiserror::Error)]
pub enum NoWorkbook {
    /// The file is refused as a whole, so it has no questions to list.
    #[error("{0}")]
    File(ImportErrors),
    /// The questions do not fit into a workbook that could be imported.
    #[error("these questions cannot stand in one workbook ({0}); correct the file itself")]
    Unfit(String),
}

impl From<XlsxError> for NoWorkbook {
    fn from(error: XlsxError) -> Self {
        Self::Unfit(error.to_string())
    }
}

/// Writes the workbook for a file, which is read as [`import::bank::read_with_files`] reads it. Several files are given as
/// one [packed](import::folder::packed) archive, and `beside` may be `&|_| None`.
///
/// The workbook is read back before it is returned, so each unmarked row is known to give the file's own question.
pub fn workbook(
    source: Source<'_>,
    beside: Beside<'_>,
    options: &Options,
    decisions: &Decisions,
) -> Result<Corrections, NoWorkbook> {
    let mut sheet = Sheet::read(source, beside, options, decisions).map_err(NoWorkbook::File)?;
    for _ in 0..WRITINGS_MAX {
        let columns = sheet.columns();
        let marked = layout::marked_rows(&columns);
        let bytes = layout::write(&columns, &layout::advice(&marked, &sheet))?;
        let has_changed = sheet
            .revise(&bytes)
            .map_err(|errors| NoWorkbook::Unfit(errors.to_string()))?;
        if !has_changed {
            return Ok(Corrections {
                bytes,
                rows: columns.first().map_or(0, |column| column.cells.len()),
                marked: marked.len(),
            });
        }
    }
    Err(NoWorkbook::Unfit(
        "its rows are not read back as they were written".into(),
    ))
}
