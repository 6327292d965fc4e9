//! From answers to marks: what markers give, key corrections, answers under review, and a sitting's analysis and records.

pub mod analysis;
pub mod corrections;
pub mod doubts;
pub(crate) mod keys;
pub mod marks;
pub mod records;
pub mod review;
pub(crate) mod score_warnings;
pub mod stored_scores;
