//! Removal of nodes, and changes of their addresses. A removed node may have been stolen, so its certificate is no
//! longer accepted, and the key under which its site seals candidates' tokens is replaced. Its row is kept, because its
//! logs remain.

use protocol::{
    feed::FormerTokenKey,
    hash::Hash,
    ids::{DistrictId, NodeId},
    time::Instant,
    wire::join::Newcomer,
};
use serde::{Deserialize, Serialize};

use super::{
    Cluster, DistrictRow, HostsRow, NodeContact, NodeRow, PrivateAddresses, Registry,
    hosts::{ClaimedAddresses, SharedMachines},
};
use crate::{
    model::{
        bounds::{ADDRESS_BYTES_MAX, text},
        command::Command,
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    storage::row::Number,
};

/// The time of removal that marks a node which only a lost history knew. Nobody has removed such a node.
const LOST_AT: Instant = Instant(i64::MIN);

/// After a node's removal, candidates' old tokens stay valid until the end of every sitting that is running or opens
/// within this time.
const SOON_MS: i64 = 3_600_000;

/// How long a former token key is kept after its tokens expire. For that long, nodes accept answers that were left on a
/// candidate's device.
const KEPT_MS: i64 = 8 * 24 * 3_600_000;

/// The maximum number of former token keys that are kept. Beyond it, the oldest is dropped.
const FORMER_KEYS_MAX: usize = 32;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LeftRow {
    pub(crate) at: Instant,
}

/// The new addresses that a node reports.
pub(crate) struct Moved<'a> {
    pub(crate) link_address: &'a str,
    pub(crate) public_url: &'a str,
    pub(crate) https_names: &'a [String],
    pub(crate) private: PrivateAddresses,
}

impl<'a> Moved<'a> {
    /// Extracts the addresses from one of the move commands, or returns `None` for any other command.
    pub(crate) fn of(command: &'a Command) -> Option<Self> {
        match command {
            Command::MoveNode {
                link_address,
                public_url,
                https_names,
                ..
            }
            | Command::MoveSharingPrivate {
                link_address,
                public_url,
                https_names,
                ..
            } => Some(Self {
                link_address,
                public_url,
                https_names,
                private: PrivateAddresses::of(command),
            }),
            _ => None,
        }
    }
}

impl Registry {
    /// Removes a node permanently. Repeating the removal of a joined node changes nothing. A node that never joined is
    /// deleted without a trace.
    pub(crate) fn remove_node(
        &mut self,
        id: NodeId,
        token_key: Hash,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        if self.left.contains(&id) {
            return Ok(Outcome::Done);
        }
        let site = self.site_of_node(id).ok_or(Rejection::UnknownNode(id))?;
        let has_joined = self.nodes.get(&id).is_some_and(|row| row.contact.is_some());
        // Delete the join token, which the node could otherwise present again for some days.
        self.joins.remove(changes, &Newcomer::Node(id));
        if !has_joined {
            self.forget_node(id, changes);
            if site.venue.is_some() {
                self.hosts.remove(changes, &Newcomer::Node(id));
            }
            return Ok(Outcome::Done);
        }
        self.hosts.remove(changes, &Newcomer::Node(id));
        self.certificates.remove(changes, &Newcomer::Node(id));
        self.left.put(changes, id, LeftRow { at });
        let until = self.end_of_sittings_opening_by(at.plus_ms(SOON_MS), at);
        if self.has_site_keys() {
            self.raise_generation(site, until, at, changes);
        } else {
            self.replace_shared_key(token_key, until, at, changes);
        }
        self.bump_directory_of(id, changes);
        Ok(Outcome::Done)
    }

    /// Registers a node that only a lost history knew, as one that was removed before any sitting. So no site waits for
    /// it. Its exam centre is not known, so it counts as its district's. If it still runs, it is taken back when it dials.
    pub(crate) fn add_lost_node(
        &mut self,
        id: NodeId,
        district: DistrictId,
        signing_key: protocol::checkpoint::PublicKey,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        if self.nodes.contains(&id) {
            return Ok(Outcome::Done);
        }
        self.known_district(district)?;
        self.room_for_nodes(1)?;
        let contact = NodeContact {
            link_address: String::new(),
            candidate_url: String::new(),
            signing_key,
        };
        let row = NodeRow {
            name: format!("lost ({id})"),
            district,
            contact: Some(contact),
        };
        self.count(changes, |counters| counters.node = counters.node.max(id));
        self.add_node(id, row, None, changes);
        self.left.put(changes, id, LeftRow { at: LOST_AT });
        self.bump_directory_of(id, changes);
        Ok(Outcome::Done)
    }

    /// Returns whether [`Self::add_lost_node`] has registered this node, and it has not been taken back since.
    pub(crate) fn is_lost_node(&self, id: NodeId) -> bool {
        self.left.get(&id).is_some_and(|row| row.at == LOST_AT)
    }

