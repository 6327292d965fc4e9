//! The warning signs that the hall page shows about a seat's computer. Each asks somebody to go and look, and none
//! stops an exam.

use std::{collections::HashMap, net::IpAddr};

use protocol::{
    computer::Computer,
    ids::{CandidateId, DeviceTag},
    time::Instant,
};
use serde::Serialize;

use super::guesses::is_local;
use crate::attempts::{AttemptTable, presence::Presence, state::AttemptState};

/// The most candidates at one IP address who are taken to share a computer. A larger group is assumed to be behind a
/// router.
const AT_ONE_COMPUTER_MAX: usize = 3;

/// The warning signs of one seat. It is empty while all is well.
#[derive(Debug, Clone, Default, Hash, Serialize)]
pub(super) struct Signs {
    /// The devices that were refused for not being locked down, and are waiting for the invigilator's waiver.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    waiting: Vec<DeviceTag>,
    /// Set if the candidate's computer is not locked down although the exam requires that.
    #[serde(skip_serializing_if = "Option::is_none")]
    unlocked: Option<Unlocked>,
    #[serde(skip_serializing_if = "Option::is_none")]
    shared: Option<Shared>,
    /// How often the candidate's page went out of view, and the last time.
    #[serde(skip_serializing_if = "Option::is_none")]
    left: Option<(usize, Instant)>,
    /// When the candidate began to use their current computer, and that computer.
    #[serde(skip)]
    computer: Option<(Instant, Computer)>,
    /// When the last incident about the candidate was written.
    #[serde(skip)]
    pub(super) incident: Option<Instant>,
}

#[derive(Debug, Clone, Hash, Serialize)]
struct Unlocked {
    device: DeviceTag,
    allowed: bool,
}

/// A warning that another candidate is sitting an exam with the same computer or exam stick (a bootable USB drive).
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize)]
struct Shared {
    what: Sharing,
    with: CandidateId,
    /// Whether an incident was written since the sharing began. If so, the sign no longer asks for attention.
    noted: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
enum Sharing {
    Computer,
    /// The same stick is in use at another address, so it was cloned after its first boot.
    Stick,
}

/// A candidate with an open attempt, when they began to use their computer, and that computer.
type Sitter = (CandidateId, Instant, Computer);

impl Signs {
    /// Sets the warning signs that follow from this attempt alone. [`compare`] adds those about shared computers and
    /// sticks.
    pub(super) fn read(&mut self, state: &AttemptState, presence: &Presence, now: Instant) {
        let (known, holder) = (&state.computers, state.merged.epoch().map(|epoch| epoch.device));
        self.waiting = known
            .refused()
            .filter(|device| Some(*device) != holder && !known.is_waived(*device))
            .filter(|device| presence.refused(now).any(|other| other == *device))
            .collect();
        self.computer = state.computer().map(|(since, one)| (since, one.clone()));
        let unlocked = state.computer().filter(|(_, one)| !one.lock.is_locked());
        self.unlocked = unlocked.map(|(_, one)| Unlocked {
            device: one.device,
            allowed: known.is_waived(one.device),
        });
        self.left = known.left().max().map(|last| (known.left().count(), last));
    }

    /// Clears the warnings about lockdown, for an exam that does not require it.
    pub(super) fn ignore_lock(&mut self) {
        (self.waiting, self.unlocked) = (Vec::new(), None);
    }

