//! Who is registered for an exam. A list is sent in chunks: check all of them, reserve numbers for new people, generate
//! their access codes, and then import.
//!
//! `lists::application_file` does that for a file.

use exams::{Details, Meaning, Patch, Stay};
use protocol::{
    choices::Electives,
    ids::{CandidateId, SittingId},
    needs::Needs,
};
use serde::{Deserialize, Serialize};

use crate::{Concerned, operation::operations};

/// The maximum number of registrations in one request.
pub const CHUNK_MAX: usize = 500;

operations! {
    /// Reports for each entry what importing it would do. It changes nothing, and does not compare the entries with
    /// each other.
    Post "/api/v1/exams/{exam}/registrations/check", Manage [Quotes],
    CheckRegistrations { exam: String } with RegistrationChunk => Vec<EntryChecked>;

    /// Checks that each row's number, application number and name belong to one candidate of this exam. It accepts up
    /// to 500 rows, and returns a description of the mismatch for each: null if the row is consistent or names nobody.
    /// Changes nothing.
    Post "/api/v1/exams/{exam}/registrations/compare", Manage [Quotes],
    CompareRegistrations { exam: String } with Vec<ListedPerson> => Vec<Option<String>>;

    /// Registers candidates for this exam, or changes their registrations in it. It accepts all entries of the chunk or
    /// none.
    Post "/api/v1/exams/{exam}/registrations", Manage [Quotes],
    ImportRegistrations { exam: String } with RegistrationChunk => RegistrationsTaken;

    /// Reserves `count` consecutive candidate numbers, and returns the first. Nobody has had them, and they are never
    /// given out again.
    Post "/api/v1/numbers", Manage,
    ReserveNumbers { count: u32 } => CandidateId;

    /// Corrects one candidate's registrations in exams. An examiner's person is corrected in all her tests, and a
    /// programme's person on its list, which the planned rounds follow. A trainer changes only extra time.
    Post "/api/v1/candidates/{candidate}/registrations", Manage [Quotes],
    CorrectRegistration { candidate: CandidateId } with Correction => Corrected;

    /// Lists the board's mappings from words in imported lists to known values, such as a spelling of a district's
    /// name.
    Get "/api/v1/meanings", Records,
    ListMeanings {} => Vec<Meaning>;

    /// Stores up to 500 mappings from words in imported lists to known values. Each replaces any earlier mapping of the
    /// same word.
    Post "/api/v1/meanings", Manage,
    SaveMeanings {} with Vec<Meaning> => ();
}

/// A candidate as identified by one row of an uploaded file, such as the list for a disqualification order.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct ListedPerson {
    /// The candidate number, which identifies the row's candidate. If it is omitted, `application` does.
    pub number: Option<CandidateId>,
    /// The application number; may be empty.
    pub application: String,
    /// The name as the row has it; may be empty.
    pub name: String,
}

/// Some rows of a list of applicants.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct RegistrationChunk {
    /// The rows of one request, at most 500. Send a longer list in several.
    pub entries: Vec<RegistrationEntry>,
}

/// One applicant's registration in one exam, as a row of the list of applicants gives it.
#[derive(Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct RegistrationEntry {
    /// The candidate number. It may be omitted if the application number is already registered, and in a check also for
    /// a new person.
    pub number: Option<CandidateId>,
    /// The access code, which the import requires for a new person. For a known person, it replaces their code in all
    /// exams.
    pub access_code: Option<String>,
    /// The values that the list has for this person.
    pub patch: Patch,
}

/// What importing one entry would do.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about one entry")]
pub struct EntryChecked {
    /// The candidate number from the entry, or else the one registered for its application number. Null for a new
    /// person without a number.
    pub number: Option<CandidateId>,
    /// Whether the candidate already has an access code, from an exam or from the roster.
    pub has_code: bool,
    /// Whether the entry's access code would replace another.
    pub replaces_code: bool,
    /// Whether they are not in this exam yet.
    pub is_new: bool,
    /// Whether they were removed from this exam. An import changes their data, and they stay removed.
    pub is_removed: bool,
    /// The fields of the existing registration that would change.
    pub changes: Vec<FieldChange>,
    /// Whether the entry repeats a value that staff have since corrected by hand. The correction stays.
    pub keeps_correction: bool,
    /// Whether an admit card that was made would no longer be right.
    pub outdates_card: bool,
    /// Their name in another exam or in the roster, if it is spelt otherwise there.
    pub other_name: Option<String>,
    /// Why the entry would be refused, as a pair of the column, which may be empty, and the problem. If it is set, the
    /// other fields mean nothing.
    pub error: Option<(String, String)>,
    /// When the candidate would sit. Null if they have no sitting that will take place.
    pub stay: Option<Stay>,
    /// The seat that they would have, such as `Pune, Modern College, Hall 3, seat 7`. Equal texts mean the same seat.
    pub seat: Option<String>,
    /// That seat's label within its hall, such as `7`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seat_label: Option<String>,
    /// The candidates who now have this seat at the same time, each with their exam. The import is refused unless they
    /// give the seat up first, or in the same chunk.
    pub seat_holders: Vec<(String, CandidateId)>,
    /// The debarments and the disqualifications in other exams that match this person, in English. They do not prevent
    /// the import.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sanctions: Vec<String>,
    /// Up to three other candidates of the exam who seem to be this person, if the entry has a date of birth or a new name.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub duplicates: Vec<CandidateId>,
}

