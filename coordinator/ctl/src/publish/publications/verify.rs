//! `parikshactl verify` checks a publication against the user's own copies of the closing and of an earlier
//! publication, and prints what `results::verify` finds. It works offline.

use std::path::Path;

use results::{
    publication::names,
    verify::{self, AuditSet, EditionFiles, Evidence, FaultKind, Report},
};

use super::{
    arguments::VerifyOptions,
    folder::{self, Sheets},
    view,
};
use crate::{failure::Failure, output::Output};

/// The maximum size of a candidate's file. It is far above that of a manifest, a sheet with essays, and the keys of
/// several papers.
const CANDIDATE_BYTES_MAX: u64 = 64 * 1024 * 1024;

const ONLY_IN_FOLDER: &str = "an observer's signature is only in the folder that they signed, and never in a candidate's file from the main server; check this file without --observer, and compare its root with that folder's";

pub(super) const KEY_BYTES_MAX: u64 = 4096;

pub(crate) fn run(options: &VerifyOptions, output: &Output) -> Result<(), Failure> {
    check(options, output).map_err(as_fault)
}

/// Prefixes a verification failure with "FAULT", the word that users look for in a report. This covers files that are
/// too damaged to get a report.
pub(super) fn as_fault(failure: Failure) -> Failure {
    match failure {
        Failure::NotProved(why) => Failure::NotProved(format!("FAULT: {why}")),
        other => other,
    }
}

fn check(options: &VerifyOptions, output: &Output) -> Result<(), Failure> {
    let (path, closing) = (&options.path, options.closing.as_deref());
    let mut evidence = evidence(closing, options.previous.as_deref())?;
    evidence.observers = options
        .observers
        .iter()
        .map(|key| public_key(key))
        .collect::<Result<_, _>>()?;
    let report = if path.is_dir() {
        check_set((path, &folder::read_set(path)?), closing, evidence, output)?
    } else {
        let text = folder::text(folder::read(path, CANDIDATE_BYTES_MAX)?);
        let report = verify::candidate_file(&text, &evidence).map_err(|why| folder::not_proved(path, why))?;
        // `--observer` is a usage error with a candidate's file, which normally has no observer's signature. Say so
        // only if the missing signatures are the only faults, so that no other fault is hidden.
        if !evidence.observers.iter().any(|key| has_signature(&text, key))
            && report.faults.len() == evidence.observers.len()
            && !report.faults.is_empty()
        {
            return Err(Failure::Usage(ONLY_IN_FOLDER.into()));
        }
        report
    };
    output.show(&report, view::report)?;
    if !report.listed.is_empty() && !output.is_json() {
        output.note("the dates are those in India (IST)");
    }
    refuse_faults(&report)
}

/// Reads the user's own copies of the closing and of an earlier publication. The closing's sheets are skipped: they
/// only show whose sheet differs, so [`check_set`] reads them only if one does.
pub(super) fn evidence(closing: Option<&Path>, previous: Option<&Path>) -> Result<Evidence, Failure> {
    Ok(Evidence {
        closing: closing.map(kept_roots).transpose()?.unwrap_or_default(),
        previous: previous.map(folder::read_signed).transpose()?,
        observers: Vec::new(),
    })
}

fn kept_roots(closing: &Path) -> Result<Vec<EditionFiles>, Failure> {
    let all = folder::read_editions(closing, Sheets::Skipped)?;
    if all.is_empty() {
        return Err(folder::not_proved(
            closing,
            "it has no observer's file; name that file, or the folder that `exam close --out` wrote",
        ));
    }
    Ok(all)
}

pub(super) fn check_set(
    (path, set): (&Path, &AuditSet),
    closing: Option<&Path>,
    mut evidence: Evidence,
    output: &Output,
) -> Result<Report, Failure> {
    let check =
        |evidence: &Evidence| verify::audit_set(set, evidence).map_err(|why| folder::not_proved(path, why));
    let report = check(&evidence)?;
    let Some(closing) = closing else { return Ok(report) };
    if let (Ok(closing), Ok(own)) = (closing.canonicalize(), path.join(names::SHEETS).canonicalize())
        && closing.starts_with(own)
    {
        output.warn(
            "--closing names the publication's own sheets, which proves nothing; name what the observer kept",
        );
    }
    let about_sheets = [
        FaultKind::ChangedSheet,
        FaultKind::AddedCandidate,
        FaultKind::MissingCandidate,
    ];
    if about_sheets
        .iter()
        .any(|kind| report.fault_counts.contains_key(kind))
    {
        evidence.closing = folder::read_editions(closing, Sheets::Read)?;
        if evidence.closing.iter().any(|one| one.sheets.is_some()) {
            return check(&evidence);
        }
    }
    Ok(report)
}

/// Fails if the report has any fault. The failure has no details, so the caller must print the report too.
pub(super) fn refuse_faults(report: &Report) -> Result<(), Failure> {
    match report.fault_counts.values().sum::<u64>() {
        0 => Ok(()),
        count => Err(Failure::Faults(count)),
    }
}

/// Returns whether `text` has a signature line under the name in `key`. It does not verify the signature.
fn has_signature(text: &str, key: &str) -> bool {
    let name = key.split('+').next().unwrap_or_default();
    text.contains(&format!("\n\u{2014} {name} "))
}

fn public_key(given: &str) -> Result<String, Failure> {
    let path = Path::new(given);
    let key = if path.exists() || !given.contains('+') {
        folder::text(folder::read(path, KEY_BYTES_MAX)?)
    } else {
        given.to_owned()
    };
    // Refuse a private key here, because any later error message would print it.
    if key.contains("PRIVATE+KEY+") {
        return Err(Failure::Usage(
            "--observer got a private key; give it the file that ends in .pub".into(),
        ));
    }
    Ok(key.trim_start_matches('\u{feff}').trim().to_owned())
}
