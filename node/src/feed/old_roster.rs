//! The roster that releases up to 0.8.0 sent to nodes, and that stored feeds and old bundles still contain. Its
//! documents must stay decodable: one that is not would look like a torn end of the documents' file, and cut off every
//! later paper and key. They never reach the catalogue, and are not listed to the centre.

use std::io;

use protocol::{
    feed::{Document, DocumentKey},
    roster::Candidate,
};

use super::{Catalogue, Disk, Documents, Stored};

/// Returns whether `key` is a page of the roster, or of its needs, seats or choices.
pub(super) fn covers(key: DocumentKey) -> bool {
    matches!(
        key,
        DocumentKey::Roster(_) | DocumentKey::Needs(_) | DocumentKey::Seats(_) | DocumentKey::Choices(_)
    )
}

/// Removes the roster's pages from `documents`, and returns them.
pub(super) fn take(documents: &mut Documents) -> Vec<Stored> {
    let pages = documents.extract_if(.., |key, _| covers(*key));
    pages.map(|(_, page)| page).collect()
}

impl Disk {
    /// Rewrites the documents' file without the roster's `pages`. Its people who are in no exam become former
    /// candidates, so that their names and photos are erased like those of anybody who has left.
    pub(super) fn drop_roster(&mut self, pages: &[Stored]) -> io::Result<()> {
        let catalogue = self.catalogue(&Catalogue::default());
        let people = pages
            .iter()
            .flat_map(|page| match page.peek().into_owned().document {
                Document::Roster(page) => page.candidates,
                _ => Vec::new(),
            });
        // An entrant has no batch, so any batch tells `eligibility::is_needed` that no exam waits for this person.
        let former = people
            .filter(|one| !catalogue.knows(one.id))
            .map(|one| Candidate {
                batch: "roster".to_owned(),
                ..one
            });
        self.former.extend(former)?;
        self.file.write_anew(&self.documents)
    }
}
