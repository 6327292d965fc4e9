//! The details of one sitting: its state by district, its history, and whom its notices reached.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ops_api::{
    Permission, SittingCounts,
    exam_day::{
        amendments::{DistrictState, GetSitting, RevisionRow, SittingDetail, SittingNoticeRow},
        overview::{GetProgress, Progress},
    },
};
use protocol::{
    amendment::{Amendment, BoardTime},
    exam::ExamId,
    ids::DistrictId,
    site::Site,
    sitting::Sitting,
};
use state::{Act, HallRoll, State, Terms};

use super::possible;
use crate::{
    Caller, Handler, Service, ServiceError,
    attempt_counts::Census,
    attempt_scan::{self, Sitter},
    caller::Scope,
    exam_day::{deliveries, halls::reports},
    lookup::unknown_sitting,
    machines::heartbeats,
    query::{self, halls::Corrections, shortfalls},
};

type Amendments = BTreeMap<Site, Amendment>;

/// A selection of a sitting's districts and venues, with counts of their candidates.
pub(crate) struct Places {
    pub(crate) districts: Vec<DistrictState>,
    /// The venues, sorted by district and name.
    pub(crate) venues: Vec<DistrictState>,
    /// The number of candidates in these districts and venues who have begun, each counted once.
    pub(crate) begun: u64,
    /// The number of the `begun` candidates who cannot continue.
    pub(crate) finished: u64,
}

impl Handler for GetSitting {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let scope = caller.scope(Permission::Status);
        let original = service
            .centre
            .read(|state| state.original_of(self.sitting).cloned())?;
        let amendments = amendments(&service, &original, &scope);
        let Places {
            districts, venues, ..
        } = places(&service, &original, &amendments).await?;
        detail(&service, (&original, &amendments), &scope, [districts, venues]).await
    }
}

/// Returns the changes to the sitting's plan for each district in `scope`, and for each venue there that has changes of
/// its own.
fn amendments(service: &Service, original: &Sitting, scope: &Scope) -> Amendments {
    service.centre.read(|state| {
        let seen = state
            .district_terms(original)
            .chain(state.venue_terms(original))
            .filter(|terms| scope.sees(terms.district));
        seen.map(|terms| (terms.site, terms.amendment.clone())).collect()
    })
}

