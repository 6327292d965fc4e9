//! Operations used while candidates sit: the status and its alarms, amendments to sittings, halls, cases, and which
//! sites have delivered their answers.
//!
//! `attempt_counts` counts candidates without reading any attempt. `attempt_scan` reads the attempts, for the few
//! queries that need them.

pub(crate) mod amendments;
pub(crate) mod attempt_counts;
pub(crate) mod attempt_scan;
pub(crate) mod cases;
pub(crate) mod deliveries;
pub(crate) mod halls;
pub(crate) mod status;
