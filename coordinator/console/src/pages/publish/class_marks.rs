//! The marks of class tests (exams with sign-in slips): the list, showing the marks to the class, the printouts, and
//! the workbook for a school term.

mod order;

use export::class_marks::TERM_TESTS_MAX;
use import::exported_paper::ExportedPaper;
use ops_api::{
    Download, SittingRow,
    close::endings::{EndingStep, GetEnding},
    machines::lan::GetLan,
    prepare::{
        exams::{ExamAction, ExamRow, ListExams},
        papers::ExportPaper,
    },
    publish::{
        class_marks::{
            GetMarkList, GetShownMarks, ListExplanations, ListMarkedSheets, PreviewSharedKey,
            QuestionExplanation, ShareKey, ShowMarks, Showing, ShownMarks, roll_order,
        },
        reports::Matching,
        results::{ExamResult, Explanation, ListExamResults, RESULTS_PAGE, Status},
    },
};

use self::order::{Column, Order};
use crate::{
    naming::Named,
    pages::{access::approval_steps, prepare::exams},
    prelude::*,
};

#[derive(Template)]
#[template(path = "publish/class_marks/page.html")]
struct Marks<'a> {
    cx: &'a Context,
    exam: &'a ExamRow,
    rows: Vec<ExamResult>,
    order: Order,
    shown: ShownMarks,
    /// Whether the main server is about to show the present marks by itself.
    is_being_shown: bool,
    /// HTML that names whose marks are held back.
    held: String,
    corrections: String,
    explanations: Vec<QuestionExplanation>,
    /// The address that candidates type, if the installation runs on one PC.
    address: Option<String>,
}

#[derive(Template)]
#[template(path = "publish/class_marks/sheets.html")]
struct MarkedSheets<'a> {
    exam: &'a ExamRow,
    sheets: Vec<Explanation>,
}

#[derive(Template)]
#[template(path = "publish/class_marks/term.html")]
struct Term {
    exams: Vec<ExamRow>,
}

impl Marks<'_> {
    /// Whether the examiner chooses between marks only and marks with the answers.
    fn has_choice(&self) -> bool {
        self.shown.test.is_some() && self.answers_refusal().is_none()
    }

    fn answers_refusal(&self) -> Option<&str> {
        self.shown.test.as_ref()?.answers_refusal.as_deref()
    }

    fn outdated_explanations(&self) -> usize {
        self.explanations.iter().filter(|one| one.is_outdated).count()
    }

    fn takes_objections(&self) -> bool {
        self.shown.test.as_ref().is_none_or(|test| test.takes_objections)
    }

    /// Returns the papers on which somebody has marks.
    fn papers(&self) -> std::collections::BTreeSet<&str> {
        self.rows.iter().filter_map(|row| row.paper.as_deref()).collect()
    }

    fn sittings_with(&self, paper: &str) -> String {
        let own = self
            .exam
            .sittings
            .iter()
            .filter(|row| row.paper == paper && !row.is_unused);
        own.map(|row: &SittingRow| row.title.as_str())
            .collect::<Vec<_>>()
            .join(", ")
    }
}

/// Fetches all pages of an exam's results, and sorts them by roll number.
pub(crate) async fn results_of(cx: &Context, exam: &str) -> Result<Vec<ExamResult>, ServiceError> {
    let mut all = Vec::new();
    loop {
        let page = cx
            .call(ListExamResults {
                exam: exam.into(),
                publication: None,
                status: None,
                skip: Some(all.len() as u32),
                limit: None,
            })
            .await?;
        let is_last = page.len() < RESULTS_PAGE;
        all.extend(page);
        if is_last {
            all.sort_by_cached_key(|one| (roll_order(&one.roll), one.candidate));
            return Ok(all);
        }
    }
}

/// Returns whether `exam` is a closed class test that is small enough for this module's pages. It can be too large if
/// applicants were imported into it.
pub(crate) fn covers(exam: &ExamRow) -> bool {
    exam.has_slips()
        && exam.can(ExamAction::Results)
        && exam.registered <= ops_api::publish::class_marks::MARKED_SHEETS_MAX as u64
}

pub(crate) async fn page(cx: &Context, exam: &ExamRow) -> PageResult {
    let shown = GetShownMarks {
        exam: exam.name.clone(),
    };
    let shown = cx.call(shown).await?;
    let (order, mut rows) = (Order::read(&cx.form)?, results_of(cx, &exam.name).await?);
    order.sort(&mut rows);
    let marks = Marks {
        cx,
        exam,
        rows,
        order,
        is_being_shown: shown.test.is_some() && !shown.is_current && is_being_shown(cx, exam).await,
        held: super::held_marks::html(cx, &exam.name, true).await?,
        corrections: if shown.test.is_some() && !shown.blockers.is_empty() {
            crate::pages::mark::corrections::note(cx).await?
        } else {
            String::new()
        },
        shown,
        explanations: if cx.is_trainer() {
            Vec::new()
        } else {
            let exam = exam.name.clone();
            cx.call(ListExplanations { exam }).await?
        },
        address: cx.call_if_allowed(GetLan {}).await.and_then(|lan| lan.address),
    };
    Reply::page(format!("{}: {}", t("common.marks"), exam.title), &marks)
}

