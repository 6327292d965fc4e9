//! `join`: makes this machine a node of a cluster. Writes `identity/` and `node.toml` into the data directory. A
//! machine that has joined is only compared with the flags.

use std::{
    fmt::Write as _,
    net::{IpAddr, Ipv4Addr, SocketAddr},
    path::PathBuf,
};

use anyhow::{Context, bail};
use daemon::stdout;
use link::{Identity, Limits};
use protocol::wire::invitation::Invitation;
use upkeep::{Differences, Outcome};

use super::{Failure, PathArgs, link_host, operator_port::NodeArgs};
use crate::{
    app::config::{DataDirectory, NodeSettings},
    identity::join::{self, HTTPS_CERTIFICATE_FILE, Request, Welcome},
};

/// What to do about a difference between a node and what a set-up command asks for.
pub(super) const HOW_TO_DIFFER: &str =
    "Correct the command. To change an address, use `pariksha-node move` or `pariksha-node config set`.";

/// The flags of `join`.
#[derive(Debug, clap::Args)]
pub(super) struct Join {
    /// The data directory to make.
    #[arg(long, value_name = "DIR", env = "PARIKSHA_NODE_DATA")]
    pub(super) data: PathBuf,
    /// The invitation from `parikshactl node invite`. A machine that has joined needs none.
    #[arg(long, env = "PARIKSHA_JOIN_TOKEN", hide_env_values = true)]
    pub(super) token: Option<String>,
    /// An address of the main server; may be given several times.
    #[arg(long = "main-server", value_name = "HOST:PORT", required = true)]
    pub(super) coordinators: Vec<String>,
    /// The link's UDP address, which peers are told. For 0.0.0.0 (all of IPv4 and IPv6) they are told the address of
    /// --public-url if it is this machine's, else the one that reaches the main server.
    #[arg(long, value_name = "HOST:PORT", default_value = "0.0.0.0:7411")]
    pub(super) link_address: String,
    /// The address at which peers reach the link, if not --link-address (a NAT, a relay).
    #[arg(long, value_name = "HOST:PORT")]
    pub(super) advertise_link_address: Option<String>,
    /// Where HTTPS is served to candidates.
    #[arg(long, value_name = "IP:PORT", default_value = "0.0.0.0:8443")]
    pub(super) https_address: SocketAddr,
    /// Where plain HTTP is served; loopback only.
    #[arg(long, value_name = "IP:PORT")]
    pub(super) plain_address: Option<SocketAddr>,
    /// The operator port: health, metrics, status.
    #[arg(long, value_name = "IP:PORT", default_value = "127.0.0.1:7412")]
    pub(super) operator_address: SocketAddr,
    /// How candidates reach this exam server, e.g. https://mumbai-1.example:8443.
    #[arg(long, value_name = "URL")]
    pub(super) public_url: Option<String>,
    /// A further host name or address that the HTTPS certificate shall be for; may be given several times.
    #[arg(long = "host", value_name = "HOST")]
    pub(super) names: Vec<String>,
}

impl Join {
    fn token(&self) -> Option<&str> {
        self.token.as_deref().filter(|text| !text.is_empty())
    }
}

pub(super) fn run(flags: &Join) -> Result<Outcome, Failure> {
    let data = DataDirectory(flags.data.clone());
    if data.identity().join(link::CERTIFICATE_FILE).exists() {
        return Ok(differences(flags, &data)?.refuse(&flags.data, HOW_TO_DIFFER)?);
    }
    let welcome = joined(flags)?;
    stdout::line(format_args!(
        "Joined as exam server {} ({}) of district {}. Start it with: pariksha-node run --data {}",
        welcome.node,
        welcome.name,
        welcome.district,
        flags.data.display()
    ))?;
    Ok(Outcome::Changed)
}

/// Returns how the node in `data` differs from `flags`. `--main-server` only says where to ask, and is not compared.
fn differences(flags: &Join, data: &DataDirectory) -> anyhow::Result<Differences> {
    let (held, mut found) = (written_settings(data)?, Differences::default());
    let identity = Identity::load(&data.identity())?;
    if identity.name().is_coordinator() {
        found.add("it is a machine of the main server");
    } else if let Some(text) = flags.token() {
        found.compare_token(&identity, &text.parse::<Invitation>()?.token);
    }
    let plain =
        |address: Option<SocketAddr>| address.map_or_else(|| "none".to_owned(), |one| one.to_string());
    found.compare(
        "--link-address",
        held.link.address,
        link_bind(&flags.link_address)?,
    );
    found.compare("--https-address", held.http.https_address, flags.https_address);
    found.compare(
        "--plain-address",
        plain(held.http.plain_address),
        plain(flags.plain_address),
    );
    found.compare(
        "--operator-address",
        held.operator.address,
        flags.operator_address,
    );
    let public_url = public_url(flags)?;
    let names = https_names(&flags.names, flags.https_address, &public_url);
    found.compare_hosts(&data.identity().join(HTTPS_CERTIFICATE_FILE), &names)?;
    // The centre keeps the addresses that others use, so only a running node can say them.
    let place = PathArgs {
        data: flags.data.clone(),
        config: None,
    };
    let running = NodeArgs::at(place, held.operator.address).diagnostics();
    if let Some(own) = running.ok().and_then(|report| report.own) {
        found.compare("--public-url", own.candidate_url, public_url);
        let advertised = flags.advertise_link_address.as_ref();
        if let Some(advertised) = advertised.filter(|named| port_on_every_address(named).is_none()) {
            found.compare("--advertise-link-address", own.link_address, advertised);
        }
    }
    Ok(found)
}

