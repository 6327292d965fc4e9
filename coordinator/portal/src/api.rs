//! The JSON API between the portal and its page. Times are milliseconds since the Unix epoch, and marks are decimal
//! text.
//!
//! | route | returns |
//! |---|---|
//! | `GET /api/v1/board` | [`BoardView`] |
//! | `GET /api/v1/exams/{exam}/{number}` | [`PublicationView`] |
//! | `GET /api/v1/exams/{exam}/{number}/proof` | the auditor's `publication.tlog-proof` |
//! | `GET /api/v1/exams/{exam}/{number}/papers/{paper}` | a [`protocol::paper::Paper`] |
//! | `GET /api/v1/exams/{exam}/{number}/keys/{paper}?medium=mr` | a list of [`KeyView`], in the paper's order |
//! | `POST /api/v1/certificates/check` with [`CertificateQuery`] | [`CertificateCheck`] |
//! | `POST /api/v1/completions/check` with [`CertificateQuery`] | [`CompletionCheck`] |
//! | `GET /api/v1/me` | a list of [`MyExam`], newest first. This is the sign-in |
//! | `GET /api/v1/marks` | the same without objections, so with nothing about any question |
//! | `GET /api/v1/me/completion?origin=ORIGIN` | [`MyCompletion`], while it is valid. Only one PC uses the browser's origin |
//! | `GET /api/v1/me/{exam}/sheet` | [`MySheet`] |
//! | `GET /api/v1/me/{exam}/proof` | the candidate's proof file, of the newest result or else of the provisional key |
//! | `GET /api/v1/me/{exam}/certificate` | [`MyCertificate`], while it is valid |
//! | `GET /api/v1/me/{exam}/statement` | [`MyStatement`], once the candidate has a result |
//! | `PUT /api/v1/me/{exam}/objections/{number}/{item}` with [`NewObjection`] | [`MyObjection`], once it is on disk. Item 0 is the result |
//! | `DELETE /api/v1/me/{exam}/objections/{number}/{item}` | nothing; withdraws the objection |
//! | `PUT /api/v1/me/{exam}/evidence/{blake3}?offset=N` with a chunk of a promised file | [`UploadProgress`] |
//!
//! There are no sessions. Each request under `/me` has `Authorization: Candidate NUMBER CODE`, with the code in
//! capitals and without dashes.
//!
//! After many failures from one address or for one number, a request is refused with [`Refusal::Work`] until it carries
//! a proof of work, called a stamp, in the header `Pariksha-Stamp`. A stamp is a decimal number for which the BLAKE3 of
//! `{challenge} {stamp}` begins with `bits` zero bits. The challenge depends on the number and the code, so each guess
//! costs that work, while the right code still signs in.

mod certificates;
mod changes;
mod completions;
mod objections;
mod particulars;

use std::collections::BTreeMap;

use exams::{Stage, portal::Notice};
use papers::{
    Verdict,
    answer_key::{ItemStatus, RightAnswer},
};
use portal_format::publication::{OwnHold, OwnOrder, PassMark};
use protocol::{
    hash::Hash,
    ids::{CandidateId, ItemNo},
    order::Place,
    response::Response,
    time::Instant,
};
use results::{OutOf, Points, Status, report::OwnTopic, summary::Counts};
use serde::{Deserialize, Serialize};

pub use self::certificates::{CertificateCheck, CertificateQuery, CertificateStatus, MyCertificate};
pub use self::changes::{Cause, Change, Changes, Revision};
pub use self::completions::{CompletionCheck, CompletionHeading, CompletionStatus, MyCompletion};
pub use self::objections::{EVIDENCE_CHUNK_BYTES, MyObjection, NewEvidence, NewObjection, UploadProgress};
pub use self::particulars::{
    EarlierCertificate, ElectiveSubject, MyStatement, Particulars, SectionName, SignedList,
};

