//! Schedules the releases of all shifts of an exam by one request.

use std::collections::BTreeMap;

use ops_api::prepare::shifts::{PreviewReleases, ReleaseLead, ReleasesPreview, ScheduleReleases};
use protocol::{exam::ExamId, ids::PaperRef, time::Instant};
use state::{Act, State, SubjectCommand, shifts::ShiftCommand};

use super::{releases, repeats};
use crate::{Caller, Handler, Service, ServiceError, access::approvals, lookup};

const LEAD_MINUTES_MAX: u16 = 24 * 60;

type Times = BTreeMap<PaperRef, Instant>;

impl Handler for PreviewReleases {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?.id();
        preview(&service, exam, &times(&service, exam, &self.body)?).await
    }
}

impl Handler for ScheduleReleases {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?.id();
        let command = ShiftCommand::ScheduleReleases(exam, times(&service, exam, &self.body)?);
        approvals::decide(&service, &caller, Act::Subject(SubjectCommand::Shifts(command))).await
    }
}

/// Adds to the papers' preview what only a request for a whole exam can get wrong: a paper that has lost its sitting
/// since, and one that is left out.
pub(crate) async fn preview(
    service: &Service,
    exam: ExamId,
    times: &Times,
) -> Result<ReleasesPreview, ServiceError> {
    let mut coming = service
        .centre
        .read(|state| first_openings(state, exam, service.now()));
    let mut found = releases::preview(service, releases::scheduled(times)).await?;
    for paper in times.keys() {
        coming.remove(paper).ok_or_else(|| {
            ServiceError::conflict(format!(
                "paper {paper} has no coming sitting any more; reject this request, and ask again"
            ))
        })?;
        found.warnings.extend(repeats::warning(service, *paper).await?);
    }
    coming.retain(|paper, _| service.centre.read(|state| state.schedule(*paper).is_none()));
    found.warnings.extend(coming.iter().map(|(paper, (_, title))| {
        format!("{title} (paper {paper}) is left out, and needs a release of its own")
    }));
    Ok(found)
}

fn times(service: &Service, exam: ExamId, lead: &ReleaseLead) -> Result<Times, ServiceError> {
    if lead.minutes_before > LEAD_MINUTES_MAX {
        return Err(ServiceError::bad_request(format!(
            "release the papers at most {LEAD_MINUTES_MAX} minutes before their sittings"
        )));
    }
    let now = service.now();
    let all = service
        .centre
        .read(|state| first_openings(state, exam, now))
        .into_iter();
    let each =
        all.map(|(paper, (opens, _))| (paper, opens.plus_ms(-60_000 * i64::from(lead.minutes_before))));
    let times: Times = each.filter(|(_, at)| now < *at).collect();
    if times.is_empty() {
        return Err(ServiceError::conflict(
            "that time has passed for every sitting with a sealed paper, or there is none; give fewer minutes, or release each paper now",
        ));
    }
    Ok(times)
}

/// Returns, for each paper that is still sealed, the opening time and title of its first upcoming sitting.
fn first_openings(state: &State, exam: ExamId, now: Instant) -> BTreeMap<PaperRef, (Instant, String)> {
    let mut found = BTreeMap::new();
    for sitting in state
        .unclosed_sittings(exam)
        .filter(|one| !state.is_released(one.paper) && state.authorised(one.paper).is_none())
    {
        let coming = state
            .all_terms(sitting)
            .filter(|terms| terms.takes_place() && now < terms.closes());
        if let Some(opens) = coming.map(|terms| terms.opens()).min()
            && found.get(&sitting.paper).is_none_or(|(first, _)| opens < *first)
        {
            found.insert(sitting.paper, (opens, sitting.title.clone()));
        }
    }
    found
}