/// One field of a registration, as text.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct FieldChange {
    /// Such as `name` or `seat`.
    pub field: String,
    /// The value before the change; empty if there was none.
    pub old: String,
    /// The value after the change; empty if it is taken away.
    pub new: String,
}

/// The result of importing a chunk of registrations.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RegistrationsTaken {
    /// The number of candidates who are new in this exam.
    pub added: u64,
    /// The number of existing registrations whose data or access code changed.
    pub changed: u64,
    /// The number of existing registrations that did not change.
    pub unchanged: u64,
    /// The candidates who have an open sitting, and what the change means for it.
    pub concerned: Vec<Concerned>,
    /// The `sanctions` and `duplicates` that a check of the chunk would have given, in English.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
}

/// A correction of one candidate.
#[derive(Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Correction {
    /// The exam to correct. The default is each of the candidate's exams that is not over, or else their newest. A
    /// sitting, a seat and electives belong to a single exam.
    pub exam: Option<String>,
    /// Replaces their access code, in all exams.
    pub access_code: Option<String>,
    /// The fields to change. Those that it leaves out stay as they are.
    pub patch: Patch,
    /// The fields to change that only the people of examiners and programmes have.
    #[serde(default)]
    pub listed: crate::programmes::people::ListedChange,
    /// Whether only to report the changes, without making them.
    #[serde(default)]
    pub dry_run: bool,
}

/// What a correction did, or would do.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Corrected {
    /// The changed fields in each affected exam, as pairs of the exam's name and its changes.
    pub changes: Vec<(String, Vec<FieldChange>)>,
    /// Whether an admit card that was made is no longer right.
    pub outdates_card: bool,
    /// The effects on the candidate's open sittings.
    pub concerned: Vec<Concerned>,
    /// What is allowed but probably not meant, in English.
    pub warnings: Vec<String>,
}

/// One candidate's registration in one exam. A text field without a value is empty.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RegistrationRow {
    /// The exam's short name, such as `tet-1`.
    pub exam: String,
    /// The exam's title as candidates read it.
    pub title: String,
    /// The application number, which the website for applications assigned.
    pub application: String,
    /// The name in this exam's list of applicants.
    pub name: String,
    /// A roll number other than the application number.
    pub roll: String,
    /// The names of the districts that they asked for.
    pub preferences: Vec<String>,
    /// The name of the district where they sit.
    pub district: String,
    /// The sitting that was allotted to the candidate, or else the exam's only sitting in their district.
    pub sitting: Option<SittingId>,
    /// The exam centre's name.
    pub venue: String,
    /// The room in the exam centre.
    pub hall: String,
    /// The seat's label in that hall; empty without a seat.
    pub seat: String,
    /// The code of the language that their questions open in.
    pub medium: String,
    /// The subjects that they chose.
    pub electives: Electives,
    /// Extra time in thousandths of the duration.
    pub extra_permille: u16,
    /// The accommodations that they get, such as a scribe. Extra time is not among them.
    pub needs: Needs,
    /// The candidate's personal details. Null for an account that sees only its districts.
    pub details: Option<Details>,
    /// Null if no admit card was made; otherwise whether it is still right.
    pub card_is_right: Option<bool>,
    /// Who removed the candidate from the exam, when and why. Null while they are registered.
    pub removed: Option<Removal>,
}

/// Omits the access code.
impl std::fmt::Debug for RegistrationEntry {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "RegistrationEntry({:?}, not shown)", self.number)
    }
}

/// Omits the access code.
impl std::fmt::Debug for Correction {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Correction({:?}, not shown)", self.exam)
    }
}

/// Why a candidate was removed from an exam.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Removal {
    /// When they were removed.
    pub at: i64,
    /// Who removed them.
    pub by: String,
    /// The reason that was given.
    pub reason: String,
}
