//! The addresses to which candidates are sent: the districts' own nodes by links, and the portals also by admit cards and
//! receipts. Candidates type their access codes there, and one engineer can state any address, so officers approve each.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{site::Site, time::Instant};

use super::{Portal, command::APPROVED_LEVEL};
use crate::{
    model::{command::Command, effects::Changes},
    state::State,
    subjects::access::Grant,
    tables::registry::public_url,
};

/// The feature level from which the portals' board file lists the districts.
const LISTED_LEVEL: u16 = 12;

/// A portal links to a district's first node, and to one more in case that does not open.
const LINKS_MAX: usize = 2;

/// The URLs of exam servers, by the name of their district.
type Listed = BTreeMap<String, Vec<String>>;

/// An address to which candidates would be sent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Link {
    pub url: String,
    /// The name of the district whose node has the address, or `None` for a portal.
    pub district: Option<String>,
    pub is_approved: bool,
}

/// The links before a command.
pub(crate) struct LinksBefore {
    all: Vec<Link>,
    listed: Listed,
    hides_objections_url: bool,
}

impl State {
    /// Whether candidates may be given a link to `url`.
    pub fn may_link_to(&self, url: &str) -> bool {
        self.level() < APPROVED_LEVEL
            || (self.has_approved_link(url) && !self.is_suspended(&Grant::Link(url.into())))
    }

    pub(crate) fn has_approved_link(&self, url: &str) -> bool {
        let approved = self.subjects.portal.approved_links.get(&());
        approved.is_some_and(|all| all.contains(url))
    }

    /// Returns every address that is linked, or would be once it is approved.
    pub fn links(&self) -> Vec<Link> {
        let link = |url: String, district: Option<&String>| Link {
            is_approved: self.may_link_to(&url),
            url,
            district: district.cloned(),
        };
        let nodes = self.districts().flat_map(|(id, row)| {
            let urls = self.stated_urls(id.into()).into_iter();
            urls.map(move |url| link(url, Some(&row.name)))
        });
        let portals = self.portals().iter().filter(|one| !self.is_own_portal(one));
        nodes
            .chain(portals.map(|one| link(one.url.clone(), None)))
            .collect()
    }

    /// Without TLS, a portal of one PC is the one behind its node, whose own address no candidate can reach.
    fn is_own_portal(&self, portal: &Portal) -> bool {
        self.is_one_pc() && portal.url.starts_with("http://")
    }

    /// Whether a portal may get files and be asked for objections.
    pub fn may_serve(&self, portal: &Portal) -> bool {
        let older = self.subjects.portal.older_urls.get(&());
        self.may_link_to(&portal.url)
            || self.is_own_portal(portal)
            || older.is_some_and(|all| all.contains(&portal.url))
    }

    /// Returns the portals that the centre may call with files and for objections.
    pub fn served_online_portals(&self) -> Vec<Portal> {
        let online = self.portals().iter().filter(|one| !one.is_offline);
        online.filter(|one| self.may_serve(one)).cloned().collect()
    }

    /// Lets the portals of an upgraded cluster go on working. `before` is the level before the upgrade.
    pub(crate) fn keep_older_portals(&mut self, before: u16, changes: &mut Changes) {
        let urls: BTreeSet<_> = self.portals().iter().map(|one| one.url.clone()).collect();
        if before < APPROVED_LEVEL && self.level() >= APPROVED_LEVEL && !urls.is_empty() {
            self.subjects.portal.older_urls.put(changes, (), urls);
        }
    }

    pub(super) fn remove_portal(&mut self, url: &str, at: Instant, changes: &mut Changes) {
        super::command::change_board(self, at, changes, |board| {
            board.portals.retain(|one| one.url != url);
        });
        let table = &mut self.subjects.portal.older_urls;
        if let Some(mut urls) = table.get(&()).cloned()
            && urls.remove(url)
        {
            table.put(changes, (), urls);
        }
    }

    /// Returns the portals that admit cards and receipts may name.
    pub fn approved_portals(&self) -> impl Iterator<Item = &Portal> {
        self.portals().iter().filter(|one| self.may_link_to(&one.url))
    }

