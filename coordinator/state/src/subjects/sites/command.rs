//! The commands that change sites.

use std::collections::BTreeSet;

use exams::Venue;
use numbered::numbered;
use protocol::{
    feed::NodeEntry, gate::SittingGate, hash::Hash, ids::DistrictId, site::Site, time::Instant,
    wire::join::Newcomer,
};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        bounds::{
            ADDRESS_BYTES_MAX, CENTRE_BYTES_MAX, DISTRICTS_MAX, NODES_MAX, count_within, optional_text, text,
        },
        command::{
            Audit::{Audited, Unaudited},
            CommandSpec,
            Retry::Idempotent,
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::list,
    },
    rules::Rules,
    state::State,
    tables::registry::HostsRow,
};

/// The maximum number of [`SittingGate`]s in one command, at about 130 bytes each.
pub const GATES_PER_COMMAND_MAX: usize = 1000;

/// The maximum number of invited or joined nodes at one venue. A pair is usual, and the rest is room for replacements
/// and large campuses.
const VENUE_NODES_MAX: usize = 16;

/// A venue's first nodes cannot be invited while its candidates have a released sitting that is running or opens within
/// this time. A venue that lost a node within this time is exempt.
const REPLACED_WITHIN_MS: i64 = 24 * 3_600_000;

#[numbered]
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum SiteCommand {
    /// Gives every site its own keys, derived from this secret. Only the first such command has an effect.
    SetSecret(Hash) = 0,
    /// Plans nodes for a venue. With the first invitation, the venue's candidates leave the feed of the district's
    /// nodes.
    Invite(VenueInvitation) = 1,
    /// Re-registers a node of the named venue after a restore, like [`crate::Command::TakeBack`].
    TakeBack(NodeEntry, String) = 2,
    /// Sets what nodes must have and support to serve a sitting, like [`crate::Command::SetGate`] but for many sites at
    /// once, including venues.
    SetGates(Vec<(Site, SittingGate)>) = 3,
    /// Replaces the key for a site's hall and telephone codes, because a removed node knows it. It is rejected while a
    /// sitting is near.
    RenewHallKey(Site) = 4,
    /// Records that the hall sheets of these sites were made with the current codes.
    NoteSheets(Vec<Site>) = 5,
    /// Records in the audit log that somebody was shown this many invitations for these districts.
    NoteHandedOut(u32, BTreeSet<DistrictId>) = 6,
    /// Records a change to a sitting that a venue's node has but the restored centre lost, like
    /// [`crate::Command::NoteLostChange`].
    NoteLostChange(Site, protocol::amendment::SittingAmendment) = 7,
}

/// Join tokens for a venue's nodes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct VenueInvitation {
    pub district: DistrictId,
    /// The venue's name. The venue must have been imported.
    pub venue: String,
    /// The nodes to invite. A node that was invited before and has not joined gets the new token.
    pub nodes: Vec<InvitedNode>,
    pub expires: Instant,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct InvitedNode {
    /// The node's name, which is unique among all nodes that have not been removed.
    pub name: String,
    /// The host name in the node's invitation. [`State::hosts`] returns it until the node joins.
    pub host: Option<String>,
    /// The hash of the join token's secret.
    pub secret_hash: Hash,
}

impl State {
    /// Checks that the nodes can be invited, and returns their venue.
    pub fn check_invitation(&self, asked: &VenueInvitation, at: Instant) -> Result<&Venue, Rejection> {
        self.check_site_keys()?;
        let venue = self.venue(asked.district, &asked.venue).ok_or_else(|| {
            let district = self.registry.district_names([&asked.district]);
            Rejection::NotFound(format!(
                "{district} has no exam centre `{}`; import it first",
                asked.venue
            ))
        })?;
        let (site, mut names, mut new) = (venue.site(), BTreeSet::new(), 0);
        for InvitedNode { name, host, .. } in &asked.nodes {
            optional_text(
                "a host name",
                host.as_deref().unwrap_or_default(),
                ADDRESS_BYTES_MAX,
            )?;
            if !names.insert(name) || name.trim() != name {
                return Err(Rejection::Invalid(format!(
                    "give each exam server a name of its own, unlike `{name}`"
                )));
            }
            new += usize::from(self.registry.planned_node(name, site)?.is_none());
        }
        count_within(
            "exam servers of one exam centre",
            self.nodes_at(site).count() + new,
            VENUE_NODES_MAX,
        )?;
        self.registry.room_for_nodes(new)?;
        match self.sitting_blocking_invitation(site, at) {
            Some(sitting) => Err(Rejection::NotPossible(format!(
                "candidates at {} have sitting {sitting} at the district's exam servers, and its paper is released; invite its own exam servers when that is over",
                venue.name
            ))),
            None => Ok(venue),
        }
    }

