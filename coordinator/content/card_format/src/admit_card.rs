//! The data of one person's admit card, covering all their exams and independent of language. [`super::CardText`]
//! renders it as text.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::CardContact;

const MS_PER_MINUTE: i64 = 60_000;

/// One person's admit card. Any text field may be empty, and is then not printed.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct AdmitCard {
    /// The name of the board that holds the exams.
    pub board: String,
    /// The candidate number, used to sign in.
    pub number: u32,
    /// The candidate's display name.
    pub name: String,
    /// The access code in its printed form. The centre leaves it empty; the client fills it in from a codes file.
    pub access_code: String,
    /// The person's exams, earliest first. Exams without times come last.
    pub exams: Vec<CardExam>,
    /// The board's contact details. The centre omits them from each card, and sends them once, in the plan that lists
    /// who gets a card.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub contact: Option<CardContact>,
    /// The file name of the person's photo in the typesetter's photo folder. The centre omits it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub photo: Option<String>,
    /// The IANA name of the time zone in which the times are printed. It is omitted for India's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zone: Option<String>,
}

/// One exam on a card.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct CardExam {
    /// The exam's title as candidates see it.
    pub title: String,
    /// The application number from the board's application site.
    pub application: String,
    /// The roll number, if it differs from the application number.
    pub roll: String,
    /// The times of the candidate's sitting. Null while they have no sitting in this exam.
    pub times: Option<CardTimes>,
    /// The name of the district in which the candidate sits the exam.
    pub district: String,
    /// The name of the venue, such as a school or college.
    pub venue: String,
    /// The venue's postal address; may be empty.
    pub venue_address: String,
    /// The room within the venue.
    pub hall: String,
    /// The candidate's seat in the hall.
    pub seat: String,
    /// The code of the language in which the candidate takes the exam, such as `mr`.
    pub medium: String,
    /// The candidate's electives, as the paper names them.
    pub subjects: Vec<String>,
    /// The address at which the candidate signs in, which the QR code encodes. The centre fills it in only for a venue
    /// that has its own nodes.
    pub sign_in_url: String,
}

/// The times of one person's sitting. Instants are milliseconds since the Unix epoch.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct CardTimes {
    /// The time by which the candidate must be at the venue. If it is null, none is printed.
    pub report_ms: Option<i64>,
    /// The earliest time at which the candidate may begin.
    pub opens_ms: i64,
    /// The candidate's latest possible deadline, including extra time.
    pub ends_ms: i64,
    /// The maximum duration of the attempt, including extra time.
    pub duration_ms: i64,
    /// The part of `duration_ms` that is extra time.
    pub extra_ms: i64,
}

impl AdmitCard {
    /// Returns the application number of the first exam that has one.
    pub fn application(&self) -> Option<&str> {
        let mut all = self.exams.iter().map(|exam| exam.application.as_str());
        all.find(|application| !application.is_empty())
    }

    /// Returns whether the card has a seat for every exam that has times.
    pub fn is_seated(&self) -> bool {
        self.exams
            .iter()
            .all(|exam| exam.times.is_none() || !exam.seat.is_empty())
    }
}

impl CardTimes {
    /// Returns the latest start time that still gives the full duration. `None` for a fixed sitting, where that time is
    /// less than a minute after the opening.
    pub fn full_time_until_ms(&self) -> Option<i64> {
        let latest = self.ends_ms.saturating_sub(self.duration_ms);
        (latest.saturating_sub(self.opens_ms) >= MS_PER_MINUTE).then_some(latest)
    }

    /// Returns the whole minutes available to a candidate who begins at the opening. The window may be shorter than the
    /// duration.
    pub fn minutes(&self) -> i64 {
        self.duration_ms.min(self.ends_ms.saturating_sub(self.opens_ms)) / MS_PER_MINUTE
    }

    /// Returns the extra time in whole minutes.
    pub fn extra_minutes(&self) -> i64 {
        self.extra_ms / MS_PER_MINUTE
    }
}

impl fmt::Debug for AdmitCard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "AdmitCard(candidate {}, not shown)", self.number)
    }
}
