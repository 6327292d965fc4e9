//! Dialling by `host:port`. A name may resolve to several machines, some of which are down, so its addresses are tried
//! in turn.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use rand::seq::SliceRandom;
use tokio::task::JoinSet;
use tokio::time::sleep;

use crate::connection::Connection;
use crate::endpoint::Endpoint;
use crate::socket::{can_dial, source_address};
use crate::verifier::Expect;

/// The maximum number of addresses tried for one name.
const ADDRESSES_MAX: usize = 8;

/// The delay before the next address is tried in parallel with the previous ones.
const NEXT_AFTER: Duration = Duration::from_millis(250);

/// Resolves `host:port` and shuffles the addresses, to spread the load. Addresses to which this machine has no route
/// come last, since a network may carry only IPv4 or only IPv6.
pub async fn addresses(name: &str) -> io::Result<Vec<SocketAddr>> {
    let mut found: Vec<SocketAddr> = tokio::net::lookup_host(name).await?.collect();
    found.sort_unstable();
    found.dedup();
    found.shuffle(&mut rand::rng());
    found.sort_by_cached_key(|address| source_address(*address).is_err());
    found.truncate(ADDRESSES_MAX);
    if found.is_empty() {
        return Err(io::Error::other(format!("`{name}` has no address")));
    }
    Ok(found)
}

/// Returns the address at which peers can dial this machine, which is normally `advertised`. A wildcard address cannot
/// be dialled, so it is replaced by the address of the interface that routes to one of `others`. Returns `None` if
/// there is no such route.
pub async fn dialable(advertised: &str, others: &[String]) -> Option<String> {
    let port = match advertised.parse::<SocketAddr>() {
        Ok(every) if every.ip().is_unspecified() => every.port(),
        Ok(_) | Err(_) => return Some(advertised.to_owned()),
    };
    for other in others {
        if let Some(own) = own_address_towards(other).await {
            return Some(SocketAddr::new(own, port).to_string());
        }
    }
    None
}

/// Returns the address of the local interface that routes to `name` (`host:port`). It prefers IPv4, so that the result
/// is the same at each start and peers of earlier versions can dial it.
async fn own_address_towards(name: &str) -> Option<IpAddr> {
    let found = addresses(name).await.ok()?;
    let own = found
        .into_iter()
        .filter_map(|address| source_address(address).ok());
    own.min_by_key(IpAddr::is_ipv6)
}

impl Endpoint {
    /// Dials the addresses of `name` (`host:port`) and returns the first connection that succeeds. The error is a
    /// sentence for the log.
    pub async fn connect_to(&self, name: &str, expected: Expect) -> Result<Connection, String> {
        let mut found = addresses(name).await.map_err(|error| error.to_string())?;
        let own = self.local_addr().map_err(|error| error.to_string())?;
        found.retain(|address| can_dial(own, *address));
        if found.is_empty() {
            return Err(format!(
                "`{name}` has no address that can be dialled from {own} (link.address)"
            ));
        }
        self.connect_any(found, expected).await
    }

    pub(crate) async fn connect_any(
        &self,
        addresses: Vec<SocketAddr>,
        expected: Expect,
    ) -> Result<Connection, String> {
        let mut tries = JoinSet::new();
        for (turn, address) in (0..).zip(addresses) {
            let endpoint = self.clone();
            tries.spawn(async move {
                sleep(NEXT_AFTER * turn).await;
                endpoint.connect(address, expected).await
            });
        }
        let mut failures = Vec::new();
        while let Some(tried) = tries.join_next().await {
            match tried {
                Ok(Ok(connection)) => return Ok(connection),
                Ok(Err(error)) => failures.push(error.to_string()),
                Err(error) => failures.push(error.to_string()),
            }
        }
        Err(failures.join("; "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn every_address_is_told_as_the_one_by_which_another_is_reached() {
        let others = ["127.0.0.1:9".to_owned()];
        let advertised = |advertised| dialable(advertised, &others);
        assert_eq!(advertised("0.0.0.0:7411").await.unwrap(), "127.0.0.1:7411");
        assert_eq!(advertised("10.2.0.5:7411").await.unwrap(), "10.2.0.5:7411");
        assert_eq!(
            advertised("mumbai-1.example:7411").await.unwrap(),
            "mumbai-1.example:7411"
        );
        assert_eq!(dialable("0.0.0.0:7411", &[]).await, None);
    }
}
