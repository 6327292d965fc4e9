//! Sittings by batch: sittings outside any exam, which admitted a batch of the roster. An adopted sitting belongs to
//! its exam, and is not one of them.

use protocol::{ids::PaperRef, sitting::Sitting, time::Instant};

use crate::{state::State, tables::registry::Terms};

impl State {
    /// Returns the sittings by batch that somebody could begin or be sitting at `now` or later. The finish of an
    /// upgrade waits for them. A sitting counts until one duration after its end, which is the most extra time that a
    /// candidate can have.
    pub fn open_sittings_by_batch(&self, now: Instant) -> Vec<&Sitting> {
        let is_open = |sitting: &&Sitting| {
            let is_over = |ends: Instant| ends.plus_ms(sitting.duration_ms.into()) <= now;
            let is_open_at = |terms: Terms<'_>| {
                // Nodes act on a change even if the centre has lost it in a restore.
                let amendment = &self.with_lost(sitting, terms.site);
                let terms = Terms { amendment, ..terms };
                terms.takes_place() && !is_over(terms.ends())
            };
            !is_over(self.last_close(sitting)) && self.district_terms(sitting).any(is_open_at)
        };
        self.sittings_in(None).filter(is_open).collect()
    }

    /// Whether a paper has sittings, and all of them are by batch.
    pub(crate) fn is_paper_by_batch(&self, paper: PaperRef) -> bool {
        let mut sittings = self.sittings_on(paper).peekable();
        sittings.peek().is_some() && sittings.all(|one| one.exam_name().is_none())
    }
}
