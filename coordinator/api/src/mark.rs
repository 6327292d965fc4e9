//! From answers to marks: what markers give, key corrections, answers under review, and a sitting's stored scores.

pub mod corrections;
pub mod doubts;
pub(crate) mod keys;
pub mod marks;
pub(crate) mod review;
pub(crate) mod score_warnings;
pub mod stored_scores;
