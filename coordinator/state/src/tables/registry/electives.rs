//! The electives that papers offer.

use std::collections::BTreeSet;

use protocol::{
    choices::{ElectiveItems, PAPER_ELECTIVES_MAX},
    hash::Hash,
    limits::ITEMS_MAX,
};

use super::Registry;
use crate::model::{
    bounds::{count_within, room},
    effects::{Changes, Outcome},
    rejection::Rejection,
};

impl Registry {
    pub(crate) fn set_electives(
        &mut self,
        blob: Hash,
        electives: &ElectiveItems,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        // Allow twice as many rows as papers, because an interrupted import leaves a row without a paper.
        room(
            "papers with electives",
            self.electives.len(),
            2 * self.capacity().papers,
        )?;
        count_within("electives of a paper", electives.0.len(), PAPER_ELECTIVES_MAX)?;
        count_within("items", electives.0.values().map(BTreeSet::len).sum(), ITEMS_MAX)?;
        self.electives.put(changes, blob, electives.clone());
        Ok(Outcome::Done)
    }
}
