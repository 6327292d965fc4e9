//! The commands for marking and scoring: `marks`, `paper key`, and the exports and reports of `sitting`.

pub(crate) mod analysis;
pub(crate) mod corrections;
pub(crate) mod keys;
pub(crate) mod marks;
pub(crate) mod reconciliation;
pub(crate) mod records;
mod review;
pub(crate) mod score_warnings;
mod stored_scores;
