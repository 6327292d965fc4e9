//! Turns the warnings from [`crate::mark::scoring::staleness`] into two columns of every table of totals.

use ops_api::{ScoreWarning, WarningKind};

/// The cells `outdated` and `warnings`, the same in all rows of a set.
#[derive(Debug, Clone, Default)]
pub(crate) struct WarningCells {
    pub(super) outdated: String,
    pub(super) warnings: String,
}

impl WarningCells {
    /// Builds the cells from the warnings that concern the whole set. They go into the exported file because its
    /// readers do not see the terminal's warnings. Warnings about single candidates are left out, because their rows
    /// show them.
    pub(crate) fn of(warnings: &[ScoreWarning]) -> Self {
        let kinds = warnings.iter().filter(|warning| {
            !warning.outdated
                && !matches!(
                    warning.kind,
                    WarningKind::Review | WarningKind::Roster | WarningKind::Policy
                )
        });
        let kinds: Vec<String> = kinds.map(|warning| warning.kind.name()).collect();
        Self {
            outdated: ScoreWarning::why_outdated(warnings).unwrap_or_default(),
            warnings: kinds.join("; "),
        }
    }
}
