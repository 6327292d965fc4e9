//! Orders that withhold, disqualify or reinstate. The form first gets its preview, and the button in that sends it again with `confirmed`.

use lists::numbers_file;
use ops_api::operations::{
    exams::ExamRow,
    results::{GiveOrder, Hold, ListOrders, NewOrder, OrderRow, PreviewOrder},
};

use crate::{
    form::unreadable,
    naming::Named,
    pages::{
        approval,
        cases::Prefill,
        exams::{self, has_closing},
    },
    prelude::*,
};

/// Of each order's candidates.
const NUMBERS_SHOWN_MAX: usize = 30;

#[derive(Template)]
#[template(path = "results/orders.html")]
struct OrdersPage<'a> {
    cx: &'a Context,
    exam: &'a ExamRow,
    /// The newest first.
    orders: Vec<OrderRow>,
    prefill: Prefill,
}

pub(crate) async fn page(cx: Context) -> Outcome {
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

pub(crate) async fn give(cx: Context) -> Outcome {
    let (exam, body) = (cx.form.text("exam"), read(&cx.form).await?);
    let preview = PreviewOrder {
        exam: exam.clone(),
        body: body.clone(),
    };
    approval::ask(&cx, preview, GiveOrder { exam, body }, "").await
}

async fn read(form: &Form) -> Result<NewOrder, ServiceError> {
    let kind = match form.text("kind").as_str() {
        "withhold" => Hold::Withhold,
        "disqualify" => Hold::Disqualify,
        "reinstate" => Hold::Reinstate,
        other => return Err(unreadable(other)),
    };
    let typed = form.text("candidates").replace([',', ';'], " ");
    let candidates = typed.split_whitespace().map(|word| {
        word.parse().map_err(|_| {
            ServiceError::bad_request(t("results.order_needs_candidate_number").with("word", word))
        })
    });
    let mut order = NewOrder {
        kind,
        candidates: candidates.collect::<Result<_, _>>()?,
        applications: [].into(),
        reason: form.text("reason"),
    };
    if form.text("from") == "file" {
        let (_, bytes) = form.file()?;
        let numbers = blocking::run(move || numbers_file::read(&bytes))
            .await?
            .map_err(ServiceError::input)?;
        order.candidates.extend(numbers.candidates);
        order.applications.extend(numbers.applications);
    }
    Ok(order)
}
