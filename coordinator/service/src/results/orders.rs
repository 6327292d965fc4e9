//! Orders that withhold, disqualify or reinstate candidates.

use std::collections::BTreeSet;

use exams::Hold;
use ops_api::operations::results::{
    GiveOrder, LiftedDisqualification, ListOrders, NewOrder, OrderCase, OrderPreview, OrderRow, PreviewOrder,
};
use protocol::exam::ExamId;
use results::{Status, listed::some_of};
use state::{
    cases::{CaseId, OrderedCase},
    results::{Approved, GivenOrder, Order, ResultCommand},
};

use super::{
    difference,
    handler::{act, on_exam},
    inputs,
    sheets::Sheets,
    view::View,
};
use crate::{Caller, Handler, Service, ServiceError, approvals};

impl Handler for ListOrders {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let (_, decisions) = on_exam(&service, &self.exam, inputs::rules_and_orders).await?;
        let standing = decisions.standing_orders();
        let row = |one: &results::Order| OrderRow {
            kind: one.kind,
            candidates: one.candidates.clone(),
            standing: one
                .candidates
                .iter()
                .filter(|id| standing.get(**id).is_some_and(|order| std::ptr::eq(order, one)))
                .count() as u32,
            reason: one.reason.clone(),
            by: one.by.clone(),
            at: one.at.0,
        };
        Ok(decisions.orders.iter().map(row).collect())
    }
}

impl Handler for PreviewOrder {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        on_exam(&service, &self.exam, |service, exam| {
            let order = resolved(service, exam, self.body)?;
            let cases = cases_to_name(service, exam, &order);
            preview(service, exam, order, cases.as_ref())
        })
        .await
    }
}

impl Handler for GiveOrder {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let command = on_exam(&service, &self.exam, |service, exam| {
            let order = resolved(service, exam, self.body)?;
            let cases = cases_to_name(service, exam, &order);
            let found = preview(service, exam, order.clone(), cases.as_ref())?;
            // A case that arrived after its candidate was withheld needs the same order again.
            let ends_case = found.cases.iter().any(|one| one.was_open && one.is_decided);
            if found.unchanged == found.named && !ends_case {
                return Err(ServiceError::conflict(format!(
                    "this {} changes nobody's status; nothing was done",
                    order.kind
                )));
            }
            Ok(match cases {
                Some(cases) => ResultCommand::OrderWithCases(exam, order, cases),
                None => ResultCommand::Order(exam, order),
            })
        });
        approvals::decide(&service, &caller, act(command.await?)).await
    }
}

fn cases_to_name(service: &Service, exam: ExamId, order: &Order) -> Option<BTreeSet<CaseId>> {
    let now = service.now();
    service.centre.read(|state| state.cases_to_name(exam, order, now))
}

/// Refuses a number that is probably mistyped. Blocks.
fn resolved(service: &Service, exam: ExamId, new: NewOrder) -> Result<Order, ServiceError> {
    let sheets = Sheets::load(service, exam, None)?;
    let (mut candidates, mut unknown) = (new.candidates, Vec::new());
    unknown.extend(
        candidates
            .iter()
            .filter(|id| sheets.table.place_of(**id).is_none())
            .map(ToString::to_string),
    );
    for application in new.applications {
        let found = service
            .centre
            .read(|state| state.number_of_application(&application));
        match found.filter(|id| sheets.table.place_of(*id).is_some()) {
            Some(id) => drop(candidates.insert(id)),
            None => unknown.push(application),
        }
    }
    if !unknown.is_empty() {
        let (name, whom) = (&sheets.manifest().exam, some_of(unknown.iter()));
        return Err(ServiceError::not_found(format!(
            "exam {name} does not have {whom}; correct the list, nothing was done"
        )));
    }
    if candidates.is_empty() {
        return Err(ServiceError::bad_request("name at least one candidate"));
    }
    if new.kind == Hold::Reinstate {
        let (_, decisions) = inputs::rules_and_orders(service, exam)?;
        let standing = decisions.standing_orders();
        let is_removed = |id| {
            sheets
                .table
                .place_of(id)
                .is_some_and(|place| sheets.table.entries()[place].removed)
        };
        let free: Vec<_> = candidates
            .iter()
            .filter(|id| standing.get(**id).is_none() && !is_removed(**id))
            .collect();
        if !free.is_empty() {
            let whom = some_of(free.iter());
            return Err(ServiceError::conflict(format!(
                "no order has ever withheld or disqualified {whom}; correct the list, nothing was done"
            )));
        }
    }
    Ok(Order {
        kind: new.kind,
        candidates,
        reason: new.reason.trim().to_owned(),
    })
}

/// Computes the result without the order and with it. Blocks.
pub(crate) fn preview(
    service: &Service,
    exam: ExamId,
    order: Order,
    cases: Option<&BTreeSet<CaseId>>,
) -> Result<OrderPreview, ServiceError> {
    let cases = cases_after(service, exam, &order, cases);
    let (kind, before) = (order.kind, View::of(service, exam, None)?);
    let places: Vec<_> = order
        .candidates
        .iter()
        .filter_map(|id| before.sheets.table.place_of(*id))
        .collect();
    let after = before.with(|inputs| {
        inputs.decisions.orders.push(results::Order {
            kind,
            candidates: order.candidates,
            reason: order.reason,
            by: String::new(),
            at: service.now(),
        });
    })?;
    let is_unchanged =
        |place: &&usize| before.results.rows[**place].status == after.results.rows[**place].status;
    let is_disqualified = |view: &View, place: usize| view.results.rows[place].status == Status::Disqualified;
    let lifted = places
        .iter()
        .filter(|place| is_disqualified(&before, **place) && !is_disqualified(&after, **place));
    let lifted = lifted
        .map(|place| before.line(*place))
        .map(|line| LiftedDisqualification {
            candidate: line.candidate,
            name: line.name,
            reason: line.remark,
        });
    Ok(OrderPreview {
        lifted: lifted.collect(),
        cases,
        kind,
        named: places.len() as u32,
        unchanged: places.iter().filter(is_unchanged).count() as u32,
        difference: difference::between(&before, &after),
    })
}

fn cases_after(
    service: &Service,
    exam: ExamId,
    order: &Order,
    cases: Option<&BTreeSet<CaseId>>,
) -> Vec<OrderCase> {
    let order = &Approved {
        value: order.clone(),
        by: String::new(),
        at: service.now(),
    };
    let found = service
        .centre
        .read(|state| state.cases_after_order(exam, GivenOrder { order, cases }));
    let row = |one: OrderedCase| OrderCase {
        id: one.id.to_string(),
        kind: crate::cases::kind(one.kind),
        candidates: one.candidates,
        is_decided: one.is_decided,
        was_open: one.was_open,
    };
    found.into_iter().map(row).collect()
}
