//! Compares what the centre holds and publishes with what follows from the seed. It streams, keeps one bit for each answer, and
//! uses none of the product's merging or scoring.

pub(crate) mod declared;
mod ledger;
pub(crate) mod logs;
pub(crate) mod reports;
pub(crate) mod sheets;
pub(crate) mod tables;
