//! `log verify` checks that the logs on this disk, or in exported files, are unaltered. `log export` writes the logs to
//! a file for a USB drive.

mod export;
mod finding;
mod place;
mod proof;
mod source;
#[cfg(test)]
mod tests;
mod verify;

use std::path::{Path, PathBuf};

use clap::Subcommand;
use protocol::{
    cluster::ClusterKeys,
    ids::{LogId, Sequence},
};
use store::frames::{Audit, audit};

use super::{Failure, PathArgs};

/// Returns the last sequence of each log of a stopped node, or `None` if any log is damaged or unreadable.
pub(super) fn heads(data: &Path) -> Option<Vec<(LogId, Sequence)>> {
    let head = |dir: PathBuf| {
        let settings = store::Settings::default();
        match audit(&dir, &place::scratch(None), &settings, &mut |_| {}, &mut |_| {}).ok()? {
            Audit::Sound { log, head, .. } => Some((log, head.sequence)),
            Audit::Doubtful { .. } => None,
        }
    };
    place::logs_in(data).ok()?.into_iter().map(head).collect()
}

#[derive(Debug, Subcommand)]
pub(super) enum LogCommand {
    /// Check that logs are whole and, with the main server's public key and list of logs, genuine and complete.
    ///
    /// Takes logs' directories, data directories of stopped exam servers, files of `log export` and of `parikshactl log frames`. Only
    /// reads: a directory is checked by a copy. Names the first altered, missing or reordered frame by its sequence.
    Verify(Verify),
    /// Write the answers to an encrypted file, for `parikshactl log import`.
    ///
    /// It works while the exam server runs, and while it is stopped.
    Export(Export),
}

#[derive(Debug, clap::Args)]
pub(super) struct Verify {
    /// Logs' directories, exam servers' data directories, exported files.
    #[arg(required = true, value_name = "PATH")]
    paths: Vec<PathBuf>,
    /// The main server's public key (pkc1-...) or a file that holds it, as the main server published it: `parikshactl cluster show`.
    #[arg(long, value_name = "KEY|FILE", value_parser = verify::cluster_key)]
    cluster_key: Option<ClusterKeys>,
    /// The signed list of the logs that there must be: `parikshactl log list --out FILE`.
    #[arg(long, value_name = "FILE", requires = "cluster_key")]
    logs: Option<PathBuf>,
    /// Where to put temporary copies of directories [default: the system's temporary folder].
    #[arg(long, value_name = "DIR")]
    scratch: Option<PathBuf>,
    /// Print the result as JSON.
    #[arg(long)]
    json: bool,
}

#[derive(Debug, clap::Args)]
pub(super) struct Export {
    #[command(flatten)]
    place: PathArgs,
    /// Only this log [default: all logs here].
    #[arg(long, value_name = "LOG")]
    log: Option<LogId>,
    /// From the frame that holds this sequence; with --log.
    #[arg(long, default_value = "1", value_name = "SEQUENCE")]
    from: Sequence,
    /// The file to write; it must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// Where temporary copies go if the exam server is stopped.
    #[arg(long, value_name = "DIR")]
    scratch: Option<PathBuf>,
    /// The operator port, if it is not the configured one.
    #[arg(long, value_name = "IP:PORT")]
    operator_address: Option<std::net::SocketAddr>,
    /// Print the result as JSON.
    #[arg(long)]
    json: bool,
}

pub(super) fn run(command: &LogCommand) -> Result<(), Failure> {
    match command {
        LogCommand::Verify(flags) => verify::run(flags),
        LogCommand::Export(flags) => export::run(flags),
    }
}
