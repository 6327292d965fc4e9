//! Finding a candidate, reading their exams, and removing them.

use protocol::{
    choices::Electives,
    hall::TimeParts,
    ids::{CandidateId, SittingId},
    needs::Needs,
    record::SubmittedBy,
};
use serde::{Deserialize, Serialize};

pub use super::exam_status::ExamStatus;
use super::registrations::{RegistrationRow, Removal};
use crate::{
    access::approvals::Reason,
    exam_day::halls::{Door, HallEntry},
    operation::operations,
    programmes::people::Person,
};

operations! {
    /// Finds candidates by number, roll number, ID, application number, certificate number or part of a name. Removed
    /// candidates are found too. In a very large installation, earlier candidates are searched only if no recent one
    /// matches. Officers and auditors also find the people of tests and programmes. An examiner finds only those of her
    /// tests, of the programmes that she manages, and of the groups that she trains.
    Get "/api/v1/candidates/search", Candidates [Shows("search for candidates")],
    FindCandidates {
        /// The search text, of at most 100 characters. A name may be in another script than the registration's.
        text: String,
        /// Searches only this programme's list.
        programme: Option<String>,
        /// The number of matches to skip.
        skip: Option<u32>,
        /// The most matches to return: up to 50, which is the default.
        limit: Option<u32>,
    } => CandidatesFound;

    /// Returns a candidate with their exams, as far as the nodes have delivered them. It shows no answers, and marks only
    /// for the people of examiners and programmes.
    Get "/api/v1/candidates/{candidate}", Candidates [Shows("one candidate")],
    GetCandidate {
        candidate: CandidateId,
        /// Includes only this sitting, and reads it even if it is `archived`.
        sitting: Option<SittingId>,
    } => CandidateRecord;

    /// Removes a candidate from their exams that are not over. If they have none, they are
    /// removed from their newest exam. An attempt that they have begun goes on and is scored, and their results stay.
    Post "/api/v1/candidates/{candidate}/remove", Manage [Quotes],
    RemoveCandidate {
        candidate: CandidateId,
        /// Removes the candidate only from this exam.
        exam: Option<String>,
    } with Reason => CandidateRecord;

    /// Undoes a removal. The candidate has their access code, extra time and needs again.
    Post "/api/v1/candidates/{candidate}/restore", Manage [Quotes],
    RestoreCandidate {
        candidate: CandidateId,
        /// Restores the candidate only in this exam.
        exam: Option<String>,
    } => CandidateRecord;
}

/// The result of a search.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CandidatesFound {
    /// Up to 50 matches: first by number or roll number, then by the name as typed, then by names that sound alike.
    pub candidates: Vec<CandidateRow>,
    /// How many match in all.
    pub total: u64,
}

/// The person who has a candidate number, or had it last.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CandidateRow {
    /// The number on the admit card.
    pub number: CandidateId,
    /// The current name. Results of past sittings may show another name.
    pub name: String,
    /// The roll number; may be empty.
    pub roll: String,
    /// Whether the candidate has a slip for class tests, and no admit card.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_slip: bool,
    /// The name of the candidate's district.
    pub district: String,
    /// The candidate's batch on a programme's list, or in a roster of version 0.8.0 or earlier; otherwise empty.
    pub batch: String,
    /// Their ID on the list of a test or a programme, such as a staff number.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub id: String,
    /// The short name of their programme, or the name of the examiner whose tests they are in.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub owner: String,
    /// The name of their trainer on a programme's list.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub trainer: String,
    /// Whether their programme's list no longer names them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_off_list: bool,
    /// Who removed the candidate, when and why. Null unless they are removed.
    pub removed: Option<Removal>,
}

