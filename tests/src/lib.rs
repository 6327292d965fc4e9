//! What the whole-system tests stand on: a real cluster of processes ([`cluster`]), candidates that remember every
//! acknowledgement ([`crowd`]), papers with keys that the tests score themselves ([`exam`]), and the oracle that compares
//! what clients were told with what the centre holds ([`oracle`]). [`disk`] is a disk whose power can be cut. The benches and
//! the swarm send by [`http`], which costs them little, and see by [`process`] what it costs others. [`portal`] runs a portal, with or
//! without a centre, and [`one_pc`] runs `pariksha serve`.

#![allow(
    clippy::missing_panics_doc,
    reason = "a test harness says what is wrong by failing the test"
)]

#[cfg(test)]
mod access;
pub mod backup;
pub mod binary;
pub mod cluster;
pub mod cores;
pub mod crowd;
pub mod dialler;
pub mod disk;
pub mod exam;
pub mod folder;
pub mod http;
#[cfg(test)]
mod layers;
pub mod one_pc;
pub mod oracle;
pub mod portal;
pub mod process;
pub mod speed;

pub use fixtures::is_full;
