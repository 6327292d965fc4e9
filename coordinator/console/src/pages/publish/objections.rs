//! Candidates' objections: the rounds (publications that accept objections), the objections to results, and one
//! candidate's objections. All their texts are untrusted input.

pub(crate) mod questions;

use ops_api::{
    Download,
    download::BINARY,
    prepare::exams::ExamRow,
    publish::{
        objections::{
            AnswerResultObjection, EvidenceKind, ExportEvidence, ListObjections, OBJECTIONS_PER_PAGE,
            ObjectionPage, ObjectionRow, ResultAnswer,
        },
        portal::ScheduledPublication,
    },
};
use protocol::ids::CandidateId;

use super::portal::schedule::{self, Schedule, closing};
use crate::{naming::Named, pages::prepare::exams::medium, prelude::*};

#[derive(Template)]
#[template(path = "publish/objections/exam.html")]
struct OneExam<'a> {
    cx: &'a Context,
    schedule: &'a Schedule,
    /// The publications to which the searched candidate has objected, each with the objections.
    found: Vec<(&'a ScheduledPublication, Vec<ObjectionRow>)>,
}

#[derive(Template)]
#[template(path = "publish/objections/results.html")]
struct ToResults<'a> {
    cx: &'a Context,
    exam: ExamRow,
    round: ScheduledPublication,
    pager: Pager,
    page: ObjectionPage,
}

/// The position of an [`ObjectionPage`] in its list, with links to its neighbours.
struct Pager {
    shown: Text,
    previous: Option<String>,
    next: Option<String>,
}

impl Pager {
    fn new(form: &Form, skip: Option<u32>, page: &ObjectionPage) -> Self {
        let (skip, step) = (skip.unwrap_or_default(), OBJECTIONS_PER_PAGE as u32);
        let end = skip.saturating_add(page.rows.len() as u32);
        let medium = form.text("medium").percent_encoded();
        let address = |skip: u32| format!("?medium={medium}&skip={skip}#texts");
        Self {
            shown: t("objections.first_to_last")
                .with("first", skip.saturating_add(1).grouped())
                .with("last", end.grouped())
                .count(page.total.grouped()),
            previous: (skip > 0).then(|| address(skip.saturating_sub(step))),
            next: (end < page.total).then(|| address(end)),
        }
    }
}

fn is_round(publication: &ScheduledPublication) -> bool {
    publication.objections_until.is_some() || publication.objections > 0
}

fn has_rounds(schedule: &Schedule) -> bool {
    schedule.rounds.iter().any(is_round)
}

fn medium_name(code: &str) -> String {
    if code.is_empty() {
        t("objections.no_medium").into()
    } else {
        medium(code).into()
    }
}

pub(crate) async fn of_exam(cx: Context) -> PageResult {
    let (schedule, mut found) = (&Schedule::named(&cx).await?, Vec::new());
    if let Some(candidate) = cx.form.get("candidate")? {
        for round in schedule.rounds.iter().rev().filter(|one| one.objections > 0) {
            let rows = of_candidate(&cx, round.number, candidate).await?;
            found.extend((!rows.is_empty()).then_some((round, rows)));
        }
    }
    let title = t("objections.in_title").with("title", &schedule.exam.title);
    Reply::page(
        title,
        &OneExam {
            cx: &cx,
            schedule,
            found,
        },
    )
}

/// Fetches all of a candidate's objections to publication `number`, which may fill more than one page.
async fn of_candidate(
    cx: &Context,
    number: u32,
    candidate: CandidateId,
) -> Result<Vec<ObjectionRow>, ServiceError> {
    let mut rows = Vec::new();
    loop {
        let (exam, candidate, skip) = (cx.form.text("exam"), Some(candidate), Some(rows.len() as u32));
        let page = cx
            .call(ListObjections {
                exam,
                number,
                candidate,
                personal: None,
                skip,
                limit: None,
            })
            .await?;
        let is_last = page.rows.len() < OBJECTIONS_PER_PAGE;
        rows.extend(page.rows);
        if is_last {
            return Ok(rows);
        }
    }
}

pub(crate) async fn to_results(cx: Context) -> PageResult {
    let ((exam, round), skip) = (schedule::round(&cx).await?, cx.form.get("skip")?);
    let request = ListObjections {
        exam: exam.name.clone(),
        number: round.number,
        candidate: None,
        personal: Some(true),
        skip,
        limit: None,
    };
    let page = cx.call(request).await?;
    let pager = Pager::new(&cx.form, skip, &page);
    let title = if round.stage.has_results() {
        t("objections.to_results_in")
    } else {
        t("objections.to_sheets_in")
    };
    let title = title.with("title", &exam.title);
    Reply::page(
        title,
        &ToResults {
            cx: &cx,
            exam,
            round,
            pager,
            page,
        },
    )
}

pub(crate) async fn answer_result(cx: Context) -> PageResult {
    let (form, candidate) = (&cx.form, cx.form.get("candidate")?);
    let body = ResultAnswer {
        text: form.text("text"),
        is_accepted: form.get("accepted")?,
    };
    let done = if body.is_accepted {
        t("objections.result_is_accepted")
    } else {
        t("objections.result_is_rejected")
    };
    let (exam, number) = (form.text("exam"), form.get("number")?);
    cx.call(AnswerResultObjection {
        exam,
        number,
        candidate,
        body,
    })
    .await?;
    Ok(Reply::done("", done.with("number", candidate)))
}

/// Downloads an objection's evidence. The file is untrusted, so a browser must never show it as a page of the console.
pub(crate) async fn evidence(cx: Context) -> PageResult {
    let (exam, number, id) = (cx.form.text("exam"), cx.form.get("number")?, cx.form.text("id"));
    let name = format!("evidence-{id:.12}");
    let file = cx.call(ExportEvidence { exam, number, id }).await?.bytes;
    let extension = EvidenceKind::of(&file).map_or("bin", EvidenceKind::extension);
    Ok(Reply::File(
        format!("{name}.{extension}"),
        Download::new(BINARY, std::iter::once(Ok(file))),
    ))
}
