//! Lists, adds and renames districts, and resolves the district that a request names.
//!
//! The submodules export a site's feed as a file, and look up the locations that alarms name.

mod bundle;
pub(crate) mod place;

use std::collections::BTreeSet;

use lists::application_file::Known;
use ops_api::{
    DistrictRow, Permission,
    machines::{
        districts::{AddDistrict, ListDistricts, RenameDistrict},
        settled::Settled,
    },
};
use protocol::ids::DistrictId;
use state::{Command, Outcome, State};

use crate::{Caller, Handler, Service, ServiceError};

/// The keyword that stands for all current districts in a list of districts.
pub(crate) const ALL: &str = "all";

impl Handler for ListDistricts {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (mut rows, scope) = (service.centre.read(rows), caller.scope(Permission::Overview));
        rows.retain(|row| scope.sees(DistrictId(row.id)));
        if caller.examiner().is_some() {
            // The count includes the board's candidates, and those of other examiners.
            for row in &mut rows {
                row.candidates = 0;
            }
        }
        Ok(rows)
    }
}

impl Handler for AddDistrict {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let is_asked = |row: &DistrictRow| row.name == self.body.name.trim();
        if let Some(now) = service.centre.read(rows).into_iter().find(is_asked) {
            return Ok(Settled { now, changed: false });
        }
        let command = Command::AddDistrict { name: self.body.name };
        let Outcome::District(id) = service.propose(&caller, command).await? else {
            return Err(ServiceError::fault("adding a district gave an unexpected answer"));
        };
        let row = |state: &State| rows(state).into_iter().find(|row| row.id == id.0);
        Ok(Settled {
            now: service.wait_until_applied(row).await?,
            changed: true,
        })
    }
}

impl Handler for RenameDistrict {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (district, name) = (find(&service, &self.district)?, self.body.name.trim());
        // Refuse names that a list of districts would misread. Former names stay reserved, so the damage would be
        // permanent.
        if name.parse::<u64>().is_ok() || name.eq_ignore_ascii_case(ALL) || name.contains(',') {
            return Err(ServiceError::bad_request(format!(
                "`{name}` would mean other districts in a list; choose a name that is no number, is not `{ALL}` and has no comma"
            )));
        }
        let command = Command::RenameDistrict {
            district,
            name: name.to_owned(),
        };
        service.propose(&caller, command).await?;
        let is_renamed = |row: &DistrictRow| row.id == district.0 && row.name == name;
        service
            .wait_until_applied(|state| rows(state).into_iter().find(is_renamed))
            .await
    }
}

/// Finds a district by its current or a former name, ignoring case, or else by its number.
pub(crate) fn find(service: &Service, text: &str) -> Result<DistrictId, ServiceError> {
    let wanted = text.trim();
    let is_wanted = |name: &String| name.to_lowercase() == wanted.to_lowercase();
    service.centre.read(|state| {
        let by_name = state
            .districts()
            .find(|(id, row)| is_wanted(&row.name) || state.former_district_names(*id).iter().any(is_wanted));
        let found = by_name.or_else(|| state.districts().find(|(id, _)| id.to_string() == wanted));
        found.map(|(id, _)| id).ok_or_else(|| {
            let known: Vec<&str> = state.districts().map(|(_, row)| row.name.as_str()).collect();
            ServiceError::not_found(format!(
                "there is no district `{wanted}`; known are: {}",
                known.join(", ")
            ))
        })
    })
}

pub(crate) fn find_all(service: &Service, names: &[String]) -> Result<BTreeSet<DistrictId>, ServiceError> {
    names.iter().map(|name| find(service, name)).collect()
}

/// Returns what a file's reader needs to recognise the names of districts.
pub(crate) fn known(state: &State) -> Known {
    let districts = state.districts().map(|(id, row)| DistrictRow {
        id: id.0,
        name: row.name.clone(),
        former_names: state.former_district_names(id).to_vec(),
        candidates: 0,
        nodes: 0,
    });
    Known {
        exams: Vec::new(),
        districts: districts.collect(),
        meanings: state.meanings().cloned().collect(),
    }
}

fn rows(state: &State) -> Vec<DistrictRow> {
    let people = state.people_by_district();
    let rows = state.districts().map(|(id, row)| {
        let nodes = state.sites_in(id).flat_map(|site| state.nodes_at(site));
        DistrictRow {
            id: id.0,
            name: row.name.clone(),
            former_names: state.former_district_names(id).to_vec(),
            candidates: people.get(&id).copied().unwrap_or_default(),
            nodes: nodes.filter(|(_, node)| node.contact.is_some()).count() as u64,
        }
    });
    rows.collect()
}
