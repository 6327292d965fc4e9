//! The commands for marking and scoring: `marks`, `paper key`, the exports and analyses of `sitting`, and the older
//! `result`.

pub(crate) mod corrections;
pub(crate) mod keys;
pub(crate) mod marks;
pub(crate) mod stored_scores;
