//! Decides which machine owns a host name or address. It is called when a machine joins or moves. The machine itself
//! states how it is reached, and a host of a coordinator or of another site's node is refused, because candidates are
//! sent there and certificates are issued for it. Within a site, a new machine may take over an old one's names.
//!
//! A private address is meaningful only inside its own network, so nodes of different sites may have the same one. A
//! coordinator's address is exclusive even if it is private, because every district connects to it. Only a node on that
//! coordinator's own machine may share it.
//!
//! Every machine has its own loopback. Certificates for loopback are therefore always accepted, and two loopback
//! addresses conflict only if their ports are equal: a whole system on one computer distinguishes its machines by port.

mod public;

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use protocol::{
    ids::{CoordinatorId, NodeId},
    site::Site,
    wire::join::Newcomer,
};
use serde::{Deserialize, Serialize};

pub(crate) use self::public::public_url;
use super::{NodeRow, Registry};
use crate::model::{
    bounds::{ADDRESS_BYTES_MAX, HOST_NAMES_MAX, count_within, text},
    command::Command,
    effects::{Changes, Outcome},
    rejection::Rejection,
};

/// The host names and addresses of a machine's HTTPS certificate.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct HostsRow {
    pub(crate) names: Vec<String>,
}

/// Whether a command lets nodes of different sites have the same private address. The rule depends on the command's
/// variant and not on the feature level, so that replaying an old command produces the same rows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PrivateAddresses {
    Exclusive,
    Shared,
}

/// The nodes that run on a coordinator's own machine, each with that coordinator. There are none below feature
/// level 10.
pub(crate) type SharedMachines = [(NodeId, CoordinatorId)];

/// A host in normalised form.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Host {
    /// `0.0.0.0` or `::`, which means all of a machine's addresses and so belongs to nobody.
    Any,
    /// `localhost`, `127.0.0.1` or `::1`.
    Loopback,
    Address(IpAddr),
    /// A host name in lower case, without a trailing dot.
    Name(String),
}

/// The protocol on a port: the QUIC link or the web. Two machines may use the same port number for different protocols.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum PortKind {
    Link,
    Web,
}

/// A host that a machine claims. It has a port if it comes from an address or URL.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Endpoint {
    host: Host,
    port: Option<(PortKind, u16)>,
}

/// The reason why a host or an address cannot be parsed.
type Flaw = &'static str;

impl PrivateAddresses {
    pub(crate) fn of(command: &Command) -> Self {
        match command {
            Command::AdmitSharingPrivate { .. } | Command::MoveSharingPrivate { .. } => Self::Shared,
            _ => Self::Exclusive,
        }
    }
}

impl Host {
    fn read(text: &str) -> Result<Self, Flaw> {
        let bare = text
            .strip_prefix('[')
            .map_or(Some(text), |rest| rest.strip_suffix(']'))
            .ok_or("its brackets do not match")?;
        if let Ok(address) = bare.parse::<IpAddr>() {
            return Ok(Self::of(address));
        }
        let name = bare.strip_suffix('.').unwrap_or(bare).to_ascii_lowercase();
        if name.contains('*') {
            return Err("it stands for many names; give each name by itself");
        }
        let is_letter = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
        let mut labels = name.split('.');
        if !labels.all(|label| !label.is_empty() && label.bytes().all(is_letter)) {
            return Err("it is neither a host name (letters, digits, dashes, dots) nor an IP address");
        }
        // Browsers read `0x7f.1` and `2130706433` as IPv4 addresses.
        let last = name.rsplit('.').next().unwrap_or_default();
        let hex = last.strip_prefix("0x").map(str::as_bytes);
        if last.bytes().all(|byte| byte.is_ascii_digit())
            || hex.is_some_and(|digits| digits.iter().all(u8::is_ascii_hexdigit))
        {
            return match name.parse::<Ipv4Addr>() {
                Ok(address) => Ok(Self::of(address.into())),
                Err(_) => Err("it ends in a number and is no IP address; write addresses as 10.1.2.3"),
            };
        }
        let is_own = name == "localhost" || name.ends_with(".localhost");
        Ok(if is_own { Self::Loopback } else { Self::Name(name) })
    }

    fn of(address: IpAddr) -> Self {
        match address.to_canonical() {
            own if own.is_unspecified() => Self::Any,
            IpAddr::V4(Ipv4Addr::LOCALHOST) | IpAddr::V6(Ipv6Addr::LOCALHOST) => Self::Loopback,
            other => Self::Address(other),
        }
    }