/// The public data for the portal's start page.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct BoardView {
    /// The board's name. Empty until the centre has sent anything.
    pub name: String,
    /// How candidates reach the board.
    #[serde(default)]
    pub contact: exams::board::Contact,
    /// The board's public key, as a C2SP verifier key.
    pub key: String,
    /// The board's notices, newest first.
    pub notices: Vec<Notice>,
    /// The public URLs of the districts' exam servers, by the district's name. The second is for when the first does
    /// not open.
    #[serde(default)]
    pub exam_servers: BTreeMap<String, Vec<String>>,
    /// The exams that have a live or scheduled publication, newest first.
    pub exams: Vec<ExamView>,
    /// Whether the portal has the marks of any test.
    #[serde(default)]
    pub has_tests: bool,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ExamView {
    /// The exam's short name.
    pub exam: String,
    pub title: String,
    /// The live publications, newest first.
    pub publications: Vec<Heading>,
    /// When the next publication goes live, if one is scheduled and its file has arrived at this portal.
    pub next_at: Option<Instant>,
}

/// The summary of a live publication.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Heading {
    /// The publication's number within its exam, counted from 1.
    pub number: u32,
    /// The kind of publication, such as a provisional key or the final result.
    pub stage: Stage,
    /// The board's public note on the publication.
    pub note: String,
    /// When the publication went live.
    pub live_at: Instant,
    /// The closing time for objections, which may be in the past. Objections also end when a later publication goes
    /// live.
    pub objections_until: Option<Instant>,
}

/// The public data of a publication.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct PublicationView {
    /// The results by sitting, without small sittings and those that would reveal their candidates' results. Empty for
    /// an exam with one sitting.
    #[serde(default)]
    pub shifts: Vec<results::summary::SittingResult>,
    pub title: String,
    pub heading: Heading,
    /// The root of the publication's Merkle tree, which the board signed.
    pub root: Hash,
    /// The number of registrations in the publication.
    pub candidates: u32,
    /// The number of candidates with each status. Empty for a provisional key, as are `districts` and `pass_marks`.
    pub counts: Counts,
    /// The counts of each district, keyed by its name, without those that would reveal their candidates' results.
    pub districts: BTreeMap<String, Counts>,
    pub pass_marks: Vec<PassMark>,
    /// The number of candidates who qualify only because of marks awarded by an order. Null if no declared result
    /// includes such marks.
    pub qualified_by_award: Option<u32>,
    /// The papers for which the publication has an answer key, such as `1v1`.
    pub papers: Vec<String>,
}

/// One question's key, for one medium.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyView {
    /// The question's number in the paper.
    pub item: ItemNo,
    pub status: ItemStatus,
    /// Present if a dropped question's marks are spread over its section, or a bonus is only for those who answered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cancellation: Option<papers::Cancellation>,
    /// The marks for a correct answer.
    pub worth: Points,
    /// The accepted answers. Empty if the question is marked by hand, or if its QTI rules declare no correct response.
    pub right: Vec<RightAnswer>,
    pub is_marked_by_hand: bool,
}

/// One of a candidate's exams.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the fields are those of the JSON reply"
)]
pub struct MyExam {
    /// The exam's short name.
    pub exam: String,
    pub title: String,
    /// The candidate's details, as recorded in this exam.
    pub person: Person,
    /// The newest live publication that includes the candidate.
    pub publication: Heading,
    /// The candidate's result in the newest live publication that has results. That is an earlier publication if a
    /// resit's provisional key has followed it.
    pub result: Option<MyResult>,
    /// Whether there is a [`MySheet`].
    pub has_sheet: bool,
    /// The reason why the candidate's sitting was cancelled, if that is why they have no sheet in a provisional key.
    /// Otherwise empty.
    pub cancellation: String,
    /// In a provisional key, the withholding or disqualification that is in force. The candidate's sheet then has no
    /// totals.
    pub hold: Option<OwnHold>,
    /// The board's orders that annul the candidate's attempt or award them marks, as of the newest publication, oldest
    /// first.
    #[serde(default)]
    pub orders: Vec<OwnOrder>,
    /// Whether the newest publication accepts objections now, and where. Objections to a provisional key concern
    /// questions; all others concern the result.
    pub objecting: Objecting,
    /// The candidate's objections to all publications, except withdrawn ones, newest publication first. Only the portal
    /// that accepts objections has them.
    pub objections: Vec<MyObjection>,
    /// The address of the portal that accepts objections. It is set only if that is another portal, and some
    /// publication of this exam has had a closing time for objections.
    pub objections_url: Option<String>,
    /// Whether the board accepts objections about an answer sheet itself. These are the ground `not-my-answer`, and an
    /// objection to item 0 of a provisional key from a candidate who has no sheet.
    #[serde(default)]
    pub takes_sheet_objections: bool,
    /// An objection period that a newer publication ended early. It is reported while that publication is the newest,
    /// or the announced closing time is still in the future.
    pub ended_early: Option<EndedRound>,
    /// Whether the exam is a test. Its routes under `/exams` then need the candidate's `Authorization`. Omitted if
    /// false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_test: bool,
    /// Whether another exam of the candidate may be missing from the reply, because a file is damaged. Omitted if false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub may_lack_others: bool,
    /// Whether a test shows only marks. It then has no other route, and `publication` has the number 0. Omitted if
    /// false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_marks_only: bool,
    /// Whether a test hides ranks. It then gives no proof file, which would have the rank. Omitted if false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub hides_ranks: bool,
    /// The person's certificate of completion, if they have one. Only the first exam of a reply has this field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub completion: Option<CompletionHeading>,
}

