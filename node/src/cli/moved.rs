//! `move`: announces this machine's new addresses. The running node reports them to the centre, which distributes them
//! to the other nodes.

use std::time::Duration;

use anyhow::anyhow;
use daemon::stdout;
use upkeep::block_on;

use super::{Failure, join, link_host, operator_port::NodeArgs};
use crate::{admin::MoveForm, app::config::NodeSettings};

/// The request timeout, which allows for the node's own request to the centre.
const ANSWER_MAX: Duration = Duration::from_secs(35);

/// The flags of `move`.
#[derive(Debug, clap::Args)]
pub(super) struct Move {
    #[command(flatten)]
    here: NodeArgs,
    /// How candidates reach this exam server now, e.g. https://10.2.0.5:8443.
    #[arg(long, value_name = "URL")]
    public_url: String,
    /// How the other exam server reaches the link, if that changed. If the old address is gone, the machine's new one
    /// in the hall is used.
    #[arg(long, value_name = "HOST:PORT")]
    advertise_link_address: Option<String>,
    /// A further host name or address that the HTTPS certificate shall be for; may be given several times.
    #[arg(long = "host", value_name = "HOST")]
    names: Vec<String>,
}

pub(super) fn run(flags: &Move) -> Result<(), Failure> {
    let public_url = join::checked_url(&flags.public_url)?;
    // Fail early if no node is running, before any addresses are worked out.
    flags.here.status()?;
    let settings: NodeSettings = flags.here.layers()?.load()?;
    let form = MoveForm {
        link_address: link_address(flags, &settings, &public_url)?,
        https_names: join::https_names(&flags.names, settings.http.https_address, &public_url),
        public_url,
    };
    let moved: MoveForm = flags.here.ask("/move", &form, ANSWER_MAX)?;
    if flags.here.json {
        stdout::line(serde_json::to_string_pretty(&moved)?)?;
        return Ok(());
    }
    stdout::line(format_args!(
        "Candidates reach this exam server at {} from now on, the other exam server at {}. Open pages learn it by themselves.",
        moved.public_url, moved.link_address
    ))?;
    Ok(())
}

fn link_address(flags: &Move, settings: &NodeSettings, public_url: &str) -> Result<String, Failure> {
    let named = flags.advertise_link_address.clone();
    let named = named.unwrap_or_else(|| settings.link.address.to_string());
    if named
        .rsplit_once(':')
        .is_none_or(|(_, port)| port.parse::<u16>().is_err())
    {
        return Err(anyhow!("--advertise-link-address {named} is not HOST:PORT").into());
    }
    if let Some(port) = join::port_on_every_address(&named)
        && let Some(host) = block_on(link_host::of_member(&flags.here.diagnostics()?))?
    {
        return Ok(format!("{host}:{port}"));
    }
    Ok(block_on(join::reachable(
        &named,
        Some(public_url),
        &settings.link.coordinators,
    ))??)
}
