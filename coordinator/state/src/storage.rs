//! Ordered maps that emit every change as a row to be stored. They contain no exam logic.

pub(crate) mod any_table;
pub(crate) mod paged_table;
pub(crate) mod row;
pub(crate) mod table;
