//! Closing a class test (an exam with sign-in slips). It leads straight to the results, and need not wait for
//! absentees.

use std::time::Duration;

use ops_api::{
    NamedCandidates, OutstandingNode,
    close::{
        closings::ClosingPreview,
        endings::{CloseTest, GetEnding, TestClosing},
    },
    prepare::{
        class_tests::EndEarly,
        exams::{ExamRow, ExamStep},
        slips::ListSlips,
    },
    publish::results::GetResultProgress,
};

use crate::{pages::prepare::exams, prelude::*, texts::is_alone};

/// The maximum number of times that [`to_results`] polls for the signed sheets. After that, the closing's own page
/// shows their progress instead.
const POLLS_MAX: usize = 200;
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Returns whether only its absentees keep a test from being closed. Where two officers decide, it is not offered
/// while an exam server is cut off.
pub(super) async fn has_finished(
    cx: &Context,
    exam: &ExamRow,
    found: &ClosingPreview,
) -> Result<bool, ServiceError> {
    let is_known = is_alone() || awaited(found).all(|node| node.is_heard || node.is_removed);
    if !exam.has_slips() || found.refusal.is_none() || !is_known {
        return Ok(false);
    }
    let exam = exam.name.clone();
    Ok(cx.call(GetEnding { exam }).await?.may_close)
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

/// Returns the name and number of each candidate that `group` lists, if the caller may read the test's slips.
pub(super) async fn names(cx: &Context, exam: &ExamRow, group: &NamedCandidates) -> Vec<String> {
    if !exam.has_slips() || group.first.is_empty() {
        return Vec::new();
    }
    let exam = exam.name.clone();
    let slips = cx.call_if_allowed(ListSlips::new(exam)).await.unwrap_or_default();
    slips
        .iter()
        .filter(|slip| group.first.contains(&slip.number))
        .map(|slip| format!("{} ({})", slip.name, slip.number))
        .collect()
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

/// Ends and closes the test. Where two officers decide, it only asks to withdraw the paper, so that no absentee can
/// begin.
pub(crate) async fn end_early(cx: Context) -> PageResult {
    let exam = cx.form.text("exam");
    if is_alone() {
        let body = TestClosing {
            without_missing: cx.form.has("without_missing"),
            // An examiner is not shown the differences, so she does not confirm them.
            differences: if cx.is_examiner() {
                None
            } else {
                cx.form.get("differences")?
            },
            code: None,
        };
        cx.call(CloseTest { exam, body }).await?;
        return to_results(&cx).await;
    }
    if !cx.call(GetEnding { exam: exam.clone() }).await?.may_close {
        return Ok(Reply::done("", t("slips.look_again")));
    }
    let to = format!("/exams/{exam}");
    cx.call(EndEarly { exam }).await?;
    Ok(Reply::done(to, ""))
}

/// Waits until the sheets are signed, which is quick for a class, and then opens the ranking. If answers still need
/// marking, it opens the marking instead.
pub(super) async fn to_results(cx: &Context) -> PageResult {
    for _ in 0..POLLS_MAX {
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
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Ok(Reply::done("", ""))
}
