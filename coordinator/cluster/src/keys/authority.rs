//! The cluster's CA, whom certificates are for, and instants as certificates want them.

use std::time::{Duration, SystemTime};

use link::CertificateAuthority;
use protocol::{
    time::Instant,
    wire::{join::Newcomer, renewal::CertificatesInUse},
};
use state::{Cluster, Command};

use crate::{
    keys::cluster_key::{ClusterKey, Secret},
    raft::Centre,
};

/// The cluster's CA, as the state has it.
pub fn of_cluster(centre: &Centre, cluster_key: &ClusterKey) -> Result<CertificateAuthority, String> {
    opened(&cluster(centre)?, cluster_key)
}

/// The row in which it stands.
pub fn cluster(centre: &Centre) -> Result<Cluster, String> {
    let cluster = centre.read(|state| state.cluster().cloned());
    Ok(cluster.ok_or("this machine has not finished joining the main server; try again")?)
}

/// The CA of that row, ready to issue.
pub fn opened(cluster: &Cluster, cluster_key: &ClusterKey) -> Result<CertificateAuthority, String> {
    let key = cluster_key
        .unwrap(Secret::Ca, &cluster.wrapped_ca_key)
        .map_err(|error| error.to_string())?;
    let key = String::from_utf8(key).map_err(|error| error.to_string())?;
    CertificateAuthority::from_pem(&cluster.ca_certificate, &key).map_err(|error| error.to_string())
}

/// Tells the registry which certificates a machine has, where that is news. Whether it stands there now: before the end of an upgrade
/// it cannot.
pub async fn note_in_use(centre: &Centre, machine: Newcomer, used: CertificatesInUse) -> bool {
    let command = Command::NoteCertificates { machine, used };
    centre.read(|state| state.certificates(machine)) == Some(used)
        || centre.propose("machine", command).await.is_ok()
}

/// The same instant as the PKI counts it; before 1970 becomes 1970.
pub fn system_time(at: Instant) -> SystemTime {
    SystemTime::UNIX_EPOCH + Duration::from_millis(u64::try_from(at.0).unwrap_or(0))
}

/// The host of a `host:port` or of a URL.
pub(crate) fn host_of(address: &str) -> Option<String> {
    let rest = address.split_once("://").map_or(address, |(_, rest)| rest);
    let authority = rest.split('/').next()?;
    let host = match authority.strip_prefix('[') {
        Some(v6) => v6.split(']').next()?,
        None => authority.rsplit_once(':').map_or(authority, |(host, _)| host),
    };
    (!host.is_empty()).then(|| host.to_owned())
}

/// Whether an address stands for "every address": it leads nowhere.
pub fn is_every_address(address: &str) -> bool {
    matches!(host_of(address).as_deref(), Some("0.0.0.0" | "::"))
}

/// A URL that others can use: where it names every address, the link's host stands in.
pub fn reachable_url(url: &str, link_address: &str) -> String {
    match (link_address.rsplit_once(':'), url.rsplit_once(':')) {
        (Some((host, _)), Some((_, port))) if is_every_address(url) => format!("https://{host}:{port}"),
        _ => url.to_owned(),
    }
}

/// The names for an HTTPS certificate: those that were given, the hosts of the addresses, and this machine's own.
/// Addresses that stand for "all" are left out.
pub fn https_names(given: &[String], addresses: &[&str]) -> Vec<String> {
    let own = ["localhost", "127.0.0.1"].map(str::to_owned);
    let hosts = addresses.iter().filter_map(|address| host_of(address));
    let mut names: Vec<String> = Vec::new();
    for name in given.iter().cloned().chain(hosts).chain(own) {
        if name != "0.0.0.0" && name != "::" && !names.contains(&name) {
            names.push(name);
        }
    }
    names
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_url_names_every_address() {
        assert_eq!(
            reachable_url("https://0.0.0.0:7500", "10.1.2.3:7400"),
            "https://10.1.2.3:7500"
        );
        assert_eq!(
            reachable_url("https://[::]:7500", "[fd00::1]:7400"),
            "https://[fd00::1]:7500"
        );
        assert_eq!(
            reachable_url("https://ops.example", "10.1.2.3:7400"),
            "https://ops.example"
        );
    }

    #[test]
    fn hosts_are_found_in_addresses_and_urls() {
        assert_eq!(host_of("10.1.2.3:7400").as_deref(), Some("10.1.2.3"));
        assert_eq!(
            host_of("https://centre.example:7500/api").as_deref(),
            Some("centre.example")
        );
        assert_eq!(host_of("[::1]:7400").as_deref(), Some("::1"));
        let names = https_names(&["ops.example".into()], &["0.0.0.0:1", "127.0.0.1:2"]);
        assert_eq!(names, ["ops.example", "127.0.0.1", "localhost"]);
    }
}
