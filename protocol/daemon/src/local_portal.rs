//! What the servers agree on about the portal that `pariksha serve` runs behind its node.

use std::net::Ipv4Addr;

/// The loopback address of that portal. DHCP cannot change it, and the ports that other programs take on 127.0.0.1 are free there.
pub const HOST: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 2);

/// The path below which the node forwards requests unchanged. The portal serves only its visitors' routes there.
pub const PREFIX: &str = "/marks";

/// Whether a portal that was invited by this URL is such a portal.
pub fn is_url(url: &str) -> bool {
    url.starts_with(&format!("http://{HOST}:"))
}

/// The rest of a path below [`PREFIX`], with its leading slash.
pub fn below_prefix(path: &str) -> Option<&str> {
    path.strip_prefix(PREFIX).filter(|rest| rest.starts_with('/'))
}