    /// Whether this address is not routed between networks: RFC 1918, carrier-grade NAT (RFC 6598), link-local, or
    /// unique local (RFC 4193).
    fn is_private(&self) -> bool {
        match self {
            Self::Address(IpAddr::V4(address)) => {
                let is_carrier_nat = matches!(address.octets(), [100, 64..=127, ..]);
                address.is_private() || address.is_link_local() || is_carrier_nat
            }
            Self::Address(IpAddr::V6(address)) => {
                address.is_unique_local() || address.is_unicast_link_local()
            }
            Self::Any | Self::Loopback | Self::Name(_) => false,
        }
    }

    fn is_loopback(&self) -> bool {
        match self {
            Self::Loopback => true,
            Self::Address(address) => address.is_loopback(),
            Self::Any | Self::Name(_) => false,
        }
    }
}

impl Endpoint {
    /// Parses a host name or address from a certificate.
    fn named(text: &str) -> Result<Self, Flaw> {
        Ok(Self {
            host: Host::read(text)?,
            port: None,
        })
    }

    /// Parses a link address of the form `host:port`.
    fn linked(text: &str) -> Result<Self, Flaw> {
        let (host, port) = text.rsplit_once(':').ok_or("it is not host:port")?;
        Self::at(host, port, PortKind::Link)
    }

    /// Parses a URL of the form `https://host:port`. User information and paths are refused, because they can disguise
    /// the real host.
    fn web(text: &str) -> Result<Self, Flaw> {
        let (scheme, authority) = text.split_once("://").ok_or("it is not https://host:port")?;
        let usual = match scheme.to_ascii_lowercase().as_str() {
            "https" => "443",
            "http" => "80",
            _ => return Err("it is not https://host:port"),
        };
        let authority = authority.strip_suffix('/').unwrap_or(authority);
        let (host, port) = match authority.rsplit_once(':') {
            Some((host, port)) if !port.ends_with(']') => (host, port),
            _ => (authority, usual),
        };
        Self::at(host, port, PortKind::Web)
    }

    fn at(host: &str, port: &str, way: PortKind) -> Result<Self, Flaw> {
        if host.contains(':') && !host.starts_with('[') {
            return Err("an IPv6 address stands in brackets before its port: [2001:db8::1]:7411");
        }
        let digits = port.bytes().all(|byte| byte.is_ascii_digit());
        let port = port
            .parse()
            .ok()
            .filter(|_| digits)
            .ok_or("its port is no number")?;
        Ok(Self {
            host: Host::read(host)?,
            port: Some((way, port)),
        })
    }

    /// Whether this endpoint and `other` cannot belong to two different machines.
    fn conflicts_with(&self, other: &Self) -> bool {
        match (&self.host, self.port) {
            (Host::Any, _) => false,
            // Port 0 means that the port is not known yet.
            (host, port) if host.is_loopback() => {
                *host == other.host && port == other.port && port.is_some_and(|(_, port)| port != 0)
            }
            (host, _) => *host == other.host,
        }
    }
}

pub(super) struct ClaimedAddresses<'a> {
    pub(super) link_address: &'a str,
    pub(super) public_url: &'a str,
    pub(super) names: &'a [String],
}

impl ClaimedAddresses<'_> {
    /// Parses all claimed endpoints, and returns each with its original text. Fails at the first that cannot be parsed.
    fn places(&self) -> Result<Vec<(&str, Endpoint)>, Rejection> {
        let read = |text, place: Result<Endpoint, Flaw>| match place {
            Ok(place) => Ok((text, place)),
            Err(flaw) => Err(Rejection::BadHost {
                host: str::to_owned(text),
                flaw: flaw.to_owned(),
            }),
        };
        let own = [
            read(self.link_address, Endpoint::linked(self.link_address)),
            read(self.public_url, Endpoint::web(self.public_url)),
        ];
        let names = self.names.iter().map(|name| read(name, Endpoint::named(name)));
        own.into_iter().chain(names).collect()
    }
}

impl Rejection {
    /// Whether a node was refused because another site's node has the same private address. That happens only until the
    /// cluster is fully upgraded to a version that allows it.
    pub fn is_for_private_address(&self) -> bool {
        let Self::HostOfNode { host, .. } = self else {
            return false;
        };
        let place = Endpoint::web(host)
            .or_else(|_| Endpoint::linked(host))
            .or_else(|_| Endpoint::named(host));
        place.is_ok_and(|place| place.host.is_private())
    }
}

