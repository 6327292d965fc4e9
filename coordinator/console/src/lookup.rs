//! Finds one exam or sitting. It searches the recent ones first, which nearly always avoids listing those of all years.
//!
//! Known gap: some pages still build the lists of all years: the pages of a candidate, a paper, an old exam and a term,
//! and the check of a new exam's name.

use ops_api::{
    SittingRow,
    access::examiners::{FindTest, ListTests, TestRow},
    exam_day::overview::{GetOverview, Overview},
    prepare::{
        exams::{ExamRow, ListExams},
        sittings::ListSittings,
    },
};

use crate::prelude::*;

pub(crate) async fn exam(cx: &Context, name: &str) -> Result<Option<ExamRow>, ServiceError> {
    if cx.is_examiner() {
        return Ok(unlisted(cx, Some(name), None).await);
    }
    for recent in [true, false] {
        if let Some(row) = cx
            .call(ListExams { recent })
            .await?
            .into_iter()
            .find(|row| row.name.eq_ignore_ascii_case(name))
        {
            return Ok(Some(row));
        }
        if recent && let Some(row) = unlisted(cx, Some(name), None).await {
            return Ok(Some(row));
        }
    }
    Ok(None)
}

/// Finds a test by its name or by one of its sittings. The lists of the board's staff leave examiners' tests out.
async fn unlisted(cx: &Context, exam: Option<&str>, sitting: Option<u32>) -> Option<ExamRow> {
    let find = FindTest {
        exam: exam.map(str::to_owned),
        sitting: sitting.map(protocol::ids::SittingId),
        paper: None,
    };
    Some(cx.call_if_allowed(find).await??.exam)
}

/// Returns `None` for an exam of the board.
pub(crate) async fn test(cx: &Context, name: &str) -> Option<TestRow> {
    let only = ListTests {
        exam: Some(name.to_owned()),
        skip: None,
        district: None,
        limit: None,
    };
    cx.call_if_allowed(only).await?.tests.pop()
}

/// Returns whether an exam that the caller can see is an examiner's test. The sole officer's own tests are not.
pub(crate) async fn is_examiners(cx: &Context, name: &str) -> bool {
    cx.is_examiner() || test(cx, name).await.is_some_and(|row| row.owner.is_some())
}

/// Returns the recent exams for a picker. If the exam `name` is older, it is added at the front.
pub(crate) async fn exams_with(cx: &Context, name: &str) -> Result<Vec<ExamRow>, ServiceError> {
    let mut rows = cx.call(ListExams { recent: true }).await?;
    if !name.is_empty()
        && rows.iter().all(|row| !row.name.eq_ignore_ascii_case(name))
        && let Some(older) = exam(cx, name).await?
    {
        rows.insert(0, older);
    }
    Ok(rows)
}

pub(crate) async fn sitting(cx: &Context, id: u32) -> Result<Option<SittingRow>, ServiceError> {
    if cx.is_examiner() {
        let test = unlisted(cx, None, Some(id)).await;
        return Ok(test.and_then(|test| test.sittings.into_iter().find(|row| row.id == id)));
    }
    for recent in [true, false] {
        if let Some(row) = cx
            .call(ListSittings { recent })
            .await?
            .into_iter()
            .find(|row| row.id == id)
        {
            return Ok(Some(row));
        }
        if recent && let Some(test) = unlisted(cx, None, Some(id)).await {
            return Ok(test.sittings.into_iter().find(|row| row.id == id));
        }
    }
    Ok(None)
}

pub(crate) async fn overview_with(
    cx: &Context,
    sitting: protocol::ids::SittingId,
) -> Result<std::sync::Arc<Overview>, ServiceError> {
    let recent = cx.call(GetOverview { recent: true }).await?;
    if recent.sittings.iter().any(|row| row.id == sitting.0) {
        return Ok(recent);
    }
    cx.call(GetOverview { recent: false }).await
}
