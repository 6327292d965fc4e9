//! Join tokens, which expire and admit only one machine. The same machine, with the same signing key, may present its
//! token again while it is valid, so that it can retry after a lost reply.

use protocol::{
    checkpoint::PublicKey,
    feed::NodeEntry,
    hash::Hash,
    ids::{CoordinatorId, DistrictId, NodeId},
    site::{Site, VenueId},
    time::Instant,
    wire::join::Newcomer,
};

use super::{
    HostsRow, JoinRow, NodeContact, NodeRow, PrivateAddresses, Registry,
    hosts::{ClaimedAddresses, SharedMachines},
};
use crate::model::{
    bounds::{ADDRESS_BYTES_MAX, COORDINATORS_MAX, NAME_BYTES_MAX, SITE_NODES_MAX, count_within, room, text},
    command::{Command, NewNewcomer},
    effects::{Changes, Outcome},
    rejection::Rejection,
};

pub(crate) struct JoinDetails<'a> {
    pub(crate) newcomer: Newcomer,
    pub(crate) secret_hash: Hash,
    pub(crate) link_address: &'a str,
    pub(crate) public_url: &'a str,
    /// The host names for which the machine requests a certificate. It is `None` for `Command::UseJoin`, which older
    /// versions proposed. That command skips the host checks, so that replaying the log produces the same rows as
    /// applying it did then.
    pub(crate) names: Option<&'a [String]>,
    pub(crate) private: PrivateAddresses,
    pub(crate) signing_key: PublicKey,
    pub(crate) at: Instant,
}

impl<'a> JoinDetails<'a> {
    /// Extracts the details from one of the join commands, or returns `None` for any other command.
    pub(crate) fn of(command: &'a Command) -> Option<Self> {
        match command {
            Command::UseJoin {
                newcomer,
                secret_hash,
                link_address,
                public_url,
                signing_key,
                at,
            } => Some(Self {
                newcomer: *newcomer,
                secret_hash: *secret_hash,
                link_address,
                public_url,
                names: None,
                private: PrivateAddresses::of(command),
                signing_key: *signing_key,
                at: *at,
            }),
            Command::Admit {
                newcomer,
                secret_hash,
                link_address,
                public_url,
                signing_key,
                at,
                https_names,
            }
            | Command::AdmitSharingPrivate {
                newcomer,
                secret_hash,
                link_address,
                public_url,
                signing_key,
                at,
                https_names,
            } => Some(Self {
                newcomer: *newcomer,
                secret_hash: *secret_hash,
                link_address,
                public_url,
                names: Some(https_names),
                private: PrivateAddresses::of(command),
                signing_key: *signing_key,
                at: *at,
            }),
            _ => None,
        }
    }
}

impl Registry {
    pub(crate) fn room_for_nodes(&self, count: usize) -> Result<(), Rejection> {
        let (ever, capacity) = (self.nodes.len() + count, self.capacity());
        count_within("nodes", ever, capacity.nodes)?;
        count_within(
            "nodes",
            ever.saturating_sub(self.left.len()),
            capacity.nodes_at_once,
        )
    }

    pub(crate) fn make_join(
        &mut self,
        newcomer: &NewNewcomer,
        secret_hash: Hash,
        expires: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let newcomer = match newcomer {
            NewNewcomer::NewNode { name, district } => {
                Newcomer::Node(self.plan_node(name.trim(), (*district).into(), changes)?)
            }
            NewNewcomer::NewCoordinator => Newcomer::Coordinator(self.plan_coordinator(changes)?),
        };
        self.put_join(newcomer, secret_hash, expires, changes);
        Ok(Outcome::Join(newcomer))
    }

    pub(crate) fn put_join(
        &mut self,
        newcomer: Newcomer,
        secret_hash: Hash,
        expires: Instant,
        changes: &mut Changes,
    ) {
        let row = JoinRow {
            secret_hash,
            expires,
            used_by: None,
            public_url: String::new(),
        };
        self.joins.put(changes, newcomer, row);
    }

    /// Returns the node with this name that was planned for the site and has not joined, or `None` if the name is free.
    /// Fails if the name cannot be used at this site.
    pub(crate) fn planned_node(&self, name: &str, site: Site) -> Result<Option<NodeId>, Rejection> {
        text("the exam server's name", name, NAME_BYTES_MAX)?;
        self.known_district(site.district)?;
        let mut named = self.nodes.iter().filter(|(_, row)| row.name == name);
        match named.find(|(id, _)| !self.left.contains(id)) {
            None => Ok(None),
            Some((_, held)) if held.contact.is_some() => Err(Rejection::NodeNameTaken(name.into())),
            Some((_, held)) if held.district != site.district => Err(Rejection::NodeElsewhere {
                name: name.into(),
                district: held.district,
            }),
            Some((id, _)) if self.site_of_node(*id) != Some(site) => Err(Rejection::NotPossible(format!(
                "exam server {name} was invited for another place in this district; choose another name, or remove that exam server first"
            ))),
            Some((id, _)) => Ok(Some(*id)),
        }
    }

    /// Plans a node and returns its id. A node that was already planned and has not joined keeps its id, so that its
    /// new token replaces the old one.
    pub(crate) fn plan_node(
        &mut self,
        name: &str,
        site: Site,
        changes: &mut Changes,
    ) -> Result<NodeId, Rejection> {
        if let Some(id) = self.planned_node(name, site)? {
            return Ok(id);
        }
        self.room_for_nodes(1)?;
        room("nodes", self.nodes_at(site).count(), SITE_NODES_MAX)?;
        let id = self.count(changes, |counters| {
            counters.node = NodeId(counters.node.0 + 1);
            counters.node
        });
        let row = NodeRow {
            name: name.into(),
            district: site.district,
            contact: None,
        };
        self.add_node(id, row, site.venue, changes);
        Ok(id)
    }