    /// Whether the other portals must not link to the one that takes objections.
    pub fn hides_objections_url(&self) -> bool {
        let all = self.portals();
        all.len() > 1
            && all
                .iter()
                .any(|one| one.takes_objections && !self.may_link_to(&one.url))
    }

    fn portals(&self) -> &[Portal] {
        let board = self.subjects.portal.board.get(&());
        board.map_or(&[], |board| &board.portals)
    }

    /// Returns the approved public URLs of a site's nodes, oldest node first.
    pub fn public_urls(&self, site: Site) -> Vec<String> {
        let mut urls = self.stated_urls(site);
        urls.retain(|url| self.may_link_to(url));
        urls
    }

    /// A venue has no public URL, because its nodes are for its own halls.
    fn stated_urls(&self, site: Site) -> Vec<String> {
        let nodes = self.nodes_at(site).filter(|_| site.venue.is_none());
        let mut urls: Vec<_> = nodes
            .filter_map(|(_, row)| public_url(&row.contact.as_ref()?.candidate_url))
            .collect();
        urls.dedup();
        urls
    }

    /// Returns the districts that the portals list, each with at least one URL.
    pub fn listed_exam_servers(&self) -> Listed {
        let districts = self.districts().filter(|_| self.level() >= LISTED_LEVEL);
        let listed = districts.filter_map(|(id, row)| {
            let mut urls = self.public_urls(id.into());
            urls.truncate(LINKS_MAX);
            (!urls.is_empty()).then(|| (row.name.clone(), urls))
        });
        listed.collect()
    }

    /// Returns the links before `command` is applied, or `None` if they need not be compared afterwards.
    ///
    /// Deliveries are frequent, and change no address. A node that a restored centre takes back is on the portals
    /// already.
    pub(crate) fn exam_servers_before(&self, command: &Command) -> Option<LinksBefore> {
        let is_skipped = matches!(
            command,
            Command::Frames { .. } | Command::NoteHead(_) | Command::TakeBack { .. }
        );
        let has_links = !self.portals().is_empty() || self.subjects.portal.approved_links.get(&()).is_some();
        (has_links && !is_skipped).then(|| LinksBefore {
            all: self.links(),
            listed: self.listed_exam_servers(),
            hides_objections_url: self.hides_objections_url(),
        })
    }

    /// Raises the board file's revision if a command has changed what the portals link to. An address that was given up
    /// loses its approval, because its name may pass to a stranger.
    pub(crate) fn revise_exam_servers(
        &mut self,
        before: Option<LinksBefore>,
        at: Instant,
        changes: &mut Changes,
    ) {
        let Some(before) = before else { return };
        let after = self.links();
        if before.all != after
            && let Some(mut approved) = self.subjects.portal.approved_links.get(&()).cloned()
        {
            let has = |all: &[Link], url: &String| all.iter().any(|one| one.url == *url);
            approved.retain(|url| has(&after, url) || !has(&before.all, url));
            self.subjects.portal.approved_links.put(changes, (), approved);
        }
        if before.listed != self.listed_exam_servers()
            || before.hides_objections_url != self.hides_objections_url()
        {
            super::command::change_board(self, at, changes, |_| ());
        }
    }

    /// Approves a portal with its invitation, as long as there is no officer who could.
    pub(super) fn approve_without_officers(&mut self, portal: &Portal, changes: &mut Changes) {
        if !self.may_link_to(&portal.url) && !self.has_officers() && !self.is_one_pc() {
            self.approve_links(&[portal.url.clone()].into(), changes);
        }
    }

    pub(super) fn approve_links(&mut self, urls: &BTreeSet<String>, changes: &mut Changes) {
        let grants = urls.iter().cloned().map(Grant::Link);
        if self.has_officers() {
            self.remove_lone_grants(grants, changes);
        } else {
            self.add_lone_grants(grants, changes);
        }
        let table = &mut self.subjects.portal.approved_links;
        let all = table
            .get(&())
            .into_iter()
            .flatten()
            .chain(urls)
            .cloned()
            .collect();
        table.put(changes, (), all);
    }
}
