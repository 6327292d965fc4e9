//! Exceptions to a closed exam: its editions, the stored records that do not count, and the forms with which two
//! officers make them count. Submitting a form first returns its preview, and the button in the preview submits it
//! again with `confirmed`.

use std::collections::BTreeSet;

use ops_api::{
    close::closings::{
        Admit, AdmitException, Arrivals, EditionRow, EditionStage, ListArrivals, NewDetails, NewException,
        PreviewException,
    },
    prepare::exams::ExamRow,
};
use protocol::{ids::CandidateId, language::Language};

use super::{edition_name, with_editions};
use crate::{form::unreadable, pages::access::approval_steps, prelude::*};

/// The maximum number of uncounted attempts that are shown, each with its own form. The rest appear as officers admit
/// these.
const ATTEMPTS_SHOWN_MAX: usize = 100;
/// The maximum number of candidates with late answers that are shown, each as a checkbox.
const LATE_SHOWN_MAX: usize = 500;

/// The field names in the form for personal details. The form has two people, so each name is prefixed with `first-` or
/// `second-`.
const DETAILS: [&str; 9] = [
    "number",
    "name",
    "roll",
    "category",
    "disability",
    "gender",
    "born",
    "mother",
    "medium",
];

#[derive(Template)]
#[template(path = "close/closings/exceptions.html")]
struct Exceptions<'a> {
    cx: &'a Context,
    exam: ExamRow,
    /// The exam's editions, the newest first.
    editions: Vec<EditionRow>,
}

#[derive(Template)]
#[template(path = "close/closings/arrivals.html")]
struct Waiting<'a> {
    cx: &'a Context,
    arrivals: Arrivals,
    /// The length of `arrivals.attempts` before it was truncated. `late_count` is the same for `arrivals.late`.
    attempt_count: usize,
    late_count: usize,
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let (exam, editions) = with_editions(&cx).await?;
    Reply::page(
        t("closings.exceptions_of_title").with("title", &exam.title),
        &Exceptions {
            cx: &cx,
            exam,
            editions,
        },
    )
}

pub(crate) async fn arrivals(cx: Context) -> PageResult {
    let mut arrivals = cx
        .call(ListArrivals {
            exam: cx.form.text("exam"),
        })
        .await?;
    let (attempt_count, late_count) = (arrivals.attempts.len(), arrivals.late.len());
    arrivals.attempts.truncate(ATTEMPTS_SHOWN_MAX);
    arrivals.late.truncate(LATE_SHOWN_MAX);
    Reply::fragment(&Waiting {
        cx: &cx,
        arrivals,
        attempt_count,
        late_count,
    })
}

pub(crate) async fn admit(cx: Context) -> PageResult {
    let (form, exam) = (&cx.form, cx.form.text("exam"));
    let admit = match form.text("admit").as_str() {
        "logs" => Admit::Logs(form.text("district")),
        "attempts" if form.has("late") => Admit::LateAnswers(named(form)?),
        "attempts" => Admit::Attempts(named(form)?),
        "details" => {
            let people = [Some(details(form, "first")?), second_person(form)?];
            Admit::Details(people.into_iter().flatten().collect())
        }
        other => return Err(unreadable(other)),
    };
    let body = NewException {
        also: form.all("also").into_iter().collect(),
        admit,
        reason: form.text("reason"),
    };
    let to = format!("/exams/{exam}/exceptions");
    let preview = PreviewException {
        exam: exam.clone(),
        body: body.clone(),
    };
    approval_steps::ask(&cx, preview, AdmitException { exam, body }, &to).await
}

fn named(form: &Form) -> Result<BTreeSet<CandidateId>, ServiceError> {
    let ticked = form.all("candidate");
    if ticked.is_empty() {
        return Err(ServiceError::bad_request(t("closings.tick_a_candidate")));
    }
    ticked.iter().map(|id| id.parse().map_err(unreadable)).collect()
}

fn second_person(form: &Form) -> Result<Option<NewDetails>, ServiceError> {
    let is_filled = DETAILS.iter().any(|field| form.has(&format!("second-{field}")));
    is_filled.then(|| details(form, "second")).transpose()
}

/// Reads one person's new details from the fields with the prefix `person`. An empty field leaves that detail
/// unchanged.
fn details(form: &Form, person: &str) -> Result<NewDetails, ServiceError> {
    let [
        number,
        name,
        roll,
        category,
        disability,
        gender,
        date_of_birth,
        mothers_name,
        medium,
    ] = DETAILS.map(|field| Some(form.text(&format!("{person}-{field}"))).filter(|text| !text.is_empty()));
    let candidate = number.and_then(|number| number.parse().ok());
    Ok(NewDetails {
        candidate: candidate.ok_or_else(|| ServiceError::bad_request(t("closings.give_each_number")))?,
        name,
        roll,
        category,
        disability: disability.map(|answer| answer == "yes"),
        gender,
        date_of_birth,
        mothers_name,
        medium,
    })
}
