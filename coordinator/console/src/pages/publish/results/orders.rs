//! Orders that withhold a candidate's result, disqualify a candidate, or reinstate one. Submitting the form first
//! returns its preview, and the button in the preview submits it again with `confirmed`.

use std::collections::BTreeSet;

use import::mapping::ColumnMapping;
use lists::numbers_file::OrderFile;
use ops_api::{
    prepare::exams::ExamRow,
    publish::results::{GiveOrder, Hold, ListOrders, NewOrder, OrderKind, OrderRow, PreviewOrder},
};
use protocol::ids::CandidateId;

use crate::{
    form::unreadable,
    naming::Named,
    pages::{
        access::approval_steps,
        exam_day::cases::Prefill,
        prepare::exams::{self, has_closing},
    },
    prelude::*,
};

/// The list shows at most this many candidate numbers for each order.
const NUMBERS_SHOWN_MAX: usize = 30;

#[derive(Template)]
#[template(path = "publish/results/orders.html")]
struct OrdersPage<'a> {
    cx: &'a Context,
    exam: &'a ExamRow,
    /// The exam's orders, the newest first.
    orders: Vec<OrderRow>,
    prefill: Prefill,
}

/// An order's preview, preceded by the rows of its file that may name the wrong people.
#[derive(Template)]
#[template(path = "publish/results/doubted.html")]
struct Doubted {
    doubts: Vec<ops_api::InputError>,
    preview: String,
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let exam = &exams::named(&cx).await?;
    let mut orders = cx
        .call(ListOrders {
            exam: exam.name.clone(),
        })
        .await?;
    orders.reverse();
    let mut prefill = Prefill::of(&cx).await?;
    if prefill.numbers.is_empty() {
        prefill.numbers = cx.form.text("candidate");
    }
    let title = t("results.orders_of_title").with("title", &exam.title);
    Reply::page(
        title,
        &OrdersPage {
            cx: &cx,
            exam,
            orders,
            prefill,
        },
    )
}

pub(crate) async fn give(cx: Context) -> PageResult {
    let (exam, (body, file)) = (cx.form.text("exam"), read(&cx.form).await?);
    let preview = PreviewOrder {
        exam: exam.clone(),
        body: body.clone(),
    };
    match approval_steps::ask(
        &cx,
        preview,
        GiveOrder {
            exam: exam.clone(),
            body,
        },
        "",
    )
    .await?
    {
        Reply::Fragment(preview) => {
            let doubts = file.doubts::<ServiceError>(&exam, &cx).await?;
            Reply::fragment(&Doubted { doubts, preview })
        }
        decided => Ok(decided),
    }
}

pub(super) fn typed_numbers(form: &Form) -> Result<BTreeSet<CandidateId>, ServiceError> {
    let typed = form.text("candidates").replace([',', ';'], " ");
    let candidates = typed.split_whitespace().map(|word| {
        word.parse().map_err(|_| {
            ServiceError::bad_request(t("results.order_needs_candidate_number").with("word", word))
        })
    });
    candidates.collect()
}

async fn read(form: &Form) -> Result<(NewOrder, OrderFile), ServiceError> {
    let kind = match form.text("kind").as_str() {
        "withhold" => Hold::Withhold,
        "disqualify" => Hold::Disqualify,
        "reinstate" => Hold::Reinstate,
        other => return Err(unreadable(other)),
    };
    let mut order = NewOrder {
        also: form.all("also").into_iter().collect(),
        kind,
        candidates: typed_numbers(form)?,
        applications: [].into(),
        reason: form.text("reason"),
    };
    let mut file = OrderFile::default();
    if form.text("from") == "file" {
        let (_, bytes) = form.file()?;
        file = blocking::run(move || OrderFile::read(&bytes, &ColumnMapping::default()))
            .await?
            .map_err(ServiceError::input)?;
        let numbers = file.numbers();
        order.candidates.extend(numbers.candidates);
        order.applications.extend(numbers.applications);
    }
    Ok((order, file))
}
