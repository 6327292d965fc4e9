//! This PC's IPv4 addresses and their network cards. They are read from `/proc` and `/sys`, because the service may not open a netlink socket.

use std::{
    fs, io,
    net::{IpAddr, Ipv4Addr, SocketAddr, UdpSocket},
};

use ipnet::IpNet;
use socket2::{Domain, Socket, Type};
use upkeep::{machine, network::Routes};

/// Name prefixes of the network cards that lead only to this PC's own containers and virtual machines.
const HOST_ONLY: [&str; 7] = ["docker", "podman", "virbr", "lxcbr", "lxdbr", "vboxnet", "vmnet"];

pub(super) struct Interfaces(pub(super) Vec<Interface>);

/// One of this PC's IP addresses, with its network and network card.
#[derive(Debug, Clone)]
pub(super) struct Interface {
    pub(super) address: IpAddr,
    pub(super) network: IpNet,
    /// The network card's name, or `None` if no route reveals it.
    pub(super) card: Option<String>,
    /// The default gateway, if it is in this network.
    pub(super) router: Option<IpAddr>,
    /// Whether the card has a carrier and is not one of [`HOST_ONLY`].
    pub(super) leads_outside: bool,
}

impl Interfaces {
    /// Reads this PC's addresses. Those in the networks of the default routes come first, in the kernel's order.
    pub(super) fn read() -> Self {
        let routes = Routes::read();
        let addresses = local_addresses(&fs::read_to_string("/proc/net/fib_trie").unwrap_or_default());
        let mut all: Vec<_> = addresses
            .into_iter()
            .map(|address| Interface::read(address, &routes))
            .collect();
        all.sort_by_key(|one| {
            routes
                .default_gateways()
                .take_while(|router| Some(*router) != one.router)
                .count()
        });
        Self(all)
    }

    /// Adds `address` if it belongs to this PC but is not listed. Loopback and IPv6 addresses get into the list only
    /// this way, when the user has chosen one.
    pub(super) fn including(mut self, address: IpAddr) -> Self {
        if self.get(address).is_none() && is_own(address) {
            self.0.push(Interface {
                address,
                network: address.into(),
                card: None,
                router: None,
                leads_outside: false,
            });
        }
        self
    }

    pub(super) fn get(&self, address: IpAddr) -> Option<&Interface> {
        self.0.iter().find(|one| one.address == address)
    }

    /// Returns the interfaces that `serve` may choose by itself.
    pub(super) fn eligible(&self) -> impl Iterator<Item = &Interface> {
        self.0.iter().filter(|one| one.leads_outside)
    }

    /// Returns the first eligible interface that has a router, or else the only eligible interface.
    pub(super) fn likeliest(&self) -> Option<&Interface> {
        let only = self.eligible().next().filter(|_| self.eligible().count() == 1);
        self.eligible().find(|one| one.router.is_some()).or(only)
    }

    pub(super) fn advice(&self) -> String {
        let listed: Vec<_> = self.eligible().map(|one| one.address.to_string()).collect();
        if listed.is_empty() {
            "This PC is in no network. Plug its cable in, or give --address 127.0.0.1 to work on this PC alone.".to_owned()
        } else {
            format!(
                "This PC has {}. Give the one in the candidates' network with --address.",
                listed.join(", ")
            )
        }
    }
}

impl Interface {
    fn read(address: IpAddr, routes: &Routes) -> Self {
        let network = routes.network_of(address).unwrap_or(address.into());
        let card = routes
            .interfaces_to(network)
            .min_by_key(|card| source_address(card, network).ok() != Some(address));
        Self {
            address,
            network,
            card: card.map(str::to_owned),
            router: routes.default_gateways().find(|router| network.contains(router)),
            leads_outside: card.is_none_or(leads_outside),
        }
    }

