//! The exam day for all who watch it: computed once for the whole state, and narrowed to each caller's districts.

use std::{collections::BTreeSet, sync::Arc};

use ops_api::{
    DistrictStatus, Permission, Wan,
    operations::overview::{ClaimProblem, GetOverview, Overview},
};
use protocol::{ids::DistrictId, role::Role, time::Instant};
use state::{Command, State};

use super::{alarms::seconds_before, attendance::Attendance, problems};
use crate::{
    query,
    service::{
        Caller, Handler, Service, ServiceError,
        access::accounts,
        caller::{OPS, Scope},
        status,
    },
};

/// The counts of a district whose deliveries lag this far are not shown as current.
const LAG_SECONDS_MAX: f64 = 60.0;

impl Handler for GetOverview {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let computed = compute(&service);
        let whole = service
            .caches
            .overview
            .get((), service.tick_version(), computed)
            .await?;
        let scope = caller.scope(Permission::Status);
        Ok(if scope.is_whole_state() {
            whole
        } else {
            Arc::new(
                service
                    .centre
                    .read(|state| narrow(state, Overview::clone(&whole), &scope)),
            )
        })
    }
}

impl Handler for ClaimProblem {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let overview = GetOverview {}.run(service.clone(), caller.clone()).await?;
        let (problem, scope) = (self.problem, caller.scope(Permission::Respond));
        if !overview
            .problems
            .iter()
            .any(|one| one.id == problem && scope.sees_place(&one.alarm.place))
        {
            return Err(ServiceError::not_found(
                "this problem is over, or it is not in your districts",
            ));
        }
        let by = caller.profile().map_or(OPS, |profile| &profile.name).to_owned();
        service
            .propose(
                &caller,
                Command::ClaimProblem {
                    problem: problem.clone(),
                    by,
                },
            )
            .await?;
        service
            .wait_until_applied(|state| state.claim(&problem, service.now()).map(drop))
            .await
    }
}

async fn compute(service: &Service) -> Result<Overview, ServiceError> {
    let status = status::status_with(service, &Attendance::of(service).await?).await;
    let now = service.now();
    // Without a leader nothing is delivered, however well the nodes are heard.
    let is_old = |district: &&DistrictStatus| {
        problems::lacks_leader(&status.alarm_details)
            || !district
                .nodes
                .iter()
                .any(|node| node.wan == Wan::Connected && node.lag_seconds < LAG_SECONDS_MAX)
    };
    let not_known = status
        .districts
        .iter()
        .filter(is_old)
        .map(|district| (district.name.clone(), known_until(district, now)))
        .collect();
    service.centre.read(|state| {
        let on_call = state
            .accounts()
            .filter(|one| !one.is_removed && !one.profile.phone.is_empty());
        let on_call = on_call.filter(|one| {
            [Role::District, Role::Engineer]
                .iter()
                .any(|role| one.profile.roles.contains(role))
        });

        let mut overview = Overview {
            at: now.0,
            status,
            problems: Vec::new(),
            not_known,
            sittings: query::sittings(state, |_| true),
            papers: query::papers(state),
            batches: query::batches(state),
            contacts: on_call.map(|one| accounts::shown(state, &one.profile)).collect(),
            backups: state
                .coordinators()
                .filter_map(|(id, _)| Some((id.0, state.last_backup(id)?.0)))
                .collect(),
        };
        problems::fill(&mut overview, state);
        Ok(overview)
    })
}

fn known_until(district: &DistrictStatus, now: Instant) -> Option<i64> {
    let heard = district
        .nodes
        .iter()
        .filter(|node| node.last_heard_seconds.is_some());
    Some(seconds_before(now, heard.map(|node| node.lag_seconds).reduce(f64::min)?).0)
}

fn narrow(state: &State, mut overview: Overview, scope: &Scope) -> Overview {
    status::narrow(&mut overview.status, scope);
    let status = &overview.status;
    let names: BTreeSet<&String> = status.districts.iter().map(|row| &row.name).collect();
    overview.problems.retain(|one| scope.sees_place(&one.alarm.place));
    overview.not_known.retain(|name, _| names.contains(name));
    overview
        .contacts
        .retain(|one| one.districts.iter().all(|name| names.contains(name)));
    overview.batches.clear();
    overview.sittings = query::sittings(state, |id: DistrictId| scope.sees(id));
    overview
}