    fn sitter(&self, candidate: CandidateId) -> Option<Sitter> {
        let (since, computer) = self.computer.clone()?;
        Some((candidate, since, computer))
    }
}

/// Marks the `seats` of one hall that share a computer, or that share an exam stick (a bootable USB drive) with any
/// candidate known to this node.
///
/// Without sticks, computers are distinguished by their IP address, and an address with many candidates is assumed to
/// be a router. So sharing is missed behind a router, and at a computer with more than three candidates or more than
/// half of the hall's active candidates. While a hall with two routers is starting, it can report a shared computer
/// wrongly.
pub(super) fn compare(table: &AttemptTable, mut seats: Vec<(CandidateId, &mut Signs)>) {
    let mut by_address = HashMap::<IpAddr, Vec<Sitter>>::new();
    for one in seats.iter().filter_map(|(id, signs)| signs.sitter(*id)) {
        by_address.entry(one.2.address).or_default().push(one);
    }
    let in_hall: usize = by_address.values().map(Vec::len).sum();
    by_address.retain(|_, all| all.len() <= AT_ONE_COMPUTER_MAX && all.len() * 2 <= in_hall);
    for all in by_address.values_mut() {
        all.retain(|(_, _, computer)| !may_be_on_mobile_data(computer));
    }
    for (id, signs) in &mut seats {
        let Some((_, since, own)) = signs.sitter(*id) else {
            continue;
        };
        let other = if let Some(stick) = own.lock.stick() {
            at_stick(table, stick, *id)
        } else if may_be_on_mobile_data(&own) {
            None
        } else {
            let mut same = by_address.get(&own.address).into_iter().flatten();
            same.find(|(other, ..)| *other != *id).cloned()
        };
        signs.shared = other.map(|(with, their_since, theirs)| Shared {
            what: if theirs.address == own.address {
                Sharing::Computer
            } else {
                Sharing::Stick
            },
            with,
            noted: signs.incident >= Some(since.max(their_since)),
        });
    }
}

/// Whether the address may be a carrier's, which strangers share. IPv6 gives each phone its own address.
fn may_be_on_mobile_data(computer: &Computer) -> bool {
    computer.address.is_ipv4() && !is_local(computer.address) && !computer.lock.is_locked()
}

/// Returns the first other candidate who is currently using `stick`.
fn at_stick(table: &AttemptTable, stick: &str, own: CandidateId) -> Option<Sitter> {
    let mut others = table
        .used_stick(stick)
        .into_iter()
        .filter(|key| key.candidate != own);
    others.find_map(|key| {
        table.get(key)?.read(|state| {
            let (since, computer) = state.computer()?;
            (computer.lock.stick() == Some(stick)).then(|| (key.candidate, since, computer.clone()))
        })
    })
}

#[cfg(test)]
mod tests {
    use protocol::{computer::Lock, ids::NodeId};

    use super::*;

    /// Seats candidates 0, 1, … in Safe Exam Browser at the addresses `hosts`, and returns those who get the sharing
    /// sign.
    fn sharing(hosts: &[u8]) -> Vec<usize> {
        sharing_in(10, &Lock::Seb, hosts)
    }

    fn sharing_in(network: u8, lock: &Lock, hosts: &[u8]) -> Vec<usize> {
        sharing_of(
            network,
            &hosts.iter().map(|host| (*host, lock.clone())).collect::<Vec<_>>(),
        )
    }

    fn sharing_of(network: u8, hosts: &[(u8, Lock)]) -> Vec<usize> {
        let at = |(host, lock): &(u8, Lock)| Signs {
            computer: Some((
                Instant(0),
                Computer::new(DeviceTag(1), [network, 0, 0, *host].into(), lock.clone()),
            )),
            ..Signs::default()
        };
        let mut all: Vec<Signs> = hosts.iter().map(at).collect();
        compare(
            &AttemptTable::new(NodeId(1)),
            (0..).map(CandidateId).zip(&mut all).collect(),
        );
        (0..all.len())
            .filter(|place| all[*place].shared.is_some())
            .collect()
    }

    #[test]
    fn phones_behind_one_carriers_address_share_no_computer() {
        let hosts = [1, 2, 3, 2, 4];
        assert!(sharing_in(49, &Lock::None, &hosts).is_empty());
        assert_eq!(sharing_in(49, &Lock::Seb, &hosts), [1, 3]);
        assert_eq!(sharing_in(10, &Lock::None, &hosts), [1, 3]);
        let behind_a_router = [vec![(1, Lock::None); 30], vec![(1, Lock::Seb); 2]].concat();
        assert!(sharing_of(49, &behind_a_router).is_empty());
        let one_is_locked = [(1, Lock::Seb), (1, Lock::None), (2, Lock::None), (3, Lock::None)];
        assert!(sharing_of(49, &one_is_locked).is_empty());
    }

    #[test]
    fn two_candidates_at_one_address_share_a_computer_unless_a_router_hides_the_hall() {
        assert_eq!(sharing(&[1, 2, 3, 2, 4]), [1, 3]);
        for hosts in [&[1, 2, 3][..], &[1, 1], &[1; 30], &[1, 1, 1, 1, 2, 2, 2, 2]] {
            assert!(sharing(hosts).is_empty(), "{hosts:?}");
        }
    }
}
