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
    has_batches: bool,
    overview: &'a Overview,
    districts: Vec<String>,
    exams: Vec<ExamRow>,
    /// The preselected value of the field `who`: `exam:NAME` or `batch:NAME`. Empty if the officer must choose.
    proposed: String,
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

impl New<'_> {
    fn proposes(&self, kind: &str, name: &str) -> bool {
        self.proposed.split_once(':') == Some((kind, name))
    }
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
    // A board that plans batch by batch most likely wants the first batch that has no sitting yet.
    let planned = overview.sittings.iter().map(|row| &row.batch);
    let planned: Vec<_> = planned.filter(|batch| !batch.is_empty()).collect();
    let next_batch = overview
        .batches
        .keys()
        .find(|batch| !planned.is_empty() && !planned.contains(batch));
    let proposed = match () {
        () if exams.iter().any(|exam| exam.name == asked) => format!("exam:{asked}"),
        () if exams.is_empty() && cx.has_batches() => {
            format!("batch:{}", next_batch.map_or("", String::as_str))
        }
        () => String::new(),
    };
    let districts = overview
        .status
        .districts
        .iter()
        .map(|row| row.name.clone())
        .collect();
    Reply::page(
        t("sittings.plan_sitting"),
        &New {
            has_batches: cx.has_batches(),
            overview,
            districts,
            exams,
            proposed,
            exam_name: asked,
            title: title.unwrap_or_default(),
            paper: cx.form.text("paper"),
        },
    )
}

pub(crate) async fn plan(cx: Context) -> PageResult {
    let (form, who) = (&cx.form, cx.form.text("who"));
    let (exam, batch) = match who.split_once(':') {
        Some(("exam", name)) => (Some(name.to_owned()), String::new()),
        Some(("batch", name)) => (None, name.to_owned()),
        _ => return Err(ServiceError::bad_request(t("sittings.choose_who_sits"))),
    };
    let body = CreateSitting {
        paper: form.text("paper"),
        title: form.text("title"),
        opens: form.time("opens")?,
        closes: form.time("closes")?,
        duration_ms: duration_ms(form)?,
        districts: chosen_districts(form)?,
        batch,
        node_max: String::new(),
        reserve: form.get("reserve")?,
        exam,
    };
    if !form.has("confirmed") {
        let found = cx.call(PreviewSitting { body: body.clone() }).await?;
        let warnings = if body.exam.is_some() {
            in_exams_words(&found)
        } else {
            in_words(&found)
        };
        if !warnings.is_empty() {
            return Reply::fragment(&Doubts { warnings });
        }
    }
    let row = cx.call(PlanSitting { body }).await?.sitting;
    let to = row
        .exam
        .map_or(format!("/sittings/{}", row.id), |exam| format!("/exams/{exam}"));
    Ok(Reply::done(
        to,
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
        warnings: if planned.sitting.exam.is_some() {
            in_exams_words(&planned.warnings)
        } else {
            in_words(&planned.warnings)
        },
        row: planned.sitting,
    })
}

pub(super) fn duration_ms(form: &Form) -> Result<u32, ServiceError> {
    Ok(u32::from(form.get::<u16>("minutes")?) * 60_000)
}

/// Returns the text of each warning, and skips kinds that this version does not know.
pub(crate) fn in_words(warnings: &[PlanWarning]) -> Vec<Text> {
    warnings.iter().filter_map(words).collect()
}

/// Returns the warnings' texts for a sitting of an exam. Warnings about missing electives and mediums refer the user to
/// the exam's page, which offers to replace them.
pub(super) fn in_exams_words(warnings: &[PlanWarning]) -> Vec<Text> {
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
            other => others.extend(words(other)),
        }
    }
    lacking.extend((!lacking.is_empty()).then(|| t("steps.page_asks_next")));
    [others, lacking].concat()
}

fn words(warning: &PlanWarning) -> Option<Text> {
    Some(match warning {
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
        PlanWarning::ExtraTimeOverlaps { other, candidates } => t("sittings.extra_time_overlaps")
            .with("other", other)
            .with("candidates", candidates),
        PlanWarning::SharedSeats {
            seats,
            example,
            candidates,
        } => t("sittings.seats_are_shared")
            .count(seats.grouped())
            .with("example", example)
            .with("candidates", candidates),
        PlanWarning::NeedsAllotment { candidates } => {
            t("sittings.needs_allotment").count(candidates.grouped())
        }
        PlanWarning::OutdatedCards { candidates } => {
            t("sittings.cards_are_outdated").with("candidates", candidates)
        }
        PlanWarning::Unknown => return None,
    })
}
