//! Changes to sittings, notices, resits and telephone codes. This module turns requests into acts for officers to
//! approve, and the state machine enforces the rules.
//!
//! The submodules cover telephone codes, the nodes that a change must reach, previews, reopened exams, and the
//! candidates who may deserve a resit.

mod codes;
mod nodes;
pub(crate) mod preview;
mod reopen;
mod resitters;
mod stakes;
mod troubled;

use std::collections::BTreeSet;

use ops_api::{
    Decided,
    exam_day::amendments::{
        self as api, ChangeRequest, ChangeSitting, PlanResit, PreviewChange, PreviewResit, ResitRequest,
    },
};
use protocol::{
    amendment::Message,
    ids::{DistrictId, SittingId},
    site::Site,
    sitting::Sitting,
    time::Instant,
};
use state::{Act, Change, NewResit, SittingChange};

use crate::{
    Caller, Handler, Service, ServiceError,
    access::{approvals, gate},
    lookup::{paper_ref, unknown_sitting},
    machines::districts,
    prepare::venues::names,
};

/// The languages of the candidates' page.
const LANGUAGES: [&str; 4] = ["en", "hi", "mr", "ur"];

impl Handler for PreviewChange {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (change, venues) = change(&service, &caller, self.sitting, self.body)?;
        preview::of_change(&service, &change, &venues).await
    }
}

impl Handler for ChangeSitting {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (change, venues) = change(&service, &caller, self.sitting, self.body)?;
        let plan = preview::plan(&service, &change, &venues)?;
        let who = if venues.is_empty() {
            "districts"
        } else {
            "exam centres"
        };
        let act = Act::of_change(change, venues);
        if plan.amendments.is_empty() {
            let what = service.centre.read(|state| {
                format!(
                    "no change, because the {who} have {} already, or more",
                    crate::query::describe_act(state, &act)
                )
            });
            return Ok(Decided {
                also: Vec::new(),
                kind: ops_api::ActKind::Change,
                paper: None,
                what,
                done: true,
                changed: false,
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

fn change(
    service: &Service,
    caller: &Caller,
    id: SittingId,
    request: ChangeRequest,
) -> Result<(SittingChange, BTreeSet<Site>), ServiceError> {
    check_for_examiner(service, caller, &request)?;
    let sitting = service
        .centre
        .read(|state| state.sitting(id).cloned())
        .ok_or_else(|| unknown_sitting(id))?;
    let venues = service.centre.read(|state| {
        let all = state
            .venues()
            .into_iter()
            .filter(|venue| sitting.districts.contains(&venue.district));
        names::find(
            state,
            all.map(|venue| (venue.site(), venue.name.as_str())),
            &request.venues,
        )
    })?;
    let districts = if request.districts.is_empty() && !venues.is_empty() {
        BTreeSet::new()
    } else if request.districts.is_empty() || request.districts == [districts::ALL] {
        default_districts(service, &sitting)?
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
    let reason = request.reason.trim().into();
    Ok((
        SittingChange {
            sitting: id,
            districts,
            change,
            reason,
        },
        venues,
    ))
}

/// Refuses an examiner's change that names exam centres, or a paper that is not hers.
fn check_for_examiner(
    service: &Service,
    caller: &Caller,
    request: &ChangeRequest,
) -> Result<(), ServiceError> {
    if caller.examiner().is_some() && !request.venues.is_empty() {
        return Err(ServiceError::bad_request(
            "a test is held at no exam centre; change its whole batch",
        ));
    }
    if let api::Change::Paper { paper } = &request.change {
        let paper = paper_ref(paper)?;
        service
            .centre
            .read(|state| gate::check_paper(state, caller, paper))?;
    }
    Ok(())
}

/// Returns the districts to which a change applies if it names none. For a reserve, these are only the districts that
/// sit it. Cancelled districts are left out, unless all are cancelled.
fn default_districts(service: &Service, sitting: &Sitting) -> Result<BTreeSet<DistrictId>, ServiceError> {
    service.centre.read(|state| {
        let meant = state
            .district_terms(sitting)
            .filter(|terms| terms.original == sitting.id || terms.is_selected());
        let (cancelled, others): (Vec<_>, Vec<_>) = meant.partition(state::Terms::is_cancelled);
        let meant = if others.is_empty() { cancelled } else { others };
        if meant.is_empty() {
            let original = state.original_of(sitting.id)?.id;
            if state.venue_terms(sitting).any(|terms| terms.is_selected()) {
                return Err(ServiceError::conflict(format!(
                    "sitting {} is a reserve that only single exam centres sit; name them",
                    sitting.id
                )));
            }
            return Err(ServiceError::conflict(format!(
                "sitting {} is a reserve that nobody sits; change sitting {original}",
                sitting.id
            )));
        }
        Ok(meant.iter().map(|terms| terms.district).collect())
    })
}

async fn resit(service: &Service, id: SittingId, request: ResitRequest) -> Result<NewResit, ServiceError> {
    let original = service.centre.read(|state| state.original_of(id).cloned())?;
    let candidates = resitters::of(service, &original, &request).await?;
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
