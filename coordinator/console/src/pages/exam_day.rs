//! The pages for the day on which candidates sit: Today, readiness, amendments to sittings, halls and cases.

pub(crate) mod amendments;
pub(crate) mod cases;
pub(crate) mod halls;
pub(crate) mod problems;
pub(crate) mod readiness;
pub(crate) mod sitting_summary;
pub(crate) mod test_attendance;
pub(crate) mod today;
pub(crate) mod troubled_venues;