impl Registry {
    /// Refuses a machine that claims a host name or address of another machine.
    pub(super) fn check_hosts(
        &self,
        newcomer: Newcomer,
        claimed: &ClaimedAddresses<'_>,
        private: PrivateAddresses,
        shared: &SharedMachines,
    ) -> Result<(), Rejection> {
        count_within("names in one certificate", claimed.names.len(), HOST_NAMES_MAX)?;
        for name in claimed.names {
            text("a name for the certificate", name, ADDRESS_BYTES_MAX)?;
        }
        let mut claimed = claimed.places()?;
        let taken = |(_, place): &(&str, Endpoint), owned: &[Endpoint]| {
            owned.iter().any(|own| place.conflicts_with(own))
        };
        for (id, row) in self.coordinators.iter().filter(|(_, row)| !row.removed) {
            let owner = Newcomer::Coordinator(*id);
            let mut owned = self.places_of(owner, &row.entry.link_address, self.url_of(owner));
            if shared.iter().any(|(_, coordinator)| coordinator == id) {
                // A PC that runs both a coordinator and a node gets its address from a router, which may give its
                // former private addresses to other PCs.
                let present = Endpoint::linked(&row.entry.link_address)
                    .ok()
                    .map(|place| place.host);
                owned.retain(|place| !place.host.is_private() || Some(&place.host) == present.as_ref());
            }
            let is_beside = matches!(newcomer, Newcomer::Node(node) if shared.contains(&(node, *id)));
            if owner != newcomer
                && !is_beside
                && let Some((host, _)) = claimed.iter().find(|place| taken(place, &owned))
            {
                return Err(Rejection::HostOfCoordinator {
                    host: (*host).to_owned(),
                    coordinator: *id,
                });
            }
        }
        let home = self.home_of(newcomer);
        if private == PrivateAddresses::Shared && home.is_some() {
            claimed.retain(|(_, place)| !place.host.is_private());
        }
        let elsewhere =
            |(id, _): &(&NodeId, &NodeRow)| self.site_of_node(**id) != home && !self.left.contains(id);
        for (id, row) in self.nodes.iter().filter(elsewhere) {
            let Some(contact) = &row.contact else { continue };
            let owned = self.places_of(Newcomer::Node(*id), &contact.link_address, &contact.candidate_url);
            if let Some((host, _)) = claimed.iter().find(|place| taken(place, &owned)) {
                let district = self.districts.get(&row.district);
                return Err(Rejection::HostOfNode {
                    host: (*host).to_owned(),
                    node: row.name.clone(),
                    district: district.map_or_else(String::new, |district| district.name.clone()),
                });
            }
        }
        Ok(())
    }

    /// Returns the site whose host names a machine may take over, or `None` for a coordinator.
    fn home_of(&self, newcomer: Newcomer) -> Option<Site> {
        match newcomer {
            Newcomer::Node(id) => self.site_of_node(id),
            Newcomer::Coordinator(_) => None,
        }
    }

    fn url_of(&self, coordinator: Newcomer) -> &str {
        self.joins
            .get(&coordinator)
            .map_or("", |join| join.public_url.as_str())
    }

    /// Returns the endpoints that a registered machine owns. Earlier versions stored addresses without parsing them,
    /// and those that cannot be parsed are ignored.
    fn places_of(&self, machine: Newcomer, link_address: &str, url: &str) -> Vec<Endpoint> {
        let names = self.hosts.get(&machine).into_iter().flat_map(|row| &row.names);
        let names = names.map(|name| Endpoint::named(name));
        let addresses = [Endpoint::linked(link_address), Endpoint::web(url)];
        addresses
            .into_iter()
            .chain(names)
            .filter_map(Result::ok)
            .collect()
    }

    /// Adds the host names from a coordinator's certificate and settings. Known names are kept, because its certificate
    /// stays valid for years.
    pub(crate) fn note_hosts(
        &mut self,
        coordinator: CoordinatorId,
        names: &[String],
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        if !self.coordinators.contains(&coordinator) {
            return Err(Rejection::UnknownCoordinator(coordinator));
        }
        let machine = Newcomer::Coordinator(coordinator);
        let mut row = self.hosts.get(&machine).cloned().unwrap_or_default();
        let known = row.names.len();
        for name in names {
            text("a machine's name", name, ADDRESS_BYTES_MAX)?;
            if !row.names.contains(name) {
                row.names.push(name.clone());
            }
        }
        count_within("names of one machine", row.names.len(), HOST_NAMES_MAX)?;
        if row.names.len() > known || !self.hosts.contains(&machine) {
            self.hosts.put(changes, machine, row);
        }
        Ok(Outcome::Done)
    }

    /// Forgets the host names and the URL with which a coordinator was registered, so that other machines may claim them.
    pub(crate) fn forget_hosts(&mut self, coordinator: CoordinatorId, changes: &mut Changes) {
        let machine = Newcomer::Coordinator(coordinator);
        self.hosts.remove(changes, &machine);
        if let Some(mut join) = self.joins.get(&machine).cloned() {
            join.public_url.clear();
            self.joins.put(changes, machine, join);
        }
    }

