//! Checks the drafts of one paper for mistakes that parsing does not catch, of the kinds that have spoiled real exams.
//! The functions are pure. `parikshactl paper check` prints the findings.

mod key;
mod languages;
mod letters;
mod neighbours;
pub(crate) mod rules;
mod same;
pub(crate) mod sound;
mod spoken;

use serde::Serialize;

pub(crate) use self::neighbours::LONE_PASSAGE_ADVICE;
use self::{languages::Pictures, letters::letters};
use super::draft::Draft;
use crate::fault::RowError;

/// The maximum number of findings listed for one file.
pub const FINDINGS_MAX: usize = 200;

/// A problem with a question that a person should check.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Finding {
    /// Whether the paper may be used as it is.
    pub severity: Severity,
    /// The line of the file on which the question begins.
    pub line: u64,
    /// What is wrong and what to do.
    pub problem: String,
}

/// How bad a finding is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Severity {
    /// The question cannot be used until the problem is fixed.
    Blocks,
    /// The question may be intended as it is.
    Warns,
}

impl Finding {
    fn blocks(draft: &Draft, problem: String) -> Self {
        Self {
            severity: Severity::Blocks,
            line: draft.line,
            problem,
        }
    }

    fn warns(draft: &Draft, problem: String) -> Self {
        Self {
            severity: Severity::Warns,
            line: draft.line,
            problem,
        }
    }
}

impl From<Finding> for RowError {
    fn from(finding: Finding) -> Self {
        Self::whole(finding.line, finding.problem)
    }
}

/// Checks the drafts of one file, singly and against each other. Returns at most [`FINDINGS_MAX`] findings, sorted by
/// line. A finding has only a line number, so in a workbook whose sheets are sections it identifies the row but not the
/// sheet.
pub fn findings(drafts: &[Draft]) -> Vec<Finding> {
    of_drafts(drafts, Pictures::Shared)
}

/// Like [`findings`], but for a paper with one document per language. Its pictures may differ between languages,
/// because diagrams have translated labels.
pub(crate) fn of_documents(drafts: &[Draft]) -> Vec<Finding> {
    of_drafts(drafts, Pictures::Translatable)
}

fn of_drafts(drafts: &[Draft], pictures: Pictures) -> Vec<Finding> {
    let mut found = of_any_format(drafts.iter(), pictures);
    found.extend(rules::minimums_of_drafts(drafts));
    for draft in drafts {
        found.extend(same::options(draft));
        found.extend(key::missing(draft));
        found.extend(
            draft
                .remarks
                .iter()
                .map(|remark| Finding::warns(draft, remark.clone())),
        );
    }
    limit(&mut found);
    found
}

/// Truncates `findings` to [`FINDINGS_MAX`], and sorts them by line. Warnings are dropped first, so that they can never
/// hide a blocking finding.
pub(crate) fn limit(findings: &mut Vec<Finding>) {
    if findings.len() > FINDINGS_MAX {
        findings.sort_by_key(|finding| (finding.severity == Severity::Warns, finding.line));
        findings.truncate(FINDINGS_MAX);
    }
    findings.sort_by_key(|finding| finding.line);
}

/// Like [`findings`], but without the checks that the table reader makes itself.
pub(crate) fn of_table<'a>(drafts: impl Iterator<Item = &'a Draft> + Clone) -> Vec<Finding> {
    of_any_format(drafts, Pictures::Shared)
}

fn of_any_format<'a>(drafts: impl Iterator<Item = &'a Draft> + Clone, pictures: Pictures) -> Vec<Finding> {
    let mut found = same::stems(drafts.clone());
    found.extend(neighbours::sections(drafts.clone()));
    found.extend(neighbours::electives(drafts.clone()));
    found.extend(neighbours::passages(drafts.clone()));
    let languages = languages::all(drafts.clone());
    for draft in drafts {
        found.extend(letters(draft));
        found.extend(languages::differences(draft, &languages, pictures));
        found.extend(languages::images(draft));
    }
    limit(&mut found);
    found
}

#[cfg(test)]
mod tests;
