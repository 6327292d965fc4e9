//! Admit cards. The centre decides who gets a card and what it shows, but stores no access codes: the caller supplies
//! them, and the centre verifies them.
//!
//! `export::cards` carries out these steps for the console and for `parikshactl`.

use std::{collections::BTreeMap, fmt};

use papers::cards::{AdmitCard, CardContact};
use protocol::ids::{CandidateId, SittingId};
use serde::{Deserialize, Serialize};

use crate::operation::operations;

/// The maximum number of candidates in one [`ReadCards`].
pub const CARDS_READ_MAX: usize = 500;

/// The maximum number of access codes for one person in a [`ReadCards`].
pub const CODES_TRIED_MAX: usize = 64;

/// The maximum number of cards in one [`NoteCards`].
pub const CARDS_NOTED_MAX: usize = 2000;

operations! {
    /// Lists who gets an admit card, by venue, hall and seat. Changes nothing.
    Post "/api/v1/cards/plan", Records,
    PlanCards {} with CardSelection => CardPlan;

    /// Returns the contents of the admit cards of up to 500 people. It also reports which of each person's supplied
    /// access codes works. Changes nothing.
    Post "/api/v1/cards/read", Records [Shows("admit cards")],
    ReadCards {} with CardsWanted => Vec<CardRow>;

    /// Records that up to 2,000 admit cards were made. After a later change, the centre can then tell which of them are
    /// outdated.
    Post "/api/v1/exams/{exam}/cards", Manage,
    NoteCards { exam: String } with Vec<CardMade> => ();
}

/// Whose admit cards are wanted: the candidates of some exams, or those of one sitting.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct CardSelection {
    /// The exams' names. Somebody who is in several gets one card.
    pub exams: Vec<String>,
    /// Instead of `exams`: a single sitting of an exam, such as a resit.
    pub sitting: Option<SittingId>,
    /// Selects only the candidates who sit in this district, given by name or number.
    pub district: Option<String>,
    /// Selects only the candidates who sit in venues of this name. An empty name selects the candidates without a
    /// venue.
    pub venue: Option<String>,
    /// Selects only the candidates whose card is outdated or was never made.
    pub outdated: bool,
}

/// Who gets a card.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CardPlan {
    /// The candidates, grouped by district and venue. Each appears once, at the venue of their earliest selected exam.
    pub venues: Vec<VenueCards>,
    /// The candidates who get no card, because they have no coming sitting in the selected exams.
    pub without_sitting: Vec<CandidateId>,
    /// What every card says about the board and its portal.
    #[serde(default)]
    pub contact: CardContact,
    /// What the cards will lack, in English, each with what to do.
    #[serde(default)]
    pub warnings: Vec<String>,
}

/// The candidates of one venue.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct VenueCards {
    /// The district's name.
    pub district: String,
    /// The venue's name; empty for the candidates without a venue.
    pub venue: String,
    /// The number of the venue's own nodes that have joined. Absent if the district's nodes serve the venue.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub own_nodes: Option<usize>,
    /// The candidates' numbers, sorted by hall and seat.
    pub candidates: Vec<CandidateId>,
}

/// A request for the admit cards of some candidates in a `CardPlan`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct CardsWanted {
    /// The `sitting` of the selection from which the plan was made. It changes no card, because a card lists all of
    /// a person's coming sittings.
    pub sitting: Option<SittingId>,
    /// The people whose cards are wanted. The reply has one row for each, in this order.
    pub people: Vec<CardCodes>,
}

/// The access codes that the caller has on file for one person.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct CardCodes {
    /// The number of the candidate whose card it is.
    pub number: CandidateId,
    /// Up to 64 access codes to try; may be empty.
    pub codes: Vec<String>,
}

/// One person's card as the centre knows it now.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CardRow {
    /// The card's contents, without the access code. It has a sign-in address only if the venue has its own nodes. It
    /// lists no exams if the candidate has nothing to sit.
    pub card: AdmitCard,
    /// The index of the supplied access code that works, from 0. Null if none works.
    pub working_code: Option<usize>,
    /// The card's fingerprint for each exam, by the exam's name. Send it back when recording that the card was made.
    pub fingerprints: BTreeMap<String, u64>,
    /// Whether the candidate number is also somebody else's application number, and so cannot be used as a file name.
    pub is_number_ambiguous: bool,
    /// The possible file names of the person's photo, in lower case and without an extension. The first that exists is
    /// used.
    #[serde(default)]
    pub photo_names: Vec<String>,
}

/// A card that was made.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct CardMade {
    /// The number of the candidate whose card it is.
    pub number: CandidateId,
    /// The fingerprint that was returned with the card.
    pub fingerprint: u64,
}

impl fmt::Debug for CardCodes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "CardCodes(candidate {}, not shown)", self.number)
    }
}
