//! Checks whether the hall can open the exam page, when no peer answers that could probe the page from outside.

use std::{net::SocketAddr, time::Duration};

use protocol::feed::NodeEntry;
use tokio::{net::TcpStream, time::timeout};
use upkeep::{Finding, firewall, machine};

use crate::{cli::link_host, disk_work::disk_work};

/// The timeout for this machine's connection to its own exam page.
const CONNECT_MAX: Duration = Duration::from_secs(4);

/// Returns a fault if the exam page's port seems blocked, and `None` otherwise. Behind a port mapping nothing is
/// tested, because the hall's route is unknown. Only root can read the firewall's rules, and the service is not root.
/// So for a node without peers, the console's Readiness page misses most closed ports.
pub(super) async fn finding(own: &NodeEntry, listens: SocketAddr) -> Option<Finding> {
    let port = reqwest::Url::parse(&own.candidate_url)
        .ok()?
        .port_or_known_default()?;
    let address = match own.link_address.parse::<SocketAddr>() {
        _ if !listens.ip().is_unspecified() => listens.ip(),
        Ok(registered) => registered.ip(),
        Err(_) => link_host::own_address_of(link_host::host_of(&own.link_address)).await?,
    };
    if port != listens.port() || !machine::is_here(address) {
        return None;
    }
    let page = SocketAddr::new(address, port);
    // Most firewalls let a machine reach itself, so a connection that works proves little.
    let why = match timeout(CONNECT_MAX, TcpStream::connect(page)).await {
        Ok(Ok(_)) => format!("{} drops it", disk_work(move || firewall::blocker(page)).await?),
        Ok(Err(error)) => error.kind().to_string(),
        Err(_) => "timed out".to_owned(),
    };
    let message = format!(
        "The hall cannot open this exam server's exam page at {page} ({why}). Open the port in the firewall. If that is ufw:"
    );
    Some(Finding::fault(
        "firewall",
        message,
        format!("sudo ufw allow {port}/tcp"),
    ))
}
