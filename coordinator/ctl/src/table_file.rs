//! Writes tables to files, as a workbook if the file's name ends in `.xlsx`.

use std::path::Path;

use export::workbook::{Converter, Layout};
use reqwest::Response;

use crate::{client, failure::Failure, files};

/// Returns whether `path` names a workbook, by its `.xlsx` extension.
pub(crate) fn is_wanted(path: &Path) -> bool {
    path.extension()
        .is_some_and(|ending| ending.eq_ignore_ascii_case("xlsx"))
}

/// Converts a CSV download into a new workbook at `path`.
pub(crate) async fn save(response: &mut Response, layout: Layout, path: &Path) -> Result<(), Failure> {
    let mut converter = Converter::new(layout);
    while let Some(piece) = client::piece(response).await? {
        converter.write(&piece)?;
    }
    create(path, &converter.finish()?)
}

/// Writes a CSV table to `path`, converting it to a workbook if the path ends in `.xlsx`.
pub(crate) fn write(path: &Path, csv: &[u8]) -> Result<(), Failure> {
    if !is_wanted(path) {
        return files::NewFile::create(path)?.save(csv);
    }
    let mut converter = Converter::new(Layout::Table);
    converter.write(csv)?;
    create(path, &converter.finish()?)
}

/// Writes a workbook. It never overwrites a file, because an existing workbook may contain somebody's edits.
pub(crate) fn create(path: &Path, bytes: &[u8]) -> Result<(), Failure> {
    let why_not = ", and a workbook is not written over; name another file";
    files::create_new(path, bytes, why_not)
}
