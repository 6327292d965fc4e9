//! The crate's error type.

use rust_xlsxwriter::XlsxError;

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("the workbook cannot be made: {0}")]
    Workbook(#[from] XlsxError),
    /// The scripts (candidates' written answers) do not fit into a marker's workbook.
    #[error("the workbook cannot be made ({0}); write a .csv file")]
    MarkerWorkbook(XlsxError),
    /// The row with this number (counted from 1) exceeds the limits of a worksheet.
    #[error("row {0} cannot stand in a workbook ({1}); write a .csv file")]
    Row(u32, XlsxError),
    /// There are more codes than this limit, so the workbook could not be read back to make admit cards.
    #[error("a workbook holds at most {0} access codes; write a .csv file")]
    TooManyCodes(usize),
    #[error("{people} people in {tests} tests are too many for one workbook; choose fewer tests")]
    TermTooLarge { people: usize, tests: usize },
    #[error("a row is longer than any should be")]
    RowTooLong,
    /// The CSV ends before its header line or within a row.
    #[error("the table broke off; export it again")]
    Truncated,
    /// A row has a different number of cells from the header line, or is not UTF-8.
    #[error("a row of the table is damaged; export it again")]
    DamagedRow,
    /// The header line of the named table does not have the expected columns, such as those in [`ops_api::tables`].
    #[error(
        "the main server's table {0} has other columns than this program knows; use the main server's version of it"
    )]
    UnknownColumns(&'static str),
    /// Contains the names of the exam's districts.
    #[error("the list has no such district; write one of: {0}")]
    UnknownDistrict(String),
    #[error("`{0}` is not a number")]
    NotANumber(String),
    #[error(transparent)]
    Csv(#[from] csv::Error),
    #[error(transparent)]
    Parquet(#[from] parquet::errors::ParquetError),
    /// The caller's writer failed.
    #[error(transparent)]
    Io(#[from] std::io::Error),
}
