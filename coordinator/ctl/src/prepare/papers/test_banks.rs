//! `parikshactl paper keep|share|unshare|banks`: the banks from which examiners make tests.

mod view;

use std::{collections::BTreeMap, path::PathBuf};

use import::{KeepOrder, format::Format};
use ops_api::{
    prepare::{
        paper_file,
        papers::ImportPaper,
        test_banks::{BankSaved, GetBank, ListBanks, SaveBank, UnshareBank},
    },
    programmes::charter::{Duty, ListProgrammes},
};
use papers::plural::counted;

use super::input;
use crate::{
    access::approver::Approver,
    client::Client,
    failure::Failure,
    output::{Output, printable},
    prepare::{import_flags::PaperFlags, release::summary},
};

#[derive(Debug, clap::Subcommand)]
pub(crate) enum BankCommand {
    /// Keeps a file of questions as your own bank for tests, or replaces that bank's file
    ///
    /// It first shows what is new, changed and gone. What was used stays used.
    Keep {
        #[command(flatten)]
        file: Box<FileOptions>,
        /// The key to keep if you corrected one in a test and the file has another
        #[arg(long, value_name = "WHICH")]
        keep_key: Option<KeptKey>,
    },
    /// Shares a file of questions with all examiners, as a bank for their tests; takes two officers
    ///
    /// Every examiner can then read its questions and its key. It takes a file, and never a sealed paper.
    ///
    /// The second officer approves the request with `approval approve`, and does not upload the file again.
    Share {
        #[command(flatten)]
        file: Box<FileOptions>,
    },
    /// Ends the sharing of a bank; takes two officers
    ///
    /// The tests that were made from it keep their papers.
    Unshare {
        /// The bank's number, as `paper banks` shows it
        bank: u32,
    },
    /// Lists the shared banks and your own, or the questions of one
    Banks {
        /// The number of the bank whose questions, keys, tags and uses are listed
        bank: Option<u32>,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum KeptKey {
    File,
    Corrected,
}

#[derive(Debug, clap::Args)]
pub(crate) struct FileOptions {
    /// The file, a folder, or the files of one paper: a Word file for each language, and the key
    #[arg(value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
    /// The bank's title
    #[arg(long, required_unless_present = "replaces")]
    title: Option<String>,
    /// The number of the bank whose file this one replaces for later tests
    #[arg(long, value_name = "BANK")]
    replaces: Option<u32>,
    /// Leave out questions with errors instead of taking nothing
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
    /// Only show what would change
    #[arg(long)]
    dry_run: bool,
    /// Do not ask, even if the bank loses questions; without a terminal, that is otherwise refused
    #[arg(long)]
    yes: bool,
}

pub(super) async fn run(command: BankCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        BankCommand::Keep { file, keep_key } => {
            save(client, &file, (request(&file)?, keep_key), output).await
        }
        BankCommand::Share { file } => {
            let request = SaveBank {
                share: true,
                ..request(&file)?
            };
            save(client, &file, (request, None), output).await
        }
        BankCommand::Unshare { bank } => {
            let decided = Approver::new(client, output)
                .approve(UnshareBank { bank })
                .await?;
            output.show(&decided, summary)
        }
        BankCommand::Banks { bank: None } => list(client, output).await,
        BankCommand::Banks { bank: Some(bank) } => {
            output.show(&client.call(GetBank { bank }).await?, view::questions)
        }
    }
}

/// Lists the caller's banks, and then those of each programme that she manages.
async fn list(client: &Client, output: &Output) -> Result<(), Failure> {
    let mut all = client.call(ListBanks { programme: None }).await?;
    let (programmes, mut owners) = (client.call(ListProgrammes {}).await?, BTreeMap::new());
    for own in programmes.iter().filter(|one| one.duty == Some(Duty::Manager)) {
        let programme = Some(own.name.clone());
        let banks = client.call(ListBanks { programme }).await?;
        for bank in banks.into_iter().filter(|bank| !bank.is_shared) {
            owners.insert(bank.bank, own.name.as_str());
            all.push(bank);
        }
    }
    output.show(&all, |all| view::banks(all, &owners))
}

fn request(options: &FileOptions) -> Result<SaveBank, Failure> {
    let (input, flags) = (input::read_all(&options.files, options.format)?, &options.flags);
    let language = input.language(flags).to_owned();
    let (format, body) = paper_file::joined(input.format.id(), input.bytes.into(), &flags.decisions());
    let file = ImportPaper {
        for_test: None,
        version_of: None,
        title: options.title.clone(),
        partial: options.partial,
        format,
        language: Some(language),
        keep_order: options.keep_order.map(|order| order.name().to_owned()),
        penalty: options.penalty.map(|marks| marks.to_string()),
        columns: flags.columns(),
        key_from_emphasis: flags.key_from_emphasis(),
        body,
    };
    Ok(SaveBank {
        bank: options.replaces,
        ..file.into()
    })
}

async fn save(
    client: &Client,
    options: &FileOptions,
    (mut request, kept): (SaveBank, Option<KeptKey>),
    output: &Output,
) -> Result<(), Failure> {
    let found = output
        .spin("reading the bank", client.call(request.clone()))
        .await?;
    report(&found, output);
    if options.partial {
        let input = input::read_all(&options.files, options.format)?;
        if let Some(taken) = input.taken_in_part(&options.flags, &|_| None) {
            output.note(&format!("only {taken} could be taken"));
        }
    }
    if options.dry_run {
        output.note("this was a dry run: nothing was sealed");
        return output.show(&found, view::saved);
    }
    settle(&mut request, &found, kept)?;
    let (approver, count) = (
        Approver::new(client, output).yes(options.yes),
        counted(found.questions, "question", "questions"),
    );
    agree_to_gone(&mut request, &found, (options.yes, "give the whole file"), output)?;
    if request.share {
        approver.confirm(&format!("Let every examiner read {count} with the key?"))?;
    } else if found.changes.is_some() && found.gone() == 0 {
        approver.confirm(&format!("Replace the bank's file with these {count}?"))?;
    }
    request.confirmed = true;
    output.show(
        &output.spin("sealing the bank", client.call(request)).await?,
        view::saved,
    )
}

/// Prints what a file would change.
pub(crate) fn report(found: &BankSaved, output: &Output) {
    let heading = format!(
        "{} left out:",
        counted(found.skipped.len(), "line was", "lines were")
    );
    output.left_out(&heading, &found.skipped);
    output.list("look at these:", &found.warnings);
    crate::outline::note(&ops_api::outline::preparation::bank_changes(found), output);
    view::doubts(found).for_each(|line| output.warn(&line));
}

/// Asks whether the questions that the file lacks may leave the bank. Unlike other questions, this one is not answered by
/// having no terminal. `otherwise` is the advice for keeping them.
pub(crate) fn agree_to_gone(
    request: &mut SaveBank,
    found: &BankSaved,
    (is_confirmed, otherwise): (bool, &str),
    output: &Output,
) -> Result<(), Failure> {
    let loss = format!(
        "the bank {} would lose {}",
        printable(&found.title),
        counted(found.gone(), "question", "questions")
    );
    if found.gone() > 0
        && !is_confirmed
        && !output.said_yes(&format!("With this file, {loss}. Replace its file?"))
    {
        return Err(Failure::conflict(format!(
            "nothing was changed, because {loss}; {otherwise}, or agree with --yes"
        )));
    }
    request.gone = Some(found.gone());
    Ok(())
}

/// Answers all doubts of the preview `found` with `kept`. Fails if there is a doubt and no answer.
pub(crate) fn settle(
    request: &mut SaveBank,
    found: &BankSaved,
    kept: Option<KeptKey>,
) -> Result<(), Failure> {
    let numbers: Vec<_> = found
        .doubts
        .iter()
        .map(|doubt| doubt.number.to_string())
        .collect();
    match kept {
        _ if numbers.is_empty() => {}
        Some(KeptKey::File) => request.file_keys = Some(numbers.join(",")),
        Some(KeptKey::Corrected) => request.corrected_keys = Some(numbers.join(",")),
        None => {
            return Err(Failure::conflict(
                "nothing was sealed; mend the file, or say which key is right with --keep-key".into(),
            ));
        }
    }
    Ok(())
}
