//! Chooses which of this machine's addresses to advertise to peers when the link is bound to all of them. With two
//! network cards it should be the hall's card, which need not be the one that reaches the centre.

use std::net::{IpAddr, SocketAddr};

use link::socket::source_address;
use protocol::feed::NodeEntry;
use upkeep::{centre::look_up, machine, network::Routes};

use crate::admin::Diagnostics;

/// Returns the host part of `host:port`. An IPv6 address keeps its brackets.
pub(super) fn host_of(address: &str) -> &str {
    address.rsplit_once(':').map_or(address, |(host, _)| host)
}

/// Formats `address` for use in a URL or before a port, with brackets for IPv6.
pub(super) fn as_host(address: IpAddr) -> String {
    match address {
        IpAddr::V4(address) => address.to_string(),
        IpAddr::V6(address) => format!("[{address}]"),
    }
}

/// Chooses the host to advertise for a node that has already joined. That is its registered host, if the machine still
/// has that address. Otherwise it is the machine's address in the same subnet as the registered address or a peer's
/// address.
pub(super) async fn of_member(diagnostics: &Diagnostics) -> Option<String> {
    let own = diagnostics.own.as_ref()?;
    let registered = host_of(&own.link_address);
    if own_address_of(registered).await.is_some() {
        return Some(registered.to_owned());
    }
    let routes = Routes::read();
    let beside = |node: &NodeEntry| {
        let address: SocketAddr = node.link_address.parse().ok()?;
        routes.network_of(address.ip())?;
        source_address(address).ok()
    };
    let mut nodes = std::iter::once(own).chain(diagnostics.others.iter().map(|(peer, _)| peer));
    nodes.find_map(beside).map(as_host)
}

/// Returns the address to which the host of `url` resolves, if it belongs to this machine.
pub(super) async fn of_url(url: &str) -> Option<String> {
    let url = reqwest::Url::parse(url).ok()?;
    own_address_of(url.host_str()?).await.map(as_host)
}

/// Resolves `host`, and returns a non-loopback address of this machine among the results, preferring IPv4.
pub(super) async fn own_address_of(host: &str) -> Option<IpAddr> {
    let found = look_up(&format!("{host}:443")).await;
    let addresses = found.iter().map(SocketAddr::ip);
    addresses
        .filter(|address| !address.is_loopback() && !address.is_unspecified() && machine::is_here(*address))
        .min_by_key(IpAddr::is_ipv6)
}
