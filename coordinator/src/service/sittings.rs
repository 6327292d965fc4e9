//! Sittings: planned and listed.
//!
//! Submodules: one sitting in detail, and its halls.

mod hall_reports;
pub(super) mod hall_sheets;
pub(super) mod sitting_detail;

use ops_api::{
    CreateSitting, Permission, PlanWarning, PlannedSitting, SittingRow,
    operations::sittings::{ListLostSittings, ListSittings, PlanSitting, PreviewSitting, TakeBackSitting},
};
use protocol::{
    gate::{Version, VersionRange},
    hash::Hash,
    time::Instant,
};
use state::{Command, NewSitting, Outcome, State};

use super::{
    Caller, Handler, Remedy, Service, ServiceError, districts, lookup::paper_ref, papers::electives,
};
use crate::query;

/// A client turns "now" into a time by its own clock, which may be this far behind.
const CLIENT_SKEW_MS: i64 = 5 * 60_000;

/// An older node never gets a paper with electives. With this in the plan, its status says why it is not ready.
const ELECTIVES_SINCE: &str = "0.4.0";

impl Handler for ListSittings {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let scope = caller.scope(Permission::Overview);
        Ok(service
            .centre
            .read(|state| query::sittings(state, |district| scope.sees(district))))
    }
}

impl Handler for ListLostSittings {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        Ok(service.centre.read(query::lost_sittings))
    }
}

impl Handler for TakeBackSitting {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let sitting = self.sitting;
        if !service.centre.read(|state| state.has_number(sitting)) {
            return Err(ServiceError::not_found(format!(
                "no node has shown a lost sitting {sitting}; a node shows its own once it is connected"
            ))
            .remedy(Remedy::ListLostSittings));
        }
        planned(&service, &caller, Command::TakeBackSitting { sitting }).await
    }
}

impl Handler for PlanSitting {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let request = self.body;
        let sitting = new_sitting(&service, &request)?;
        let mut versions = VersionRange {
            min: request.node_min,
            max: request.node_max,
        };
        if versions.min.is_empty()
            && service
                .centre
                .read(|state| state.electives(sitting.paper).is_some())
        {
            versions.min = ELECTIVES_SINCE.into();
        }
        if let (Ok(min), Ok(max)) = (versions.min.parse::<Version>(), versions.max.parse())
            && min > max
        {
            return Err(ServiceError::bad_request(format!(
                "no node's version is at least {} and at most {}; swap the two",
                versions.min, versions.max
            )));
        }
        let warnings = warnings(&service, &sitting)?;
        let command = if let Some(reserve) = &request.reserve {
            Command::PlanWithReserve {
                sitting,
                versions,
                reserve: paper_ref(reserve)?,
            }
        } else if service.centre.read(State::has_withdrawals) {
            Command::PlanPastWithdrawn { sitting, versions }
        } else {
            Command::PlanSitting { sitting, versions }
        };
        let sitting = planned(&service, &caller, command).await?;
        Ok(PlannedSitting { sitting, warnings })
    }
}

impl Handler for PreviewSitting {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let plan = new_sitting(&service, &self.body)?;
        warnings(&service, &plan)
    }
}

fn new_sitting(service: &Service, request: &CreateSitting) -> Result<NewSitting, ServiceError> {
    let districts = match request.districts.as_slice() {
        [word] if word == districts::ALL => service
            .centre
            .read(|state| state.districts().map(|(id, _)| id).collect()),
        named => named
            .iter()
            .map(|name| districts::find(service, name))
            .collect::<Result<_, _>>()?,
    };
    Ok(NewSitting {
        title: request.title.clone(),
        paper: paper_ref(&request.paper)?,
        opens: Instant(request.opens),
        closes: Instant(request.closes),
        duration_ms: request.duration_ms,
        districts,
        batch: request.batch.clone(),
        order_secret: Hash(rand::random()),
    })
}

fn warnings(service: &Service, plan: &NewSitting) -> Result<Vec<PlanWarning>, ServiceError> {
    let mut warnings = service
        .centre
        .read(|state| schedule_warnings(state, plan, service.now()));
    warnings.extend(electives::plan_warnings(service, plan)?);
    Ok(warnings)
}

fn schedule_warnings(state: &State, plan: &NewSitting, now: Instant) -> Vec<PlanWarning> {
    let mut warnings = Vec::new();
    if plan.closes.since_ms(plan.opens) < plan.duration_ms.into() {
        warnings.push(PlanWarning::ShortWindow);
    }
    if plan.closes <= now {
        warnings.push(PlanWarning::ClosesInPast);
    } else if now.since_ms(plan.opens) > CLIENT_SKEW_MS {
        warnings.push(PlanWarning::OpensInPast);
    }
    if state.is_released(plan.paper)
        && state
            .sittings()
            .any(|other| other.paper == plan.paper && other.opens < now.min(plan.opens))
    {
        warnings.push(PlanWarning::PaperKnown);
    }
    let nodes = state.directory().nodes;
    let unserved = plan
        .districts
        .iter()
        .filter(|id| nodes.iter().all(|node| node.district != **id));
    let districts: Vec<String> = unserved.map(|id| query::district_name(state, *id)).collect();
    if !districts.is_empty() {
        warnings.push(PlanWarning::NoNode { districts });
    }
    warnings
}

async fn planned(service: &Service, caller: &Caller, command: Command) -> Result<SittingRow, ServiceError> {
    let Outcome::Sitting(id) = service.propose(caller, command).await? else {
        return Err(ServiceError::fault(
            "planning a sitting gave an unexpected answer",
        ));
    };
    let is_whole = |state: &State| state.lost_sittings().all(|lost| lost.id != id);
    service
        .wait_until_applied(|state| {
            query::sittings(state, |_| true)
                .into_iter()
                .find(|row| row.id == id.0 && is_whole(state))
        })
        .await
}
