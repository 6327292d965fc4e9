//! Banks for tests. Two officers share a bank with all examiners, and an examiner can also have banks of her own. Each
//! test seals its own copy, whole or drawn.

use serde::{Deserialize, Serialize};

use super::papers::ImportPaper;
use crate::{Decided, Document, InputError, Upload, operation::operations};

operations! {
    /// Lists the banks for tests. An examiner gets the shared banks and her own. Officers get the shared banks, and those
    /// that wait for a second officer.
    Get "/api/v1/banks", Officers,
    ListBanks {} => Vec<BankRow>;

    /// Exports one paper of a bank from `ListBanks` with its answer key, as `ExportPaper` does.
    Get "/api/v1/banks/parts/{part}", Officers,
    ReadBank {
        /// One of the bank's papers, such as `1v1`.
        part: String,
    } => Document as [JSON];

    /// Seals a file in order to share it with `ShareBank`. Nobody can sit these papers, and no exam of the board can draw
    /// from them. The query parameters mean the same as in `ImportPaper`.
    Post "/api/v1/banks/files", Officers,
    UploadSharedBank {
        title: Option<String>,
        partial: bool,
        format: Option<String>,
        language: Option<String>,
        keep_order: Option<String>,
        penalty: Option<String>,
        columns: Option<String>,
        key_from_emphasis: Option<bool>,
    } with Upload => BankUploaded;

    /// Shares an uploaded file with all examiners, who can then read its questions and its answer key.
    Post "/api/v1/banks", Officers,
    ShareBank {} with NewSharedBank => Decided;

    /// Ends the sharing of a bank. The tests that were made from it keep their papers.
    Post "/api/v1/banks/{bank}/unshare", Officers,
    UnshareBank {
        /// The shared bank's number.
        bank: u32,
    } => Decided;
}

/// A bank from which tests can be made.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct BankRow {
    /// The title that examiners see.
    pub title: String,
    /// Its sealed papers, such as `1v1`. There are several if it has more than 1,000 questions.
    pub papers: Vec<String>,
    /// How many questions its papers have.
    pub questions: usize,
    /// The number of a shared bank. Null for the caller's own bank, and while a bank waits for its approval.
    pub shared: Option<u32>,
    /// The id of the request that waits for a second officer. No test can use the bank until then.
    pub request: Option<String>,
    /// Whether it is a bank of the board, which nobody reads. Only one PC's sole officer gets such banks.
    pub is_secret: bool,
}

/// A file that was sealed for sharing.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct BankUploaded {
    /// The sealed papers, which `ShareBank` takes.
    pub papers: Vec<String>,
    /// How many questions they have.
    pub questions: usize,
    /// Lines that were left out (only with `partial`).
    pub skipped: Vec<InputError>,
    /// The lines that were accepted but look like mistakes.
    pub warnings: Vec<InputError>,
}

/// A request to share a bank.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewSharedBank {
    /// The title that examiners see.
    pub title: String,
    /// The papers that `UploadSharedBank` returned.
    pub papers: Vec<String>,
    /// The number of the shared bank that this mended file replaces for later tests.
    #[serde(default)]
    pub replaces: Option<u32>,
}

impl From<ImportPaper> for UploadSharedBank {
    fn from(file: ImportPaper) -> Self {
        Self {
            title: file.title,
            partial: file.partial,
            format: file.format,
            language: file.language,
            keep_order: file.keep_order,
            penalty: file.penalty,
            columns: file.columns,
            key_from_emphasis: file.key_from_emphasis,
            body: file.body,
        }
    }
}
