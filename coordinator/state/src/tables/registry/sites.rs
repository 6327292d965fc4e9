//! The site of each node, and the keys that are specific to one site. A venue is a site of its own while it has an
//! invited or joined node. The commands are in [`crate::subjects::sites`].

use std::{
    collections::{BTreeMap, BTreeSet},
    iter,
};

use protocol::{
    feed::{FormerTokenKey, FormerTokenKeys},
    hash::Hash,
    ids::{DistrictId, NodeId, Revision, SittingId},
    site::{Site, SiteInfo, VenueId},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{NodeRow, Registry, gates::GateRow, left::with_former_key, reopenings::ReopeningsRow};
use crate::{
    model::effects::Changes,
    storage::{
        any_table::{AnyTable, Tables, tables},
        table::Table,
    },
};

tables! {
    pub(crate) struct Sites {
        /// The secret from which all sites' keys are derived. No node has it. Until it is set, all nodes share the
        /// cluster's token key.
        pub(crate) secret: Table<(), Hash> = Table::new(120_u8),
        /// The venue of each node that belongs to one, including removed nodes.
        pub(crate) venue_of: Table<NodeId, VenueId> = Table::new(121_u8),
        /// The sites. Rows are never removed, so that no key generation is used twice.
        pub(crate) rows: Table<Site, SiteRow> = Table::new(122_u8),
        /// What a venue's nodes must have in order to serve each sitting. For a district's own site, this and the
        /// reopenings are in the registry's older tables.
        pub(crate) gates: Table<(Site, SittingId), GateRow> = Table::new(123_u8),
        pub(crate) reopenings: Table<Site, ReopeningsRow> = Table::new(124_u8),
        index: NodeIndex = NodeIndex::default(),
    }
}

/// The nodes of each site, including removed ones. The index is derived, and never stored.
#[derive(Debug, Clone, Default, PartialEq)]
struct NodeIndex(BTreeMap<Site, BTreeSet<NodeId>>);

/// A site that has or had nodes.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SiteRow {
    /// The venue's name; empty for a district's own site.
    pub(crate) venue: String,
    /// The generation of the key for candidates' tokens. It is incremented as soon as one of the site's nodes is
    /// removed.
    pub(crate) generation: u32,
    /// The generation of the key for hall and telephone codes. It catches up with `generation` only between exams,
    /// because those codes are printed on paper.
    pub(crate) hall_generation: u32,
    /// When the key for hall and telephone codes was last replaced.
    pub(crate) hall_key_since: Option<Instant>,
    /// When the site's hall sheets were last made.
    pub(crate) sheets_printed: Option<Instant>,
    /// When each node joined. Before feature level 10 this was kept only for venues.
    pub(crate) joined: BTreeMap<NodeId, Instant>,
    pub(crate) former_keys: Vec<FormerTokenKey>,
    pub(crate) revisions: SiteRevisions,
}

/// The feed revisions of a site's own documents.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SiteRevisions {
    pub(crate) info: Revision,
    pub(crate) former_keys: Revision,
    pub(crate) token_key: Revision,
    pub(crate) hall_key: Revision,
    pub(crate) directory: Revision,
}

impl Tables for NodeIndex {
    fn tables(&self) -> impl Iterator<Item = &dyn AnyTable> {
        iter::empty()
    }

    fn tables_mut(&mut self) -> impl Iterator<Item = &mut dyn AnyTable> {
        iter::empty()
    }
}

impl Registry {
    /// Returns the site of a node, whether it is planned, joined or removed.
    pub(crate) fn site_of_node(&self, node: NodeId) -> Option<Site> {
        Some(Site {
            district: self.nodes.get(&node)?.district,
            venue: self.sites.venue_of.get(&node).copied(),
        })
    }

    pub(crate) fn nodes_ever_at(&self, site: Site) -> impl Iterator<Item = NodeId> {
        self.sites.index.0.get(&site).into_iter().flatten().copied()
    }

    /// Returns a site's planned and joined nodes.
    pub(crate) fn nodes_at(&self, site: Site) -> impl Iterator<Item = (NodeId, &NodeRow)> {
        let staying = self.nodes_ever_at(site).filter(|id| !self.left.contains(id));
        staying.filter_map(|id| Some((id, self.nodes.get(&id)?)))
    }

