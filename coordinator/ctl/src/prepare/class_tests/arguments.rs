//! The arguments of `parikshactl test`.

use std::path::PathBuf;

use clap::{Subcommand, builder::BoolishValueParser};
use export::class_marks::TERM_TESTS_MAX;
use import::mapping::ColumnMapping;
use protocol::ids::{CandidateId, SittingId};

use crate::{
    prepare::{
        import_flags::PaperFlags,
        papers::test_banks::KeptKey,
        slips::{LinkFlags, SlipFlags},
    },
    times::{self, Moment},
};

#[derive(Debug, Subcommand)]
pub(crate) enum TestCommand {
    /// Creates a test with its batches, papers and slips
    ///
    /// Give the people with --names, and the questions with --file or --bank. --again takes both from an earlier test.
    ///
    /// A file that is drawn from becomes your bank. If it has most questions of one of your banks, it replaces that bank's file.
    /// If the bank would lose questions, you are asked. Without a terminal, that takes --yes.
    Create(Box<CreateOptions>),
    /// Lists the tests, the newest first, 50 at a time
    List {
        /// Leave out this many of the newest
        #[arg(long, value_name = "COUNT")]
        skip: Option<u32>,
    },
    /// Shows a test's batches, who has not begun or still sits, and what happens next
    Show {
        /// Its short name, as `test list` shows it
        test: String,
    },
    /// Lists each person's number, access code, address and link
    Slips {
        /// Its short name, as `test list` shows it
        test: String,
        #[command(flatten)]
        flags: SlipFlags,
    },
    /// Prints a link that signs one person in to this test alone, for some minutes
    Link {
        /// Its short name, as `test list` shows it
        test: String,
        #[command(flatten)]
        flags: LinkFlags,
    },
    /// Gives somebody a new access code, for all their tests
    RenewSlip {
        /// The number on their slip
        #[arg(required_unless_present = "all")]
        candidate: Option<CandidateId>,
        /// Everybody in this test, as after a colleague has left it
        #[arg(long, value_name = "TEST", conflicts_with = "candidate")]
        all: Option<String>,
    },
    /// Shows the invigilator's code for each day of an examiner's test
    Sheet {
        /// Its short name, as `test list` shows it
        test: String,
        /// Replace today's code, and sign out whoever used it
        #[arg(long)]
        new_code: bool,
        /// Writes a page for each day, to print from a browser
        #[arg(long, value_name = "FILE.html")]
        out: Option<PathBuf>,
    },
    /// Adds latecomers, and lists their slips
    Add {
        /// Its short name, as `test list` shows it
        test: String,
        /// A list of only the new people
        #[arg(value_name = "FILE")]
        names: PathBuf,
    },
    /// Starts a batch now
    Start {
        /// Its sitting's number, as `test show` shows it
        sitting: SittingId,
    },
    /// Gives another paper to the batches that nobody has begun
    ReplacePaper {
        /// Its short name, as `test list` shows it
        test: String,
        /// A paper from `paper import`, e.g. 2v1
        paper: String,
    },
    /// Ends a test, so that no absentee can begin, and closes it
    Close {
        /// Its short name, as `test list` shows it
        test: String,
        /// Do not wait for an exam server that has not delivered its answers
        #[arg(long)]
        without_missing: bool,
    },
    /// Lists the marks of a closed test, or writes a workbook of one or several
    ///
    /// The workbook of several tests has a total, whose weights and best N you set in its second sheet.
    Marks(MarksOptions),
    /// Lists the explanations that a closed test's candidates read with the answers
    Explanations {
        /// Its short name, as `test list` shows it
        test: String,
    },
    /// Lists the questions that have different keys in your tests, or chooses the right key of one
    ///
    /// To correct a key, use `paper key correct`. That holds in all your tests that have the question.
    Corrections(crate::mark::corrections::CorrectionOptions),
    /// Shows each candidate their present marks on the portal
    ShowMarks {
        /// Its short name, as `test list` shows it
        test: String,
        /// Also show the questions and the key, which are then public for good
        #[arg(long)]
        with_answers: bool,
    },
    /// Decides whether late answers count; marks that were shown follow
    ///
    /// Until then those candidates have no marks, and `test show` names them.
    Decide(DecideOptions),
    /// Plans a make-up for some candidates of a closed test
    MakeUp(MakeUpOptions),
    /// Changes a test's options, or its further examiners
    Set {
        /// Its short name, as `test list` shows it
        test: String,
        #[command(flatten)]
        settings: Settings,
    },
    /// Gives a test to another examiner; takes two officers
    Give {
        /// Its short name, as `test list` shows it
        test: String,
        /// The name of the examiner's account
        examiner: String,
    },
}

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("decision").required(true))]
pub(crate) struct DecideOptions {
    /// Its short name, as `test list` shows it
    pub(super) test: String,
    /// The numbers on their slips [default: everybody with late answers]
    pub(super) candidates: Vec<CandidateId>,
    /// The answers count
    #[arg(long, group = "decision")]
    pub(super) count: bool,
    /// Give the marks without the late or missing answers
    #[arg(long, group = "decision")]
    ignore: bool,
    /// The name of somebody whom the list lacks, as after a restore
    #[arg(long, conflicts_with = "ignore")]
    pub(super) name: Option<String>,
    /// Count them even if they came with a replaced slip, after an invigilator's hand-in, or after a total or the right answers were shown
    #[arg(long, conflicts_with = "ignore")]
    pub(super) despite_warning: bool,
}

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("who").required(true).multiple(true))]
#[command(group = clap::ArgGroup::new("questions").required(true).multiple(true))]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub(crate) struct CreateOptions {
    /// The title [default: the bank's, or the earlier test's with "post-test"]
    #[arg(long)]
    pub(super) title: Option<String>,
    /// The list of people, with any of the columns ID, Batch and Extra time
    #[arg(long, value_name = "FILE", group = "who")]
    pub(super) names: Option<PathBuf>,
    /// What a column of the list is, or that it is left out: "Sevarth=id", "Phone=skip"; may be given several times
    #[arg(long = "names-column", value_name = "HEADER=NAME", requires = "names")]
    pub(super) names_columns: Vec<ColumnMapping>,
    /// Which name is right if an earlier test has an ID under another name
    #[arg(long, value_name = "WHICH", value_parser = ["known", "listed"], requires = "names")]
    pub(super) keep_name: Option<String>,
    /// Take the people and the questions of this earlier test, unless other flags give them
    #[arg(long, value_name = "TEST", groups = ["who", "questions"])]
    pub(super) again: Option<String>,
    /// The file of questions, a folder, or the files of one paper
    #[arg(long, value_name = "FILE", num_args = 1.., group = "questions", conflicts_with = "bank")]
    pub(super) file: Vec<PathBuf>,
    #[command(flatten)]
    pub(super) flags: PaperFlags,
    /// The papers of a bank, from the last column of `paper banks`, e.g. 1v1
    #[arg(long, value_name = "PAPER", value_delimiter = ',', group = "questions")]
    pub(super) bank: Vec<String>,
    /// Draw a paper for each batch, as in `paper draw` [default: all questions]
    #[arg(long, value_name = "FILE")]
    pub(super) blueprint: Option<PathBuf>,
    /// Let the draw take used questions, if the others are too few
    #[arg(long, requires = "blueprint")]
    pub(super) reuse: bool,
    /// The key to keep if you corrected one in an earlier test and the file has another
    #[arg(long, value_name = "WHICH", requires_all = ["file", "blueprint"])]
    pub(super) keep_key: Option<KeptKey>,
    /// Keep a file that is drawn from as a bank of its own, although it resembles one
    #[arg(long, requires_all = ["file", "blueprint"])]
    pub(super) new_bank: bool,
    /// Do not ask before a file that is drawn from replaces its bank's file, even if questions go
    #[arg(long)]
    pub(super) yes: bool,
    /// When each batch opens: now, +30m, 14:00; a batch without a time follows the one before, with --again as last time
    #[arg(long, value_name = "TIME", value_delimiter = ',', value_parser = times::moment, required = true)]
    pub(super) opens: Vec<Moment>,
    /// How many minutes an attempt lasts [default: 60, or as in the earlier test]
    #[arg(long)]
    pub(super) minutes: Option<u16>,
    /// How many minutes late somebody may begin and get the full time [default: 15, or as in the earlier test]
    #[arg(long, value_name = "MINUTES")]
    pub(super) grace: Option<u16>,
    /// Needs no invigilator: each person sits it when and where they like, and sees their total at once [default: no, or as in the earlier test]
    #[arg(long, value_name = "yes|no", num_args = 0..=1, require_equals = true, default_missing_value = "yes", value_parser = BoolishValueParser::new(), hide_possible_values = true)]
    pub(super) unsupervised: Option<bool>,
    /// For how many days it is open if it is unsupervised, at most 14 [default: 7, or as in the earlier test]
    #[arg(long, value_name = "DAYS", conflicts_with = "grace")]
    pub(super) open_days: Option<u16>,
    /// Split the list into this many batches [default: as the list says]
    #[arg(long, value_name = "COUNT")]
    pub(super) batches: Option<u16>,
    /// The district, unless you have only one
    #[arg(long)]
    pub(super) district: Option<String>,
    /// Whether it closes by itself and then shows the marks [default: yes for an examiner]
    #[arg(long, value_name = "yes|no", value_parser = BoolishValueParser::new(), hide_possible_values = true)]
    pub(super) closes_itself: Option<bool>,
    /// Show candidates their rank and percentile
    #[arg(long)]
    pub(super) rank: bool,
    /// The short name, which for an examiner begins with test-; the same command again completes an interrupted one, and any other is refused [default: from the title]
    #[arg(long)]
    pub(super) name: Option<String>,
    /// Only check the list and the times, and show the batches
    #[arg(long)]
    pub(super) dry_run: bool,
}

