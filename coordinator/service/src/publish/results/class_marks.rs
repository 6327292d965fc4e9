//! Shows a class its marks, by publishing them and scheduling the publication. A step that is already done is skipped.

use std::collections::HashSet;

use exams::Stage;
use ops_api::publish::{
    class_marks::{GetShownMarks, ShowMarks, ShownMarks},
    portal::{NewTiming, SchedulePublication},
    publications::{NewPublication, Publish},
};
use protocol::{exam::ExamId, sitting::Sitting};
use results::Status;
use state::State;

use super::{handler::on_exam, publications::publish, stored, view::View};
use crate::{
    Caller, Handler, Service, ServiceError,
    exam_day::deliveries,
    lookup,
    prepare::{papers::versions, questions},
    query,
};

const DAY_MS: i64 = 24 * 3_600_000;
const OBJECTION_DAYS_MAX: u16 = 60;
const NO_PORTAL: &str =
    "there is no portal on which candidates could see their marks; invite one under Machines";

impl Handler for GetShownMarks {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        lookup::class_test(&service, &self.exam)?;
        on_exam(&service, &self.exam, |service, exam| {
            let (view, now) = (View::of(service, exam, None)?, service.now());
            let live = service.centre.read(|state| {
                state
                    .timings(exam)
                    .filter(|(_, one)| one.live_at <= now)
                    .max_by_key(|(number, _)| *number)
            });
            let published = published_as(service, &view)?;
            let mut blockers = match published {
                Some(_) => Vec::new(),
                None => publish::blockers(
                    service,
                    &view,
                    service.centre.read(|state| next_stage(state, exam)),
                )?,
            };
            blockers.extend(lacks_portal(service).then(|| NO_PORTAL.to_owned()));
            Ok(ShownMarks {
                shown_at: live.map(|(_, one)| one.live_at.0),
                is_current: live.is_some_and(|(number, _)| Some(number) == published),
                blockers,
                absentees: view.with_status(Status::Absent).count(),
                repeated_in: repeated_in(service, &view)?,
                older_keys: versions::older_keys(service, exam)?
                    .keys()
                    .map(ToString::to_string)
                    .collect(),
            })
        })
        .await
    }
}

impl Handler for ShowMarks {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (exam, days) = (
            lookup::class_test(&service, &self.exam)?.id(),
            self.body.objection_days,
        );
        if days > OBJECTION_DAYS_MAX {
            return Err(ServiceError::bad_request(format!(
                "allow objections for at most {OBJECTION_DAYS_MAX} days"
            )));
        }
        if lacks_portal(&service) {
            return Err(ServiceError::conflict(NO_PORTAL));
        }
        // A node confirms an early end of the test a moment later. Wait for that, because marks signed before it would
        // be outdated at once.
        let own: HashSet<_> = service
            .centre
            .read(|state| state.originals_in(exam).map(|one| one.id).collect());
        deliveries::await_confirmations(&service, |id, _| own.contains(&id)).await;
        let published = on_exam(&service, &self.exam, |service, exam| {
            published_as(service, &View::of(service, exam, None)?)
        });
        if published.await?.is_none() {
            let (stage, note) = service.centre.read(|state| next_stage(state, exam));
            let body = NewPublication {
                stage,
                note: note.into(),
                code: self.body.code,
            };
            let decided = Publish {
                exam: self.exam.clone(),
                body,
            }
            .run(service.clone(), caller.clone())
            .await?;
            if !decided.done {
                return Ok(Some(decided));
            }
        }
        let now = service.now();
        let (number, promised) = service.centre.read(|state| {
            (
                state.next_publication(exam) - 1,
                state
                    .timings_at(exam, now)
                    .filter_map(|(_, one)| one.objections_until)
                    .max(),
            )
        });
        let until = promised.unwrap_or(now).max(now.plus_ms(i64::from(days) * DAY_MS));
        let body = NewTiming {
            live_at: Some(now.0),
            objections_until: (now < until).then_some(until.0),
        };
        SchedulePublication {
            exam: self.exam,
            number,
            body,
        }
        .run(service, caller)
        .await?;
        Ok(None)
    }
}

fn lacks_portal(service: &Service) -> bool {
    service.centre.read(State::portal_board).portals.is_empty()
}

/// Returns the stage and the note for the next publication: `Correction` after a final result, and otherwise `Interim`.
/// An interim result can be repeated, and need not wait for an open make-up test.
fn next_stage(state: &State, exam: ExamId) -> (Stage, &'static str) {
    if state.publications(exam).any(|one| one.value.stage.is_final()) {
        (Stage::Correction, "The marks were revised.")
    } else {
        (Stage::Interim, "")
    }
}

/// Returns the number of the latest publication, if it declares exactly this result.
fn published_as(service: &Service, view: &View) -> Result<Option<u32>, ServiceError> {
    let last = stored::last(service, view.sheets.exam)?;
    let same =
        last.filter(|one| one.manifest.heading.stage.has_results() && publish::is_unchanged(one, view));
    Ok(same.map(|one| one.manifest.heading.number))
}

fn repeated_in(service: &Service, view: &View) -> Result<Vec<String>, ServiceError> {
    let own = view.inputs.keys.iter().map(|key| lookup::paper_ref(&key.paper));
    let (own, now) = (own.collect::<Result<Vec<_>, _>>()?, service.now());
    let mut coming: Vec<_> = service.centre.read(|state| {
        let is_coming = |one: &&Sitting| {
            one.exam().and_then(|exam| state.slips_since(exam)).is_some()
                && !state.is_closed(one.id)
                && !(state.has_officers() && state.is_drawn_and_unreleased(one.paper))
                && state
                    .all_terms(one)
                    .any(|terms| terms.takes_place() && now < terms.ends())
        };
        state
            .sittings()
            .filter(is_coming)
            .map(|one| (one.paper, query::full_title(state, one)))
            .collect()
    });
    let others: Vec<_> = coming.iter().map(|(paper, _)| *paper).collect();
    let sharing = questions::sharing(service, &own, &others);
    coming.retain(|(paper, _)| sharing.contains(paper));
    Ok(coming.into_iter().map(|(_, title)| title).collect())
}
