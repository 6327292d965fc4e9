//! `parikshactl paper check` reports the quality of a file or folder of questions, before anything is imported. It
//! works offline and changes no file. Its reports list every question's faults, but the importer decides whether a
//! paper can be made ([`importable`]).

mod importable;
mod workbook;

use std::{
    fs::File,
    path::{Path, PathBuf},
};

use import::{
    Refusal,
    format::{Format, Recognised},
    report::{
        self, FileReport, Outcome,
        files::{Checked, CheckedFile, Siblings},
    },
};
use papers::plural::counted;
use protocol::wording::and_more;

use crate::{
    failure::Failure,
    files::{
        read_input,
        walk::{Entry, entries},
    },
    output::{Output, table},
    prepare::{
        import_flags::PaperFlags,
        papers::input::{self, Input},
    },
    table_file,
};

/// At most this many problems are printed for one file. `--json` prints all of them.
const REASONS_SHOWN_MAX: usize = 50;

pub(crate) fn run(
    paths: &[PathBuf],
    flags: &PaperFlags,
    out: Option<&Path>,
    output: &Output,
) -> Result<(), Failure> {
    if out.is_some_and(|out| !table_file::is_wanted(out)) {
        return Err(Failure::Usage(
            "--workbook needs a name that ends in .xlsx".to_owned(),
        ));
    }
    let checked = match paths {
        [path] => checked(path, flags, output)?,
        _ => together(Path::new(""), &input::read_all(paths, None)?, flags)?,
    };
    output.show(&checked, text)?;
    let bad = checked.files.iter().filter(|file| !file.report.is_good()).count();
    let is_in_part = bad > 0 && workbook::tell_counts(paths, &checked, flags, output);
    match out {
        Some(out) => workbook::write(paths, flags, out, output)?,
        None if is_in_part => output.note(
            "to correct the others in a spreadsheet, check the file with --workbook corrections.xlsx; to go on without them, import it with --partial",
        ),
        None => {}
    }
    if bad > 0 {
        return Err(Failure::Check(bad));
    }
    Ok(())
}

fn checked(path: &Path, flags: &PaperFlags, output: &Output) -> Result<Checked, Failure> {
    let found = entries(path)?;
    let bar = output.bar(Some(found.len() as u64), "checking");
    let mut files = Vec::with_capacity(found.len());
    for entry in found {
        let mut read = check(entry, flags)?;
        if !path.is_dir() {
            report::files::refuse_if_skipped(&mut read);
        }
        files.extend(read);
        bar.inc(1);
    }
    bar.finish_and_clear();
    // A document's key or translations may be in the files beside it, so check such a folder as one paper.
    let is_typed = |format: Format| format.is_document() || format == Format::Aiken;
    if path.is_dir()
        && files.iter().filter_map(|file| file.report.format).any(is_typed)
        && let Ok(input) = input::read(path, None)
        && report::is_one_paper(&input.bytes)
    {
        return together(path, &input, flags);
    }
    report::files::skip_unused_keys(&mut files);
    importable::confirm(path, flags, &mut files);
    Ok(Checked::of(files))
}

/// Checks the files in the archive `input` as one paper, because each may be incomplete on its own. The report shows
/// their paths under `path`.
fn together(path: &Path, input: &Input, flags: &PaperFlags) -> Result<Checked, Failure> {
    let siblings = Siblings {
        read: &|_| None,
        exists: &|_| false,
    };
    let (bytes, length) = (input.bytes.as_slice(), input.bytes.len() as u64);
    let mut files = report::files::check(
        path,
        bytes,
        length,
        &flags.language,
        siblings,
        &flags.options(),
        &flags.decisions(),
    )
    .map_err(|error| Failure::file(path, &error))?;
    report::files::confirm(&mut files, path, || {
        input
            .import(flags, importable::TITLE, &|_| None)?
            .whole()
            .map(drop)
    });
    for file in files.iter_mut().filter(|file| file.path.as_os_str().is_empty()) {
        (file.path, file.report.format) = ("all files".into(), None);
    }
    Ok(Checked::of(files))
}

