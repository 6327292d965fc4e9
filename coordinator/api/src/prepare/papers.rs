//! Papers, their answer keys, and the officers who release them. `{paper}` is a paper's version, such as `1v1`.

use serde::{Deserialize, Serialize};

use crate::{
    Decided, Document, InputError, KeyCorrected, KeyPreview, ScheduleRequest, Upload, WithdrawRequest,
    operation::operations,
};

operations! {
    /// Lists the papers, without questions and keys.
    Get "/api/v1/papers", Overview,
    ListPapers {
        /// Omits the papers whose sittings the list of sittings omits with `recent`. A paper without sittings is always
        /// listed.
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
        /// The file's format: `csv`, `xlsx`, `docx`, `gift`, `aiken`, `moodle-xml`, `qti12`, `qti-item`, `package` or
        /// `exported`. The default is CSV or a workbook. With the suffix `+decisions`, the body's first line is the
        /// setter's file of decisions, and the paper's file follows.
        format: Option<String>,
        /// The paper's language, for formats that name none. The default is `en`.
        language: Option<String>,
        /// What is not shuffled, and keeps the file's order: `sections`, `questions` or `all`.
        keep_order: Option<String>,
        /// The marks that a wrong answer costs where the file names none, such as `0.25`.
        penalty: Option<String>,
        /// The meaning of a table's columns: a line `HEADER=NAME` or `HEADER=skip` for each. `#3` means the third
        /// column. `*=skip` skips all unknown columns, and `#sheet=section` makes each sheet a section.
        columns: Option<String>,
        /// In a Word file, take each question's bold or coloured option as its key.
        key_from_emphasis: Option<bool>,
        /// Makes the paper of one PC's sole officer a test's, and not the board's. An examiner's is always her own.
        for_test: Option<bool>,
    } with Upload => PaperImported;

    /// Exports a released paper as a file that can be imported again. It is `{pariksha_paper: 1, paper, key}`. `key` is
    /// null until the paper's exam is closed or, outside an exam, its last sitting is over. The owner of a test's paper
    /// gets it with its key at any time.
    Get "/api/v1/papers/{paper}/content", Content,
    ExportPaper { paper: String } => Document as [JSON];

    /// Reports how many of a paper's questions are repeats from papers that were sat, or whose answer key has been
    /// readable. It returns null if there is no such overlap, and for a paper that no exam uses, only sittings by
    /// batch. Show it to an officer who is about to release the paper or split its key into shares.
    Get "/api/v1/papers/{paper}/repeats", Manage,
    GetRepeats { paper: String } => Option<super::sittings::RepeatedQuestions>;

    /// Reports which questions of a sealed paper differ from a file. It shows none of their text. Its query parameters
    /// mean the same as in `ImportPaper`.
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

    /// Corrects the answer key. The body is CSV with the rows that change. An exam's unpublished result follows at
    /// once. Refused if nothing changes, or if another
    /// correction came first. Where two officers decide, a second must approve it.
    /// In a test, it holds for all tests of the same examiner that have the question.
    Post "/api/v1/papers/{paper}/key", Manage,
    CorrectKey {
        paper: String,
        /// The meaning of the file's columns, as in the import of a paper.
        columns: Option<String>,
        /// The short names of the tests that keep what they have, separated by commas.
        leave_out: Option<String>,
    } with Upload => KeyCorrected;

    /// Reports whose marks a correction would change. It shows nothing of the key until the paper's last sitting is
    /// over.
    Post "/api/v1/papers/{paper}/key/preview", Manage [Shows("marks that a key would change")],
    PreviewKey {
        paper: String,
        /// The meaning of the file's columns, as in the import of a paper.
        columns: Option<String>,
        /// The short names of the tests that keep what they have, separated by commas.
        leave_out: Option<String>,
    } with Upload => KeyPreview;

    /// Releases a paper to the nodes of the districts and exam centres that sit it.
    Post "/api/v1/papers/{paper}/release", Officers,
    ReleasePaper { paper: String } => Decided;

    /// Sets the time at which a paper is released.
    Post "/api/v1/papers/{paper}/schedule", Officers,
    ScheduleRelease { paper: String } with ScheduleRequest => Decided;

    /// Cancels a paper's scheduled release.
    Post "/api/v1/papers/{paper}/unschedule", Officers,
    UnscheduleRelease { paper: String } => Decided;

    /// Withdraws a paper. Nobody can begin it any more.
    Post "/api/v1/papers/{paper}/withdraw", Officers,
    WithdrawPaper { paper: String } with WithdrawRequest => Decided;
}

/// One sealed version of a paper.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[expect(
    clippy::struct_excessive_bools,
    reason = "these are independent fields of a released JSON object"
)]
pub struct PaperRow {
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// What staff call the paper.
    pub title: String,
    /// How many questions it has.
    pub items: u64,
    /// The size of the sealed paper.
    pub bytes: u64,
    /// The BLAKE3 hash of the sealed paper.
    pub blob: String,
    /// Whether the paper's decryption key was released to the nodes.
    pub released: bool,
    /// The answer key's version.
    pub key_version: u16,
    /// Whether it was withdrawn: nobody may sit it any more.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub withdrawn: bool,
    /// Whether it was withdrawn after its class test had opened, which is how such a test is ended.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_test_over: bool,
    /// Whether the paper is part of a question bank: it was withdrawn so that other papers could be drawn from it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_in_bank: bool,
    /// The number of the draw that created the paper. Absent for an imported paper.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub draw: Option<u32>,
    /// When the paper will be released automatically. Absent if no release is scheduled.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub release_at: Option<i64>,
}

/// How a sealed paper differs from a file of questions.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PaperCompared {
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// The differences, in English. Empty if both have the same questions and accept the same answers.
    pub differences: Vec<String>,
    /// If the key was corrected, a note on which version of it was compared.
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
    /// The further papers into which a file with more than 1,000 questions was split. Together with the first paper
    /// they form a question bank.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub further: Vec<PaperRow>,
    /// Lines that were left out (only with `partial`).
    pub skipped: Vec<InputError>,
    /// The lines that were accepted but look like mistakes.
    #[serde(default)]
    pub warnings: Vec<InputError>,
}
