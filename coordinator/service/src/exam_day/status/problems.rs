//! Selects the alarms that count as problems on exam day, and orders them by urgency.

use std::cmp::Reverse;

use ops_api::{
    Alarm, AlarmKind, AlarmPlace, Severity, VenueCause,
    exam_day::overview::{Overview, Problem},
};
use protocol::{ids::SittingId, time::Instant};
use state::{State, Terms};

use super::{
    attendance::Attendance,
    sites::{self, SiteSitting, SiteStatus},
};

/// Moves all alarms above `Severity::Info` from the status to `problems`, and adds anything that would prevent an open
/// or imminent sitting.
pub(super) fn fill(overview: &mut Overview, state: &State, sites: &[SiteStatus], attendance: &Attendance) {
    let now = Instant(overview.at);
    let all = std::mem::take(&mut overview.status.alarm_details).into_iter();
    let (mut alarms, infos): (Vec<_>, _) = all.partition(|alarm| alarm.severity > Severity::Info);
    overview.status.alarm_details = infos;
    for site in sites.iter().filter(|site| !site.is_venue()) {
        alarms.extend(attendance.without_nodes(site, now));
        if !lacks_leader(&alarms) {
            alarms.extend(of_district(site, attendance, &alarms, now));
        }
    }
    alarms.extend(unreleased(state, now));
    alarms.sort_by_key(|alarm| (Reverse(alarm.severity), urgency(&alarm.kind)));
    let problem = |alarm: Alarm| {
        let id = id(&alarm);
        // A claim says who is handling the problem. Ignore one from before the alarm began, which was for an earlier
        // occurrence.
        let claim = state
            .claim(&id, now)
            .filter(|claim| alarm.since.is_none_or(|since| since <= claim.at.0));
        Problem {
            claim: claim.map(|claim| (claim.by.clone(), claim.at.0)),
            id,
            alarm,
        }
    };
    overview.problems = alarms.into_iter().map(problem).collect();
}

pub(super) fn lacks_leader(alarms: &[Alarm]) -> bool {
    alarms
        .iter()
        .any(|alarm| matches!(alarm.kind, AlarmKind::NoLeader { .. }))
}

fn is_due(terms: &Terms<'_>, now: Instant) -> bool {
    terms.takes_place() && sites::is_due(terms.opens(), terms.ends(), now)
}

/// Returns an alarm for each open or imminent sitting if a district's own nodes are disconnected or lagging, or one alarm
/// if a node is not ready. It leaves out sittings that all have handed in, or that have a critical alarm in `raised`.
pub(super) fn of_district(
    site: &SiteStatus,
    attendance: &Attendance,
    raised: &[Alarm],
    now: Instant,
) -> Vec<Alarm> {
    let is_named = |sitting: &SiteSitting| {
        let place =
            |alarm: &&Alarm| alarm.place.district == site.place.district && alarm.place.venue.is_none();
        raised.iter().filter(place).any(|alarm| {
            let about = alarm.place.sitting.as_ref().map(|named| SittingId(named.id));
            match alarm.kind {
                AlarmKind::NoNode { .. } => true,
                AlarmKind::Venues { .. } | AlarmKind::AnswersOutstanding { .. } => false,
                _ => {
                    alarm.severity == Severity::Critical
                        && [Some(sitting.original), Some(sitting.id)].contains(&about)
                }
            }
        })
    };
    let unnamed = attendance
        .unfinished(site, now)
        .filter(|sitting| !is_named(sitting));
    let mut places = unnamed.map(|sitting| site.place_in(sitting));
    if site.is_old() {
        let alarm = |place| Alarm::new(AlarmKind::DistrictNotKnown, place).since(site.known_until(now));
        return places.map(alarm).collect();
    }
    let node = site.connected().find(|node| !node.not_ready.is_empty());
    Vec::from_iter(node.zip(places.next()).map(|(node, place)| {
        let reasons = node.not_ready.clone();
        Alarm::new(
            AlarmKind::NodeNotReady { reasons },
            place.with_node(node.id, &node.name),
        )
    }))
}

