//! Exports an exam's lists, as CSV or as a workbook. The lists `registrations` and `details` can be imported again.

use std::collections::BTreeSet;

use exams::{Registration, fold};
use import::spreadsheet;
use ops_api::{Download, download::XLSX, prepare::exams::ExportExam};
use protocol::{
    choices,
    exam::ExamId,
    ids::{CandidateId, DistrictId},
    needs,
    sitting::Sitting,
};
use state::{State, exam::Exam};

use super::{district_name, walk};
use crate::{
    Caller, Handler, Remedy, Service, ServiceError, attempt_scan, blocking, lookup,
    machines::districts,
    query::{CANDIDATES_AT_ONCE, shortfalls},
};

const REGISTRATIONS: &[&str] = &[
    "number",
    "application",
    "name",
    "district",
    "sitting",
    "venue",
    "hall",
    "seat",
    "medium",
    "electives",
    "category",
];
const DETAILS: &[&str] = &[
    "preference",
    "roll",
    "disability",
    "extra_minutes_per_hour",
    "needs",
    "gender",
    "date_of_birth",
    "mothers_name",
];
/// The columns of the seating list. It is posted on the hall's door, so it has no personal details except the name.
const SEATING: &[&str] = &[
    "district",
    "venue",
    "sitting",
    "hall",
    "seat",
    "number",
    "application",
    "name",
];

#[derive(Clone, Copy, PartialEq, Eq)]
enum List {
    Registrations,
    Details,
    Seating,
    Unseated,
    Absentees,
}

/// A filter on candidates by district, by venue name, or by both.
pub(super) struct Area {
    district: Option<DistrictId>,
    venue: Option<String>,
}

impl Area {
    pub(super) fn new(
        service: &Service,
        district: Option<String>,
        venue: Option<String>,
    ) -> Result<Self, ServiceError> {
        let district = district.map(|name| districts::find(service, &name)).transpose()?;
        Ok(Self {
            district,
            venue: venue.map(|name| fold(&name)),
        })
    }

    /// Returns the exam's candidates in the area's district. Use [`Self::has`] to filter by venue as well.
    pub(super) fn candidates(&self, service: &Service, exam: ExamId) -> Vec<CandidateId> {
        service
            .centre
            .read(|state| state.candidates_in(exam, self.district))
    }

    /// Fails if no imported venue has the area's venue name. Call it only if nobody is seated there, because a seating
    /// list may name a venue that was never imported.
    pub(super) fn check_venue(&self, service: &Service) -> Result<(), ServiceError> {
        let Some(name) = &self.venue else { return Ok(()) };
        let is_named = |venue: &&exams::Venue| {
            fold(&venue.name) == *name && self.district.is_none_or(|district| district == venue.district)
        };
        if service.centre.read(|state| state.venues().iter().any(is_named)) {
            return Ok(());
        }
        Err(ServiceError::not_found(format!("there is no exam centre {name}")).remedy(Remedy::ListVenues))
    }

    pub(super) fn has(&self, one: &Registration) -> bool {
        self.venue
            .as_ref()
            .is_none_or(|venue| *venue == fold(&one.seat.hall.centre))
    }
}

