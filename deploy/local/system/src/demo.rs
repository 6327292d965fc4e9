//! The demonstration: three coordinators, six nodes in five districts and a portal, all as child processes of one
//! program. The nodes' links pass through relays that can be cut and healed. The whole-system tests start it too.
//!
//! [`plan`] defines the machines, and `ports` chooses where they listen. [`relay`] carries the links, and [`line`]
//! degrades them. [`setup`] creates the cluster, and [`seed`] fills an empty cluster with the [`sample`]. [`system`]
//! owns all of it, and [`control`] accepts [`commands`] from other terminals.

pub(crate) mod cli;
pub mod commands;
mod conditions;
pub mod control;
pub mod line;
mod officers;
pub mod plan;
mod ports;
pub mod relay;
pub mod sample;
pub mod seed;
pub mod setup;
mod sign_ins;
pub mod simulation;
pub mod status;
pub mod system;
mod welcome;
