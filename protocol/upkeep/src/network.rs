//! The networks that this machine is attached to. They are read from `/proc`, because the service may not open a
//! netlink socket.

use std::{
    fs,
    net::{IpAddr, Ipv4Addr, Ipv6Addr},
};

use ipnet::IpNet;

/// The flags in `/proc/net/if_inet6` that mark an address as temporary, as having failed duplicate detection, or as
/// deprecated.
const UNSTABLE: u32 = 0x01 | 0x08 | 0x20;

#[derive(Debug, Clone)]
pub struct Routes(Vec<Route>);

#[derive(Debug, Clone)]
struct Route {
    interface: String,
    destination: IpNet,
    /// The gateway, or the unspecified address if the destination is reached directly.
    gateway: IpAddr,
}

/// Returns whether `network` is small enough to be one organisation's LAN. Wider routes without a gateway belong to PPP
/// links and VPNs, and lead to the whole Internet.
pub fn is_office_sized(network: IpNet) -> bool {
    match network {
        IpNet::V4(network) => network.prefix_len() >= 8,
        IpNet::V6(network) => network.prefix_len() >= 48,
    }
}

/// Returns this machine's stable global IPv6 addresses, excluding those that privacy extensions replace every day.
pub(crate) fn stable_ipv6_addresses() -> Vec<IpAddr> {
    stable_in(&fs::read_to_string("/proc/net/if_inet6").unwrap_or_default())
}

fn stable_in(if_inet6: &str) -> Vec<IpAddr> {
    let stable = |line: &str| {
        let [address, _, _, "00", flags, ..] = line.split_whitespace().collect::<Vec<_>>()[..] else {
            return None;
        };
        ipv6(address).filter(|_| u32::from_str_radix(flags, 16).is_ok_and(|flags| flags & UNSTABLE == 0))
    };
    if_inet6.lines().filter_map(stable).collect()
}

fn ipv4(hex: &str) -> Option<IpAddr> {
    Some(Ipv4Addr::from(u32::from_str_radix(hex, 16).ok()?.to_ne_bytes()).into())
}

fn ipv6(hex: &str) -> Option<IpAddr> {
    Some(Ipv6Addr::from_bits(u128::from_str_radix(hex, 16).ok()?).into())
}

impl Routes {
    /// Reads this machine's routing table, which is empty if it cannot be read.
    pub fn read() -> Self {
        let read = |path| fs::read_to_string(path).unwrap_or_default();
        Self::parse(&read("/proc/net/route"), &read("/proc/net/ipv6_route"))
    }

    /// Parses the contents of `/proc/net/route` and `/proc/net/ipv6_route`.
    pub fn parse(route: &str, ipv6_route: &str) -> Self {
        let of_ipv4 = |line: &str| {
            let fields: Vec<&str> = line.split_whitespace().collect();
            Some(Route {
                interface: (*fields.first()?).to_owned(),
                destination: IpNet::with_netmask(ipv4(fields.get(1)?)?, ipv4(fields.get(7)?)?).ok()?,
                gateway: ipv4(fields.get(2)?)?,
            })
        };
        let of_ipv6 = |line: &str| {
            let fields: Vec<&str> = line.split_whitespace().collect();
            let prefix = u8::from_str_radix(fields.get(1)?, 16).ok()?;
            Some(Route {
                interface: (*fields.last()?).to_owned(),
                destination: IpNet::new(ipv6(fields.first()?)?, prefix).ok()?,
                gateway: ipv6(fields.get(4)?)?,
            })
        };
        let routes = route.lines().filter_map(of_ipv4);
        Self(routes.chain(ipv6_route.lines().filter_map(of_ipv6)).collect())
    }

    /// Returns the narrowest local network in which this machine reaches `address` without a router.
    pub fn network_of(&self, address: IpAddr) -> Option<IpNet> {
        let direct = self.0.iter().filter(|route| route.gateway.is_unspecified());
        direct
            .map(|route| route.destination)
            .filter(|network| network.contains(&address) && is_office_sized(*network))
            .filter(|network| network.prefix_len() < network.max_prefix_len())
            .max_by_key(IpNet::prefix_len)
    }

    /// Returns the interfaces through which this machine reaches `network` without a router. There may be several, such
    /// as cable and Wi-Fi.
    pub fn interfaces_to(&self, network: IpNet) -> impl Iterator<Item = &str> {
        let direct = self.0.iter().filter(|route| route.gateway.is_unspecified());
        direct
            .filter(move |route| route.destination == network)
            .map(|route| route.interface.as_str())
    }

    /// Returns the gateways of the default routes. Link-local IPv6 gateways are omitted, because they cannot be dialled
    /// by their address alone.
    pub fn default_gateways(&self) -> impl Iterator<Item = IpAddr> {
        let default = self.0.iter().filter(|route| route.destination.prefix_len() == 0);
        default
            .map(|route| route.gateway)
            .filter(|gateway| match gateway {
                IpAddr::V4(gateway) => !gateway.is_unspecified(),
                IpAddr::V6(gateway) => !gateway.is_unspecified() && !gateway.is_unicast_link_local(),
            })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROUTE: &str = "Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT
        ppp0 00000000 00000000 0001 0 0 0 00000000 0 0 0
        eth0 00000000 0101A8C0 0003 0 0 9 00000000 0 0 0
        eth0 0000000A 0101A8C0 0003 0 0 0 000000FF 0 0 0
        eth0 0001A8C0 00000000 0001 0 0 0 00FFFFFF 0 0 0";

    const IPV6_ROUTE: &str = "fd000000000000000000000000000000 40 0 00 0 00000100 1 0 00000001 eth0
        fd000000000000000000000000000002 80 0 00 0 00000000 3 0 80200001 eth0
        0 00 0 00 fe800000000000000000000000000001 00000400 2 0 00000003 eth0
        0 00 0 00 0 ffffffff 1 0 00200200 lo";

    #[test]
    fn only_what_is_reached_without_a_router_is_a_network_of_this_machine() {
        let routes = Routes::parse(ROUTE, IPV6_ROUTE);
        let of = |address: &str| {
            routes
                .network_of(address.parse().unwrap())
                .map(|network| network.to_string())
        };
        assert_eq!(of("192.168.1.11").unwrap(), "192.168.1.0/24");
        assert_eq!(of("fd00::2").unwrap(), "fd00::/64");
        for routed in ["10.1.1.1", "203.0.113.9", "2001:db8::1"] {
            assert_eq!(of(routed), None, "{routed}");
        }
        assert!(routes.default_gateways().eq([IpAddr::from([192, 168, 1, 1])]));
    }

    #[test]
    fn temporary_and_link_local_addresses_are_not_offered() {
        let listed = "20010db8000000000000000000000099 02 40 00 01 eth0
            20010db8000000000000000000000011 02 40 00 80 eth0
            fe800000000000000000000000000001 02 40 20 80 eth0
            00000000000000000000000000000001 01 80 10 80 lo";
        assert_eq!(stable_in(listed), ["2001:db8::11".parse::<IpAddr>().unwrap()]);
    }
}
