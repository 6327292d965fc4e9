//! The address and path prefix of the portal that `pariksha serve` runs behind its node. All servers share these
//! constants.

use std::net::Ipv4Addr;

/// The local portal's loopback address. DHCP cannot change it, and ports that other programs have bound on 127.0.0.1
/// are still free on it.
pub const HOST: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 2);

/// The path prefix under which the node forwards requests to the portal unchanged. Under it, the portal serves only its
/// public routes.
pub const PREFIX: &str = "/marks";

/// Returns whether a portal's `url` points to [`HOST`].
pub fn is_url(url: &str) -> bool {
    url.starts_with(&format!("http://{HOST}:"))
}

/// Strips [`PREFIX`] from `path`, keeping the leading slash of the rest. Returns `None` if `path` is not under the
/// prefix.
pub fn below_prefix(path: &str) -> Option<&str> {
    path.strip_prefix(PREFIX).filter(|rest| rest.starts_with('/'))
}