/// A round of objections that ended before the time that the board had announced.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct EndedRound {
    /// The stage of the publication that the round belonged to.
    pub stage: Stage,
    /// The closing time that candidates were told.
    pub announced: Instant,
    /// When the newer publication went live.
    pub ended_at: Instant,
}

/// The personal details of an answer sheet's owner.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Person {
    /// The number on the admit card.
    pub number: CandidateId,
    /// The name from the exam's registration list.
    pub name: String,
    /// The mother's name. Empty if the registration list had none.
    pub mothers_name: String,
    /// The application number. It is empty for a candidate who has none.
    pub application: String,
    /// The roll number, or else the application number.
    pub roll: String,
    /// The candidate's category, as the board names it.
    pub category: String,
    pub has_disability: bool,
    /// The code of the candidate's exam language. Empty if they chose none.
    pub medium: String,
}

/// A candidate's result in one publication.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "independent facts, as JSON shows them"
)]
pub struct MyResult {
    pub publication: Heading,
    /// The candidate's status, which is never `pending`.
    pub status: Status,
    /// The board's reason why the result is withheld, the candidate is disqualified, or their sitting was cancelled.
    pub reason: String,
    /// Whether the candidate's venue has not delivered everything, so that their last answers may be missing. Omitted
    /// if false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_incomplete: bool,
    /// Whether a test's marks are withheld until its examiner has decided on late or missing answers. Omitted if false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_being_checked: bool,
    /// The marks. Null unless the status is qualified, not qualified or scored.
    pub marks: Option<MyMarks>,
    /// The candidate's total in the previous live publication, if it had one; for a provisional key, the total that the
    /// key implied. Null whenever `marks` is.
    pub before: Option<Before>,
    /// What this result and earlier ones changed for the candidate, newest first.
    #[serde(default)]
    pub revisions: Vec<Revision>,
    /// The status of the candidate's certificate. Null unless a final result has ever declared them qualified.
    pub certificate: Option<CertificateStatus>,
    /// Whether the certificate is valid, but a copy printed earlier shows different details. Omitted if false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_reprint: bool,
    /// Whether the key, the answers or the marking of the attempt have changed since it was first published. Omitted if
    /// false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_rescored: bool,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct MyMarks {
    /// The marks by the answer key, out of the candidate's own maximum.
    pub raw: OutOf,
    /// The marks converted to the base paper's scale, if the candidate's paper was equated for difficulty.
    pub equated: Option<OutOf>,
    /// The extra marks awarded by the board's orders. Neither `raw` nor `equated` includes them.
    pub awarded: Option<Points>,
    /// The marks that decide passing and rank: the equated or else the raw marks, plus awards.
    #[serde(default)]
    pub counted: OutOf,
    /// The total needed to pass. Null without a pass mark.
    pub needed: Option<Points>,
    /// The sections that the candidate had, in the paper's order.
    pub sections: Vec<MySection>,
    /// The raw marks by topic. Only a test has them. Omitted if empty.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub topics: Vec<OwnTopic>,
    /// Whether a test that shows marks only leaves out a section or a topic. Omitted if false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_hidden_parts: bool,
    /// The rank, where 1 is the best. Null, like the next two fields, in a test that shows no ranks.
    pub rank: Option<u32>,
    /// The number of ranked candidates. Null if the publication file was written by 0.5.0 and has withheld results.
    pub ranked: Option<u32>,
    /// The percentile, with seven decimal places.
    pub percentile: Option<String>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct MySection {
    /// The section's name, as the paper's items refer to it.
    pub name: String,
    /// The section's title in each of the page's languages. Empty in a [`MySheet`], where the page takes them from the
    /// paper.
    pub titles: BTreeMap<String, String>,
    /// The marks, out of the candidate's own maximum for the section.
    pub marks: OutOf,
    /// The section's minimum, if the candidate is below it.
    pub missed: Option<Points>,
}

/// The candidate's total in an earlier publication.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub struct Before {
    /// The stage of that publication.
    pub stage: Stage,
    /// The total before equating.
    pub marks: OutOf,
}

