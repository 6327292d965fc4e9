//! Maintenance of whole logs on this disk: retention, recovery after damage, and export to a file. Writing and reading
//! frames is the work of [`crate::log`].

pub mod export;
pub mod refetch;
pub mod retention;
pub mod salvage;