    /// Returns a released sitting that the venue's candidates would miss if they were moved to the venue's first node.
    /// Such a sitting blocks the invitation, because one engineer must not be able to stop an exam.
    fn sitting_blocking_invitation(&self, venue: Site, at: Instant) -> Option<protocol::ids::SittingId> {
        let registry = &self.registry;
        let left_lately = |node| {
            registry
                .left
                .get(&node)
                .is_some_and(|row| at.since_ms(row.at) < REPLACED_WITHIN_MS)
        };
        if self.has_own_nodes(venue) || self.nodes_ever_at(venue).any(left_lately) {
            return None;
        }
        let mut near = self.sittings_near(venue.of_district(), REPLACED_WITHIN_MS, at);
        let found = near.find(|terms| {
            let seated = terms.exam.and_then(|exam| registry.cohorts.at_venue(venue, exam));
            self.is_released(terms.planned.paper)
                && seated.is_some_and(|ids| !ids.is_disjoint(&registry.members(terms)))
        });
        found.map(|terms| terms.planned.id)
    }

    fn check_site_keys(&self) -> Result<(), Rejection> {
        if self.has_site_keys() {
            return Ok(());
        }
        Err(Rejection::NotPossible(
            "the main server has not made the keys of exam centres yet; try again in a moment".into(),
        ))
    }

    fn invite(
        &mut self,
        asked: &VenueInvitation,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        let venue = self.check_invitation(asked, at)?;
        let (site, name) = (venue.site(), venue.name.clone());
        self.registry.update_site(site, changes, |row| {
            // Keep the first spelling of the name, because a feed document must not change without a new revision.
            if row.venue.is_empty() {
                row.venue = name;
            }
        });
        for one in &asked.nodes {
            let node = Newcomer::Node(self.registry.plan_node(&one.name, site, changes)?);
            self.registry
                .put_join(node, one.secret_hash, asked.expires, changes);
            let names = one.host.iter().cloned().collect();
            self.registry.hosts.put(changes, node, HostsRow { names });
        }
        self.reroute(site, changes);
        // Advance the revision, to invalidate cached views.
        self.registry.bump(changes);
        Ok(())
    }

    /// Registers a node again under its original id, after a restore. `venue` is empty for a district's own node.
    pub(crate) fn take_back_node(
        &mut self,
        entry: &NodeEntry,
        venue: &str,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        // The restored centre may have given this id to a node that is only planned, at another site. Both sites then
        // need rerouting.
        let (planned, site) = (
            self.site_of_node(entry.id),
            Venue::site_named(entry.district, venue),
        );
        let outcome = self.registry.take_back(entry, site.venue, changes)?;
        if self
            .registry
            .sites
            .rows
            .get(&site)
            .is_some_and(|row| row.venue.is_empty())
            && !venue.is_empty()
        {
            self.registry
                .update_site(site, changes, |row| venue.clone_into(&mut row.venue));
        }
        for site in planned.into_iter().chain([site]) {
            self.reroute(site, changes);
        }
        Ok(outcome)
    }
}

