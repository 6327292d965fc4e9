//! One sitting by district, with its history and whom its notices reached.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ops_api::{
    Permission, SittingCounts,
    operations::{
        changes::{DistrictState, GetSitting, NoticeRow, RevisionRow, SittingDetail},
        overview::{GetProgress, Progress},
    },
};
use protocol::{
    amendment::{Amendment, BoardTime},
    ids::DistrictId,
    site::Site,
    sitting::Sitting,
};
use state::{Act, State, Terms};

use super::hall_reports::HallTally;
use crate::{
    Caller, Handler, Service, ServiceError,
    caller::Scope,
    lookup::unknown_sitting,
    progress::{self, Sitter},
    query,
};

type Amendments = BTreeMap<Site, Amendment>;

/// Some districts and venues of a sitting, with their candidates counted.
pub(crate) struct Places {
    pub(crate) districts: Vec<DistrictState>,
    /// By district and name.
    pub(crate) venues: Vec<DistrictState>,
    /// How many of their candidates have begun, each counted once.
    pub(crate) begun: u64,
    /// How many of those cannot go on.
    pub(crate) finished: u64,
}

impl Handler for GetSitting {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let scope = caller.scope(Permission::Status);
        let original = service
            .centre
            .read(|state| state.original_of(self.sitting).cloned())?;
        detail(&service, &original, &scope, |_, _| ()).await
    }
}

/// `observe` sees each candidate, which spares a caller a second walk.
async fn detail(
    service: &Service,
    original: &Sitting,
    scope: &Scope,
    observe: impl FnMut(&State, &Sitter<'_>),
) -> Result<SittingDetail, ServiceError> {
    let amendments: Amendments = service.centre.read(|state| {
        let seen = state
            .district_terms(original)
            .chain(state.venue_terms(original))
            .filter(|terms| scope.sees(terms.district));
        seen.map(|terms| (terms.site, terms.amendment.clone())).collect()
    });
    let Places {
        districts, venues, ..
    } = places(service, original, &amendments, observe).await?;
    let notices = notices(service, original, &amendments).await?;
    service.centre.read(|state| {
        let row = query::sittings(state, |id| scope.sees(id))
            .into_iter()
            .find(|row| row.id == original.id.0);
        let named = state
            .all_terms(original)
            .find_map(|terms| terms.named)
            .into_iter()
            .flatten();
        Ok(SittingDetail {
            sitting: row.ok_or_else(|| unknown_sitting(original.id))?,
            districts,
            venues,
            named: named
                .filter(|id| {
                    state
                        .entrant(original.exam(), **id)
                        .is_some_and(|one| scope.sees(one.district))
                })
                .copied()
                .collect(),
            revisions: revisions(state, original, scope),
            notices,
        })
    })
}

impl Handler for GetProgress {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let original = service
            .centre
            .read(|state| state.original_of(self.sitting).cloned())?;
        let whole = service
            .caches
            .progress
            .get(original.id, service.tick_version(), course(&service, &original))
            .await?;
        let scope = caller.scope(Permission::Status);
        if scope.is_whole_state() {
            return Ok(whole);
        }
        service.centre.read(|state| {
            let row = query::sittings(state, |id| scope.sees(id))
                .into_iter()
                .find(|row| row.id == original.id.0);
            let mut sitting = row.ok_or_else(|| {
                ServiceError::forbidden(format!("sitting {} is not in your districts", self.sitting))
            })?;
            let districts: Vec<_> = whole
                .detail
                .districts
                .iter()
                .filter(|row| sitting.districts.contains(&row.terms.district))
                .cloned()
                .collect();
            let minutes = sitting
                .districts
                .iter()
                .filter_map(|name| Some((name.clone(), whole.minutes.get(name)?.clone())))
                .collect();
            let halls = sitting
                .districts
                .iter()
                .filter_map(|name| Some((name.clone(), whole.halls.get(name)?.clone())))
                .collect();
            sitting.candidates = districts.iter().map(|row| row.counts.expected as usize).sum();
            let venues = whole
                .detail
                .venues
                .iter()
                .filter(|row| sitting.districts.contains(&row.terms.district));
            let detail = SittingDetail {
                venues: venues.cloned().collect(),
                sitting,
                districts,
                named: [].into(),
                revisions: revisions(state, &original, &scope),
                notices: Vec::new(),
            };
            Ok(Arc::new(Progress {
                detail,
                minutes,
                halls,
            }))
        })
    }
}

/// The sitting in all its districts.
async fn course(service: &Service, original: &Sitting) -> Result<Progress, ServiceError> {
    let mut minutes: BTreeMap<DistrictId, BTreeMap<i64, [u32; 2]>> = BTreeMap::new();
    let mut halls = service.centre.read(|state| HallTally::new(state, original.id));
    let detail = detail(service, original, &Scope::default(), |state, sitter| {
        halls.count(state, sitter);
        let Some(reached) = sitter.milestones else { return };
        let times = [reached.started, reached.handed_in];
        for (column, at) in times.into_iter().flatten().enumerate() {
            minutes
                .entry(sitter.district)
                .or_default()
                .entry(at.0 - at.0 % 60_000)
                .or_default()[column] += 1;
        }
    })
    .await?;
    let minutes = service.centre.read(|state| {
        minutes
            .into_iter()
            .map(|(id, counts)| (query::district_name(state, id), counts))
            .collect()
    });
    let halls = service.centre.read(|state| halls.finish(state, original.id));
    Ok(Progress {
        detail,
        minutes,
        halls,
    })
}