    /// Returns advice if this address seems to be behind a virtual machine's NAT, where no other computer can reach it.
    pub(super) fn nat_remedy(&self) -> Option<&'static str> {
        self.nat_remedy_under(&fs::read_to_string("/proc/sys/kernel/osrelease").unwrap_or_default())
    }

    /// Recognises a NAT by its addresses and the `kernel` release. WSL2 picks a random /20 network. VirtualBox and QEMU
    /// give their guest 10.0.N.15, with the gateway 10.0.N.2.
    fn nat_remedy_under(&self, kernel: &str) -> Option<&'static str> {
        let (IpAddr::V4(own), IpAddr::V4(router)) = (self.address, self.router?) else {
            return None;
        };
        if kernel.contains("microsoft-standard") && self.network.prefix_len() == 20 {
            Some(
                "This looks like WSL2's own network. In Windows 11, put networkingMode=mirrored under [wsl2] in .wslconfig, run \
                 `wsl --shutdown`, and open the ports in the Hyper-V firewall.",
            )
        } else if matches!((own.octets(), router.octets()), ([10, 0, _, 15], [10, 0, _, 2])) {
            Some(
                "This looks like the NAT of VirtualBox or QEMU. In the virtual machine's network settings, change NAT to Bridged Adapter.",
            )
        } else {
            None
        }
    }
}

pub(super) fn is_own(address: IpAddr) -> bool {
    !address.is_unspecified() && !address.is_multicast() && machine::is_here(address)
}

fn leads_outside(card: &str) -> bool {
    let carrier = fs::read_to_string(format!("/sys/class/net/{card}/carrier")).unwrap_or_default();
    carrier.trim() != "0" && !HOST_ONLY.iter().any(|prefix| card.starts_with(prefix))
}

/// Asks the kernel which address `card` has in `network`. Connecting a UDP socket sends nothing.
fn source_address(card: &str, network: IpNet) -> io::Result<IpAddr> {
    let socket = Socket::new(Domain::IPV4, Type::DGRAM, None)?;
    socket.bind_device(Some(card.as_bytes()))?;
    socket.set_broadcast(true)?;
    socket.connect(&SocketAddr::new(network.broadcast(), 9).into())?;
    Ok(UdpSocket::from(socket).local_addr()?.ip())
}

/// Extracts this machine's addresses from `/proc/net/fib_trie`, except loopback and link-local ones. There each address
/// has a line, and a following `/32 host LOCAL` marks it as the machine's own.
fn local_addresses(fib_trie: &str) -> Vec<IpAddr> {
    let (mut found, mut leaf) = (Vec::new(), None::<Ipv4Addr>);
    for line in fib_trie.lines().map(str::trim) {
        if let Some(address) = line.strip_prefix("|-- ") {
            leaf = address.parse().ok();
        } else if line == "/32 host LOCAL" {
            found.extend(
                leaf.filter(|address| !address.is_loopback() && !address.is_link_local())
                    .map(IpAddr::V4),
            );
        }
    }
    found.sort_unstable();
    found.dedup();
    found
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// Parses `CARD ADDRESS/BITS [ROUTER]`.
    pub(in crate::serve) fn interface(text: &str) -> Interface {
        let words: Vec<_> = text.split(' ').collect();
        let network: IpNet = words[1].parse().unwrap();
        Interface {
            address: network.addr(),
            network: network.trunc(),
            card: Some(words[0].to_owned()),
            router: words.get(2).map(|router| router.parse().unwrap()),
            leads_outside: leads_outside(words[0]),
        }
    }

    #[test]
    fn loopback_link_local_and_broadcast_addresses_are_not_listed() {
        let lines = ["10.0.0.7", "127.0.0.1", "169.254.3.4", "10.0.0.7"].map(|address| {
            format!(" |-- {address}\n  /32 host LOCAL\n |-- 10.255.255.255\n  /32 link BROADCAST\n")
        });
        assert_eq!(local_addresses(&lines.concat()), [IpAddr::from([10, 0, 0, 7])]);
    }

    #[test]
    fn a_virtual_machines_nat_is_told_from_a_real_network() {
        let (wsl, debian) = ("5.15.167.4-microsoft-standard-WSL2", "6.1.0-28-amd64");
        let remedy = |text, kernel| interface(text).nat_remedy_under(kernel);
        assert!(
            remedy("cable 172.24.83.5/20 172.24.80.1", wsl)
                .unwrap()
                .contains("mirrored")
        );
        assert!(
            remedy("cable 10.0.2.15/24 10.0.2.2", debian)
                .unwrap()
                .contains("Bridged")
        );
        assert_eq!(remedy("cable 192.168.1.20/24 192.168.1.1", wsl), None);
        assert_eq!(remedy("cable 172.24.83.5/20 172.24.80.1", debian), None);
        assert_eq!(remedy("cable 10.0.2.15/24 10.0.2.1", debian), None);
    }
}
