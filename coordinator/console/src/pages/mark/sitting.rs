//! What staff read and decide about one sitting: whether all has arrived, the answers under review, the analysis, its
//! tables, and a key correction. Most of it reads every attempt, so it is loaded after its page, which is in
//! `exam_marking`.

use export::workbook::{Converter, Layout};
use ops_api::{
    AnalysisRow, Decide, Reconciliation, ReviewRow, SittingItem, SittingRow, Upload,
    mark::{
        analysis::AnalyseItems,
        doubts::{KeyDoubt, TypedAnswer},
        records::{ExportTable, Reconcile},
        review::{DecideReview, ListReviews},
    },
    prepare::{
        exams::ListExams,
        papers::{CorrectKey, PreviewKey},
    },
};
use papers::analysis::ItemReport;
use protocol::ids::SittingId;

use super::key_form;
use crate::{
    chart::{self, Chart},
    prelude::*,
};
const REVIEWS_SHOWN: usize = 50;

#[derive(Template)]
#[template(path = "mark/sitting/page.html")]
struct Arrivals {
    sitting: SittingRow,
}

#[derive(Template)]
#[template(path = "mark/sitting/arrived.html")]
struct Arrived {
    sitting: SittingRow,
    report: Reconciliation,
}

#[derive(Template)]
#[template(path = "mark/sitting/reviews.html")]
struct Undecided<'a> {
    cx: &'a Context,
    sitting: SittingRow,
    reviews: Vec<ReviewRow>,
}

#[derive(Template)]
#[template(path = "mark/sitting/analysis.html")]
struct Analysis<'a> {
    cx: &'a Context,
    report: AnalysisRow,
    chart: Option<Chart>,
}

impl Arrived {
    fn has_all(&self) -> bool {
        self.report
            .districts
            .iter()
            .all(|one| one.differences.is_empty() && one.not_known.is_empty())
    }
}

impl Analysis<'_> {
    /// Returns the sitting and the number under which a question's key is corrected.
    fn asked(&self, item: &ItemReport) -> SittingItem {
        let first = self
            .report
            .copies
            .get(&item.item.0)
            .and_then(|copies| copies.first());
        first.copied().unwrap_or(SittingItem {
            sitting: self.report.sitting,
            item: item.item,
        })
    }

    /// Says how many of a test's batches had a question, unless all had it.
    fn in_batches(&self, item: &ItemReport) -> Option<Text> {
        let (own, all) = (
            self.report.copies.get(&item.item.0)?.len(),
            self.report.sittings.len(),
        );
        (own < all).then(|| t("marking.in_some_batches").with("some", own).count(all))
    }

    fn question(&self, item: &ItemReport) -> Option<&(String, Option<String>)> {
        self.report.questions.get(&item.item.0)
    }

    fn doubt(&self, item: &ItemReport) -> Option<&KeyDoubt> {
        self.report.doubts.get(&item.item.0)
    }

    fn favours_weak(&self, item: &ItemReport) -> bool {
        self.doubt(item).is_some_and(|doubt| doubt.favours_weak)
    }

    fn typed_answers(&self, item: &ItemReport) -> Option<&[TypedAnswer]> {
        self.report.typed_answers.get(&item.item.0).map(Vec::as_slice)
    }
}

/// Returns the name of the sitting's exam, if the sitting is not closed yet.
fn open_exam(sitting: &SittingRow) -> Option<&str> {
    sitting.exam.as_deref().filter(|_| !sitting.is_closed)
}

/// Parses a statistic between -1 and 1, and rounds it to whole hundredths. Text that is not a number gives 0.
pub(crate) fn hundredths(value: &str) -> i32 {
    (value.parse::<f64>().unwrap_or_default() * 100.0).round() as i32
}

/// Returns the sittings in `all` that have opened, without those whose paper nobody sat.
pub(crate) fn opened(all: &[SittingRow], now: i64) -> Vec<SittingRow> {
    all.iter()
        .filter(|row| row.opens <= now && !row.is_unused)
        .cloned()
        .collect()
}

/// Returns the sitting that the path names.
pub(crate) async fn named(cx: &Context) -> Result<SittingRow, ServiceError> {
    let id: u32 = cx.form.get("sitting")?;
    let found = crate::lookup::sitting(cx, id).await?;
    found.ok_or_else(|| ServiceError::not_found(t("scores.there_is_no_sitting").with("sitting", id)))
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let sitting = named(&cx).await?;
    Reply::page(sitting.label.clone(), &Arrivals { sitting })
}

