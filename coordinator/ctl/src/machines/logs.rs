//! `parikshactl log` gives auditors the centre's copies of the nodes' logs, and imports exported logs.

pub(crate) mod import;

use std::path::{Path, PathBuf};

use clap::Subcommand;
use ops_api::machines::logs::{ExportFrames, ForkRow, GetSignedLogList, ListForks, ListLogs};
use protocol::ids::Sequence;

use crate::{
    client::{self, Client},
    failure::Failure,
    files::NewFile,
    output::{Output, table},
};

#[derive(Debug, Subcommand)]
pub(crate) enum LogCommand {
    /// Lists the logs and how far the main server has them
    List {
        /// Write the list to this file, signed by the main server: auditors check logs against it with `pariksha-node log verify --logs
        /// FILE`
        #[arg(long, value_name = "FILE")]
        out: Option<PathBuf>,
        /// With --out: the logs of this district alone
        #[arg(long, value_name = "DISTRICT", requires = "out")]
        district: Option<String>,
    },
    /// Lists the frames that contradict a log. They are kept as evidence, and never count
    Forks {
        /// The log, as `log list` shows it
        log: String,
        /// Write the frames to this file: for each its length (4 bytes, big-endian) and its bytes
        #[arg(long, value_name = "FILE")]
        out: Option<PathBuf>,
    },
    /// Writes a log's frames: for each its length (4 bytes, big-endian) and its bytes, unchanged
    ///
    /// Until an exam is closed, this is refused for its answers. --to still gives the frames before them.
    Frames {
        /// The log, as `log list` shows it
        log: String,
        /// From this sequence
        #[arg(long, default_value = "1")]
        from: Sequence,
        /// Up to this sequence, for example the one that a signed list of logs names; without it up to the log's end
        #[arg(long)]
        to: Option<Sequence>,
        /// The file to write
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
    },
    /// Imports the answers in a file from `pariksha-node log export`
    ///
    /// Each answer counts once, however often it arrives. The whole file is checked first, and is refused if it is altered, incomplete or
    /// from another installation.
    Import {
        /// The file
        file: PathBuf,
    },
}

pub(crate) async fn run(command: LogCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        LogCommand::List {
            out: Some(out),
            district,
        } => signed_list(&out, district, client, output).await,
        LogCommand::List { out: None, .. } => {
            let rows = client.call(ListLogs {}).await?;
            output.show(&rows, |rows| {
                table(
                    &[
                        "log",
                        "exam server",
                        "records",
                        "hash of the last frame",
                        "signed head",
                    ],
                    rows.iter().map(|row| {
                        vec![
                            row.log.clone(),
                            row.name.clone(),
                            row.sequence.to_string(),
                            row.hash.clone(),
                            row.signed_head
                                .as_ref()
                                .map_or_default(|head| head.sequence.to_string()),
                        ]
                    }),
                )
            })
        }
        LogCommand::Forks { log, out } => {
            let rows = client.call(ListForks { log: log.clone() }).await?;
            if let Some(out) = out {
                write_forks(&log, &rows, &out)?;
            }
            output.show(&rows, |rows| {
                table(
                    &["came", "from", "sequences", "hash"],
                    rows.iter().map(|row| {
                        vec![
                            row.at.to_string(),
                            row.by.clone(),
                            format!("{} to {}", row.first, row.last),
                            row.hash.clone(),
                        ]
                    }),
                )
            })
        }
        LogCommand::Import { file } => import::run(&file, client, output).await,
        LogCommand::Frames { log, from, to, out } => {
            let request = ExportFrames {
                log: log.clone(),
                from: Some(from.0),
                to: to.map(|to| to.0),
            };
            let mut response = client.download(request).await?;
            let bytes = write(&mut response, &out, output).await?;
            let said = serde_json::json!({ "log": log, "bytes": bytes, "out": out });
            output.show(&said, |_| {
                format!("{bytes} bytes of log {log} are in {}", out.display())
            })
        }
    }
}

fn write_forks(log: &str, rows: &[ForkRow], out: &Path) -> Result<(), Failure> {
    if rows.iter().any(|row| row.frame.0.is_empty()) {
        return Err(Failure::Other(format!(
            "the forks of log {log} have answers that stay sealed until their exam is closed; until then, list them without --out"
        )));
    }
    let mut file = NewFile::create(out)?;
    for row in rows {
        file.write(&(row.frame.0.len() as u32).to_be_bytes())?;
        file.write(&row.frame.0)?;
    }
    file.finish()?;
    Ok(())
}

async fn signed_list(
    out: &Path,
    district: Option<String>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let mut response = client.download(GetSignedLogList { district }).await?;
    let bytes = write(&mut response, out, output).await?;
    let said = serde_json::json!({ "bytes": bytes, "out": out });
    output.show(&said, |_| {
        format!(
            "the list of logs is in {}, signed by the main server; give it to the auditor with the logs, and the public key \
             (parikshactl cluster show) by another way:\n\
             pariksha-node log verify --cluster-key KEY --logs {} FILES",
            out.display(),
            out.display()
        )
    })
}

/// Streams a response into a new file, and returns its length in bytes.
async fn write(response: &mut reqwest::Response, out: &Path, output: &Output) -> Result<usize, Failure> {
    let mut file = NewFile::create(out)?;
    let mut bytes = 0;
    let progress = output.bar(None, "reading");
    while let Some(piece) = client::piece(response).await? {
        bytes += piece.len();
        progress.tick();
        file.write(&piece)?;
    }
    progress.finish_and_clear();
    file.finish()?;
    Ok(bytes)
}
