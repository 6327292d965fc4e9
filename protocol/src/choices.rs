//! What a candidate chose at registration: the medium (the language of the questions), and the electives whose sections
//! they get.

mod items;

use std::{collections::BTreeSet, fmt, str::FromStr};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub use self::items::{ElectiveItems, ElectiveMask, PAPER_ELECTIVES_MAX};
use crate::{
    ids::{CandidateId, GrantId},
    merge::MergedAttempt,
    record::Event,
    time::Instant,
};

/// The id of the incident note that fixes an attempt's electives. It is stored in logs, so never change it.
pub const NOTE_ID: GrantId = GrantId(0x454c_4543_0000);

/// The maximum number of electives of one candidate.
pub const ELECTIVES_MAX: usize = 8;

const NAME_BYTES_MAX: usize = 100;

/// Low enough that all of a candidate's elective names fit into one incident note.
const NAME_CHARS_MAX: usize = 50;

/// An elective's name, in lower case with single spaces. A paper labels its optional sections with it, and a candidate
/// list chooses them by it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(try_from = "String")]
pub struct Elective(String);

/// The error for text that is not a valid name of an elective.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("an elective needs one short name without commas or semicolons, such as `science` or `lang1-urdu`")]
pub struct InvalidElective;

/// The electives of one candidate.
pub type Electives = BTreeSet<Elective>;

/// The list's columns `medium` and `electives`. The default is to have chosen nothing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Choices {
    /// The code of the language in which questions are first shown. May be empty.
    pub medium: String,
    /// The chosen electives, at most [`ELECTIVES_MAX`].
    pub electives: Electives,
}

/// The choices of the candidates on one [`crate::feed::RosterPage`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChoicesPage {
    /// The number of the roster page.
    pub page: u32,
    /// The candidates on that page who chose something, with their choices.
    pub candidates: Vec<(CandidateId, Choices)>,
}

impl Choices {
    /// The choices of a candidate who chose nothing.
    pub const NONE: &Self = &Self {
        medium: String::new(),
        electives: Electives::new(),
    };
}

impl Elective {
    /// Returns the normalised name.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl FromStr for Elective {
    type Err = InvalidElective;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let name = text
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" ")
            .to_ascii_lowercase();
        let is_reserved = |letter: char| letter.is_control() || matches!(letter, ',' | ';');
        let is_valid = (1..=NAME_BYTES_MAX).contains(&name.len())
            && name.chars().count() <= NAME_CHARS_MAX
            && !name.contains(is_reserved);
        is_valid.then_some(Self(name)).ok_or(InvalidElective)
    }
}

impl TryFrom<String> for Elective {
    type Error = InvalidElective;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        text.parse()
    }
}

impl fmt::Display for Elective {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// Formats electives as in a list's cell: `lang1-urdu, science`.
pub fn listed(electives: &Electives) -> String {
    electives
        .iter()
        .map(Elective::as_str)
        .collect::<Vec<_>>()
        .join(", ")
}

/// Returns the incident note that records the electives with which an attempt begins. The text begins with the start
/// time, and a merge keeps the lesser of two texts, so the earlier start wins.
pub fn note(electives: &Electives, started: Instant) -> Event {
    Event::Incident {
        id: NOTE_ID,
        note: format!("{:014} electives: {}", started.0, listed(electives)),
    }
}

/// Returns the electives that an attempt began with, parsed from its [`note`].
pub fn fixed(attempt: &MergedAttempt) -> Electives {
    let names = attempt
        .incidents
        .get(&NOTE_ID)
        .and_then(|note| note.split_once(':'))
        .map_or("", |(_, names)| names);
    names.split(',').filter_map(|name| name.parse().ok()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_normalised_or_refused() {
        assert_eq!(
            " Social \u{a0}Studies".parse::<Elective>().unwrap().as_str(),
            "social studies"
        );
        for name in ["", " ", "a,b", "a;b", "a\0", &"x".repeat(51), &"क".repeat(34)] {
            assert_eq!(name.parse::<Elective>(), Err(InvalidElective), "{name}");
        }
    }

    #[test]
    fn the_longest_choice_fits_a_note_and_the_earlier_note_wins() {
        let longest: Electives = (0..ELECTIVES_MAX)
            .map(|n| format!("z:{n:048}").parse().unwrap())
            .collect();
        let [earlier, later] =
            [(&longest, 999), (&["a".parse().unwrap()].into(), 1_000)].map(|(electives, at)| {
                let Event::Incident { id, note } = note(electives, Instant(at)) else {
                    panic!("a note is an incident")
                };
                (id, note)
            });
        assert_eq!(
            later,
            (GrantId(0x454c_4543_0000), "00000000001000 electives: a".into())
        );
        assert!(earlier < later && earlier.1.len() <= crate::limits::NOTE_CHARS_MAX);
        let attempt = MergedAttempt {
            incidents: [earlier].into(),
            ..MergedAttempt::default()
        };
        assert_eq!(fixed(&attempt), longest);
    }
}
