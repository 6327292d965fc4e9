//! The forms that annul attempts, award marks, and revoke one such order. Each leads back to the list of orders.

use std::collections::BTreeSet;

use import::mapping::ColumnMapping;
use lists::numbers_file::OrderFile;
use ops_api::{
    InputError, SittingRow,
    prepare::{
        exams::{ExamRow, GetExam},
        sittings::ListSittings,
    },
    publish::results::{
        GiveAdjustment, ListOrders, NewAdjustment, NewAnnulment, NewAward, NewEffect, OrderKind, OrderRow,
        Points, PreviewAdjustment,
    },
};

use super::orders::typed_numbers;
use crate::{
    naming::Named,
    pages::{access::approval_steps, prepare::exams},
    prelude::*,
};

#[derive(Template)]
#[template(path = "publish/results/adjustment.html")]
struct AdjustmentPage<'a> {
    cx: &'a Context,
    exam: &'a ExamRow,
    kind: OrderKind,
    choices: Choices,
}

#[derive(Default)]
struct Choices {
    sittings: Vec<SittingRow>,
    /// The venue names to suggest. The officer may type another, because the list omits venues whose candidates have
    /// all been moved.
    venues: BTreeSet<String>,
    /// The orders in force that annul attempts or award marks, with their numbers.
    orders: Vec<(u32, OrderRow)>,
}

pub(crate) async fn annul_form(cx: Context) -> PageResult {
    let detail = cx
        .call(GetExam {
            exam: cx.form.text("exam"),
        })
        .await?;
    let mut sittings = cx.call(ListSittings { recent: false }).await?;
    sittings.retain(|one| one.exam.as_ref() == Some(&detail.exam.name) && one.reserve_of.is_none());
    let named = detail.venues.iter().filter(|one| !one.venue.is_empty());
    let venues = named
        .map(|one| format!("{} ({})", one.venue, one.district))
        .collect();
    page(
        &cx,
        &detail.exam,
        OrderKind::Annul,
        Choices {
            sittings,
            venues,
            ..Choices::default()
        },
    )
}

pub(crate) async fn award_form(cx: Context) -> PageResult {
    let exam = exams::named(&cx).await?;
    page(&cx, &exam, OrderKind::Award, Choices::default())
}

pub(crate) async fn revoke_form(cx: Context) -> PageResult {
    let exam = exams::named(&cx).await?;
    let all = cx
        .call(ListOrders {
            exam: exam.name.clone(),
        })
        .await?;
    let orders = all
        .into_iter()
        .filter_map(|row| Some((row.revocable_number()?, row)))
        .collect();
    page(
        &cx,
        &exam,
        OrderKind::Revoke,
        Choices {
            orders,
            ..Choices::default()
        },
    )
}

fn page(cx: &Context, exam: &ExamRow, kind: OrderKind, choices: Choices) -> PageResult {
    Reply::page(
        kind.name(),
        &AdjustmentPage {
            cx,
            exam,
            kind,
            choices,
        },
    )
}

pub(crate) async fn annul(cx: Context) -> PageResult {
    let (form, file) = (&cx.form, uploaded(&cx.form, OrderFile::read).await?);
    let mut numbers = file.as_ref().map_or_default(OrderFile::numbers);
    numbers.candidates.extend(typed_numbers(form)?);
    let new = NewAnnulment {
        sitting: form.get("sitting")?,
        district: None,
        venue: form.get("venue")?,
        hall: form.get("hall")?,
        candidates: numbers.candidates,
        applications: numbers.applications,
    };
    ask(&cx, NewEffect::Annul(new), file).await
}

pub(crate) async fn award(cx: Context) -> PageResult {
    let (form, file) = (&cx.form, uploaded(&cx.form, OrderFile::with_marks).await?);
    let marks = form.has("marks").then(|| form.text("marks").parse::<Points>());
    let mut new = NewAward {
        marks: marks
            .transpose()
            .map_err(|why| ServiceError::bad_request(why.0))?,
        candidates: typed_numbers(form)?.into_iter().map(|id| (id, None)).collect(),
        ..NewAward::default()
    };
    if let Some(file) = &file {
        file.add_to(&mut new);
    }
    ask(&cx, NewEffect::Award(new), file).await
}

pub(crate) async fn revoke(cx: Context) -> PageResult {
    ask(&cx, NewEffect::Revoke(cx.form.get("order")?), None).await
}

async fn uploaded(
    form: &Form,
    parse: fn(&[u8], &ColumnMapping) -> Result<OrderFile, Vec<InputError>>,
) -> Result<Option<OrderFile>, ServiceError> {
    if form.text("from") != "file" {
        return Ok(None);
    }
    let (_, bytes) = form.file()?;
    let read = blocking::run(move || parse(&bytes, &ColumnMapping::default())).await?;
    read.map(Some).map_err(ServiceError::input)
}

/// Works like [`approval_steps::ask`], but the preview also warns of the doubtful rows in `file`.
async fn ask(cx: &Context, effect: NewEffect, file: Option<OrderFile>) -> PageResult {
    let (exam, body) = (
        cx.form.text("exam"),
        NewAdjustment {
            effect,
            reason: cx.form.text("reason"),
        },
    );
    if cx.form.has("confirmed") {
        let list = format!("/exams/{exam}/orders");
        let decided = cx.call(GiveAdjustment { exam, body }).await?;
        return Ok(Reply::decided(&list, &decided));
    }
    let mut preview = cx
        .call(PreviewAdjustment {
            exam: exam.clone(),
            body,
        })
        .await?;
    if let Some(file) = file {
        let doubts = file.doubts::<ServiceError>(&exam, cx).await?;
        let warning = |one: &InputError| format!("{} {}: {}", t("common.row"), one.line, one.problem);
        preview.warnings.extend(doubts.iter().map(warning));
    }
    approval_steps::offer(cx, preview).await.map(Reply::Fragment)
}
