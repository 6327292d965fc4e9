//! Venues with their own nodes: inviting those nodes, and asking which site serves whom. [`protocol::site`] says what a site is.
//!
//! A venue's nodes serve exams. A sitting by batch is always served by the district's own.

mod command;

use exams::Venue;
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{AttemptKey, CandidateId, DistrictId, NodeId},
    site::Site,
    sitting::Sitting,
    time::Instant,
};
use roaring::RoaringBitmap;

#[cfg(test)]
pub(crate) use self::command::golden;
pub use self::command::{GATES_PER_COMMAND_MAX, InvitedNode, SiteCommand, VenueInvitation};
use crate::{
    state::State,
    tables::registry::{NodeRow, Terms},
};

/// A site keeps its hall codes while a sitting opens within this time: nobody could print and hand out new sheets.
const HALL_KEY_AHEAD_MS: i64 = 12 * 3_600_000;

impl State {
    /// Whether each site has its own keys, so that venues can have nodes.
    pub fn has_site_keys(&self) -> bool {
        self.registry.has_site_keys()
    }

    /// The site of a node that is planned, has joined or has left.
    pub fn site_of_node(&self, node: NodeId) -> Option<Site> {
        self.registry.site_of_node(node)
    }

    /// A site's nodes, planned or joined.
    pub fn nodes_at(&self, site: Site) -> impl Iterator<Item = (NodeId, &NodeRow)> {
        self.registry.nodes_at(site)
    }

    /// The same with those that left, whose logs are still the site's.
    pub fn nodes_ever_at(&self, site: Site) -> impl Iterator<Item = NodeId> {
        self.registry.nodes_ever_at(site)
    }

    /// Whether this is a venue for which any node is invited or has joined.
    pub fn has_own_nodes(&self, site: Site) -> bool {
        site.venue.is_some() && self.registry.serving(site) == site
    }

    /// The district's own site, and then its venues that have their own nodes.
    pub fn sites_in(&self, district: DistrictId) -> impl Iterator<Item = Site> {
        self.registry.sites_in(district)
    }

