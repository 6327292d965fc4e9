//! The setting `http.trusted_proxies`, and the client's address behind such a proxy. The coordinator, the node and the
//! portal take every address that they limit or record from here. No other code may read `X-Forwarded-For`.

use std::{
    net::{IpAddr, SocketAddr},
    sync::Arc,
};

use hyper::HeaderMap;
use ipnet::IpNet;
use serde::{Deserialize, Serialize};

/// The most entries of `X-Forwarded-For` that are read, and so the longest chain of proxies.
const HOPS_MAX: usize = 8;

/// The addresses and networks of the reverse proxies whose `X-Forwarded-For` is believed. The default is none.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Written", into = "Vec<String>")]
pub struct TrustedProxies(Arc<[IpNet]>);

/// The setting as it is written. A text is taken too, so that `config set` reports a wrong entry, and not a wrong type.
#[derive(Deserialize)]
#[serde(untagged, expecting = "a list of IP addresses and networks")]
enum Written {
    List(Vec<String>),
    Text(String),
}

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum BadProxy {
    #[error("`{0}` is no IP address or network; name each proxy like 192.0.2.7 or 10.1.2.0/24")]
    Unreadable(String),
    #[error("`{0}` would let every client choose its own address; name only the proxies")]
    Everybody(String),
    #[error("`{0}` is an address inside the network {1}; write the address alone, or that network")]
    Ambiguous(String, IpNet),
}

impl TrustedProxies {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn contains(&self, address: IpAddr) -> bool {
        self.0
            .iter()
            .any(|network| network.contains(&address.to_canonical()))
    }

    /// Returns the address of the client whose request came over a connection from `peer`. That is `peer` itself,
    /// unless it is a trusted proxy.
    pub fn client(&self, peer: IpAddr, headers: &HeaderMap) -> IpAddr {
        if self.contains(peer) {
            self.client_behind(peer, headers)
        } else {
            peer.to_canonical()
        }
    }

    /// Like [`Self::client`], for a `proxy` that the caller trusts whether it is listed or not.
    ///
    /// Each proxy appends the address that it saw, so the entries are read from the right, up to the first that is no
    /// trusted proxy. The client wrote whatever stands further left. If an entry is missing or unreadable, the request
    /// counts as the last proxy's own.
    pub fn client_behind(&self, proxy: IpAddr, headers: &HeaderMap) -> IpAddr {
        let lines = headers.get_all("x-forwarded-for").into_iter().rev();
        let entries = lines.flat_map(|line| line.as_bytes().rsplit(|byte| *byte == b','));
        let mut client = proxy;
        for hop in entries.take(HOPS_MAX).map_while(parse_hop) {
            client = hop;
            if !self.contains(hop) {
                break;
            }
        }
        client.to_canonical()
    }
}

/// Parses one entry of `X-Forwarded-For`. Some load balancers add the client's port.
fn parse_hop(entry: &[u8]) -> Option<IpAddr> {
    let text = str::from_utf8(entry).ok()?.trim();
    let with_port = || text.parse::<SocketAddr>().ok().map(|address| address.ip());
    text.parse().ok().or_else(with_port)
}

impl TryFrom<Written> for TrustedProxies {
    type Error = BadProxy;

    fn try_from(written: Written) -> Result<Self, BadProxy> {
        match written {
            Written::List(entries) => entries.try_into(),
            Written::Text(text) => {
                Vec::from_iter(text.split(',').map(|entry| entry.trim().to_owned())).try_into()
            }
        }
    }
}

impl TryFrom<Vec<String>> for TrustedProxies {
    type Error = BadProxy;

    fn try_from(entries: Vec<String>) -> Result<Self, BadProxy> {
        let parse = |entry: String| {
            let single = entry
                .parse()
                .map(|address: IpAddr| IpNet::from(address.to_canonical()));
            match single.or_else(|_| entry.parse::<IpNet>()) {
                Ok(network) if network.prefix_len() == 0 => Err(BadProxy::Everybody(entry)),
                Ok(network) if network != network.trunc() => Err(BadProxy::Ambiguous(entry, network.trunc())),
                Ok(network) => Ok(network),
                Err(_) => Err(BadProxy::Unreadable(entry)),
            }
        };
        entries.into_iter().map(parse).collect::<Result<_, _>>().map(Self)
    }
}

impl From<TrustedProxies> for Vec<String> {
    fn from(proxies: TrustedProxies) -> Self {
        proxies.0.iter().map(ToString::to_string).collect()
    }
}

#[cfg(test)]
mod tests {
    use hyper::header::HeaderValue;

    use super::*;

    fn proxies(entries: &[&str]) -> Result<TrustedProxies, BadProxy> {
        Vec::from_iter(entries.iter().map(|entry| (*entry).to_owned())).try_into()
    }

    #[test]
    fn the_client_is_the_last_address_that_no_trusted_proxy_has() {
        let trusted = proxies(&["10.0.0.1", "10.1.0.0/24", "fd00::/64"]).unwrap();
        let cases: [(&str, &[&[u8]], &str); 11] = [
            ("192.0.2.9", &[b"192.0.2.1"], "192.0.2.9"),
            ("127.0.0.1", &[b"192.0.2.1"], "127.0.0.1"),
            ("10.0.0.1", &[], "10.0.0.1"),
            ("::ffff:10.0.0.1", &[b"::ffff:192.0.2.1"], "192.0.2.1"),
            ("fd00::5", &[b"[2001:db8::1]:4711"], "2001:db8::1"),
            ("10.0.0.1", &[b"127.0.0.1, 192.0.2.1:80"], "192.0.2.1"),
            ("10.0.0.1", &[b"192.0.2.66", b"192.0.2.1"], "192.0.2.1"),
            ("10.0.0.1", &[b"192.0.2.66, 192.0.2.1", b"10.1.0.7"], "192.0.2.1"),
            ("10.0.0.1", &[b"\xff, 192.0.2.1"], "192.0.2.1"),
            ("10.0.0.1", &[b"192.0.2.66, unknown"], "10.0.0.1"),
            ("10.0.0.1", &[b"192.0.2.66,, 10.1.0.7"], "10.1.0.7"),
        ];
        for (peer, lines, client) in cases {
            let mut headers = HeaderMap::new();
            for line in lines {
                headers.append("x-forwarded-for", HeaderValue::from_bytes(line).unwrap());
            }
            let found = trusted.client(peer.parse().unwrap(), &headers);
            assert_eq!(found.to_string(), client, "{peer} {headers:?}");
        }
    }

    #[test]
    fn a_name_a_likely_typo_and_the_whole_internet_are_refused() {
        assert!(matches!(proxies(&["192.0.2.7/8"]), Err(BadProxy::Ambiguous(..))));
        assert_eq!(proxies(&["nginx"]), Err(BadProxy::Unreadable("nginx".into())));
        assert_eq!(proxies(&["::1", "::/0"]), Err(BadProxy::Everybody("::/0".into())));
    }
}
