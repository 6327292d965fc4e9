//! The commands for marking and scoring: `marks`, `paper key`, and the exports and reports of `sitting`.

pub(crate) mod corrections;
pub(crate) mod keys;
pub(crate) mod marks;
pub(crate) mod stored_scores;
