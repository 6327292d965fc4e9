//! The questions of a file or folder as a paper, whatever its format; what is right stays behind here.

use std::path::Path;

use import::format::Format;
use ops_api::{InputError, input_errors};
use protocol::paper::Paper;

use crate::{failure::Failure, paper::input};

/// Characters of a file's name that stand as the title.
const TITLE_CHARS_MAX: usize = 100;

/// A paper without its key, and what it lacks.
#[derive(Debug)]
pub(super) struct Questions {
    pub(super) paper: Paper,
    /// What cannot be delivered, and why.
    pub(super) refused: Vec<InputError>,
}

/// Reads a file or folder; texts without a language are in this one.
pub(super) fn of_file(path: &Path, format: Option<Format>, language: &str) -> Result<Questions, Failure> {
    let read = input::read(path, format)?;
    let name = path.file_stem().unwrap_or_default().to_string_lossy();
    let title: String = name.chars().take(TITLE_CHARS_MAX).collect();
    let partly = read.showable(path, language, if title.is_empty() { "Preview" } else { &title })?;
    Ok(Questions {
        paper: partly.imported.paper,
        refused: input_errors(partly.errors),
    })
}
