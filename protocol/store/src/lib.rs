//! The durable sled wrapper: a commit either reaches the disk or returns an error.
//!
//! Its main modules are:
//! * [`durable`]: rows in a sled tree that are really durable once [`durable::Durable::commit`] returns. The
//!   coordinator's state machine uses it directly.
//! * [`frames`]: one log of frames in one directory, built on [`durable`]. It is fully verified when it is opened, and
//!   its head is stored outside sled. A node stores its own log and its copies of peers' logs this way.
//! * [`memory`]: an in-memory log that can simulate crashes, for testing the code that uses logs.
//!
//! In addition, [`whole_file`] writes small files atomically, [`page_cache`] forces reads to come from the disk,
//! [`disk`] monitors free space, and [`protected_files`] restores deleted files that a daemon needs in order to start.
//! [`held_file`] writes back open files, and sets aside what would otherwise be destroyed.
//!
//! Damage is reported as a value, not a panic. A directory that cannot be trusted yields a [`Doubt`], and
//! [`frames::quarantine`] moves it aside without deleting anything.

mod directory;
pub mod disk;
pub mod durable;
mod error;
pub mod exported;
pub mod frames;
pub mod held_file;
pub mod memory;
pub mod page_cache;
pub mod protected_files;
mod settings;
pub mod whole_file;

pub use error::{Doubt, OpenError, StoreError};
pub use settings::{Settings, SyncMode};