impl Rules for SiteCommand {
    fn spec(&self) -> CommandSpec {
        let (name, audit) = match self {
            Self::SetSecret(_) => ("make keys of sites", Unaudited),
            Self::Invite(_) => ("invite nodes of a venue", Audited),
            Self::TakeBack(..) => ("take node back", Audited),
            Self::SetGates(_) => ("set gates", Unaudited),
            Self::RenewHallKey(_) => ("renew hall codes", Audited),
            Self::NoteLostChange(..) => ("note lost change", Audited),
            Self::NoteHandedOut(..) => ("hand out invitations", Audited),
            Self::NoteSheets(_) => ("note hall sheets", Unaudited),
        };
        CommandSpec::new(name, 9, Idempotent, audit)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        match self {
            // `apply` checks an invitation before it writes.
            Self::SetSecret(_) | Self::Invite(_) | Self::NoteLostChange(..) => Ok(()),
            Self::TakeBack(_, venue) => {
                state.check_site_keys()?;
                text("an exam centre's name", venue, CENTRE_BYTES_MAX)
            }
            Self::NoteHandedOut(_, districts) => districts
                .iter()
                .try_for_each(|id| state.registry.known_district(*id).map(drop)),
            Self::SetGates(gates) => {
                count_within("gates at once", gates.len(), GATES_PER_COMMAND_MAX)?;
                gates
                    .iter()
                    .try_for_each(|(site, gate)| state.registry.check_gate(*site, gate))
            }
            Self::NoteSheets(sites) => count_within("sites at once", sites.len(), NODES_MAX + DISTRICTS_MAX),
            Self::RenewHallKey(site) if state.may_renew_hall_key(*site, at) => Ok(()),
            Self::RenewHallKey(site) => Err(Rejection::NotPossible(format!(
                "{} keeps its hall codes until its sittings of these hours are over",
                state.site_name(*site)
            ))),
        }
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match self {
            Self::SetSecret(secret) if !state.has_site_keys() => {
                state.registry.set_site_secret(*secret, at, changes);
                state.resend_entrants(changes);
            }
            Self::Invite(asked) => state.invite(asked, at, changes)?,
            Self::NoteLostChange(site, shown) => {
                let change = protocol::amendment::LostChange::Amendment(shown.clone());
                return state.registry.note_lost_change(*site, &change, changes);
            }
            Self::TakeBack(entry, venue) => return state.take_back_node(entry, venue, changes),
            Self::SetGates(gates) => {
                for (site, gate) in gates {
                    state.registry.set_gate(*site, gate, changes)?;
                }
            }
            Self::RenewHallKey(site) if state.is_hall_key_exposed(*site) => {
                let revision = state.registry.bump(changes);
                state.registry.update_site(*site, changes, |row| {
                    (row.hall_generation, row.hall_key_since) = (row.generation, Some(at));
                    row.revisions.hall_key = revision;
                });
            }
            Self::NoteSheets(sites) => {
                for site in sites {
                    if state.registry.sites.rows.contains(site) {
                        state
                            .registry
                            .update_site(*site, changes, |row| row.sheets_printed = Some(at));
                    }
                }
            }
            Self::SetSecret(_) | Self::RenewHallKey(_) | Self::NoteHandedOut(..) => {}
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        let place = |district: &DistrictId, venue: &str| {
            format!("{venue} ({})", state.registry.district_names([district]))
        };
        match self {
            Self::SetSecret(_) | Self::SetGates(_) | Self::NoteSheets(_) => String::new(),
            Self::Invite(asked) => {
                let names = list(asked.nodes.iter().map(|one| &one.name));
                format!("{}: {names}", place(&asked.district, &asked.venue))
            }
            Self::TakeBack(entry, venue) => format!(
                "node {}, {} at {}",
                entry.id,
                entry.name,
                place(&entry.district, venue)
            ),
            Self::RenewHallKey(site) => state.site_name(*site),
            Self::NoteLostChange(site, shown) => {
                format!("sitting {} at {}", shown.sitting, state.site_name(*site))
            }
            Self::NoteHandedOut(count, districts) => {
                format!("{count} in {}", state.registry.district_names(districts))
            }
        }
    }
}

#[cfg(test)]
fn golden_invitation() -> VenueInvitation {
    VenueInvitation {
        district: DistrictId(1),
        venue: "c".into(),
        nodes: vec![InvitedNode {
            name: "n".into(),
            host: None,
            secret_hash: Hash([2; 32]),
        }],
        expires: Instant(5),
    }
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    use protocol::{gate::VersionRange, ids::NodeId};

    use crate::{SubjectCommand::Sites, subjects::exam::GOLDEN_SITTING};
    let (district, site) = (DistrictId(1), Venue::site_named(DistrictId(1), "c"));
    let entry = NodeEntry {
        id: NodeId(90),
        name: "m".into(),
        district,
        link_address: "l".into(),
        candidate_url: "u".into(),
        signing_key: [3; 32],
    };
    let gate = SittingGate {
        sitting: GOLDEN_SITTING,
        blob: Hash([4; 32]),
        outline: Hash([4; 32]),
        accommodations: Hash([4; 32]),
        versions: VersionRange::default(),
    };
    crate::tests::Golden {
        commands: vec![
            (
                "0e 00 01x32",
                Sites(SiteCommand::SetSecret(Hash([1; 32]))),
                "level 9",
            ),
            (
                "0e 01 01 0163 01 016e 00 02x32 0a",
                Sites(SiteCommand::Invite(golden_invitation())),
                "level 9|invite nodes of a venue|c (Poona): n||",
            ),
            (
                "0e 02 5a 016d 01 016c 0175 03x32 0163",
                Sites(SiteCommand::TakeBack(entry, "c".into())),
                "level 9|take node back|node 90, m at c (Poona)||",
            ),
            (
                "0e 03 01 0101fd10befd9efca17aea fbe803 04x96 0000",
                Sites(SiteCommand::SetGates(vec![(site, gate)])),
                "level 9",
            ),
            (
                "0e 04 0101fd10befd9efca17aea",
                Sites(SiteCommand::RenewHallKey(site)),
                "level 9|renew hall codes|c (Poona)||",
            ),
            (
                "0e 07 0101fd10befd9efca17aea fbe803 00x32 00x8",
                Sites(SiteCommand::NoteLostChange(site, golden_lost())),
                "level 9|note lost change|sitting 1000 at c (Poona)||",
            ),
            (
                "0e 06 02 0101",
                Sites(SiteCommand::NoteHandedOut(2, [district].into())),
                "level 9|hand out invitations|2 in Poona||",
            ),
            (
                "0e 05 01 0101fd10befd9efca17aea",
                Sites(SiteCommand::NoteSheets(vec![site])),
                "level 9",
            ),
        ],
        rows: &[
            "78, 01 01x32",
            "79 0000005a, 01 fd10befd9efca17aea",
            "7a 0001 ea7aa1fc9efdbe10, 01 0163 00 00 00 01c8 00 00 8f00009095",
            "7b 0001 ea7aa1fc9efdbe10 000003e8, 01 fbe803 04x96 0000 96",
        ],
    }
}

#[cfg(test)]
fn golden_lost() -> protocol::amendment::SittingAmendment {
    protocol::amendment::SittingAmendment {
        sitting: crate::subjects::exam::GOLDEN_SITTING,
        order_secret: Hash::ZERO,
        amendment: protocol::amendment::Amendment::default(),
    }
}
