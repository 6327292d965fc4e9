//! One person's admit card with all their exams, as facts in no language. [`super::CardText`] puts it into words.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Card, CardContact, Sheet};

const MS_PER_MINUTE: i64 = 60_000;

/// One person's card. Every text may be empty, and is then left out.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct AdmitCard {
    /// The name of the board that holds the exams.
    pub board: String,
    /// The number that they sign in with.
    pub number: u32,
    /// Their name as it is shown.
    pub name: String,
    /// The access code as it is printed. The centre leaves it empty.
    pub access_code: String,
    /// The earliest first, and those without times last.
    pub exams: Vec<CardExam>,
    /// Whether its number and code also open the portal. A sitting by batch has no results there.
    pub opens_portal: bool,
    /// The centre leaves it out, and sends it once with the plan.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub contact: Option<CardContact>,
    /// The name of a file in the typesetter's folder of photos. The centre leaves it out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub photo: Option<String>,
}

/// One exam on a card, or a sitting by batch.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct CardExam {
    /// What candidates see it called.
    pub title: String,
    /// The application site's number.
    pub application: String,
    /// A roll number other than that.
    pub roll: String,
    /// Null while they have no sitting in this exam.
    pub times: Option<CardTimes>,
    /// The name of the district in which they sit.
    pub district: String,
    /// The school or college.
    pub venue: String,
    /// The venue's postal address; may be empty.
    pub venue_address: String,
    /// The room in it.
    pub hall: String,
    /// Their place in that room.
    pub seat: String,
    /// Only of a sitting by batch.
    pub batch: String,
    /// The part of the day, which only a roster's file has.
    pub slot: String,
    /// The code of a language, such as `mr`.
    pub medium: String,
    /// Their electives, as the paper names them.
    pub subjects: Vec<String>,
    /// Where they sign in: what the QR code holds. The centre leaves it empty.
    pub sign_in_url: String,
}

/// When one person sits. Instants are milliseconds since 1970.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct CardTimes {
    /// When they must be at the venue. A sitting by batch has no such time.
    pub report_ms: Option<i64>,
    /// From when they may begin.
    pub opens_ms: i64,
    /// Their latest deadline, with their extra time.
    pub ends_ms: i64,
    /// How long their attempt may last, with their extra time.
    pub duration_ms: i64,
    /// How much of that is extra time.
    pub extra_ms: i64,
}

impl AdmitCard {
    /// The application number of the first exam that has one.
    pub fn application(&self) -> Option<&str> {
        let mut all = self.exams.iter().map(|exam| exam.application.as_str());
        all.find(|application| !application.is_empty())
    }

    /// Whether it has a seat for each exam that has times.
    pub fn is_seated(&self) -> bool {
        self.exams
            .iter()
            .all(|exam| exam.times.is_none() || !exam.seat.is_empty())
    }

    /// A card of a [`super::Job`]. That does not say how much of its minutes is extra time, so the end is given without it.
    pub fn of_sheet(sheet: &Sheet, card: Card) -> Self {
        let times = CardTimes {
            opens_ms: sheet.opens_ms,
            ends_ms: sheet.closes_ms,
            duration_ms: i64::from(card.minutes) * MS_PER_MINUTE,
            ..CardTimes::default()
        };
        // Minutes that the window cannot hold are extra time, which moves the end.
        let ends_ms = times
            .ends_ms
            .max(times.opens_ms.saturating_add(times.duration_ms));
        let exam = CardExam {
            title: sheet.title.clone(),
            roll: card.roll,
            times: Some(CardTimes { ends_ms, ..times }),
            district: card.district,
            venue: card.centre,
            seat: card.seat,
            batch: card.batch,
            slot: card.slot,
            sign_in_url: card.address,
            ..CardExam::default()
        };
        Self {
            number: card.number,
            name: card.name,
            access_code: card.access_code,
            exams: vec![exam],
            ..Self::default()
        }
    }
}

impl CardTimes {
    /// The last instant at which a start gives the full time. `None` for a fixed sitting, where that is the opening.
    pub fn full_time_until_ms(&self) -> Option<i64> {
        let latest = self.ends_ms.saturating_sub(self.duration_ms);
        (latest.saturating_sub(self.opens_ms) >= MS_PER_MINUTE).then_some(latest)
    }

    /// The whole minutes of somebody who begins at the opening. A window may be shorter than the duration.
    pub fn minutes(&self) -> i64 {
        self.duration_ms.min(self.ends_ms.saturating_sub(self.opens_ms)) / MS_PER_MINUTE
    }

    /// The whole minutes of extra time among them.
    pub fn extra_minutes(&self) -> i64 {
        self.extra_ms / MS_PER_MINUTE
    }
}

impl fmt::Debug for AdmitCard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "AdmitCard(candidate {}, not shown)", self.number)
    }
}
