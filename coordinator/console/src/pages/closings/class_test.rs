//! What closing means for an exam with slips: it leads straight to the results, and a class need not wait for its absentees.

use std::time::Duration;

use ops_api::{
    WithdrawRequest,
    operations::{
        closings::{CloseExam, ClosingPreview, Confirmation, PreviewClosing},
        exams::{ExamRow, ExamStep},
        papers::WithdrawPaper,
        results::GetResultProgress,
    },
};

use crate::{pages::exams, prelude::*, texts::is_alone};

/// After so many looks at the sheets, the closing's own page shows their progress instead.
const LOOKS_MAX: usize = 200;
const LOOK_EVERY: Duration = Duration::from_millis(100);

/// The paper of a test that cannot be closed yet although everybody who began has handed in.
pub(super) fn finished_paper<'a>(exam: &'a ExamRow, found: &ClosingPreview) -> Option<&'a str> {
    let [sitting] = exam.sittings.as_slice() else {
        return None;
    };
    let is_known = found.nodes.iter().all(|node| node.is_heard);
    let has_finished = is_known && found.refusal.is_some() && found.attempts > 0 && found.open.count == 0;
    (exam.has_slips() && has_finished && !sitting.withdrawn && !sitting.is_closed).then_some(&sitting.paper)
}

/// Withdraws the paper, so that no absentee can begin. An officer who approves alone closes in the same step, unless something new turned up.
pub(crate) async fn end_early(cx: Context) -> Outcome {
    let exam = exams::named(&cx).await?;
    let preview = || {
        cx.call(PreviewClosing {
            exam: exam.name.clone(),
        })
    };
    let (before, seen) = (preview().await?, cx.form.get::<u64>("differences")?);
    let Some(paper) = finished_paper(&exam, &before).filter(|_| before.differences.count == seen) else {
        return Ok(Reply::done("", t("slips.look_again")));
    };
    let body = WithdrawRequest {
        reason: t("slips.test_is_over").into(),
    };
    cx.call(WithdrawPaper {
        paper: paper.into(),
        body,
    })
    .await?;
    if !is_alone() {
        return Ok(Reply::done(format!("/exams/{}", exam.name), ""));
    }
    let found = preview().await?;
    if found.refusal.is_some() || !found.outstanding.is_empty() {
        return Ok(Reply::done("", t("slips.look_again")));
    }
    let request = CloseExam {
        exam: exam.name.clone(),
        differences: Some(found.differences.count),
        body: Confirmation::default(),
    };
    cx.call(request).await?;
    to_results(&cx).await
}

/// Opens the ranking as soon as the sheets are signed, which takes a moment for a class. Essays lead to their marking first.
pub(super) async fn to_results(cx: &Context) -> Outcome {
    for _ in 0..LOOKS_MAX {
        let exam = exams::named(cx).await?;
        if exam.step == ExamStep::Closed {
            let progress = cx
                .call_if_allowed(GetResultProgress {
                    exam: exam.name.clone(),
                })
                .await;
            if progress.is_some_and(|one| one.unmarked > 0) {
                return Ok(Reply::done(
                    format!("/exams/{}/marking", exam.name),
                    t("slips.mark_first"),
                ));
            }
            return Ok(Reply::done(
                format!("/exams/{}/ranking", exam.name),
                t("closings.exam_is_closed"),
            ));
        }
        tokio::time::sleep(LOOK_EVERY).await;
    }
    Ok(Reply::done("", ""))
}
