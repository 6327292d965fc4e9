//! The commands for exam day: `readiness`, `status`, `hall`, `attempt`, `case`, `incident` and `sitting write-off`.

pub(crate) mod attempts;
pub(crate) mod cases;
pub(crate) mod halls;
pub(crate) mod incidents;
pub(crate) mod readiness;
pub(crate) mod status;
pub(crate) mod write_off;