/// What the centre knows of one candidate.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CandidateRecord {
    /// The candidate, in the same form as in a search result.
    #[serde(flatten)]
    pub candidate: CandidateRow,
    /// Extra time in thousandths of a sitting's duration.
    pub extra_permille: u16,
    /// The candidate's accommodations other than extra time, such as a scribe.
    pub needs: Needs,
    /// The code of the language that their questions open in; may be empty.
    #[serde(default)]
    pub medium: String,
    /// The subjects that they chose.
    #[serde(default)]
    pub electives: Electives,
    /// The school or college where they sit; empty for none.
    #[serde(default)]
    pub centre: String,
    /// The room in that school or college; empty for none.
    #[serde(default)]
    pub hall: String,
    /// The seat in the hall, such as `D7`; empty for none.
    #[serde(default)]
    pub seat: String,
    /// The district that the candidate moves to once their current attempt is over.
    pub moves_to: Option<String>,
    /// Whether the details in this record come from a roster of version 0.8.0 or earlier. They do only if the candidate
    /// has no registration.
    #[serde(default)]
    pub in_roster: bool,
    /// Their registrations in exams, the oldest first.
    #[serde(default)]
    pub registrations: Vec<RegistrationRow>,
    /// The candidate's past and coming sittings, in the order in which they open.
    pub exams: Vec<CandidateExam>,
    /// The candidate's entries in the debarment list. Empty for an account that is limited to some districts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub debarments: Vec<super::debarments::DebarmentRow>,
    /// Their tests and marks. Absent unless they are in an examiner's tests or on a programme's list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub person: Option<Person>,
}

/// One candidate in one sitting.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CandidateExam {
    /// The sitting's number.
    pub sitting: SittingId,
    /// The name of the exam that the sitting belongs to. Absent for a sitting by batch.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exam: Option<String>,
    /// The title of the sitting.
    pub title: String,
    /// From when attempts may start.
    pub opens: i64,
    /// Until when attempts may start.
    pub closes: i64,
    /// The name in this sitting's results. It may differ from the current name, because a candidate number can be
    /// reassigned.
    pub name: String,
    /// The candidate's progress in the sitting.
    pub status: ExamStatus,
    /// The attempt's deadline, including all added time. Null unless the candidate began.
    pub deadline: Option<i64>,
    /// Time added by the board, in the hall, or by a changed registration after the start. It excludes time that only restores the
    /// normal duration in a delayed sitting.
    pub more_time_ms: u64,
    /// The number of questions that were answered in time.
    pub answered: u32,
    /// The number of questions whose answer would change if late answers counted.
    pub late: u32,
    /// The number of devices that the candidate used.
    pub devices: u32,
    /// The steps of the attempt, the oldest first.
    pub events: Vec<ExamEvent>,
    /// The nodes' notes on the attempt, such as why it was reopened.
    pub notes: Vec<String>,
    /// The electives that the attempt began with.
    #[serde(default)]
    pub electives: Electives,
    /// What was done or measured in the hall, the oldest first.
    #[serde(default)]
    pub hall_entries: Vec<HallEntry>,
    /// The breakdown of the candidate's time: `duration_ms`, plus `roster_ms`, `entitled_ms`, `lost_ms`, `board_ms` and
    /// `late_start_ms`, minus `cut_ms`. Null unless they began or still can.
    #[serde(default)]
    #[cfg_attr(test, schemars(with = "Option<std::collections::BTreeMap<String, u32>>"))]
    pub time: Option<TimeParts>,
    /// How the attendance mark disagrees with the attempt. Null unless the candidate began although marked absent, or
    /// was marked present and never began.
    #[serde(default)]
    pub door: Option<Door>,
    /// The corrections made in the hall that differ from the registered medium, electives or seat. The answer sheet and
    /// the result use the hall's values.
    #[serde(default)]
    pub corrected: Vec<String>,
    /// Whether it makes sense to open the attempt again: it is handed in, its exam is not closed, and `closes` is not
    /// yet 12 hours past.
    #[serde(default)]
    pub can_reopen: bool,
}

/// One step of a candidate's exam.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ExamEvent {
    /// When it happened, by the clock of the node that recorded it.
    pub at: i64,
    /// Which step it was.
    #[serde(flatten)]
    pub kind: ExamEventKind,
}

/// The steps of an exam that have a time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum ExamEventKind {
    /// The candidate signed in. Only the first sign-in is listed.
    SignedIn,
    /// Their time began to run.
    Started,
    /// The newest answer that the centre has.
    LastAnswer,
    /// The attempt was handed in. A later reopening or more time may have undone that.
    HandedIn {
        /// Who or what ended the exam.
        by: SubmittedBy,
    },
    /// The exam was opened again after a hand-in.
    Reopened,
    /// Something that staff did or saw in the hall. The API lists those apart, in `hall_entries`.
    HallEntry,
}
