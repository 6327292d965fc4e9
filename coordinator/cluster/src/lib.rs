//! Everything that connects a coordinator to other machines: Raft consensus with its peers, and the links of the nodes.
//!
//! [`raft`] replicates the state machine, and provides the [`raft::Centre`] through which everything else reads the
//! state and proposes commands. [`gateway`] serves nodes, [`sessions`] stores what they last reported, and [`accept`]
//! hands each new link to Raft or the gateway. [`keys`] manages the cluster's secrets, and [`clock`] the time that a
//! majority agrees on. [`backup`] keeps a copy of everything on another disk, and [`evidence_files`] stores what
//! candidates attach to objections. [`history`] stores the history that a restore begins.

pub mod accept;
pub mod backup;
pub mod clock;
mod drive_files;
pub mod evidence_files;
pub mod gateway;
pub mod history;
pub mod keys;
mod listing;
pub mod raft;
#[cfg(any(test, feature = "samples"))]
pub mod samples;
pub mod sessions;
