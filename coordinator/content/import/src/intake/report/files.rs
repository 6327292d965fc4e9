//! The check of the files that somebody brings, before anything is imported. A path only names a file here: the caller opens it.

use std::{
    io::{self, Read},
    path::{Path, PathBuf},
};

use serde::Serialize;

use super::{FileReport, Outcome, package_with_options, report_with_options};
use crate::{
    ImportErrors, Options,
    beside::Beside,
    decisions::Decisions,
    documents::document::ONLY_KEYS,
    format::{Format, HEAD_BYTES, Recognised, recognise},
};

/// The reports of all files, with their sums.
#[derive(Debug, Serialize)]
pub struct Checked {
    /// In the order in which they were checked.
    pub files: Vec<CheckedFile>,
    /// Files of which every question was read.
    pub imported: usize,
    /// Files of which some questions were refused.
    pub partly_imported: usize,
    /// Files of which nothing was read.
    pub refused: usize,
    /// Files that hold no questions.
    pub skipped: usize,
    /// Questions that were read.
    pub items: usize,
    /// Of these, questions that nodes can deliver today.
    pub deliverable: usize,
}

/// One file with its report.
#[derive(Debug, Serialize)]
pub struct CheckedFile {
    /// The path that was given, followed by the path within an archive.
    pub path: PathBuf,
    /// What was found in it.
    #[serde(flatten)]
    pub report: FileReport,
}

/// The files that a file of questions may name, by paths relative to its folder.
#[derive(Clone, Copy)]
pub struct Siblings<'a> {
    /// Gives the bytes of a picture.
    pub read: Beside<'a>,
    /// Says whether a file is there, without reading it.
    pub exists: &'a dyn Fn(&str) -> bool,
}

impl Checked {
    /// Sums up the reports.
    pub fn of(files: Vec<CheckedFile>) -> Self {
        let count = |outcome| files.iter().filter(|file| file.report.outcome == outcome).count();
        Self {
            imported: count(Outcome::Imported),
            partly_imported: count(Outcome::PartlyImported),
            refused: count(Outcome::Refused),
            skipped: count(Outcome::Skipped),
            items: files.iter().map(|file| file.report.items).sum(),
            deliverable: files.iter().map(|file| file.report.deliverable).sum(),
            files,
        }
    }
}

/// Checks a file of `length` bytes, and reads no more of it than its format allows. An archive has a report for each file in it.
pub fn check(
    path: &Path,
    file: impl Read,
    length: u64,
    language: &str,
    siblings: Siblings<'_>,
) -> io::Result<Vec<CheckedFile>> {
    check_with_options(path, file, length, language, siblings, &Options::default())
}

/// As [`check`], with what the person says about the file.
pub fn check_with_options(
    path: &Path,
    file: impl Read,
    length: u64,
    language: &str,
    siblings: Siblings<'_>,
    options: &Options,
) -> io::Result<Vec<CheckedFile>> {
    check_with_decisions(
        path,
        file,
        length,
        language,
        siblings,
        options,
        &Decisions::default(),
    )
}

/// As [`check_with_options`], with what the setter decided about the lines of a document.
pub fn check_with_decisions(
    path: &Path,
    mut file: impl Read,
    length: u64,
    language: &str,
    siblings: Siblings<'_>,
    options: &Options,
    decisions: &Decisions,
) -> io::Result<Vec<CheckedFile>> {
    let at = |path, report| CheckedFile { path, report };
    let alone = |report| Ok(vec![at(path.to_owned(), report)]);
    let mut bytes = Vec::new();
    file.by_ref().take(HEAD_BYTES as u64).read_to_end(&mut bytes)?;
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let format = match recognise(&name, &bytes) {
        Recognised::Questions(format) => format,
        other => return alone(FileReport::skipped(other)),
    };
    if length > format.bytes_max() as u64 {
        return alone(FileReport::too_large(format, length));
    }
    bytes.reserve_exact((length as usize).saturating_sub(bytes.len()));
    // One more: a file that grows meanwhile is too large.
    let rest = (format.bytes_max() + 1).saturating_sub(bytes.len());
    file.take(rest as u64).read_to_end(&mut bytes)?;
    if format != Format::Package {
        let format = format.refined(&bytes);
        let language = format.language_of(&name).unwrap_or(language);
        let mut report = report_with_options(format, &bytes, language, siblings.read, options, decisions);
        report.check_references(siblings.exists);
        return alone(report);
    }
    let within = |(name, report)| at(path.join(name), report);
    match package_with_options(&bytes, language, options, decisions) {
        Err(refusal) => alone(FileReport::refused(Some(format), refusal)),
        Ok(inner) => Ok(inner.into_iter().map(within).collect()),
    }
}

/// Refuses a lone file that holds no questions: whoever names a file means it, while a folder may hold others.
pub fn refuse_if_skipped(files: &mut [CheckedFile]) {
    if let [file] = files
        && file.report.outcome == Outcome::Skipped
    {
        file.report.outcome = Outcome::Refused;
    }
}

/// Passes over the files of keys in a folder whose questions were read without them.
pub fn skip_unused_keys(files: &mut [CheckedFile]) {
    if files.iter().all(|file| file.report.items == 0) {
        return;
    }
    for file in files {
        if file.report.refused.iter().any(|refusal| refusal.why == ONLY_KEYS) {
            let why =
                "its keys are not used: a file of keys is read only beside one paper in Word or plain text";
            file.report = FileReport::skipped(Recognised::Other(why.to_owned()));
        }
    }
}

/// Tries the import of the paper at a path if all its reports are good, and adds what it refuses. So the check cannot pass
/// what the import refuses, whichever rules either of them has.
pub fn confirm(
    files: &mut Vec<CheckedFile>,
    paper: &Path,
    import: impl FnOnce() -> Result<(), ImportErrors>,
) {
    let mut own = files.iter().filter(|file| file.path.starts_with(paper));
    if !own.all(|file| file.report.is_good()) {
        return;
    }
    let Err(errors) = import() else { return };
    if let Some(file) = files.iter_mut().find(|file| file.path == paper) {
        file.report.refuse(errors);
    } else {
        let mut report = FileReport::empty(Some(Format::Package), Outcome::Refused);
        report.refuse(errors);
        let path = paper.to_owned();
        files.push(CheckedFile { path, report });
    }
}