/// Whether a candidate can object now.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Objecting {
    /// Objections are accepted at this portal.
    Open,
    /// Objections are accepted at another portal: [`MyExam::objections_url`], once officers have approved that link.
    Elsewhere,
    /// The closing time has passed, or the publication accepts no objections.
    Closed,
}

/// A candidate's answers beside the key of the newest live publication.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct MySheet {
    /// The number of that publication, which the page needs for the paper's URL.
    pub publication: u32,
    /// The paper, such as `1v1`.
    pub paper: String,
    /// The question order that the node sent to the exam page when the attempt started. From it, the page's `placesOf`
    /// reproduces the order and numbering that the candidate saw.
    pub order: Vec<Place>,
    /// The questions that the candidate had, ordered by their number in the paper.
    pub questions: Vec<MyQuestion>,
    /// The total by this key. Answers that await manual marking count as zero. Null while the candidate is withheld or
    /// disqualified ([`MyExam::hold`]).
    pub marks: Option<OutOf>,
    pub sections: Vec<MySection>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct MyQuestion {
    /// The question's key for the candidate's medium.
    pub key: KeyView,
    /// The candidate's answers: empty if they gave none, and several if devices disagree and nobody has decided. Null
    /// is a cleared answer.
    pub answers: Vec<Option<Response>>,
    pub verdict: Verdict,
    /// The marks earned; negative for a penalty.
    pub marks: Points,
    /// The earlier key and marks, if either differs from the first live publication that had this attempt.
    pub change: Option<QuestionChange>,
    /// The explanation as plain text, by language. Only a test has one. Omitted if empty.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub explanation: BTreeMap<String, String>,
    /// The explanation in each language in which it has formulas, powers or code, in the form of a question's `body`.
    /// Omitted if empty.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub explanation_body: protocol::paper::Flow,
}

/// A question's key and marks in an earlier publication.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct QuestionChange {
    pub key: KeyView,
    /// The marks that the candidate's answer earned then.
    pub marks: Points,
}

/// The body of every reply with a status of 400 or more under `/api`. The page has its own message for each.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "error", rename_all = "kebab-case")]
pub enum Refusal {
    /// 401: the number and code open no live record. The reply does not say which of them is wrong.
    SignIn,
    /// 404: no such publication, sheet or certificate. A wrong check code also gets this.
    NotFound,
    /// 429: the request must be sent again with a proof-of-work stamp.
    Work {
        /// The text that the stamp must be computed for. It depends on the candidate's number and code, so the page can
        /// reuse its stamp for those.
        challenge: String,
        /// How many zero bits the hash must begin with.
        bits: u8,
    },
    /// 409: this publication accepts no objections now, or not at this portal.
    Closed,
    /// 409: the objection was changed on another device.
    Changed,
    /// 422: the request is malformed, or the objection does not fit its question.
    Invalid {
        /// The reason in English, for API clients.
        message: String,
    },
    /// 422: the file is not a PDF, JPEG or PNG.
    EvidenceKind,
    /// 413: the file or the request is too large.
    TooLarge,
    /// 409: the candidate has reached the limit on attached files or on the total size of their objections.
    TooMany,
    /// 503 with `Retry-After`: the portal is overloaded. Nothing was stored.
    Busy { retry_after_seconds: u32 },
    /// 507 or 500: the disk is full or failed. The request was not acknowledged, and may be sent again.
    Storage,
}
