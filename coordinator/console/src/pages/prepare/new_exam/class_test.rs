//! Checks the names, the paper and the time of a new class test together, and then creates it with the operations that
//! a board calls one by one.

use ops_api::{
    CreateSitting, InputError, ScheduleRequest, SittingRow,
    access::approvals::ListRequests,
    prepare::{
        banks::Blueprint,
        exams::{CreateExam, ListExams, NewExam},
        papers::{ListPapers, ReleasePaper, ScheduleRelease},
        sittings::PlanSitting,
    },
};
use protocol::ids::SittingId;
use tokio::sync::Mutex;

use super::{
    batches::{self, Batch},
    class_list::{Class, Source},
    questions::Questions,
};
use crate::{
    pages::prepare::{
        class_tests::start_time,
        draws::{self, Units},
        papers::Findings,
    },
    prelude::*,
};

const MINUTE_MS: i64 = 60_000;

/// The longest duration of an attempt that the centre accepts.
const MINUTES_MAX: u16 = 24 * 60;

/// The minimum lead time for scheduling a release. A nearer time could pass while the command is under way, so the
/// paper is released at once instead.
const SCHEDULE_AHEAD_MS_MIN: i64 = 5_000;

/// Serialises the creation of tests, so that a repeated request waits for the first and then finds its work done.
static MAKING: Mutex<()> = Mutex::const_new(());

#[derive(Template)]
#[template(path = "prepare/new_exam/checked.html")]
struct Checked {
    name: String,
    list: Result<Class, Vec<InputError>>,
    paper: Findings,
    /// The table for drawing questions. It is offered only to an officer who approves alone, because this form cannot
    /// wait for a second officer to approve a draw.
    units: Option<Units>,
    /// The sitting that the whole class would have together.
    sitting: CreateSitting,
    batches: Vec<Batch>,
}

/// Previews the test that the form describes, or creates it if the form is confirmed and has no errors.
pub(super) async fn answer(mut cx: Context, name: String) -> PageResult {
    let source = Source::take(&mut cx).await?;
    let (sitting, questions) = (sitting(&cx, source.districts())?, Questions::read(&cx).await?);
    let paper = questions.check(&cx).await?;
    let (list, mut batches) = (source.read(&cx, paper.electives.clone()).await?, Vec::new());
    if let Ok(class) = &list {
        batches = batches::divide(&cx, &class.list, &sitting)?;
        if let Some((_, slips)) = &class.earlier {
            batches::check_free(&cx, &name, slips, &batches).await?;
        }
    }
    let units = Units::read(&cx.form, paper.units.clone(), batches.len() as u16)?;
    match list {
        Ok(class) if paper.is_whole && cx.form.has("confirmed") => {
            let blueprint = units.blueprint(&cx.form)?;
            if paper.is_bank && blueprint.is_none() {
                return Err(ServiceError::bad_request(t("new_exam.say_how_many")));
            }
            let done = if class.earlier.is_some() {
                t("new_exam.slips_stay")
            } else {
                t("new_exam.title_is_created")
            };
            make(&cx, &name, class, (questions, blueprint), batches).await?;
            Ok(Reply::done(
                format!("/exams/{name}/slips"),
                done.with("title", cx.form.text("title")),
            ))
        }
        list => Reply::fragment(&Checked {
            name,
            list,
            paper,
            units: crate::texts::is_alone().then_some(units),
            sitting,
            batches,
        }),
    }
}

fn sitting(cx: &Context, districts: Vec<String>) -> Result<CreateSitting, ServiceError> {
    let (opens, minutes, late) = (
        start_time(cx, "opens")?,
        cx.form.get::<u16>("minutes")?,
        cx.form.get::<u16>("late")?,
    );
    if !(1..=MINUTES_MAX).contains(&minutes) {
        return Err(ServiceError::bad_request(t("new_exam.minutes_within")));
    }

    Ok(CreateSitting {
        paper: String::new(),
        title: t("new_exam.sitting_title").into(),
        opens,
        closes: opens + (i64::from(minutes) + i64::from(late)) * MINUTE_MS,
        duration_ms: u32::from(minutes) * 60_000,
        districts,
        batch: String::new(),
        node_min: String::new(),
        node_max: String::new(),
        reserve: None,
        exam: None,
    })
}

/// Creates the test. It skips each step that is already done, so submitting the form again completes an interrupted
/// request.
async fn make(
    cx: &Context,
    name: &str,
    class: Class,
    (questions, blueprint): (Questions, Option<Blueprint>),
    batches: Vec<Batch>,
) -> Result<(), ServiceError> {
    let title = cx.form.text("title");
    let _turn = MAKING.lock().await;
    let mut all = cx.call(ListExams { recent: true }).await?.into_iter();
    let begun =
        all.find(|one| one.name == name && one.title == title && (one.has_slips() || one.registered == 0));
    // Create the papers first, so that no exam is left behind if the bank has too few questions.
    let papers = match begun.as_ref().and_then(|one| one.sittings.first()) {
        Some(first) => draws::draw_of(cx, &first.paper)
            .await?
            .map_or_else(|| vec![first.paper.clone()], |draw| draw.papers),
        None => questions.seal(cx, blueprint).await?,
    };
    let exam = if let Some(begun) = begun {
        begun
    } else {
        let body = NewExam {
            name: name.into(),
            title,
            board: None,
            report_before_minutes: Some(0),
        };
        cx.call(CreateExam { body }).await?
    };
    let (mut planned, mut own) = (exam.sittings, vec![None; class.list.people.len()]);
    for (place, (batch, paper)) in batches.iter().zip(papers.iter().cycle()).enumerate() {
        if place == planned.len() {
            let body = CreateSitting {
                paper: paper.clone(),
                exam: Some(name.into()),
                ..batch.plan.clone()
            };
            planned.push(cx.call(PlanSitting { body }).await?.sitting);
        }
        for person in batch.people.iter().filter(|_| batches.len() > 1) {
            own[*person] = Some(SittingId(planned[place].id));
        }
    }
    // Register the names before the release. Otherwise a test that starts at once would list them as changes during the
    // exam.
    if exam.registered == 0 {
        class.register(cx, exam.name, own).await?;
    }
    planned.sort_by_key(|row| row.opens);
    planned.dedup_by_key(|row| row.paper.clone());
    for sitting in &planned {
        release(cx, sitting).await?;
    }
    Ok(())
}

/// Schedules the release of the sitting's paper for its opening, or releases it now if that is imminent. It does
/// nothing if the release is already decided or requested. Where two officers decide, this is the first approval.
async fn release(cx: &Context, sitting: &SittingRow) -> Result<(), ServiceError> {
    let (papers, requests) = (
        cx.call(ListPapers { recent: true }).await?,
        cx.call(ListRequests {}).await?,
    );
    let (paper, at) = (sitting.paper.clone(), sitting.opens);
    let mut decided = papers
        .iter()
        .filter(|one| one.released || one.withdrawn || one.release_at.is_some());
    if decided.any(|one| one.paper == paper) || requests.iter().any(|one| one.exam == sitting.exam) {
        return Ok(());
    }
    if at < cx.now() + SCHEDULE_AHEAD_MS_MIN {
        return cx.call(ReleasePaper { paper }).await.map(drop);
    }
    let body = ScheduleRequest { at };
    cx.call(ScheduleRelease { paper, body }).await.map(drop)
}
