//! Builds the reports for a paper's documents. A question is counted once, for the file of the main language. A fault
//! is reported for the file that contains it.

use super::{FileReport, Outcome};
use crate::{
    Options,
    check::{self, Finding, Severity},
    decisions::Decisions,
    documents::document::{Joined, Note},
    draft::Seen,
    drafts::{REFUSALS_MAX, Refusal},
    intake::document_set::{DocumentSet, located},
};

fn refusal(Note { place, text }: Note) -> Refusal {
    let what = if place.within.is_empty() {
        "the file".to_owned()
    } else {
        place.within
    };
    Refusal {
        file: String::new(),
        line: place.line,
        what,
        why: text,
    }
}

fn finding(severity: Severity, Note { place, text }: Note) -> Finding {
    let problem = if place.within.is_empty() {
        text
    } else {
        format!("{}: {text}", place.within)
    };
    Finding {
        severity,
        line: place.line,
        problem,
    }
}

/// Returns one report for each file of `set`, in the same order.
pub(super) fn reports(
    set: &DocumentSet<'_>,
    language: &str,
    options: &Options,
    decisions: &Decisions,
) -> Vec<FileReport> {
    let empty = |outcome| -> Vec<FileReport> {
        set.files
            .iter()
            .map(|(_, format)| FileReport::empty(Some(*format), outcome))
            .collect()
    };
    let (joined, mut reports) = match set.read(language, options, decisions) {
        Ok(joined) => (joined, empty(Outcome::Imported)),
        Err(note) => (
            Joined {
                errors: vec![note],
                ..Joined::default()
            },
            empty(Outcome::Skipped),
        ),
    };
    let mut seen = Seen::default();
    let mut findings = check::by_draft(&joined.drafts, check::Pictures::Translatable).concat();
    for (no, draft) in (1..).map(protocol::ids::ItemNo).zip(&joined.drafts) {
        let report = &mut reports[joined.origin(draft.line).map_or(0, |origin| origin.place.file)];
        report.add(draft, no, &mut seen);
        findings.append(&mut report.findings);
    }
    for note in &joined.warnings {
        reports[note.place.file]
            .findings
            .push(finding(Severity::Warns, note.clone()));
    }
    for found in findings {
        let note = located(&joined, found.line, &found.problem);
        reports[note.place.file]
            .findings
            .push(finding(found.severity, note));
    }
    for note in &joined.errors {
        let report = &mut reports[note.place.file];
        report.outcome = if joined.drafts.is_empty() {
            Outcome::Refused
        } else {
            Outcome::PartlyImported
        };
        report.refused.push(refusal(note.clone()));
    }
    for report in &mut reports {
        for one in &mut report.undeliverable {
            *one = refusal(located(&joined, one.line, &one.why));
        }
        report.more_refused = report.refused.len().saturating_sub(REFUSALS_MAX);
        report.refused.truncate(REFUSALS_MAX);
        report
            .findings
            .sort_by_key(|finding| finding.severity == Severity::Warns);
        check::limit(&mut report.findings);
    }
    reports
}
