//! Admission control for connections. Above the limit, a few more are accepted for one request each, so that they can
//! be told when to retry.

use std::{collections::VecDeque, net::IpAddr, sync::Mutex};

use daemon::metrics::Counter;

use super::quota::{Quota, Ticket};
use crate::{guessing::Network, lock::lock, settings::HttpSettings};

const OVERFLOW_MAX: usize = 512;
const CENTRE_CONNECTIONS_MAX: usize = 16;
/// How many IP addresses of the centre are remembered. Any coordinator may be the leader, over IPv4 or IPv6.
const CENTRE_ADDRESSES_MAX: usize = 8;
const OPERATOR_CONNECTIONS_MAX: usize = 32;

/// The class under which a connection was admitted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Seat {
    Regular,
    /// The connection is over the limit. It gets one request, which is served only if it comes from the centre or is a
    /// health check.
    Overflow,
}

pub(crate) struct Admission {
    regular: Quota<Network>,
    overflow: Quota<Network>,
    /// Connections reserved for addresses that have presented the centre's token, used when even the overflow is full.
    reserved: Quota<Network>,
    centre_addresses: Mutex<VecDeque<IpAddr>>,
    dropped: Counter,
}

impl Admission {
    /// Creates the limits of the public listener. `dropped` counts the connections that are closed without a reply.
    pub(crate) fn for_the_public(settings: &HttpSettings, dropped: Counter) -> Self {
        let (all, each) = (
            settings.connections_max.get(),
            settings.connections_per_address_max.get(),
        );
        if settings.behind_proxy {
            Self::new(
                Quota::new(all, all),
                Quota::new(OVERFLOW_MAX, OVERFLOW_MAX),
                dropped,
            )
        } else {
            Self::new(
                Quota::new(all, each),
                Quota::new(OVERFLOW_MAX, OVERFLOW_MAX / 4),
                dropped,
            )
        }
    }

    pub(crate) fn for_operators() -> Self {
        let regular = Quota::new(OPERATOR_CONNECTIONS_MAX, OPERATOR_CONNECTIONS_MAX);
        Self::new(regular, Quota::new(0, 0), Counter::default())
    }

    fn new(regular: Quota<Network>, overflow: Quota<Network>, dropped: Counter) -> Self {
        Self {
            regular,
            overflow,
            reserved: Quota::new(CENTRE_CONNECTIONS_MAX, CENTRE_CONNECTIONS_MAX),
            centre_addresses: Mutex::default(),
            dropped,
        }
    }

    /// Admits a connection from `address`. `None` means that it must be closed without a reply. That happens when
    /// [`OVERFLOW_MAX`] connections above the limit are already open, so further visitors do not get the page that says
    /// when to retry.
    pub(super) fn admit(&self, address: IpAddr) -> Option<(Seat, Ticket<Network>)> {
        let network = address.into();
        if let Some(ticket) = self.regular.try_take(network, 1) {
            return Some((Seat::Regular, ticket));
        }
        let reserved = || {
            let is_centre = lock(&self.centre_addresses).contains(&address);
            is_centre.then(|| self.reserved.try_take(network, 1)).flatten()
        };
        let ticket = self.overflow.try_take(network, 1).or_else(reserved);
        if ticket.is_none() {
            self.dropped.inc();
        }
        ticket.map(|ticket| (Seat::Overflow, ticket))
    }

    pub(super) fn remember_centre(&self, address: IpAddr) {
        let mut known = lock(&self.centre_addresses);
        known.retain(|one| *one != address);
        known.push_front(address);
        known.truncate(CENTRE_ADDRESSES_MAX);
    }

    pub(super) fn connections(&self) -> usize {
        self.regular.used()
    }

    /// Returns whether connections are scarce for `address`, so that its idle ones should be closed.
    pub(super) fn is_crowded(&self, address: IpAddr) -> bool {
        self.regular.is_tight(address.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_address_leaves_room_for_others_and_a_full_overflow_leaves_room_for_the_centre() {
        let admission = Admission::for_the_public(&HttpSettings::default(), Counter::default());
        let address = |last: u8| IpAddr::from([192, 0, 2, last]);
        let take_all = |last| std::iter::from_fn(|| admission.admit(address(last))).collect::<Vec<_>>();
        admission.remember_centre(address(99));
        let mut held = vec![take_all(1)];
        assert_eq!(admission.admit(address(2)).unwrap().0, Seat::Regular);

        held.extend((2..10).map(take_all));
        assert!(admission.admit(address(10)).is_none());
        assert_eq!(admission.admit(address(99)).unwrap().0, Seat::Overflow);
        drop(held);
        assert_eq!(admission.connections(), 0);
    }
}
