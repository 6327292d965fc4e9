//! The five steps that lead to the merit list of a sitting that belongs to no exam. A step reads every attempt,
//! so its content is loaded after its page. An exam's own pages are in `exam_marking`, and reuse the reviews, the
//! analysis and the key correction form from here.

use std::collections::BTreeMap;

use export::workbook::{Converter, Layout};
use ops_api::{
    AnalysisRow, Decide, Download, Reconciliation, ReviewRow, ScoreRequest, ScoreSetRow, SittingRow, Upload,
    mark::{
        doubts::{KeyDoubt, TypedAnswer},
        stored_scores::{
            AnalyseItems, DecideReview, ExportMeritList, ExportTable, ListReviews, ListScoreSets, Reconcile,
            ScoreSitting,
        },
    },
    prepare::{
        exams::ListExams,
        papers::{CorrectKey, PreviewKey},
        sittings::ListSittings,
    },
};
use papers::analysis::ItemReport;
use protocol::{ids::SittingId, language::Language};

use super::key_form::{self, QuestionWithKey};
use crate::{
    chart::{self, Chart},
    prelude::*,
};

const RANKS_SHOWN: usize = 50;
const REVIEWS_SHOWN: usize = 50;

#[derive(Template)]
#[template(path = "mark/stored_scores/page.html")]
struct Steps<'a> {
    cx: &'a Context,
    sitting: SittingRow,
    /// The other sittings of a merit list, as a query string.
    with: String,
    keyed: Option<QuestionWithKey>,
}

#[derive(Template)]
#[template(path = "mark/stored_scores/arrived.html")]
struct Arrived {
    sitting: SittingRow,
    report: Reconciliation,
}

#[derive(Template)]
#[template(path = "mark/stored_scores/score.html")]
struct Score<'a> {
    cx: &'a Context,
    sitting: SittingRow,
    current: Option<ScoreSetRow>,
    reviews: Vec<ReviewRow>,
}

#[derive(Template)]
#[template(path = "mark/stored_scores/reviews.html")]
struct Undecided<'a> {
    cx: &'a Context,
    sitting: SittingRow,
    reviews: Vec<ReviewRow>,
}

#[derive(Template)]
#[template(path = "mark/stored_scores/analysis.html")]
struct Analysis<'a> {
    cx: &'a Context,
    report: AnalysisRow,
    chart: Option<Chart>,
}

#[derive(Template)]
#[template(path = "mark/stored_scores/merit.html")]
struct Merit<'a> {
    cx: &'a Context,
    others: Vec<SittingRow>,
    sets: Vec<ScoreSetRow>,
    doubts: Vec<Text>,
    /// The first rows of the merit list, each keyed by column name.
    rows: Vec<BTreeMap<String, String>>,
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
pub(crate) async fn sitting(cx: &Context) -> Result<SittingRow, ServiceError> {
    let id: u32 = cx.form.get("sitting")?;
    let found = crate::lookup::sitting(cx, id).await?;
    found.ok_or_else(|| ServiceError::not_found(t("scores.there_is_no_sitting").with("sitting", id)))
}

/// If `sitting` belongs to an exam, returns a redirect to the exam's page that replaces `step`. An exam's sitting has
/// no scores or merit list of its own.
fn moved_to_exam(cx: &Context, sitting: &SittingRow, step: &str) -> Option<Reply> {
    let (exam, id) = (sitting.exam.as_ref()?, sitting.id);
    let part = match step {
        "score" => "marking".into(),
        "analysis" => format!("analysis?sitting={id}"),
        "key" => format!("key?sitting={id}&item={}", cx.form.text("item").percent_encoded()),
        "merit" => "ranking".into(),
        _ => return None,
    };
    Some(Reply::Moved(format!("/exams/{exam}/{part}")))
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let sitting = sitting(&cx).await?;
    if let Some(moved) = moved_to_exam(&cx, &sitting, &cx.form.text("step")) {
        return Ok(moved);
    }
    let with: Vec<_> = cx
        .form
        .all("with")
        .iter()
        .map(|id| format!("with={}", id.percent_encoded()))
        .collect();
    let keyed = key_form::question(&cx, sitting.id).await;
    Reply::page(
        sitting.label.clone(),
        &Steps {
            cx: &cx,
            sitting,
            with: with.join("&"),
            keyed,
        },
    )
}

pub(crate) async fn content(cx: Context) -> PageResult {
    let (cx, sitting) = (&cx, sitting(&cx).await?);
    let id = SittingId(sitting.id);
    match cx.form.text("step").as_str() {
        "score" => {
            let sets = cx.call(ListScoreSets { sitting: id }).await?;
            let current = sets.into_iter().find(|set| set.stands);
            let reviews = undecided(cx, id).await?;
            Reply::fragment(&Score {
                cx,
                sitting,
                current,
                reviews,
            })
        }
        "reviews" => {
            let reviews = undecided(cx, id).await?;
            Reply::fragment(&Undecided { cx, sitting, reviews })
        }
        "analysis" => analysis(cx, id).await,
        "merit" => match moved_to_exam(cx, &sitting, "merit") {
            Some(moved) => Ok(moved),
            None => merit(cx, id).await,
        },
        _ => {
            let mut report = cx.call(Reconcile { sitting: id }).await?;
            // Hide the discrepancies that only say that the sitting must be scored: that is the next step anyway, and
            // an exam needs no scoring.
            for district in &mut report.districts {
                district
                    .differences
                    .retain(|difference| !difference.needs_scoring);
            }
            Reply::fragment(&Arrived { sitting, report })
        }
    }
}

