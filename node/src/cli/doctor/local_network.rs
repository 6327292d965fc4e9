//! Checks for Local Network Access restrictions. Chromium lets a page from a public address call a private address only
//! with permission, so the exam page of a node with a public address cannot fail over to a peer with a private one.

use std::net::{IpAddr, SocketAddr};

use futures::future::join_all;
use protocol::feed::NodeEntry;
use upkeep::{Finding, centre::look_up};

use crate::dns::Settings;

/// Warns if one of `nodes` has a public address and another a private one. Every node of the site reports the same
/// warning, because changing either address fixes it.
pub(super) async fn finding(names: &Settings, nodes: &[&NodeEntry]) -> Option<Finding> {
    let addresses = join_all(nodes.iter().map(|node| addresses_in_the_hall(names, node))).await;
    let all: Vec<(&NodeEntry, IpAddr)> = (nodes.iter().zip(addresses))
        .flat_map(|(node, addresses)| addresses.into_iter().map(|address| (*node, address)))
        .filter(|(_, address)| !address.is_loopback() && !address.is_unspecified())
        .collect();
    let (local, public): (Vec<_>, Vec<_>) = all.into_iter().partition(|(_, address)| is_local(*address));
    public.iter().find_map(|(from, public)| {
        let (to, local) = local.iter().find(|(to, _)| to.id != from.id)?;
        let message = format!(
            "{} has the public address {public}, and {} the private address {local}. If the first fails, Chrome and Edge do not let its \
             page go on at the second. Put {} into the browsers' policy LocalNetworkAccessAllowedForUrls (see certificates.md), or give {0} an \
             address in the hall's network, and there:",
            from.name, to.name, from.candidate_url
        );
        Some(Finding::warning(
            "failover",
            message,
            "sudo pariksha-node move --public-url https://ADDRESS",
        ))
    })
}

/// Returns the addresses to which the node's URL resolves for a browser in the hall.
async fn addresses_in_the_hall(names: &Settings, node: &NodeEntry) -> Vec<IpAddr> {
    let Some(name) = link::web::name_in(&node.candidate_url) else {
        return Vec::from_iter(crate::identity::web_certificate::address_in(&node.candidate_url));
    };
    let mut found = Vec::new();
    if !names.answer {
        found = look_up(&format!("{name}:443")).await;
        // Debian resolves a machine's own name to a loopback address, which the hall would not get.
        found.retain(|address| !address.ip().is_loopback());
    }
    if found.is_empty() {
        found.extend(node.link_address.parse::<SocketAddr>());
    }
    found.iter().map(SocketAddr::ip).collect()
}

/// Returns whether Chromium treats `address` as local. Follows its `ip_address_space_util.cc`, without the ranges that
/// no real network uses.
fn is_local(address: IpAddr) -> bool {
    match address.to_canonical() {
        IpAddr::V4(address) => {
            let is_carrier_grade_nat = matches!(address.octets(), [100, 64..128, ..]);
            address.is_private() || address.is_link_local() || is_carrier_grade_nat
        }
        IpAddr::V6(address) => address.is_unique_local() || address.is_unicast_link_local(),
    }
}

#[cfg(test)]
mod tests {
    use protocol::ids::{DistrictId, NodeId};

    use super::*;

    /// Returns the warning for two nodes, each given as its URL's host and its link address. `names.answer` is set, so
    /// no DNS lookup is made.
    async fn said(hosts: [(&str, &str); 2]) -> Option<String> {
        let nodes: Vec<_> = (1..)
            .zip(hosts)
            .map(|(number, (host, link))| NodeEntry {
                id: NodeId(number),
                name: format!("pune-{number}"),
                district: DistrictId(1),
                link_address: format!("{link}:7411"),
                candidate_url: format!("https://{host}"),
                signing_key: [0; 32],
            })
            .collect();
        let names = Settings {
            answer: true,
            ..Settings::default()
        };
        Some(finding(&names, &[&nodes[0], &nodes[1]]).await?.said)
    }

    #[tokio::test]
    async fn a_public_node_beside_a_private_one_is_named_with_the_policy() {
        for private in ["10.0.0.7", "192.168.1.7", "100.64.0.7", "[fd00::7]"] {
            let said = said([(private, private), ("203.0.113.5", "10.0.0.8")])
                .await
                .unwrap();
            assert!(said.starts_with("pune-2 has the public address 203.0.113.5, and pune-1 the private"));
            assert!(said.contains(
                "Put https://203.0.113.5 into the browsers' policy LocalNetworkAccessAllowedForUrls"
            ));
        }
        let by_name = [
            ("pune-1.exam.example", "203.0.113.5"),
            ("pune-2.exam.example", "10.0.0.8"),
        ];
        assert!(
            said(by_name)
                .await
                .unwrap()
                .contains("Put https://pune-1.exam.example into")
        );
    }

    #[tokio::test]
    async fn nodes_of_one_address_space_are_left_alone() {
        for [one, other] in [
            ["10.0.0.7", "192.168.1.7"],
            ["203.0.113.5", "100.128.0.1"],
            ["127.0.0.1", "10.0.0.7"],
        ] {
            assert_eq!(said([(one, one), (other, other)]).await, None);
        }
    }
}
