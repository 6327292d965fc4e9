//! The halls of a sitting: the invigilators' sheets and codes, and the attendance that they report.

pub(crate) mod attendance;
pub(crate) mod codes;
pub(crate) mod reports;
pub(crate) mod sheets;
pub(crate) mod test_sheets;
