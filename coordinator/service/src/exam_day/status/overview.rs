//! The exam day's overview. It is computed once for all districts, shared among all viewers, and then filtered to each
//! caller's districts.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use daemon::Clock;
use ops_api::{
    Permission,
    exam_day::{
        overview::{ClaimProblem, GetOverview, Overview},
        readiness::{GetReadiness, ReadinessReport},
    },
};
use protocol::{ids::DistrictId, role::Role, time::Instant};
use state::{Command, State};

use super::{
    attendance::Attendance,
    problems,
    readiness::{self, Preparations},
    sites::SiteStatus,
};
use crate::{
    Caller, Handler, Service, ServiceError,
    access::accounts,
    caller::{OPS, Scope},
    exam_day::{cases, status},
    machines::districts,
    query::{self, shortfalls},
};

impl Handler for GetOverview {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let whole = shared(&service).await?.0.clone();
        let scope = caller.scope(Permission::Status);
        let adds_older = whole.omits_older && !self.recent;
        if scope.is_whole_state() && !adds_older {
            return Ok(whole);
        }
        let mut overview = Overview::clone(&whole);
        service.centre.read(|state| {
            if adds_older {
                fill_lists(&mut overview, state, None, |id| scope.sees(id));
            } else {
                let listed = whole
                    .sittings
                    .iter()
                    .filter_map(|row| state.sitting(protocol::ids::SittingId(row.id)));
                overview.sittings = query::sittings(state, listed, |id| scope.sees(id));
            }
        });
        Ok(Arc::new(if scope.is_whole_state() {
            overview
        } else {
            narrow(overview, &scope)
        }))
    }
}

impl Handler for GetReadiness {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (whole, scope) = (
            shared(&service).await?.1.clone(),
            caller.scope(Permission::Status),
        );
        let only = self
            .district
            .map(|name| districts::find(&service, &name))
            .transpose()?;
        if only.is_none() && scope.is_whole_state() {
            return Ok(whole);
        }
        let names: BTreeSet<String> = service.centre.read(|state| {
            let wanted = state
                .districts()
                .filter(|(id, _)| scope.sees(*id) && only.is_none_or(|only| only == *id));
            wanted.map(|(_, row)| row.name.clone()).collect()
        });
        let own = whole.districts.iter().filter(|one| names.contains(&one.name));
        Ok(Arc::new(ReadinessReport::new(whole.at, own.cloned().collect())))
    }
}

impl Handler for ClaimProblem {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let overview = GetOverview { recent: true }
            .run(service.clone(), caller.clone())
            .await?;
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

type Shared = (Arc<Overview>, Arc<ReadinessReport>);

/// Returns the cached overview and readiness report for all districts. They are at most `TICK_MS` old, or a few seconds
/// old if they are slow to compute.
pub(super) async fn shared(service: &Service) -> Result<Arc<Shared>, ServiceError> {
    match service
        .caches
        .slow_overview
        .get(service.tick_version(), service.clock.monotonic_ms())
    {
        Some(recent) => Ok(recent),
        None => current(service).await,
    }
}

/// Recomputes the overview in the background whenever a reader was served the cached one.
pub(crate) async fn refresh(service: Service) {
    loop {
        service.caches.slow_overview.refresh_wanted().await;
        // Errors are ignored here. A reader gets the same error once the cached value has expired.
        let _ = current(&service).await;
    }
}

async fn current(service: &Service) -> Result<Arc<Shared>, ServiceError> {
    let version = service.tick_version();
    let timed = async {
        let began_ms = service.clock.monotonic_ms();
        let value = compute(service).await?;
        service
            .caches
            .slow_overview
            .put(version, began_ms..service.clock.monotonic_ms(), value.clone());
        Ok(value)
    };
    service.caches.overview.get((), version, timed).await
}

async fn compute(service: &Service) -> Result<Shared, ServiceError> {
    let attendance = Attendance::of(service).await?;
    let ((status, sites), preparations) = tokio::join!(
        status::status_with(service, &attendance),
        Preparations::of(service)
    );
    let now = service.now();

    let readiness = service
        .centre
        .read(|state| readiness::report(state, &sites, &attendance, &preparations, now));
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
            not_known: BTreeMap::new(),
            venues_not_known: BTreeMap::new(),
            old_counts: Vec::new(),
            accounted_sittings: [].into(),
            sittings: Vec::new(),
            papers: Vec::new(),
            omits_older: false,
            contacts: on_call.map(|one| accounts::shown(state, &one.profile)).collect(),
            backups: state
                .coordinators()
                .filter_map(|(id, _)| Some((id.0, state.last_backup(id)?.0)))
                .collect(),
            cases: cases::open(state, now),
        };
        fill_lists(
            &mut overview,
            state,
            Some(&query::Recent::new(state, query::Listed::for_board(state), now)),
            |_| true,
        );
        fill_not_known(&mut overview, &sites, &attendance);
        problems::fill(&mut overview, state, &sites, &attendance);
        Ok((Arc::new(overview), Arc::new(readiness)))
    })
}

