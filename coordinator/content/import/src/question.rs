//! Questions apart from any format: the drafts that importers make, their checks and limits, and their way into a paper.

pub mod check;
pub mod draft;
pub mod drafts;
pub(crate) mod keep_order;
pub(crate) mod limits;
pub(crate) mod questions;
pub(crate) mod tags;
