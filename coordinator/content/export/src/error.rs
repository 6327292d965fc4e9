//! Why a file cannot be made.

use rust_xlsxwriter::XlsxError;

/// Why a file cannot be made.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The library that writes workbooks failed, for example for want of temporary space.
    #[error("the workbook cannot be made: {0}")]
    Workbook(#[from] XlsxError),
    /// The scripts do not fit into a marker's workbook.
    #[error("the workbook cannot be made ({0}); write a .csv file")]
    MarkerWorkbook(XlsxError),
    /// The row with this number, from 1, is beyond the limits of a sheet.
    #[error("row {0} cannot stand in a workbook ({1}); write a .csv file")]
    Row(u32, XlsxError),
    /// Admit cards could not be made from a workbook with more rows than these.
    #[error("a workbook holds at most {0} access codes; write a .csv file")]
    TooManyCodes(usize),
    /// The CSV has no line break where one must have come.
    #[error("a row is longer than any should be")]
    RowTooLong,
    /// The CSV ends before its header line or within a row.
    #[error("the table broke off; export it again")]
    Truncated,
    /// A row has another number of cells than the header line, or is not UTF-8.
    #[error("a row of the table is damaged; export it again")]
    DamagedRow,
    /// The header line of this table is not the one of [`ops_api::tables`].
    #[error(
        "the main server's table {0} has other columns than this program knows; use the main server's version of it"
    )]
    UnknownColumns(&'static str),
    /// A list was asked for one district, and the exam has only these.
    #[error("the list has no such district; write one of: {0}")]
    UnknownDistrict(String),
    /// This cell stands in a column of numbers.
    #[error("`{0}` is not a number")]
    NotANumber(String),
    /// CSV cannot be read or written.
    #[error(transparent)]
    Csv(#[from] csv::Error),
    /// Parquet cannot be written.
    #[error(transparent)]
    Parquet(#[from] parquet::errors::ParquetError),
    /// The caller's writer failed.
    #[error(transparent)]
    Io(#[from] std::io::Error),
}
