//! `renew`: gets new certificates for a node without a WAN connection. Somebody carries a request to the centre and the
//! reply back. Neither file contains a secret.

use std::{
    fs::File,
    io::Read,
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, anyhow};
use daemon::stdout;
use protocol::wire::renewal::{CARRIED_BYTES_MAX, RenewalRequest, Renewed};
use serde::de::DeserializeOwned;
use store::whole_file;

use super::{Failure, operator_port::NodeArgs};
use crate::service::Certificates;

const ANSWER_MAX: Duration = Duration::from_secs(10);

/// The two steps at the node.
#[derive(Debug, clap::Subcommand)]
pub(super) enum RenewCommand {
    /// Write a request, for `parikshactl node renew` at the main server.
    Request {
        #[command(flatten)]
        here: NodeArgs,
        /// The file to write.
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
    },
    /// Take the main server's answer. The exam server goes on running.
    Take {
        #[command(flatten)]
        here: NodeArgs,
        /// The file that `parikshactl node renew` wrote.
        file: PathBuf,
    },
}

pub(super) fn run(command: &RenewCommand) -> Result<(), Failure> {
    let message = match command {
        RenewCommand::Request { here, out } => request(here, out)?,
        RenewCommand::Take { here, file } => take(here, file)?,
    };
    Ok(stdout::line(message)?)
}

fn request(here: &NodeArgs, out: &Path) -> Result<String, Failure> {
    let name = out.display().to_string();
    if out.exists() {
        return Err(anyhow!("{name} is there already, and was left as it is; name a new file").into());
    }
    let request: RenewalRequest = here.ask("/renewal/request", &(), ANSWER_MAX)?;
    whole_file::create(out, &serde_json::to_vec(&request)?)
        .with_context(|| format!("{name} cannot be written"))?;
    Ok(if here.json {
        serde_json::json!({ "file": name }).to_string()
    } else {
        format!("Carry {name} to the main server, and give it to `parikshactl node renew` there.")
    })
}

fn take(here: &NodeArgs, file: &Path) -> Result<String, Failure> {
    let renewed: Renewed = read(file)?.with_context(|| format!("{} is not the main server's answer, or not all of it; `parikshactl node renew` makes that of a request", file.display()))?;
    let now: Certificates = here.ask("/renewal/take", &renewed, ANSWER_MAX)?;
    if here.json {
        return Ok(serde_json::to_string_pretty(&now)?);
    }
    let https = match renewed.https_certificate {
        None => " Its HTTPS certificate stays: others issued it.",
        Some(_) if now.https_days < now.link_days => {
            " Browsers see the new one when nobody sits and no sitting is near."
        }
        Some(_) => "",
    };
    Ok(format!(
        "This exam server's certificate is good for {} days.{https}",
        now.link_days
    ))
}

/// Reads a JSON file, and returns `None` if its contents do not parse as `T`.
fn read<T: DeserializeOwned>(path: &Path) -> anyhow::Result<Option<T>> {
    let mut bytes = Vec::new();
    File::open(path)
        .and_then(|file| file.take(CARRIED_BYTES_MAX as u64).read_to_end(&mut bytes))
        .with_context(|| format!("{} cannot be read", path.display()))?;
    let text = String::from_utf8_lossy(&bytes);
    Ok(serde_json::from_str(text.trim_start_matches('\u{feff}')).ok())
}
