//! The arguments of `parikshactl paper`.

use std::path::PathBuf;

use clap::Subcommand;
use import::{KeepOrder, format::Format};

use super::{draw::DrawCommand, template::TemplateFormat, test_banks::BankCommand};
use crate::prepare::{
    import_flags::{ColumnFlags, PaperFlags},
    release::ReleaseCommand,
};

#[derive(Debug, Subcommand)]
pub(crate) enum PaperCommand {
    /// Imports a paper, seals it, and sends it to the exam servers
    ///
    /// It reads Word, CSV, Excel workbooks, GIFT, Aiken, Moodle XML and QTI, and a zip or folder of one such file with its pictures.
    /// Nothing is imported while a question has an error, unless you give --partial.
    Import {
        /// The file, a folder, or the files of one paper: a Word file for each language, and the key
        #[arg(value_name = "FILE", required = true)]
        files: Vec<PathBuf>,
        /// The paper's title
        #[arg(long)]
        title: String,
        /// Leave out questions with errors instead of importing nothing
        #[arg(long)]
        partial: bool,
        /// Import it as the next version of this paper
        #[arg(long, value_name = "PAPER")]
        version_of: Option<u32>,
        /// One of csv, xlsx, docx, text, gift, aiken, moodle-xml, qti12, `qti-item` or package [default: found from the file]
        #[arg(long)]
        format: Option<Format>,
        #[command(flatten)]
        flags: PaperFlags,
        /// What stays in the file's order for everybody: sections, questions or all; the rest is shuffled per candidate
        #[arg(long, value_name = "WHAT")]
        keep_order: Option<KeepOrder>,
        /// The marks that a wrong answer costs where the file names none, such as 0.25.
        #[arg(long, value_name = "MARKS")]
        penalty: Option<papers::Marks>,
        /// Only say what would be imported; works offline
        #[arg(long)]
        dry_run: bool,
    },
    /// Writes a file to be filled in, with every column and kind of question; works offline
    Template {
        /// The template's format
        #[arg(long, value_enum, default_value = "csv")]
        format: TemplateFormat,
        /// Into a new file instead of stdout
        #[arg(long, value_name = "FILE")]
        out: Option<PathBuf>,
    },
    /// The answer key of a paper
    #[command(subcommand)]
    Key(KeyCommand),
    /// Says of each file of questions whether it can be imported, and what a person should look at; works offline
    ///
    /// Reads Word, CSV, Excel workbooks, GIFT, Aiken, Moodle XML, QTI, and zip archives of these. Exit code 5 when a file was refused, in
    /// whole or in part, or has findings that block: duplicate questions, missing keys, languages that differ, images without text.
    Check {
        /// A file, a folder with everything below it, or the files of one paper
        #[arg(value_name = "PATH", required = true)]
        paths: Vec<PathBuf>,
        /// Also write all questions into this new .xlsx file, the refused ones marked with their reason, to correct and import
        #[arg(long, value_name = "FILE")]
        workbook: Option<PathBuf>,
        #[command(flatten)]
        flags: PaperFlags,
    },
    /// Takes the questions that have a tag out of all files of a folder, and writes them into one file; works offline
    ///
    /// The file is read, shown, printed and imported like any other. Tags stand in the column `tags` of a table, in GIFT as `//
    /// [tag:rivers]`, and in Moodle XML.
    Collect {
        /// The folder, with everything below it
        folder: PathBuf,
        /// A tag; questions with any of several are taken
        #[arg(long = "tag", value_name = "TAG", required = true)]
        tags: Vec<String>,
        /// Into this file (created with mode 0600)
        #[arg(long, value_name = "FILE.json")]
        out: PathBuf,
        /// Leave out questions with errors instead of writing nothing
        #[arg(long)]
        partial: bool,
        #[command(flatten)]
        flags: PaperFlags,
    },
    /// Shows a file of questions in a browser on this machine as candidates will see it; works offline
    ///
    /// Prints the address and serves until Ctrl-C. Under each question stands what an answer would be saved as.
    Preview {
        /// The file, a folder, or the files of one paper: a Word file for each language, and the key
        #[arg(value_name = "FILE", required = true)]
        files: Vec<PathBuf>,
        /// One of csv, xlsx, docx, text, gift, aiken, moodle-xml, qti12, `qti-item` or package [default: found from the file]
        #[arg(long)]
        format: Option<Format>,
        #[command(flatten)]
        flags: PaperFlags,
    },
    /// Runs published cases of QTI and says where the outcomes differ; works offline
    ///
    /// Takes every folder that holds an item.xml and a cases.json. The last line is `N passed, N failed, N skipped`; cases that their
    /// authors expect to fail are skipped. Exit code 5 when a case failed.
    Conformance {
        /// The folder, with everything below it
        #[arg(value_name = "DIR")]
        folder: PathBuf,
    },
    /// Says whether a sealed paper is this file: each question, its options and marks, and the answer key
    ///
    /// It never shows what the paper says, so that it can be used before the release. Exit code 7 when something differs.
    ///
    /// Give the same --language, --decisions and --key-from-emphasis as at the import.
    Compare {
        /// The paper's version, e.g. 1v1
        paper: String,
        /// The file, a folder, or the files of one paper: a Word file for each language, and the key
        #[arg(value_name = "FILE", required = true)]
        files: Vec<PathBuf>,
        /// One of csv, xlsx, docx, text, gift, aiken, moodle-xml, qti12, `qti-item` or package [default: found from the file]
        #[arg(long)]
        format: Option<Format>,
        #[command(flatten)]
        flags: PaperFlags,
        /// The same --keep-order as at the import
        #[arg(long, value_name = "WHAT")]
        keep_order: Option<KeepOrder>,
        /// The marks that a wrong answer costs where the file names none, such as 0.25.
        #[arg(long, value_name = "MARKS")]
        penalty: Option<papers::Marks>,
    },
    /// Writes a proof to print: each question in all its languages, and the key apart
    ///
    /// For a file it works offline. For a sealed paper it works after the release, and has the key once the exam is closed.
    Proof {
        /// A file or several, a folder, or a paper's version, e.g. 1v1
        #[arg(value_name = "FILE|PAPER", required = true)]
        what: Vec<PathBuf>,
        /// Into this file (created with mode 0600)
        #[arg(long, value_name = "FILE.html")]
        out: PathBuf,
        /// Without the answer key
        #[arg(long)]
        without_key: bool,
        /// One of csv, xlsx, docx, text, gift, aiken, moodle-xml, qti12, `qti-item` or package [default: found from the file]
        #[arg(long)]
        format: Option<Format>,
        #[command(flatten)]
        flags: PaperFlags,
    },
    /// Writes a paper into a file that can be imported again, with pictures and corrected key
    ///
    /// It works after the release, and has the key once the exam is closed.
    Export {
        /// The paper's version, e.g. 1v1
        paper: String,
        /// Into this file (created with mode 0600)
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
        /// For another exam: dropped and bonus questions count again, and corrected keys stay
        #[arg(long)]
        count_all: bool,
    },
    /// Lists papers and their versions
    List,
    #[command(flatten)]
    Draw(DrawCommand),
    #[command(flatten)]
    Bank(BankCommand),
    #[command(flatten)]
    Release(ReleaseCommand),
}