/// Returns the settings as `node.toml` has them. The environment is left out, because it may be another when the node
/// runs.
pub(super) fn written_settings(data: &DataDirectory) -> anyhow::Result<NodeSettings> {
    let defaults = daemon::Settings::with_defaults(&NodeSettings::default())?;
    Ok(defaults.file_if_present(&data.configuration())?.load()?)
}

/// Redeems the one-time token at the centre, and writes the data directory.
pub(super) fn joined(flags: &Join) -> Result<Welcome, Failure> {
    if let Some(plain) = flags.plain_address
        && !plain.ip().is_loopback()
    {
        return Err(anyhow::anyhow!("plain HTTP is served on loopback only, not on {plain}").into());
    }
    let public_url = public_url(flags)?;
    let runtime = super::runtime()?;
    let request = Request {
        data: flags.data.clone(),
        token: flags
            .token()
            .context("give --token, with the invitation of `parikshactl node invite`")?
            .to_owned(),
        coordinators: flags.coordinators.clone(),
        link_address: runtime.block_on(advertised(flags))?,
        https_names: https_names(&flags.names, flags.https_address, &public_url),
        public_url,
    };
    let bind = link_bind(&flags.link_address)?;
    let configuration = |_: &Welcome| configuration(flags, bind);
    let welcome = runtime.block_on(join::join(&request, &Limits::default(), configuration))?;
    // What an earlier node in this directory refused may be the installation that has just admitted this one.
    DataDirectory(request.data).replaced_histories().forget()?;
    Ok(welcome)
}

fn public_url(flags: &Join) -> anyhow::Result<String> {
    if let Some(url) = &flags.public_url {
        return checked_url(url);
    }
    if flags.https_address.ip().is_unspecified() {
        bail!(
            "--public-url is needed: how candidates reach this exam server, e.g. https://mumbai-1.example:8443"
        );
    }
    Ok(format!("https://{}", flags.https_address))
}

/// Validates a `--public-url`, and returns it without a trailing slash.
pub(super) fn checked_url(url: &str) -> anyhow::Result<String> {
    let url = url.trim_end_matches('/');
    if crate::http::cors::origin_of(url) != Some(url) {
        bail!("--public-url {url} is not of the form https://host:port");
    }
    if ["://0.0.0.0", "://[::]"]
        .iter()
        .any(|nowhere| url.contains(nowhere))
    {
        bail!("--public-url {url} leads candidates nowhere; give this machine's own name or address");
    }
    Ok(url.to_owned())
}

/// Returns the names for the HTTPS certificate: the `given` names, the public URL's host, the listening address and
/// localhost.
pub(super) fn https_names(given: &[String], listens: SocketAddr, public_url: &str) -> Vec<String> {
    let mut names = given.to_vec();
    let authority = public_url
        .split_once("://")
        .map_or("", |(_, authority)| authority);
    let host = authority
        .rsplit_once(':')
        .filter(|(_, port)| port.bytes().all(|byte| byte.is_ascii_digit()));
    let host = host.map_or(authority, |(host, _)| host).trim_matches(['[', ']']);
    names.push(host.to_owned());
    if !listens.ip().is_unspecified() {
        names.push(listens.ip().to_string());
    }
    names.extend(["localhost".to_owned(), Ipv4Addr::LOCALHOST.to_string()]);
    names.retain(|name| !name.is_empty());
    names.sort();
    names.dedup();
    names
}

async fn advertised(flags: &Join) -> anyhow::Result<String> {
    let named = flags
        .advertise_link_address
        .as_ref()
        .unwrap_or(&flags.link_address);
    reachable(named, flags.public_url.as_deref(), &flags.coordinators).await
}

/// Returns the port if `named` is a wildcard address (`0.0.0.0:PORT` or `[::]:PORT`).
pub(super) fn port_on_every_address(named: &str) -> Option<u16> {
    let address: SocketAddr = named.parse().ok()?;
    address.ip().is_unspecified().then_some(address.port())
}