impl Handler for ExportExam {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let is_whole = self.district.is_none() && self.venue.is_none();
        let (exam, area) = (
            lookup::exam(&service, &self.exam)?,
            Area::new(&service, self.district, self.venue)?,
        );
        let (list, columns) = match self.list.as_deref().unwrap_or("registrations") {
            "registrations" => (List::Registrations, REGISTRATIONS.to_vec()),
            "details" => (List::Details, [REGISTRATIONS, DETAILS].concat()),
            "seating" => (List::Seating, SEATING.to_vec()),
            "unseated" => (List::Unseated, REGISTRATIONS.to_vec()),
            "absentees" => (List::Absentees, REGISTRATIONS.to_vec()),
            "changes" if is_whole => {
                let rows = crate::close::differences::table(service.centre.clone(), exam.id());
                return download(crate::close::differences::COLUMNS.to_vec(), rows, self.workbook).await;
            }
            "changes" => {
                return Err(ServiceError::bad_request(
                    "the list of changes covers the whole exam; leave the district and the exam centre out",
                ));
            }
            other => {
                let lists = "registrations, details, seating, unseated, absentees or changes";
                return Err(ServiceError::bad_request(format!(
                    "there is no list `{other}`; ask for {lists}"
                )));
            }
        };
        let absent = if list == List::Absentees {
            absentees(&service, &exam).await?
        } else {
            BTreeSet::new()
        };
        let (exam, worker) = (exam.id(), service.clone());
        let ids = blocking::run(move || select(&worker, exam, &area, list, &absent)).await??;
        let header = columns.clone();
        let rows = blocking::split(ids, CANDIDATES_AT_ONCE).map(move |ids| {
            let mut rows = Vec::with_capacity(ids.len());
            let timetable = (list == List::Seating).then(|| service.centre.read(State::timetable));
            walk(&service, exam, &ids, |state, id, one| {
                // Only the seating list shows resits. The other lists are meant to be imported again, and a
                // registration never names a resit as its sitting.
                let sitting = match &timetable {
                    Some(timetable) => state.seated_for(timetable, (exam, id), one),
                    None => state.sitting_of(exam, one),
                };
                rows.push(
                    columns
                        .iter()
                        .map(|column| cell(state, (id, sitting), one, column))
                        .collect(),
                );
            });
            rows
        });
        download(header, rows, self.workbook).await
    }
}

async fn download(
    header: Vec<&'static str>,
    rows: impl Iterator<Item = Vec<Vec<String>>> + Send + 'static,
    is_workbook: bool,
) -> Result<Download, ServiceError> {
    if !is_workbook {
        let header = spreadsheet::rows([header]).map_err(ServiceError::fault)?;
        return Ok(blocking::table(header, rows.map(Ok)));
    }
    let workbook =
        blocking::run(move || export::sheet::table(&header, &["number", "sitting"], rows.flatten())).await?;
    Ok(Download::new(
        XLSX,
        std::iter::once(Ok(workbook.map_err(ServiceError::fault)?)),
    ))
}

/// Returns the list's candidates, in the list's order. Blocks the thread.
fn select(
    service: &Service,
    exam: ExamId,
    area: &Area,
    list: List,
    absent: &BTreeSet<CandidateId>,
) -> Result<Vec<CandidateId>, ServiceError> {
    let timetable = service.centre.read(State::timetable);
    let (mut found, mut is_venue_used) = (Vec::new(), false);
    walk(
        service,
        exam,
        &area.candidates(service, exam),
        |state, id, one| {
            let is_listed = match list {
                List::Registrations | List::Details => true,
                List::Seating => one.is_seated(),
                List::Unseated => !one.is_seated(),
                List::Absentees => absent.contains(&id),
            };
            is_venue_used |= area.has(one);
            if is_listed && area.has(one) {
                // Shorter labels first, so that seat 9 comes before seat 10.
                let natural = |text: &str| (text.len(), text.to_owned());
                let place = (list == List::Seating).then(|| {
                    let venue = (
                        fold(&district_name(state, one.district)),
                        one.seat.hall.centre.clone(),
                    );
                    Box::new((
                        venue,
                        state.seated_for(&timetable, (exam, id), one),
                        natural(&one.seat.hall.name),
                        natural(&one.seat.label),
                    ))
                });
                found.push((place, id));
            }
        },
    );
    if !is_venue_used {
        area.check_venue(service)?;
    }
    found.sort_unstable();
    Ok(found.into_iter().map(|(_, id)| id).collect())
}

