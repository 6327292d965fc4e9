//! Plans several shifts in one table, which is prefilled from a daily pattern.
//!
//! Every row is checked before the first is planned. Rows that are planned already are skipped, so the form is safe to
//! send again.
//!
//! Known gap: the rows are planned one after another. If the service refuses a row, the earlier rows stay planned, and
//! sending the form again plans the rest.

use std::collections::BTreeMap;

use jiff::{ToSpan, civil::Date};
use ops_api::{
    CreateSitting, PaperRow, PlanWarning,
    prepare::{
        exams::ExamRow,
        papers::ListPapers,
        sittings::{ListSittings, PlanSitting, PreviewSitting},
    },
};
use protocol::{wording::first_few, zone::LocalTimeError};

use super::plan::{Doubts, duration_ms, in_words};
use crate::{
    format::parse_time,
    pages::prepare::{exams, paper_planning::unused},
    prelude::*,
};

const ROWS_MAX: usize = 100;

#[derive(Template)]
#[template(path = "prepare/sittings/shifts.html")]
struct ShiftsForm<'a> {
    form: &'a Form,
    papers: Vec<&'a PaperRow>,
    rows: Vec<Row>,
    /// Why the pattern gives no rows.
    refusal: Option<String>,
}

struct Row {
    title: Text,
    paper: String,
    opens: i64,
    closes: i64,
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let (form, exam) = (&cx.form, exams::named(&cx).await?);
    let (papers, sittings) = (
        cx.call(ListPapers { recent: true }).await?,
        cx.call(ListSittings { recent: true }).await?,
    );
    let papers: Vec<_> = unused(&papers, &sittings).collect();
    let (rows, refusal) = match form.has("day").then(|| propose(form, &exam, &papers)).transpose() {
        Ok(rows) => (rows.unwrap_or_default(), None),
        Err(error) => (Vec::new(), Some(error.message)),
    };
    Reply::page(
        t("shifts.plan_several"),
        &ShiftsForm {
            form,
            papers,
            rows,
            refusal,
        },
    )
}

fn propose(form: &Form, exam: &ExamRow, papers: &[&PaperRow]) -> Result<Vec<Row>, ServiceError> {
    let bad_pattern = || ServiceError::bad_request(t("shifts.bad_pattern"));
    let first_day: Date = form.text("day").parse().map_err(|_| bad_pattern())?;
    let times = form.text("times").replace(',', " ");
    let mut times: Vec<_> = times
        .split_whitespace()
        .map(|time| format!("{time:0>5}"))
        .collect();
    if times.is_empty() {
        return Err(bad_pattern());
    }
    times.sort_unstable();
    let window_ms = i64::from(form.get::<u16>("window")?) * 60_000;
    let planned = exam
        .sittings
        .iter()
        .filter(|row| row.reserve_of.is_none())
        .count();
    let row = |index: usize| {
        // Each day's time is read on that day's clocks, which daylight saving may have moved.
        let day = first_day.saturating_add(((index / times.len()) as i64).days());
        let opens =
            parse_time(&format!("{day}T{}", times[index % times.len()])).map_err(|error| match error {
                LocalTimeError::Unreadable => bad_pattern(),
                error => ServiceError::bad_request(error.to_string()),
            })?;
        Ok(Row {
            title: t("steps.shift_number").with("number", planned + index + 1),
            paper: papers.get(index).map_or_default(|one| one.paper.clone()),
            opens,
            closes: opens + window_ms,
        })
    };
    (0..ROWS_MAX.min(form.get::<u16>("count")?.into()))
        .map(row)
        .collect()
}

pub(crate) async fn plan(cx: Context) -> PageResult {
    let exam = exams::named(&cx).await?;
    let mut rows = read(&cx.form, &exam)?;
    let count = rows.len();
    rows.retain(|one| {
        !exam.sittings.iter().any(|row| {
            !row.cancelled && (&row.title, &row.paper, row.opens) == (&one.title, &one.paper, one.opens)
        })
    });

    let mut titles_by_warning = BTreeMap::<String, Vec<String>>::new();
    for (index, one) in rows.iter().enumerate() {
        let mut found = cx
            .call(PreviewSitting { body: one.clone() })
            .await
            .map_err(|error| at_row(&one.title, error))?;
        // Drop this warning: with several shifts, seats must always be drawn, and the exam's page offers that next.
        found.retain(|warning| !matches!(warning, PlanWarning::NeedsAllotment { .. }));
        for text in in_words(&found).into_iter().chain(conflicts(one, &rows[..index])) {
            titles_by_warning
                .entry(text.into())
                .or_default()
                .push(one.title.clone());
        }
    }
    if !titles_by_warning.is_empty() && !cx.form.has("confirmed") {
        let warnings = titles_by_warning
            .into_iter()
            .map(|(text, titles)| in_row(&first_few(titles, 3), text))
            .collect();
        return Reply::fragment(&Doubts { warnings });
    }
    for body in rows {
        let title = body.title.clone();
        cx.call(PlanSitting { body })
            .await
            .map_err(|error| at_row(&title, error))?;
    }
    Ok(Reply::done(
        format!("/exams/{}", exam.name),
        t("shifts.count_planned").count(count),
    ))
}

fn read(form: &Form, exam: &ExamRow) -> Result<Vec<CreateSitting>, ServiceError> {
    let row = |(row, paper): (&str, &str)| {
        Ok(CreateSitting {
            paper: paper.into(),
            title: form.text(&format!("title-{row}")),
            opens: form.time(&format!("opens-{row}"))?,
            closes: form.time(&format!("closes-{row}"))?,
            duration_ms: duration_ms(form)?,
            districts: vec!["all".into()],
            batch: String::new(),
            node_max: String::new(),
            reserve: form.get(&format!("reserve-{row}"))?,
            exam: Some(exam.name.clone()),
        })
    };
    let rows = form
        .with_prefix("paper-")
        .map(row)
        .collect::<Result<Vec<_>, ServiceError>>()?;
    if rows.is_empty() {
        return Err(ServiceError::bad_request(t("shifts.no_rows")));
    }
    Ok(rows)
}

/// Warns if the row `one` repeats the paper or title of an `earlier` row, or overlaps it in time. The service previews
/// one row at a time, so it cannot detect these mistakes.
fn conflicts(one: &CreateSitting, earlier: &[CreateSitting]) -> impl Iterator<Item = Text> + use<> {
    let has =
        |row: &CreateSitting, paper: &String| row.paper == *paper || row.reserve.as_ref() == Some(paper);
    let same_paper = earlier
        .iter()
        .any(|row| has(row, &one.paper) || has(one, &row.paper));
    let same_title = earlier.iter().any(|row| row.title == one.title);
    let overlap = earlier
        .iter()
        .find(|row| row.opens < one.closes && one.opens < row.closes);
    [
        same_paper.then(|| t("shifts.same_paper")),
        same_title.then(|| t("shifts.same_title")),
        overlap.map(|row| t("shifts.overlaps").with("other", &row.title)),
    ]
    .into_iter()
    .flatten()
}

fn in_row(title: &str, text: impl std::fmt::Display) -> Text {
    t("shifts.in_row").with("title", title).with("text", text)
}

fn at_row(title: &str, mut error: ServiceError) -> ServiceError {
    error.message = in_row(title, &error.message).into();
    error
}
