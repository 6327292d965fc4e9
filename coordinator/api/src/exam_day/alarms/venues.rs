//! Problems at venues that have their own nodes. There may be hundreds at once, so one alarm covers all venues of a
//! district that have the same cause.

use protocol::wording::first_few;
use serde::{Deserialize, Serialize};

use super::Severity;

/// The maximum number of venues that a sentence names. The others are only counted.
const NAMED_MAX: usize = 3;

/// What is wrong at a venue. The most urgent cause comes first. Most concern a sitting that is open, or opens within 30
/// minutes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum VenueCause {
    /// No node has joined, or every connected node lacks the paper.
    CannotBegin,
    /// The venue's nodes are connected, but nobody has begun ten minutes after the sitting opened.
    NobodyBegan,
    /// Candidates are sitting, but none has answered for ten minutes.
    NoAnswers,
    /// The venue was cut off before the paper was released, so it lacks the key.
    CutBeforeRelease,
    /// The venue is cut off and has not confirmed that it has the sitting with its paper. This is reported from a day
    /// before the sitting.
    NotDelivered,
    /// The venue is cut off, or its answers arrive late. If only its connection to the centre is down, the exam goes
    /// on.
    NotHeard,
    /// A sitting has ended, and the venue has not confirmed that it has delivered all answers. The alarm stays until
    /// the venue confirms, or is written off.
    AnswersOutstanding,
    /// A node joined after the paper was released, and so got the key at once.
    JoinedLate,
    /// A node says that it is not ready.
    NotReady,
    /// One node is out of contact, or the nodes do not reach each other, so new answers are stored on only one disk.
    OneDisk,
    /// A certificate expires soon, or something else needs an engineer.
    Upkeep,
}

/// One of the venues that an alarm concerns.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct TroubledVenue {
    /// The venue's name, as it was imported.
    pub name: String,
    /// The number of the venue's candidates in the alarm's sitting who could be affected. Zero if the alarm has no
    /// sitting, and for `not-delivered` until 30 minutes before the sitting opens.
    pub candidates: u64,
    /// When the problem began at this venue, in milliseconds since 1970 (UTC). Absent if the centre does not know.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since: Option<i64>,
    /// What the centre knows, in English.
    pub detail: String,
}

impl VenueCause {
    /// Returns the name that is used in JSON and in the labels of metrics.
    pub fn name(self) -> &'static str {
        match self {
            Self::CannotBegin => "cannot-begin",
            Self::NobodyBegan => "nobody-began",
            Self::NoAnswers => "no-answers",
            Self::CutBeforeRelease => "cut-before-release",
            Self::NotDelivered => "not-delivered",
            Self::NotHeard => "not-heard",
            Self::AnswersOutstanding => "answers-outstanding",
            Self::JoinedLate => "joined-late",
            Self::NotReady => "not-ready",
            Self::OneDisk => "one-disk",
            Self::Upkeep => "upkeep",
        }
    }

    pub(super) fn severity(self) -> Severity {
        if self <= Self::AnswersOutstanding {
            Severity::Critical
        } else {
            Severity::Warning
        }
    }

    /// Describes the problem at `venues`, such as `2 exam centres not heard (A, B)`.
    pub(super) fn problem(self, venues: &[TroubledVenue]) -> String {
        let what = match self {
            Self::CannotBegin => "where nobody can begin",
            Self::NobodyBegan => "where nobody has begun",
            Self::NoAnswers => "where nobody answers any more",
            Self::CutBeforeRelease => "cut off before the paper was released",
            Self::NotDelivered => "cut off without the sitting and its paper",
            Self::NotHeard => "not heard",
            Self::AnswersOutstanding => "whose answers have not all arrived",
            Self::JoinedLate => "where an exam server joined after the release",
            Self::NotReady => "with an exam server that is not ready",
            Self::OneDisk => "where new answers are on one disk",
            Self::Upkeep => "in need of an engineer",
        };
        let names = first_names(venues.iter().map(|one| one.name.as_str()));
        match venues {
            [one] => format!("1 exam centre {what} ({names}: {})", one.detail),
            _ => format!("{} exam centres {what} ({names})", venues.len()),
        }
    }

    pub(super) fn remedy(self) -> &'static str {
        match self {
            Self::CutBeforeRelease => {
                ". Mend the line, or have the paper opened there with the officers' shares"
            }
            Self::NotDelivered => ". Mend the line, or send a bundle",
            Self::NotHeard => ". If only the line is down, the exam goes on. Telephone the district",
            Self::AnswersOutstanding => {
                ". Telephone the district: give those exam servers a line, or carry their logs, and wipe no disk. If a disk is lost, write it off"
            }
            Self::JoinedLate => ". Ask the district who joined it, and remove it if nobody knows",
            Self::CannotBegin
            | Self::NobodyBegan
            | Self::NoAnswers
            | Self::NotReady
            | Self::OneDisk
            | Self::Upkeep => ". Telephone the district",
        }
    }
}

/// Lists the first few of `names` and counts the others, as in `A, B, C and 11 more`. A name that contains a comma is
/// quoted.
pub fn first_names<'a>(names: impl Iterator<Item = &'a str>) -> String {
    let quoted = |name: &str| {
        if name.contains(',') {
            format!("“{name}”")
        } else {
            name.to_owned()
        }
    };
    first_few(names.map(quoted), NAMED_MAX)
}
