//! A small exam's list of names, and the slips with which its candidates sign in. Unlike other access codes, the codes
//! on slips can be shown again. Each slip has a link that signs its candidate in.

use exams::Patch;
use protocol::ids::{CandidateId, SittingId};
use serde::{Deserialize, Serialize};

use crate::{access::accounts::Secret, operation::operations};

/// The maximum number of candidates who can be registered by name in an exam with slips.
pub const SLIPS_MAX: usize = super::registrations::CHUNK_MAX;

/// The codes of the languages in which slips are printed. The exam page has the same.
pub const LANGUAGES: [&str; 4] = ["en", "hi", "mr", "ur"];

operations! {
    /// Registers each entry as a new person, and returns their candidate numbers. An entry needs a name, and has no
    /// application number. The exam must use sign-in slips, or have no candidates yet. Up to 500 people can be
    /// registered in this way.
    Post "/api/v1/exams/{exam}/names", Manage [Quotes],
    RegisterNames { exam: String } with Vec<Patch> => Vec<CandidateId>;

    /// Returns the slips of the candidates who were registered by name, with their access codes and links. Changes nothing.
    Get "/api/v1/exams/{exam}/slips", Manage [Shows("slips with access codes")],
    ListSlips {
        exam: String,
        /// The language of those for whom the list names none: `en`, `hi`, `mr` or `ur`.
        language: Option<String>,
        /// Adds the QR code of this field to each slip: `link` or `server_link`.
        qr: Option<String>,
    } => Vec<Slip>;

    /// Returns a link that signs one person in to one test, and expires in minutes. It opens no other test and no marks.
    /// Give `exam`, or `programme` and `round`. Give `person_id` or `person_number`. The caller must be able to read that
    /// person's slip. It stores nothing, so any coordinator answers, and earlier links stay valid.
    Get "/api/v1/sign-in-link", Manage [Shows("links that sign in to one test")],
    GetSignInLink {
        /// The test's short name.
        exam: Option<String>,
        /// The programme's short name.
        programme: Option<String>,
        /// The round's number, such as `2` or `2.1`.
        round: Option<String>,
        /// The person's ID in the list. Capitals do not matter.
        person_id: Option<String>,
        /// The person's candidate number.
        person_number: Option<CandidateId>,
        /// How long the link is valid: 1 to 60 minutes, and 10 by default.
        minutes: Option<u32>,
        /// The page's language, unless the list names one for the person: `en`, `hi`, `mr` or `ur`.
        language: Option<String>,
    } => SignInLink;

    /// Registers the candidates of an earlier exam that used sign-in slips. They keep their extra time. They also keep
    /// their number and access code, unless that number belongs to another owner's tests.
    Post "/api/v1/exams/{exam}/people", Manage [Quotes],
    RegisterAgain { exam: String } with EarlierPeople => ();

    /// Gives a candidate whose first exam used slips a new access code, which their slips show from then on. For
    /// anybody else, it changes nothing and returns null.
    Post "/api/v1/candidates/{candidate}/slip", Manage,
    RenewSlip { candidate: CandidateId } => Option<Secret>;

    /// Gives everybody in a test a new access code, for all their tests, and returns their candidate numbers. It leaves
    /// out those whose numbers belong to another owner's tests.
    Post "/api/v1/exams/{exam}/new-codes", Manage,
    RenewSlips { exam: String } => Vec<CandidateId>;
}

/// What one candidate needs to sign in.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Slip {
    /// The candidate number.
    pub number: CandidateId,
    /// The name as it is registered now.
    pub name: String,
    /// The roll number from the list; may be empty.
    pub roll: String,
    /// The access code. Null if it was replaced with a code that the centre cannot show, or by another owner of tests
    /// to whom the number belongs. It is always null for a test's colleague.
    pub access_code: Option<Secret>,
    /// What the candidate types into the browser now. Empty while no node serves them.
    pub address: String,
    /// Their own sitting, which is never a resit.
    #[serde(default)]
    pub sitting: Option<SittingId>,
    /// The newest resit that names them.
    #[serde(default)]
    pub resit: Option<SittingId>,
    /// The exam centre and the hall of their seat. Each is empty if they have none.
    #[serde(default)]
    pub hall: [String; 2],
    /// Their extra time in thousandths of the duration.
    #[serde(default)]
    pub extra_permille: u16,
    /// Their ID in a test's list, such as a staff number; may be empty.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub id: String,
    /// The further columns of a test's list, such as their school, as pairs of header and value.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub columns: Vec<(String, String)>,
    /// The test's title. Once a round's test is over, it is the programme's, because the slip is kept for later rounds.
    #[serde(default)]
    pub title: String,
    /// When they sit. Null if they have no sitting, or if their round's test is over.
    #[serde(default)]
    pub times: Option<SlipTimes>,
    /// The code of the slip's language, from the list's column Language or Medium, or else from the request.
    #[serde(default)]
    pub language: Option<String>,
    /// The link that signs them in, for all their tests and marks. It leads through the portal if that can send them to
    /// an exam server, and is otherwise `server_link`. Null without an access code or an address.
    #[serde(default)]
    pub link: Option<Secret>,
    /// The link that leads straight to their exam server, which works without the outside line.
    #[serde(default)]
    pub server_link: Option<Secret>,
    /// The QR code that `qr` asked for, as SVG.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub qr_code: Option<Secret>,
}

/// When one candidate can sit a test.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SlipTimes {
    /// From when they may begin.
    pub opens: i64,
    /// Until when they may begin.
    pub closes: i64,
    /// How long an attempt lasts without extra time.
    pub duration_ms: u32,
    /// Whether they sit without an invigilator, at any time from `opens` to `closes`.
    pub is_unsupervised: bool,
}

/// A link that signs one person in to one test.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SignInLink {
    /// The link to open. It leads through the portal if that can send them to an exam server.
    pub link: Secret,
    /// The link that leads straight to their exam server.
    pub server_link: Secret,
    /// When both stop working. An attempt that has begun goes on.
    pub expires: i64,
    /// The person's candidate number.
    pub number: CandidateId,
    /// The short name of the test that it opens.
    pub test: String,
    /// When they can sit it.
    pub times: SlipTimes,
}

/// The candidates of an earlier exam who are to be registered in a new one.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct EarlierPeople {
    /// The earlier exam's name.
    pub from: String,
    /// Pairs of a candidate number and the sitting that the candidate gets. Null means the exam's only sitting.
    pub people: Vec<(CandidateId, Option<SittingId>)>,
}

impl ListSlips {
    /// Asks for an exam's slips without QR codes, and in no chosen language.
    pub fn new(exam: String) -> Self {
        Self {
            exam,
            language: None,
            qr: None,
        }
    }
}

impl Slip {
    /// Returns their extra time in whole minutes, or 0 if the slip has no times.
    pub fn extra_minutes(&self) -> u64 {
        let duration_ms = self.times.map_or(0, |times| times.duration_ms);
        u64::from(duration_ms) * u64::from(self.extra_permille) / 60_000_000
    }
}
