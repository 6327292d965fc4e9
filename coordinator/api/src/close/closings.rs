//! Closing an exam, and changing its answer sheets afterwards by an exception that officers approve. The closing and
//! each exception create a numbered edition of the sheets.

use std::collections::BTreeSet;

use protocol::ids::{CandidateId, SittingId};
use serde::{Deserialize, Serialize};

use crate::{Decided, Download, NamedCandidates, Upload, operation::operations};

operations! {
    /// Previews a closing, and reports whether it is possible now. It reads every attempt.
    Get "/api/v1/exams/{exam}/closing", Records [Shows("preview of a closing")],
    PreviewClosing { exam: String } => ClosingPreview;

    /// Closes an exam, or its resits. After the second approval the centre writes the answer sheets by itself.
    Post "/api/v1/exams/{exam}/closing", Officers,
    CloseExam {
        exam: String,
        /// The `differences.count` of the preview that the officer has read. The approval is refused if there are more
        /// differences by now.
        differences: Option<u64>,
    } with Confirmation => Decided;

    /// Lists an exam's closings and exceptions, the oldest first.
    Get "/api/v1/exams/{exam}/editions", Records,
    ListEditions { exam: String } => Vec<EditionRow>;

    /// Downloads one file of a signed closing or exception.
    Get "/api/v1/exams/{exam}/editions/{number}/{file}", Records [Shows("file of a closing")],
    ExportClosing {
        exam: String,
        number: u32,
        /// `proof` (the observer's small file), `sheets`, `names` or `differences`, which is empty if the edition signs none.
        file: String,
    } => Download as [TEXT, NDJSON];

    /// Lists the answers that are stored but do not count. They came after the closing, or after the candidate's time
    /// had ended.
    Get "/api/v1/exams/{exam}/arrivals", Records [Shows("arrivals after a closing")],
    ListArrivals { exam: String } => Arrivals;

    /// Reports which sheets an exception would change. Changes nothing.
    Post "/api/v1/exams/{exam}/exceptions/preview", Manage [Shows("preview of an exception")],
    PreviewException { exam: String } with NewException => ExceptionPreview;

    /// Makes an exception, which changes answer sheets after the closing. It is refused if it would change no sheet.
    Post "/api/v1/exams/{exam}/exceptions", Officers [Quotes],
    AdmitException { exam: String } with NewException => Decided;

    /// Moves finished sittings that were planned for a batch into an exam. Their reserves, their resits and all
    /// sittings of their papers move with them.
    Post "/api/v1/exams/{exam}/adopt", Officers,
    AdoptSittings { exam: String } with Adoption => Decided;

    /// Begins to recover an edition that a restored centre lacks. The body is the edition's file for observers. An
    /// edition that the centre already has stays unchanged.
    Post "/api/v1/exams/{exam}/take-back", Manage,
    TakeBackEdition { exam: String } with Upload => EditionRow;

    /// Uploads some sheets of the edition that is being recovered. The body has each sheet's line, followed by the line
    /// of its name.
    Post "/api/v1/exams/{exam}/take-back/{number}/sheets", Manage,
    TakeBackSheets { exam: String, number: u32 } with Upload => EditionRow;

    /// Uploads a part of the recovered edition's list of differences. Anything uploaded earlier beyond this part is
    /// discarded.
    Post "/api/v1/exams/{exam}/take-back/{number}/differences/{offset}", Manage,
    TakeBackDifferences {
        exam: String,
        number: u32,
        /// How many bytes of the file come before this part.
        offset: u64,
    } with Upload => EditionRow;

    /// Checks the uploaded sheets against the signed root, and makes them count.
    Post "/api/v1/exams/{exam}/take-back/{number}/finish", Manage,
    FinishTakeBack { exam: String, number: u32 } => EditionRow;
}

/// Proof that the officer is at the screen now.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Confirmation {
    /// The code that the officer's authenticator app shows. Null for an officer without an app, and for the operators'
    /// token.
    pub code: Option<crate::access::accounts::Secret>,
}

