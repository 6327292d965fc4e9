//! Venues with their own nodes: inviting those nodes, and finding which site serves which candidate. [`protocol::site`]
//! defines a site.
//!
//! A venue's nodes serve only exams. A sitting that belongs to no exam is always served by the district's own nodes.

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

/// A site's hall codes are not renewed if a sitting is running or opens within this time, because nobody could print
/// and hand out new sheets.
const HALL_KEY_AHEAD_MS: i64 = 12 * 3_600_000;

impl State {
    /// Whether each site has its own keys, which venues need before they can have nodes.
    pub fn has_site_keys(&self) -> bool {
        self.registry.has_site_keys()
    }

    /// Returns the site of a node, whether it is planned, joined or removed.
    pub fn site_of_node(&self, node: NodeId) -> Option<Site> {
        self.registry.site_of_node(node)
    }

    /// Returns a site's planned and joined nodes.
    pub fn nodes_at(&self, site: Site) -> impl Iterator<Item = (NodeId, &NodeRow)> {
        self.registry.nodes_at(site)
    }

    /// Returns all nodes that a site ever had, including removed ones, whose logs still belong to the site.
    pub fn nodes_ever_at(&self, site: Site) -> impl Iterator<Item = NodeId> {
        self.registry.nodes_ever_at(site)
    }

    /// Whether `site` is a venue that has an invited or joined node.
    pub fn has_own_nodes(&self, site: Site) -> bool {
        site.venue.is_some() && self.registry.serving(site) == site
    }

    /// Returns the district's own site, followed by its venues that have their own nodes.
    pub fn sites_in(&self, district: DistrictId) -> impl Iterator<Item = Site> {
        self.registry.sites_in(district)
    }

    /// Returns the sites whose feed has a sitting: each of its districts' own sites, and those venues with their own
    /// nodes that serve or served candidates of its exam.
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

    /// Returns a site's display name, such as `Pune` or `Modern College (Pune)`.
    pub fn site_name(&self, site: Site) -> String {
        let district = self.registry.district_names([&site.district]);
        match self.venue_name(site) {
            Some(venue) => format!("{venue} ({district})"),
            None => district,
        }
    }

    /// Returns the site that serves a venue's halls in `exam`, or in a sitting outside any exam if `exam` is `None`.
    pub fn site_serving(&self, exam: Option<ExamId>, district: DistrictId, venue: &str) -> Site {
        match exam {
            Some(_) => self.registry.serving(Venue::site_named(district, venue)),
            None => district.into(),
        }
    }

    /// Returns the site at which a candidate can begin `exam`, or a sitting outside any exam if `exam` is `None`.
    pub fn site_of_candidate(&self, exam: Option<ExamId>, id: CandidateId) -> Option<Site> {
        match exam {
            Some(exam) => self.registered(exam, id)?.site(),
            None => Some(self.roster_entry(id)?.district.into()),
        }
    }

    pub(crate) fn site_of_attempt(&self, attempt: AttemptKey) -> Option<Site> {
        self.site_of_candidate(self.sitting(attempt.sitting)?.exam(), attempt.candidate)
    }

    /// Returns the subset of a sitting's [`Self::members`] that `site` serves. `terms` must describe the sitting at
    /// that site.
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

    /// Returns a site's sittings that are running or open within `ahead_ms`. It allows for extra time after the end,
    /// and includes sittings whose paper is withdrawn, because a reserve may yet replace it.
    pub fn sittings_near(&self, site: Site, ahead_ms: i64, at: Instant) -> impl Iterator<Item = Terms<'_>> {
        let own = self
            .sittings_at(site)
            .map(move |(row, _)| self.terms(&row.sitting, site));
        own.filter(move |terms| terms.is_selected() && !terms.is_cancelled() && terms.is_near(ahead_ms, at))
    }

    /// Whether `key` is the site's key for hashing access codes, which proves that a node belongs to the site. A
    /// restored centre uses it to re-register a node that joined after the backup.
    pub fn is_code_key(&self, site: Site, key: &Hash) -> bool {
        // Convert to `blake3::Hash`, which compares in constant time.
        self.registry
            .code_key(site)
            .is_some_and(|own| blake3::Hash::from(own.0) == key.0)
    }

    /// Whether a removed node still knows the key for a site's hall and telephone codes.
    pub fn is_hall_key_exposed(&self, site: Site) -> bool {
        let row = self.registry.sites.rows.get(&site);
        row.is_some_and(|row| row.hall_generation < row.generation)
    }

    /// Returns when a site's hall and telephone codes last changed. Hall sheets that were printed earlier are void.
    pub fn hall_key_since(&self, site: Site) -> Option<Instant> {
        self.registry.sites.rows.get(&site)?.hall_key_since
    }

    /// Whether a site's hall codes changed after its sheets were last made.
    pub fn are_hall_sheets_void(&self, site: Site) -> bool {
        let row = self.registry.sites.rows.get(&site);
        row.and_then(|row| row.sheets_printed.zip(row.hall_key_since))
            .is_some_and(|(printed, changed)| printed < changed)
    }

    /// Returns the site whose nodes now serve a venue's seats: the venue itself if it has its own nodes, or else its
    /// district.
    pub fn serving(&self, venue: Site) -> Site {
        self.registry.serving(venue)
    }

    /// When a node was removed, or `None` if it was not.
    pub fn left_at(&self, node: NodeId) -> Option<Instant> {
        Some(self.registry.left.get(&node)?.at)
    }

    /// Returns when a node joined. It is `None` for a node that has not joined, a district's own node that joined
    /// before feature level 10, and a node that a restored centre re-registered.
    pub fn joined_at(&self, node: NodeId) -> Option<Instant> {
        let row = self.registry.sites.rows.get(&self.site_of_node(node)?)?;
        row.joined.get(&node).copied()
    }

    /// Returns how many of an exam's candidates have their seat at this venue, whether or not it has its own nodes.
    pub fn count_seated(&self, venue: Site, exam: ExamId) -> u64 {
        self.registry
            .cohorts
            .at_venue(venue, exam)
            .map_or(0, RoaringBitmap::len)
    }

    /// Returns the sites whose hall and telephone codes a removed node knows, and which have no sitting near enough to
    /// prevent their renewal.
    pub fn due_hall_keys(&self, at: Instant) -> Vec<Site> {
        let rows = self.registry.sites.rows.iter();
        let exposed = rows.filter(|(_, row)| row.hall_generation < row.generation);
        exposed
            .map(|(site, _)| *site)
            .filter(|site| self.may_renew_hall_key(*site, at))
            .collect()
    }

    fn may_renew_hall_key(&self, site: Site, at: Instant) -> bool {
        !self
            .sittings_near(site, HALL_KEY_AHEAD_MS, at)
            .any(|terms| self.delays_upkeep(terms.planned))
    }
}
