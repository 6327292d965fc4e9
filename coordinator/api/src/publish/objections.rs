//! Candidates' objections to a provisional key or to their result, and the board's answers. `number` is that of the publication that was
//! objected to. A withdrawn objection needs no answer, and stays listed with its evidence.
//!
//! An answer changes no result. The accepted ones become one key correction, which two officers approve like any other.

use std::collections::BTreeMap;

pub use exams::portal::{Evidence, EvidenceKind, Ground, KeyRemedy, QuestionAnswer, ResultAnswer};
use papers::analysis::ItemReport;
use protocol::ids::{CandidateId, ItemNo, SittingId};
use serde::{Deserialize, Serialize};

use crate::{Document, Upload, operation::operations};

/// The rows of one [`ObjectionPage`].
pub const OBJECTIONS_PER_PAGE: usize = 100;

operations! {
    /// Lists the questions that were objected to, the most frequent first, each by medium and beside its item analysis.
    Get "/api/v1/exams/{exam}/objections/{number}/questions", Objections,
    ListObjectedQuestions { exam: String, number: u32 } => Vec<ObjectedQuestion>;

    /// Lists the objections to one question, those with evidence first. It does not say who made them.
    Get "/api/v1/exams/{exam}/objections/{number}/questions/{paper}/{item}", Objections,
    ListQuestionObjections {
        exam: String,
        number: u32,
        paper: String,
        item: u16,
        /// Only those of this medium.
        medium: Option<String>,
        /// How many rows to leave out.
        skip: Option<u32>,
    } => ObjectionPage;

    /// Answers all objections to one question, or changes that answer. Candidates read it when the next publication goes live.
    /// Refused if nobody has objected to the question.
    Post "/api/v1/exams/{exam}/objections/{number}/questions/{paper}/{item}", Content,
    AnswerQuestion { exam: String, number: u32, paper: String, item: u16 } with QuestionAnswer => GivenAnswer;

    /// Gives the accepted answers that the paper's key does not have yet, as a file for `CorrectKey`. Refused if there are none.
    Get "/api/v1/exams/{exam}/objections/{number}/corrections/{paper}", Objections,
    ExportCorrection { exam: String, number: u32, paper: String } => Document as [CSV];

    /// Lists the objections to a publication with who made them, those without an answer first and the withdrawn ones last.
    Get "/api/v1/exams/{exam}/objections/{number}", Records [Shows("objections")],
    ListObjections {
        exam: String,
        number: u32,
        /// Only this candidate's.
        candidate: Option<CandidateId>,
        /// If true, only those about a candidate's own sheet or result.
        personal: Option<bool>,
        /// How many rows to leave out.
        skip: Option<u32>,
    } => ObjectionPage;

    /// Answers all of a candidate's objections to their own sheet or result, or changes that answer.
    Post "/api/v1/exams/{exam}/objections/{number}/candidates/{candidate}", Manage,
    AnswerResultObjection { exam: String, number: u32, candidate: CandidateId } with ResultAnswer => ();

    /// Gives the file that was attached to an objection. It comes from a stranger: offer it only as a download.
    /// The file of an objection to somebody's own sheet or result also takes the permission to read records.
    Get "/api/v1/exams/{exam}/objections/{number}/evidence/{id}", Objections [Shows("evidence of an objection")],
    ExportEvidence { exam: String, number: u32, id: String } => Document as [BINARY];

    /// Decrypts such a file from a stick. The body is the file that ends in this id.
    Post "/api/v1/exams/{exam}/objections/{number}/evidence/{id}", Objections [Shows("evidence of an objection")],
    OpenEvidence { exam: String, number: u32, id: String } with Upload => Document as [BINARY];

    /// Takes objections from a stick. The body is a page of encrypted lists, as the portal's reference describes it. Taking one twice, or
    /// an older one, changes nothing.
    Post "/api/v1/exams/{exam}/objections", Manage,
    ImportObjections { exam: String } with Upload => ObjectionsImported;

    /// Takes an encrypted file of evidence from a stick, after its objection. A file that no collected objection names is ignored.
    Post "/api/v1/exams/{exam}/evidence/{candidate}/{id}", Manage,
    ImportEvidence { exam: String, candidate: CandidateId, id: String } with Upload => ();
}

