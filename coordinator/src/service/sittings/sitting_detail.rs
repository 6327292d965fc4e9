//! One sitting by district, with its history and whom its notices reached.

use std::{collections::BTreeMap, sync::Arc};

use ops_api::{
    Permission, SittingCounts,
    operations::changes::{DistrictState, GetSitting, NoticeRow, RevisionRow, SittingDetail},
    operations::overview::{GetProgress, Progress},
};
use protocol::{
    amendment::{Amendment, BoardTime},
    ids::DistrictId,
    sitting::Sitting,
};
use state::{Act, State, Terms};

use super::hall_reports::HallTally;
use crate::{
    query,
    service::{
        Caller, Handler, Service, ServiceError,
        caller::Scope,
        lookup::unknown_sitting,
        progress::{self, Sitter},
    },
};

type Amendments = BTreeMap<DistrictId, Amendment>;

impl Handler for GetSitting {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let scope = caller.scope(Permission::Status);
        let original = service
            .centre
            .read(|state| state.original_of(self.sitting).cloned())?;
        detail(&service, &original, &scope, |_| ()).await
    }
}

/// `observe` sees each candidate, which spares a caller a second walk.
async fn detail(
    service: &Service,
    original: &Sitting,
    scope: &Scope,
    observe: impl FnMut(&Sitter<'_>),
) -> Result<SittingDetail, ServiceError> {
    let amendments: Amendments = service.centre.read(|state| {
        let seen = state
            .all_terms(original)
            .filter(|terms| scope.sees(terms.district));
        seen.map(|terms| (terms.district, terms.amendment.clone()))
            .collect()
    });
    let (districts, _) = districts(service, original, &amendments, observe).await?;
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
            let detail = SittingDetail {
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
    let mut halls = HallTally::default();
    let detail = detail(service, original, &Scope::default(), |sitter| {
        halls.count(sitter);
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

/// The districts as they are under these amendments, and how many of their candidates have begun and cannot go on.
pub(in crate::service) async fn districts(
    service: &Service,
    original: &Sitting,
    amendments: &Amendments,
    mut observe: impl FnMut(&Sitter<'_>),
) -> Result<(Vec<DistrictState>, u64), ServiceError> {
    let mut rows: BTreeMap<DistrictId, _> = service.centre.read(|state| {
        let row = |(district, amendment): (&DistrictId, &Amendment)| {
            let row = nobody_yet(
                state,
                &Terms {
                    amendment,
                    ..state.terms(original, *district)
                },
            );
            (*district, (row, amendment.time, amendment.apply(original)))
        };
        amendments.iter().map(row).collect()
    });
    let (now, mut finished) = (service.now(), 0);
    progress::visit(service, original, |state, sitter| {
        let Some((row, time, amended)) = rows.get_mut(&sitter.district) else {
            return;
        };
        observe(&sitter);
        query::count(&mut row.counts, sitter.milestones);
        row.counts.waiting += u64::from(sitter.is_waiting);
        let Some((_, attempt)) = sitter.begun else { return };
        let ends = if *time == BoardTime::default() {
            sitter
                .milestones
                .and_then(|reached| reached.deadline)
                .filter(|ends| now < *ends)
        } else {
            let extra_permille = state
                .entrant(amended.exam(), sitter.id)
                .map_or(0, |one| one.extra_permille);
            time.due(amended, attempt, attempt.started, extra_permille, now)
                .map(|(_, ends)| ends)
        };
        if let Some(ends) = ends {
            row.first_deadline = Some(row.first_deadline.map_or(ends.0, |first| first.min(ends.0)));
            row.last_deadline = row.last_deadline.max(Some(ends.0));
        } else {
            finished += 1;
        }
    })
    .await?;
    Ok((rows.into_values().map(|(row, ..)| row).collect(), finished))
}

/// A district before its candidates are counted.
pub(in crate::service) fn nobody_yet(state: &State, terms: &Terms<'_>) -> DistrictState {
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
        let Some(((_, attempt), amendment)) = sitter.begun.zip(amendments.get(&sitter.district)) else {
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
    let rows = state
        .revisions_of(original.id)
        .cloned()
        .filter_map(|mut revision| {
            revision.change.districts.retain(|district| scope.sees(*district));
            revision.change.districts.first()?;
            Some(RevisionRow {
                at: revision.at.0,
                by: revision.by,
                reason: revision.change.reason.clone(),
                what: state.describe(&Act::ChangeSitting(revision.change)),
            })
        });
    rows.collect()
}
