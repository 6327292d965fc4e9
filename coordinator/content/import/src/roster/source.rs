//! Reads a roster's bytes into rows, within its limits. A workbook is read whole, and a text file in batches.

use std::borrow::Cow;

use qti::archive::Archive;

use super::headers;
use crate::{
    fault::{ImportErrors, Problem},
    mapping::ColumnMapping,
    tables::{
        header,
        table::{self, Batches, COMPOUND, IsHeader, Table},
    },
};

/// The maximum number of rows in one file: a whole state's roster, with room to spare.
pub const ROSTER_ROWS_MAX: usize = papers::cards::CARDS_MAX;

/// The maximum size of a roster in CSV. A row with a name and a school in Marathi has about 250 bytes.
pub const ROSTER_BYTES_MAX: usize = 512 << 20;

/// The maximum number of rows in a workbook. All its cells are in memory at once, and a few compressed bytes can expand
/// to hundreds of cells.
pub const WORKBOOK_ROWS_MAX: usize = 200_000;

pub(crate) enum Source<'a> {
    Text(Cow<'a, [u8]>),
    Workbook(&'a [u8]),
}

/// The first rows, starting at the header, and the remaining batches of a text file.
type Head<'a> = (Table, Option<Batches<'a>>);

/// Returns whether a file that begins with `head` is read as text, and may therefore have up to [`ROSTER_BYTES_MAX`].
pub fn is_text(head: &[u8]) -> bool {
    !Archive::is_one(head) && !head.starts_with(&COMPOUND)
}

impl<'a> Source<'a> {
    pub(crate) fn new(bytes: &'a [u8]) -> Result<Self, ImportErrors> {
        if !is_text(bytes) {
            return Ok(Self::Workbook(bytes));
        }
        table::decoded(bytes, ROSTER_BYTES_MAX)
            .map(Self::Text)
            .map_err(|problem| ImportErrors::only(1, &problem))
    }

    /// Reads the first rows, starting at the header. `opened` is the already unpacked workbook, if the caller has it.
    pub(crate) fn head(
        &self,
        opened: Option<Archive>,
        mapping: &ColumnMapping,
    ) -> Result<Head<'_>, ImportErrors> {
        let mapping = mapping.without_positions();
        let head = self.read(opened, &|row| headers::are_in(row, &mapping))?;
        let (first, _) = head.0.first()?;
        if header::is_wide(first) || headers::of_row(first, &mapping).read().count() > 0 {
            return Ok(head);
        }
        drop(head);
        self.read(None, &header::is_wide)
    }

    fn read(&self, opened: Option<Archive>, is_header: IsHeader<'_>) -> Result<Head<'_>, ImportErrors> {
        let table = match (self, opened) {
            (Self::Text(text), _) => {
                let (table, rest) = Batches::first(text, ROSTER_ROWS_MAX, is_header)?;
                return Ok((table, Some(rest)));
            }
            (Self::Workbook(_), Some(archive)) => {
                table::read_workbook(archive, WORKBOOK_ROWS_MAX + 1, is_header)
            }
            (Self::Workbook(bytes), None) => table::read(bytes, WORKBOOK_ROWS_MAX + 1, is_header),
        };
        Ok((table.map_err(advise_csv)?, None))
    }
}

/// Replaces the advice to split an overlong workbook with the advice to save it as CSV, in which a whole roster fits.
pub(super) fn advise_csv(errors: ImportErrors) -> ImportErrors {
    if errors.errors == ImportErrors::only(0, &Problem::TooManyRows(WORKBOOK_ROWS_MAX)).errors {
        return ImportErrors::only(0, &Problem::TooManyWorkbookRows(WORKBOOK_ROWS_MAX));
    }
    errors
}
