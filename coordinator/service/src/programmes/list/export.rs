//! Writes a programme's people as the rows of a file that can be imported again.

use std::collections::BTreeMap;

use import::spreadsheet;
use ops_api::{
    Document,
    download::{CSV, XLSX},
    programmes::list::ExportList,
};
use protocol::ids::{CandidateId, DistrictId};
use state::{State, examiners::ExaminerId, programme_lists::Member};

use crate::{Caller, Handler, Service, ServiceError, blocking, lookup};

/// The headers that precede those of the further columns.
const HEADERS: [&str; 6] = ["ID", "Name", "District", "Trainer", "Batch", "Extra time"];

/// The names of districts and trainers.
pub(super) struct Names {
    pub(super) districts: BTreeMap<DistrictId, String>,
    pub(super) trainers: BTreeMap<ExaminerId, String>,
}

impl Names {
    pub(super) fn new(state: &State, members: &[Member]) -> Self {
        let mut trainers = BTreeMap::new();
        for id in members.iter().filter_map(|one| one.group.trainer) {
            trainers
                .entry(id)
                .or_insert_with(|| state.examiner_name(id).to_owned());
        }
        let districts = state
            .districts()
            .map(|(id, row)| (id, row.name.clone()))
            .collect();
        Self { districts, trainers }
    }

    pub(super) fn district(&self, id: DistrictId) -> &str {
        self.districts.get(&id).map_or("", String::as_str)
    }

    /// Returns each of a person's cells with its header. `new_trainer` stands in for a trainer who has no account yet.
    pub(super) fn cells<'a>(&self, one: &'a Member, new_trainer: &str) -> Vec<(&'a str, String)> {
        let trainer = one.group.trainer.and_then(|id| self.trainers.get(&id));
        let own = [
            one.row.id.as_str(),
            &one.name,
            self.district(one.group.district),
            trainer.map_or(new_trainer, String::as_str),
            &one.group.batch,
            &one.extra_time.to_string(),
        ]
        .map(str::to_owned);
        let further = one
            .row
            .columns
            .iter()
            .map(|(header, cell)| (header.as_str(), cell.clone()));
        HEADERS.into_iter().zip(own).chain(further).collect()
    }
}

impl Handler for ExportList {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let programme = lookup::programme(&service, &self.programme)?;
        let is_workbook = match self.format.as_deref() {
            None | Some("xlsx") => true,
            Some("csv") => false,
            Some(_) => return Err(ServiceError::bad_request("give the format `xlsx` or `csv`")),
        };
        let write = move || {
            let (members, names) = service.centre.read(|state| {
                let all = state.members_from(programme, CandidateId(0)).map(|(_, one)| one);
                let members: Vec<_> = all.filter(|one| !one.is_removed).cloned().collect();
                let names = Names::new(state, &members);
                (members, names)
            });
            // An import gives everybody the same further columns.
            let further = members.first().into_iter().flat_map(|one| &one.row.columns);
            let header: Vec<&str> = HEADERS
                .into_iter()
                .chain(further.map(|(own, _)| own.as_str()))
                .collect();
            let cells = |one| {
                names
                    .cells(one, "")
                    .into_iter()
                    .map(|(_, cell)| cell)
                    .collect::<Vec<_>>()
            };
            let rows = members.iter().map(cells);
            if is_workbook {
                let bytes = export::sheet::table(&header, &[], rows).map_err(ServiceError::fault)?;
                return Ok(Document::new(XLSX, bytes));
            }
            let header = header.iter().map(ToString::to_string).collect();
            let text = spreadsheet::rows(std::iter::once(header).chain(rows)).map_err(ServiceError::fault)?;
            // Excel reads a CSV file as UTF-8 only if it begins with a byte order mark.
            Ok(Document::new(CSV, ["\u{feff}".as_bytes(), &text].concat()))
        };
        blocking::run(write).await?
    }
}