/// All objections to one question of one paper.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ObjectedQuestion {
    /// Such as `1v1`.
    pub paper: String,
    /// Its number in the paper. Candidates saw other numbers.
    pub item: ItemNo,
    /// The question as plain text in each language of the paper.
    pub texts: Vec<QuestionText>,
    /// What the publication had as right, in the paper's main language.
    pub key: String,
    /// In all mediums.
    pub objections: u32,
    /// The most frequent first.
    pub mediums: Vec<MediumObjections>,
    /// In the paper's sitting with the most districts, by the publication's key and without the districts.
    pub analysis: Option<(SittingId, ItemReport)>,
    /// Null until somebody has answered.
    pub answer: Option<GivenAnswer>,
}

/// A question in one language.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct QuestionText {
    /// The language's code.
    pub language: String,
    /// Without pictures and formatting.
    pub stem: String,
    /// Where the answer is a choice: each option's name in a key correction (its letter, or its identifier in QTI), and its words.
    pub options: Vec<(String, String)>,
}

/// The objections to one question from one medium.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct MediumObjections {
    /// The code of a language; empty for those who chose none.
    pub medium: String,
    /// Each from another candidate.
    pub objections: u32,
    /// How many of them have a file.
    pub with_evidence: u32,
    /// How many give each ground.
    pub grounds: BTreeMap<Ground, u32>,
    /// The ten answers that most of them hold to be right, in the paper's main language, each with its count.
    pub proposed: Vec<(String, u32)>,
}

/// An answer to the objections to a question, and what it does to the key.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct GivenAnswer {
    /// As it was given, with the codes of its mediums.
    pub answer: QuestionAnswer,
    /// Who gave it.
    pub by: String,
    /// When it was last changed.
    pub at: i64,
    /// What is right after its remedy, in words. Null if it rejects the objections.
    pub new_key: Option<String>,
    /// Whether it has a remedy that the paper's newest key lacks. Two officers must still approve the correction then.
    pub awaits_correction: bool,
}

/// Up to [`OBJECTIONS_PER_PAGE`] objections.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ObjectionPage {
    /// In all pages.
    pub total: u32,
    /// Of this page.
    pub rows: Vec<ObjectionRow>,
}

/// One objection. Its text is a stranger's: show it as text.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ObjectionRow {
    /// Null in the list of one question.
    pub candidate: Option<CandidateId>,
    /// The number on the candidate's slip. Null in the list of one question.
    pub slip: Option<String>,
    /// The paper and the question's number there; null for an objection to the result.
    pub question: Option<(String, ItemNo)>,
    /// The number that the question had on this candidate's screen and slip. Null in the list of one question.
    pub shown_as: Option<u16>,
    /// How the question begins, in the candidate's medium.
    pub question_words: Option<String>,
    /// Whether it was withdrawn with the candidate's access code, at `at`.
    pub is_withdrawn: bool,
    /// The access codes that staff have made for this candidate since the closing. Whoever made one could act as the candidate.
    /// Empty in the list of one question.
    #[serde(default)]
    pub new_codes: Vec<ReplacedCode>,
    /// What it said before each change since such a code, the oldest first. Empty in the list of one question.
    #[serde(default)]
    pub earlier: Vec<EarlierObjection>,
    /// The code of the candidate's medium.
    pub medium: String,
    /// What they say is wrong.
    pub ground: Ground,
    /// The answer that they hold to be right, or for `not-my-answer` say that they gave, in the paper's main language.
    pub proposed: Option<String>,
    /// In their own words.
    pub text: String,
    /// What they attached.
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
    /// What they get to read.
    pub answer: Option<ResultAnswer>,
}

/// An access code that staff made after the closing.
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
    /// Its words, which are a stranger's.
    pub text: String,
    /// The file that it had.
    pub evidence: Option<Evidence>,
}

/// What came of some encrypted lists.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ObjectionsImported {
    /// Objections that the centre lacked, or had in an older version.
    pub new: u32,
    /// Objections that it had.
    pub known: u32,
    /// The candidates whose lists are damaged, or belong to another exam or centre. The others were taken.
    pub unreadable: Vec<CandidateId>,
}
