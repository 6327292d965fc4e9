//! Operations used while candidates sit: the status and its alarms, amendments to sittings, halls, cases, and which
//! sites have delivered their answers.

pub(crate) mod amendments;
pub(crate) mod board_days;
pub(crate) mod cases;
pub(crate) mod days;
pub(crate) mod deliveries;
pub(crate) mod halls;
pub(crate) mod outages;
pub(crate) mod status;
