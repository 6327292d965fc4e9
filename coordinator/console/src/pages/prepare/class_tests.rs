//! What a teacher does to a test after making it: start it now, replace its paper, plan a make-up, or hide it.

use ops_api::{
    Decided,
    prepare::{
        class_tests::{HideExam, Listing, NewMakeUp, OtherPaper, PlanMakeUp, ReplacePaper, StartNow},
        exams::{ExamAction, ExamRow},
    },
    publish::{
        class_marks::GetShownMarks,
        results::{ExamResult, Status},
    },
};

use super::{
    draws,
    exams::named,
    papers::{Findings, Upload},
};
use crate::{form::unreadable, pages::publish::class_marks::results_of, prelude::*};
use protocol::language::Language;

/// A start time at most this far in the past is taken to mean "now".
const JUST_PASSED_MS: i64 = 5 * 60_000;
const YEAR_MS: i64 = 366 * 24 * 3_600_000;

#[derive(Template)]
#[template(path = "prepare/class_tests/paper.html")]
struct PaperForm<'a> {
    exam: &'a ExamRow,
}

#[derive(Template)]
#[template(path = "prepare/class_tests/make_up.html")]
struct MakeUpForm<'a> {
    exam: &'a ExamRow,
    absent: Vec<ExamResult>,
    others: Vec<ExamResult>,
    are_answers_shown: bool,
    has_bank: bool,
    opens: i64,
}

/// The findings about an uploaded paper, with the label of the button that accepts it.
#[derive(Template)]
#[template(path = "prepare/class_tests/checked.html")]
struct Checked {
    paper: Findings,
    button: Text,
}

/// Parses the start time in `field`. A time that has only just passed becomes now. Earlier times, and times more than a
/// year ahead, are refused.
fn start_time(cx: &Context, field: &str) -> Result<i64, ServiceError> {
    let (start, now) = (cx.form.time(field)?, cx.now());
    if start < now - JUST_PASSED_MS {
        return Err(ServiceError::bad_request(
            t("new_exam.start_has_passed").with("time", now.moment()),
        ));
    }
    if start > now + YEAR_MS {
        return Err(ServiceError::bad_request(t("new_exam.start_is_far")));
    }
    Ok(start.max(now))
}

pub(crate) async fn start_now(cx: Context) -> PageResult {
    let decided = cx
        .call(StartNow {
            sitting: cx.form.get("sitting")?,
        })
        .await?;
    Ok(to_exam(&cx, &[decided], t("class.is_starting")))
}

pub(crate) async fn hide(cx: Context) -> PageResult {
    let is_hidden = cx.form.has("hidden");
    cx.call(HideExam {
        exam: cx.form.text("exam"),
        body: Listing { is_hidden },
    })
    .await?;
    Ok(Reply::done(
        "/exams",
        if is_hidden {
            t("class.is_hidden")
        } else {
            t("class.is_listed")
        },
    ))
}

pub(crate) async fn paper_form(cx: Context) -> PageResult {
    Reply::page(
        t("class.replace_paper"),
        &PaperForm {
            exam: &named(&cx).await?,
        },
    )
}

pub(crate) async fn replace_paper(cx: Context) -> PageResult {
    let (exam, upload) = (named(&cx).await?, Upload::read(&cx.form).await?);
    if !exam.can(ExamAction::ReplacePaper) {
        return Err(ServiceError::bad_request(t("class.paper_stays")));
    }
    if !cx.form.has("confirmed") {
        return Reply::fragment(&Checked {
            paper: upload.check(&cx.form).await?,
            button: t("class.use_paper"),
        });
    }
    let body = OtherPaper {
        paper: cx.call(upload.request(&cx.form)?).await?.row.paper,
    };
    let decided = cx
        .call(ReplacePaper {
            exam: exam.name,
            body,
        })
        .await?;
    Ok(to_exam(&cx, &decided, t("class.paper_is_replaced")))
}

pub(crate) async fn make_up_form(cx: Context) -> PageResult {
    let exam = &named(&cx).await?;
    let shown = cx
        .call(GetShownMarks {
            exam: exam.name.clone(),
        })
        .await?;
    let (absent, others) = results_of(&cx, &exam.name)
        .await?
        .into_iter()
        .partition(|one| matches!(one.status, Status::Absent | Status::Cancelled));
    Reply::page(
        t("class.make_up"),
        &MakeUpForm {
            exam,
            absent,
            others,
            are_answers_shown: shown.are_answers_shown,
            has_bank: can_draw_again(&cx, exam).await?,
            opens: cx.now(),
        },
    )
}

pub(crate) async fn plan_make_up(cx: Context) -> PageResult {
    let ticked = cx.form.all("candidate");
    let mut body = NewMakeUp {
        candidates: ticked
            .iter()
            .map(|id| id.parse().map_err(unreadable))
            .collect::<Result<_, _>>()?,
        paper: None,
        draws: cx.form.text("questions") == "drawn",
        opens: start_time(&cx, "opens")?,
    };
    if cx.form.text("questions") == "other" && !ticked.is_empty() {
        let upload = Upload::read(&cx.form).await?;
        if !cx.form.has("confirmed") {
            return Reply::fragment(&Checked {
                paper: upload.check(&cx.form).await?,
                button: t("class.plan_with_paper"),
            });
        }
        body.paper = Some(cx.call(upload.request(&cx.form)?).await?.row.paper);
    }
    let decided = cx
        .call(PlanMakeUp {
            exam: cx.form.text("exam"),
            body,
        })
        .await?;
    Ok(to_exam(&cx, &decided, t("class.make_up_is_planned")))
}

/// Returns whether the exam's papers were drawn, and a further draw would need no second officer.
async fn can_draw_again(cx: &Context, exam: &ExamRow) -> Result<bool, ServiceError> {
    let is_alone = cx.is_examiner() || crate::texts::is_alone();
    match exam.sittings.first().filter(|_| is_alone) {
        Some(first) => Ok(draws::draw_of(cx, &first.paper).await?.is_some()),
        None => Ok(false),
    }
}

/// Redirects to the exam's page, with the message `done` if every act took effect. A pending request needs no message,
/// because it appears at the top of every page.
fn to_exam(cx: &Context, decided: &[Decided], done: Text) -> Reply {
    let message = if decided.iter().all(|one| one.done) {
        done.into()
    } else {
        String::new()
    };
    Reply::done(
        format!("/exams/{}", cx.form.text("exam").percent_encoded()),
        message,
    )
}
