//! The data model of admit cards, independent of how they are typeset. An [`AdmitCard`] contains the data, and a
//! [`CardText`] the wording. `parikshactl candidate cards` sends cards to the program `pariksha-cards` with a
//! [`CardWriter`]. A [`Job`] is the format of version 0.4, in which all cards share one sitting; a [`CardReader`] reads
//! both formats.
//!
//! Cards contain access codes in plain text, so `Debug` prints no code, and cards are passed through a pipe, never on
//! disk or on a command line.
//!
//! This crate depends on no other Pariksha crate, because the workspace of `pariksha-cards` builds it and its
//! dependencies a second time.

#![warn(missing_docs)]

mod admit_card;
mod contact;
mod job;
mod language;
mod phrases;
pub mod qr;
mod stream;
mod text;
pub mod when;
pub mod words;

use std::fmt;

use serde::{Deserialize, Serialize};

pub use self::{
    admit_card::{AdmitCard, CardExam, CardTimes},
    contact::CardContact,
    job::{CARDS_MAX, Job, JobError, LINE_BYTES_MAX},
    language::{Language, UnknownLanguage},
    stream::{CardReader, CardWriter, Filing, Heading},
    text::{CardText, ExamText, Fact},
};

/// The data that all cards of a sitting share.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Sheet {
    /// The sitting's title.
    pub title: String,
    /// The language in which the cards are printed. Names are not translated.
    pub language: Language,
    /// The earliest time at which an attempt may start, in milliseconds since the Unix epoch.
    pub opens_ms: i64,
    /// The end of the sitting's window, in milliseconds since the Unix epoch.
    pub closes_ms: i64,
    /// Custom instructions that replace the default ones. Empty to use the defaults.
    pub instructions: Vec<String>,
}

/// One candidate's card.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Card {
    /// The candidate number, used to sign in.
    pub number: u32,
    /// The candidate's display name.
    pub name: String,
    /// The roll number. This field and those that follow, up to `seat`, are empty if unknown.
    pub roll: String,
    /// The candidate's batch, as the roster names it.
    pub batch: String,
    /// The part of the day in which the candidate sits.
    pub slot: String,
    /// The district in which the candidate is registered.
    pub district: String,
    /// The name of the candidate's venue.
    pub centre: String,
    /// The candidate's seat at the venue.
    pub seat: String,
    /// The duration of the attempt in minutes, including extra time.
    pub minutes: u32,
    /// The access code in its printed form.
    pub access_code: String,
    /// The address at which the candidate signs in, which the QR code encodes.
    pub address: String,
}

impl fmt::Debug for Card {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Card(candidate {}, not shown)", self.number)
    }
}

#[cfg(test)]
mod tests;