    /// The sites whose nodes get a sitting: each of its districts' own, and the venues that have or had candidates in its exam.
    pub fn sites_of<'a>(&'a self, sitting: &'a Sitting) -> impl Iterator<Item = Site> {
        let all = sitting
            .districts
            .iter()
            .flat_map(|district| self.sites_in(*district));
        all.filter(|site| self.has_sitting_since(*site, sitting).is_some())
    }

    /// The name of a site's venue; `None` for a district's own site.
    pub fn venue_name(&self, site: Site) -> Option<&str> {
        let listed = self.venue_by_key(site.district, site.venue?.0);
        let invited = || Some(&self.registry.sites.rows.get(&site)?.venue);
        listed
            .map(|venue| &venue.name)
            .or_else(invited)
            .map(String::as_str)
    }

    /// Such as `Pune`, or `Modern College (Pune)`.
    pub fn site_name(&self, site: Site) -> String {
        let district = self.registry.district_names([&site.district]);
        match self.venue_name(site) {
            Some(venue) => format!("{venue} ({district})"),
            None => district,
        }
    }

    /// The site that serves the halls of a venue in an exam or, without one, in a sitting by batch.
    pub fn site_serving(&self, exam: Option<ExamId>, district: DistrictId, venue: &str) -> Site {
        match exam {
            Some(_) => self.registry.serving(Venue::site_named(district, venue)),
            None => district.into(),
        }
    }

    /// The site at which a candidate can begin in an exam or, without one, in a sitting by batch.
    pub fn site_of_candidate(&self, exam: Option<ExamId>, id: CandidateId) -> Option<Site> {
        match exam {
            Some(exam) => self.registered(exam, id)?.site(),
            None => Some(self.roster_entry(id)?.district.into()),
        }
    }

    pub(crate) fn site_of_attempt(&self, attempt: AttemptKey) -> Option<Site> {
        self.site_of_candidate(self.sitting(attempt.sitting)?.exam(), attempt.candidate)
    }

    /// Those of [`Self::members`] whom this site serves. `terms` are the site's.
    pub fn members_at(&self, site: Site, terms: &Terms<'_>) -> Vec<CandidateId> {
        let admitted = self.admitted_at(site, terms).into_iter().map(CandidateId);
        admitted
            .filter(|id| terms.named.is_none_or(|named| named.contains(id)))
            .collect()
    }

    pub(crate) fn admitted_at(&self, site: Site, terms: &Terms<'_>) -> RoaringBitmap {
        match terms.exam {
            Some(exam) => self.served_by(site, exam) & self.registry.admitted(terms),
            None if site.venue.is_none() => self.registry.admitted(terms),
            None => RoaringBitmap::new(),
        }
    }

    /// The sittings of a site that run, or open within `ahead_ms`. Candidates with extra time sit on after the end, and a withdrawn
    /// paper may yet be replaced by a reserve.
    pub fn sittings_near(&self, site: Site, ahead_ms: i64, at: Instant) -> impl Iterator<Item = Terms<'_>> {
        let own = self
            .sittings_at(site)
            .map(move |(row, _)| self.terms(&row.sitting, site));
        own.filter(move |terms| terms.is_selected() && !terms.is_cancelled() && terms.is_near(ahead_ms, at))
    }

    /// Whether a node with this key is of that site. It lets a restored centre take back a node that joined after its backup.
    pub fn is_code_key(&self, site: Site, key: &Hash) -> bool {
        // This type compares in constant time.
        self.registry
            .code_key(site)
            .is_some_and(|own| blake3::Hash::from(own.0) == key.0)
    }

    /// Whether a node that was removed still knows the key of a site's hall and telephone codes.
    pub fn is_hall_key_exposed(&self, site: Site) -> bool {
        let row = self.registry.sites.rows.get(&site);
        row.is_some_and(|row| row.hall_generation < row.generation)
    }

    /// When a site's hall and telephone codes last changed; sheets that were printed earlier are void.
    pub fn hall_key_since(&self, site: Site) -> Option<Instant> {
        self.registry.sites.rows.get(&site)?.hall_key_since
    }

    /// Whether a site's hall codes changed after its sheets were last made.
    pub fn are_hall_sheets_void(&self, site: Site) -> bool {
        let row = self.registry.sites.rows.get(&site);
        row.and_then(|row| row.sheets_printed.zip(row.hall_key_since))
            .is_some_and(|(printed, changed)| printed < changed)
    }

    /// The site whose nodes serve the seats at a venue now: the venue if it has its own, and else its district.
    pub fn serving(&self, venue: Site) -> Site {
        self.registry.serving(venue)
    }

    /// When a node was removed.
    pub fn left_at(&self, node: NodeId) -> Option<Instant> {
        Some(self.registry.left.get(&node)?.at)
    }

    /// When a node joined. `None` for a district's own that joined before level 10, and for one that a restored centre took back.
    pub fn joined_at(&self, node: NodeId) -> Option<Instant> {
        let row = self.registry.sites.rows.get(&self.site_of_node(node)?)?;
        row.joined.get(&node).copied()
    }

    /// How many of an exam have their seat at this venue, whether or not it has its own nodes.
    pub fn count_seated(&self, venue: Site, exam: ExamId) -> u64 {
        self.registry
            .cohorts
            .at_venue(venue, exam)
            .map_or(0, RoaringBitmap::len)
    }

    /// The sites whose hall and telephone codes should change now.
    pub fn due_hall_keys(&self, at: Instant) -> Vec<Site> {
        let rows = self.registry.sites.rows.iter();
        let exposed = rows.filter(|(_, row)| row.hall_generation < row.generation);
        exposed
            .map(|(site, _)| *site)
            .filter(|site| self.may_renew_hall_key(*site, at))
            .collect()
    }

    fn may_renew_hall_key(&self, site: Site, at: Instant) -> bool {
        self.sittings_near(site, HALL_KEY_AHEAD_MS, at).next().is_none()
    }
}
