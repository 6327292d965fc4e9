//! The public addresses of the districts' own nodes, to which portals and other sites' nodes give links. They are
//! derived from what the nodes have registered, and are not stored.

use std::collections::BTreeMap;

use protocol::{site::Site, time::Instant};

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

impl State {
    /// Returns the public URLs of a site's nodes, oldest node first. A venue has none, because its nodes are for its
    /// own halls.
    pub fn public_urls(&self, site: Site) -> Vec<String> {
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

    /// Returns the list before `command` is applied, or `None` if it need not be compared afterwards.
    ///
    /// Deliveries are frequent, and change no address. A node that a restored centre takes back is on the portals
    /// already, and a new revision would replace their notices with the backup's.
    pub(crate) fn exam_servers_before(&self, command: &Command) -> Option<Listed> {
        let is_skipped = matches!(
            command,
            Command::Frames { .. } | Command::NoteHead(_) | Command::TakeBack { .. }
        );
        let board = self.subjects.portal.board.get(&());
        let has_portal = board.is_some_and(|board| !board.portals.is_empty());
        (has_portal && !is_skipped).then(|| self.listed_exam_servers())
    }

    /// Raises the board file's revision if a command has changed the list, so that the portals get it.
    pub(crate) fn revise_exam_servers(&mut self, before: Option<Listed>, at: Instant, changes: &mut Changes) {
        if before.is_some_and(|before| before != self.listed_exam_servers()) {
            super::command::change_board(self, at, changes, |_| ());
        }
    }
}
