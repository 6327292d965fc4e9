//! The addresses of the servers in containers.

use std::{ffi::OsString, str::FromStr};

use reqwest::Url;

pub(super) const LINK_PORT: u16 = 7400;
pub(super) const OPS_PORT: u16 = 7500;

/// The cluster key's file in the containers of the main server and of the setup.
pub(super) const KEY_FILE: &str = "/run/secrets/cluster.key";

/// The address at which browsers reach a server.
#[derive(Debug, Clone)]
pub(crate) struct PublicUrl {
    /// The whole address, without a trailing slash.
    pub(super) text: String,
    /// The host, with brackets if it is an IPv6 address.
    pub(super) host: String,
    pub(super) port: u16,
}

impl FromStr for PublicUrl {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let wrong = "it must have the form https://HOST or https://HOST:PORT";
        let url = Url::parse(text).map_err(|_| wrong)?;
        let origin = url.origin().ascii_serialization();
        if url.scheme() != "https" || url.as_str() != format!("{origin}/") {
            return Err(wrong);
        }
        Ok(Self {
            text: origin,
            host: url.host_str().ok_or(wrong)?.to_owned(),
            port: url.port_or_known_default().ok_or(wrong)?,
        })
    }
}

impl PublicUrl {
    /// Returns the host as a certificate names it.
    pub(super) fn certified_name(&self) -> &str {
        self.host.trim_matches(['[', ']'])
    }
}

/// Returns the flags of `init` and `join` for the coordinator that the other servers reach at `host`.
pub(super) fn coordinator_flags(host: &str, console: Option<&PublicUrl>) -> Vec<OsString> {
    let flags = [
        format!("--link-address=0.0.0.0:{LINK_PORT}"),
        format!("--advertise-link-address={host}:{LINK_PORT}"),
        format!("--ops-address=0.0.0.0:{OPS_PORT}"),
        format!("--cluster-key={KEY_FILE}"),
    ];
    let name = console.map(|url| format!("--host={}", url.certified_name()));
    flags.into_iter().chain(name).map(OsString::from).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_public_address_is_https_with_a_host_and_nothing_after_its_port() {
        let parsed = |text: &str| text.parse().ok().map(|url: PublicUrl| (url.text, url.port));
        assert_eq!(
            parsed("https://A.example/"),
            Some(("https://a.example".into(), 443))
        );
        assert_eq!(
            parsed("https://[::1]:8443"),
            Some(("https://[::1]:8443".into(), 8443))
        );
        for wrong in [
            "",
            "a.example",
            "http://a.example",
            "https://a.example/exam",
            "https://me@a.example",
        ] {
            assert_eq!(parsed(wrong), None, "{wrong}");
        }
    }
}