/// What a closing would contain if it were made now.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ClosingPreview {
    /// Why the closing is not possible now. Null if it is possible.
    pub refusal: Option<String>,
    /// Whether the only reason for `refusal` is that everything is already closed and signed.
    #[serde(default)]
    pub is_closed: bool,
    /// The sittings that it would close, reserves and resits too.
    pub sittings: Vec<SittingId>,
    /// The number of the exam's candidates.
    pub registered: u64,
    /// The number of attempts that the centre has for the sittings to be closed.
    pub attempts: u64,
    /// The candidates who have begun and not handed in. Their answers so far count.
    pub open: NamedCandidates,
    /// The candidates who began a sitting that was cancelled or annulled for them. Those answers do not count, so `open`,
    /// `disputed` and `late` leave them out.
    #[serde(default)]
    pub cancelled: NamedCandidates,
    /// The candidates with different answers to one question, from two devices or from before a restore. The sheet
    /// keeps both answers, and two officers decide later.
    pub disputed: NamedCandidates,
    /// The candidates who saved answers after the end. Such answers count only by an exception.
    pub late: NamedCandidates,
    /// Nodes that may hold more answers.
    pub nodes: Vec<MissingNode>,
    /// The sites that the closing would record as not having delivered their answers, whether still awaited or written
    /// off.
    #[serde(default)]
    pub outstanding: Vec<crate::OutstandingSite>,
    /// What could influence a result, in English, such as changes that one person made alone, reopened attempts and
    /// repeated questions.
    pub irregularities: Vec<String>,
    /// Everything that changed since anybody could begin, or since the last closing.
    #[serde(default)]
    pub differences: crate::close::differences::Differences,
    /// An English sentence on how many cases from the halls are open. Null if none is open. Open cases do not block the
    /// closing.
    #[serde(default)]
    pub cases: Option<String>,
    /// For a resit's closing, what would differ from the earlier editions apart from the new attempts, in English.
    #[serde(default)]
    pub signs_differently: Vec<String>,
    /// The candidates who match a debarred or disqualified person, or who seem to have applied twice.
    #[serde(default)]
    pub people: crate::prepare::namesakes::PeopleToCheck,
    /// The scale of the normalisation, which a first closing signs. Null for a later closing, and if the exam has no
    /// scale to choose.
    #[serde(default)]
    pub scale: Option<crate::publish::scale::ScaleView>,
}

/// A node that is not connected, or has not delivered all its records.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct MissingNode {
    /// The node's name.
    pub node: String,
    /// Its district's name.
    pub district: String,
    /// Whether it is connected now.
    pub is_heard: bool,
    /// The number of records that the node is known to have and the centre lacks.
    pub undelivered: u64,
}

/// A closing or an exception.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct EditionRow {
    /// The edition's number within the exam, from 1.
    pub number: u32,
    /// True for an exception, and false for a closing.
    pub is_exception: bool,
    /// The sittings that it closes, or what it admits, in English.
    pub what: String,
    /// Why an exception was admitted.
    pub reason: Option<String>,
    /// The officers who approved it.
    pub by: String,
    /// When the second officer approved it.
    pub at: i64,
    /// The edition's progress.
    pub stage: EditionStage,
    /// The number of the edition's sheets. Until it is signed, this counts the sheets written so far.
    pub sheets: u64,
    /// Whether it has a list of changes during the exam.
    #[serde(default)]
    pub has_differences: bool,
    /// The signed root in hexadecimal; null until it is signed.
    pub root: Option<String>,
    /// How many entries of the audit log the signature covers.
    pub audit_entries: u64,
    /// The hash of the last audit entry that the signature covers.
    pub audit_hash: String,
    /// The number of node logs whose heads the signature covers.
    pub logs: u64,
    /// The board's public key, as a C2SP verifier key.
    pub key: String,
}

/// The progress of an edition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum EditionStage {
    /// The centre is writing its sheets.
    Writing,
    /// The sheets are being recovered from the board's copy, after the centre was restored.
    TakingBack,
    /// The edition is signed, and its sheets count.
    Signed,
}

