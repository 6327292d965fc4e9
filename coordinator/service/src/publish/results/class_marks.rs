//! Shows a class its marks. With the answers, that publishes them and schedules the publication, and a step that is
//! already done is skipped. Marks only are an act of their own, because each proof of a publication contains the key.

use std::collections::{BTreeSet, HashSet};

use exams::Stage;
use ops_api::{
    Decided,
    close::closings::Confirmation,
    publish::{
        class_marks::{GetShownMarks, ShowMarks, Showing, ShownMarks, ShownTest},
        portal::{NewTiming, SchedulePublication},
        publications::{NewPublication, Publish},
    },
};
use protocol::{exam::ExamId, sitting::Sitting};
use results::Status;
use state::{Act, State, SubjectCommand, examiners::ExaminerId, shown_marks::ShownMarksCommand};

use super::{
    handler::on_exam,
    marks_only,
    publications::publish,
    shown::{last_shown, live_publication, published_as},
    trials,
    view::View,
};
use crate::{
    Caller, Handler, Service, ServiceError,
    access::approvals,
    exam_day::deliveries,
    lookup,
    mark::doubts::Finding,
    prepare::{papers::versions, questions},
    publish::portal_versions,
    query,
};

const DAY_MS: i64 = 24 * 3_600_000;
const SHOW_TRIES_MAX: usize = 3;
const OBJECTION_DAYS_MAX: u16 = 60;
const NO_PORTAL: &str =
    "there is no portal on which candidates could see their marks; invite one under Machines";

impl Handler for GetShownMarks {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        lookup::class_test(&service, &self.exam)?;
        on_exam(&service, &self.exam, move |service, exam| {
            let view = View::of(service, exam, None)?;
            let (published, last) = (published_as(service, &view)?, last_shown(service, &view)?);
            let (is_test, is_examiners, stage) = service.centre.read(|state| {
                (
                    state.test(exam).is_some(),
                    state.is_examiners_exam(Some(exam)),
                    next_stage(state, exam),
                )
            });
            let mut blockers = match published {
                Some(_) => Vec::new(),
                None if is_test => marks_blockers(service, &view)?,
                None => publish::blockers(service, &view, stage)?,
            };
            blockers.extend(lacks_portal(service).then(|| NO_PORTAL.to_owned()));
            Ok(ShownMarks {
                shown_at: last.as_ref().map(|one| one.at.0),
                is_current: last.is_some_and(|one| one.is_current()),
                are_answers_shown: live_publication(service, exam).is_some(),
                test: is_test.then(|| ShownTest {
                    answers_refusal: publish::answers_refusal(service, &view),
                    takes_objections: !is_examiners,
                    warnings: portal_versions::test_warnings(service),
                }),
                blockers,
                absentees: view.with_status(Status::Absent).count(),
                repeated_in: repeated_in(service, &view, &caller)?,
                older_keys: versions::older_keys(service, exam)?
                    .keys()
                    .map(ToString::to_string)
                    .collect(),
                doubtful_keys: trials::findings(service, exam)?
                    .iter()
                    .filter(|_| caller.trainer().is_none())
                    .filter_map(Finding::doubtful_key)
                    .collect(),
            })
        })
        .await
    }
}

impl Handler for ShowMarks {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        // The leader makes only those marks follow a ruling that were shown before it, so one in between is made up for.
        let mut tries = 1..SHOW_TRIES_MAX;
        loop {
            let last_ruling = service.centre.read(State::last_ruling);
            let waits = Box::pin(show(self.clone(), service.clone(), caller.clone())).await?;
            let is_settled = service.centre.read(State::last_ruling) == last_ruling;
            if is_settled || waits.is_some() || tries.next().is_none() {
                return Ok(waits);
            }
        }
    }
}