async fn detail(
    service: &Service,
    (original, amendments): (&Sitting, &Amendments),
    scope: &Scope,
    [districts, venues]: [Vec<DistrictState>; 2],
) -> Result<SittingDetail, ServiceError> {
    let now = service.now();
    let is_delivered = service
        .centre
        .read(|state| shortfalls::ended(state, original, now).is_empty());
    let sessions = if is_delivered {
        deliveries::Sessions::new()
    } else {
        heartbeats::all_sessions(service).await
    };
    let notices = notices(service, original, amendments).await?;
    service.centre.read(|state| {
        let row = query::sittings(state, state.sitting(original.id), |id| scope.sees(id)).pop();
        let named = state
            .all_terms(original)
            .find_map(|terms| terms.named)
            .into_iter()
            .flatten();
        let mut shortfalls = shortfalls::ended(state, original, now);
        shortfalls.retain(|one| scope.sees(one.terms.district));
        Ok(SittingDetail {
            outstanding: deliveries::rows(state, &shortfalls, &sessions, now),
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
            possible: possible::actions(state, original, now),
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
            .get(
                original.id,
                service.tick_version(),
                compute_progress(&service, &original),
            )
            .await?;
        let scope = caller.scope(Permission::Status);
        if scope.is_whole_state() {
            return Ok(whole);
        }
        service.centre.read(|state| {
            let row = query::sittings(state, state.sitting(original.id), |id| scope.sees(id)).pop();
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
            let outstanding = whole
                .detail
                .outstanding
                .iter()
                .filter(|site| sitting.districts.contains(&site.district));
            let detail = SittingDetail {
                outstanding: outstanding.cloned().collect(),
                venues: venues.cloned().collect(),
                sitting,
                districts,
                named: [].into(),
                revisions: revisions(state, &original, &scope),
                notices: Vec::new(),
                possible: whole.detail.possible.clone(),
            };
            Ok(Arc::new(Progress {
                detail,
                minutes,
                halls,
            }))
        })
    }
}

/// Computes a sitting's progress in all its districts. Unless the sitting has notices, this reads no attempt, so the
/// deadlines are those that the nodes have recorded.
async fn compute_progress(service: &Service, original: &Sitting) -> Result<Progress, ServiceError> {
    let (scope, now) = (Scope::default(), service.now());
    let (amendments, census) = (
        amendments(service, original, &scope),
        Census::of(service, original).await?,
    );
    let halls = census.halls(service, original).await?;
    let mut rows = counted_rows(service, (original, &amendments), (&census, &halls));
    let minutes = service.centre.read(|state| {
        let mut minutes = BTreeMap::<DistrictId, BTreeMap<i64, [u32; 2]>>::new();
        for (node, tally) in state.node_tallies(original.id) {
            let Some(site) = state.site_of_node(node) else {
                continue;
            };
            for ends in tally.deadlines_after(now).into_iter().flatten() {
                add_deadline(&mut rows, site, ends.0);
            }
            for (minute, [began, handed_in]) in &tally.minutes {
                let sum = minutes
                    .entry(site.district)
                    .or_default()
                    .entry(*minute)
                    .or_default();
                *sum = [sum[0] + began, sum[1] + handed_in];
            }
        }
        let named = minutes
            .into_iter()
            .map(|(id, counts)| (query::district_name(state, id), counts));
        named.collect()
    });
    let halls = service
        .centre
        .read(|state| reports::corrected(state, &halls, &Corrections::of(state, original.id)));
    let reports: Vec<_> = halls
        .iter()
        .map(|roll| reports::count(roll, &census.stages))
        .collect();
    Ok(Progress {
        detail: detail(service, (original, &amendments), &scope, split(rows)).await?,
        minutes,
        halls: service
            .centre
            .read(|state| reports::by_district(state, original.id, halls.iter().zip(reports))),
    })
}

/// Yields `site` and, if it is a venue, also its district, whose counts include all its venues.
fn with_district(site: Site) -> impl Iterator<Item = Site> {
    std::iter::once(site).chain(site.venue.map(|_| site.of_district()))
}

fn add_deadline(rows: &mut BTreeMap<Site, DistrictState>, site: Site, ends: i64) {
    for site in with_district(site) {
        if let Some(row) = rows.get_mut(&site) {
            row.first_deadline = Some(row.first_deadline.map_or(ends, |first| first.min(ends)));
            row.last_deadline = row.last_deadline.max(Some(ends));
        }
    }
}

/// Returns a row with counts for each site in `amendments`. The deadlines are not filled in.
fn counted_rows(
    service: &Service,
    (original, amendments): (&Sitting, &Amendments),
    (census, halls): (&Census, &[HallRoll]),
) -> BTreeMap<Site, DistrictState> {
    let mut rows: BTreeMap<_, _> = service.centre.read(|state| {
        let row = |(site, amendment): (&Site, &Amendment)| {
            let terms = Terms {
                amendment,
                ..state.terms(original, *site)
            };
            (*site, row_without_counts(state, &terms))
        };
        amendments.iter().map(row).collect()
    });
    for roll in halls {
        let counts = census.count(&roll.candidates);
        for site in with_district(attempt_scan::site_of(original, roll)) {
            rows.entry(site).and_modify(|row| row.counts += counts);
        }
    }
    rows
}

/// Splits the rows into districts and venues. The venues are sorted by district and name.
fn split(rows: BTreeMap<Site, DistrictState>) -> [Vec<DistrictState>; 2] {
    let (mut venues, districts): (Vec<_>, Vec<_>) =
        rows.into_values().partition(|row| row.terms.venue.is_some());
    venues.sort_by_cached_key(|row| (row.terms.district.clone(), row.terms.venue.clone()));
    [districts, venues]
}

/// Returns the sitting's districts and venues as they would be under `amendments`. It scans the attempts to compute the
/// resulting deadlines.
pub(crate) async fn places(
    service: &Service,
    original: &Sitting,
    amendments: &Amendments,
) -> Result<Places, ServiceError> {
    let times: BTreeMap<_, _> = service.centre.read(|state| {
        let held = state
            .venue_terms(original)
            .map(|terms| (terms.site, terms.amendment));
        let all = held.chain(amendments.iter().map(|(site, amendment)| (*site, amendment)));
        all.map(|(site, amendment)| (site, (amendment.time, amendment.apply(original))))
            .collect()
    });
    let (now, mut deadlines) = (service.now(), Vec::new());
    let exam = original.exam();
    let (census, halls) = attempt_scan::visit_begun(service, original, |state, sitter| {
        if sitter.begun.is_some() && with_district(sitter.site).any(|site| amendments.contains_key(&site)) {
            let own = with_district(sitter.site).find_map(|site| times.get(&site));
            let ends =
                own.and_then(|(time, amended)| deadline(state, (exam, &sitter), (*time, amended), now));
            deadlines.push((sitter.site, ends));
        }
    })
    .await?;
    let mut rows = counted_rows(service, (original, amendments), (&census, &halls));
    for (site, ends) in deadlines
        .iter()
        .filter_map(|(site, ends)| Some((*site, (*ends)?)))
    {
        add_deadline(&mut rows, site, ends);
    }
    let [districts, venues] = split(rows);
    Ok(Places {
        districts,
        venues,
        begun: deadlines.len() as u64,
        finished: deadlines.iter().filter(|(_, ends)| ends.is_none()).count() as u64,
    })
}

/// Returns a candidate's deadline, including any time that the board has granted. Returns `None` if they have not begun
/// or cannot continue.
fn deadline(
    state: &State,
    (exam, sitter): (Option<ExamId>, &Sitter<'_>),
    (time, amended): (BoardTime, &Sitting),
    now: protocol::time::Instant,
) -> Option<i64> {
    let ends = if time == BoardTime::default() {
        sitter.milestones?.deadline.filter(|ends| now < *ends)?
    } else {
        let attempt = &*sitter.begun?.1.get();
        let extra_permille = state.extra_permille_of(exam, sitter.id);
        time.due(amended, attempt, attempt.started, extra_permille, now)?
            .1
    };
    Some(ends.0)
}

pub(crate) fn row_without_counts(state: &State, terms: &Terms<'_>) -> DistrictState {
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
) -> Result<Vec<SittingNoticeRow>, ServiceError> {
    let sent = amendments.values().flat_map(|amendment| &amendment.notices);
    let rows = sent.map(|notice| {
        let question = notice.message.question.map(|(_, item)| item);
        (
            notice.at,
            SittingNoticeRow {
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
    attempt_scan::visit_begun(service, original, |state, sitter| {
        let Some(((_, attempt), amendment)) = sitter.begun.zip(
            amendments
                .get(&sitter.site)
                .or_else(|| amendments.get(&sitter.district.into())),
        ) else {
            return;
        };
        let attempt = &*attempt.get();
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
            what: query::describe_act(state, &Act::of_change(change, venues)),
        })
    });
    rows.collect()
}
