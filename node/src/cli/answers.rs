//! `answers import`: uploads files that candidates' devices saved to the running node on this machine. The files are
//! encrypted for the nodes, so this process forwards them unchanged.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, anyhow, bail};
use daemon::stdout;
use protocol::answers_file::FILE_BYTES_MAX;
use serde::Serialize;

use super::{
    FAILURE, Failure, NOT_SOUND, UNREACHABLE,
    operator_port::{NodeArgs, OperatorPort},
};
use crate::service::answers_file::{HandedIn, Imported};

/// The timeout for one file. It is longer than the node's own timeout for the route.
const ANSWER_MAX: Duration = Duration::from_secs(70);

#[derive(Debug, clap::Subcommand)]
pub(super) enum AnswersCommand {
    /// Import the answers that a candidate's device saved to a file
    ///
    /// A file is taken for about a week. Importing it twice is harmless, also at both exam servers. Exit code 1 asks for another try,
    /// perhaps at the other one. With exit code 4 something was refused, and the rest was taken.
    ///
    /// `saved`, `held already`, `superseded` or `handed in before`: do nothing.
    ///
    /// `handed in, reference …`: give the candidate the reference.
    ///
    /// `not handed in by the candidate`: let them continue on another device, or the attempt ends with its time.
    ///
    /// `3 late`: give the lost time back, and import again while it runs. Or tell the board.
    ///
    /// `NOT handed in`: the answers are kept. Follow the reason below it, and tell the board if it speaks of other answers.
    ///
    /// `WITH OTHER ANSWERS` or `refused`: keep the file, and tell the board.
    ///
    /// `the file does not open`: copy or save it again.
    ///
    /// `has no sitting 1`: use one of the candidate's own exam servers.
    Import(Import),
}

/// The flags of `answers import`.
#[derive(Debug, clap::Args)]
pub(super) struct Import {
    #[command(flatten)]
    here: NodeArgs,
    /// The files, as the exam page saved them: pariksha-CANDIDATE-SITTING.answers
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
}

#[derive(Debug, Serialize)]
struct FileOutcome {
    file: PathBuf,
    #[serde(skip_serializing_if = "Option::is_none")]
    imported: Option<Imported>,
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<String>,
    #[serde(skip)]
    code: u8,
}

pub(super) fn run(command: &AnswersCommand) -> Result<(), Failure> {
    let AnswersCommand::Import(flags) = command;
    let runtime = super::runtime()?;
    let port = flags.here.port(ANSWER_MAX)?;
    let mut outcomes = Vec::with_capacity(flags.files.len());
    for file in &flags.files {
        let outcome = FileOutcome::of(file, runtime.block_on(import(&port, file)));
        if !flags.here.json {
            print_result(&outcome)?;
        }
        let is_over = outcome.code == UNREACHABLE;
        outcomes.push(outcome);
        if is_over {
            break;
        }
    }
    if flags.here.json {
        stdout::line(serde_json::to_string_pretty(&outcomes)?)?;
    }
    judge(&outcomes, flags.files.len())
}

async fn import(port: &OperatorPort, file: &Path) -> Result<Imported, Failure> {
    let bytes = read(file)?;
    port.post("/answers", |request| request.body(bytes)).await
}

fn read(file: &Path) -> anyhow::Result<Vec<u8>> {
    let bytes = std::fs::metadata(file).context("it cannot be read")?.len();
    if bytes > FILE_BYTES_MAX as u64 {
        bail!("it has {bytes} bytes: too many for a file of answers");
    }
    std::fs::read(file).context("it cannot be read")
}

impl FileOutcome {
    fn of(file: &Path, result: Result<Imported, Failure>) -> Self {
        let file = file.to_owned();
        match result {
            Ok(imported) => Self {
                file,
                code: if imported.is_complete() { 0 } else { NOT_SOUND },
                imported: Some(imported),
                error: None,
            },
            Err(Failure { error, code }) => Self {
                file,
                imported: None,
                error: Some(format!("{error:#}")),
                code,
            },
        }
    }
}

fn print_result(outcome: &FileOutcome) -> anyhow::Result<()> {
    let file = outcome.file.display();
    if let Some(error) = &outcome.error {
        stdout::line(format_args!("{file}: not imported: {error}"))?;
    }
    let Some(imported) = &outcome.imported else {
        return Ok(());
    };
    stdout::line(format_args!("{file}: {imported}"))?;
    for (why, items) in reasons(imported) {
        stdout::line(format_args!("  refused: {why} (questions {items})"))?;
    }
    match &imported.handed_in {
        HandedIn::Refused { why } => stdout::line(format_args!("  not handed in: {why}"))?,
        HandedIn::Otherwise { .. } if imported.refused.is_empty() => stdout::line(
            "  other answers than this file's were handed in before; what was lacking is kept as late: tell the board",
        )?,
        HandedIn::Otherwise { .. } => stdout::line(
            "  other answers were handed in before, and those refused above are NOT kept here: keep the file and tell the board",
        )?,
        HandedIn::NotAsked | HandedIn::Now { .. } | HandedIn::Already { .. } => {}
    }
    Ok(())
}

/// Returns a comma-separated list of the refused items for each reason.
fn reasons(imported: &Imported) -> BTreeMap<&str, String> {
    let mut items: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for refused in &imported.refused {
        items
            .entry(&refused.why)
            .or_default()
            .push(refused.item.to_string());
    }
    let listed = items.into_iter();
    listed.map(|(why, items)| (why, items.join(", "))).collect()
}

/// Fails with the most serious exit code among `outcomes`, unless all `files` were imported completely.
fn judge(outcomes: &[FileOutcome], files: usize) -> Result<(), Failure> {
    let done = outcomes.iter().filter(|outcome| outcome.code == 0).count();
    if done == files {
        return Ok(());
    }
    let worst = |codes: [u8; 3]| {
        codes
            .into_iter()
            .find(|code| outcomes.iter().any(|outcome| outcome.code == *code))
    };
    Err(Failure {
        error: anyhow!("{done} of {files} files are at the exam server with everything in them"),
        code: worst([UNREACHABLE, FAILURE, NOT_SOUND]).unwrap_or(FAILURE),
    })
}
