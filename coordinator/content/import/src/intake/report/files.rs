//! Checks files before anything is imported. A path here is only a file's name: the caller opens the file.

use std::{
    io::{self, Read},
    path::{Path, PathBuf},
};

use serde::Serialize;

use super::{FileReport, Outcome, package_with_options, report_with_options};
use crate::{
    ImportErrors, Options,
    beside::Beside,
    check::{Finding, Severity},
    decisions::Decisions,
    documents::document::ONLY_KEYS,
    format::{Format, HEAD_BYTES, Recognised, recognise},
};

/// The reports of all checked files, with totals.
#[derive(Debug, Serialize)]
pub struct Checked {
    /// The files, in the order in which they were checked.
    pub files: Vec<CheckedFile>,
    /// The number of files of which every question was read.
    pub imported: usize,
    /// The number of files of which some questions were refused.
    pub partly_imported: usize,
    /// The number of files of which nothing was read.
    pub refused: usize,
    /// The number of files that contain no questions.
    pub skipped: usize,
    /// The number of questions that were read.
    pub items: usize,
    /// The number of questions that nodes can deliver.
    pub deliverable: usize,
}

/// One file with its report.
#[derive(Debug, Serialize)]
pub struct CheckedFile {
    /// The path that was given, followed by the path within an archive.
    pub path: PathBuf,
    /// The result of checking the file.
    #[serde(flatten)]
    pub report: FileReport,
}

/// Access to the files that a file of questions may refer to, by paths relative to its folder.
#[derive(Clone, Copy)]
pub struct Siblings<'a> {
    /// Returns the bytes of a picture.
    pub read: Beside<'a>,
    /// Returns whether a file exists, without reading it.
    pub exists: &'a dyn Fn(&str) -> bool,
}

impl Checked {
    /// Computes the totals of `files`.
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

/// Checks a file of `length` bytes, reading no more of it than its format allows. For an archive, returns a report for
/// each file in it. `decisions` are the setter's on how to read the lines of a Word or text paper.
pub fn check(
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
    // Read one byte more than the limit, to detect a file that has grown past it in the meantime.
    let rest = (format.bytes_max() + 1).saturating_sub(bytes.len());
    file.take(rest as u64).read_to_end(&mut bytes)?;
    if format != Format::Package {
        let format = format.refined(&bytes);
        let language = format.language_of(&name).unwrap_or(language);
        let mut report = report_with_options(format, &bytes, language, siblings.read, options, decisions);
        report.check_references(siblings.exists);
        if let Some(problem) = format
            .remark_on_guess(&name)
            .filter(|_| !report.refused.is_empty())
        {
            report.findings.push(Finding {
                severity: Severity::Warns,
                line: 0,
                problem,
            });
        }
        return alone(report);
    }
    let within = |(name, report)| at(path.join(name), report);
    match package_with_options(&bytes, language, options, decisions) {
        Err(refusal) => alone(FileReport::refused(Some(format), refusal)),
        Ok(inner) => Ok(inner.into_iter().map(within).collect()),
    }
}

/// Turns a skipped file into a refused one if it is the only file. Somebody who names a single file expects questions
/// in it, whereas a folder may contain other files.
pub fn refuse_if_skipped(files: &mut [CheckedFile]) {
    if let [file] = files
        && file.report.outcome == Outcome::Skipped
    {
        file.report.outcome = Outcome::Refused;
    }
}

/// Marks files that contain only answer keys as skipped instead of refused, provided that some file in `files` has
/// questions.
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

/// If all reports under the path `paper` are good, runs `import` and adds its errors to them. The check therefore never
/// passes a paper that the import refuses, even if the two apply different rules.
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
