//! What the portal's page asks and gets, as JSON. Times are milliseconds since 1970, and marks are decimal text.
//!
//! | route | gives |
//! |---|---|
//! | `GET /api/v1/board` | [`BoardView`] |
//! | `GET /api/v1/exams/{exam}/{number}` | [`PublicationView`] |
//! | `GET /api/v1/exams/{exam}/{number}/proof` | the auditor's `publication.tlog-proof` |
//! | `GET /api/v1/exams/{exam}/{number}/papers/{paper}` | a [`protocol::paper::Paper`] |
//! | `GET /api/v1/exams/{exam}/{number}/keys/{paper}?medium=mr` | a list of [`KeyView`], in the paper's order |
//! | `POST /api/v1/certificates/check` with [`CertificateQuery`] | [`CertificateCheck`] |
//! | `GET /api/v1/me` | a list of [`MyExam`], the newest first. This is the sign-in |
//! | `GET /api/v1/me/{exam}/sheet` | [`MySheet`] |
//! | `GET /api/v1/me/{exam}/proof` | the candidate's proof file, of the newest result or else of the provisional key |
//! | `GET /api/v1/me/{exam}/certificate` | [`MyCertificate`], while it stands |
//! | `GET /api/v1/me/{exam}/statement` | [`MyStatement`], once they have a result |
//! | `PUT /api/v1/me/{exam}/objections/{number}/{item}` with [`NewObjection`] | [`MyObjection`], once it is on the disk. Item 0 is the result |
//! | `DELETE /api/v1/me/{exam}/objections/{number}/{item}` | nothing; withdraws it |
//! | `PUT /api/v1/me/{exam}/evidence/{blake3}?offset=N` with a chunk of a promised file | [`UploadProgress`] |
//!
//! There are no sessions. Each request under `/me` has `Authorization: Candidate NUMBER CODE`, with the code in capitals and without dashes.
//!
//! After many failures from one address or for one number, a request is refused with [`Refusal::Work`] until it brings a stamp in the
//! header `Pariksha-Stamp`. A stamp is a decimal number for which the BLAKE3 of `{challenge} {stamp}` begins with `bits` zero bits. The
//! challenge depends on the number and the code, so each guess costs that work, and the right code still gets in.

mod changes;

mod particulars;

use std::collections::BTreeMap;

use exams::{
    Stage,
    portal::{Evidence, Ground, Notice, ResultAnswer},
};
use papers::{
    Verdict,
    answer_key::{ItemStatus, RightAnswer},
};
use portal_format::objections::PromisedFile;
use portal_format::publication::{OwnHold, OwnOrder, PassMark};
use protocol::{
    hash::Hash,
    ids::{CandidateId, ItemNo},
    order::Place,
    response::Response,
    time::Instant,
};
use results::{OutOf, Points, Status, summary::Counts};
use serde::{Deserialize, Serialize};

pub use self::changes::{Cause, Change, Changes, Revision};

pub use self::particulars::{
    EarlierCertificate, ElectiveSubject, MyStatement, Particulars, SectionName, SignedList,
};

/// What anybody sees first.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct BoardView {
    /// The board's name. Empty until the centre has sent anything.
    pub name: String,
    /// How candidates reach the board.
    #[serde(default)]
    pub contact: exams::board::Contact,
    /// The board's public key, as a C2SP verifier key.
    pub key: String,
    /// The newest first.
    pub notices: Vec<Notice>,
    /// Those with a publication that is live or scheduled, the newest first.
    pub exams: Vec<ExamView>,
}

/// An exam in the public list.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ExamView {
    /// Its short name.
    pub exam: String,
    /// As the board wrote it.
    pub title: String,
    /// Those that are live, the newest first.
    pub publications: Vec<Heading>,
    /// When the next one goes live, if one is scheduled and here.
    pub next_at: Option<Instant>,
}

/// A publication that is live.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Heading {
    /// From 1 within its exam.
    pub number: u32,
    /// What it declares.
    pub stage: Stage,
    /// The board's words to the public.
    pub note: String,
    /// When it went live.
    pub live_at: Instant,
    /// The closing time for objections, which may be past. A later publication that is live has ended them.
    pub objections_until: Option<Instant>,
}

