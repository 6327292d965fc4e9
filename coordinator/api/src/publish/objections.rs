//! Candidates' objections to a provisional key or to their result, and the board's answers. In paths, `{number}` is the
//! number of the publication that was objected to. A withdrawn objection needs no answer, and stays listed with its
//! evidence.
//!
//! Answering an objection changes no result. The accepted objections become one key correction, which two officers
//! approve like any other.

use std::collections::BTreeMap;

pub use exams::portal::{Evidence, EvidenceKind, Ground, KeyRemedy, QuestionAnswer, ResultAnswer};
use papers::analysis::ItemReport;
use protocol::ids::{CandidateId, ItemNo, SittingId};
use serde::{Deserialize, Serialize};

use crate::{Document, Upload, operation::operations};

/// The maximum number of rows in one [`ObjectionPage`].
pub const OBJECTIONS_PER_PAGE: usize = 100;

operations! {
    /// Lists the questions that were objected to, with the most objections first. Each has its objections by medium and
    /// its item analysis.
    Get "/api/v1/exams/{exam}/objections/{number}/questions", Objections,
    ListObjectedQuestions { exam: String, number: u32 } => Vec<ObjectedQuestion>;

    /// Lists the objections to one question, those with evidence first. It does not show who made them, and leaves out
    /// those that were withdrawn or have the ground `not-my-answer`.
    Get "/api/v1/exams/{exam}/objections/{number}/questions/{paper}/{item}", Objections,
    ListQuestionObjections {
        exam: String,
        number: u32,
        paper: String,
        item: u16,
        /// Lists only the objections of candidates with this medium.
        medium: Option<String>,
        /// The number of rows to skip.
        skip: Option<u32>,
        /// The most rows to return: up to 100, which is the default.
        limit: Option<u32>,
    } => ObjectionPage;

    /// Answers the objections to one question, except those with the ground `not-my-answer`, or changes that answer.
    /// Candidates read it when the next publication goes live. Refused if nobody has objected to the question.
    Post "/api/v1/exams/{exam}/objections/{number}/questions/{paper}/{item}", Content,
    AnswerQuestion { exam: String, number: u32, paper: String, item: u16 } with QuestionAnswer => GivenAnswer;

    /// Exports the key changes from accepted objections that are not applied to the paper yet, as a file for
    /// `CorrectKey`. Refused if there are none.
    Get "/api/v1/exams/{exam}/objections/{number}/corrections/{paper}", Objections,
    ExportCorrection { exam: String, number: u32, paper: String } => Document as [CSV];

    /// Lists the objections to a publication, and who made them. Unanswered objections come first, and withdrawn
    /// objections last.
    Get "/api/v1/exams/{exam}/objections/{number}", Records [Shows("objections")],
    ListObjections {
        exam: String,
        number: u32,
        /// Lists only this candidate's objections.
        candidate: Option<CandidateId>,
        /// If true, lists only objections to a candidate's own sheet or result.
        personal: Option<bool>,
        /// The number of rows to skip.
        skip: Option<u32>,
        /// The most rows to return: up to 100, which is the default.
        limit: Option<u32>,
    } => ObjectionPage;

    /// Answers all of a candidate's objections to their own sheet or result, or changes that answer.
    Post "/api/v1/exams/{exam}/objections/{number}/candidates/{candidate}", Manage,
    AnswerResultObjection { exam: String, number: u32, candidate: CandidateId } with ResultAnswer => ();

    /// Downloads the file that was attached to an objection. It is untrusted, so offer it only as a download. For an
    /// objection to somebody's own sheet or result, the caller also needs the permission to read records.
    Get "/api/v1/exams/{exam}/objections/{number}/evidence/{id}", Objections [Shows("evidence of an objection")],
    ExportEvidence { exam: String, number: u32, id: String } => Document as [BINARY];

    /// Decrypts a file of evidence that was carried on a USB drive. The body is the encrypted file whose name ends in
    /// this id.
    Post "/api/v1/exams/{exam}/objections/{number}/evidence/{id}", Objections [Shows("evidence of an objection")],
    OpenEvidence { exam: String, number: u32, id: String } with Upload => Document as [BINARY];

    /// Imports objections that were carried on a USB drive. The body is a page of encrypted lists, as the portal's
    /// reference describes it. Importing a list twice, or an older list, changes nothing.
    Post "/api/v1/exams/{exam}/objections", Manage,
    ImportObjections { exam: String } with Upload => ObjectionsImported;

    /// Imports an encrypted file of evidence from a USB drive. Import its objection first: a file that no collected
    /// objection names is ignored.
    Post "/api/v1/exams/{exam}/evidence/{candidate}/{id}", Manage,
    ImportEvidence { exam: String, candidate: CandidateId, id: String } with Upload => ();
}

