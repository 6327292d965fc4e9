//! Closing an exam: the officers' request, the answer sheets that the closing signs, and the checks of those sheets.
//!
//! `differences` lists what changed in an exam after it opened. `receipts` checks a single submission, and `screening`
//! compares pairs of sheets.

pub(crate) mod closings;
pub(crate) mod differences;
pub(crate) mod endings;
pub(crate) mod receipts;
pub(crate) mod screening;
pub mod sheets;