#[derive(Debug, clap::Args)]
pub(crate) struct MarksOptions {
    /// Their short names, as `test list` shows them
    #[arg(value_name = "TEST", required = true, num_args = 1..=TERM_TESTS_MAX)]
    pub(super) tests: Vec<String>,
    /// Writes the workbook
    #[arg(long, value_name = "FILE.xlsx")]
    pub(super) out: Option<PathBuf>,
    /// With several tests, also join people with the same name and roll number, and mark those rows
    #[arg(long, requires = "out")]
    pub(super) join_by_name: bool,
}

#[derive(Debug, clap::Args)]
pub(crate) struct MakeUpOptions {
    /// Its short name, as `test list` shows it
    pub(super) test: String,
    /// The numbers of those who may sit it
    #[arg(value_name = "CANDIDATE", value_delimiter = ',', required = true)]
    pub(super) candidates: Vec<CandidateId>,
    /// When it opens: now, +30m, 14:00
    #[arg(long, value_name = "TIME", value_parser = times::moment)]
    pub(super) opens: Moment,
    /// A paper from `paper import` [default: the same questions, with the corrected key]
    #[arg(long)]
    pub(super) paper: Option<String>,
    /// Draw another paper from the test's bank
    #[arg(long, conflicts_with = "paper")]
    pub(super) draw: bool,
}

#[derive(Debug, clap::Args)]
#[group(required = true, multiple = true)]
pub(crate) struct Settings {
    /// Whether it closes by itself and then shows the marks
    #[arg(long, value_name = "yes|no", value_parser = BoolishValueParser::new(), hide_possible_values = true)]
    pub(super) closes_itself: Option<bool>,
    /// Whether candidates see their rank and percentile
    #[arg(long, value_name = "yes|no", value_parser = BoolishValueParser::new(), hide_possible_values = true)]
    pub(super) rank: Option<bool>,
    /// All its further examiners from now on; "" for none
    #[arg(long, value_name = "NAMES", value_delimiter = ',')]
    pub(super) colleagues: Option<Vec<String>>,
    /// Whether the console's lists leave it out, and reports that do not name it
    #[arg(long, value_name = "yes|no", value_parser = BoolishValueParser::new(), hide_possible_values = true)]
    pub(super) hidden: Option<bool>,
}