pub(crate) async fn content(cx: Context) -> PageResult {
    let (cx, sitting) = (&cx, named(&cx).await?);
    let id = SittingId(sitting.id);
    match cx.form.text("step").as_str() {
        "reviews" => {
            let mut reviews = cx.call(ListReviews { sitting: id }).await?;
            reviews.retain(|review| review.decision.is_none());
            if reviews.is_empty() && cx.form.has("quiet") {
                return Ok(Reply::Fragment(String::new()));
            }
            Reply::fragment(&Undecided { cx, sitting, reviews })
        }
        "analysis" => analysis(cx, id).await,
        _ => {
            let mut report = cx.call(Reconcile { sitting: id }).await?;
            // Hide the discrepancies that only say that there is no result yet: the page names the next step.
            for district in &mut report.districts {
                district
                    .differences
                    .retain(|difference| !difference.needs_scoring);
            }
            Reply::fragment(&Arrived { sitting, report })
        }
    }
}

async fn analysis(cx: &Context, sitting: SittingId) -> PageResult {
    let request = AnalyseItems {
        sitting,
        key_version: None,
        item: None,
        whole_test: cx.form.get("whole_test")?,
    };
    let mut report = cx.call(request).await?;
    report.items.sort_by_key(|item| {
        (
            !report.doubts.contains_key(&item.item.0),
            item.item_rest.as_deref().map_or(0, hundredths).min(0),
        )
    });
    let chart = chart::histogram(&report.totals, |from, to, count| {
        t("scores.from_from_to_under")
            .with("from", from)
            .with("to", to)
            .count(count.grouped())
            .into()
    });
    Reply::fragment(&Analysis { cx, report, chart })
}

pub(crate) async fn file(cx: Context) -> PageResult {
    let (sitting, table) = (cx.form.get("sitting")?, cx.form.text("table"));
    let name = format!("sitting-{sitting}-{table}");
    let request = ExportTable {
        sitting,
        table,
        key_version: None,
        count_late: None,
    };
    let download = cx.call(request).await?;
    if cx.form.text("format") == "csv" {
        return Ok(Reply::File(name + ".csv", download));
    }
    blocking::run(move || {
        let mut workbook = Converter::new(Layout::Table);
        for chunk in download.chunks {
            workbook
                .write(&chunk.map_err(ServiceError::fault)?)
                .map_err(|error| ServiceError::bad_request(error.to_string()))?;
        }
        Reply::workbook(&name, workbook.finish())
    })
    .await?
}

pub(crate) async fn decide(cx: Context) -> PageResult {
    let form = &cx.form;
    let body = Decide {
        candidate: form.get("candidate")?,
        item: form.get("item")?,
        answer: form.get("answer")?,
        marks: form.get("marks")?,
        reason: form.text("reason"),
    };
    cx.call(DecideReview {
        sitting: form.get("sitting")?,
        body,
    })
    .await?;
    Ok(Reply::done("", t("results.it_is_decided")))
}

/// Returns the reply after a key correction. An exam's result reflects the new key automatically, so the reply
/// redirects there.
pub(crate) async fn key_is_corrected(cx: &Context, exam: Option<String>) -> Reply {
    if cx.programme().is_some() {
        return Reply::done(
            super::corrections::address(cx),
            t("corrections.is_corrected_in_programme"),
        );
    }
    let all = cx
        .call_if_allowed(ListExams { recent: false })
        .await
        .unwrap_or_default();
    match exam {
        Some(_) if super::corrections::is_running(cx).await => Reply::done("/corrections", ""),
        Some(exam) if all.iter().any(|one| one.name == exam && one.has_slips()) => {
            Reply::done(format!("/exams/{exam}/ranking"), t("class.key_is_corrected"))
        }
        Some(exam) => Reply::done(format!("/exams/{exam}/result"), t("results.key_is_corrected")),
        None => Reply::done("/papers", t("common.key_is_corrected")),
    }
}

pub(crate) async fn correct_key(cx: Context) -> PageResult {
    let (form, SittingRow { paper, exam, .. }) = (&cx.form, named(&cx).await?);
    let body = match form.text("how").as_str() {
        "file" => Upload(form.file()?.1),
        _ => key_form::file(form)?.into(),
    };
    if !form.has("confirmed") {
        let preview = cx
            .call(PreviewKey {
                paper,
                columns: form.get("columns")?,
                leave_out: key_form::left_out(form),
                body,
            })
            .await
            .map_err(|error| {
                if form.has("item") {
                    error.without_lines()
                } else {
                    error
                }
            })?;
        return crate::pages::access::approval_steps::offer(&cx, preview)
            .await
            .map(Reply::Fragment);
    }
    Ok(
        match cx
            .call(CorrectKey {
                paper,
                columns: form.get("columns")?,
                leave_out: key_form::left_out(form),
                body,
            })
            .await?
            .waits
        {
            Some(waits) => Reply::decided(
                exam.map_or_default(|exam| format!("/exams/{exam}/result")),
                &waits,
            ),
            None => key_is_corrected(&cx, exam).await,
        },
    )
}
