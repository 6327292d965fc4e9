//! Decides on which of this PC's addresses the servers listen. After a change of address every browser counts as a new
//! device, so the more candidates depend on the address, the fewer changes are allowed. This module does no I/O.

use std::net::IpAddr;

use serde::{Deserialize, Serialize};

use super::interfaces::{Interface, Interfaces};

/// How much candidates currently depend on the address.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Demand {
    /// Nobody is expected. The servers may move to any network card.
    #[default]
    Idle,
    /// Somebody may begin now or within the hour. The servers leave their network card only to return to the
    /// candidates' network.
    Expected,
    /// An attempt is open. The servers only follow a new DHCP lease on the same network card.
    Sitting,
}

pub(super) struct AddressChoice<'a> {
    /// The preferred address: the one used at the first start, or the last one given with `--address`.
    pub(super) chosen: IpAddr,
    pub(super) in_use: IpAddr,
    /// The network card that last had the address in use. It is unknown for a data folder from version 0.6.0.
    pub(super) card: Option<&'a str>,
    pub(super) demand: Demand,
}

impl AddressChoice<'_> {
    /// Picks the best of this PC's addresses `own`. Returns `None` if none is acceptable, and the servers must wait.
    pub(super) fn among(&self, own: &Interfaces) -> Option<IpAddr> {
        let is_in_lab = |one: &&Interface| one.network.contains(&self.chosen);
        let is_beside = |one: &&Interface| one.network.contains(&self.in_use);
        let leases = own.eligible().filter(|one| match self.card {
            Some(card) => one.card.as_deref() == Some(card),
            None => is_beside(one),
        });
        let same_card = own.get(self.in_use).or(leases.min_by_key(|one| !is_beside(one)));
        let in_lab = own.eligible().find(is_in_lab);
        let back_in_lab = own.get(self.chosen).or(in_lab.filter(|one| !is_beside(one)));
        let best = match self.demand {
            Demand::Sitting => same_card,
            Demand::Expected => back_in_lab.or(same_card),
            Demand::Idle => back_in_lab.or(same_card).or(in_lab).or(own.likeliest()),
        };
        best.map(|one| one.address)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::serve::interfaces::tests::interface;

    const LAB: &str = "cable 192.168.1.20/24";
    const LEASE: &str = "cable 192.168.1.31/24";
    const WIFI: &str = "wifi 10.0.0.7/8 10.0.0.1";
    const DOCKER: &str = "docker0 172.17.0.1/16";

    /// Returns the chosen address for each [`Demand`]: idle, expected and sitting.
    fn choices(in_use: &str, own: &[&'static str]) -> [&'static str; 3] {
        let (in_use, all) = (
            interface(in_use),
            Interfaces(own.iter().copied().map(interface).collect()),
        );
        [Demand::Idle, Demand::Expected, Demand::Sitting].map(|demand| {
            let choice = AddressChoice {
                chosen: interface(LAB).address,
                in_use: in_use.address,
                card: in_use.card.as_deref().filter(|card| *card != "unknown"),
                demand,
            };
            let found = own
                .iter()
                .find(|one| Some(interface(one).address) == choice.among(&all));
            found.copied().unwrap_or("wait")
        })
    }

    #[test]
    fn another_card_is_taken_only_while_nobody_can_be_sitting() {
        for other in [WIFI, "wifi 192.168.1.21/24 192.168.1.1", "usb 172.16.0.9/24"] {
            assert_eq!(choices(LAB, &[DOCKER, other]), [other, "wait", "wait"]);
        }
        for own in [&[][..], &[DOCKER], &["usb 172.16.0.9/24", "wifi 10.0.0.7/8"]] {
            assert_eq!(choices(LAB, own), ["wait"; 3]);
        }
    }

    #[test]
    fn a_new_lease_on_the_same_card_is_followed_and_then_kept() {
        for lease in [LEASE, "cable 172.16.0.9/24"] {
            assert_eq!(choices(LAB, &[WIFI, lease]), [lease; 3]);
            assert_eq!(choices(lease, &[WIFI, lease]), [lease; 3]);
        }
        assert_eq!(choices(LEASE, &["cable 192.168.1.5/24", LEASE]), [LEASE; 3]);
        assert_eq!(choices("unknown 192.168.1.20/24", &[WIFI, LEASE]), [LEASE; 3]);
    }

    #[test]
    fn it_returns_to_the_candidates_network_unless_somebody_sits_elsewhere() {
        for lab in [LAB, LEASE] {
            assert_eq!(choices(WIFI, &[WIFI, lab]), [lab, lab, WIFI]);
        }
    }
}
