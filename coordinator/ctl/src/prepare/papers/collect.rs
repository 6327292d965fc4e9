//! `parikshactl paper collect` gathers the questions with given tags from a folder into one file, which can be
//! previewed, printed and imported like any other.

use std::path::Path;

use import::{
    exported_paper::{BEGINNING, ExportedPaper},
    format::Format,
    tagged::{self, TagOptions},
};
use ops_api::{InputError, input_errors};

use super::input;
use crate::{failure::Failure, files::NewFile, output::Output, prepare::import_flags::PaperFlags};

/// The result of the command, as `--json` prints it.
#[derive(serde::Serialize)]
struct Collected {
    file: std::path::PathBuf,
    items: usize,
    warnings: Vec<InputError>,
    skipped: Vec<InputError>,
}

/// Writes the collected questions to `out`. Questions with errors are left out if `partial` is set, and otherwise fail
/// the command.
pub(super) fn run(
    folder: &Path,
    tags: &[String],
    flags: &PaperFlags,
    partial: bool,
    out: &Path,
    output: &Output,
) -> Result<(), Failure> {
    if !flags.decisions().is_empty() {
        let why = "decisions are for papers in Word, which have no tags; leave out --decisions";
        return Err(Failure::Usage(why.to_owned()));
    }
    let input = input::read(folder, None)?;
    if input.format != Format::Package {
        return Err(Failure::Usage(format!(
            "{}: name the folder, or the zip, in which the files of questions stand",
            folder.display()
        )));
    }
    let refused = |errors| Failure::input("nothing was written", errors);
    let options = TagOptions {
        tags,
        language: &flags.language,
        title: "collected",
    };
    let partly = tagged::paper_with_options(&input.bytes, &options, &flags.options()).map_err(refused)?;
    if !partial && !partly.errors.is_empty() {
        return Err(refused(partly.errors));
    }
    let imported = partly.imported;
    let collected = Collected {
        file: out.to_owned(),
        items: imported.paper.items.len(),
        warnings: imported.warnings.into_iter().map(InputError::from).collect(),
        skipped: input_errors(partly.errors),
    };
    let exported = ExportedPaper::new(imported.paper, Some(imported.key));
    let bytes = serde_json::to_vec(&exported).map_err(|error| Failure::Other(error.to_string()))?;
    NewFile::replacing(out, BEGINNING)?.save(&bytes)?;
    output.left_out("left out:", &collected.skipped);
    output.list("look at these:", &collected.warnings);
    output.show(&collected, |collected| {
        let out = out.display();
        let questions = match collected.items {
            1 => "1 question is".to_owned(),
            items => format!("{items} questions are"),
        };
        format!("{questions} in {out}; `parikshactl paper import {out} --title …` publishes the paper")
    })
}
