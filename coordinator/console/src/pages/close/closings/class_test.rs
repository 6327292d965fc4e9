//! Closing a class test (an exam with sign-in slips). It leads straight to the results, and need not wait for
//! absentees.

use std::time::Duration;

use ops_api::{
    OutstandingNode,
    close::closings::{CloseExam, ClosingPreview, Confirmation, PreviewClosing},
    prepare::{
        class_tests::EndEarly,
        exams::{ExamAction, ExamRow, ExamStep},
    },
    publish::results::GetResultProgress,
};

use crate::{pages::prepare::exams, prelude::*, texts::is_alone};

/// The maximum number of times that [`to_results`] polls for the signed sheets. After that, the closing's own page
/// shows their progress instead.
const POLLS_MAX: usize = 200;
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Returns whether only its absentees keep a test from being closed.
pub(super) fn has_finished(exam: &ExamRow, found: &ClosingPreview) -> bool {
    let is_known = awaited(found).all(|node| node.is_heard || node.is_removed);
    // Require signs that the test was sat, except for a make-up test, which may end although nobody came.
    let may_be_sat = found.attempts > 0 || lacks_old_disk(found) || exam.can(ExamAction::Results);
    exam.can(ExamAction::EndEarly)
        && is_known
        && found.refusal.is_some()
        && may_be_sat
        && found.open.count == 0
}

/// Counts the candidates of the unclosed sittings who have not begun.
pub(super) fn absentees(exam: &ExamRow, found: &ClosingPreview) -> u64 {
    let open = exam
        .sittings
        .iter()
        .filter(|row| !row.is_closed && !row.cancelled);
    open.map(|row| row.candidates as u64)
        .sum::<u64>()
        .saturating_sub(found.attempts)
}

fn awaited(found: &ClosingPreview) -> impl Iterator<Item = &OutstandingNode> {
    found.outstanding.iter().flat_map(|site| &site.nodes)
}

/// Returns whether a PC that served the test was replaced before it had delivered its answers, for example by a
/// restore. Waiting will not bring those answers.
pub(super) fn lacks_old_disk(found: &ClosingPreview) -> bool {
    let mut waiting = found.outstanding.iter().filter(|site| site.written_off.is_none());
    waiting.any(|site| site.nodes.iter().any(|node| node.is_removed))
}

/// Removes the warnings about connected nodes from the preview of a closing that is still refused, unless one of them
/// has undelivered answers. A node confirms a sitting only once it is over, so until then a missing confirmation is no
/// fault.
pub(super) fn omit_healthy_nodes(found: &mut ClosingPreview) {
    if found.refusal.is_none()
        || found
            .nodes
            .iter()
            .any(|node| node.is_heard && node.undelivered > 0)
    {
        return;
    }
    for site in &mut found.outstanding {
        site.nodes.retain(|node| !node.is_heard);
    }
    found.outstanding.retain(|site| !site.nodes.is_empty());
    if found.outstanding.is_empty() {
        found.nodes.retain(|node| !node.is_heard);
    }
}

/// Withdraws the paper, so that no absentee can begin. An officer who approves alone also closes the exam in the same
/// step, unless a fresh preview shows a new obstacle.
pub(crate) async fn end_early(cx: Context) -> PageResult {
    let exam = exams::named(&cx).await?;
    let preview = || {
        cx.call(PreviewClosing {
            exam: exam.name.clone(),
        })
    };
    let (before, seen) = (preview().await?, cx.form.get::<u64>("differences")?);
    if !has_finished(&exam, &before) || before.differences.count != seen {
        return Ok(Reply::done("", t("slips.look_again")));
    }
    cx.call(EndEarly {
        exam: exam.name.clone(),
    })
    .await?;
    if !is_alone() {
        return Ok(Reply::done(format!("/exams/{}", exam.name), ""));
    }
    let found = preview().await?;
    if found.refusal.is_some() || awaited(&found).any(|node| !node.is_removed) {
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

/// Waits until the sheets are signed, which is quick for a class, and then opens the ranking. If answers still need
/// marking, it opens the marking instead.
pub(super) async fn to_results(cx: &Context) -> PageResult {
    for _ in 0..POLLS_MAX {
        let exam = exams::named(cx).await?;
        if exam.step == ExamStep::Closed {
            // End the sitting, or the rest of its window would keep the same people from their next test.
            if is_alone() {
                cx.call(EndEarly {
                    exam: exam.name.clone(),
                })
                .await?;
            }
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
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Ok(Reply::done("", ""))
}
