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

/// Like [`is_wanted`], for a table that is otherwise written as CSV. Refuses a name that promises a third format.
pub(crate) fn is_workbook(path: &Path) -> Result<bool, Failure> {
    let ending = path.extension().unwrap_or_default();
    let others = ["pdf", "xls", "ods", "doc", "docx", "htm", "html", "json", "zip"];
    if others.iter().any(|other| ending.eq_ignore_ascii_case(other)) {
        return Err(Failure::Usage(format!(
            "{}: this is a table, so name a file that ends in .csv or .xlsx",
            path.display()
        )));
    }
    Ok(is_wanted(path))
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
    if !is_workbook(path)? {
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_table_is_written_under_the_name_of_another_format() {
        let names = [
            "links.xlsx",
            "links.csv",
            "links.txt",
            "links",
            "links.PDF",
            "links.xls",
        ];
        let kinds = names.map(|name| is_workbook(name.as_ref()).ok());
        assert_eq!(
            kinds,
            [Some(true), Some(false), Some(false), Some(false), None, None]
        );
    }
}
