//! The tables that the variants of [`crate::Command`] change directly. A new table belongs in a module under `subjects`
//! instead.

pub(crate) mod attempt;
pub(crate) mod audit;
pub(crate) mod blobs;
pub(crate) mod cohorts;
pub(crate) mod decisions;
pub(crate) mod duty;
pub(crate) mod evidence;
pub(crate) mod ledger;
pub(crate) mod marks;
pub(crate) mod milestones;
pub(crate) mod person;
pub(crate) mod registry;
pub(crate) mod remainder;
pub(crate) mod tally;
