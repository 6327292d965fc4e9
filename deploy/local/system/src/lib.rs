//! The program `pariksha`, which has three jobs. `serve` runs a real installation on one PC. `container` is the entry
//! point of the container image. [`demo`] runs a whole system with sample data on one machine, for `cargo run` and for
//! the tests. None uses another, and [`cli`] chooses between them.
//!
//! All run the production servers: `pariksha` executes itself as `pariksha-node`, `pariksha-coordinator`,
//! `pariksha-portal` and `parikshactl` ([`role`]). They share these modules:
//!
//! - [`process`] owns the child processes.
//! - `ctl` runs a short-lived child command.
//! - `own_centre` checks that `ctl` reaches the centre of its data directory.
//! - `provision` and `preflight` prepare data directories.
//! - `retry` waits for a server that is starting.
//! - `invocation` builds the commands that messages suggest.
//!
//! [`teacher`] is the client of a simulated candidate.

pub mod cli;
mod container;
mod ctl;
pub mod demo;
mod invocation;
mod own_centre;
mod preflight;
pub mod process;
mod provision;
mod retry;
pub mod role;
mod serve;
mod zone;

pub use teacher;