async fn show(asked: ShowMarks, service: Service, caller: Caller) -> Result<Option<Decided>, ServiceError> {
    if asked.body.marks_only {
        return decide_marks_only(&service, &caller, &asked.exam, asked.body).await;
    }
    let (exam, days) = (
        prepare(&service, &asked.exam, &asked.body).await?,
        asked.body.objection_days,
    );
    let published = on_exam(&service, &asked.exam, |service, exam| {
        published_as(service, &View::of(service, exam, None)?)
    });
    if published.await?.is_none() {
        let (stage, note) = service.centre.read(|state| next_stage(state, exam));
        let body = NewPublication {
            stage,
            note: note.into(),
            code: asked.body.code,
        };
        let decided = Publish {
            exam: asked.exam.clone(),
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
        exam: asked.exam,
        number,
        body,
    }
    .run(service, caller)
    .await?;
    Ok(None)
}

/// Shows a closed test's present marks without the answers. Returns the request if a second officer must approve it.
/// It does nothing if the candidates see these marks already.
async fn decide_marks_only(
    service: &Service,
    caller: &Caller,
    name: &str,
    showing: Showing,
) -> Result<Option<Decided>, ServiceError> {
    let exam = prepare(service, name, &showing).await?;
    let packed = on_exam(service, name, |service, exam| {
        let view = View::of(service, exam, None)?;
        if last_shown(service, &view)?.is_some_and(|last| last.is_current()) {
            return Ok(None);
        }
        let blockers = marks_blockers(service, &view)?;
        if !blockers.is_empty() {
            let why = blockers.join(". Also, ");
            return Err(ServiceError::conflict(format!("no marks were shown: {why}")));
        }
        marks_only::packed(service, &view, None).map(Some)
    });
    let Some(packed) = packed.await? else {
        return Ok(None);
    };
    let act = Act::Subject(SubjectCommand::ShownMarks(ShownMarksCommand::Show(exam, packed)));
    approvals::check_needs(service, caller, &act, Confirmation { code: showing.code }).await?;
    let decided = approvals::submit_checked(service, caller, act).await?;
    Ok((!decided.done).then_some(decided))
}

/// Refuses a way of showing that the exam cannot have, and then waits until its marks have settled.
async fn prepare(service: &Service, name: &str, showing: &Showing) -> Result<ExamId, ServiceError> {
    let (exam, days) = (lookup::class_test(service, name)?.id(), showing.objection_days);
    let (is_test, is_examiners) = service
        .centre
        .read(|state| (state.test(exam).is_some(), state.is_examiners_exam(Some(exam))));
    if days > OBJECTION_DAYS_MAX {
        return Err(ServiceError::bad_request(format!(
            "allow objections for at most {OBJECTION_DAYS_MAX} days"
        )));
    }
    if days > 0 && (showing.marks_only || is_examiners) {
        return Err(ServiceError::bad_request(
            "an examiner's test takes no objections, and neither do marks without the answers; allow none",
        ));
    }
    if showing.marks_only && !is_test {
        return Err(ServiceError::conflict(format!(
            "exam {name} is the board's, and only a test can show marks without the answers"
        )));
    }
    if lacks_portal(service) {
        return Err(ServiceError::conflict(NO_PORTAL));
    }
    // A node confirms an early end of the test a moment later. Wait for that, because marks signed before it would be
    // outdated at once.
    let own: BTreeSet<_> = service
        .centre
        .read(|state| state.originals_in(exam).map(|one| one.id).collect());
    deliveries::await_confirmations(service, &own, None).await;
    super::held_marks::keeper::store(service, exam).await?;
    questions::rulings::write_keys(service, exam).await?;
    Ok(exam)
}

/// Lists why a test's marks cannot be shown in either way.
fn marks_blockers(service: &Service, view: &View) -> Result<Vec<String>, ServiceError> {
    let exam = view.sheets.exam;
    let mut found = service
        .centre
        .read(|state| publish::unfinished(state, exam, next_stage(state, exam).0));
    found.extend(view.summary(service)?.blockers);
    found.extend(publish::doubted_keys(service, exam)?);
    Ok(found)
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

/// Returns the titles of the coming sittings that have some of the same questions. It looks only at exams of the same
/// owner, and for an examiner only at those that she runs.
fn repeated_in(service: &Service, view: &View, caller: &Caller) -> Result<Vec<String>, ServiceError> {
    let own = view.inputs.keys.iter().map(|key| lookup::paper_ref(&key.paper));
    let (own, now) = (own.collect::<Result<Vec<_>, _>>()?, service.now());
    let mut coming: Vec<_> = service.centre.read(|state| {
        let owner = |exam| state.test(exam).map_or(ExaminerId::OFFICER, |test| test.owner);
        let is_related = |exam| {
            state.slips_since(exam).is_some()
                && owner(exam) == owner(view.sheets.exam)
                && lookup::reaches(state, caller, exam)
        };
        let is_coming = |one: &&Sitting| {
            one.exam().is_some_and(is_related)
                && !state.is_closed(one.id)
                && !(state.has_officers() && state.is_drawn_and_unreleased(one.paper))
                && state
                    .all_terms(one)
                    .any(|terms| terms.takes_place() && now < terms.ends())
        };
        state
            .active_sittings()
            .filter(is_coming)
            .map(|one| {
                // A round is named once, and not by its thousand tests.
                let test = one
                    .exam()
                    .and_then(|exam| Some((owner(exam), state.round_test(exam)?)));
                let round = test.and_then(|(programme, test)| state.round(programme, test.round));
                let title = round.map_or_else(|| query::full_title(state, one), |round| round.title.clone());
                (
                    state.source_of_copy(one.paper).unwrap_or(one.paper),
                    round.is_some(),
                    title,
                )
            })
            .collect()
    });
    let mut seen = HashSet::new();
    coming.retain(|(paper, is_round, title)| !is_round || seen.insert((*paper, title.clone())));
    let others: Vec<_> = coming.iter().map(|(paper, ..)| *paper).collect();
    let sharing = questions::sharing(service, &own, &others);
    let mut named = HashSet::new();
    coming.retain(|(paper, is_round, title)| {
        sharing.contains(paper) && (!is_round || named.insert(title.clone()))
    });
    Ok(coming.into_iter().map(|(.., title)| title).collect())
}