/// All that is public of a publication.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct PublicationView {
    /// The result by sitting, without the small ones. Empty for an exam with one sitting.
    #[serde(default)]
    pub shifts: Vec<results::summary::SittingResult>,
    /// The exam's title.
    pub title: String,
    /// Which publication it is.
    pub heading: Heading,
    /// What the board signed.
    pub root: Hash,
    /// How many registrations it has.
    pub candidates: u32,
    /// Empty for a provisional key, like the next two.
    pub counts: Counts,
    /// By the district's name.
    pub districts: BTreeMap<String, Counts>,
    /// What each group needs.
    pub pass_marks: Vec<PassMark>,
    /// How many of the qualified would not be so without their awards. Null if no declared result has an award.
    pub qualified_by_award: Option<u32>,
    /// The papers that it has a key of, such as `1v1`.
    pub papers: Vec<String>,
}

/// One question's key, for one medium.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyView {
    /// The question's number in the paper.
    pub item: ItemNo,
    /// Whether it counts, is dropped, or is a bonus.
    pub status: ItemStatus,
    /// Present if a dropped question's marks are spread over its section, or a bonus is only for those who answered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cancellation: Option<papers::Cancellation>,
    /// What a right answer brings.
    pub worth: Points,
    /// Any one of these is right. Empty if people mark it, or if only its own rules can tell.
    pub right: Vec<RightAnswer>,
    /// Whether people mark it.
    pub is_marked_by_hand: bool,
}

/// One of a candidate's exams.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct MyExam {
    /// Its short name.
    pub exam: String,
    /// As the board wrote it.
    pub title: String,
    /// As this exam's sheet has them.
    pub person: Person,
    /// The newest publication that is live and has them.
    pub publication: Heading,
    /// Of the newest live publication with results. That is an earlier one if a resit's provisional key has followed it.
    pub result: Option<MyResult>,
    /// Whether there is a [`MySheet`].
    pub has_sheet: bool,
    /// Why they have no sheet in a provisional key although they sat: the reason for which their sitting was cancelled.
    pub cancellation: String,
    /// In a provisional key, the withholding or disqualification that stands. Their sheet then has no totals.
    pub hold: Option<OwnHold>,
    /// The annulments and awards that name them in the newest publication, the oldest first.
    #[serde(default)]
    pub orders: Vec<OwnOrder>,
    /// Whether the newest publication takes objections now, and where. A provisional key takes them to questions, any other to the result.
    pub objecting: Objecting,
    /// Those of all rounds that are not withdrawn, the newest round first. Only the portal that takes objections has them.
    pub objections: Vec<MyObjection>,
    /// The portal that takes objections, if that is another one and any round of this exam has had a closing time.
    pub objections_url: Option<String>,
    /// Whether the board takes the ground `not-my-answer`, and in a provisional key an objection to item 0 from those without a sheet.
    #[serde(default)]
    pub takes_sheet_objections: bool,
    /// A round that a newer publication has ended early. It is told while that publication is the newest, or the announced time is to come.
    pub ended_early: Option<EndedRound>,
}

/// A round of objections that ended before the time that the board had announced.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct EndedRound {
    /// The stage of the publication that took the objections.
    pub stage: Stage,
    /// The closing time that candidates were told.
    pub announced: Instant,
    /// When the newer publication went live.
    pub ended_at: Instant,
}

/// Who a sheet belongs to.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Person {
    /// The number on the admit card.
    pub number: CandidateId,
    /// As the exam's list had it.
    pub name: String,
    /// Empty if the list had none.
    pub mothers_name: String,
    /// The application number. It is empty for a candidate who has none.
    pub application: String,
    /// The roll number, or else the application's number.
    pub roll: String,
    /// In the board's own words.
    pub category: String,
    /// Whether they have a disability.
    pub has_disability: bool,
    /// The code of a language; empty if they chose none.
    pub medium: String,
}

/// What a publication declares about them.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct MyResult {
    /// The publication that declares it.
    pub publication: Heading,
    /// Never `pending`.
    pub status: Status,
    /// The board's words on why it is withheld, or why they are disqualified or their sitting was cancelled.
    pub reason: String,
    /// Whether their exam centre has not delivered everything, and their last answers may be missing. Left out if not.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_incomplete: bool,
    /// Only for the qualified, the not qualified and the scored.
    pub marks: Option<MyMarks>,
    /// Their total in the live publication before this one, if it had one for them. For a provisional key, what it would have given.
    /// It is null whenever `marks` is.
    pub before: Option<Before>,
    /// What this result and earlier ones have changed for them, the newest first.
    #[serde(default)]
    pub revisions: Vec<Revision>,
    /// Null unless a final result has ever declared them qualified.
    pub certificate: Option<CertificateStatus>,
    /// Whether their certificate stands, and an earlier print of it says something else. Left out if not.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_reprint: bool,
    /// Whether the key, the answers or the marking of their attempt differ from its first publication. Left out if not.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_rescored: bool,
}

