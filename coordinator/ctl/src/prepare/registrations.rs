//! `parikshactl candidate import|cards`. Files are parsed and access codes are generated locally, and the rows are sent
//! to the centre in chunks.

mod applicants;
mod arguments;
mod cards;
mod class_list;
pub(crate) mod correction;
mod input;

use std::path::Path;

pub(crate) use self::arguments::ListCommand;
use self::{
    applicants::{ExamFlags, List},
    arguments::Import,
};
use crate::{client::Client, failure::Failure, files, output::Output, table_file};

/// The rest of the error message "PATH exists" for a file of access codes.
const CODES_KEPT: &str = "; it may hold codes that are in use, so it is not overwritten: name another file";

pub(crate) async fn run(command: ListCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        ListCommand::Import { flags, exams } => import_applicants(*flags, *exams, client, output).await,
        ListCommand::Cards(options) => cards::run(*options, client, output).await,
    }
}

async fn import_applicants(
    flags: Import,
    exams: ExamFlags,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let has_only_names = exams.names;
    let list = List::new(flags.file, &flags.columns, exams);
    if has_only_names {
        return if flags.partial || flags.replace_codes {
            Err(Failure::Usage(
                "--names takes a whole list and replaces no code; leave out --partial and --replace-codes"
                    .into(),
            ))
        } else if flags.dry_run {
            class_list::preview(list, client, output).await
        } else {
            class_list::import(list, flags.codes.as_deref(), client, output).await
        };
    }
    let list = if flags.replace_codes {
        list.replacing_codes()
    } else {
        list
    };
    let checked = list.check(client, output).await?;
    if flags.dry_run {
        return checked.preview(output);
    }
    if checked.has_errors() && !flags.partial {
        return Err(checked.refusal("nothing was imported"));
    }
    checked.import(flags.codes.as_deref(), client, output).await
}

/// Writes the file of access codes, which must not exist yet.
fn write_codes_file(
    path: &Path,
    csv: impl FnOnce() -> Result<Vec<u8>, export::Error>,
    workbook: impl FnOnce() -> Result<Vec<u8>, export::Error>,
) -> Result<(), Failure> {
    if table_file::is_wanted(path) {
        return table_file::create(path, &workbook()?);
    }
    files::check_name(path)?;
    files::create_new(path, &csv()?, CODES_KEPT)
}
