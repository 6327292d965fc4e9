//! The last step of `paper check`: files that have passed the other checks are run through the importer, exactly as by
//! `paper import --dry-run`.

use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};

use import::{ImportErrors, RowError, format::Format, report};

use super::{CheckedFile, beside};
use crate::prepare::{import_flags::PaperFlags, papers::input};

/// A placeholder title, because the importer needs one and `paper check` has none.
pub(super) const TITLE: &str = "checked";

/// Runs the importer on the papers at `path`, and adds its refusals to the reports in `files`.
pub(super) fn confirm(path: &Path, flags: &PaperFlags, files: &mut Vec<CheckedFile>) {
    let papers = papers(path, files);
    // A folder of several papers is a question bank. It is imported file by file, each with the pictures beside it.
    let is_bank = papers.len() > 1;
    for paper in if is_bank { papers } else { [path.to_owned()].into() } {
        let folder = paper.parent().filter(|_| is_bank);
        report::files::confirm(files, &paper, || import(&paper, folder, flags));
    }
}

/// Returns the source of each paper below the folder `path`: a file, an archive, or a folder with a QTI manifest. QTI
/// files without a manifest are not listed, because together they form the single paper of `path` itself.
fn papers(path: &Path, files: &[CheckedFile]) -> BTreeSet<PathBuf> {
    let mut papers = BTreeSet::new();
    for file in files.iter().filter(|_| path.is_dir()) {
        let on_disk = file.path.ancestors().find(|above| above.is_file());
        match (on_disk, file.report.format) {
            (Some(archive), _) if archive != file.path => papers.extend([archive.to_owned()]),
            (_, Some(Format::QtiManifest)) => papers.extend(file.path.parent().map(Path::to_owned)),
            (_, Some(Format::QtiItem | Format::QtiTest | Format::QtiPart) | None) => {}
            (_, Some(Format::Qti12)) if is_in_package(&file.path, path) => {}
            (_, Some(_)) => papers.extend([file.path.clone()]),
        }
    }
    papers
}

/// Returns whether `file` belongs to a QTI package. It looks for a manifest in the parent folders, up to the folder
/// `checked`.
fn is_in_package(file: &Path, checked: &Path) -> bool {
    let mut folders = file.ancestors().take_while(|folder| folder.starts_with(checked));
    folders.any(|folder| folder.join("imsmanifest.xml").is_file())
}

fn import(path: &Path, folder: Option<&Path>, flags: &PaperFlags) -> Result<(), ImportErrors> {
    let input = input::read(path, None).map_err(|failure| ImportErrors {
        errors: vec![RowError {
            line: 0,
            column: String::new(),
            problem: failure.to_string(),
            place: String::new(),
        }],
        more: 0,
    })?;
    input
        .import(flags, TITLE, &|name| beside(folder?, name))?
        .whole()
        .map(drop)
}
