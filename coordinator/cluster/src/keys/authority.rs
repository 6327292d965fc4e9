//! Loads the cluster's CA, and derives the host names and times that go into certificates.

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

/// Loads the cluster's CA from the state, and decrypts its key.
pub fn of_cluster(centre: &Centre, cluster_key: &ClusterKey) -> Result<CertificateAuthority, String> {
    opened(&cluster(centre)?, cluster_key)
}

/// Returns the state's `Cluster` row, which contains the CA. Fails until this coordinator has finished joining.
pub fn cluster(centre: &Centre) -> Result<Cluster, String> {
    let cluster = centre.read(|state| state.cluster().cloned());
    Ok(cluster.ok_or("this machine has not finished joining the main server; try again")?)
}

/// Decrypts the CA in a `Cluster` row, so that it can issue certificates.
pub fn opened(cluster: &Cluster, cluster_key: &ClusterKey) -> Result<CertificateAuthority, String> {
    let key = cluster_key
        .unwrap(Secret::Ca, &cluster.wrapped_ca_key)
        .map_err(|error| error.to_string())?;
    let key = String::from_utf8(key).map_err(|error| error.to_string())?;
    CertificateAuthority::from_pem(&cluster.ca_certificate, &key).map_err(|error| error.to_string())
}

/// Records in the registry which certificates a machine uses, unless they are already recorded. Returns whether the
/// registry now has them. Recording can fail until an upgrade is finished.
pub async fn note_in_use(centre: &Centre, machine: Newcomer, used: CertificatesInUse) -> bool {
    let command = Command::NoteCertificates { machine, used };
    centre.read(|state| state.certificates(machine)) == Some(used)
        || centre.propose("machine", command).await.is_ok()
}

/// Converts `at` to the `SystemTime` that certificates use. Times before 1970 become 1970.
pub fn system_time(at: Instant) -> SystemTime {
    SystemTime::UNIX_EPOCH + Duration::from_millis(u64::try_from(at.0).unwrap_or(0))
}

/// The host of a `host:port` or of a URL.
pub fn host_of(address: &str) -> Option<String> {
    let rest = address.split_once("://").map_or(address, |(_, rest)| rest);
    let authority = rest.split('/').next()?;
    let host = match authority.strip_prefix('[') {
        Some(v6) => v6.split(']').next()?,
        None => authority.rsplit_once(':').map_or(authority, |(host, _)| host),
    };
    (!host.is_empty()).then(|| host.to_owned())
}

/// Returns whether the address's host is a wildcard (`0.0.0.0` or `::`), which others cannot connect to.
pub fn is_every_address(address: &str) -> bool {
    matches!(host_of(address).as_deref(), Some("0.0.0.0" | "::"))
}

/// Returns a URL that others can connect to, by replacing a wildcard host in `url` with the host of `link_address`.
pub fn reachable_url(url: &str, link_address: &str) -> String {
    match (link_address.rsplit_once(':'), url.rsplit_once(':')) {
        (Some((host, _)), Some((_, port))) if is_every_address(url) => format!("https://{host}:{port}"),
        _ => url.to_owned(),
    }
}

/// Returns the names for an HTTPS certificate: `given`, the hosts of `addresses`, `localhost` and `127.0.0.1`, without
/// wildcard addresses or duplicates.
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
