//! What the centre and the portal must agree on. `docs/reference/portal.md` has the formats.
//!
//! The centre gives a portal [signed files](signed_file), over the network or on a stick. Each is whole by itself:
//!
//! | [`FileName`] | holds | changes |
//! |---|---|---|
//! | [`board`] | notices, and which portal takes objections | with either |
//! | [`publication`] | papers, keys, the tree, and each candidate's encrypted record and certificate | never |
//! | [`codes`] | each candidate's [`RecordKey`], wrapped under their access code | with a new code |
//! | [`schedule`] | when publications go live, and the board's answers to objections | with either |
//!
//! The portal gives back each candidate's encrypted [`objections`]. [`wire`] has the routes that carry both.
//!
//! No clock, no network and no randomness. It reads and writes only the files that it is handed, and those calls block.

pub mod board;
pub mod certificate;
pub mod codes;
mod error;
mod invitation;
mod keys;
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
