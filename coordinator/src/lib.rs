//! The centre of Pariksha: the Raft-replicated registry, frames and results, the gateway that nodes link to, and the ops API, in
//! the program `pariksha-coordinator`.
//!
//! One direction: [`cli`] builds [`app`], which builds [`raft`] (the `Centre`), the [`gateway`] and the [`ops`] API around
//! it. The gateway and the API read the state and propose commands; only `raft` names openraft.

pub mod accept;
pub mod app;
mod authority;
mod backup_file;
pub mod cli;
pub mod clock;
mod clock_watch;
pub mod cluster_key;
pub mod config;
mod evidence;
mod founding_file;
pub mod gateway;
#[cfg(test)]
mod harness;
mod last_heard;
mod leader_duties;
mod lost_file;
mod members_file;
pub mod ops;
mod own_certificates;
mod own_duties;
mod paper_key;
mod pieces;
mod query;
pub mod raft;
mod score_pages;
pub mod scorer;
mod scripts;
pub mod sessions;
mod staleness;
pub mod visitors;
