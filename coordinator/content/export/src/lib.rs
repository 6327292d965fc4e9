//! Writes the files that the board hands out; the counterpart of the `import` crate. The input is values or the
//! centre's CSV, and the output is bytes. The caller decides where they are stored or sent, and adds any advice that
//! names a command or a button.

pub mod access_codes;
pub mod analysis;
pub mod cards;
pub mod class_marks;
pub mod corrections;
mod csv_stream;
pub mod declared;
mod error;
pub mod hall_sheets;
pub mod invitations;
pub mod leads;
pub mod manifest;
pub mod preview;
pub mod proof;
pub mod report;
pub mod seb;
pub mod sheet;
pub mod slips;
pub mod table;
pub mod workbook;

pub use error::Error;
