//! The centre of Pariksha: the Raft-replicated registry, frames and results, the gateway that nodes link to, and the ops API, in
//! the program `pariksha-coordinator`.
//!
//! One direction: [`cli`] builds [`app`], which builds [`raft`] (the `Centre`), the [`gateway`] for nodes and the `service` for people
//! around it; [`http`] serves the service as the ops API, and [`console`] as pages.
//! The gateway and the service read the state and propose commands; only `raft` names openraft. The service calls portals through `portal_client`.
//! They share `keys` (the cluster's secrets), `scoring`, and [`sessions`] (what nodes last reported).

pub mod app;
mod blocking_stream;
pub mod cli;
pub mod clock;
pub mod config;
pub mod console;
mod data_dir;
pub mod gateway;
#[cfg(test)]
mod harness;
pub mod http;
mod keys;
mod portal_client;
mod query;
pub mod raft;
mod scoring;
mod service;
pub mod sessions;
mod sheets;
