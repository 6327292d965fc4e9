//! The roster: the list of candidates who sit by batch, outside any exam.

use protocol::{choices::Electives, needs::Needs};
use serde::{Deserialize, Serialize};

use crate::{Concerned, InputError, PastSitting, operation::operations, prepare::candidates::CandidateRow};

operations! {
    /// Lists the candidates, without access codes. A page has up to 5,000 candidates.
    Get "/api/v1/candidates", Records [Shows("list of candidates")],
    ListCandidates {
        /// The `next_after` of the previous page.
        after: Option<u32>,
        /// Include their needs. Clients of version 0.1 may refuse that field.
        needs: bool,
        /// Include their centres, halls, seats, mediums and electives. Clients before version 0.4 refuse these fields.
        seats: bool,
    } => Registered;

    /// Registers or changes up to 500 candidates. It accepts all entries or none. In `errors`, `line` is the position
    /// in the list, from 1.
    Post "/api/v1/roster", Manage [Quotes],
    ImportRoster {} with RosterChunk => RosterTaken;

    /// Reports whose open exams an import would affect. Changes nothing.
    Post "/api/v1/roster/preview", Manage [Quotes],
    PreviewRoster {} with RosterChunk => RosterTaken;

    /// Lists the entries that an import would refuse. It changes nothing and needs no access codes. Check every chunk of a roster
    /// before you import the first.
    Post "/api/v1/roster/check", Manage [Quotes],
    CheckRoster {} with RosterChunk => RosterChecked;
}

/// One candidate of a roster upload.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct RosterEntry {
    /// The number on the admit card.
    pub number: u32,
    /// The name as shown. For a registered candidate, this and the following fields may be omitted, and then keep their
    /// values.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// Roll number as shown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub roll: Option<String>,
    /// The `id` of the candidate's district.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub district: Option<u16>,
    /// The batch; empty for none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub batch: Option<String>,
    /// Extra time in thousandths of the duration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub extra_permille: Option<u16>,
    /// All special needs other than extra time; empty for none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub needs: Option<Needs>,
    /// The school or college where the candidate sits; empty for none. A change of district clears it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub centre: Option<String>,
    /// The room in that school or college; empty for none. A change of district clears it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hall: Option<String>,
    /// The seat in the hall, such as `D7`; empty for none. A change of district clears it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seat: Option<String>,
    /// The code of the language that their questions open in, such as `ur`; empty for none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub medium: Option<String>,
    /// All electives that the candidate chose, at most 8. An attempt keeps the electives that it began with.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub electives: Option<Electives>,
    /// The access code in the clear; the centre keeps only its keyed hash. Left out: a registered candidate keeps the
    /// code they have.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub access_code: Option<String>,
}

/// A chunk of a roster, with at most 500 candidates. It is imported completely or not at all.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct RosterChunk {
    /// The entries. For a registered candidate, an omitted field keeps its value.
    pub candidates: Vec<RosterEntry>,
}

/// The errors and risks that a check found in a chunk of a roster.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RosterChecked {
    /// The entries that an import would refuse. `line` is the position in the chunk, from 1.
    pub errors: Vec<InputError>,
    /// The removed candidates whose numbers the chunk would register again.
    pub removed: Vec<CandidateRow>,
    /// How many more candidates the cluster has room for.
    pub room: usize,
    /// The registered candidates whose access code in the chunk differs from their current code.
    #[serde(default)]
    pub other_codes: Vec<u32>,
    /// The candidates who are new to the roster, but already have an access code from an exam.
    #[serde(default)]
    pub have_codes: Vec<u32>,
}

/// The result of importing or previewing a chunk of a roster.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RosterTaken {
    /// How many entries were imported; 0 in a preview.
    pub imported: u64,
    /// The candidates whose open exams the chunk affects, as far as the centre knows.
    #[serde(default)]
    pub concerned: Vec<Concerned>,
    /// The past sittings of the candidates whose name or roll number changes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub past: Vec<PastSitting>,
}

/// A page of the registered candidates, by number.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Registered {
    /// Up to 5,000 candidates, always without access codes.
    pub candidates: Vec<RosterEntry>,
    /// The value of `after` for the next page. Null on the last page.
    pub next_after: Option<u32>,
    /// Whether a roster may have centres, halls, seats, mediums and electives. It is false until the upgrade to 0.4.0
    /// is finished.
    #[serde(default)]
    pub keeps_seats: bool,
    /// How many candidates all pages have. Centres before version 0.4 leave it out.
    #[serde(default)]
    pub total: Option<u64>,
}

/// The maximum number of candidates in one page of [`Registered`].
pub const REGISTERED_PAGE: usize = 5_000;

impl RosterTaken {
    /// Merges the reply to a further chunk of the same roster into this reply.
    pub fn add(&mut self, chunk: Self) {
        self.imported += chunk.imported;
        self.concerned.extend(chunk.concerned);
        for past in chunk.past {
            match self.past.iter_mut().find(|sum| sum.sitting == past.sitting) {
                Some(sum) => sum.candidates += past.candidates,
                None => self.past.push(past),
            }
        }
    }
}
