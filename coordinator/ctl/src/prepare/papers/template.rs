//! `parikshactl paper template` writes an example file to fill in, with every column and kind of question. It works
//! offline.

use std::{io::Write, path::Path};

use clap::ValueEnum;
use export::workbook;
use import::template::{CORRECTION, GIFT, TABLE};

use crate::{failure::Failure, files::check_name, output::Output, table_file::is_wanted};

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum TemplateFormat {
    /// A paper as CSV
    Csv,
    /// A paper as an Excel workbook
    Xlsx,
    /// A paper as a Word document
    Docx,
    /// A paper in GIFT
    Gift,
    /// A key correction as CSV
    Key,
}

pub(crate) fn run(format: TemplateFormat, out: Option<&Path>, output: &Output) -> Result<(), Failure> {
    // A file name that ends in `.xlsx` selects a workbook, even without `--format xlsx`.
    let is_workbook = format == TemplateFormat::Xlsx || out.is_some_and(is_wanted);
    let names_document = out
        .and_then(Path::extension)
        .is_some_and(|ending| ending.eq_ignore_ascii_case("docx"));
    let format = if format == TemplateFormat::Csv && names_document {
        TemplateFormat::Docx
    } else {
        format
    };
    let bytes = match format {
        TemplateFormat::Docx => {
            import::template::docx().map_err(|error| Failure::Other(error.to_string()))?
        }
        TemplateFormat::Csv | TemplateFormat::Xlsx if is_workbook => workbook::template(TABLE)?,
        TemplateFormat::Key if is_workbook => workbook::template(CORRECTION)?,
        TemplateFormat::Csv | TemplateFormat::Xlsx => with_mark(TABLE),
        TemplateFormat::Key => CORRECTION.as_bytes().to_vec(),
        TemplateFormat::Gift => GIFT.as_bytes().to_vec(),
    };
    match out {
        None if format == TemplateFormat::Xlsx => Err(Failure::Usage(
            "a workbook is no text; name a file for it with --out".to_owned(),
        )),
        None if format == TemplateFormat::Docx => Err(Failure::Usage(
            "a Word document is no text; name a file for it with --out".to_owned(),
        )),
        None => output.data(&bytes),
        Some(path) => {
            check_name(path)?;
            let mut file = std::fs::File::create_new(path).map_err(|error| Failure::file(path, &error))?;
            file.write_all(&bytes)
                .map_err(|error| Failure::file(path, &error))?;
            output.note(&format!("{} was written", path.display()));
            Ok(())
        }
    }
}

/// Prepends a byte order mark, by which spreadsheet programs recognise UTF-8.
fn with_mark(text: &str) -> Vec<u8> {
    ["\u{feff}", text].concat().into_bytes()
}
