//! The data model of admit cards, independent of how they are typeset. An [`AdmitCard`] contains the data, and a
//! [`CardText`] the wording. `parikshactl candidate cards` sends cards to the program `pariksha-cards` with a
//! [`CardWriter`].
//!
//! Cards contain access codes in plain text, so `Debug` prints no code, and cards are passed through a pipe, never on
//! disk or on a command line.
//!
//! This crate depends on no other Pariksha crate, because the workspace of `pariksha-cards` builds it and its
//! dependencies a second time.

#![warn(missing_docs)]

mod admit_card;
mod contact;
mod language;
mod phrases;
pub mod qr;
mod stream;
mod text;
pub mod when;
pub mod words;

pub use self::{
    admit_card::{AdmitCard, CardExam, CardTimes},
    contact::CardContact,
    language::{Language, UnknownLanguage},
    stream::{CARDS_MAX, CardReader, CardWriter, Filing, Heading, StreamError},
    text::{CardText, ExamText, Fact},
};

#[cfg(test)]
mod tests;
