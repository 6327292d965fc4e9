//! CSV files and workbooks as rows under named columns. Papers, corrections, rosters and marks are read on top of this.

pub(crate) mod header;
pub(crate) mod kind;
pub mod mapping;
pub(crate) mod names;
pub mod spreadsheet;
pub(crate) mod table;
pub(crate) mod vocabulary;