/// The sites as they are under these amendments. A district's counts include all its venues.
pub(crate) async fn places(
    service: &Service,
    original: &Sitting,
    amendments: &Amendments,
    mut observe: impl FnMut(&State, &Sitter<'_>),
) -> Result<Places, ServiceError> {
    let (mut rows, times) = service.centre.read(|state| {
        let row = |(site, amendment): (&Site, &Amendment)| {
            (
                *site,
                nobody_yet(
                    state,
                    &Terms {
                        amendment,
                        ..state.terms(original, *site)
                    },
                ),
            )
        };
        let held = state
            .venue_terms(original)
            .map(|terms| (terms.site, terms.amendment));
        let all = held.chain(amendments.iter().map(|(site, amendment)| (*site, amendment)));
        let times: BTreeMap<_, _> = all
            .map(|(site, amendment)| (site, (amendment.time, amendment.apply(original))))
            .collect();
        (amendments.iter().map(row).collect::<BTreeMap<_, _>>(), times)
    });
    let (now, mut begun, mut finished) = (service.now(), 0, 0);
    progress::visit(service, original, |state, sitter| {
        let sites = [
            Some(sitter.site),
            sitter.site.venue.map(|_| sitter.site.of_district()),
        ]
        .map(|site| site.filter(|site| times.contains_key(site)));
        if !sites.iter().flatten().any(|site| rows.contains_key(site)) {
            return;
        }
        observe(state, &sitter);
        let own = sites.iter().flatten().find_map(|site| times.get(site));
        let ends = own.and_then(|(time, amended)| deadline(state, &sitter, (*time, amended), now));
        begun += u64::from(sitter.begun.is_some());
        finished += u64::from(sitter.begun.is_some() && ends.is_none());
        for site in sites.iter().flatten() {
            let Some(row) = rows.get_mut(site) else { continue };
            query::count(&mut row.counts, sitter.milestones);
            row.counts.waiting += u64::from(sitter.is_waiting);
            row.first_deadline = row.first_deadline.into_iter().chain(ends).min();
            row.last_deadline = row.last_deadline.max(ends);
        }
    })
    .await?;
    let (mut venues, districts): (Vec<_>, Vec<_>) =
        rows.into_values().partition(|row| row.terms.venue.is_some());
    venues.sort_by_cached_key(|row| (row.terms.district.clone(), row.terms.venue.clone()));
    Ok(Places {
        districts,
        venues,
        begun,
        finished,
    })
}

/// With the board's time. `None` for somebody who has not begun, or cannot go on.
fn deadline(
    state: &State,
    sitter: &Sitter<'_>,
    (time, amended): (BoardTime, &Sitting),
    now: protocol::time::Instant,
) -> Option<i64> {
    let (_, attempt) = sitter.begun?;
    let ends = if time == BoardTime::default() {
        sitter.milestones?.deadline.filter(|ends| now < *ends)?
    } else {
        let extra_permille = state
            .entrant(amended.exam(), sitter.id)
            .map_or(0, |one| one.extra_permille);
        time.due(amended, attempt, attempt.started, extra_permille, now)?
            .1
    };
    Some(ends.0)
}

/// A district before its candidates are counted.
pub(crate) fn nobody_yet(state: &State, terms: &Terms<'_>) -> DistrictState {
    DistrictState {
        terms: query::district_terms(state, terms),
        counts: SittingCounts::default(),
        first_deadline: None,
        last_deadline: None,
    }
}

async fn notices(
    service: &Service,
    original: &Sitting,
    amendments: &Amendments,
) -> Result<Vec<NoticeRow>, ServiceError> {
    let sent = amendments.values().flat_map(|amendment| &amendment.notices);
    let rows = sent.map(|notice| {
        let question = notice.message.question.map(|(_, item)| item);
        (
            notice.at,
            NoticeRow {
                at: notice.at.0,
                question,
                text: notice.message.text.clone(),
                reached: 0,
                not_reached: Vec::new(),
            },
        )
    });
    let mut rows: BTreeMap<_, _> = rows.collect();
    if rows.is_empty() {
        return Ok(Vec::new());
    }
    progress::visit(service, original, |state, sitter| {
        let Some(((_, attempt), amendment)) = sitter.begun.zip(
            amendments
                .get(&sitter.site)
                .or_else(|| amendments.get(&sitter.district.into())),
        ) else {
            return;
        };
        let electives = attempt.started.and_then(|start| state.electives(start.paper));
        for notice in amendment
            .notices
            .iter()
            .filter(|notice| notice.concerns(attempt, electives))
        {
            match rows.get_mut(&notice.at) {
                Some(row) if attempt.incidents.contains_key(&notice.receipt_id()) => row.reached += 1,
                Some(row) => row.not_reached.push(sitter.id),
                None => {}
            }
        }
    })
    .await?;
    Ok(rows.into_values().collect())
}

fn revisions(state: &State, original: &Sitting, scope: &Scope) -> Vec<RevisionRow> {
    let rows = state.revisions_of(original.id).filter_map(|(revision, venues)| {
        let mut change = revision.change.clone();
        change.districts.retain(|district| scope.sees(*district));
        let venues: BTreeSet<Site> = venues
            .into_iter()
            .flatten()
            .copied()
            .filter(|site| scope.sees(site.district))
            .collect();
        (!change.districts.is_empty() || !venues.is_empty()).then(|| RevisionRow {
            at: revision.at.0,
            by: revision.by.clone(),
            reason: change.reason.clone(),
            what: state.describe(&Act::of_change(change, venues)),
        })
    });
    rows.collect()
}