/// The objections to one question of one paper, without those that were withdrawn or have the ground `not-my-answer`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ObjectedQuestion {
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// The question's number in the paper. Candidates saw other numbers.
    pub item: ItemNo,
    /// The question as plain text in each language of the paper.
    pub texts: Vec<QuestionText>,
    /// The correct answer according to the publication, in the paper's main language.
    pub key: String,
    /// The number of objections in all mediums.
    pub objections: u32,
    /// The objections by medium. The medium with the most objections comes first.
    pub mediums: Vec<MediumObjections>,
    /// The question's item analysis, with the sitting that it is from: the paper's sitting with the most districts. It
    /// uses the publication's key, and has no breakdown by district.
    pub analysis: Option<(SittingId, ItemReport)>,
    /// The board's answer. Null until somebody has answered.
    pub answer: Option<GivenAnswer>,
}

/// A question in one language.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct QuestionText {
    /// The language's code.
    pub language: String,
    /// The question's text, without pictures and formatting.
    pub stem: String,
    /// For a choice question, each option's name in a key correction (its letter, or its identifier in QTI), and its
    /// text.
    pub options: Vec<(String, String)>,
}

/// The objections to one question from one medium.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct MediumObjections {
    /// The code of a language; empty for those who chose none.
    pub medium: String,
    /// The number of objections, each from a different candidate.
    pub objections: u32,
    /// The number of objections with a file of evidence.
    pub with_evidence: u32,
    /// The number of objections on each ground.
    pub grounds: BTreeMap<Ground, u32>,
    /// The ten answers that are most often proposed as correct, in the paper's main language, each with its count.
    pub proposed: Vec<(String, u32)>,
}

/// The board's answer to the objections to a question, and its effect on the key.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct GivenAnswer {
    /// The answer as it was given, with its mediums as language codes.
    pub answer: QuestionAnswer,
    /// Who gave it.
    pub by: String,
    /// When it was last changed.
    pub at: i64,
    /// The correct answer once the remedy is applied, in words. Null if the objections are rejected.
    pub new_key: Option<String>,
    /// Whether the answer calls for a change that the paper's newest key lacks. If so, two officers must still approve
    /// the key correction.
    pub awaits_correction: bool,
}

/// One page of up to 100 objections.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ObjectionPage {
    /// The number of objections on all pages.
    pub total: u32,
    /// The objections of this page.
    pub rows: Vec<ObjectionRow>,
}

/// One objection. Its text is untrusted input, so show it only as plain text.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ObjectionRow {
    /// The candidate who objected. Null in the list of one question's objections.
    pub candidate: Option<CandidateId>,
    /// The number on the candidate's slip for the objection. Null in the list of one question's objections.
    pub slip: Option<String>,
    /// The paper and the question's number there; null for an objection to the result.
    pub question: Option<(String, ItemNo)>,
    /// The number that the question had on this candidate's screen and slip. Null in the list of one question's
    /// objections.
    pub shown_as: Option<u16>,
    /// How the question begins, in the candidate's medium.
    pub question_words: Option<String>,
    /// Whether it was withdrawn with the candidate's access code, at `at`.
    pub is_withdrawn: bool,
    /// The access codes that staff have made for this candidate since the exam was closed. Whoever made one could act
    /// as the candidate. Empty in the list of one question's objections.
    #[serde(default)]
    pub new_codes: Vec<ReplacedCode>,
    /// The versions of the objection that were replaced after staff made a code in `new_codes`, the oldest first. Empty
    /// in the list of one question's objections.
    #[serde(default)]
    pub earlier: Vec<EarlierObjection>,
    /// The code of the candidate's medium.
    pub medium: String,
    /// What the candidate says is wrong.
    pub ground: Ground,
    /// The answer that the candidate proposes as correct, in the paper's main language. For the ground `not-my-answer`,
    /// it is the answer that they say they gave.
    pub proposed: Option<String>,
    /// The objection in the candidate's own words.
    pub text: String,
    /// The file that the candidate attached.
    pub evidence: Option<Evidence>,
    /// Whether they promised a file that has not reached the portal. It can still come after the closing time.
    #[serde(default)]
    pub awaits_evidence: bool,
    /// Whether it is about the candidate's own sheet or result, so that `AnswerResultObjection` answers it.
    #[serde(default)]
    pub is_personal: bool,
    /// For the ground `not-my-answer`, the answers on their sheet in the paper's main language. Null for other grounds.
    pub recorded: Option<Vec<String>>,
    /// When they last changed it.
    pub at: i64,
    /// The board's answer, as the candidate will read it.
    pub answer: Option<ResultAnswer>,
}

/// An access code that staff made after the exam was closed.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ReplacedCode {
    /// The account that made the access code, such as `officer asha`.
    pub by: String,
    /// When it was made.
    pub at: i64,
}

/// A version of an objection that a later one has replaced.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct EarlierObjection {
    /// When the portal stored it.
    pub at: i64,
    /// What it said was wrong.
    pub ground: Ground,
    /// The text of this version, which is untrusted input.
    pub text: String,
    /// The file that was attached to this version.
    pub evidence: Option<Evidence>,
}

/// The result of importing encrypted lists of objections.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ObjectionsImported {
    /// The number of objections that the centre lacked, or had in an older version.
    pub new: u32,
    /// The number of objections that the centre already had.
    pub known: u32,
    /// The candidates whose lists are damaged, or belong to another exam or installation. The other lists were
    /// imported.
    pub unreadable: Vec<CandidateId>,
}