    /// Returns the site that serves a venue's seats: the venue itself if it has its own nodes, or else its district.
    pub(crate) fn serving(&self, venue: Site) -> Site {
        match self.nodes_at(venue).next() {
            Some(_) => venue,
            None => venue.of_district(),
        }
    }

    /// Returns the district's own site, followed by its venues that have their own nodes.
    pub(crate) fn sites_in(&self, district: DistrictId) -> impl Iterator<Item = Site> {
        let [first, last] = [0, u64::MAX].map(|venue| Site {
            district,
            venue: Some(VenueId(venue)),
        });
        let venues = self.sites.index.0.range(first..=last).map(|(site, _)| *site);
        iter::once(district.into()).chain(venues.filter(|site| self.serving(*site) == *site))
    }

    /// The sites of a district that have or had nodes.
    pub(crate) fn sites_ever_in(&self, district: DistrictId) -> impl Iterator<Item = Site> {
        let last = Site {
            district,
            venue: Some(VenueId(u64::MAX)),
        };
        self.sites
            .index
            .0
            .range(district.into()..=last)
            .map(|(site, _)| *site)
    }

    /// Inserts and indexes a node, replacing any planned node with the same id. No other code creates a node's row.
    pub(super) fn add_node(
        &mut self,
        id: NodeId,
        row: NodeRow,
        venue: Option<VenueId>,
        changes: &mut Changes,
    ) {
        self.forget_node(id, changes);
        self.nodes.put(changes, id, row);
        if let Some(venue) = venue {
            self.sites.venue_of.put(changes, id, venue);
        }
        self.index_node(id);
    }

    /// Deletes a node that never joined.
    pub(super) fn forget_node(&mut self, id: NodeId, changes: &mut Changes) {
        let Some(site) = self.site_of_node(id) else { return };
        let index = &mut self.sites.index.0;
        if index
            .get_mut(&site)
            .is_some_and(|ids| ids.remove(&id) && ids.is_empty())
        {
            index.remove(&site);
        }
        self.nodes.remove(changes, &id);
        if site.venue.is_some() {
            self.sites.venue_of.remove(changes, &id);
        }
    }

    pub(crate) fn index_node(&mut self, id: NodeId) {
        if let Some(site) = self.site_of_node(id) {
            self.sites.index.0.entry(site).or_default().insert(id);
        }
    }

    /// Whether each site has its own keys and its own directory of machines.
    pub(crate) fn has_site_keys(&self) -> bool {
        self.sites.secret.contains(&())
    }

    /// Applies `change` to a site's row, creating the row first if necessary.
    pub(crate) fn update_site(
        &mut self,
        site: Site,
        changes: &mut Changes,
        change: impl FnOnce(&mut SiteRow),
    ) {
        let mut row = self.sites.rows.get(&site).cloned().unwrap_or_else(|| {
            let mut row = SiteRow::default();
            row.revisions.info = self.bump(changes);
            row.revisions.hall_key = self.bump(changes);
            row
        });
        change(&mut row);
        self.sites.rows.put(changes, site, row);
    }

    /// Gives the directory of machines a new revision after a node has joined, moved or been removed. Once sites have
    /// their own directories, only that node's site receives it.
    pub(super) fn bump_directory_of(&mut self, node: NodeId, changes: &mut Changes) {
        match self.site_of_node(node).filter(|_| self.has_site_keys()) {
            Some(site) => {
                let revision = self.bump(changes);
                self.update_site(site, changes, |row| row.revisions.directory = revision);
            }
            None => self.bump_directory(changes),
        }
    }

    /// Gives each site its own keys. An offline district keeps sealing tokens under the cluster-wide key, so that key
    /// stays valid for all sittings that are already planned.
    pub(crate) fn set_site_secret(&mut self, secret: Hash, at: Instant, changes: &mut Changes) {
        let shared = FormerTokenKey {
            key: self.shared_keys().0,
            until: self.end_of_sittings_opening_by(Instant(i64::MAX), at),
        };
        let earlier = self.former_keys.values().copied();
        let former = with_former_key(earlier, shared, at);
        self.sites.secret.put(changes, (), secret);
        let joined = self.nodes.values().filter(|row| row.contact.is_some());
        for district in joined.map(|row| row.district).collect::<BTreeSet<_>>() {
            self.set_former_keys(district.into(), former.clone(), changes);
        }
        self.bump_directory(changes);
    }

