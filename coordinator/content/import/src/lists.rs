//! Reads the board's lists of people and places: [`applications`], class lists ([`names`]), the [`people`] under an
//! order, and [`venues`]. The crate `lists` interprets their rows with the centre's data.

pub mod applications;
mod cells;
mod headers;
pub mod names;
mod needs;
pub mod one_roster;
mod sheets;
mod source;
pub mod values;
pub mod venues;
mod weak_codes;

pub use self::applications::people;
pub(crate) use self::source::Source;
pub use self::source::{LIST_BYTES_MAX, LIST_ROWS_MAX, WORKBOOK_ROWS_MAX, is_text};
