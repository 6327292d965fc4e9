//! The pages for sittings by batch, which belong to no exam: their list, and the import of the roster. New features do
//! not belong here.

pub(crate) mod batches;
pub(crate) mod roster;
