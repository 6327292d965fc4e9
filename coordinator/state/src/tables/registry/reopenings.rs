//! Orders to reopen attempts, as stored for a site's feed. Only nodes write to attempts, so the centre sends them an
//! order.

use protocol::{feed::Reopening, ids::Revision, site::Site, time::Instant};
use serde::{Deserialize, Serialize};

use super::Registry;
use crate::model::{
    bounds::{REASON_BYTES_MAX, REOPENINGS_MAX, room, text},
    effects::{Changes, Outcome},
    rejection::Rejection,
};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ReopeningsRow {
    pub(crate) revision: Revision,
    pub(crate) orders: Vec<Reopening>,
}

impl Registry {
    /// Adds an order to reopen an attempt, replacing any earlier order for the same attempt. Expired orders are
    /// dropped.
    pub(crate) fn reopen(
        &mut self,
        site: Site,
        order: &Reopening,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        self.known_district(site.district)?;
        text("the reason", &order.why, REASON_BYTES_MAX)?;
        let held = self.reopenings_at(site);
        let mut orders = held.map_or_default(|row| row.orders.clone());
        orders.retain(|other| other.lapses > at && other.attempt != order.attempt);
        room(
            "exams of one district that are opened again at a time",
            orders.len(),
            REOPENINGS_MAX,
        )?;
        orders.push(order.clone());
        let revision = self.bump(changes);
        let row = ReopeningsRow { revision, orders };
        match site.venue {
            Some(_) => self.sites.reopenings.put(changes, site, row),
            None => self.reopenings.put(changes, site.district, row),
        }
        Ok(Outcome::Done)
    }

    pub(crate) fn reopenings_at(&self, site: Site) -> Option<&ReopeningsRow> {
        match site.venue {
            Some(_) => self.sites.reopenings.get(&site),
            None => self.reopenings.get(&site.district),
        }
    }
}
