//! Builds the report for a paper that a centre exported.

use super::{FileReport, Outcome};
use crate::{drafts::Refusal, exported_paper, format::Format};

pub(super) fn report(bytes: &[u8]) -> FileReport {
    let format = Some(Format::Exported);
    let imported = match exported_paper::paper(bytes, "checked") {
        Ok(imported) => imported,
        Err(errors) => {
            let mut report = FileReport::empty(format, Outcome::Refused);
            report.refused = errors.errors.into_iter().map(Refusal::from).collect();
            return report;
        }
    };
    let mut report = FileReport::empty(format, Outcome::Imported);
    report.items = imported.paper.items.len();
    report.deliverable = report.items;
    report.findings = exported_paper::findings(&imported.paper, &imported.key);
    for item in imported.paper.outline().items.values() {
        *report
            .interactions
            .entry(item.kind.name().to_owned())
            .or_default() += 1;
    }
    report
}
