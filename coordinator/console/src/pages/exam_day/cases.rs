//! The cases that halls report, such as unfair means or a power cut. Deciding on a resit or a withholding opens the
//! usual form for it, prefilled from the cases.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::exam_day::{
    cases::{
        CASES_AT_ONCE, Case, CaseKind, CaseList, CaseOutcome, DismissCases, Dismissal, GetCase, ListCases,
        OpenCases,
    },
    overview::{GetOverview, Overview},
};
use protocol::ids::{CandidateId, SittingId};

use crate::{
    form::unreadable,
    naming::Named,
    prelude::*,
    reply::{Page, render},
};

#[derive(Template)]
#[template(path = "exam_day/cases/list.html")]
struct ListPage<'a> {
    cx: &'a Context,
    list: CaseList,
    can_withhold: bool,
    /// The candidate that the list is narrowed to.
    candidate: Option<CandidateId>,
    /// The list's address without `all` and `skip`. It ends in `?` or `&`, so that they can be appended.
    address: String,
    /// The values of `skip` for the previous and the next page, where those exist.
    neighbours: [Option<usize>; 2],
    /// The districts that are out of contact or lag, and so may still deliver more cases.
    not_known: Vec<&'a str>,
}

#[derive(Template)]
#[template(path = "exam_day/cases/page.html")]
struct CasePage<'a> {
    can_withhold: bool,
    cx: &'a Context,
    case: &'a Case,
}

/// One sitting's open cases, as a line on the page Today.
pub(crate) struct Line {
    pub(crate) sitting: SittingId,
    pub(crate) label: String,
    pub(crate) count: u64,
    pub(crate) last: i64,
    kinds: BTreeMap<CaseKind, u64>,
    districts: BTreeSet<String>,
}

/// The values with which a form is prefilled from the cases that the page's address names.
#[derive(Default)]
pub(crate) struct Prefill {
    pub(crate) numbers: String,
    pub(crate) reason: String,
}

impl Line {
    pub(crate) fn all(overview: &Overview) -> Vec<Self> {
        let of_sittings = overview.cases.chunk_by(|one, other| one.sitting == other.sitting);
        let line = |rows: &[OpenCases]| {
            let (sitting, mut kinds) = (rows[0].sitting, BTreeMap::new());
            for row in rows {
                *kinds.entry(row.kind).or_default() += row.count;
            }
            Self {
                sitting,
                label: label(overview, sitting),
                count: kinds.values().sum(),
                last: rows.iter().map(|row| row.last).max().unwrap_or_default(),
                kinds,
                districts: rows.iter().map(|row| row.district.clone()).collect(),
            }
        };
        of_sittings.rev().map(line).collect()
    }

    /// Formats the number of cases of each kind, such as `Unfair means: 1 · Power cut: 14`.
    pub(crate) fn kinds(&self) -> String {
        let each = self
            .kinds
            .iter()
            .map(|(kind, count)| format!("{}: {}", kind.name(), count.grouped()));
        each.collect::<Vec<_>>().join(" · ")
    }

    pub(crate) fn places(&self) -> String {
        if self.districts.len() > 3 {
            return t("ui.count_districts").count(self.districts.len()).into();
        }
        self.districts
            .iter()
            .map(String::as_str)
            .collect::<Vec<_>>()
            .join(", ")
    }
}

impl Prefill {
    pub(crate) async fn of(cx: &Context) -> Result<Self, ServiceError> {
        let cases = named(cx).await?;
        let numbers: BTreeSet<_> = cases.iter().flat_map(|one| &one.unsettled).collect();
        Ok(Self {
            numbers: numbers
                .iter()
                .map(ToString::to_string)
                .collect::<Vec<_>>()
                .join(" "),
            reason: Case::reason_for(&cases),
        })
    }
}

fn status(case: &Case) -> Text {
    let (all, left) = (case.candidates.len(), case.unsettled.len());
    match case.decision.as_ref().map(|one| one.outcome) {
        None if left < all => t("cases.open_for_some")
            .with("left", left.grouped())
            .with("all", all.grouped()),
        None => t("cases.open"),
        Some(CaseOutcome::Resit) => t("cases.resit_is_planned"),
        Some(CaseOutcome::Withheld) => t("results.withheld"),
        Some(CaseOutcome::Disqualified) => t("results.disqualified"),
        Some(CaseOutcome::Reinstated) => t("cases.reinstated"),
        Some(CaseOutcome::Dismissed) => t("cases.nothing_follows"),
    }
}

