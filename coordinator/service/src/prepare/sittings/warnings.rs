//! Warns about aspects of a sitting's plan that are allowed but probably not intended.

use std::collections::BTreeMap;

use ops_api::PlanWarning;
use protocol::{
    ids::{CandidateId, DistrictId, PaperRef},
    sitting::Sitting,
    time::Instant,
    zone::Zone,
};
use state::{Group, State};

use crate::{
    Service, ServiceError, blocking,
    prepare::{
        papers::{electives, publish},
        repeats,
    },
    query,
};

const HOUR_MS: i64 = 3_600_000;
const DAY_MS: i64 = 24 * HOUR_MS;
/// The allowance for a client's clock being behind. A client converts "now" to a time with its own clock.
const CLIENT_SKEW_MS: i64 = 5 * 60_000;
/// The hours of the day at which exams normally open. Typing `2:30` for half past two in the afternoon
/// is a common mistake.
const DAYTIME: std::ops::Range<u8> = 6..22;

/// Returns all warnings about `plan`. Its id is 0 for a new sitting, or else that of the sitting being replanned.
pub(super) async fn of(
    service: &Service,
    plan: Sitting,
    reserve: Option<PaperRef>,
) -> Result<Vec<PlanWarning>, ServiceError> {
    // Failing to compute a warning must not block the plan. An unknown paper is refused later, when the sitting is
    // planned.
    let languages = publish::languages(service, plan.paper)
        .await
        .inspect_err(|error| tracing::warn!(%error, paper = %plan.paper, "mediums are not checked"))
        .ok();
    let mut warnings = Vec::new();
    for paper in [plan.paper].into_iter().chain(reserve) {
        warnings.extend(
            repeats::of_paper(service, paper)
                .await?
                .map(PlanWarning::RepeatedQuestions),
        );
    }
    let service = service.clone();
    blocking::run(move || {
        warnings.extend(times(&plan, &service.zone(), service.now()));
        if plan
            .exam()
            .is_some_and(|exam| service.centre.read(|state| state.is_unsupervised(exam)))
        {
            warnings.retain(|one| !matches!(one, PlanWarning::LongWindow { .. } | PlanWarning::OpensAtNight));
        }
        warnings.extend(
            service
                .centre
                .read(|state| surroundings(state, &plan, service.now())),
        );
        warnings.extend(electives::plan_warnings(&service, &plan)?);
        if let Some(languages) = languages {
            warnings.extend(missing_mediums(&service, &plan, &languages));
        }
        warnings.extend(service.centre.read(|state| needs_allotment(state, &plan)));
        Ok(warnings)
    })
    .await?
}

fn times(plan: &Sitting, zone: &Zone, now: Instant) -> Vec<PlanWarning> {
    let (mut warnings, window_ms) = (Vec::new(), plan.closes.since_ms(plan.opens));
    if window_ms < plan.duration_ms.into() {
        warnings.push(PlanWarning::ShortWindow);
    }
    if plan.closes <= now {
        warnings.push(PlanWarning::ClosesInPast);
    } else if now.since_ms(plan.opens) > CLIENT_SKEW_MS {
        warnings.push(PlanWarning::OpensInPast);
    }
    // Do not warn about a sitting within the next hour, because its planner knows what time it is.
    if !DAYTIME.contains(&zone.hour(plan.opens)) && plan.opens.since_ms(now) > HOUR_MS {
        warnings.push(PlanWarning::OpensAtNight);
    }
    if window_ms > i64::from(plan.duration_ms) + DAY_MS {
        warnings.push(PlanWarning::LongWindow {
            days: u32::try_from(window_ms / DAY_MS).unwrap_or(u32::MAX),
        });
    }
    warnings
}

fn surroundings(state: &State, plan: &Sitting, now: Instant) -> Vec<PlanWarning> {
    let mut warnings = Vec::new();
    if state.is_released(plan.paper)
        && state
            .sittings_on(plan.paper)
            .any(|other| other.opens < now.min(plan.opens))
    {
        warnings.push(PlanWarning::PaperKnown);
    }
    let unserved = plan.districts.iter().filter(|id| lacks_nodes(state, **id));
    let districts: Vec<String> = unserved.map(|id| query::district_name(state, *id)).collect();
    if !districts.is_empty() {
        warnings.push(PlanWarning::NoNode { districts });
    }
    warnings
}

