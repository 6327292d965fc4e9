//! The list of exams, and one exam as the steps from its applications to its results.

pub(crate) mod lock;
pub(crate) mod seats;

use ops_api::{
    SittingRow,
    operations::{
        exams::{
            CreateExam, ExamChange, ExamDetail, ExamProblemKind, ExamRow, ExamStep, ExportExam, GetExam,
            ListExams, NewExam, UpdateExam,
        },
        papers::ListPapers,
        sittings::ListSittings,
    },
};
use protocol::language::Language;

use super::summary::{self, Gate};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "exams/list.html")]
struct List<'a> {
    cx: &'a Context,
    exams: Vec<(Progress, ExamRow)>,
}

#[derive(Template)]
#[template(path = "exams/page.html")]
struct Steps<'a> {
    cx: &'a Context,
    detail: &'a ExamDetail,
    exam: &'a ExamRow,
    progress: Progress,
    /// Without reserves, each with how far its paper is.
    sittings: Vec<(&'a SittingRow, Option<Gate>)>,
    /// Sittings by batch that are over, the newest first.
    adoptable: Vec<SittingRow>,
}

/// Where an exam stands, and what to do about it.
struct Progress {
    /// Which of the seven steps it is at, from 1.
    step: u8,
    words: Text,
    /// The address and the label of the next action.
    next: (String, Text),
}

impl Progress {
    fn of(exam: &ExamRow, now: i64) -> Self {
        let (name, live) = (&exam.name, || exam.sittings.iter().filter(|row| takes_place(row)));
        let lacking = |count: u64| exam.registered.saturating_sub(count).grouped();
        let first = live().min_by_key(|row| (row.closes <= now, row.opens));
        let closing = format!("/exams/{name}/closing");
        let (step, words, address, label) = match exam.step {
            ExamStep::Import => (
                1,
                t("exams.nobody_is_registered"),
                format!("/applications?exam={name}"),
                t("exams.import_applications"),
            ),
            ExamStep::Plan => (
                2,
                t("exams.it_has_no_sitting"),
                format!("/sittings/new?exam={name}"),
                t("common.plan_sitting"),
            ),
            ExamStep::Allot => (
                3,
                t("exams.count_have_no_seat").count(lacking(exam.seated)),
                format!("/exams/{name}/seats"),
                t("exams.draw_seats"),
            ),
            ExamStep::Cards => (
                4,
                t("exams.count_have_no_card").count(lacking(exam.cards)),
                format!("/exams/{name}/cards"),
                t("candidates.print_admit_cards"),
            ),
            ExamStep::Release => (
                5,
                t("exams.paper_is_not_approved"),
                papers_address(exam),
                t("exams.approve_paper"),
            ),
            ExamStep::Ready => (
                5,
                t("exams.ready_for_time")
                    .with("time", first.map(|row| row.opens.moment()).unwrap_or_default()),
                "/candidates/hall-sheets".into(),
                t("exams.print_hall_sheets"),
            ),
            ExamStep::Running | ExamStep::Unknown => {
                (5, t("exams.under_way"), "/today".into(), t("exams.watch_day"))
            }
            ExamStep::Over => (
                6,
                t("exams.all_sittings_are_over"),
                closing,
                t("exams.close_exam"),
            ),
            ExamStep::Closing => (
                6,
                t("closings.sheets_are_being_written"),
                closing,
                t("exams.watch_it"),
            ),
            ExamStep::Closed => (
                7,
                t("closings.exam_is_closed"),
                format!("/exams/{name}/result"),
                t("exams.go_to_results"),
            ),
        };
        Self {
            step,
            words,
            next: (address, label),
        }
    }

    /// How one of the steps is marked.
    fn mark(&self, step: impl std::borrow::Borrow<u8>) -> &'static str {
        match step.borrow().cmp(&self.step) {
            std::cmp::Ordering::Less => "ok",
            std::cmp::Ordering::Equal => "open",
            std::cmp::Ordering::Greater => "later",
        }
    }
}

impl Steps<'_> {
    fn has_opened(&self) -> bool {
        self.sittings.iter().any(|(row, _)| row.opens <= self.cx.now())
    }
}

/// Whether its registrations are frozen. They stay so while a resit is open.
pub(super) fn has_closing(exam: &ExamRow) -> bool {
    exam.step == ExamStep::Closing || exam.sittings.iter().any(|row| row.is_closed)
}

/// The page of the exam's paper, or their list if it has several.
fn papers_address(exam: &ExamRow) -> String {
    let mut papers = exam
        .sittings
        .iter()
        .filter(|row| takes_place(row))
        .map(|row| &row.paper);
    match papers.next() {
        Some(paper) if papers.all(|other| other == paper) => format!("/papers/{paper}"),
        _ => "/papers".into(),
    }
}

fn takes_place(row: &SittingRow) -> bool {
    row.reserve_of.is_none() && !row.cancelled
}

/// The name of a language, by its code.
pub(super) fn medium(code: &str) -> &str {
    Language::named(code).map_or(code, |language| language.english_name)
}

/// The exam that the address names. Unlike [`GetExam`], this reads no registration.
pub(super) async fn named(cx: &Context) -> Result<ExamRow, ServiceError> {
    let name = cx.form.text("exam");
    let found = cx
        .call(ListExams {})
        .await?
        .into_iter()
        .find(|row| row.name == name);
    found.ok_or_else(|| ServiceError::not_found(t("exams.there_is_no_exam").with("name", name)))
}

pub(crate) async fn list(cx: Context) -> Outcome {
    let rows = cx.call(ListExams {}).await?.into_iter();
    let exams = rows.map(|row| (Progress::of(&row, cx.now()), row)).collect();
    Reply::page(t("common.exams"), &List { cx: &cx, exams })
}

pub(crate) async fn create(cx: Context) -> Outcome {
    let body = NewExam {
        name: cx.form.text("name").to_ascii_lowercase(),
        title: cx.form.text("title"),
        board: cx.form.get("board")?,
        report_before_minutes: cx.form.get("report")?,
    };
    let exam = cx.call(CreateExam { body }).await?;
    let done = t("exams.title_is_created");
    Ok(Reply::done("/exams", done.with("title", exam.title)))
}

pub(crate) async fn page(cx: Context) -> Outcome {
    let detail = &cx
        .call(GetExam {
            exam: cx.form.text("exam"),
        })
        .await?;
    let (exam, papers) = (&detail.exam, cx.call(ListPapers {}).await?);
    let gate = |row: &SittingRow| {
        let paper = papers
            .iter()
            .find(|paper| paper.paper == row.paper && !row.cancelled)?;
        Some(summary::release(paper, &[], cx.now()))
    };
    let sittings = exam.sittings.iter().filter(|row| row.reserve_of.is_none());
    let sittings = sittings.map(|row| (row, gate(row))).collect();
    let progress = Progress::of(exam, cx.now());
    let mut adoptable = cx.call(ListSittings {}).await?;
    adoptable.retain(|row| {
        row.exam.is_none() && takes_place(row) && row.resit_of.is_none() && row.closes <= cx.now()
    });
    adoptable.reverse();
    Reply::page(
        &exam.title,
        &Steps {
            cx: &cx,
            detail,
            exam,
            progress,
            sittings,
            adoptable,
        },
    )
}

pub(crate) async fn update(cx: Context) -> Outcome {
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

pub(crate) async fn file(cx: Context) -> Outcome {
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
