//! Papers, their answer keys, and the officers who release them. `{paper}` is a paper's version, such as `1v1`.

use serde::{Deserialize, Serialize};

use crate::{
    AddOfficer, Decided, Document, InputError, KeyCorrected, KeyPreview, MakeShares, OfficerRow,
    ScheduleRequest, SharesMade, Upload, WithdrawRequest, operation::operations,
};

operations! {
    /// Lists the papers, without questions and keys.
    Get "/api/v1/papers", Overview,
    ListPapers {
        /// Leave out what is over, except what belongs to the newest 200 sittings.
        recent: bool,
    } => Vec<PaperRow>;

    /// Imports and seals a paper.
    Post "/api/v1/papers", Content,
    ImportPaper {
        /// What staff call the paper.
        title: Option<String>,
        /// Leave out questions with errors, instead of refusing the file.
        partial: bool,
        /// The number of the paper of which this is a new version.
        version_of: Option<u32>,
        /// `csv`, `xlsx`, `docx`, `gift`, `aiken`, `moodle-xml`, `qti12`, `qti-item`, `package` or `exported`. Without it, CSV or a workbook.
        /// With `+decisions` behind it, the body's first line is the setter's file of decisions, and the paper's file follows.
        format: Option<String>,
        /// For formats that name no language. Without it, `en`.
        language: Option<String>,
        /// What keeps the file's order: `sections`, `questions` or `all`.
        keep_order: Option<String>,
        /// The marks that a wrong answer costs where the file names none, such as `0.25`.
        penalty: Option<String>,
        /// What a table's columns are: a line `HEADER=NAME` or `HEADER=skip` for each. `#3` means the third column.
        /// `*=skip` skips all unknown columns, and `#sheet=section` makes each sheet a section.
        columns: Option<String>,
        /// In a Word file, take each question's bold or coloured option as its key.
        key_from_emphasis: Option<bool>,
    } with Upload => PaperImported;

    /// Gives a released paper as a file that can be imported again. It is `{pariksha_paper: 1, paper, key}`, and `key` is null until
    /// the paper's last sitting is over.
    Get "/api/v1/papers/{paper}/content", Content,
    ExportPaper { paper: String } => Document as [JSON];

    /// Says how many of a paper's questions have had an open answer key. It is null if none has, and for a paper that only sittings by
    /// batch use. Show it to an officer who is about to release the paper or deal its shares.
    Get "/api/v1/papers/{paper}/repeats", Manage,
    GetRepeats { paper: String } => Option<super::sittings::RepeatedQuestions>;

    /// Says which questions of a sealed paper differ from a file. It shows none of their text. The query is that of the import.
    Post "/api/v1/papers/{paper}/compare", Content,
    ComparePaper {
        paper: String,
        partial: bool,
        format: Option<String>,
        language: Option<String>,
        keep_order: Option<String>,
        /// The marks that a wrong answer costs where the file names none, such as `0.25`.
        penalty: Option<String>,
        columns: Option<String>,
        key_from_emphasis: Option<bool>,
    } with Upload => PaperCompared;

    /// Corrects the answer key. Takes CSV with the rows that change; results change at the next scoring. Refused if nothing changes,
    /// or if another correction came first. Except with the operators' token, a second officer must approve it.
    Post "/api/v1/papers/{paper}/key", Manage,
    CorrectKey {
        paper: String,
        /// What the file's columns are, as in the import of a paper.
        columns: Option<String>,
    } with Upload => KeyCorrected;

    /// Says whose marks a correction would change. It shows nothing of the key until the paper's last sitting is over.
    Post "/api/v1/papers/{paper}/key/preview", Manage [Shows("marks that a key would change")],
    PreviewKey {
        paper: String,
        /// What the file's columns are, as in the import of a paper.
        columns: Option<String>,
    } with Upload => KeyPreview;

    /// Releases a paper to the districts that sit it.
    Post "/api/v1/papers/{paper}/release", Officers,
    ReleasePaper { paper: String } => Decided;

    /// Sets the time at which a paper is released.
    Post "/api/v1/papers/{paper}/schedule", Officers,
    ScheduleRelease { paper: String } with ScheduleRequest => Decided;

    /// Takes the time of a release back.
    Post "/api/v1/papers/{paper}/unschedule", Officers,
    UnscheduleRelease { paper: String } => Decided;

    /// Withdraws a paper. Nobody can begin it any more.
    Post "/api/v1/papers/{paper}/withdraw", Officers,
    WithdrawPaper { paper: String } with WithdrawRequest => Decided;

    /// Splits a paper's key into shares for officers. The shares are in this response and nowhere else. Where there are officers, it is
    /// refused for a paper of an exam.
    Post "/api/v1/papers/{paper}/shares", Officers,
    DealShares { paper: String } with MakeShares => SharesMade;

    /// Lists the officers, without tokens.
    Get "/api/v1/officers", Monitor,
    ListOfficers {} => Vec<OfficerRow>;

    /// Adds an officer.
    Post "/api/v1/officers", Officers,
    AppointOfficer {} with AddOfficer => (Decided, OfficerRow);

    /// Removes an officer.
    Post "/api/v1/officers/{officer}/remove", Officers,
    RemoveOfficer {
        /// The name as the list of officers has it.
        officer: String,
    } => Decided;
}

/// A paper's published version.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PaperRow {
    /// As commands name it, `1v1`.
    pub paper: String,
    /// What staff call the paper.
    pub title: String,
    /// How many questions it has.
    pub items: u64,
    /// The size of the sealed paper.
    pub bytes: u64,
    /// BLAKE3 of the sealed bytes.
    pub blob: String,
    /// Whether its key was released to the nodes.
    pub released: bool,
    /// The answer key's version.
    pub key_version: u16,
    /// Whether it was withdrawn: nobody may sit it any more.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub withdrawn: bool,
    /// Whether a draw has withdrawn it, and so made it a part of a bank.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_in_bank: bool,
    /// The number of the draw that made it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub draw: Option<u32>,
    /// When it will be released by itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub release_at: Option<i64>,
}

/// How a sealed paper differs from a file of questions.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PaperCompared {
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// What differs, in words; nothing where both ask and accept the same.
    pub differences: Vec<String>,
    /// With which version of the key, where it was corrected.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub remark: String,
}

/// A paper that was imported, with the findings about its file.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PaperImported {
    /// The paper as the list shows it.
    #[serde(flatten)]
    pub row: PaperRow,
    /// The other parts of a file with more than 1,000 questions. Together with the first they are a bank.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub further: Vec<PaperRow>,
    /// Lines that were left out (only with `partial`).
    pub skipped: Vec<InputError>,
    /// What is allowed but looks like a slip.
    #[serde(default)]
    pub warnings: Vec<InputError>,
}