/// Returns whether no node has joined in a district. Venues' own nodes count too; candidates left without a
/// node appear in the readiness report once seats are assigned.
fn lacks_nodes(state: &State, district: DistrictId) -> bool {
    state
        .sites_in(district)
        .flat_map(|site| state.nodes_at(site))
        .all(|(_, node)| node.contact.is_none())
}

/// Warns about candidates whose medium the paper lacks. An exam's additional sitting has no candidates yet, so
/// everybody in its districts is checked.
fn missing_mediums(service: &Service, plan: &Sitting, languages: &[String]) -> Vec<PlanWarning> {
    let (exam, mut missing) = (plan.exam(), BTreeMap::<String, Vec<CandidateId>>::new());
    let ids = service.centre.read(|state| match (exam, state.rostered(plan)) {
        (Some(exam), ids) if ids.is_empty() => plan
            .districts
            .iter()
            .flat_map(|district| state.candidates_in(exam, Some(*district)))
            .collect(),
        (_, ids) => ids,
    });
    for ids in ids.chunks(query::CANDIDATES_AT_ONCE) {
        service.centre.read(|state| {
            for one in ids.iter().filter_map(|id| state.entrant(exam, *id)) {
                let medium = &state.choices_of(&one).medium;
                if !medium.is_empty() && !languages.contains(medium) {
                    missing.entry(medium.clone()).or_default().push(one.id);
                }
            }
        });
    }
    missing
        .into_iter()
        .map(|(medium, all)| PlanWarning::MissingMedium {
            medium,
            candidates: all.into(),
        })
        .collect()
}

fn needs_allotment(state: &State, plan: &Sitting) -> Option<PlanWarning> {
    let exam = plan.exam()?;
    let several: Vec<_> = state
        .all_terms(plan)
        .filter(|terms| terms.default_sitting.is_none())
        .map(|terms| terms.district)
        .collect();
    let without = state
        .cohorts()
        .filter(|cohort| cohort.group == Group::Exam(exam, None) && several.contains(&cohort.district));
    let candidates = without.map(|cohort| cohort.size() as u64).sum();
    (candidates > 0).then_some(PlanWarning::NeedsAllotment { candidates })
}

#[cfg(test)]
mod tests {
    use protocol::{hash::Hash, ids::SittingId};

    use super::*;

    #[test]
    fn a_start_at_night_and_a_close_months_later_are_questioned() {
        let zone = Zone::named("America/Los_Angeles", Instant(0)).unwrap();
        let midnight = zone.parse("2027-07-01T00:00").unwrap();
        let warnings = |opens_minutes: i64, window_minutes: i64, now: Instant| {
            let opens = midnight.plus_ms(opens_minutes * 60_000);
            let plan = Sitting {
                id: SittingId(0),
                title: String::new(),
                paper: "1v1".parse().unwrap(),
                opens,
                closes: opens.plus_ms(window_minutes * 60_000),
                duration_ms: 150 * 60_000,
                districts: Vec::new(),
                batch: String::new(),
                order_secret: Hash::ZERO,
            };
            times(&plan, &zone, now)
        };
        let before = midnight.plus_ms(-30 * DAY_MS);
        assert_eq!(warnings(14 * 60 + 30, 150, before), []);
        assert_eq!(warnings(6 * 60, 24 * 60, before), []);
        assert_eq!(warnings(150, 150, before), [PlanWarning::OpensAtNight]);
        assert_eq!(warnings(22 * 60, 150, before), [PlanWarning::OpensAtNight]);
        assert_eq!(warnings(150, 150, midnight.plus_ms(2 * HOUR_MS)), []);
        assert_eq!(
            warnings(630, 270 * 24 * 60, before),
            [PlanWarning::LongWindow { days: 270 }]
        );
    }
}
