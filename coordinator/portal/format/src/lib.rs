//! The formats that the centre and the portal share. `docs/reference/portal.md` specifies them.
//!
//! The centre sends a portal [signed files](signed_file), over the network or on a USB drive. Each is self-contained:
//!
//! | [`FileName`] | contains | is rewritten |
//! |---|---|---|
//! | [`board`] | notices, and which portal accepts objections | when either changes |
//! | [`publication`] | papers, keys, the Merkle tree, and each candidate's encrypted record and certificate | never |
//! | [`codes`] | each candidate's [`RecordKey`], wrapped under their access code | when a code is replaced |
//! | [`schedule`] | when publications go live, and the board's answers to objections | when either changes |
//! | [`marks`] | of a test: each candidate's encrypted marks, and whether ranks are shown | when anything of the test changes |
//! | [`completions`] | of a programme: its encrypted certificates of completion | when one changes, or its holder's code |
//!
//! The portal returns each candidate's encrypted [`objections`]. [`wire`] has the HTTP routes for both directions.
//!
//! This crate uses no clock, network or randomness. It reads and writes only the files that it is given, with blocking
//! calls.

pub mod board;
pub mod certificate;
pub mod codes;
pub mod completions;
mod error;
mod invitation;
mod keys;
pub mod marks;
mod name;
pub mod objections;
pub mod publication;
pub mod schedule;
pub mod signed_file;
mod table;
#[cfg(test)]
mod tests;
mod tree;
pub mod wire;

pub use error::Error;
pub use invitation::Invitation;
pub use keys::{CentreKey, PortalKeys, RecordKey};
pub use name::{ExamFile, FileName, is_exam_name};