fn unreleased(state: &State, now: Instant) -> impl Iterator<Item = Alarm> {
    state
        .board_sittings()
        .filter(|sitting| !state.is_released(sitting.paper))
        .filter_map(move |sitting| {
            let first = state
                .all_terms(sitting)
                .filter(|terms| is_due(terms, now))
                .min_by_key(Terms::opens)?;
            let kind = AlarmKind::PaperNotReleased {
                paper: sitting.paper.to_string(),
            };
            let is_late = state
                .schedule(sitting.paper)
                .is_none_or(|schedule| schedule.at > first.opens().max(now));
            is_late.then(|| {
                Alarm::new(
                    kind,
                    AlarmPlace::CENTRE.with_sitting(first.original.0, &sitting.title),
                )
            })
        })
}

/// Returns an alarm's sort key. Alarms that certainly stop candidates come before those that probably do not. Within a
/// rank, those that affect more candidates come first.
fn urgency(kind: &AlarmKind) -> (u8, Reverse<u64>) {
    match kind {
        AlarmKind::NoLeader { .. } | AlarmKind::PaperNotReleased { .. } => (0, Reverse(0)),
        AlarmKind::NoNode { expected: count }
        | AlarmKind::NobodyBegan { expected: count, .. }
        | AlarmKind::NoAnswers { open: count, .. } => (1, Reverse(*count)),
        AlarmKind::CutBeforeStart { expected, .. } => (2, Reverse(*expected)),
        AlarmKind::CutWhileSitting { open, .. } => (3, Reverse(*open)),
        AlarmKind::DistrictNotKnown | AlarmKind::SittingNotDelivered { .. } => (4, Reverse(0)),
        AlarmKind::AnswersOutstanding { candidates, .. } => (4, Reverse(*candidates)),
        AlarmKind::Venues { cause, venues } => {
            let rank = match cause {
                VenueCause::CannotBegin | VenueCause::NobodyBegan | VenueCause::NoAnswers => 1,
                VenueCause::CutBeforeRelease | VenueCause::NotDelivered => 2,
                VenueCause::NotHeard => 3,
                VenueCause::AnswersOutstanding | VenueCause::JoinedLate => 4,
                VenueCause::NotReady | VenueCause::OneDisk | VenueCause::Upkeep => 5,
            };
            (rank, Reverse(venues.iter().map(|one| one.candidates).sum()))
        }
        _ => (5, Reverse(0)),
    }
}

/// Builds a problem's id. It is readable text, because it appears in the audit log. The alarms about a cut-off district
/// share an id, so that the problem stays assigned to the same person when it becomes more urgent.
fn id(alarm: &Alarm) -> String {
    let kind = match alarm.kind {
        AlarmKind::Venues { cause, .. } => format!("exam centres, {}", cause.name()),
        AlarmKind::DistrictNotKnown
        | AlarmKind::CutBeforeStart { .. }
        | AlarmKind::CutWhileSitting { .. } => "not known".to_owned(),
        _ => {
            let json = serde_json::to_value(&alarm.kind).unwrap_or_default();
            json["kind"].as_str().unwrap_or_default().to_owned()
        }
    };
    let sitting = alarm
        .place
        .sitting
        .as_ref()
        .map(|named| format!(", sitting {}", named.id));
    let subject = match &alarm.kind {
        AlarmKind::PortalTrouble { url: name, .. }
        | AlarmKind::OfficerReset { account: name, .. }
        | AlarmKind::CorrectionNotScheduled { exam: name, .. }
        | AlarmKind::ResultOutdated { exam: name, .. } => Some(format!(", {name:.60}")),
        _ => sitting,
    };
    format!(
        "{}: {}{}",
        alarm.place,
        kind.replace('-', " "),
        subject.unwrap_or_default()
    )
}