/// Returns the candidates whose sitting has closed and who began none of the exam's sittings, as far as the nodes have
/// delivered. An annulled attempt does not excuse absence from a later resit.
async fn absentees(service: &Service, exam: &Exam) -> Result<BTreeSet<CandidateId>, ServiceError> {
    let (worker, exam_id) = (service.clone(), exam.id());
    let orders = blocking::run(move || crate::publish::results::adjustments_of(&worker, exam_id)).await??;
    let (now, mut absent, mut begun, mut has_closed) =
        (service.now(), BTreeSet::new(), BTreeSet::new(), false);
    let originals: Vec<Sitting> = service.centre.read(|state| {
        let is_original = |one: &&Sitting| {
            state
                .original_of(one.id)
                .is_ok_and(|original| original.id == one.id)
        };
        state.sittings_of(exam).filter(is_original).cloned().collect()
    });
    for original in &originals {
        let closed: std::collections::BTreeMap<_, _> = service.centre.read(|state| {
            let sites = state.all_terms(original).map(|terms| terms.site);
            sites
                .map(|site| (site, state.closed_at(original, site, now).is_some()))
                .collect()
        });
        has_closed |= closed.values().any(|is_closed| *is_closed);
        attempt_scan::visit(service, original, |_, sitter| {
            if sitter.begun.is_some() {
                absent.remove(&sitter.id);
                if orders.annulment(original.id, sitter.id).is_none() {
                    begun.insert(sitter.id);
                }
            } else if closed
                .get(&sitter.site)
                .or_else(|| closed.get(&sitter.district.into()))
                == Some(&true)
            {
                absent.insert(sitter.id);
            }
        })
        .await?;
        // Nobody counts as absent while their site has not delivered.
        crate::exam_day::deliveries::await_confirmations(service, &[original.id].into(), None).await;
        let undelivered = service
            .centre
            .read(|state| shortfalls::undelivered_candidates(state, original, now));
        absent.retain(|id| !undelivered.contains(id.0));
    }
    if !has_closed {
        return Err(ServiceError::conflict(format!(
            "no sitting of exam {} has closed, so nobody is absent yet",
            exam.name
        )));
    }
    Ok(&absent - &begun)
}

/// Formats extra time as minutes per hour. It uses whole minutes if an import would round them up to the same
/// `permille`, and otherwise the exact value: one thousandth is 0.06 minutes.
fn minutes_per_hour(permille: u16) -> String {
    let (permille, whole) = (u32::from(permille), u32::from(permille) * 60 / 1000);
    match permille {
        0 => String::new(),
        _ if (whole * 1000).div_ceil(60) == permille => whole.to_string(),
        _ => format!("{:.2}", f64::from(permille) * 0.06),
    }
}

fn cell(
    state: &State,
    (id, sitting): (CandidateId, Option<protocol::ids::SittingId>),
    one: &Registration,
    column: &str,
) -> String {
    match column {
        "number" => id.to_string(),
        "application" => one.application.clone(),
        "name" => one.name.clone(),
        "district" => district_name(state, one.district),
        "sitting" => sitting.map_or_default(|id| id.to_string()),
        "venue" => one.seat.hall.centre.clone(),
        "hall" => one.seat.hall.name.clone(),
        "seat" => one.seat.label.clone(),
        "medium" => one.choices.medium.clone(),
        "electives" => choices::listed(&one.choices.electives),
        "category" => one.details.category.clone(),
        "preference" => one
            .preferences
            .iter()
            .map(|id| district_name(state, Some(*id)))
            .collect::<Vec<_>>()
            .join(", "),
        "roll" => one.roll.clone(),
        "disability" => if one.details.disability { "yes" } else { "no" }.to_owned(),
        "extra_minutes_per_hour" => minutes_per_hour(one.extra_permille),
        "needs" => needs::listed(&one.needs),
        "gender" => one.details.gender.clone(),
        "date_of_birth" => one.details.date_of_birth.clone(),
        "mothers_name" => one.details.mothers_name.clone(),
        _ => String::new(),
    }
}
