//! Makes admit cards as PDF. Each person gets a page with their name, number and access code, the place and time of
//! each exam, instructions, and a QR code of the address where they sign in.
//!
//! The program `pariksha-cards` reads cards from its standard input with a [`card_format::CardReader`] and writes
//! files; `parikshactl candidate cards` runs it. It is a separate program so that the servers neither contain a typesetter
//! nor wait for one to compile.
//!
//! [`making::Making`] reads each card, and checks every character against the [`fonts::Fonts`]. [`press::Press`]
//! typesets a document of one to a few hundred cards, and [`output::Output`] writes it. Access codes exist only in
//! memory and in the output files, which only their owner may read.

pub mod fonts;
pub mod making;
pub mod output;
pub mod photo;
pub mod press;
mod soft_break;
