//! Finds one exam or sitting. It searches the recent ones first, which nearly always avoids listing those of all years.
//!
//! Known gap: some pages still build the lists of all years: the pages of a candidate, a paper, an old exam and a term,
//! and the check of a new exam's name.

use ops_api::{
    SittingRow,
    exam_day::overview::{GetOverview, Overview},
    prepare::{
        exams::{ExamRow, ListExams},
        sittings::ListSittings,
    },
};

use crate::prelude::*;

pub(crate) async fn exam(cx: &Context, name: &str) -> Result<Option<ExamRow>, ServiceError> {
    for recent in [true, false] {
        if let Some(row) = cx
            .call(ListExams { recent })
            .await?
            .into_iter()
            .find(|row| row.name.eq_ignore_ascii_case(name))
        {
            return Ok(Some(row));
        }
    }
    Ok(None)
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
    for recent in [true, false] {
        if let Some(row) = cx
            .call(ListSittings { recent })
            .await?
            .into_iter()
            .find(|row| row.id == id)
        {
            return Ok(Some(row));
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
