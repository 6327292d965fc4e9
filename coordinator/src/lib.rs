//! The program `pariksha-coordinator`: its command line, its settings, and the wiring of the centre's crates.
//!
//! [`cli`] builds [`app`], which starts the layers from the bottom up: [`cluster`] around the [`state`] machine, the [`service`] for
//! people, and its two adapters [`ops_http`] and [`console`].

pub mod app;
pub mod cli;
pub mod config;
mod data_dir;
#[cfg(test)]
mod harness;
#[cfg(test)]
mod tests;