#[derive(Debug, Subcommand)]
pub(crate) enum KeyCommand {
    /// Makes a key correction from a CSV file; takes two officers
    ///
    /// It first shows the old and the new key, and whose marks change. In a terminal it then asks. The whole file counts, or nothing.
    ///
    /// The columns are `item` (the question's number), key, also (another accepted key), dropped, bonus (yes or no), marks, penalty,
    /// case, section and minimum. An empty cell changes nothing. `paper template --format key` writes an example.
    ///
    /// `spread` under dropped spreads a question's marks over the rest of its section. `attempted` under bonus gives them only to those who
    /// answered it.
    ///
    /// Write pairs in words (Pune -> Mutha;Nashik -> Godavari), or by their places in the paper's file (1-2;2-1). The key `none` gives an
    /// essay back to its markers. In a closed exam, the column mediums (Urdu, kn) limits a row to candidates of these mediums.
    ///
    /// In a test, its examiner corrects alone, and that holds in all her tests that have the question.
    Correct {
        /// The paper's version, e.g. 1v1
        paper: String,
        /// The file
        file: PathBuf,
        #[command(flatten)]
        columns: ColumnFlags,
        /// The other tests that keep what they have
        #[arg(long, value_name = "TESTS", value_delimiter = ',')]
        leave_out: Vec<String>,
        /// Show what would change, and change nothing
        #[arg(long)]
        dry_run: bool,
        /// Do not ask
        #[arg(long)]
        yes: bool,
    },
}