/// Checks one entry of a folder. Anything but a regular file is reported as skipped, and never opened.
fn check(entry: Entry, flags: &PaperFlags) -> Result<Vec<CheckedFile>, Failure> {
    let path = entry.path;
    if let Some(why) = entry.skip_reason {
        let report = FileReport::skipped(Recognised::Other(why.to_owned()));
        return Ok(vec![CheckedFile { path, report }]);
    }
    let folder = path.parent().unwrap_or(Path::new(""));
    let siblings = Siblings {
        read: &|name| beside(folder, name),
        exists: &|name| folder.join(name).is_file(),
    };
    File::open(&path)
        .and_then(|file| {
            report::files::check(
                &path,
                &file,
                file.metadata()?.len(),
                &flags.language,
                siblings,
                &flags.options(),
                &flags.decisions(),
            )
        })
        .map_err(|error| Failure::file(&path, &error))
}

/// Reads a file in `folder` that a question refers to. Symbolic links are not followed, as in the folder walk.
fn beside(folder: &Path, name: &str) -> Option<Vec<u8>> {
    let path = folder.join(name);
    let is_file = std::fs::symlink_metadata(&path).is_ok_and(|held| held.is_file());
    is_file.then(|| read_input(&path).ok()).flatten()
}

fn text(checked: &Checked) -> String {
    let rows = checked.files.iter().map(|file| {
        let report = &file.report;
        let kinds: Vec<String> = report
            .interactions
            .iter()
            .map(|(kind, count)| format!("{count} {kind}"))
            .collect();
        vec![
            file.path.display().to_string(),
            report.format.map_or("", |format| format.name()).to_owned(),
            outcome(report.outcome).to_owned(),
            report.items.to_string(),
            report.deliverable.to_string(),
            kinds.join(", "),
        ]
    });
    let header = ["file", "format", "", "questions", "deliverable", "kinds"];
    let mut parts = vec![table(&header, rows)];
    parts.extend(checked.files.iter().filter_map(reasons));
    parts.push(format!(
        "{} imported, {} in part, {} refused, {} passed over; {}, {} of them deliverable today",
        counted(checked.imported, "file", "files"),
        checked.partly_imported,
        checked.refused,
        checked.skipped,
        counted(checked.items, "question", "questions"),
        checked.deliverable
    ));
    parts.join("\n\n")
}

fn outcome(outcome: Outcome) -> &'static str {
    match outcome {
        Outcome::Imported => "imported",
        Outcome::PartlyImported => "imported in part",
        Outcome::Refused => "refused",
        Outcome::Skipped => "passed over",
    }
}

/// Lists a file's errors, findings and undeliverable questions. Returns `None` if there is nothing to list.
fn reasons(file: &CheckedFile) -> Option<String> {
    let report = &file.report;
    let ending = file.path.extension().unwrap_or_default();
    if report.outcome == Outcome::Skipped && ending != "xlsx" && ending != "zip" {
        return None;
    }
    let refused = report.refused.iter().map(ToString::to_string);
    let findings = report.findings.iter().map(|finding| match finding.line {
        0 => finding.problem.clone(),
        line => format!("line {line}: {}", finding.problem),
    });
    let undeliverable = report
        .undeliverable
        .iter()
        .map(|refusal: &Refusal| format!("{refusal} (not deliverable)"));
    let all: Vec<String> = refused.chain(findings).chain(undeliverable).collect();
    if all.is_empty() {
        return None;
    }
    let mut lines = vec![format!("{}:", file.path.display())];
    lines.extend(
        all.iter()
            .take(REASONS_SHOWN_MAX)
            .map(|reason| format!("  {reason}")),
    );
    let more = all.len().saturating_sub(REASONS_SHOWN_MAX) + report.more_refused;
    if more > 0 {
        lines.push(format!("  {} (--json lists them)", and_more(more)));
    }
    Some(lines.join("\n"))
}

#[cfg(test)]
mod tests;
