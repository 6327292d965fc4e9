//! Ranges of ports for clusters that run side by side, in one process or in several.

use std::{
    net::{Ipv4Addr, TcpListener},
    time::Duration,
};

use local::demo::plan::PORTS;

/// All ranges lie below the ports that the kernel gives out.
const FIRST: u16 = 10_000;
const RANGES: u32 = 220;

/// The plan's ports, nine for a test's own machines, and the lock.
const RANGE_PORTS: u16 = PORTS + 10;

/// A range that no other test takes, also while its cluster is stopped for a restart.
pub struct PortLease {
    /// The first port of the range.
    pub first: u16,
    _lock: TcpListener,
}

/// The range that the data of released versions keeps. No other cluster gets it.
const RELEASED: u16 = 24_000;

/// Waits until no other test has the range for a released version's data.
pub(super) async fn released() -> PortLease {
    loop {
        if let Some(lease) = lease(RELEASED) {
            return lease;
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

fn lease(first: u16) -> Option<PortLease> {
    let lock = TcpListener::bind((Ipv4Addr::LOCALHOST, first + RANGE_PORTS - 1)).ok()?;
    Some(PortLease { first, _lock: lock })
}

/// The ranges that no test has. Another program may still use one of their ports.
pub fn leases() -> impl Iterator<Item = PortLease> {
    (0..RANGES)
        .map(|step| FIRST + ((std::process::id() + step) % RANGES) as u16 * RANGE_PORTS)
        .filter(|first| *first != RELEASED)
        .filter_map(lease)
}