/// Returns the link address to advertise to peers. A wildcard address in `named` is replaced by the address at which
/// candidates reach this machine, or else by that of the interface that reaches the centre.
pub(super) async fn reachable(
    named: &str,
    public_url: Option<&str>,
    coordinators: &[String],
) -> anyhow::Result<String> {
    if let Some((port, url)) = port_on_every_address(named).zip(public_url)
        && let Some(host) = link_host::of_url(url).await
    {
        return Ok(format!("{host}:{port}"));
    }
    let reached = link::dialable(named, coordinators).await;
    reached.with_context(|| {
        let port = named.rsplit_once(':').map_or("7411", |(_, port)| port);
        format!("--advertise-link-address is needed: how the other exam server reaches this one, e.g. mumbai-1.example:{port}")
    })
}

/// Returns the address to bind the link to. If `link_address` is a host name, that is the wildcard address.
fn link_bind(link_address: &str) -> anyhow::Result<SocketAddr> {
    if let Ok(address) = link_address.parse() {
        return Ok(address);
    }
    let port = link_address
        .rsplit_once(':')
        .and_then(|(_, port)| port.parse().ok());
    let port = port.with_context(|| format!("--link-address {link_address} is not HOST:PORT"))?;
    Ok(SocketAddr::new(IpAddr::V4(Ipv4Addr::UNSPECIFIED), port))
}

fn configuration(flags: &Join, link_bind: SocketAddr) -> String {
    let coordinators: Vec<String> = flags
        .coordinators
        .iter()
        .map(|address| format!("{address:?}"))
        .collect();
    let mut text = String::from(
        "# Written by `pariksha-node join`. All settings: pariksha-node config show\n\n[http]\n",
    );
    // Writing to a string cannot fail.
    let _ = writeln!(text, "https_address = \"{}\"", flags.https_address);
    if let Some(plain) = flags.plain_address {
        let _ = writeln!(text, "plain_address = \"{plain}\"");
    }
    let _ = write!(
        text,
        "\n[operator]\naddress = \"{}\"\n\n[link]\naddress = \"{link_bind}\"\ncoordinators = [{}]\n",
        flags.operator_address,
        coordinators.join(", ")
    );
    text
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;
    use crate::app::config::layers;

    #[derive(Parser)]
    struct Line {
        #[command(flatten)]
        join: Join,
    }

    fn parsed(more: &[&str]) -> Join {
        let line = [
            "join",
            "--data",
            "d",
            "--token",
            "t",
            "--main-server",
            "c1:7000",
            "--main-server",
            "c2:7000",
        ];
        Line::parse_from(line.iter().chain(more)).join
    }

    #[test]
    fn the_written_configuration_is_what_the_flags_said() {
        let flags = parsed(&[
            "--https-address",
            "127.0.0.1:1",
            "--plain-address",
            "127.0.0.1:2",
            "--link-address",
            "h:3",
        ]);
        let directory = tempfile::tempdir().unwrap();
        let text = configuration(&flags, link_bind(&flags.link_address).unwrap());
        std::fs::write(directory.path().join("node.toml"), text).unwrap();
        let layers = layers(&DataDirectory(directory.path().to_owned()), None).unwrap();
        let settings: NodeSettings = layers.load().unwrap();
        assert_eq!(settings.http.https_address, flags.https_address);
        assert_eq!(settings.http.plain_address, flags.plain_address);
        assert_eq!(settings.operator.address, flags.operator_address);
        assert_eq!(settings.link.address, "0.0.0.0:3".parse().unwrap());
        assert_eq!(settings.link.coordinators, ["c1:7000", "c2:7000"]);
    }

    #[tokio::test]
    async fn nobody_is_told_to_dial_every_address() {
        let told = async |more: &[&str]| {
            let line = [
                "join",
                "--data",
                "d",
                "--token",
                "t",
                "--main-server",
                "127.0.0.1:7000",
            ];
            advertised(&Line::parse_from(line.iter().chain(more)).join).await
        };
        assert_eq!(told(&[]).await.unwrap(), "127.0.0.1:7411");
        assert_eq!(told(&["--link-address", "[::]:3"]).await.unwrap(), "127.0.0.1:3");
        assert_eq!(
            told(&["--link-address", "mumbai-1.example:3"]).await.unwrap(),
            "mumbai-1.example:3"
        );
        let named = ["--advertise-link-address", "relay.example:9"];
        assert_eq!(told(&named).await.unwrap(), "relay.example:9");
    }

    #[test]
    fn the_certificate_is_for_the_public_host_and_this_machine() {
        let flags = parsed(&["--public-url", "https://mumbai-1.example:8443/"]);
        let url = public_url(&flags).unwrap();
        assert_eq!(url, "https://mumbai-1.example:8443");
        assert_eq!(
            https_names(&flags.names, flags.https_address, &url),
            ["127.0.0.1", "localhost", "mumbai-1.example"]
        );
        assert!(public_url(&parsed(&[])).is_err(), "nobody can reach 0.0.0.0");
        for nowhere in ["mumbai", "https://0.0.0.0:8443", "https://[::]:8443"] {
            assert!(
                public_url(&parsed(&["--public-url", nowhere])).is_err(),
                "{nowhere}"
            );
        }
    }
}
