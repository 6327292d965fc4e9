//! Adjustments: orders that annul attempts, award marks, or revoke an earlier adjustment. This file turns a request
//! into the order that is stored.

mod annulment;
mod preview;

use std::collections::BTreeMap;

use ops_api::publish::results::{GiveAdjustment, NewAdjustment, NewAward, NewEffect, PreviewAdjustment};
use protocol::exam::ExamId;
use results::Effect;
use state::results::{Adjustment, AdjustmentEffect, ResultCommand};

pub(crate) use self::preview::preview;
use super::{
    handler::{act, on_exam},
    inputs::adjustments_of,
    named::ExamPeople,
};
use crate::{Caller, Handler, Service, ServiceError, access::approvals};

impl Handler for PreviewAdjustment {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        on_exam(&service, &self.exam, |service, exam| {
            preview(service, exam, resolved(service, exam, self.body)?)
        })
        .await
    }
}

impl Handler for GiveAdjustment {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let command = on_exam(&service, &self.exam, |service, exam| {
            let order = resolved(service, exam, self.body)?;
            preview::next_order(service, exam, order.clone())?;
            Ok(ResultCommand::Adjust(exam, order))
        });
        approvals::decide(&service, &caller, act(command.await?)).await
    }
}

/// Resolves the candidates that a request names, and returns the order to store. Call it on a blocking thread.
fn resolved(service: &Service, exam: ExamId, new: NewAdjustment) -> Result<Adjustment, ServiceError> {
    let effect = match new.effect {
        NewEffect::Annul(new) => annulment::resolved(service, exam, new)?,
        NewEffect::Award(new) => award(&ExamPeople::of(service, exam)?, new)?,
        NewEffect::Revoke(number) => revocation(service, exam, number)?,
    };
    let order = Adjustment {
        effect,
        reason: new.reason.trim().to_owned(),
    };
    order.check()?;
    Ok(order)
}

fn award(people: &ExamPeople<'_>, new: NewAward) -> Result<AdjustmentEffect, ServiceError> {
    let mut each = BTreeMap::new();
    for (id, own) in people.resolve_with(new.candidates, new.applications)? {
        let marks = own.xor(new.marks).ok_or_else(|| {
            ServiceError::bad_request(match own {
                Some(_) => "the list has each candidate's marks, and marks for all are given too; leave one of the two out".to_owned(),
                None => format!("no marks are given for candidate {id}; give the marks for all, or a file with the column `marks`"),
            })
        })?;
        if each.insert(id, marks.0).is_some_and(|other| other != marks.0) {
            return Err(ServiceError::bad_request(format!(
                "candidate {id} is named twice with different marks, once by their application number; correct the list"
            )));
        }
    }
    Ok(AdjustmentEffect::Award(each))
}

fn revocation(service: &Service, exam: ExamId, number: u32) -> Result<AdjustmentEffect, ServiceError> {
    let all = adjustments_of(service, exam)?;
    let found = all.get(number).ok_or_else(|| {
        ServiceError::not_found(format!(
            "this exam has no annulment or award with the number {number}; the list of orders has their numbers. A withholding or a disqualification ends by a reinstatement"
        ))
    })?;
    if let Effect::Revoke(ended) = found.order.effect {
        return Err(ServiceError::conflict(format!(
            "order {number} is itself a revocation; to bring order {ended} back, give it again"
        )));
    }
    Ok(AdjustmentEffect::Revoke {
        number,
        digest: found.order.digest(),
    })
}
