//! Orders that withhold, disqualify or reinstate candidates.

use std::collections::BTreeSet;

use exams::Hold;
use ops_api::publish::results::{
    GiveOrder, LiftedDisqualification, NewOrder, OrderCase, OrderPreview, PreviewOrder, ResultDifference,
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
    named::ExamPeople,
    view::View,
};
use crate::{Caller, Handler, Service, ServiceError, access::approvals, prepare::namesakes::other_exams};

impl Handler for PreviewOrder {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        on_exam(&service, &self.exam, move |service, exam| {
            let order = resolved(service, exam, self.body.clone())?;
            let cases = cases_to_name(service, exam, &order);
            let mut found = preview(service, exam, order, Some(&cases))?;
            other_exams::include(service, &mut found.other_exams, &self.body.also)?;
            Ok(found)
        })
        .await
    }
}

impl Handler for GiveOrder {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let commands = on_exam(&service, &self.exam, move |service, exam| {
            let order = resolved(service, exam, self.body.clone())?;
            let cases = cases_to_name(service, exam, &order);
            let mut found = preview(service, exam, order.clone(), Some(&cases))?;
            // An order that changes no status is still allowed if it decides an open case, such as a report of
            // cheating. If a case is reported after its candidate was withheld, deciding it needs the same order again.
            let ends_case = found.cases.iter().any(|one| one.was_open && one.is_decided);
            if found.unchanged == found.named && !ends_case {
                return Err(ServiceError::conflict(format!(
                    "this {} changes nobody's status; nothing was done",
                    order.kind
                )));
            }
            let mut others = Vec::new();
            for other in other_exams::include(service, &mut found.other_exams, &self.body.also)? {
                let (exam, named) = (ExamId::of(&other.exam), other.candidates.into_iter().collect());
                let candidates = ExamPeople::of(service, exam)?.resolve(named, BTreeSet::new())?;
                let order = Order {
                    candidates,
                    ..order.clone()
                };
                let cases = cases_to_name(service, exam, &order);
                others.push((other.exam, ResultCommand::OrderWithCases(exam, order, cases)));
            }
            Ok((ResultCommand::OrderWithCases(exam, order, cases), others))
        });
        let (own, others) = commands.await?;
        let mut decided = approvals::decide(&service, &caller, act(own)).await?;
        for (exam, command) in others {
            let outcome = approvals::decide(&service, &caller, act(command)).await;
            other_exams::append(&mut decided, &exam, outcome)?;
        }
        Ok(decided)
    }
}

fn cases_to_name(service: &Service, exam: ExamId, order: &Order) -> BTreeSet<CaseId> {
    let now = service.now();
    service.centre.read(|state| state.cases_to_name(exam, order, now))
}

/// Resolves the candidates of a new order. Refuses unknown numbers, and the reinstatement of somebody who was never
/// withheld, disqualified or removed. Blocks the thread.
fn resolved(service: &Service, exam: ExamId, new: NewOrder) -> Result<Order, ServiceError> {
    let people = ExamPeople::of(service, exam)?;
    let candidates = people.resolve(new.candidates, new.applications)?;
    if new.kind == Hold::Reinstate {
        let (_, decisions) = inputs::rules_and_orders(service, exam)?;
        let standing = decisions.standing_orders();
        let free: Vec<_> = candidates
            .iter()
            .filter(|id| standing.get(**id).is_none() && !people.is_removed_on_sheet(**id))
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

/// Previews an order. Once the exam is closed, it compares the result with and without the order. Blocks the thread.
pub(crate) fn preview(
    service: &Service,
    exam: ExamId,
    order: Order,
    cases: Option<&BTreeSet<CaseId>>,
) -> Result<OrderPreview, ServiceError> {
    let cases = cases_after(service, exam, &order, cases);
    let people = ExamPeople::of(service, exam)?;
    let other_exams = other_exams::of_order(service, exam, &order);
    if people.is_open() {
        let (_, decisions) = inputs::rules_and_orders(service, exam)?;
        return Ok(OrderPreview {
            other_exams,
            ..preview_while_open(&people, &decisions, &order, cases)
        });
    }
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
        other_exams,
        lifted: lifted.collect(),
        cases,
        kind,
        named: places.len() as u32,
        unchanged: places.iter().filter(is_unchanged).count() as u32,
        difference: difference::between(service, &before, &after)?,
        is_open: false,
        people: Vec::new(),
    })
}

/// Previews an order before the exam is closed. It uses only the earlier orders, because showing a status or a total
/// would leak the answer key.
fn preview_while_open(
    people: &ExamPeople<'_>,
    decisions: &results::Decisions,
    order: &Order,
    cases: Vec<OrderCase>,
) -> OrderPreview {
    let (kind, standing) = (order.kind, decisions.standing_orders());
    let unchanged = order
        .candidates
        .iter()
        .filter(|id| standing.kind(**id) == Some(kind) || !standing.would_stand(kind, **id));
    let lifted = order.candidates.iter().filter_map(|id| {
        let ended = standing
            .get(*id)
            .filter(|one| (one.kind, kind) == (Hold::Disqualify, Hold::Reinstate))?;
        Some(LiftedDisqualification {
            candidate: *id,
            name: people.name(*id)?,
            reason: ended.reason.clone(),
        })
    });
    OrderPreview {
        other_exams: Vec::new(),
        kind,
        named: order.candidates.len() as u32,
        unchanged: unchanged.count() as u32,
        difference: ResultDifference::default(),
        lifted: lifted.collect(),
        cases,
        is_open: true,
        people: people.listed(&order.candidates, |_| None),
    }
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
        kind: crate::exam_day::cases::kind(one.kind),
        candidates: one.candidates,
        is_decided: one.is_decided,
        was_open: one.was_open,
    };
    found.into_iter().map(row).collect()
}
