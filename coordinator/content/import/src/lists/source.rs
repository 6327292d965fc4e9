//! Tells a list's text file from a workbook, and sets the limits of each.

use std::borrow::Cow;

use qti::archive::Archive;

use crate::{
    fault::{ImportErrors, Problem},
    tables::table::{self, COMPOUND},
};

/// The maximum number of rows in one file: a whole state's applicants, with room to spare.
pub const LIST_ROWS_MAX: usize = papers::cards::CARDS_MAX;

/// The maximum size of a list in CSV. A row with a name and a school in Marathi has about 250 bytes.
pub const LIST_BYTES_MAX: usize = 512 << 20;

/// The maximum number of rows in a workbook. All its cells are in memory at once, and a few compressed bytes can expand
/// to hundreds of cells.
pub const WORKBOOK_ROWS_MAX: usize = 200_000;

pub(crate) enum Source<'a> {
    Text(Cow<'a, [u8]>),
    Workbook(&'a [u8]),
}

/// Returns whether a file that begins with `head` is read as text, and may therefore have up to [`LIST_BYTES_MAX`].
pub fn is_text(head: &[u8]) -> bool {
    !Archive::is_one(head) && !head.starts_with(&COMPOUND)
}

impl<'a> Source<'a> {
    pub(crate) fn new(bytes: &'a [u8]) -> Result<Self, ImportErrors> {
        if !is_text(bytes) {
            return Ok(Self::Workbook(bytes));
        }
        table::decoded(bytes, LIST_BYTES_MAX)
            .map(Self::Text)
            .map_err(|problem| ImportErrors::only(1, &problem))
    }
}

/// Replaces the advice to split an overlong workbook with the advice to save it as CSV, in which a whole list fits.
pub(super) fn advise_csv(errors: ImportErrors) -> ImportErrors {
    if errors.errors == ImportErrors::only(0, &Problem::TooManyRows(WORKBOOK_ROWS_MAX)).errors {
        return ImportErrors::only(0, &Problem::TooManyWorkbookRows(WORKBOOK_ROWS_MAX));
    }
    errors
}
