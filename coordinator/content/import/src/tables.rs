//! Reads CSV files and workbooks as rows under named columns. The importers of papers, corrections, lists and marks
//! build on this.

pub(crate) mod header;
pub(crate) mod kind;
pub mod mapping;
pub(crate) mod names;
pub mod spreadsheet;
pub(crate) mod table;
pub(crate) mod vocabulary;
