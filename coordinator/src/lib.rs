//! The program `pariksha-coordinator`: its command line, its settings, and the wiring of the centre's crates.
//!
//! [`cli`] calls [`app`], which starts the layers from the bottom up: [`cluster`] around the [`state`] machine, the
//! [`service`] that implements the operations, and its two adapters [`ops_http`] and [`console`].

pub mod app;
pub mod cli;
pub mod config;
mod data_dir;
#[cfg(test)]
mod harness;
#[cfg(test)]
mod tests;
