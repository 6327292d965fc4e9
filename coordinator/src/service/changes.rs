//! Changes to sittings, notices, resits and telephone codes. Here a request becomes an act; the state has the rules.
//!
//! Submodules: previews, reopened exams, and who may deserve a resit.

pub(super) mod preview;
mod reopen;
mod troubled;

use std::collections::BTreeSet;

use ops_api::{
    Decided,
    operations::changes::{
        self as api, ChangeRequest, ChangeSitting, ListCodes, PlanResit, PreviewChange, PreviewResit,
        ResitRequest, TelephoneCode,
    },
};
use protocol::{
    amendment::Message,
    ids::{DistrictId, SittingId},
    sitting::Sitting,
    telephone::{Code, Order},
    time::Instant,
};
use state::{Act, Change, NewResit, SittingChange};

use super::{
    Caller, Handler, Remedy, Service, ServiceError, approvals, districts,
    lookup::{paper_ref, unknown_sitting},
    progress, status,
};
use crate::query::district_name;

/// The languages of the candidates' page.
const LANGUAGES: [&str; 4] = ["en", "hi", "mr", "ur"];

impl Handler for PreviewChange {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        preview::of_change(&service, &change(&service, self.sitting, self.body)?).await
    }
}

impl Handler for ChangeSitting {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (change, now) = (change(&service, self.sitting, self.body)?, service.now());
        let plan = service.centre.read(|state| state.plan_change(&change, now))?;
        let act = Act::ChangeSitting(change);
        if plan.amendments.is_empty() {
            let what = service.centre.read(|state| {
                format!(
                    "no change, because the districts have {} already, or more",
                    state.describe(&act)
                )
            });
            return Ok(Decided {
                paper: None,
                what,
                done: true,
                first: None,
                request: None,
            });
        }
        approvals::decide(&service, &caller, act).await
    }
}

impl Handler for PreviewResit {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        preview::of_resit(&service, &resit(&service, self.sitting, self.body).await?).await
    }
}

impl Handler for PlanResit {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let resit = resit(&service, self.sitting, self.body).await?;
        approvals::decide(&service, &caller, Act::Resit(resit)).await
    }
}

impl Handler for ListCodes {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let (sessions, now) = (status::all_sessions(&service).await, service.now());
        service.centre.read(|state| {
            let (original, nodes, mut codes) = (
                state.original_of(self.sitting)?,
                state.directory().nodes,
                Vec::new(),
            );
            for terms in state.all_terms(original) {
                let mut own = nodes.iter().filter(|node| node.district == terms.district);
                let connected = own.all(|node| {
                    sessions
                        .get(&node.id)
                        .is_some_and(|heard| status::is_connected(heard, now))
                });
                let key = service.cluster_key.telephone_key(terms.district);
                codes.extend(Order::all_of(terms.amendment).into_iter().filter_map(|order| {
                    let code = Code::new(&key, original, order)?.to_string();
                    Some(TelephoneCode {
                        district: district_name(state, terms.district),
                        connected,
                        change: order.to_string(),
                        code,
                    })
                }));
            }
            Ok(codes)
        })
    }
}

fn change(service: &Service, id: SittingId, request: ChangeRequest) -> Result<SittingChange, ServiceError> {
    service.require_upgrade()?;
    let sitting = service
        .centre
        .read(|state| state.sitting(id).cloned())
        .ok_or_else(|| unknown_sitting(id))?;
    let districts = if request.districts.is_empty() || request.districts == [districts::ALL] {
        usual_districts(service, &sitting)?
    } else {
        districts::find_all(service, &request.districts)?
    };
    let change = match request.change {
        api::Change::Move { opens } => Change::Move(Instant(opens)),
        api::Change::StartLate { seconds } => Change::StartLate(seconds),
        api::Change::MoreTime { seconds } => Change::MoreTime(seconds),
        api::Change::Paper { paper } => Change::Paper(paper_ref(&paper)?),
        api::Change::Cancel => Change::Cancel,
        api::Change::Notice {
            question,
            text,
            translations,
        } => {
            if let Some(other) = translations.keys().find(|tag| !LANGUAGES.contains(&tag.as_str())) {
                return Err(ServiceError::bad_request(format!(
                    "no page is in the language `{other}`; give {}",
                    LANGUAGES.join(", ")
                )));
            }
            Change::Notice(Message {
                question: question.map(|item| (sitting.paper, item)),
                text: text.trim().into(),
                translations,
            })
        }
    };
    Ok(SittingChange {
        sitting: id,
        districts,
        change,
        reason: request.reason.trim().into(),
    })
}

/// Where a change applies that names no district. Naming a reserve means only the districts that sit it.
fn usual_districts(service: &Service, sitting: &Sitting) -> Result<BTreeSet<DistrictId>, ServiceError> {
    service.centre.read(|state| {
        let meant = state
            .all_terms(sitting)
            .filter(|terms| terms.original == sitting.id || terms.is_selected());
        let (cancelled, others): (Vec<_>, Vec<_>) = meant.partition(state::Terms::is_cancelled);
        let meant = if others.is_empty() { cancelled } else { others };
        if meant.is_empty() {
            let original = state.original_of(sitting.id)?.id;
            return Err(ServiceError::conflict(format!(
                "sitting {} is a reserve that nobody sits; change sitting {original}",
                sitting.id
            )));
        }
        Ok(meant.iter().map(|terms| terms.district).collect())
    })
}

async fn resit(service: &Service, id: SittingId, request: ResitRequest) -> Result<NewResit, ServiceError> {
    service.require_upgrade()?;
    let original = service.centre.read(|state| state.original_of(id).cloned())?;
    let districts = if request.districts == [districts::ALL] {
        original.districts.iter().copied().collect()
    } else {
        districts::find_all(service, &request.districts)?
    };
    let (mut candidates, mut strangers) = (request.candidates.clone(), request.candidates);
    progress::visit(service, &original, |state, sitter| {
        strangers.remove(&sitter.id);
        if districts.contains(&sitter.district)
            && state
                .entrant(original.exam(), sitter.id)
                .is_some_and(|one| !one.is_removed)
        {
            candidates.insert(sitter.id);
        }
    })
    .await?;
    if let Some(first) = strangers.first() {
        let message = format!(
            "sitting {id} was not for candidate {first}; numbers like that in your list: {}",
            strangers.len()
        );
        return Err(ServiceError::not_found(message).remedy(Remedy::FindCandidate));
    }
    if candidates.is_empty() {
        return Err(ServiceError::bad_request(format!(
            "the resit would be for nobody; name candidates or districts of sitting {id}"
        )));
    }
    Ok(NewResit {
        original: original.id,
        title: request
            .title
            .unwrap_or_else(|| format!("{} (resit)", original.title)),
        paper: paper_ref(&request.paper)?,
        opens: Instant(request.opens),
        closes: Instant(request.closes),
        candidates,
        reason: request.reason.trim().into(),
    })
}
