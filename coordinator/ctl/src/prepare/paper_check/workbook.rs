//! What `paper check` offers for a file with errors: how many of its questions an import would take, and the workbook in
//! which to correct the others.

use std::path::{Path, PathBuf};

use export::corrections::{self, NoWorkbook};
use import::report::files::Checked;
use papers::plural::counted;

use super::{beside, importable::TITLE};
use crate::{
    failure::Failure,
    output::Output,
    prepare::{import_flags::PaperFlags, papers::input},
    table_file,
};

/// Looks up a picture beside the checked file, as the check itself does.
fn picture(paths: &[PathBuf], name: &str) -> Option<Vec<u8>> {
    let [path] = paths else { return None };
    beside(path.parent().filter(|_| path.is_file())?, name)
}

pub(super) fn write(
    paths: &[PathBuf],
    flags: &PaperFlags,
    out: &Path,
    output: &Output,
) -> Result<(), Failure> {
    let input = input::read_all(paths, None)?;
    let (source, beside) = (input.source(flags, TITLE), |name: &str| picture(paths, name));
    let made = corrections::workbook(source, &beside, &flags.options(), &flags.decisions());
    let made = made.map_err(|error| match error {
        NoWorkbook::File(errors) => Failure::input("no workbook was written", errors),
        other @ NoWorkbook::Unfit(_) => Failure::Other(other.to_string()),
    })?;
    table_file::create(out, &made.bytes)?;
    output.note(&format!(
        "{} was written, with {} and {} to correct. It has the keys. Import it instead of the file",
        out.display(),
        counted(made.rows, "row", "rows"),
        made.marked
    ));
    Ok(())
}

/// Says how many questions can be imported: of the one paper that `paths` are, or else of each file with errors. Returns
/// whether any question was left out.
pub(super) fn tell_counts(paths: &[PathBuf], checked: &Checked, flags: &PaperFlags, output: &Output) -> bool {
    let count = |paths: &[PathBuf]| {
        let input = input::read_all(paths, None).ok()?;
        input.taken_in_part(flags, &|name| picture(paths, name))
    };
    if let Some(taken) = count(paths) {
        output.note(&format!("{taken} can be imported"));
        return true;
    }
    let bad = checked.files.iter().filter(|file| !file.report.is_good());
    let bad = bad.filter(|file| file.path.is_file() && !paths.contains(&file.path));
    let counts = bad.filter_map(|file| Some((&file.path, count(std::slice::from_ref(&file.path))?)));
    let notes: Vec<String> = counts
        .map(|(path, taken)| format!("{}: {taken} can be imported", path.display()))
        .collect();
    for note in &notes {
        output.note(note);
    }
    !notes.is_empty()
}
