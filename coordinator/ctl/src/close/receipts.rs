//! `parikshactl receipt` checks that a receipt is genuine, which anyone can do offline, and that the centre has stored
//! and scored its answers.

use std::path::{Path, PathBuf};

use clap::Subcommand;
use ops_api::{LaterAnswer, LaterAnswerStatus, ReceiptAnswer, ReceiptQuestion, machines::logs::CheckReceipt};
use papers::plural::counted;
use protocol::{
    cluster::ClusterKeys,
    receipt::{ReceiptFault, SignedReceipt},
    receipt_text::ReceiptForm,
};
use serde::Deserialize;

use crate::{client::Client, failure::Failure, output::Output};

const RECEIPT_BYTES_MAX: u64 = 64 * 1024;

#[derive(Debug, Subcommand)]
pub(crate) enum ReceiptCommand {
    /// Checks a receipt offline, with the main server's public key alone
    Verify {
        /// The receipt as the candidate has it, JSON
        file: PathBuf,
        /// The main server's public key (pkc1-...), or a file that holds it
        #[arg(long, value_name = "KEY|FILE")]
        cluster_key: String,
    },
    /// Asks whether the main server has a receipt's answers, and scored exactly those
    Check {
        /// The receipt as the candidate has it, JSON
        file: PathBuf,
    },
}

/// A receipt file: either the bare receipt, or the whole response to a submission, as the exam page saves it.
#[derive(Deserialize)]
#[serde(untagged)]
enum ReceiptFile {
    Alone(ReceiptForm),
    Within { receipt: ReceiptForm },
}

/// Verifies a receipt's signatures against the cluster's public key. It needs no context file and no network.
pub(crate) fn verify(file: &Path, cluster_key: &str, output: &Output) -> Result<(), Failure> {
    let cluster = cluster_of(cluster_key)?;
    let form = read(file)?;
    let signed = signed(&form)?;
    let endorsement = form.signed_endorsement().ok_or_else(|| {
        Failure::NotProved(
            "the receipt carries no endorsement of its exam server; ask the main server: parikshactl receipt check"
                .to_owned(),
        )
    })?;
    signed
        .check(&endorsement, &cluster)
        .map_err(|fault: ReceiptFault| Failure::NotProved(fault.to_string()))?;
    let receipt = &signed.receipt;
    let said = serde_json::json!({
        "genuine": true,
        "reference": receipt.reference(),
        "candidate": receipt.attempt.candidate,
        "sitting": receipt.attempt.sitting,
        "paper": receipt.paper.to_string(),
        "answered": receipt.answered,
        "at": receipt.at,
        "digest": receipt.digest,
        "node": receipt.log.node,
        "log": receipt.log.to_string(),
        "sequence": receipt.sequence,
        "checkpoint": receipt.checkpoint,
    });
    output.show(&said, |_| {
        format!(
            "genuine: exam server {} signed that candidate {} handed in {} of paper {} in sitting {}\n\
             reference {}, digest {}",
            receipt.log.node,
            receipt.attempt.candidate,
            counted(receipt.answered, "answer", "answers"),
            receipt.paper,
            receipt.attempt.sitting,
            receipt.reference(),
            receipt.digest
        )
    })
}

/// Asks the centre whether it has stored and scored the receipt's answers. Fails if they differ.
pub(crate) async fn check(file: &Path, client: &Client, output: &Output) -> Result<(), Failure> {
    let form = read(file)?;
    let sitting = signed(&form)?.receipt.attempt.sitting;
    let question = ReceiptQuestion { receipt: form };
    let answer = client.call(CheckReceipt { body: question }).await?;
    output.show(&answer, sentences)?;
    crate::mark::score_warnings::show(sitting, &answer.warnings, output);
    if answer.differences.is_empty() {
        return Ok(());
    }
    Err(Failure::NotProved(format!(
        "the receipt and what the main server has differ: {}",
        answer.differences.join("; ")
    )))
}

fn sentences(answer: &ReceiptAnswer) -> String {
    let word = |yes: bool| if yes { "yes" } else { "no" };
    let scored = match (answer.scored_from_it, &answer.total) {
        (None, _) => "not scored yet".to_owned(),
        (Some(yes), Some(total)) => format!("{} (marks: {total})", word(yes)),
        (Some(yes), None) if answer.policy.is_none() => format!("{} (by the signed answer sheet)", word(yes)),
        (Some(yes), None) => word(yes).to_owned(),
    };
    let besides: Vec<String> = answer.counts_besides.iter().map(u16::to_string).collect();
    let besides = match besides.as_slice() {
        [] => String::new(),
        items => format!(
            "\nquestion {} counts too: another exam server had acknowledged it before",
            items.join(", ")
        ),
    };
    let later: Vec<String> = answer.later_answers.iter().copied().map(later_line).collect();
    format!(
        "signed by the exam server: {}\nheld by the main server: {}\nscored from exactly these responses: {scored}{besides}{}",
        word(answer.genuine),
        word(answer.held),
        later.concat(),
    )
}

fn later_line(LaterAnswer { item, status }: LaterAnswer) -> String {
    let then = match status {
        LaterAnswerStatus::AwaitsClosing => "The closing puts both under review",
        LaterAnswerStatus::NeedsException => {
            "It is not on the signed sheet; an exception puts both under review"
        }
        LaterAnswerStatus::UnderReview => "Both are under review: see `parikshactl marks review`",
        LaterAnswerStatus::Counts => "Officers decided that the later one counts",
        LaterAnswerStatus::DoesNotCount => "Officers decided that the later one does not count",
    };
    format!("\nquestion {item} has two answers: another exam server had acknowledged a later one. {then}")
}

fn cluster_of(text: &str) -> Result<ClusterKeys, Failure> {
    if let Ok(keys) = text.parse() {
        return Ok(keys);
    }
    let path = Path::new(text);
    let read = std::fs::read_to_string(path).map_err(|error| {
        Failure::Usage(format!(
            "--cluster-key is neither a public key (pkc1-...) nor a file: {text}: {error}"
        ))
    })?;
    read.parse()
        .map_err(|error| Failure::Usage(format!("{}: {error}", path.display())))
}

fn read(file: &Path) -> Result<ReceiptForm, Failure> {
    let length = std::fs::metadata(file)
        .map_err(|error| Failure::file(file, &error))?
        .len();
    if length > RECEIPT_BYTES_MAX {
        return Err(Failure::NotProved(format!(
            "{} has {length} bytes: no receipt is that long",
            file.display()
        )));
    }
    let bytes = std::fs::read(file).map_err(|error| Failure::file(file, &error))?;
    let mark = "\u{feff}".as_bytes();
    match serde_json::from_slice(bytes.strip_prefix(mark).unwrap_or(&bytes)) {
        Ok(ReceiptFile::Alone(form) | ReceiptFile::Within { receipt: form }) => Ok(form),
        Err(_) => Err(Failure::NotProved(format!(
            "{} is not a receipt as an exam server gives it",
            file.display()
        ))),
    }
}

fn signed(form: &ReceiptForm) -> Result<SignedReceipt, Failure> {
    form.signed()
        .ok_or_else(|| Failure::NotProved("log or signature of the receipt cannot be read".to_owned()))
}