async fn undecided(cx: &Context, sitting: SittingId) -> Result<Vec<ReviewRow>, ServiceError> {
    let mut reviews = cx.call(ListReviews { sitting }).await?;
    reviews.retain(|review| review.decision.is_none());
    Ok(reviews)
}

async fn analysis(cx: &Context, sitting: SittingId) -> PageResult {
    let request = AnalyseItems {
        sitting,
        key_version: None,
        count_late: None,
        item: None,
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

async fn merit(cx: &Context, sitting: SittingId) -> PageResult {
    let list = merit_list(cx).await?;
    let doubts = doubts(&list);
    let rows = blocking::run(|| first_rows(list)).await??;
    let mut others = opened(&cx.call(ListSittings { recent: false }).await?, cx.now());
    others
        .retain(|row| row.id != sitting.0 && row.exam.is_none() && row.reserve_of.or(row.resit_of).is_none());
    others.reverse();
    let sets = cx.call(ListScoreSets { sitting }).await?;
    Reply::fragment(&Merit {
        cx,
        others,
        sets,
        doubts,
        rows,
    })
}

async fn merit_list(cx: &Context) -> Result<Download, ServiceError> {
    let sittings = [cx.form.all("sitting"), cx.form.all("with")].concat().join(",");
    cx.call(ExportMeritList {
        sittings,
        count_late: None,
    })
    .await
}

/// Returns the reasons why a merit list's percentiles cannot be compared across its sittings.
fn doubts(list: &Download) -> Vec<Text> {
    let small = t("scores.slots_too_small").with("least", ::results::equating::CANDIDATES_MIN);
    let texts = [
        (
            ops_api::WarningKind::SamePaper,
            t("scores.same_paper_ranked_apart"),
        ),
        (ops_api::WarningKind::SmallSlot, small),
    ];
    let filled = texts.into_iter().filter_map(|(kind, text)| {
        let slots = list.warnings.iter().filter(|(_, own)| *own == kind);
        let slots: Vec<String> = slots.map(|(slot, _)| slot.to_string()).collect();
        (!slots.is_empty()).then(|| text.with("sittings", slots.join(", ")))
    });
    filled.collect()
}

/// Parses the first rows of a CSV download. It reads only two chunks: the first is the header line, and the second
/// contains whole rows.
fn first_rows(table: Download) -> Result<Vec<BTreeMap<String, String>>, ServiceError> {
    let csv = table
        .chunks
        .take(2)
        .collect::<Result<Vec<_>, _>>()
        .map_err(ServiceError::fault)?
        .concat();
    csv::Reader::from_reader(&*csv)
        .deserialize()
        .take(RANKS_SHOWN)
        .collect::<Result<_, _>>()
        .map_err(ServiceError::fault)
}

pub(crate) async fn file(cx: Context) -> PageResult {
    let (sitting, table) = (cx.form.get("sitting")?, cx.form.text("table"));
    let name = format!("sitting-{sitting}-{table}");
    let download = match table.as_str() {
        "merit" => match moved_to_exam(&cx, &self::sitting(&cx).await?, "merit") {
            Some(moved) => return Ok(moved),
            None => merit_list(&cx).await?,
        },
        _ => {
            cx.call(ExportTable {
                sitting,
                table,
                key_version: None,
                count_late: None,
                all_columns: true,
            })
            .await?
        }
    };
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

pub(crate) async fn score(cx: Context) -> PageResult {
    let scored = cx
        .call(ScoreSitting {
            sitting: cx.form.get("sitting")?,
            body: ScoreRequest {
                count_late: cx.form.has("late"),
            },
        })
        .await?;
    Ok(Reply::done(
        format!("/results/{}/analysis", scored.sitting),
        t("scores.candidates_scored_count_totals")
            .count(scored.scored.grouped())
            .with("changed", scored.changed.grouped()),
    ))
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
    Ok(match sitting(&cx).await?.exam {
        Some(_) => Reply::done("", t("results.it_is_decided")),
        None => Reply::done("", t("scores.it_is_decided_and")),
    })
}

/// Returns the reply after a key correction. An exam's result reflects the new key automatically, so the reply
/// redirects there. Otherwise it redirects to `to`, where the sitting must be scored again.
pub(crate) async fn key_is_corrected(cx: &Context, exam: Option<String>, to: &str) -> Reply {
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
        None => Reply::done(to, t("common.key_is_corrected_score")),
    }
}

pub(crate) async fn correct_key(cx: Context) -> PageResult {
    let (form, SittingRow { id, paper, exam, .. }) = (&cx.form, sitting(&cx).await?);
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
    let to = format!("/results/{id}/score");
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
            Some(waits) => Reply::decided(exam.map_or(to, |exam| format!("/exams/{exam}/result")), &waits),
            None => key_is_corrected(&cx, exam, &to).await,
        },
    )
}
