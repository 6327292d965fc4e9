//! The districts. Their names are unique, whatever the capitals.

use protocol::ids::DistrictId;

use super::{DistrictRow, Registry};
use crate::{
    bounds::{DISTRICTS_MAX, NAME_BYTES_MAX, room, text},
    effects::{Changes, Outcome},
    rejection::Rejection,
};

impl Registry {
    pub(crate) fn add_district(&mut self, name: &str, changes: &mut Changes) -> Result<Outcome, Rejection> {
        let name = name.trim();
        text("the district's name", name, NAME_BYTES_MAX)?;
        room("districts", self.districts.len(), DISTRICTS_MAX)?;
        let folded = name.to_lowercase();
        if self
            .districts
            .values()
            .any(|row| row.name.to_lowercase() == folded)
        {
            return Err(Rejection::DistrictNameTaken(name.into()));
        }
        let revision = self.bump(changes);
        let id = self.count(changes, |counters| {
            counters.district = DistrictId(counters.district.0 + 1);
            counters.district
        });
        let row = DistrictRow {
            name: name.into(),
            revision,
        };
        self.districts.put(changes, id, row);
        Ok(Outcome::District(id))
    }
}