/// Declared marks.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct MyMarks {
    /// Out of their own maximum.
    pub raw: OutOf,
    /// On the base paper's scale, if theirs was equated.
    pub equated: Option<OutOf>,
    /// What the board's awards add. Neither `raw` nor `equated` includes it.
    pub awarded: Option<Points>,
    /// What the pass mark and the rank go by: the equated or else the raw marks, with the awards.
    #[serde(default)]
    pub counted: OutOf,
    /// Null without a pass mark.
    pub needed: Option<Points>,
    /// Those that they had, in the paper's order.
    pub sections: Vec<MySection>,
    /// The best has 1.
    pub rank: u32,
    /// How many have a rank. Null for a file of 0.5.0 in which results are withheld.
    pub ranked: Option<u32>,
    /// With seven places.
    pub percentile: String,
}

/// What one section brought.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct MySection {
    /// As the paper's items name it.
    pub name: String,
    /// Its translations into the page's languages. Empty in a sheet, where the page has the paper.
    pub titles: BTreeMap<String, String>,
    /// Out of their own maximum.
    pub marks: OutOf,
    /// The section's minimum, if they are below it.
    pub missed: Option<Points>,
}

/// An earlier total.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub struct Before {
    /// Of that publication.
    pub stage: Stage,
    /// Not equated.
    pub marks: OutOf,
}

/// Whether a candidate can object now.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Objecting {
    /// At this portal.
    Open,
    /// At [`MyExam::objections_url`].
    Elsewhere,
    /// The closing time is past, or there is none.
    Closed,
}

/// A candidate's answers beside the key of the newest live publication.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct MySheet {
    /// That publication's number, for the address of the paper.
    pub publication: u32,
    /// Such as `1v1`.
    pub paper: String,
    /// What the node gave the exam page at the start, so the page's `placesOf` gives the hall's order and numbering.
    pub order: Vec<Place>,
    /// Each question that they had, by its number in the paper.
    pub questions: Vec<MyQuestion>,
    /// What this key gives. Answers that wait for a person bring nothing. Null under a [`MyExam::hold`].
    pub marks: Option<OutOf>,
    /// The same by section.
    pub sections: Vec<MySection>,
}

/// One question of a sheet.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct MyQuestion {
    /// For their medium.
    pub key: KeyView,
    /// None if they gave none, and several if devices disagree and nobody has decided. Null is a cleared one.
    pub answers: Vec<Option<Response>>,
    /// How the answer was judged.
    pub verdict: Verdict,
    /// Negative for a penalty.
    pub marks: Points,
    /// If its key or its marks differ from those in the first live publication that had this attempt.
    pub change: Option<QuestionChange>,
}

/// What a question had before.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct QuestionChange {
    /// The key then.
    pub key: KeyView,
    /// What their answer brought then.
    pub marks: Points,
}

/// An objection as the candidate sends it. Sending the same again changes nothing.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NewObjection {
    /// What is wrong.
    pub ground: Ground,
    /// The answer that they hold to be right, in a form that the question takes.
    #[serde(default)]
    pub proposed: Option<Response>,
    /// Not empty, and at most [`exams::portal::TEXT_CHARS_MAX`].
    pub text: String,
    /// What becomes of the attached file.
    pub evidence: NewEvidence,
    /// [`MyObjection::at`] of the version that they changed; null for a new one. It keeps a delayed request from undoing a later change.
    #[serde(default)]
    pub replaces: Option<Instant>,
}

/// `"none"`, `"keep"`, `{"file":"…"}` or `{"promised":{…}}`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum NewEvidence {
    /// It has none, or none any more.
    None,
    /// It keeps what it has.
    Keep,
    /// A PDF, JPEG or PNG in base64, of at most [`exams::portal::EVIDENCE_BYTES_MAX`].
    File(String),
    /// Such a file follows in chunks, so that the objection does not wait for it.
    Promised(PromisedFile),
}

/// The length of every chunk of a promised file but the last. At 32 kbit/s one takes four seconds.
pub const EVIDENCE_CHUNK_BYTES: usize = 16 * 1024;

/// How far a promised file has come. An empty chunk, or one at another offset, changes nothing and gets this too.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct UploadProgress {
    /// The offset of the next chunk. It is the file's length only once the whole file is checked and on the disk.
    pub received: usize,
}

