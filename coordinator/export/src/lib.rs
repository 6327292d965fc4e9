//! The files that the board hands out.

pub mod parquet_writer;
pub mod proof;
pub mod table_rows;
pub mod whole_rows;
pub mod wrapping;
