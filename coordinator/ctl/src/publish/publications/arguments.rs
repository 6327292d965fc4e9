//! The arguments of the commands that make, fetch and verify publications.

use std::path::PathBuf;

use clap::Subcommand;
use exams::Stage;
use protocol::ids::CandidateId;

#[derive(Debug, Subcommand)]
pub(crate) enum PublicationCommand {
    /// Signs a closed exam's key or result as its next publication; takes two officers
    ///
    /// Shows what differs from the publication before, and gives your approval. A publication is never changed or withdrawn.
    ///
    /// This cannot be undone. --dry-run checks it first.
    Publish(PublishOptions),
    /// Lists an exam's publications, or writes the auditor's set or a candidate's file of one
    Publications(ListOptions),
}

#[derive(Debug, clap::Args)]
pub(crate) struct PublishOptions {
    /// The exam's name, as `exam list` shows it
    pub(super) exam: String,
    /// `provisional` has the key and the sheets without results. `correction` is a revised result, which replaces the final one
    #[arg(long, value_name = "provisional|interim|final|correction", value_parser = stage)]
    pub(super) stage: Stage,
    /// One line for the public, so name no candidate; a revised result needs one
    #[arg(long, value_name = "TEXT")]
    pub(super) note: Option<String>,
    /// A new folder for the auditor's set; it is written if yours is the second approval
    #[arg(long, value_name = "DIR")]
    pub(super) out: Option<PathBuf>,
    /// Only show what it would declare
    #[arg(long)]
    pub(super) dry_run: bool,
    /// The six digits in your authenticator app [default: asked for after the preview, or a line on stdin]
    #[arg(long, value_name = "DIGITS")]
    pub(super) code: Option<String>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct ListOptions {
    /// The exam's name, as `exam list` shows it
    pub(super) exam: String,
    /// Only this publication [default with --out: the newest]
    #[arg(long = "publication")]
    pub(super) number: Option<u32>,
    /// The folder for the auditor's set, or the candidate's file; a file that differs is never written over
    #[arg(long, value_name = "DIR|FILE")]
    pub(super) out: Option<PathBuf>,
    /// Write only the file that proves this candidate's sheet and result
    #[arg(long, requires = "out")]
    pub(super) candidate: Option<CandidateId>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct VerifyOptions {
    /// An auditor's set, or one candidate's file
    #[arg(value_name = "DIR|FILE")]
    pub(super) path: PathBuf,
    /// What the observer kept of the closing. Without it, anybody may have signed. With its sheets, a fault names the candidate
    #[arg(long, value_name = "DIR|FILE")]
    pub(super) closing: Option<PathBuf>,
    /// Your own copy of an earlier publication of the exam
    #[arg(long, value_name = "DIR")]
    pub(super) previous: Option<PathBuf>,
    /// The public key of an observer who must have signed, or a file that holds it; may be repeated
    #[arg(long = "observer", value_name = "KEY|FILE")]
    pub(super) observers: Vec<String>,
}

#[derive(Debug, Subcommand)]
pub(crate) enum ObserverCommand {
    /// Makes an observer's key; writes the public half to FILE.pub, and prints it
    Key {
        /// The name shown with your signatures, no spaces, e.g. observer.example.org
        name: String,
        /// A new file for the private key (mode 0600)
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
    },
    /// Checks an auditor's set as `verify` does, and adds your signature if it has no fault
    Sign {
        /// The auditor's set
        #[arg(value_name = "DIR")]
        folder: PathBuf,
        /// Your private key
        #[arg(long, value_name = "FILE")]
        key: PathBuf,
        /// What you kept of the closing
        #[arg(long, value_name = "DIR|FILE")]
        closing: PathBuf,
        /// Your own copy of the publication before
        #[arg(long, value_name = "DIR")]
        previous: Option<PathBuf>,
    },
}

fn stage(text: &str) -> Result<Stage, &'static str> {
    serde_json::from_value(text.into()).map_err(|_| "write provisional, interim, final or correction")
}
