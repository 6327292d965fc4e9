//! Closing an exam, and changing its answer sheets afterwards. The closing and each exception is a numbered edition of the sheets.

use std::collections::BTreeSet;

use protocol::ids::{CandidateId, SittingId};
use serde::{Deserialize, Serialize};

use crate::{Decided, Download, NamedCandidates, Upload, operation::operations};

operations! {
    /// Says what a closing would find, and whether it is possible now. It reads every attempt.
    Get "/api/v1/exams/{exam}/closing", Records [Shows("preview of a closing")],
    PreviewClosing { exam: String } => ClosingPreview;

    /// Closes an exam, or its resits. After the second approval the centre writes the answer sheets by itself.
    Post "/api/v1/exams/{exam}/closing", Officers,
    CloseExam {
        exam: String,
        /// The `differences.count` of the preview that the officer has read. The approval is refused if there are more by now.
        differences: Option<u64>,
    } with Confirmation => Decided;

    /// Lists an exam's closings and exceptions, the oldest first.
    Get "/api/v1/exams/{exam}/editions", Records,
    ListEditions { exam: String } => Vec<EditionRow>;

    /// Gives one file of a signed closing or exception.
    Get "/api/v1/exams/{exam}/editions/{number}/{file}", Records [Shows("file of a closing")],
    ExportClosing {
        exam: String,
        number: u32,
        /// `proof` (the observer's small file), `sheets`, `names` or `differences`, which is empty if the edition signs none.
        file: String,
    } => Download as [TEXT, NDJSON];

    /// Lists the answers that are kept and do not count, because they came after the closing or after the end.
    Get "/api/v1/exams/{exam}/arrivals", Records [Shows("arrivals after a closing")],
    ListArrivals { exam: String } => Arrivals;

    /// Says which sheets an exception would change. Changes nothing.
    Post "/api/v1/exams/{exam}/exceptions/preview", Manage [Shows("preview of an exception")],
    PreviewException { exam: String } with NewException => ExceptionPreview;

    /// Admits an exception. Refused if it would change no sheet.
    Post "/api/v1/exams/{exam}/exceptions", Officers [Quotes],
    AdmitException { exam: String } with NewException => Decided;

    /// Makes sittings by batch that are over an exam's. Their reserves, their resits and all sittings of their papers come with them.
    Post "/api/v1/exams/{exam}/adopt", Officers,
    AdoptSittings { exam: String } with Adoption => Decided;

    /// Begins to take an edition back that a restored centre lacks. The body is its observer's file. One that the centre has stays as it is.
    Post "/api/v1/exams/{exam}/take-back", Manage,
    TakeBackEdition { exam: String } with Upload => EditionRow;

    /// Takes some sheets of that edition. The body has each sheet's line, followed by the line of its name.
    Post "/api/v1/exams/{exam}/take-back/{number}/sheets", Manage,
    TakeBackSheets { exam: String, number: u32 } with Upload => EditionRow;

    /// Takes a part of that edition's list of differences, and drops what was sent beyond it.
    Post "/api/v1/exams/{exam}/take-back/{number}/differences/{offset}", Manage,
    TakeBackDifferences {
        exam: String,
        number: u32,
        /// How many bytes of the file come before this part.
        offset: u64,
    } with Upload => EditionRow;

    /// Checks those sheets against the signed root, and makes them count.
    Post "/api/v1/exams/{exam}/take-back/{number}/finish", Manage,
    FinishTakeBack { exam: String, number: u32 } => EditionRow;
}

/// Shows that the officer is at the screen now.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Confirmation {
    /// The code that their app shows. An officer without an account, and the operators' token, have none.
    pub code: Option<crate::access::accounts::Secret>,
}

/// What a closing would find now.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ClosingPreview {
    /// Why it is not possible now; null if it is.
    pub refusal: Option<String>,
    /// Whether the only reason is that everything is closed and signed already.
    #[serde(default)]
    pub is_closed: bool,
    /// The sittings that it would close, reserves and resits too.
    pub sittings: Vec<SittingId>,
    /// The exam's candidates.
    pub registered: u64,
    /// The attempts in those sittings that the centre has.
    pub attempts: u64,
    /// Who has begun and not handed in. Their answers so far count.
    pub open: NamedCandidates,
    /// Who has an answer on which two devices disagree. The sheet keeps both, and two officers decide later.
    pub disputed: NamedCandidates,
    /// Who saved answers after the end. Those count only by an exception.
    pub late: NamedCandidates,
    /// Nodes that may hold more answers.
    pub nodes: Vec<MissingNode>,
    /// The sites that the closing would sign as waiting or written off.
    #[serde(default)]
    pub outstanding: Vec<crate::OutstandingSite>,
    /// What one person did alone that may bend a result, in English.
    pub irregularities: Vec<String>,
    /// Everything that changed since anybody could begin, or since the last closing.
    #[serde(default)]
    pub differences: crate::close::differences::Differences,
    /// How many cases from the halls are open, in English; null if none is. They do not hold up the closing.
    #[serde(default)]
    pub cases: Option<String>,
    /// For a resit's closing, what it would sign differently from the editions before it, besides the new attempts; in English.
    #[serde(default)]
    pub signs_differently: Vec<String>,
    /// The candidates who match a debarred or disqualified person, or who seem to have applied twice.
    #[serde(default)]
    pub people: crate::prepare::namesakes::PeopleToCheck,
}

