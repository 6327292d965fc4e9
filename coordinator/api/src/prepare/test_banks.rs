//! Banks for tests. A bank is an examiner's own, or two officers share it with all examiners. Each test seals its own copy,
//! whole or drawn.

mod replacement;

use protocol::ids::ItemNo;
use serde::{Deserialize, Serialize};

pub use self::replacement::{BankChanges, BankSaved, ChangedQuestion, KeyDoubt, Mended};
use super::papers::ImportPaper;
use crate::{Decided, Document, Upload, operation::operations};

operations! {
    /// Lists the banks for tests. An examiner gets the shared banks and her own. Officers get the shared banks, and those
    /// that wait for a second officer.
    Get "/api/v1/banks", Officers,
    ListBanks {
        /// The programme whose banks are meant, for its managers.
        programme: Option<String>,
    } => Vec<BankRow>;

    /// Lists a bank's questions with their keys and tags, and in how many of the caller's own tests each was used.
    Get "/api/v1/banks/{bank}", Officers,
    GetBank {
        /// The bank's number.
        bank: u32,
    } => BankContent;

    /// Exports one paper of a bank from `ListBanks` with its answer key, as `ExportPaper` does.
    Get "/api/v1/banks/parts/{part}", Officers,
    ReadBank {
        /// One of the bank's papers, such as `1v1`.
        part: String,
    } => Document as [JSON];

    /// Makes a file a new bank, or replaces a bank's file. Without `confirmed`, it only reports what that would change.
    /// A file that equals the bank's is not sealed again. Nobody can sit a bank's papers, and no exam of the board can
    /// draw from them. The parameters from `partial` on mean the same as in `ImportPaper`.
    Post "/api/v1/banks", Officers,
    SaveBank {
        /// Seals the file, unless anything is wrong with the request.
        confirmed: bool,
        /// The programme whose banks are meant, for its managers.
        programme: Option<String>,
        /// The number of the bank whose file is replaced.
        bank: Option<u32>,
        /// Without `bank`, replace the file of the bank that has more than half of its questions in this one, if any has.
        recognise: bool,
        /// The bank is for all examiners, which takes two officers. Otherwise it is the caller's own.
        share: bool,
        /// The title of a new bank. With `bank`, it renames that.
        title: Option<String>,
        /// Agrees that this many questions leave the bank. A file that lacks some is refused unless this is their number.
        gone: Option<u32>,
        /// Settles the doubts where the file's key is right: the questions' numbers, separated by commas.
        file_keys: Option<String>,
        /// Settles the doubts where the corrected key is right, likewise.
        corrected_keys: Option<String>,
        /// Whether used questions count as available.
        reuse: bool,
        /// The blueprint of a draw that is to follow, as JSON. The file is refused if it has too few questions for it.
        blueprint: Option<String>,
        partial: bool,
        format: Option<String>,
        language: Option<String>,
        keep_order: Option<String>,
        penalty: Option<String>,
        columns: Option<String>,
        key_from_emphasis: Option<bool>,
    } with Upload => BankSaved;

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
    /// Its number. Null while it waits for its approval, and for a bank of the board.
    pub bank: Option<u32>,
    /// The title that examiners see.
    pub title: String,
    /// Its sealed papers, such as `1v1`. There are several if it has more than 1,000 questions.
    pub papers: Vec<String>,
    /// How many questions its papers have.
    pub questions: usize,
    /// Whether all examiners have it now.
    pub is_shared: bool,
    /// The id of the request that waits for a second officer. No test can use the bank until then.
    pub request: Option<String>,
    /// Whether it is a bank of the board, which nobody reads. Only one PC's sole officer gets such banks.
    pub is_secret: bool,
}

/// A bank with its questions.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct BankContent {
    /// The bank.
    pub row: BankRow,
    /// Its questions, in the order of its file.
    pub questions: Vec<BankQuestion>,
}

/// One question of a bank.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct BankQuestion {
    /// Its place in the bank, from 1.
    pub number: usize,
    /// The sealed paper that has it.
    pub paper: String,
    /// Its number in that paper.
    pub item: ItemNo,
    /// Its plain text in the bank's first language, without the options.
    pub text: String,
    /// The key that the caller's next test gets, in words and with its marks.
    pub key: String,
    /// The letters of the options that this key chooses. Empty for a question of another kind.
    pub letters: String,
    /// The file's key, in words. Null unless a key correction in a test has replaced it.
    pub file_key: Option<String>,
    /// Each tag's kind and value.
    pub tags: Vec<(String, String)>,
    /// How many of the caller's tests have had it, also in a former wording. An exam of the board never counts.
    pub tests: usize,
    /// Why no draw takes it. Null if draws do.
    pub left_out: Option<LeftOut>,
}

/// Why no draw takes a question.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum LeftOut {
    /// It repeats an earlier question of the bank.
    Duplicate,
    /// A test dropped it, made it a bonus, needed another key in one medium, or gave it a key that this copy cannot have.
    Faulty,
}

/// Gives a preview of the file as a new bank of the caller's own.
impl From<ImportPaper> for SaveBank {
    fn from(file: ImportPaper) -> Self {
        Self {
            confirmed: false,
            programme: None,
            bank: None,
            recognise: false,
            share: false,
            title: file.title,
            gone: None,
            file_keys: None,
            corrected_keys: None,
            reuse: false,
            blueprint: None,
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

impl SaveBank {
    /// Returns the request that would seal the same file as a paper with this title.
    pub fn import(&self, title: &str) -> ImportPaper {
        ImportPaper {
            for_test: None,
            version_of: None,
            title: Some(title.to_owned()),
            partial: self.partial,
            format: self.format.clone(),
            language: self.language.clone(),
            keep_order: self.keep_order.clone(),
            penalty: self.penalty.clone(),
            columns: self.columns.clone(),
            key_from_emphasis: self.key_from_emphasis,
            body: self.body.clone(),
        }
    }
}
