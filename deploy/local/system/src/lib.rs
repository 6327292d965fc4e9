//! The whole system on one machine: three coordinators, six nodes in five districts and a portal as real child processes, with a
//! relay on every way between node and centre, and between the nodes of a district, that can be cut and healed.
//!
//! What runs is what runs in production: the program `pariksha` executes itself as `pariksha-node`, `pariksha-coordinator`, `pariksha-portal` and
//! `parikshactl` ([`role`]). The parts: [`plan`] says who there is, `ports` where, `preflight` prepares the directory,
//! [`relay`] carries the lines and [`line`] spoils them, [`process`] owns the children, `ctl` asks the centre, [`setup`]
//! makes the cluster, [`seed`] brings the [`sample`] into an empty one, [`system`] owns it all, [`control`] takes
//! [`commands`] from other terminals, `invocation` knows what people type here, [`teacher`] is a candidate's client (used by
//! the simulation here and by the whole-system tests).
//!
//! `serve` is no demonstration: it runs a real installation on one PC, with the same children.

pub mod cli;
pub mod commands;
mod conditions;
pub mod control;
mod ctl;
mod invocation;
pub mod line;
mod officers;
pub mod plan;
mod ports;
mod preflight;
pub mod process;
pub mod relay;
pub mod role;
pub mod sample;
pub mod seed;
mod serve;
pub mod setup;
mod sign_ins;
pub mod simulation;
pub mod status;
pub mod system;
mod welcome;

pub use teacher;
