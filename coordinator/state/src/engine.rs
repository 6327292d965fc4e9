//! Runs the state machine: applies commands, counts approvals, restores and evicts rows, and checks the invariants.

pub(crate) mod apply;
pub(crate) mod approvals;
pub(crate) mod check;
pub(crate) mod directory;
pub(crate) mod dry_run;
pub(crate) mod eviction;
pub(crate) mod level;
pub(crate) mod needs;
pub(crate) mod pack;
pub(crate) mod refold;
pub(crate) mod restore;
