//! The addresses to which portals and other sites' nodes give links: the districts' own nodes, and the portal that takes
//! objections. Candidates type their access codes there, and one engineer can state any address, so officers approve each.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{site::Site, time::Instant};

use super::command::APPROVED_LEVEL;
use crate::{
    model::{command::Command, effects::Changes},
    state::State,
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
    /// The name of the district whose node has the address, or `None` for the portal that takes objections.
    pub district: Option<String>,
    pub is_approved: bool,
}

/// The links before a command.
pub(crate) struct LinksBefore {
    all: Vec<Link>,
    listed: Listed,
}

impl State {
    /// Whether candidates may be given a link to `url`.
    pub fn may_link_to(&self, url: &str) -> bool {
        let approved = self.subjects.portal.approved_links.get(&());
        self.level() < APPROVED_LEVEL || approved.is_some_and(|all| all.contains(url))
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
        let board = self.subjects.portal.board.get(&());
        let portals = board.map_or(&[][..], |board| &board.portals);
        let others_link_to = portals
            .iter()
            .find(|one| one.takes_objections && portals.len() > 1);
        nodes
            .chain(others_link_to.map(|one| link(one.url.clone(), None)))
            .collect()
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
    /// already, and a new revision would replace their notices with the backup's.
    pub(crate) fn exam_servers_before(&self, command: &Command) -> Option<LinksBefore> {
        let is_skipped = matches!(
            command,
            Command::Frames { .. } | Command::NoteHead(_) | Command::TakeBack { .. }
        );
        let board = self.subjects.portal.board.get(&());
        let has_portal = board.is_some_and(|board| !board.portals.is_empty());
        let has_links = has_portal || self.subjects.portal.approved_links.get(&()).is_some();
        (has_links && !is_skipped).then(|| LinksBefore {
            all: self.links(),
            listed: self.listed_exam_servers(),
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
        let portal_waits = |all: &[Link]| all.iter().any(|one| one.district.is_none() && !one.is_approved);
        if before.listed != self.listed_exam_servers() || portal_waits(&before.all) != portal_waits(&after) {
            super::command::change_board(self, at, changes, |_| ());
        }
    }

    pub(super) fn approve_links(&mut self, urls: &BTreeSet<String>, changes: &mut Changes) {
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