/// The records of a closed exam that are stored but do not count.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Arrivals {
    /// Records that were made before the closing and delivered after it, by district. An exception for the district
    /// admits them.
    pub districts: Vec<DistrictArrival>,
    /// Attempts with records that a node made after the closing. The answers may have been given earlier, on a device
    /// without a connection. Only an exception for the candidate admits them.
    pub attempts: Vec<AttemptArrival>,
    /// The candidates whose sheets omit answers that were saved after the end.
    pub late: Vec<CandidateId>,
}

/// Logs of one district that arrived after the closing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DistrictArrival {
    /// The district's name.
    pub district: String,
    /// The number of candidates whom the logs concern.
    pub candidates: u64,
    /// The number of saved answers in the logs.
    pub answers: u64,
}

/// One attempt with records that a node made after the closing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct AttemptArrival {
    /// Whose attempt it is.
    pub candidate: CandidateId,
    /// The attempt's sitting.
    pub sitting: SittingId,
    /// The name of the district whose node recorded it.
    pub district: String,
    /// Whether it was opened again.
    pub is_reopened: bool,
    /// The number of answers that were saved by the attempt's deadline.
    pub answers: u64,
    /// The number of answers that were saved after the attempt's deadline.
    pub late_answers: u64,
    /// When the last of the attempt's records that do not count was made, by the node's clock.
    pub last: i64,
}

/// A request for an exception, which changes answer sheets after the closing.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewException {
    /// The records or details that the exception makes count.
    pub admit: Admit,
    /// One line of at most 390 bytes. It is given to outside observers in their file, so name candidates by number
    /// only.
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
    /// The records that the nodes of this district made before the closing. The district is given by name or number.
    Logs(String),
    /// All records of these candidates, including those made after the closing.
    Attempts(BTreeSet<CandidateId>),
    /// All that was recorded of these candidates, including the answers that they saved after the end.
    LateAnswers(BTreeSet<CandidateId>),
    /// Corrected personal details, for up to 500 candidates.
    Details(Vec<NewDetails>),
}

/// New personal details of one candidate. A field that is null keeps its value.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewDetails {
    /// Whose details change.
    pub candidate: CandidateId,
    /// The name as results and certificates show it.
    pub name: Option<String>,
    /// A roll number other than the application number.
    pub roll: Option<String>,
    /// The candidate's category, as any word that the board uses.
    pub category: Option<String>,
    /// Whether they have a disability.
    pub disability: Option<bool>,
    /// The candidate's gender, as any word that the board uses.
    pub gender: Option<String>,
    /// Such as `1980-01-31`.
    pub date_of_birth: Option<String>,
    /// The mother's name, as the certificate prints it.
    pub mothers_name: Option<String>,
    /// The code of a language, such as `mr`.
    pub medium: Option<String>,
}

/// What an exception would change. It does not reveal which answers are right or wrong.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ExceptionPreview {
    /// The exception's effect on the result. Null until the exam has published a result.
    #[serde(default)]
    pub result: Option<crate::publish::results::ResultDifference>,
    /// The changes made in the halls that are part of the admitted records.
    #[serde(default)]
    pub differences: crate::close::differences::Differences,
    /// What it admits, in English.
    pub what: String,
    /// How many sheets change.
    pub changed: u64,
    /// The changed sheets: all that change in an unusual way, and then the first 1,000 of the others.
    pub sheets: Vec<SheetChange>,
    /// How many sheets a district's logs change in an unusual way, such as a sheet of another district or an attempt that was handed in.
    #[serde(default)]
    pub unusual: usize,
    /// What else would differ from the previous edition, such as the exam's title, in English.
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
    /// The candidate's name before the exception.
    pub name: String,
    /// Each difference, in English.
    pub changes: Vec<String>,
}

/// The sittings, planned for a batch, that are to be moved into an exam.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Adoption {
    /// The numbers of the sittings. Their reserves, their resits and the other sittings of their papers are adopted
    /// too.
    pub sittings: BTreeSet<SittingId>,
}
