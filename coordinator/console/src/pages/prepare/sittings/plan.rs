//! Planning and replanning a sitting. Both show their warnings before they change anything.

use ops_api::{
    CreateSitting, PlanWarning, SittingRow,
    exam_day::overview::{GetOverview, Overview},
    prepare::{
        exams::{ExamAction, ExamRow, ExamStep},
        sittings::{PlanSitting, PreviewSitting, Replan, ReplanSitting},
    },
};

use super::{chosen_districts, in_order};
use crate::{pages::prepare::exams::medium, prelude::*};

#[derive(Template)]
#[template(path = "prepare/sittings/new.html")]
struct New<'a> {
    overview: &'a Overview,
    districts: Vec<String>,
    exams: Vec<ExamRow>,
    /// `exam_name`, `title` and `paper` prefill the form. Each may be empty.
    exam_name: String,
    title: String,
    paper: String,
}

#[derive(Template)]
#[template(path = "prepare/sittings/doubts.html")]
pub(super) struct Doubts {
    pub(super) warnings: Vec<Text>,
}

#[derive(Template)]
#[template(path = "prepare/sittings/replanned.html")]
struct Replanned {
    row: SittingRow,
    warnings: Vec<Text>,
}

pub(crate) async fn new(cx: Context) -> PageResult {
    let overview = &*cx
        .call(GetOverview {
            recent: !cx.form.has("paper"),
        })
        .await?;
    let asked = cx.form.text("exam");
    let mut exams = crate::lookup::exams_with(&cx, &asked).await?;
    exams.retain(|exam| exam.can(ExamAction::Plan));
    let title = exams.iter().find(|exam| exam.name == asked).map(|exam| {
        let shifts = exam.sittings.iter().filter(|row| row.reserve_of.is_none());
        t("steps.shift_number").with("number", shifts.count() + 1).into()
    });
    exams.sort_by_key(|exam| exam.step >= ExamStep::Over);
    let districts = overview
        .status
        .districts
        .iter()
        .map(|row| row.name.clone())
        .collect();
    Reply::page(
        t("sittings.plan_sitting"),
        &New {
            overview,
            districts,
            exams,
            exam_name: asked,
            title: title.unwrap_or_default(),
            paper: cx.form.text("paper"),
        },
    )
}

pub(crate) async fn plan(cx: Context) -> PageResult {
    let form = &cx.form;
    let who = form.text("who");
    let exam = who
        .strip_prefix("exam:")
        .ok_or_else(|| ServiceError::bad_request(t("sittings.choose_who_sits")))?;
    let body = CreateSitting {
        paper: form.text("paper"),
        title: form.text("title"),
        opens: form.time("opens")?,
        closes: form.time("closes")?,
        duration_ms: duration_ms(form)?,
        districts: chosen_districts(form)?,
        batch: String::new(),
        node_max: String::new(),
        reserve: form.get("reserve")?,
        exam: Some(exam.to_owned()),
    };
    if !form.has("confirmed") {
        let found = cx.call(PreviewSitting { body: body.clone() }).await?;
        let warnings = in_words(&found);
        if !warnings.is_empty() {
            return Reply::fragment(&Doubts { warnings });
        }
    }
    let row = cx.call(PlanSitting { body }).await?.sitting;
    Ok(Reply::done(
        format!("/exams/{exam}"),
        t("sittings.sitting_is_planned_for").count(row.candidates.grouped()),
    ))
}

pub(crate) async fn replan(cx: Context) -> PageResult {
    let form = &cx.form;
    // The form's time fields have no seconds, so sending back an unedited time could change it.
    let time = |name| form.edited(name).map(|_| form.time(name)).transpose();
    let (opens, closes) = (time("opens")?, time("closes")?);
    let body = Replan {
        title: form.edited("title"),
        opens,
        closes,
        duration_ms: form.edited("minutes").map(|_| duration_ms(form)).transpose()?,
        dry_run: !form.has("confirmed"),
    };
    let planned = cx
        .call(ReplanSitting {
            sitting: form.get("sitting")?,
            body,
        })
        .await?;
    if form.has("confirmed") {
        return Ok(Reply::done("", t("sittings.it_is_planned_anew")));
    }
    Reply::fragment(&Replanned {
        warnings: in_words(&planned.warnings),
        row: planned.sitting,
    })
}

pub(super) fn duration_ms(form: &Form) -> Result<u32, ServiceError> {
    Ok(u32::from(form.get::<u16>("minutes")?) * 60_000)
}

/// Returns the warnings' texts. Warnings about missing electives and mediums refer the user to
/// the exam's page, which offers to replace them.
pub(super) fn in_words(warnings: &[PlanWarning]) -> Vec<Text> {
    let (mut lacking, mut others) = (Vec::new(), Vec::new());
    for warning in warnings {
        match warning {
            PlanWarning::UnknownElective { elective, candidates } => lacking.push(
                t("steps.plan_lacks_elective")
                    .with("elective", elective)
                    .count(candidates.count.grouped()),
            ),
            PlanWarning::MissingMedium {
                medium: code,
                candidates,
            } => lacking.push(
                t("steps.plan_lacks_medium")
                    .with("medium", medium(code))
                    .count(candidates.count.grouped()),
            ),
            // Skip this warning: it results from the unknown electives, which come earlier in the list.
            PlanWarning::OtherMaximum(_) if !lacking.is_empty() => {}
            other => others.push(words(other)),
        }
    }
    lacking.extend((!lacking.is_empty()).then(|| t("steps.page_asks_next")));
    [others, lacking].concat()
}

fn words(warning: &PlanWarning) -> Text {
    match warning {
        PlanWarning::ShortWindow => t("sittings.it_closes_too_early"),
        PlanWarning::OpensInPast => t("sittings.its_opening_is_in"),
        PlanWarning::ClosesInPast => t("sittings.it_has_closed_already"),
        PlanWarning::NoNode { districts } => {
            t("sittings.there_is_no_node").with("districts", districts.join(", "))
        }
        PlanWarning::RepeatedQuestions(repeated) => {
            t("sittings.finding_consider_another_paper").with("finding", repeated.to_string().sentence())
        }
        PlanWarning::PaperKnown => t("sittings.this_paper_was_used"),
        PlanWarning::UnknownElective { elective, candidates } => t("sittings.paper_has_no_elective")
            .with("elective", elective)
            .with("candidates", candidates),
        PlanWarning::OtherMaximum(other) => {
            t("common.finding_correct_their_electives").with("finding", other.to_string().sentence())
        }
        PlanWarning::OpensAtNight => t("sittings.it_opens_at_night"),
        PlanWarning::LongWindow { days } => t("sittings.it_stays_open").count(days),
        PlanWarning::MissingMedium {
            medium: code,
            candidates,
        } => t("sittings.paper_lacks_medium")
            .with("medium", medium(code))
            .with("candidates", candidates),
        PlanWarning::NeedsAllotment { candidates } => {
            t("sittings.needs_allotment").count(candidates.grouped())
        }
        PlanWarning::OutdatedCards { candidates } => {
            t("sittings.cards_are_outdated").with("candidates", candidates)
        }
    }
}
