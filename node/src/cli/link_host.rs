//! Which of this machine's addresses the other node is told, where the link is bound to all of them. With two network cards that is the
//! hall's card, which need not be the one that reaches the centre.

use std::net::{IpAddr, SocketAddr};

use link::socket::source_address;
use protocol::feed::NodeEntry;
use upkeep::{centre::look_up, machine, network::Routes};

use crate::admin::Diagnostics;

/// The host of `host:port`, an IPv6 address with its brackets.
pub(super) fn host_of(address: &str) -> &str {
    address.rsplit_once(':').map_or(address, |(host, _)| host)
}

/// An address as it stands in a URL or before a port.
pub(super) fn as_host(address: IpAddr) -> String {
    match address {
        IpAddr::V4(address) => address.to_string(),
        IpAddr::V6(address) => format!("[{address}]"),
    }
}

/// For a node that has joined: the registered host while the machine has it. Otherwise its address in the network where it was, or where
/// the other node is.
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

/// The address at which candidates reach this machine, if it is one of its own.
pub(super) async fn of_url(url: &str) -> Option<String> {
    let url = reqwest::Url::parse(url).ok()?;
    own_address_of(url.host_str()?).await.map(as_host)
}

/// The address of this machine to which a host leads other machines; IPv4 where there is a choice.
pub(super) async fn own_address_of(host: &str) -> Option<IpAddr> {
    let found = look_up(&format!("{host}:443")).await;
    let addresses = found.iter().map(SocketAddr::ip);
    addresses
        .filter(|address| !address.is_loopback() && !address.is_unspecified() && machine::is_here(*address))
        .min_by_key(IpAddr::is_ipv6)
}