/// Fills in the overview's sittings and papers. If `recent` is `None`, those of all years are listed.
fn fill_lists(
    overview: &mut Overview,
    state: &State,
    recent: Option<&query::Recent<'_>>,
    sees: impl Fn(DistrictId) -> bool,
) {
    let board = query::Listed::for_board(state);
    let (listed, older): (Vec<_>, Vec<_>) = board
        .sittings()
        .partition(|one| recent.is_none_or(|recent| recent.has_sitting(one)));
    let originals = listed.iter().filter(|one| {
        state
            .original_of(one.id)
            .is_ok_and(|original| original.id == one.id)
    });
    overview.accounted_sittings = originals
        .filter(|one| shortfalls::is_accounted_for(state, one, Instant(overview.at)))
        .map(|one| one.id.0)
        .collect();
    overview.omits_older = !older.is_empty();
    overview.sittings = query::sittings(state, listed, sees);
    overview.papers = query::papers(state, |paper| {
        board.has_paper(paper) && recent.is_none_or(|recent| recent.has_paper(paper))
    });
}

/// Records the districts and venues whose counts are stale. A whole district is reported as not known only if all its
/// sites are stale, or there is no leader.
fn fill_not_known(overview: &mut Overview, sites: &[SiteStatus], attendance: &Attendance) {
    let (now, mut old) = (Instant(overview.at), BTreeMap::new());
    // Without a leader nothing is delivered, even from nodes that are connected.
    let lacks_leader = problems::lacks_leader(&overview.status.alarm_details);
    for sites in sites.chunk_by(|one, next| one.site.district == next.site.district) {
        let district = sites[0].place.to_string();
        if lacks_leader || sites.iter().all(SiteStatus::is_old) {
            let since = sites.iter().filter_map(|site| site.known_until(now)).max();
            overview.not_known.insert(district, since.map(|since| since.0));
            continue;
        }
        let has_candidates = |site: &SiteStatus| {
            site.sittings
                .iter()
                .any(|one| attendance.at(site.site, one.original).expected > 0)
        };
        for site in sites.iter().filter(|site| site.is_old() && has_candidates(site)) {
            let (venue, since) = (
                site.place.venue.clone().unwrap_or_default(),
                site.known_until(now),
            );
            let known = overview.venues_not_known.entry(district.clone()).or_default();
            known.insert(venue, since.map(|since| since.0));
            old.insert(site.site, (site, since));
        }
    }
    overview.old_counts = attendance.by_sitting_of(|site, sitting, counts| {
        old.get(&site).is_some_and(|(site, since)| {
            let mut own = site.sittings.iter().filter(|one| one.original == sitting);
            counts.open > 0 || own.any(|one| since.is_none_or(|since| since < one.closes))
        })
    });
}

fn narrow(mut overview: Overview, scope: &Scope) -> Overview {
    status::narrow(&mut overview.status, scope);
    let status = &overview.status;
    let names: BTreeSet<&String> = status.districts.iter().map(|row| &row.name).collect();
    overview.problems.retain(|one| scope.sees_place(&one.alarm.place));
    overview.not_known.retain(|name, _| names.contains(name));
    overview.venues_not_known.retain(|name, _| names.contains(name));
    overview
        .old_counts
        .retain(|row| scope.sees(DistrictId(row.district)));
    overview
        .contacts
        .retain(|one| one.districts.iter().all(|name| names.contains(name)));
    overview.cases.retain(|one| names.contains(&one.district));

    overview
}