async fn is_being_shown(cx: &Context, exam: &ExamRow) -> bool {
    let exam = exam.name.clone();
    cx.call_if_allowed(GetEnding { exam })
        .await
        .is_some_and(|ending| {
            // The marks may have been shown since the page asked. It then says so at its next poll.
            ending.step == EndingStep::Done
                || (ending.step == EndingStep::Show && ending.is_automatic && ending.waits_for.is_empty())
        })
}

pub(crate) async fn show(cx: Context) -> PageResult {
    let (marks_only, days) = (
        cx.form.text("what") != "answers",
        cx.form.get::<Option<u16>>("days")?,
    );
    let body = Showing {
        marks_only,
        objection_days: days.filter(|_| !marks_only).unwrap_or_default(),
        code: approval_steps::confirmation(&cx.form).code,
    };
    Ok(
        match cx
            .call(ShowMarks {
                exam: cx.form.text("exam"),
                body,
            })
            .await?
        {
            Some(_) if marks_only => Reply::done("", t("class.marks_wait")),
            Some(_) => Reply::done("", t("class.press_again")),
            None => Reply::done("", ""),
        },
    )
}

pub(crate) async fn share_key(cx: Context) -> PageResult {
    let paper = || cx.form.text("paper");
    approval_steps::ask(
        &cx,
        PreviewSharedKey { paper: paper() },
        ShareKey { paper: paper() },
        "",
    )
    .await
}

/// Downloads the workbook of the test's present marks.
pub(crate) async fn workbook(cx: &Context, exam: &str) -> PageResult {
    let request = GetMarkList {
        exam: exam.into(),
        publication: None,
    };
    let (name, list) = (format!("{exam}-marks"), cx.call(request).await?);
    blocking::run(move || Reply::workbook(&name, export::class_marks::workbook(&list))).await?
}

pub(crate) async fn sheets(cx: Context) -> PageResult {
    let exam = &exams::named(&cx).await?;
    let mut sheets = cx
        .call(ListMarkedSheets {
            exam: exam.name.clone(),
            publication: None,
        })
        .await?;
    sheets.retain(|one| one.result.marks.is_some());
    Reply::page(
        format!("{}: {}", t("class.marked_sheets"), exam.title),
        &MarkedSheets { exam, sheets },
    )
}

/// Prefixes a verdict with a symbol, so that right and wrong can be told apart when printed in black and white.
fn verdict(word: &str) -> String {
    let sign = match word {
        "right" | "bonus" => '✓',
        "wrong" => '✗',
        "partial" => '◐',
        _ => '–',
    };
    format!("{sign} {}", word.capitalised())
}

/// Downloads a paper with its key as an HTML file. It cannot be shown as a page, because the console's Content Security
/// Policy forbids its inline styles.
pub(crate) async fn paper_with_key(cx: Context) -> PageResult {
    let name = cx.form.text("paper");
    let document = cx.call(ExportPaper { paper: name.clone() }).await?;
    blocking::run(move || {
        let ExportedPaper { paper, key, .. } =
            serde_json::from_slice(&document.bytes).map_err(ServiceError::fault)?;
        let page = export::proof::page(&paper, key.as_ref(), true).into_bytes();
        Ok(Reply::File(
            format!("paper-{name}.html"),
            Download::new("text/html; charset=utf-8", std::iter::once(Ok(page))),
        ))
    })
    .await?
}

async fn with_marks(cx: &Context) -> Result<Vec<ExamRow>, ServiceError> {
    let all = cx.call(ListExams { recent: false }).await?.into_iter();
    Ok(all
        .filter(|exam| covers(exam) && !exam.is_hidden)
        .take(TERM_TESTS_MAX)
        .collect())
}

pub(crate) async fn term(cx: Context) -> PageResult {
    Reply::page(
        t("class.term"),
        &Term {
            exams: with_marks(&cx).await?,
        },
    )
}

pub(crate) async fn term_file(cx: Context) -> PageResult {
    let (ticked, mut exams, mut tests) = (cx.form.all("test"), with_marks(&cx).await?, Vec::new());
    exams.retain(|exam| ticked.contains(&exam.name));
    for exam in exams {
        let request = GetMarkList {
            exam: exam.name,
            publication: None,
        };
        tests.push(cx.call(request).await?);
    }
    if tests.is_empty() {
        return Err(ServiceError::bad_request(t("class.tick_a_test")));
    }
    let matching = if cx.form.has("by_name") {
        Matching::AlsoByName
    } else {
        Matching::ByNumberOrId
    };
    blocking::run(move || Reply::workbook("marks", export::class_marks::term(&tests, matching))).await?
}
