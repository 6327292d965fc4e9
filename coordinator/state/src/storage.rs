//! Ordered maps whose every change is also a stored row. They know no rule of an exam.

pub(crate) mod any_table;
pub(crate) mod paged_table;
pub(crate) mod row;
pub(crate) mod table;