/// A stored objection.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MyObjection {
    /// The number on their slip.
    pub slip: String,
    /// The number of the publication that it objects to.
    pub publication: u32,
    /// The paper that `item` counts in; null for the result. After a resit it is not the paper of their sheet.
    pub paper: Option<String>,
    /// The question's number in the paper, or 0 for the result.
    pub item: ItemNo,
    /// What is wrong.
    pub ground: Ground,
    /// The answer that they hold to be right.
    pub proposed: Option<Response>,
    /// In their own words.
    pub text: String,
    /// What they attached.
    pub evidence: Option<Evidence>,
    /// The file that they promised, until it has arrived.
    pub awaited: Option<PromisedFile>,
    /// When it was last changed.
    pub at: Instant,
    /// Shown once a later publication is live. An answer about a final result is shown as soon as it is here.
    pub answer: Option<ResultAnswer>,
}

/// Whether a certificate holds, by the newest live final result or correction.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CertificateStatus {
    /// Its holder is declared qualified.
    Stands,
    /// Its holder's result is withheld.
    Suspended,
    /// Its holder has any other status.
    Cancelled,
}

/// All that a certificate prints.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct MyCertificate {
    /// Such as `TET-1/0123456789`.
    pub number: String,
    /// Such as `ABCD-EFGH-JKLM-NPQR`.
    pub check_code: String,
    /// This portal's address, without a path.
    pub portal_url: String,
    /// Rows of `1` for dark and `0` for light, without a margin. It holds `{portal_url}/#check/{number}/{check_code}`.
    pub qr: Vec<String>,
    /// What a school's check shows too.
    pub check: CertificateCheck,
    /// Its holder.
    pub person: Person,
}

/// What a school types.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CertificateQuery {
    /// In any case, and with spaces.
    pub number: String,
    /// In any case, with or without dashes.
    pub check_code: String,
}

/// A certificate whose holder's leaf, sheet and name were checked against the signed root.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct CertificateCheck {
    /// Whether it holds today.
    pub status: CertificateStatus,
    /// The holder's name, as the newest publication has it.
    pub name: String,
    /// Other names under which earlier final results gave the certificate, the oldest first.
    pub former_names: Vec<String>,
    /// Empty if the list had none.
    pub mothers_name: String,
    /// The board's name.
    pub board: String,
    /// The exam's title.
    pub title: String,
    /// The marks that count, while it stands.
    pub marks: Option<OutOf>,
    /// The publication that it was checked against.
    pub publication: Heading,
    /// That publication's signed root.
    pub root: Hash,
    /// What the paper must say, while it stands.
    pub particulars: Option<Particulars>,
    /// The certificate's date: when the first final or revised result that qualified its holder went live.
    pub declared_at: Option<Instant>,
    /// When it was suspended or cancelled. While it stands, when its particulars last changed, if they ever did.
    pub changed_at: Option<Instant>,
    /// What outdated papers say, the newest first.
    pub earlier: Vec<EarlierCertificate>,
    /// The publications that have this certificate, the newest first.
    pub lists: Vec<SignedList>,
    /// The portal's time.
    pub checked_at: Instant,
}

/// The body of every reply with a status of 400 or more under `/api`. The page has its own words for each.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "error", rename_all = "kebab-case")]
pub enum Refusal {
    /// 401: no live record opens with this number and code. It does not say which of them is wrong.
    SignIn,
    /// 404: no such publication, sheet or certificate. A wrong check code gets the same.
    NotFound,
    /// 429: send the request again with a stamp.
    Work {
        /// What the stamp is for. It stays the same for at least an hour, so the page can keep its stamp.
        challenge: String,
        /// How many zero bits the hash must begin with.
        bits: u8,
    },
    /// 409: this publication takes no objections now, or not at this portal.
    Closed,
    /// 409: the objection was changed on another device.
    Changed,
    /// 422: the request is malformed, or the objection does not fit its question.
    Invalid {
        /// In English, for programs.
        message: String,
    },
    /// 422: the file is no PDF, JPEG or PNG.
    EvidenceKind,
    /// 413: the file or the request is too large.
    TooLarge,
    /// 409: they have attached as many files, or written as much, as one candidate may.
    TooMany,
    /// 503 with `Retry-After`: the portal is overloaded. Nothing was stored.
    Busy {
        /// When to try again.
        retry_after_seconds: u32,
    },
    /// 507 or 500: the disk is full or failed. The request was not acknowledged, and may be sent again.
    Storage,
}