    /// Replaces a site's token key after the removal of a node that knew it. Tokens under the old key stay valid up to
    /// `until`, so that candidates can finish.
    pub(super) fn raise_generation(
        &mut self,
        site: Site,
        until: Instant,
        at: Instant,
        changes: &mut Changes,
    ) {
        let key = self.token_key(site);
        let earlier = self
            .sites
            .rows
            .get(&site)
            .into_iter()
            .flat_map(|row| row.former_keys.iter().copied());
        let former = with_former_key(earlier, FormerTokenKey { key, until }, at);
        self.set_former_keys(site, former, changes);
        self.update_site(site, changes, |row| row.generation += 1);
    }

    /// Stores a site's former token keys. They get an earlier feed revision than the new key, so that no node has the
    /// new key without them.
    fn set_former_keys(&mut self, site: Site, former: Vec<FormerTokenKey>, changes: &mut Changes) {
        let revisions = (self.bump(changes), self.bump(changes));
        self.update_site(site, changes, |row| {
            row.former_keys = former;
            (row.revisions.former_keys, row.revisions.token_key) = revisions;
        });
    }

    pub(crate) fn site_revisions(&self, site: Site) -> SiteRevisions {
        self.sites.rows.get(&site).map_or_default(|row| row.revisions)
    }

    fn site_key(&self, purpose: &str, site: Site, generation: u32) -> Option<Hash> {
        let text = format!("pariksha {purpose} v1\n{site}\n{generation}");
        let secret = self.sites.secret.get(&())?;
        Some(Hash(
            blake3::keyed_hash(secret.as_bytes(), text.as_bytes()).into(),
        ))
    }

    /// The key under which a site seals candidates' tokens now.
    pub(crate) fn token_key(&self, site: Site) -> Hash {
        let generation = self.sites.rows.get(&site).map_or(0, |row| row.generation);
        self.site_key("tokens", site, generation)
            .unwrap_or_else(|| self.shared_keys().0)
    }

    /// Returns a site's former token keys with their feed revision, or `None` if it has none.
    pub(crate) fn former_token_keys(&self, site: Site) -> Option<(Revision, FormerTokenKeys)> {
        let (revision, keys): (_, Vec<_>) = if self.has_site_keys() {
            let row = self.sites.rows.get(&site)?;
            (row.revisions.former_keys, row.former_keys.clone())
        } else {
            let (latest, _) = self.former_keys.iter().next_back()?;
            (Revision(latest.0), self.former_keys.values().copied().collect())
        };
        (!keys.is_empty()).then_some((revision, FormerTokenKeys { keys }))
    }

    /// Returns the key with which access code hashes are rehashed for a site. It never changes, because a leaked hash
    /// lets nobody sign in.
    pub(crate) fn code_key(&self, site: Site) -> Option<Hash> {
        self.site_key("access codes", site, 0)
    }

    /// Returns the secret for an exam's locked computers at a site. It never changes, because configuration files that
    /// were handed out must stay valid after a node's removal.
    pub(crate) fn lock_secret(
        &self,
        site: Site,
        exam: protocol::exam::ExamId,
        since: Option<Instant>,
    ) -> Option<Hash> {
        let since = since.map_or_default(|at| format!(" since {}", at.0));
        self.site_key(&format!("lock of exam {}{since}", exam.0), site, 0)
    }

    pub(crate) fn site_info(&self, site: Site) -> Option<SiteInfo> {
        let venue = self.sites.rows.get(&site)?.venue.clone();
        Some(SiteInfo::new(site, venue, self.code_key(site)?))
    }

    /// Returns the key for a site's hall and telephone codes, with its feed revision. A district keeps the key that it
    /// had before sites existed until that is renewed after a node's removal, so that printed codes stay valid.
    pub(crate) fn telephone_key(&self, site: Site) -> Option<(Revision, Hash)> {
        match self.sites.rows.get(&site) {
            Some(row) if site.venue.is_some() || row.hall_generation > 0 => {
                let key = self.site_key("hall codes", site, row.hall_generation)?;
                Some((row.revisions.hall_key, key))
            }
            _ if site.venue.is_some() => None,
            _ => self.amendments.telephone_keys.get(&site.district).copied(),
        }
    }
}
