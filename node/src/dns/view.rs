//! The DNS server's effective configuration, derived from the feed's list of nodes, the machine's routes and its own
//! name servers. The `doctor` command uses the same view.

use std::{
    fs,
    net::{IpAddr, SocketAddr},
};

use ipnet::IpNet;
use protocol::feed::NodeEntry;
use upkeep::network::Routes;

use super::settings::{DNS_PORT, Settings};

/// The files that list a machine's name servers. If the first names only a local stub resolver, the others list the
/// servers behind it.
const RESOLVER_FILES: [&str; 3] = [
    "/etc/resolv.conf",
    "/run/systemd/resolve/resolv.conf",
    "/run/NetworkManager/no-stub-resolv.conf",
];

/// The maximum number of upstream servers for one query, which is the same as in glibc.
const UPSTREAMS_MAX: usize = 3;

/// The DNS server's effective configuration: the names that it answers, the clients whose other queries it forwards,
/// and the upstream servers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct View {
    pub address: SocketAddr,
    /// The host names of the site's nodes, in lower case, with their addresses.
    pub names: Vec<(String, IpAddr)>,
    /// The client networks whose queries are forwarded if they are not for a name in `names`.
    pub hall: Vec<IpNet>,
    /// The servers to forward to, in order.
    pub upstreams: Vec<SocketAddr>,
}

impl View {
    /// Builds the view from the settings and this machine's state. Returns `None` if the node's link address is not a
    /// specific IP address, because there is then no address to answer with.
    pub fn of(settings: &Settings, own: &NodeEntry, peers: &[&NodeEntry]) -> Option<Self> {
        let files = RESOLVER_FILES.map(|path| fs::read_to_string(path).unwrap_or_default());
        Self::with(settings, own, peers, &Routes::read(), &files.join("\n"))
    }

    fn with(
        settings: &Settings,
        own: &NodeEntry,
        peers: &[&NodeEntry],
        routes: &Routes,
        resolv_conf: &str,
    ) -> Option<Self> {
        let address_of = |node: &NodeEntry| Some(node.link_address.parse::<SocketAddr>().ok()?.ip());
        let here = address_of(own).filter(|here| !here.is_unspecified())?;
        let nodes = || std::iter::once(own).chain(peers.iter().copied());
        let names =
            nodes().filter_map(|node| Some((link::web::name_in(&node.candidate_url)?, address_of(node)?)));
        let mut hall = Vec::new();
        if settings.forward {
            hall.push(routes.network_of(here).unwrap_or(here.into()));
            hall.extend(settings.networks.iter().map(|network| network.0));
        }
        // Never forward to a node. The hall's router advertises the nodes as name servers, even to the nodes
        // themselves.
        let is_node = |server: &SocketAddr| {
            server.port() == settings.port && nodes().any(|node| address_of(node) == Some(server.ip()))
        };
        let choices = if settings.upstreams.is_empty() {
            // Prefer real servers and then routers to a local stub resolver, which may query this node.
            let (stubs, servers) = listed_in(resolv_conf).partition(|server| server.ip().is_loopback());
            let routers = routes.default_gateways().map(|router| (router, DNS_PORT).into());
            vec![servers, routers.collect(), stubs]
        } else {
            vec![settings.upstreams.iter().map(|upstream| upstream.0).collect()]
        };
        let usable = |servers: Vec<SocketAddr>| {
            let mut kept = Vec::new();
            for server in servers {
                if !is_node(&server) && !kept.contains(&server) && kept.len() < UPSTREAMS_MAX {
                    kept.push(server);
                }
            }
            (!kept.is_empty()).then_some(kept)
        };
        Some(Self {
            address: (here, settings.port).into(),
            names: names.collect(),
            hall,
            upstreams: choices.into_iter().find_map(usable).unwrap_or_default(),
        })
    }
}

/// Parses the `nameserver` lines of a resolv.conf. Addresses with an interface (`fe80::1%eth0`) are skipped.
fn listed_in(resolv_conf: &str) -> impl Iterator<Item = SocketAddr> {
    resolv_conf.lines().filter_map(|line| {
        let address = line.strip_prefix("nameserver")?.split_whitespace().next()?;
        Some((address.parse::<IpAddr>().ok()?, DNS_PORT).into())
    })
}

#[cfg(test)]
mod tests {
    use protocol::ids::{DistrictId, NodeId};

    use super::*;

    /// 192.168.1.0/24 with its router, and a second card on 203.0.113.0/24.
    const ROUTES: &str = "lan 00000000 0101A8C0 0003 0 0 0 00000000\n\
                          lan 0001A8C0 00000000 0001 0 0 0 00FFFFFF\n\
                          wan 007100CB 00000000 0001 0 0 0 00FFFFFF";

    fn view(settings: &Settings, routes: &str, resolv_conf: &str) -> View {
        let [own, peer] = [1, 2].map(|number| NodeEntry {
            id: NodeId(number),
            name: format!("pune-{number}"),
            district: DistrictId(1),
            link_address: format!("192.168.1.1{number}:7411"),
            candidate_url: format!("https://Pune-{number}.exam.example"),
            signing_key: [0; 32],
        });
        View::with(settings, &own, &[&peer], &Routes::parse(routes, ""), resolv_conf).unwrap()
    }

    #[test]
    fn the_hall_is_the_nodes_own_network_and_not_that_of_its_second_card() {
        let mut settings = Settings::default();
        let found = view(&settings, ROUTES, "");
        assert_eq!(found.hall, ["192.168.1.0/24".parse::<IpNet>().unwrap()]);
        assert_eq!(
            found.names[1],
            ("pune-2.exam.example".to_owned(), [192, 168, 1, 12].into())
        );
        settings
            .networks
            .push("10.20.0.0/16".to_owned().try_into().unwrap());
        assert_eq!(view(&settings, ROUTES, "").hall.len(), 2);
        settings.forward = false;
        assert_eq!(view(&settings, ROUTES, "").hall, []);
    }

    #[test]
    fn questions_never_go_to_the_districts_nodes_and_to_a_stub_only_as_a_last_resort() {
        let upstreams = |settings: &Settings, routes, more: &str| {
            let listed = format!("# by DHCP\nnameserver 192.168.1.11\nnameserver 192.168.1.12\n{more}");
            let found = view(settings, routes, &listed).upstreams;
            found.iter().map(ToString::to_string).collect::<Vec<_>>()
        };
        let mut settings = Settings::default();
        let both = "nameserver 127.0.0.53\nnameserver 10.0.0.53\nnameserver 10.0.0.53";
        assert_eq!(upstreams(&settings, ROUTES, both), ["10.0.0.53:53"]);
        assert_eq!(
            upstreams(&settings, ROUTES, "nameserver 127.0.0.53"),
            ["192.168.1.1:53"]
        );
        assert_eq!(
            upstreams(&settings, "", "nameserver 127.0.0.53"),
            ["127.0.0.53:53"]
        );
        assert_eq!(upstreams(&settings, "", ""), [""; 0]);
        settings.upstreams = ["192.168.1.12", "10.9.9.9"]
            .map(|text| text.to_owned().try_into().unwrap())
            .into();
        assert_eq!(upstreams(&settings, ROUTES, both), ["10.9.9.9:53"]);
    }
}
