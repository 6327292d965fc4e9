//! The list of exams, and an exam's settings and files. [`steps`] is the page of one exam.

pub(crate) mod lock;
pub(crate) mod matching;
mod next;
pub(crate) mod seats;
mod steps;

use ops_api::prepare::exams::{ExamChange, ExamRow, ExamStep, ExportExam, ListExams, UpdateExam};
use protocol::language::Language;

use self::next::Next;
pub(crate) use self::steps::page;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "prepare/exams/list.html")]
struct List<'a> {
    cx: &'a Context,
    exams: Vec<(Next, ExamRow)>,
    hidden: Vec<ExamRow>,
    corrections: String,
    /// Whether this is an installation on one PC whose listed exams are all class tests.
    is_class: bool,
}

impl List<'_> {
    fn has_class_marks(&self) -> bool {
        self.exams
            .iter()
            .any(|(_, row)| row.has_slips() && has_closing(row))
    }
}

/// Returns whether the exam has been closed at least once, or is being closed. Its registrations are then frozen, even
/// while a resit is open.
pub(crate) fn has_closing(exam: &ExamRow) -> bool {
    exam.step == ExamStep::Closing || exam.sittings.iter().any(|row| row.is_closed)
}

/// Returns the English name of the language `code`, or the code itself if it is unknown.
pub(crate) fn medium(code: &str) -> &str {
    Language::named(code).map_or(code, |language| language.english_name)
}

/// Returns the exam that the address names. Unlike `GetExam`, this reads no registration.
pub(crate) async fn named(cx: &Context) -> Result<ExamRow, ServiceError> {
    let name = cx.form.text("exam");
    let found = crate::lookup::exam(cx, &name).await?;
    found.ok_or_else(|| ServiceError::not_found(t("exams.there_is_no_exam").with("name", name)))
}

/// For a page that all exams share, returns the exam from which the user came, if the request names one.
pub(crate) async fn asked(cx: &Context) -> Result<Option<ExamRow>, ServiceError> {
    if cx.form.has("exam") {
        return named(cx).await.map(Some);
    }
    Ok(None)
}

pub(crate) async fn list(cx: Context) -> PageResult {
    if cx.is_examiner() {
        return Ok(Reply::Redirect("/tests"));
    }
    let all = cx
        .call(ListExams {
            recent: !cx.form.has("older"),
        })
        .await?;
    let is_class = cx.installation().one_pc && all.iter().all(ExamRow::has_slips);
    let (hidden, rows): (_, Vec<_>) = all.into_iter().partition(|row| row.is_hidden);
    let exams = rows
        .into_iter()
        .map(|row| (Next::of(&row, cx.now()), row))
        .collect();
    Reply::page(
        t("common.exams"),
        &List {
            cx: &cx,
            exams,
            hidden,
            corrections: crate::pages::mark::corrections::note(&cx).await?,
            is_class,
        },
    )
}

pub(crate) async fn update(cx: Context) -> PageResult {
    let body = ExamChange {
        title: cx.form.get("title")?,
        board: cx.form.get("board")?,
        report_before_minutes: cx.form.get("report")?,
        needs_lock: None,
    };
    cx.call(UpdateExam {
        exam: cx.form.text("exam"),
        body,
    })
    .await?;
    Ok(Reply::done("", t("exams.settings_are_saved")))
}

pub(crate) async fn file(cx: Context) -> PageResult {
    let [exam, list, venue] = ["exam", "list", "venue"].map(|field| cx.form.text(field));
    let name = format!("{}.xlsx", format!("{exam} {list} {venue}").trim_end());
    let request = ExportExam {
        exam,
        list: Some(list),
        district: cx.form.get("district")?,
        venue: cx.form.get("venue")?,
        workbook: true,
    };
    Ok(Reply::File(name, cx.call(request).await?))
}

/// Returns a paper's label with the titles of its sittings, such as `Paper 2v1 (Evening)`.
pub(crate) fn paper_label(exam: &ExamRow, paper: &str) -> String {
    let titles: Vec<_> = exam
        .sittings
        .iter()
        .filter(|row| row.paper == paper)
        .map(|row| match row.reserve_of {
            Some(_) => format!("{}: {}", t("common.reserve"), row.title),
            None => row.title.clone(),
        })
        .collect();
    let name = crate::titles::paper(paper);
    if titles.is_empty() {
        return name;
    }
    format!("{name} ({})", protocol::wording::first_few(titles, 3))
}

pub(crate) fn rules_in_words(exam: &ExamRow, rules: &results::Rules) -> String {
    let shifts = exam.sittings.iter().rev().filter(|row| row.reserve_of.is_none());
    let titles = &shifts.map(|row| (row.paper.clone(), row.title.clone())).collect();
    results::rules::InWords { rules, titles }.to_string()
}

/// Returns the tabs for the work after an exam is closed, as `(path segment, label)`. `open` is the current tab's
/// segment. A class test gets a short list, unless `open` is not in that list.
pub(crate) fn tabs(cx: &Context, exam: &ExamRow, open: &str) -> Vec<(&'static str, Text)> {
    let mut few = vec![
        ("ranking", t("common.marks")),
        ("marking", t("common.marking")),
        ("analysis", t("marking.analysis")),
        ("report", t("report.report")),
    ];
    if cx.is_trainer() {
        few.retain(|(part, _)| *part != "analysis");
        return few;
    }
    if cx.is_examiner() {
        few.push(("rules", t("results.rules")));
        return few;
    }
    few.extend(exam.published.map(|_| ("objections", t("objections.objections"))));
    if exam.has_slips() && few.iter().any(|(part, _)| *part == open) {
        return few;
    }
    vec![
        ("screening", t("screening.screening")),
        ("marking", t("common.marking")),
        ("analysis", t("marking.analysis")),
        ("rules", t("results.rules")),
        ("orders", t("results.orders")),
        ("result", t("results.result")),
        ("ranking", t("results.ranking")),
        ("report", t("report.report")),
        ("publications", t("publications.publications")),
        ("objections", t("objections.objections")),
    ]
}
