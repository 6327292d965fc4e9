//! Questions independent of any file format: the drafts that importers produce, their checks and limits, and their
//! conversion to a paper.

pub mod check;
pub mod draft;
pub mod drafts;
pub mod explanation;
pub(crate) mod keep_order;
pub(crate) mod limits;
pub(crate) mod questions;
pub(crate) mod remains;
pub(crate) mod tags;
