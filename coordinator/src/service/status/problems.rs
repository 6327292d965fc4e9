//! Which alarms are problems of the exam day, and in which order people should deal with them.

use std::cmp::Reverse;

use ops_api::{
    Alarm, AlarmKind, DistrictStatus, Place, Severity,
    operations::overview::{Overview, Problem},
};
use protocol::{ids::DistrictId, time::Instant};
use state::{State, Terms};

/// What a sitting still lacks becomes a problem this long before it opens.
const DUE_WITHIN_MS: i64 = 30 * 60_000;

/// Moves the status's warnings to `problems`, and adds what stands in the way of the sittings that are due.
pub(super) fn fill(overview: &mut Overview, state: &State) {
    let now = Instant(overview.at);
    let all = std::mem::take(&mut overview.status.alarm_details).into_iter();
    let (mut alarms, infos): (Vec<_>, _) = all.partition(|alarm| alarm.severity > Severity::Info);
    overview.status.alarm_details = infos;
    for district in &overview.status.districts {
        let is_named = lacks_leader(&alarms)
            || alarms.iter().any(|alarm| {
                alarm.severity == Severity::Critical
                    && alarm
                        .place
                        .district
                        .as_ref()
                        .is_some_and(|named| named.name == district.name)
            });
        let due = state
            .terms_in(DistrictId(district.id))
            .find(|terms| is_due(terms, now));
        alarms.extend(
            due.filter(|_| !is_named)
                .and_then(|terms| of_district(overview, district, &terms)),
        );
    }
    alarms.extend(unreleased(state, now));
    alarms.sort_by_key(|alarm| (Reverse(alarm.severity), urgency(&alarm.kind)));
    let problem = |alarm: Alarm| {
        let id = id(&alarm);
        // An older claim was of the last time that this happened.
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
    terms.takes_place() && (terms.opens().plus_ms(-DUE_WITHIN_MS)..terms.ends()).contains(&now)
}

fn of_district(overview: &Overview, district: &DistrictStatus, terms: &Terms<'_>) -> Option<Alarm> {
    let counts = overview
        .status
        .sittings
        .iter()
        .filter(|row| row.district == district.id);
    counts
        .into_iter()
        .find(|row| row.counts.handed_in < row.counts.expected)?;
    let place =
        Place::district(district.id, &district.name).with_sitting(terms.original.0, &terms.planned.title);

    if let Some(since) = overview.not_known.get(&district.name) {
        return Some(Alarm::new(AlarmKind::DistrictNotKnown, place).since(since.map(Instant)));
    }
    let node = district.nodes.iter().find(|node| !node.not_ready.is_empty())?;
    Some(Alarm::new(
        AlarmKind::NodeNotReady {
            reasons: node.not_ready.clone(),
        },
        place.with_node(node.id, &node.name),
    ))
}

fn unreleased(state: &State, now: Instant) -> impl Iterator<Item = Alarm> {
    state
        .sittings()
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
            is_late.then(|| Alarm::new(kind, Place::CENTRE.with_sitting(first.original.0, &sitting.title)))
        })
}

/// Candidates who certainly cannot work come before those who may well, and many before few.
fn urgency(kind: &AlarmKind) -> (u8, Reverse<u64>) {
    match kind {
        AlarmKind::NoLeader { .. } | AlarmKind::PaperNotReleased { .. } => (0, Reverse(0)),
        AlarmKind::NobodyBegan { expected: count, .. } | AlarmKind::NoAnswers { open: count, .. } => {
            (1, Reverse(*count))
        }
        AlarmKind::CutBeforeStart { expected, .. } => (2, Reverse(*expected)),
        AlarmKind::CutWhileSitting { open, .. } => (3, Reverse(*open)),
        AlarmKind::DistrictNotKnown | AlarmKind::SittingNotDelivered { .. } => (4, Reverse(0)),
        _ => (5, Reverse(0)),
    }
}

/// It stands in the audit log, so people can read it. A cut keeps its id, and so its claim, when it becomes more urgent.
fn id(alarm: &Alarm) -> String {
    let json = serde_json::to_value(&alarm.kind).unwrap_or_default();
    let kind = match alarm.kind {
        AlarmKind::DistrictNotKnown
        | AlarmKind::CutBeforeStart { .. }
        | AlarmKind::CutWhileSitting { .. } => "not known",
        _ => json["kind"].as_str().unwrap_or_default(),
    };
    let sitting = alarm
        .place
        .sitting
        .as_ref()
        .map(|named| format!(", sitting {}", named.id));
    let subject = match &alarm.kind {
        AlarmKind::PortalTrouble { url: name, .. } | AlarmKind::CorrectionNotScheduled { exam: name, .. } => {
            Some(format!(", {name:.60}"))
        }
        _ => sitting,
    };
    format!(
        "{}: {}{}",
        alarm.place,
        kind.replace('-', " "),
        subject.unwrap_or_default()
    )
}
