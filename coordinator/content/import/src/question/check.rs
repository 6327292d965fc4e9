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

use std::collections::BTreeMap;

use serde::Serialize;

use self::letters::letters;
pub(crate) use self::{key::accepted, languages::Pictures, neighbours::alike, same::TWICE};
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
    let mut found = by_draft(drafts, Pictures::Shared).concat();
    found.extend(rules::minimums_of_drafts(drafts));
    limit(&mut found);
    found
}

/// Returns the findings of each draft. Every format is checked by this function.
pub(crate) fn by_draft(drafts: &[Draft], pictures: Pictures) -> Vec<Vec<Finding>> {
    let mut of_file = [
        neighbours::sections(drafts.iter()),
        neighbours::electives(drafts.iter()),
    ]
    .concat();
    of_file.extend(neighbours::usual_key(drafts));
    // A document states which questions a passage covers.
    if pictures == Pictures::Shared {
        of_file.extend(neighbours::passages(drafts.iter()));
    }
    let mut by_line = BTreeMap::<u64, Vec<Finding>>::new();
    for finding in of_file {
        by_line.entry(finding.line).or_default().push(finding);
    }
    let languages = languages::all(drafts.iter());
    let each = drafts.iter().zip(same::stems(drafts)).map(|(draft, twice)| {
        let mut found = Vec::from_iter(twice);
        found.extend(by_line.remove(&draft.line).unwrap_or_default());
        found.extend(letters(draft));
        found.extend(languages::differences(draft, &languages, pictures));
        found.extend(languages::images(draft));
        found.extend(same::options(draft));
        found.extend(key::missing(draft));
        found.extend(
            draft
                .remarks
                .iter()
                .map(|remark| Finding::warns(draft, remark.clone())),
        );
        found
    });
    each.collect()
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

#[cfg(test)]
mod tests;
