//! The `[names]` part of the configuration.

use std::net::{IpAddr, SocketAddr};

use ipnet::IpNet;
use serde::{Deserialize, Serialize};

pub(super) const DNS_PORT: u16 = 53;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// Whether this node answers for the names of the site's nodes.
    pub answer: bool,
    /// The UDP and TCP port. The server listens on the address at which peers reach this node.
    pub port: u16,
    /// Whether the hall's queries for names other than the nodes' are forwarded. If not, they are refused.
    pub forward: bool,
    /// The servers to forward to. If empty, this machine's own name servers are used, or else its router.
    pub upstreams: Vec<Upstream>,
    /// The networks of halls behind a router, in addition to the network that this node is on.
    pub networks: Vec<Network>,
}

/// A name server, written `ADDRESS` or `ADDRESS:PORT`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String")]
pub struct Upstream(pub(super) SocketAddr);

/// A network, written `10.20.0.0/16`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Network(pub(super) IpNet);

impl Default for Settings {
    fn default() -> Self {
        Self {
            answer: false,
            port: DNS_PORT,
            forward: true,
            upstreams: Vec::new(),
            networks: Vec::new(),
        }
    }
}

impl TryFrom<String> for Upstream {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let bare = text.parse::<IpAddr>().map(|address| (address, DNS_PORT).into());
        let address = bare.or_else(|_| text.parse());
        address
            .map(Self)
            .map_err(|_| format!("`{text}` is no name server's address; write it as 192.168.1.1"))
    }
}

impl TryFrom<String> for Network {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        match text.parse::<IpNet>() {
            Ok(network) if upkeep::network::is_office_sized(network) => Ok(Self(network.trunc())),
            Ok(_) => Err(format!(
                "`{text}` is wider than an office's network, and would let strangers use this name server; name the halls' own networks"
            )),
            Err(_) => Err(format!("`{text}` is no network; write it as 10.20.0.0/16")),
        }
    }
}

impl From<Network> for String {
    fn from(network: Network) -> Self {
        network.0.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn servers_and_networks_are_read_as_people_write_them_and_the_whole_internet_is_no_hall() {
        let read = |json| serde_json::from_str::<Settings>(json).map_err(|error| error.to_string());
        let good =
            read(r#"{"upstreams": ["10.0.0.1", "[fd00::1]:5353"], "networks": ["10.20.0.1/16"]}"#).unwrap();
        let shown = serde_json::to_value(&good).unwrap();
        assert_eq!(
            shown["upstreams"],
            serde_json::json!(["10.0.0.1:53", "[fd00::1]:5353"])
        );
        assert_eq!(shown["networks"], serde_json::json!(["10.20.0.0/16"]));
        for (json, words) in [
            (r#"{"upstreams": ["router"]}"#, "no name server's address"),
            (r#"{"networks": ["10.20.0.0"]}"#, "no network"),
            (r#"{"networks": ["0.0.0.0/0"]}"#, "wider than an office"),
            (r#"{"networks": ["2000::/3"]}"#, "wider than an office"),
        ] {
            assert!(read(json).unwrap_err().contains(words), "{json}");
        }
    }
}