/// A node that is not heard, or has not delivered everything.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct MissingNode {
    /// The node's name.
    pub node: String,
    /// Its district's name.
    pub district: String,
    /// Whether it is connected now.
    pub is_heard: bool,
    /// The records that it is known to have and the centre lacks.
    pub undelivered: u64,
}

/// A closing or an exception.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct EditionRow {
    /// From 1 within the exam.
    pub number: u32,
    /// Whether it is an exception, and no closing.
    pub is_exception: bool,
    /// The sittings that it closes, or what it admits, in English.
    pub what: String,
    /// Why an exception was admitted.
    pub reason: Option<String>,
    /// The officers who approved it.
    pub by: String,
    /// When the second of them did.
    pub at: i64,
    /// How far it is.
    pub stage: EditionStage,
    /// The sheets that it has, or has so far.
    pub sheets: u64,
    /// Whether it has a list of changes during the exam.
    #[serde(default)]
    pub has_differences: bool,
    /// The signed root in hexadecimal; null until it is signed.
    pub root: Option<String>,
    /// How many entries of the audit log the signature covers.
    pub audit_entries: u64,
    /// The hash of the last of them.
    pub audit_hash: String,
    /// How many logs' heads it covers.
    pub logs: u64,
    /// The board's public key, as a C2SP verifier key.
    pub key: String,
}

/// How far an edition is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum EditionStage {
    /// The centre is writing its sheets.
    Writing,
    /// Its sheets are being taken back from the board's copy.
    TakingBack,
    /// Its sheets count.
    Signed,
}

/// What is kept of a closed exam and does not count.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Arrivals {
    /// What was recorded before the closing, and delivered after it. An exception for the district admits it.
    pub districts: Vec<DistrictArrival>,
    /// What was recorded after the closing, when the key could be read. Only an exception for the candidate admits it.
    pub attempts: Vec<AttemptArrival>,
    /// Whose sheets leave out answers that were saved after the end.
    pub late: Vec<CandidateId>,
}

/// Logs of one district that arrived after the closing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DistrictArrival {
    /// The district's name.
    pub district: String,
    /// How many candidates they concern.
    pub candidates: u64,
    /// How many saved answers they hold.
    pub answers: u64,
}

/// One attempt that went on after the closing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct AttemptArrival {
    /// Whose attempt it is.
    pub candidate: CandidateId,
    /// In which sitting.
    pub sitting: SittingId,
    /// The name of the district whose node recorded it.
    pub district: String,
    /// Whether it was opened again.
    pub is_reopened: bool,
    /// The answers that were saved in time, by the attempt's deadline.
    pub answers: u64,
    /// Those that were saved after it.
    pub late_answers: u64,
    /// The node's time of the last of them.
    pub last: i64,
}

/// An exception to be admitted.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewException {
    /// What counts from then on.
    pub admit: Admit,
    /// One line of at most 390 bytes. It leaves the board with the observer's file, so name candidates by number.
    pub reason: String,
    /// The exams that also get the new names and dates of birth. The preview offers them in `other_exams`.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub also: BTreeSet<String>,
}

/// What an exception admits.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Admit {
    /// What the nodes of this district, by name or number, recorded until the closing.
    Logs(String),
    /// All that was recorded of these candidates, also after the closing.
    Attempts(BTreeSet<CandidateId>),
    /// The same, with their answers from after the end.
    LateAnswers(BTreeSet<CandidateId>),
    /// Other personal details, for up to 500 candidates.
    Details(Vec<NewDetails>),
}

/// What is null stays as it is.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewDetails {
    /// Whose details change.
    pub candidate: CandidateId,
    /// As results and certificates show it.
    pub name: Option<String>,
    /// A roll number other than the application number.
    pub roll: Option<String>,
    /// Any word of the board's.
    pub category: Option<String>,
    /// Whether they have a disability.
    pub disability: Option<bool>,
    /// Any word of the board's.
    pub gender: Option<String>,
    /// Such as `1980-01-31`.
    pub date_of_birth: Option<String>,
    /// As their certificate prints it.
    pub mothers_name: Option<String>,
    /// The code of a language, such as `mr`.
    pub medium: Option<String>,
}

/// What an exception would do. It says nothing of right and wrong.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ExceptionPreview {
    /// What it does to the result. Null until the exam has published one.
    #[serde(default)]
    pub result: Option<crate::publish::results::ResultDifference>,
    /// What the halls changed in the records that it admits.
    #[serde(default)]
    pub differences: crate::close::differences::Differences,
    /// What it admits, in English.
    pub what: String,
    /// How many sheets change.
    pub changed: u64,
    /// The unusual ones, and then the first 1,000 of the others.
    pub sheets: Vec<SheetChange>,
    /// How many sheets a district's logs change in an unusual way, such as a sheet of another district or an attempt that was handed in.
    #[serde(default)]
    pub unusual: usize,
    /// What else it would sign differently from the edition before it, such as the exam's title; in English.
    #[serde(default)]
    pub signs_differently: Vec<String>,
    /// The other exams in which these people would keep another name, date of birth or mother's name.
    #[serde(default)]
    pub other_exams: Vec<crate::prepare::namesakes::OtherExam>,
}

/// How one sheet would change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SheetChange {
    /// Whose sheet it is.
    pub candidate: CandidateId,
    /// Their name until now.
    pub name: String,
    /// Each difference, in English.
    pub changes: Vec<String>,
}

/// Sittings by batch for an exam to adopt.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Adoption {
    /// The numbers of the sittings; those that belong with them are added.
    pub sittings: BTreeSet<SittingId>,
}
