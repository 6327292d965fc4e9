//! The pages that decide an exam's marks: manual marking, the answers under review, the item analysis and key
//! corrections. All of them read the answer sheets, so no scoring step comes first. Their content is loaded after the
//! page: for a class test as a whole, and otherwise for each sitting.

use ops_api::{SittingRow, prepare::exams::ExamRow, publish::results::GetResultProgress};
use protocol::language::Language;

use crate::{
    pages::{
        mark::{
            key_form::{self, QuestionWithKey},
            marks, sitting,
        },
        prepare::exams,
    },
    prelude::*,
};

#[derive(Template)]
#[template(path = "mark/exam_marking.html")]
struct ExamMarking<'a> {
    cx: &'a Context,
    exam: &'a ExamRow,
    sittings: &'a [SittingRow],
    /// The number of candidates whose answers wait for marking. It is known only in a closed class test.
    unmarked: Option<u64>,
    /// Whether the essays of all batches are marked together.
    is_whole: bool,
}

#[derive(Template)]
#[template(path = "mark/exam_analysis.html")]
struct ExamAnalysis<'a> {
    cx: &'a Context,
    exam: &'a ExamRow,
    sittings: &'a [SittingRow],
    chosen: Option<&'a SittingRow>,
    /// Whether it counts all batches of a class test, and not only `chosen`.
    is_whole: bool,
}

#[derive(Template)]
#[template(path = "mark/exam_key.html")]
struct ExamKey<'a> {
    cx: &'a Context,
    exam: &'a ExamRow,
    sittings: &'a [SittingRow],
    chosen: Option<&'a SittingRow>,
    keyed: Option<QuestionWithKey>,
}

/// Returns the exam's closed sittings whose answer sheets count.
fn counted(exam: &ExamRow, now: i64) -> Vec<SittingRow> {
    let mut sittings = sitting::opened(&exam.sittings, now);
    sittings.retain(|row| row.is_closed && !row.cancelled);
    sittings
}

/// Returns the sitting that the query names, or else the first. Returns `None` while the exam is open.
fn chosen<'a>(form: &Form, sittings: &'a [SittingRow]) -> Result<Option<&'a SittingRow>, ServiceError> {
    let Some(id) = form
        .get::<Option<u32>>("sitting")?
        .filter(|_| !sittings.is_empty())
    else {
        return Ok(sittings.first());
    };
    // Falling back to another sitting could correct the key of the wrong paper.
    let found = sittings.iter().find(|row| row.id == id).map(Some);
    found.ok_or_else(|| ServiceError::not_found(t("marking.sitting_has_no_sheets").with("sitting", id)))
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let (cx, exam) = (&cx, &exams::named(&cx).await?);
    let sittings = &counted(exam, cx.now());
    let title = format!("{}: {}", t("common.marking"), exam.title);
    // The result of a board's exam takes too long to compute for this page.
    let unmarked = if exam.has_slips() && !sittings.is_empty() {
        count_unmarked(cx, exam).await
    } else {
        None
    };
    Reply::page(
        title,
        &ExamMarking {
            cx,
            exam,
            sittings,
            unmarked,
            is_whole: sittings.first().is_some_and(marks::takes_whole_test),
        },
    )
}

async fn count_unmarked(cx: &Context, exam: &ExamRow) -> Option<u64> {
    let exam = exam.name.clone();
    let progress = cx.call_if_allowed(GetResultProgress { exam }).await;
    progress.map(|one| one.unmarked)
}

pub(crate) async fn analysis(cx: Context) -> PageResult {
    let (cx, exam) = (&cx, &exams::named(&cx).await?);
    let sittings = &counted(exam, cx.now());
    let chosen = chosen(&cx.form, sittings)?;
    let title = format!("{}: {}", t("marking.analysis"), exam.title);
    Reply::page(
        title,
        &ExamAnalysis {
            cx,
            exam,
            sittings,
            chosen,
            is_whole: exam.has_slips() && sittings.len() > 1 && !cx.form.has("sitting"),
        },
    )
}

pub(crate) async fn key(cx: Context) -> PageResult {
    let (cx, exam) = (&cx, &exams::named(&cx).await?);
    let sittings = &counted(exam, cx.now());
    let chosen = chosen(&cx.form, sittings)?;
    let keyed = match chosen {
        Some(sitting) => key_form::question(cx, sitting.id).await,
        None => None,
    };
    let title = format!("{}: {}", t("scores.correct_key"), exam.title);
    Reply::page(
        title,
        &ExamKey {
            cx,
            exam,
            sittings,
            chosen,
            keyed,
        },
    )
}
