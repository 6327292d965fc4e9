//! `parikshactl paper share|unshare|banks`: the banks from which examiners make tests.

use std::path::PathBuf;

use import::{KeepOrder, format::Format};
use ops_api::prepare::{
    paper_file,
    shared_banks::{BankRow, ListBanks, NewSharedBank, ShareBank, UnshareBank, UploadSharedBank},
};
use papers::plural::counted;

use super::input;
use crate::{
    access::approver::Approver,
    client::Client,
    failure::Failure,
    output::{Output, table},
    prepare::{
        import_flags::PaperFlags,
        release::{OfficerToken, summary},
    },
};

#[derive(Debug, clap::Subcommand)]
pub(crate) enum BankCommand {
    /// Shares a file of questions with all examiners, as a bank for their tests; takes two officers
    ///
    /// Every examiner can then read its questions and its key. It takes a file, and never a sealed paper.
    ///
    /// The second officer approves the request with `approval approve`, and does not upload the file again.
    Share(Box<ShareOptions>),
    /// Ends the sharing of a bank; takes two officers
    ///
    /// The tests that were made from it keep their papers.
    Unshare {
        /// The bank's number, as `paper banks` shows it
        bank: u32,
        #[command(flatten)]
        officer: OfficerToken,
    },
    /// Lists the shared banks, and an examiner's own
    Banks,
}

#[derive(Debug, clap::Args)]
pub(crate) struct ShareOptions {
    /// The file, a folder, or the files of one paper: a Word file for each language, and the key
    #[arg(value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
    /// The title that examiners see
    #[arg(long)]
    title: String,
    /// The number of the shared bank that this mended file replaces for later tests
    #[arg(long, value_name = "BANK")]
    replaces: Option<u32>,
    /// Leave out questions with errors instead of sharing nothing
    #[arg(long)]
    partial: bool,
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
    #[command(flatten)]
    officer: OfficerToken,
    /// Do not ask
    #[arg(long)]
    yes: bool,
}

pub(super) async fn run(command: BankCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        BankCommand::Share(options) => share(&options.officer.on(client)?, *options, output).await,
        BankCommand::Unshare { bank, officer } => {
            let client = officer.on(client)?;
            let decided = Approver::new(&client, output)
                .approve(UnshareBank { bank })
                .await?;
            output.show(&decided, summary)
        }
        BankCommand::Banks => output.show(&client.call(ListBanks {}).await?, |all| {
            table(&["bank", "title", "questions", "papers"], all.iter().map(row))
        }),
    }
}

async fn share(client: &Client, options: ShareOptions, output: &Output) -> Result<(), Failure> {
    let (input, flags) = (input::read_all(&options.files, options.format)?, &options.flags);
    let language = input.language(flags).to_owned();
    let taken = options.partial.then(|| input.taken_in_part(flags, &|_| None));
    let (format, body) = paper_file::joined(input.format.id(), input.bytes.into(), &flags.decisions());
    let work = client.call(UploadSharedBank {
        title: Some(options.title.clone()),
        partial: options.partial,
        format,
        language: Some(language),
        keep_order: options.keep_order.map(|order| order.name().to_owned()),
        penalty: options.penalty.map(|marks| marks.to_string()),
        columns: flags.columns(),
        key_from_emphasis: flags.key_from_emphasis(),
        body,
    });
    let uploaded = output.spin("importing and sealing the bank", work).await?;
    let heading = format!(
        "{} left out:",
        counted(uploaded.skipped.len(), "line was", "lines were")
    );
    output.left_out(&heading, &uploaded.skipped);
    if let Some(taken) = taken.flatten() {
        output.note(&format!("only {taken} could be taken"));
    }
    output.list("look at these:", &uploaded.warnings);
    let approver = Approver::new(client, output).yes(options.yes);
    approver.confirm(&format!(
        "Let every examiner read {} with the key?",
        counted(uploaded.questions, "question", "questions")
    ))?;
    let body = NewSharedBank {
        title: options.title,
        papers: uploaded.papers,
        replaces: options.replaces,
    };
    output.show(&approver.approve(ShareBank { body }).await?, summary)
}

fn row(bank: &BankRow) -> Vec<String> {
    let whose = match (bank.shared, &bank.request) {
        (Some(number), _) => number.to_string(),
        (None, Some(request)) => format!("waits as request {request}"),
        (None, None) => "your own".to_owned(),
    };
    vec![
        whose,
        bank.title.clone(),
        bank.questions.to_string(),
        bank.papers.join(","),
    ]
}
