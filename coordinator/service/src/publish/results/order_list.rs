//! Lists an exam's orders of every kind, the oldest first: all of them, or those about one candidate.

use std::collections::BTreeMap;

use ops_api::{
    prepare::candidate_data::OwnOrder,
    publish::results::{ListOrders, OrderKind, OrderRow},
};
use protocol::{exam::ExamId, ids::CandidateId};
use results::{
    Adjustment, Adjustments, Effect, ListedAdjustment,
    listed::adjustments::{title, title_for},
};

use super::{handler::on_exam, inputs};
use crate::{Caller, Handler, Service, ServiceError};

impl Handler for ListOrders {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let (_, decisions) = on_exam(&service, &self.exam, inputs::rules_and_orders).await?;
        let standing = decisions.standing_orders();
        let row = |one: &results::Order| OrderRow {
            kind: one.kind.into(),
            number: None,
            what: String::new(),
            marks: BTreeMap::new(),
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
        let numbered = decisions
            .adjustments
            .all()
            .map(|one| numbered_row(&decisions.adjustments, one));
        let mut rows: Vec<_> = decisions.orders.iter().map(row).chain(numbered).collect();
        rows.sort_by_key(|one| one.at);
        Ok(rows)
    }
}

fn numbered_row(all: &Adjustments, listed: ListedAdjustment<'_>) -> OrderRow {
    let Adjustment {
        effect,
        reason,
        by,
        at,
    } = listed.order;
    let candidates = all.target_of(effect).candidates();
    OrderRow {
        kind: effect.into(),
        number: Some(listed.number),
        what: title(all, effect),
        marks: match effect {
            Effect::Award(each) => each.clone(),
            Effect::Annul { .. } | Effect::Revoke(_) => BTreeMap::new(),
        },
        standing: listed.revocation.map_or(candidates.len() as u32, |_| 0),
        candidates,
        reason: reason.clone(),
        by: by.clone(),
        at: at.0,
    }
}

/// Returns the orders that concern one candidate, with nothing about the other candidates that they name. Blocks the
/// thread.
pub(crate) fn orders_of_candidate(
    service: &Service,
    exam: ExamId,
    id: CandidateId,
) -> Result<Vec<OwnOrder>, ServiceError> {
    Ok(naming(&inputs::rules_and_orders(service, exam)?.1, id))
}

/// Like [`orders_of_candidate`], but from the given `decisions`, which may be those of any publication.
pub(super) fn naming(decisions: &results::Decisions, id: CandidateId) -> Vec<OwnOrder> {
    let holds = decisions.orders.iter().filter(|one| one.candidates.contains(&id));
    let mut found: Vec<_> = holds
        .map(|one| OwnOrder {
            kind: one.kind.into(),
            what: one.kind.to_string(),
            reason: one.reason.clone(),
            by: one.by.clone(),
            at: one.at.0,
        })
        .collect();
    let own = |one: &Adjustment, what| OwnOrder {
        kind: OrderKind::from(&one.effect),
        what,
        reason: one.reason.clone(),
        by: one.by.clone(),
        at: one.at.0,
    };
    for ListedAdjustment {
        number,
        order,
        revocation,
    } in decisions.adjustments.naming(id)
    {
        let what = title_for(&decisions.adjustments, &order.effect, id);
        found.push(own(order, format!("{what} (order {number})")));
        found.extend(revocation.map(|one| own(one, format!("revocation of order {number}"))));
    }
    found.sort_by_key(|one| one.at);
    found
}
