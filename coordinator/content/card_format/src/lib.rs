//! Admit cards as values: what stands on a card, whatever typesets it. An [`AdmitCard`] has the facts, and a [`CardText`] the words.
//! `parikshactl roster cards` hands cards to the program `pariksha-cards` with a [`CardWriter`]. A [`Job`] is the form of version 0.4,
//! with one sitting for all its cards; a [`CardReader`] reads both.
//!
//! Cards hold access codes in the clear, so `Debug` prints none, and they go through a pipe, never over a disk or a command line.
//!
//! This crate uses no other of ours, because the workspace of `pariksha-cards` builds it and its dependencies a second time.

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

/// What is the same on every card of a sitting.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Sheet {
    /// What people call the sitting.
    pub title: String,
    /// In which language the card speaks; names stay as they are.
    pub language: Language,
    /// From when an attempt may be started, in milliseconds since 1970.
    pub opens_ms: i64,
    /// The end of the sitting's window, in milliseconds since the Unix epoch.
    pub closes_ms: i64,
    /// Instructions instead of the ones that every card has; empty for those.
    pub instructions: Vec<String>,
}

/// One candidate's card.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Card {
    /// The number that they sign in with.
    pub number: u32,
    /// Name as it is shown.
    pub name: String,
    /// Roll number; empty for none, as all that follow up to the seat.
    pub roll: String,
    /// The candidate's batch, as the roster names it.
    pub batch: String,
    /// Which part of the day.
    pub slot: String,
    /// Where they are registered.
    pub district: String,
    /// The name of their exam centre.
    pub centre: String,
    /// At which place there.
    pub seat: String,
    /// How long their attempt lasts, extra time in it.
    pub minutes: u32,
    /// The access code as it is printed.
    pub access_code: String,
    /// Where they sign in: what the QR code holds.
    pub address: String,
}

impl fmt::Debug for Card {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Card(candidate {}, not shown)", self.number)
    }
}

#[cfg(test)]
mod tests;