    pub(crate) fn note_ops_url(
        &mut self,
        coordinator: CoordinatorId,
        url: &str,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        if !self.coordinators.contains(&coordinator) {
            return Err(Rejection::UnknownCoordinator(coordinator));
        }
        text("the ops API's address", url, ADDRESS_BYTES_MAX)?;
        self.ops_urls.put(changes, coordinator, url.to_owned());
        Ok(Outcome::Done)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn same(one: Result<Endpoint, Flaw>, other: Result<Endpoint, Flaw>) -> bool {
        let (one, other) = (one.unwrap(), other.unwrap());
        assert_eq!(one.conflicts_with(&other), other.conflicts_with(&one));
        one.conflicts_with(&other)
    }

    #[test]
    fn one_host_is_one_however_it_is_written() {
        let centre = || Endpoint::web("https://centre.example:7500");
        for name in ["centre.example", "CENTRE.Example", "centre.example."] {
            assert!(same(centre(), Endpoint::named(name)), "{name}");
        }
        assert!(
            same(centre(), Endpoint::web("https://Centre.Example")),
            "another port"
        );
        assert!(same(centre(), Endpoint::linked("centre.example:1")));
        assert!(!same(centre(), Endpoint::named("example")));
        assert!(!same(centre(), Endpoint::named("www.centre.example")));
        let address = || Endpoint::linked("10.1.2.3:7411");
        for text in ["10.1.2.3", "::ffff:10.1.2.3", "[::ffff:a01:203]", "10.1.2.3."] {
            assert!(same(address(), Endpoint::named(text)), "{text}");
        }
        let six = || Endpoint::linked("[2001:db8::1]:7411");
        assert!(same(six(), Endpoint::named("2001:DB8:0:0::1")));
        assert!(same(six(), Endpoint::web("https://[2001:db8::1]")));
    }

    #[test]
    fn loopback_is_everybodys_and_only_its_ports_tell_machines_apart() {
        let mumbai = || Endpoint::web("http://localhost:8080");
        assert!(same(mumbai(), Endpoint::web("https://127.0.0.1:8080")));
        assert!(same(mumbai(), Endpoint::web("http://[::1]:8080/")));
        assert!(!same(mumbai(), Endpoint::web("http://localhost:8081")));
        assert!(
            !same(mumbai(), Endpoint::linked("127.0.0.1:8080")),
            "UDP is another port"
        );
        assert!(
            !same(mumbai(), Endpoint::named("localhost")),
            "a certificate for it"
        );
        assert!(!same(Endpoint::named("localhost"), Endpoint::named("localhost")));
        assert!(!same(
            Endpoint::linked("127.0.0.1:0"),
            Endpoint::linked("127.0.0.1:0")
        ));
        assert!(!same(
            Endpoint::linked("0.0.0.0:7411"),
            Endpoint::linked("0.0.0.0:7411")
        ));
    }

    #[test]
    fn private_ranges_end_where_their_rfcs_say() {
        let is_private = |text| Host::read(text).unwrap().is_private();
        for host in
            "10.0.0.1 172.16.0.1 172.31.255.254 192.168.1.11 ::ffff:192.168.1.11 100.64.0.1 100.127.255.254 \
                     169.254.0.7 fc00::1 fd12::1 fe80::1"
                .split(' ')
        {
            assert!(is_private(host), "{host}");
        }
        for host in
            "11.0.0.1 172.15.255.254 172.32.0.1 192.169.0.1 100.63.255.254 100.128.0.1 2001:db8::1 127.0.0.1 \
                     exam.local"
                .split(' ')
        {
            assert!(!is_private(host), "{host}");
        }
    }

    #[test]
    fn what_could_be_read_as_another_host_is_refused() {
        for url in [
            "https://nashik.example@mumbai.example:8443",
            "https://mumbai.example:8443/nashik",
            "https://mumbai.example:8443?x",
            "https://mumbai.example:8443#x",
            "https://mumbai.example\\x:8443",
            "https://%6dumbai.example",
            "https://ｍumbai.example",
            "https://*.example",
            "https://0x7f.1:8443",
            "https://2130706433",
            "https://010.1",
            "https://:8443",
            "https://mumbai.example:+443",
            "https://mumbai.example:99999",
            "https://2001:db8::1:8443",
            "ftp://mumbai.example",
            "mumbai.example:8443",
        ] {
            assert!(Endpoint::web(url).is_err(), "{url}");
        }
        for name in ["*.example", "", ".", "a..b", "a b", "[::1", "mumbai.example:8443"] {
            assert!(Endpoint::named(name).is_err(), "{name}");
        }
        assert!(Endpoint::linked("mumbai.example").is_err());
    }
}
