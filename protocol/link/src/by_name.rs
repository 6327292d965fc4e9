//! Dialling by `host:port`. A name may stand for several machines, some of which are down: each of its addresses is tried.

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

/// Addresses of one name that are tried.
const ADDRESSES_MAX: usize = 8;

/// How long an address has before the next one is tried beside it.
const NEXT_AFTER: Duration = Duration::from_millis(250);

/// The addresses behind `host:port`, in any order, so that not everybody goes to the first. Those to which this machine has no route come
/// last: a line may carry only one of IPv4 and IPv6.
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

/// How others can dial a machine that is told to be at `advertised`. "Every address" leads nowhere: then it is that of the interface by which one of
/// `others` is reached. `None` where none is.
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

/// The address of the interface by which `host:port` is reached. IPv4 where there is a choice: the result is the same at each start, and
/// peers of earlier versions can dial it.
async fn own_address_towards(name: &str) -> Option<IpAddr> {
    let found = addresses(name).await.ok()?;
    let own = found
        .into_iter()
        .filter_map(|address| source_address(address).ok());
    own.min_by_key(IpAddr::is_ipv6)
}

impl Endpoint {
    /// Dials whoever answers first under a name. The error is a sentence for the log.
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
