//! An exam's list of results as the board declares it: a workbook, and a printable page. Both only lay out what the
//! centre has computed.

pub mod by_venue;
mod list;
mod overview;
mod page;
#[cfg(test)]
mod tests;
mod workbook;

pub use self::{
    overview::Heading,
    page::{BEGINNING, PageOptions, page},
    workbook::{workbook, workbook_with_questions},
};
