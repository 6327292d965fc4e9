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
    /// Says which addresses are proxies, and so have no limit of their own.
    settings: HttpSettings,
}

impl Admission {
    /// Creates the limits of the public listener. `dropped` counts the connections that are closed without a reply.
    pub(crate) fn for_the_public(settings: &HttpSettings, dropped: Counter) -> Self {
        let (all, each) = (
            settings.connections_max.get(),
            settings.connections_per_address_max.get(),
        );
        let overflow = Quota::new(OVERFLOW_MAX, OVERFLOW_MAX / 4);
        Self {
            settings: settings.clone(),
            ..Self::new(Quota::new(all, each), overflow, dropped)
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
            settings: HttpSettings::default(),
        }
    }

    /// Admits a connection from `address`. `None` means that it must be closed without a reply. That happens when
    /// [`OVERFLOW_MAX`] connections above the limit are already open, so further visitors do not get the page that says
    /// when to retry.
    pub(super) fn admit(&self, address: IpAddr) -> Option<(Seat, Ticket<Network>)> {
        let network = Network::from(address);
        let take = if self.settings.is_proxy(address) {
            Quota::try_take_for_many
        } else {
            Quota::try_take
        };
        if let Some(ticket) = take(&self.regular, network, 1) {
            return Some((Seat::Regular, ticket));
        }
        let reserved = || {
            let is_centre = lock(&self.centre_addresses).contains(&address);
            is_centre.then(|| self.reserved.try_take(network, 1)).flatten()
        };
        let ticket = take(&self.overflow, network, 1).or_else(reserved);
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
        self.regular
            .is_tight((!self.settings.is_proxy(address)).then(|| address.into()))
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

    #[test]
    fn only_a_trusted_proxy_may_have_more_connections_than_one_address() {
        let settings = HttpSettings {
            behind_proxy: true,
            trusted_proxies: vec!["192.0.2.1".to_owned()].try_into().unwrap(),
            ..HttpSettings::default()
        };
        let admission = Admission::for_the_public(&settings, Counter::default());
        let regular = |last: u8| {
            let all = Vec::from_iter(std::iter::from_fn(|| {
                admission.admit(IpAddr::from([192, 0, 2, last]))
            }));
            all.iter().filter(|(seat, _)| *seat == Seat::Regular).count()
        };
        assert_eq!((regular(1), regular(2)), (4096, 1024));
    }
}
