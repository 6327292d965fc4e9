//! The statistics of a closed exam's result. They describe the result that would be declared now, or a published one if
//! the URL has a `publication` parameter.

pub(crate) mod adjustments;
pub(crate) mod list;
pub(crate) mod orders;
pub(crate) mod rules;
pub(crate) mod shifts;

use std::collections::BTreeMap;

use ops_api::{
    prepare::exams::ExamRow,
    publish::{
        publications::{ListPublications, PublicationRow},
        results::{Counts, Status, SummariseExam, Summary},
    },
};

use crate::{
    chart::{self, Segment},
    naming::Named,
    pages::prepare::exams::{self, has_closing},
    prelude::*,
};

/// The exam result that the request's URL selects.
struct Chosen {
    exam: ExamRow,
    /// The publication whose result is shown, or `None` for the current result.
    publication: Option<PublicationRow>,
}

#[derive(Template)]
#[template(path = "publish/results/page.html")]
struct Frame<'a> {
    cx: &'a Context,
    chosen: &'a Chosen,
}

#[derive(Template)]
#[template(path = "publish/results/summary.html")]
struct SummaryFragment<'a> {
    chosen: &'a Chosen,
    summary: &'a Summary,
    breakdowns: [Breakdown; 3],
    shifts: shifts::ByShift<'a>,
}

/// The counts by district, category or medium.
struct Breakdown {
    title: Text,
    rows: Vec<(String, Counts)>,
}

impl Chosen {
    async fn read(cx: &Context) -> Result<Self, ServiceError> {
        let exam = exams::named(cx).await?;
        let publication = match cx.form.get("publication")? {
            Some(number) => Some(publication(cx, number).await?),
            None => None,
        };
        Ok(Self { exam, publication })
    }

    fn number(&self) -> Option<u32> {
        self.publication.as_ref().map(|row| row.number)
    }

    /// Returns the query string that keeps a link on the same result. It is empty for the current result.
    fn query(&self) -> String {
        self.number()
            .map_or_default(|number| format!("?publication={number}"))
    }

    async fn summary(&self, cx: &Context) -> Result<Summary, ServiceError> {
        let (exam, publication) = (self.exam.name.clone(), self.number());
        cx.call(SummariseExam { exam, publication }).await
    }
}

impl SummaryFragment<'_> {
    fn venue_count(&self) -> usize {
        self.summary
            .venues
            .iter()
            .filter(|one| !one.venue.is_empty())
            .count()
    }

    /// Returns a group's count and percentage for each status that occurs in the exam.
    fn shares(&self, counts: &Counts) -> Vec<(u32, String)> {
        let whole: u32 = counts.values().sum();
        let each = self
            .summary
            .counts
            .keys()
            .map(|status| counts.get(status).copied().unwrap_or_default());
        each.map(|count| (count, chart::percent(count, whole))).collect()
    }
}

impl Breakdown {
    fn new(title: Text, groups: &BTreeMap<String, Counts>, label: fn(&str) -> &str) -> Self {
        let rows = groups
            .iter()
            .map(|(name, counts)| (label(name).to_owned(), counts.clone()))
            .collect();
        Self { title, rows }
    }
}

fn colour(status: Status) -> &'static str {
    match status {
        Status::Qualified | Status::Scored => "done",
        Status::NotQualified => "absent",
        Status::Absent | Status::Cancelled => "unknown",
        Status::Withheld | Status::Pending | Status::NotReceived => "sitting",
        Status::Disqualified => "waiting",
    }
}

fn bar(counts: &Counts) -> Vec<Segment> {
    let parts: Vec<_> = counts
        .iter()
        .map(|(status, count)| (colour(*status), u64::from(*count)))
        .collect();
    chart::split(&parts)
}

/// Returns publication `number` of the exam named in the request's URL.
pub(crate) async fn publication(cx: &Context, number: u32) -> Result<PublicationRow, ServiceError> {
    let exam = cx.form.text("exam");
    let mut all = cx.call(ListPublications { exam }).await?.into_iter();
    all.find(|row| row.number == number)
        .ok_or_else(|| ServiceError::not_found(t("publications.there_is_none").with("number", number)))
}

/// Renders the page without its statistics. They are loaded afterwards, because they read every sheet.
pub(crate) async fn page(cx: Context) -> PageResult {
    let chosen = &Chosen::read(&cx).await?;
    let title = t("results.result_of_title").with("title", &chosen.exam.title);
    Reply::page(title, &Frame { cx: &cx, chosen })
}

pub(crate) async fn summary(cx: Context) -> PageResult {
    let chosen = &Chosen::read(&cx).await?;
    let summary = &chosen.summary(&cx).await?;

    let breakdowns = [
        Breakdown::new(t("results.by_district"), &summary.districts, |name| name),
        Breakdown::new(t("results.by_category"), &summary.categories, |name| name),
        Breakdown::new(t("results.by_medium"), &summary.mediums, exams::medium),
    ];
    Reply::fragment(&SummaryFragment {
        chosen,
        summary,
        breakdowns,
        shifts: shifts::ByShift { chosen, summary },
    })
}