    /// Assigns an id to a new coordinator. Ids are never reused, because a wiped coordinator must be a new Raft voter.
    fn plan_coordinator(&mut self, changes: &mut Changes) -> Result<CoordinatorId, Rejection> {
        let planned = self
            .joins
            .range(Newcomer::Coordinator(CoordinatorId(0))..)
            .count();
        room("coordinators", planned, COORDINATORS_MAX)?;
        Ok(self.count(changes, |counters| {
            counters.coordinator = CoordinatorId(counters.coordinator.0 + 1);
            counters.coordinator
        }))
    }

    pub(crate) fn use_join(
        &mut self,
        shown: &JoinDetails<'_>,
        shared: &SharedMachines,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        text("the link address", shown.link_address, ADDRESS_BYTES_MAX)?;
        text("the public address", shown.public_url, ADDRESS_BYTES_MAX)?;
        let join = self.joins.get(&shown.newcomer).ok_or(Rejection::JoinUnknown)?;
        if join.secret_hash != shown.secret_hash {
            return Err(Rejection::JoinUnknown);
        }
        if shown.at > join.expires {
            return Err(Rejection::JoinExpired);
        }
        if join.used_by.is_some_and(|key| key != shown.signing_key) {
            return Err(Rejection::JoinUsed);
        }
        if let Some(names) = shown.names {
            let claimed = ClaimedAddresses {
                link_address: shown.link_address,
                public_url: shown.public_url,
                names,
            };
            self.check_hosts(shown.newcomer, &claimed, shown.private, shared)?;
        }
        let used = JoinRow {
            used_by: Some(shown.signing_key),
            public_url: shown.public_url.into(),
            ..join.clone()
        };
        let (name, district) = match shown.newcomer {
            Newcomer::Node(id) => self.record_node_contact(id, shown, changes)?,
            Newcomer::Coordinator(_) => (String::new(), DistrictId(0)),
        };
        self.joins.put(changes, shown.newcomer, used);
        if let Some(names) = shown.names {
            let names = names.to_vec();
            self.hosts.put(changes, shown.newcomer, HostsRow { names });
        }
        Ok(Outcome::Joined {
            newcomer: shown.newcomer,
            name,
            district,
        })
    }

    /// Registers a node again under its original id after a restore, and advances the counter so that no other node
    /// gets that id.
    pub(crate) fn take_back(
        &mut self,
        entry: &NodeEntry,
        venue: Option<VenueId>,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        self.known_district(entry.district)?;
        let is_lost = self.is_lost_node(entry.id);
        if self.left.contains(&entry.id) && !is_lost {
            return Err(Rejection::NodeLeft(entry.id));
        }
        let held = self.nodes.get(&entry.id).and_then(|row| row.contact.as_ref());
        if let Some(held) = held.filter(|held| !is_lost || held.signing_key != entry.signing_key) {
            return if held.signing_key == entry.signing_key {
                Ok(Outcome::Done)
            } else {
                // Another machine has joined under this id since the restore.
                Err(Rejection::JoinUsed)
            };
        }
        text("the exam server's name", &entry.name, NAME_BYTES_MAX)?;
        text("the link address", &entry.link_address, ADDRESS_BYTES_MAX)?;
        text("the public address", &entry.candidate_url, ADDRESS_BYTES_MAX)?;
        self.room_for_nodes(1)?;
        let others = self.nodes.iter().filter(|(id, _)| **id != entry.id);
        let is_taken = others.into_iter().any(|(_, row)| row.name == entry.name);
        let row = NodeRow {
            name: if is_taken {
                format!("{} ({})", entry.name, entry.id)
            } else {
                entry.name.clone()
            },
            district: entry.district,
            contact: Some(NodeContact {
                link_address: entry.link_address.clone(),
                candidate_url: entry.candidate_url.clone(),
                signing_key: entry.signing_key,
            }),
        };
        self.count(changes, |counters| counters.node = counters.node.max(entry.id));
        self.left.remove(changes, &entry.id);
        self.add_node(entry.id, row, venue, changes);
        self.bump_directory_of(entry.id, changes);
        Ok(Outcome::Done)
    }

    fn record_node_contact(
        &mut self,
        id: NodeId,
        shown: &JoinDetails<'_>,
        changes: &mut Changes,
    ) -> Result<(String, DistrictId), Rejection> {
        let held = self.nodes.get(&id).ok_or(Rejection::JoinUnknown)?.clone();
        let contact = NodeContact {
            link_address: shown.link_address.into(),
            candidate_url: shown.public_url.into(),
            signing_key: shown.signing_key,
        };
        let known = (held.name.clone(), held.district);
        if held.contact.as_ref() != Some(&contact) {
            let row = NodeRow {
                contact: Some(contact),
                ..held
            };
            self.nodes.put(changes, id, row);
            self.bump_directory_of(id, changes);
            let is_kept_of_all =
                self.has_site_keys() && self.level.get(&()).is_some_and(|level| *level >= 10);
            if let Some(site) = self
                .site_of_node(id)
                .filter(|site| site.venue.is_some() || is_kept_of_all)
            {
                self.update_site(site, changes, |row| {
                    row.joined.entry(id).or_insert(shown.at);
                });
            }
        }
        Ok(known)
    }
}
