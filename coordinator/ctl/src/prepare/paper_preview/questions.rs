//! Reads a file or folder of any format into a paper for the preview. The answer key is dropped here.

use std::path::PathBuf;

use import::format::Format;
use ops_api::{InputError, input_errors};
use protocol::paper::Paper;

use crate::{
    failure::Failure,
    prepare::{import_flags::PaperFlags, papers::input},
};

/// A file's name is truncated to this length for use as the title.
const TITLE_CHARS_MAX: usize = 100;

/// A paper without its answer key, and the questions that were left out of it.
#[derive(Debug)]
pub(super) struct Questions {
    pub(super) paper: Paper,
    /// Why each omitted question cannot be shown to candidates.
    pub(super) refused: Vec<InputError>,
}

pub(super) fn of_files(
    paths: &[PathBuf],
    format: Option<Format>,
    flags: &PaperFlags,
) -> Result<Questions, Failure> {
    let (read, path) = (input::read_all(paths, format)?, input::first(paths));
    let name = path.file_stem().unwrap_or_default().to_string_lossy();
    let title: String = name.chars().take(TITLE_CHARS_MAX).collect();
    let partly = read.showable(path, flags, if title.is_empty() { "Preview" } else { &title })?;
    let Ok([only]) = <[_; 1]>::try_from(partly.parts) else {
        return Err(Failure::Usage(format!(
            "{}: it is too long for one paper; read it with `paper proof`",
            path.display()
        )));
    };
    Ok(Questions {
        paper: only.imported.paper,
        refused: input_errors(partly.errors),
    })
}
