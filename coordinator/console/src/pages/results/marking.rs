//! What decides an exam's marks: people's marking, the answers under review, the item analysis and the key's correction. All of them
//! read the answer sheets, so nobody scores first. Their content loads after the page, for each sitting apart.

use ops_api::{SittingRow, operations::exams::ExamRow};
use protocol::language::Language;

use crate::{
    pages::{exams, scores},
    prelude::*,
};

#[derive(Template)]
#[template(path = "results/marking.html")]
struct ExamMarking<'a> {
    cx: &'a Context,
    exam: &'a ExamRow,
    sittings: &'a [SittingRow],
}

#[derive(Template)]
#[template(path = "results/analysis.html")]
struct ExamAnalysis<'a> {
    cx: &'a Context,
    exam: &'a ExamRow,
    sittings: &'a [SittingRow],
    chosen: Option<&'a SittingRow>,
}

#[derive(Template)]
#[template(path = "results/key.html")]
struct ExamKey<'a> {
    cx: &'a Context,
    exam: &'a ExamRow,
    sittings: &'a [SittingRow],
    chosen: Option<&'a SittingRow>,
}

/// The exam's sittings whose answer sheets count.
fn counted(exam: &ExamRow, now: i64) -> Vec<SittingRow> {
    let mut sittings = scores::opened(&exam.sittings, now);
    sittings.retain(|row| row.is_closed && !row.cancelled);
    sittings
}

/// The sitting that the query names, or else the first. `None` while the exam is open.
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

pub(crate) async fn page(cx: Context) -> Outcome {
    let (cx, exam) = (&cx, &exams::named(&cx).await?);
    let sittings = &counted(exam, cx.now());
    let title = format!("{}: {}", t("common.marking"), exam.title);
    Reply::page(title, &ExamMarking { cx, exam, sittings })
}

pub(crate) async fn analysis(cx: Context) -> Outcome {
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
        },
    )
}

pub(crate) async fn key(cx: Context) -> Outcome {
    let (cx, exam) = (&cx, &exams::named(&cx).await?);
    let sittings = &counted(exam, cx.now());
    let chosen = chosen(&cx.form, sittings)?;
    let title = format!("{}: {}", t("scores.correct_key"), exam.title);
    Reply::page(
        title,
        &ExamKey {
            cx,
            exam,
            sittings,
            chosen,
        },
    )
}