fn label(overview: &Overview, sitting: SittingId) -> String {
    let mut label = sitting.to_string();
    crate::pages::labels::relabel(&mut label, sitting.0, &overview.sittings);
    label
}

async fn named(cx: &Context) -> Result<Vec<Case>, ServiceError> {
    let mut cases = Vec::new();
    for case in cx.form.all("case").into_iter().take(CASES_AT_ONCE) {
        cases.push(cx.call(GetCase { case }).await?);
    }
    Ok(cases)
}

/// Returns whether any of `cases` belongs to an exam. Results of sittings by batch cannot be withheld.
fn can_withhold(cases: &[Case]) -> bool {
    cases.iter().any(|case| case.exam.is_some())
}

pub(crate) async fn list(cx: Context) -> PageResult {
    let form = &cx.form;
    let request = ListCases {
        exam: form.get("exam")?,
        sitting: form.get("sitting")?,
        candidate: form.get("candidate")?,
        all: form.get("all")?,
        skip: form.get("skip")?,
        limit: None,
    };
    let (list, overview) = (
        cx.call(request.clone()).await?,
        cx.call(GetOverview { recent: false }).await?,
    );
    let filters = ["exam", "sitting", "candidate"]
        .into_iter()
        .filter(|name| form.has(name));
    let address = filters.fold("/cases?".to_owned(), |all, name| {
        format!("{all}{name}={}&", form.text(name).percent_encoded())
    });
    let (skip, total) = (
        request.skip.unwrap_or(0) as usize,
        list.open + if request.all { list.decided } else { 0 },
    );
    let neighbours = [
        (skip > 0).then(|| skip.saturating_sub(CASES_AT_ONCE)),
        Some(skip + CASES_AT_ONCE).filter(|next| (*next as u64) < total),
    ];
    let not_known = overview.not_known.keys().map(String::as_str).collect();
    Reply::page(
        t("cases.cases"),
        &ListPage {
            can_withhold: can_withhold(&list.cases),
            cx: &cx,
            list,
            candidate: request.candidate,
            address,
            neighbours,
            not_known,
        },
    )
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let case = &cx
        .call(GetCase {
            case: cx.form.text("case"),
        })
        .await?;
    let can_withhold = can_withhold(std::slice::from_ref(case));
    Ok(Reply::Page(Page {
        title: case.kind.name().into(),
        html: render(&CasePage {
            can_withhold,
            cx: &cx,
            case,
        })?,
        sitting: Some(case.sitting.0),
    }))
}

pub(crate) async fn decide(cx: Context) -> PageResult {
    let (ids, decision) = (cx.form.all("case"), cx.form.text("decision"));
    if ids.is_empty() {
        return Err(ServiceError::bad_request(t("cases.tick_one")));
    }
    if decision == "nothing" {
        let body = Dismissal {
            cases: ids,
            reason: cx.form.text("reason"),
        };
        return Ok(Reply::decided("", &cx.call(DismissCases { body }).await?));
    }
    let cases = named(&cx).await?;
    let first = cases
        .first()
        .filter(|first| cases.iter().all(|one| one.sitting == first.sitting));
    let first = first.ok_or_else(|| ServiceError::bad_request(t("cases.tick_one_sitting")))?;
    let query = cases
        .iter()
        .map(|one| format!("case={}", one.id))
        .collect::<Vec<_>>()
        .join("&");
    let address = match (decision.as_str(), &first.exam) {
        ("resit", _) => format!("/sittings/{}/trouble?{query}#resit", first.sitting),
        ("withhold", Some(exam)) => format!("/exams/{exam}/orders?{query}"),
        ("withhold", None) => return Err(ServiceError::bad_request(t("cases.only_in_exam"))),
        (other, _) => return Err(unreadable(other)),
    };
    Ok(Reply::done(address, ""))
}
