//! Decides whether the public may be given a link to a node. It judges only the text, and never resolves a name.
//!
//! The portals' revision depends on this rule, so changing it takes a feature level.

use std::net::IpAddr;

use super::{Endpoint, Host};

/// The last labels of names that are reserved for one network or for examples, or that offices use in that way.
const LOCAL_ENDINGS: &str = "alt arpa corp domain example home internal intranet invalid lan local localdomain localnet onion private test";

/// Returns `url` as `https://host` or `https://host:port`, if that can be reached from the internet. A node states its
/// own URL, so the result is built from the parsed host and port, and has nothing else of the text.
pub(crate) fn public_url(url: &str) -> Option<String> {
    url.get(..8)
        .filter(|start| start.eq_ignore_ascii_case("https://"))?;
    let Endpoint { host, port } = Endpoint::web(url).ok()?;
    let host = match &host {
        Host::Name(name) if is_public_name(name) => name.clone(),
        Host::Address(address) if !host.is_private() && is_routed(*address) => match address {
            IpAddr::V4(address) => address.to_string(),
            IpAddr::V6(address) => format!("[{address}]"),
        },
        Host::Any | Host::Loopback | Host::Name(_) | Host::Address(_) => return None,
    };
    match port?.1 {
        0 => None,
        443 => Some(format!("https://{host}")),
        port => Some(format!("https://{host}:{port}")),
    }
}

fn is_public_name(name: &str) -> bool {
    name.rsplit_once('.')
        .is_some_and(|(_, ending)| !LOCAL_ENDINGS.split(' ').any(|local| local == ending))
}

/// Whether `address` is outside the ranges for loopback, multicast, documentation and other special purposes.
fn is_routed(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(address) => {
            let is_special = matches!(
                address.octets(),
                [0 | 127 | 224.., ..] | [192, 0, 0, _] | [198, 18 | 19, ..]
            );
            !is_special && !address.is_documentation()
        }
        IpAddr::V6(address) => match address.segments() {
            [0x2001, 0xdb8, ..] => false,
            [first, ..] => (0x2000..0x3fff).contains(&first),
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_public_url_is_reduced_to_its_host_and_port() {
        for (stated, linked) in [
            ("HTTPS://Pune.Example.org.:443/", "https://pune.example.org"),
            ("https://local.example.org:8443", "https://local.example.org:8443"),
            ("https://100.128.0.1", "https://100.128.0.1"),
            ("https://[2400:0::1]:8443", "https://[2400::1]:8443"),
        ] {
            assert_eq!(public_url(stated).as_deref(), Some(linked));
        }
    }

    #[test]
    fn no_host_of_one_network_is_public() {
        let hosts = "10.0.0.1 172.16.0.1 192.168.1.11 100.64.0.1 169.254.0.7 127.0.0.1 127.0.0.2 0.0.0.0 0.1.2.3 224.0.0.1 \
                     255.255.255.255 198.18.0.1 203.0.113.7 0x7f.1 2130706433 010.0.0.1 [::1] [::] [fd00::1] [fe80::1] \
                     [fec0::1] [ff02::1] [::ffff:10.0.0.1] [64:ff9b::a00:1] [2001:db8::1] localhost a.localhost pune-1 \
                     pune-1. exam.local EXAM.LOCAL. exam.lan exam.internal exam.home.arpa exam.test";
        for host in hosts.split(' ') {
            assert_eq!(public_url(&format!("https://{host}:8443")), None, "{host}");
        }
    }

    #[test]
    fn nothing_but_a_plain_https_url_is_public() {
        for url in [
            "",
            "http://example.org",
            "javascript://example.org",
            "https://board.example.org@example.net",
            "https://example.org/path",
            "https://example.org?query",
            "https://example.org#fragment",
            "https://example.org\\.example.net",
            "https://example.org:0",
            "https://exämple.org",
            "https:/ä",
        ] {
            assert_eq!(public_url(url), None, "{url}");
        }
    }
}
