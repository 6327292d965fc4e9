//! Definitions that an exam's page and the forms for its shifts share, so that they agree.

use ops_api::{PaperRow, SittingRow};

/// How long before its shift the form proposes to release each paper.
pub(crate) const LEAD_MINUTES: u16 = 30;

/// Returns the papers that are not withdrawn and that no sitting uses.
pub(crate) fn unused<'a>(
    papers: &'a [PaperRow],
    sittings: &[SittingRow],
) -> impl Iterator<Item = &'a PaperRow> {
    papers
        .iter()
        .filter(|one| !one.withdrawn && !sittings.iter().any(|row| row.paper == one.paper))
}
