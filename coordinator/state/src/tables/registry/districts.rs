//! The districts. Their names are unique, ignoring case.

use protocol::ids::DistrictId;

use super::{DistrictRow, Registry};
use crate::model::{
    bounds::{DISTRICTS_MAX, NAME_BYTES_MAX, count_within, room, text},
    effects::{Changes, Outcome},
    rejection::Rejection,
};

const FORMER_NAMES_MAX: usize = 20;

impl Registry {
    pub(crate) fn add_district(&mut self, name: &str, changes: &mut Changes) -> Result<Outcome, Rejection> {
        let name = name.trim();
        text("the district's name", name, NAME_BYTES_MAX)?;
        room("districts", self.districts.len(), DISTRICTS_MAX)?;
        self.check_name_is_free(name, None)?;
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

    pub(crate) fn rename_district(
        &mut self,
        id: DistrictId,
        name: &str,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let name = name.trim();
        text("the district's name", name, NAME_BYTES_MAX)?;
        let old = self.known_district(id)?.name.clone();
        self.check_name_is_free(name, Some(id))?;
        if old == name {
            return Ok(Outcome::District(id));
        }
        let mut former = self.former_names(id).to_vec();
        former.push(old);
        former.retain(|former| !is_same_name(former, name));
        count_within("former names of a district", former.len(), FORMER_NAMES_MAX)?;
        self.former_district_names.put(changes, id, former);
        // Advance the revision, because the name is part of the district's feed.
        let (name, revision) = (name.to_owned(), self.bump(changes));
        self.districts.put(changes, id, DistrictRow { name, revision });
        Ok(Outcome::District(id))
    }

    /// Returns the districts' names, separated by commas.
    pub(crate) fn district_names<'a>(&self, ids: impl IntoIterator<Item = &'a DistrictId>) -> String {
        crate::model::wording::list(ids.into_iter().map(|id| {
            self.districts
                .get(id)
                .map_or_else(|| id.to_string(), |row| row.name.clone())
        }))
    }

    pub(crate) fn former_names(&self, id: DistrictId) -> &[String] {
        self.former_district_names.get(&id).map_or(&[], Vec::as_slice)
    }

    /// Refuses a name that any district but `except` has or had.
    fn check_name_is_free(&self, name: &str, except: Option<DistrictId>) -> Result<(), Rejection> {
        for (id, row) in self.districts.iter().filter(|(id, _)| Some(**id) != except) {
            if is_same_name(&row.name, name) {
                return Err(Rejection::DistrictNameTaken(name.into()));
            }
            if self
                .former_names(*id)
                .iter()
                .any(|former| is_same_name(former, name))
            {
                return Err(Rejection::DistrictNameTaken(format!(
                    "{} (formerly {name})",
                    row.name
                )));
            }
        }
        Ok(())
    }
}

fn is_same_name(one: &str, other: &str) -> bool {
    one.to_lowercase() == other.to_lowercase()
}
