//! The list of debarred people: reading it, and the acts that change it. [`crate::prepare::namesakes`] matches
//! applicants against it.

mod change;

use exams::Debarment;
use import::spreadsheet;
use ops_api::{
    Paging,
    prepare::debarments::{
        ChangeDebarments, DebarmentList, DebarmentRow, ExportDebarments, ImportDebarments, ListDebarments,
        PreviewDebarment, PreviewDebarmentFile,
    },
};
use protocol::{ids::CandidateId, time::Instant, zone::Zone};
use state::{State, results::Approved};

use self::change::Change;
pub(crate) use self::change::preview_waiting;
use crate::{Caller, Handler, Service, ServiceError, blocking, prepare::namesakes::day_of};

const LISTED_MAX: usize = 100;
const HEADER: &str = "\u{feff}id,number,application,name,date_of_birth,mothers_name,until,reason,since\n";

impl Handler for ListDebarments {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let paging = Paging::new(self.skip, self.limit, LISTED_MAX)?;
        blocking::run(move || {
            let (mut rows, wanted) = (all_rows(&service), self.text.unwrap_or_default().to_lowercase());
            let ended = rows.iter().filter(|row| row.has_ended).count();
            let entry = wanted
                .strip_prefix("entry ")
                .and_then(|number| number.trim().parse::<u32>().ok());
            let zone = service.zone();
            rows.retain(|row| {
                entry.map_or_else(|| has_words(&zone, row, &wanted), |entry| entry == row.entry)
            });
            DebarmentList {
                total: rows.len(),
                ended,
                rows: paging.rows(rows.into_iter().rev()).collect(),
            }
        })
        .await
    }
}

impl Handler for ExportDebarments {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let zone = service.zone();
        let rows =
            blocking::run(move || spreadsheet::rows(all_rows(&service).iter().map(|row| cells(&zone, row))))
                .await?;
        Ok(blocking::csv(
            HEADER.into(),
            std::iter::once(rows.map_err(Into::into)),
        ))
    }
}

impl Handler for PreviewDebarment {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        blocking::run(move || Ok(Change::asked(&service, self.body)?.preview(&service))).await?
    }
}

impl Handler for ChangeDebarments {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let reader = service.clone();
        let change = blocking::run(move || Change::asked(&reader, self.body)).await??;
        change.approve(&service, &caller).await
    }
}

impl Handler for PreviewDebarmentFile {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let file = ImportDebarments {
            columns: self.columns,
            until: self.until,
            reason: self.reason,
            body: self.body,
        };
        blocking::run(move || Ok(Change::of_file(&service, file)?.preview(&service))).await?
    }
}

impl Handler for ImportDebarments {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let reader = service.clone();
        let change = blocking::run(move || Change::of_file(&reader, self)).await??;
        change.approve(&service, &caller).await
    }
}

/// Returns the candidate's debarments: entries with their candidate number, and entries without one that have their
/// application number and no conflicting name. Entries that match only by name are left out, because they may be
/// somebody else's.
pub(crate) fn of_candidate(state: &State, id: CandidateId, now: Instant) -> Vec<DebarmentRow> {
    let own: Vec<_> = state
        .exams_of(id)
        .iter()
        .filter_map(|exam| Some(&state.registered(*exam, id)?.registration))
        .collect();
    let has_application = |one: &Debarment| {
        !one.application.is_empty()
            && own.iter().any(|held| {
                held.application == one.application
                    && (one.name.is_empty() || held.confirms(&one.name, &one.date_of_birth))
            })
    };
    let today = day_of(state.zone(), now);
    state
        .debarments()
        .filter(|(_, held)| {
            held.value
                .number
                .map_or_else(|| has_application(&held.value), |number| number == id)
        })
        .map(|held| row(held, &today))
        .collect()
}

fn all_rows(service: &Service) -> Vec<DebarmentRow> {
    let today = day_of(&service.zone(), service.now());
    service
        .centre
        .read(|state| state.debarments().map(|held| row(held, &today)).collect())
}

fn row((entry, held): (u32, &Approved<Debarment>), today: &str) -> DebarmentRow {
    DebarmentRow {
        entry,
        person: held.value.clone(),
        has_ended: held.value.has_ended(today),
        by: held.by.clone(),
        at: held.at.0,
    }
}

fn has_words(zone: &Zone, row: &DebarmentRow, wanted: &str) -> bool {
    wanted.is_empty() || {
        let text = cells(zone, row).join(" ").to_lowercase();
        wanted.split_whitespace().all(|word| text.contains(word))
    }
}

fn cells(zone: &Zone, row: &DebarmentRow) -> Vec<String> {
    let one = row.person.clone();
    vec![
        row.entry.to_string(),
        one.number.map_or_default(|id| id.to_string()),
        one.application,
        one.name,
        one.date_of_birth,
        one.mothers_name,
        one.until,
        one.reason,
        day_of(zone, Instant(row.at)),
    ]
}
