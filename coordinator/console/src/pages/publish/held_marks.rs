//! The note on a test's pages that names whose marks are held back, and its examiner's decision on them.

use ops_api::publish::held_marks::{
    DecideHeldMarks, HeldMarks, HeldMarksDecision, HoldReason, ListHeldMarks,
};
use protocol::ids::CandidateId;

use crate::prelude::*;

#[derive(Template)]
#[template(path = "publish/class_marks/held.html")]
struct Held<'a> {
    cx: &'a Context,
    exam: &'a str,
    is_closed: bool,
    all: Vec<HeldMarks>,
}

impl Held<'_> {
    /// Returns the people of each form. Somebody with a warning, or whom the list lacks, has a form of their own.
    fn forms(&self) -> Vec<(HoldReason, Vec<&HeldMarks>)> {
        let (alone, others): (Vec<_>, Vec<_>) = self
            .all
            .iter()
            .partition(|one| one.has_warning || one.reason == HoldReason::Unlisted);
        let with = |reason| others.iter().copied().filter(move |one| one.reason == reason);
        let groups = [HoldReason::LateAnswers, HoldReason::MissingAnswers]
            .map(|reason| (reason, with(reason).collect::<Vec<_>>()));
        groups
            .into_iter()
            .filter(|(_, people)| !people.is_empty())
            .chain(alone.into_iter().map(|one| (one.reason, vec![one])))
            .collect()
    }
}

/// Returns the note as HTML. It is empty if nobody's marks are held back.
pub(crate) async fn html(cx: &Context, exam: &str, is_closed: bool) -> Result<String, ServiceError> {
    let all = cx.call(ListHeldMarks { exam: exam.into() }).await?;
    if all.is_empty() {
        return Ok(String::new());
    }
    Held {
        cx,
        exam,
        is_closed,
        all,
    }
    .render()
    .map_err(ServiceError::fault)
}

pub(crate) async fn decide(cx: Context) -> PageResult {
    let ticked = cx.form.all("candidate");
    let candidates: std::collections::BTreeSet<_> = ticked
        .iter()
        .filter_map(|id| id.parse().ok())
        .map(CandidateId)
        .collect();
    if candidates.is_empty() {
        return Err(ServiceError::bad_request(t("held.tick_somebody")));
    }
    let body = HeldMarksDecision {
        counts: cx.form.text("decision") == "count",
        candidates,
        name: cx.form.has("name").then(|| cx.form.text("name")),
        despite_warning: cx.form.has("warned"),
    };
    let exam = cx.form.text("exam");
    Ok(if cx.call(DecideHeldMarks { exam, body }).await?.done {
        Reply::done("", "")
    } else {
        Reply::done("", t("steps.second_officer_must"))
    })
}