    /// Replaces the cluster-wide token key. Every district's feed gets the new key, and the time until which tokens
    /// under the old key stay valid.
    fn replace_shared_key(&mut self, token_key: Hash, until: Instant, at: Instant, changes: &mut Changes) {
        let Some(cluster) = self.cluster.get(&()).cloned() else {
            return;
        };
        let former = FormerTokenKey {
            key: cluster.token_key,
            until,
        };
        let revision = self.bump(changes);
        self.former_keys.put(changes, Number(revision.0), former);
        let surplus = self.former_keys.len().saturating_sub(FORMER_KEYS_MAX);
        let is_useless = |(place, (number, row)): (usize, (&Number, &FormerTokenKey))| {
            (place < surplus || row.until.plus_ms(KEPT_MS) < at).then_some(*number)
        };
        let useless: Vec<Number> = self
            .former_keys
            .iter()
            .enumerate()
            .filter_map(is_useless)
            .collect();
        for number in useless.into_iter().filter(|number| number.0 != revision.0) {
            self.former_keys.remove(changes, &number);
        }
        self.cluster.put(changes, (), Cluster { token_key, ..cluster });
        let revision = self.bump(changes);
        let districts: Vec<(DistrictId, DistrictRow)> = self
            .districts
            .iter()
            .map(|(id, row)| (*id, row.clone()))
            .collect();
        for (id, row) in districts {
            self.districts.put(changes, id, DistrictRow { revision, ..row });
        }
    }

    /// Returns the latest time at which an attempt can end in any sitting that opens by `opens`. The result is never
    /// before `at`.
    pub(super) fn end_of_sittings_opening_by(&self, opens: Instant, at: Instant) -> Instant {
        let sittings = self.sittings.values().map(|row| &row.sitting);
        // Below feature level 9 the board's changes were ignored here, and a replay must behave the same.
        let ends = |sitting: &protocol::sitting::Sitting| {
            let changed = self
                .all_terms(sitting)
                .filter(|_| self.level.get(&()).is_some_and(|level| *level >= 9));
            let planned = [(sitting.opens, sitting.closes)].into_iter();
            let windows = planned.chain(changed.map(|terms| (terms.opens(), terms.ends())));
            let closes = windows
                .filter(|(from, _)| *from <= opens)
                .map(|(_, closes)| closes)
                .max()?;
            // Whoever begins an unsupervised test later than that signs in under the new key.
            let is_unsupervised = self.active.is_unsupervised(sitting.exam());
            let closes = if is_unsupervised {
                closes.min(opens)
            } else {
                closes
            };
            Some(closes.plus_ms(i64::from(sitting.duration_ms)))
        };
        sittings.filter_map(ends).fold(at, Instant::max)
    }

    pub(crate) fn move_node(
        &mut self,
        id: NodeId,
        moved: &Moved<'_>,
        shared: &SharedMachines,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        text("the link address", moved.link_address, ADDRESS_BYTES_MAX)?;
        text("the public address", moved.public_url, ADDRESS_BYTES_MAX)?;
        let held = self.nodes.get(&id).filter(|_| !self.left.contains(&id)).cloned();
        let row = held.ok_or(Rejection::UnknownNode(id))?;
        let contact = row.contact.clone().ok_or(Rejection::UnknownNode(id))?;
        let machine = Newcomer::Node(id);
        let claimed = ClaimedAddresses {
            link_address: moved.link_address,
            public_url: moved.public_url,
            names: moved.https_names,
        };
        self.check_hosts(machine, &claimed, moved.private, shared)?;
        let hosts = HostsRow {
            names: moved.https_names.to_vec(),
        };
        self.hosts.put(changes, machine, hosts);
        let contact = NodeContact {
            link_address: moved.link_address.into(),
            candidate_url: moved.public_url.into(),
            signing_key: contact.signing_key,
        };
        if row.contact.as_ref() != Some(&contact) {
            let row = NodeRow {
                contact: Some(contact),
                ..row
            };
            self.nodes.put(changes, id, row);
            self.bump_directory_of(id, changes);
        }
        Ok(Outcome::Done)
    }
}

/// Appends `latest` to a site's former keys, and drops the keys that have expired or exceed the limit.
pub(super) fn with_former_key(
    earlier: impl Iterator<Item = FormerTokenKey>,
    latest: FormerTokenKey,
    at: Instant,
) -> Vec<FormerTokenKey> {
    let mut keys: Vec<_> = earlier.filter(|one| at <= one.until.plus_ms(KEPT_MS)).collect();
    keys.push(latest);
    keys.split_off(keys.len().saturating_sub(FORMER_KEYS_MAX))
}
