//! Maintenance of whole logs on this disk: retention, recovery after damage, and export to a file. [`crate::log`]
//! writes and reads the frames.

pub mod export;
pub mod refetch;
pub mod retention;
pub mod salvage;
