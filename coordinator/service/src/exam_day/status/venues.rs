//! Alarms about venues that have their own nodes. The rules raise one alarm for each venue or node, as they do for
//! districts. [`group`] then merges all that share a cause, a district and a sitting.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::{
    Alarm, AlarmKind as Kind, AlarmPlace, NodeStatus, SittingCounts, TroubledVenue, VenueCause as Cause,
};
use papers::plural;
use protocol::{
    ids::{NodeId, SittingId},
    time::Instant,
};
use state::State;

use super::{
    attendance::Attendance,
    sites::{SiteSitting, SiteStatus, seconds_before},
};

/// How long an alarm reports that a node joined after a paper's release. It is bounded because a practice sitting may
/// stay open for months, and nodes join meanwhile.
const JOINED_WITHIN_MS: i64 = 24 * 3_600_000;

/// Returns alarms for anything that would prevent a venue's open or imminent sittings. Without a leader all deliveries
/// lag, so a connected venue is then not blamed for lag.
pub(super) fn alarms(
    state: &State,
    site: &SiteStatus,
    attendance: &Attendance,
    has_leader: bool,
    now: Instant,
) -> Vec<Alarm> {
    let mut alarms = Vec::new();
    for sitting in attendance.unfinished(site, now) {
        let counts = attendance.at(site.site, sitting.original);
        let released = state.released_at(sitting.paper);
        let found = obstacle(site, sitting, counts, released, now)
            .filter(|(cause, ..)| has_leader || *cause != Cause::NotHeard || !site.is_heard());
        let late = site.nodes.iter().filter_map(|node| {
            let joined = state.joined_at(NodeId(node.id))?;
            (released? < joined && now.since_ms(joined) < JOINED_WITHIN_MS).then(|| {
                (
                    Cause::JoinedLate,
                    Some(joined),
                    format!("{} has joined", node.name),
                )
            })
        });
        alarms.extend(found.into_iter().chain(late).map(|(cause, since, detail)| {
            let venue = TroubledVenue {
                name: site.place.venue.clone().unwrap_or_default(),
                candidates: counts.expected - counts.handed_in,
                since: since.map(|since| since.0),
                detail,
            };
            Alarm::new(
                Kind::Venues {
                    cause,
                    venues: vec![venue],
                },
                site.place_in(sitting),
            )
            .since(since)
        }));
    }
    alarms
}

fn obstacle(
    site: &SiteStatus,
    sitting: &SiteSitting,
    counts: SittingCounts,
    released: Option<Instant>,
    now: Instant,
) -> Option<(Cause, Option<Instant>, String)> {
    let has_begun = counts.not_begun < counts.expected;
    let last_heard = site.silent_seconds().map(|seconds| seconds_before(now, seconds));
    let lacks_paper = |node: &NodeStatus| node.missing_sittings.contains(&sitting.id.0);
    let reasons = site.nodes.iter().find_map(|node| {
        (!node.not_ready.is_empty()).then(|| format!("{}: {}", node.name, node.not_ready.join("; ")))
    });
    Some(if site.nodes.is_empty() {
        (Cause::CannotBegin, None, "no exam server has joined".into())
    } else if !has_begun && site.is_heard() && site.connected().all(lacks_paper) {
        (
            Cause::CannotBegin,
            None,
            reasons.unwrap_or_else(|| "no exam server has the paper".into()),
        )
    } else if !has_begun && site.nodes.iter().all(lacks_paper) {
        (Cause::NotDelivered, last_heard, NOT_DELIVERED.into())
    } else if !has_begun
        && !site.is_heard()
        && released.is_some_and(|at| last_heard.is_none_or(|heard| heard < at))
    {
        (
            Cause::CutBeforeRelease,
            last_heard,
            "it has the sealed paper, but not its key".into(),
        )
    } else if site.is_old() {
        let detail = match (site.is_heard(), has_begun) {
            (true, _) => "its answers come late".into(),
            (false, true) => plural::counted(counts.open, "was sitting", "were sitting"),
            (false, false) => NONE_KNOWN.into(),
        };
        (Cause::NotHeard, site.known_until(now), detail)
    } else {
        (Cause::NotReady, None, reasons?)
    })
}

const NOT_DELIVERED: &str = "no exam server has confirmed that it has the paper";
const NONE_KNOWN: &str = "none is known to have begun";

/// Merges the alarms about venues into groups. The groups follow all other alarms, most urgent first.
pub(super) fn group(alarms: Vec<Alarm>) -> Vec<Alarm> {
    let (mut others, mut singles) = (Vec::new(), Vec::new());
    for alarm in alarms {
        match single(&alarm) {
            Some((cause, venue)) => singles.push((cause, venue, alarm)),
            None => others.push(alarm),
        }
    }
    singles.sort_by_key(|(cause, venue, _)| (*cause, venue.candidates == 0));
    let (mut groups, mut listed) = (
        BTreeMap::<_, (Alarm, BTreeMap<String, TroubledVenue>)>::new(),
        BTreeSet::new(),
    );
    for (cause, venue, alarm) in singles {
        let district = alarm.place.district.as_ref().map(|named| named.id);
        // Staff deal with a venue in one telephone call, so it is listed only under its most serious cause. The causes
        // below are exempt, because they concern other people or a past sitting.
        let stands_apart = matches!(
            cause,
            Cause::JoinedLate | Cause::Upkeep | Cause::AnswersOutstanding
        );
        let sitting = alarm.place.sitting.as_ref().map(|named| SittingId(named.id));
        if !stands_apart {
            let is_new = listed.insert((district, venue.name.clone(), None));
            // A cause that stops candidates is listed for each sitting, because each needs its own change.
            let stops_another =
                cause <= Cause::NotHeard && listed.insert((district, venue.name.clone(), sitting));
            if !is_new && !stops_another {
                continue;
            }
        }
        let (group, venues) = groups.entry((cause, district, sitting)).or_insert_with(|| {
            let place = AlarmPlace {
                venue: None,
                node: None,
                ..alarm.place
            };
            (
                Alarm::new(
                    Kind::Venues {
                        cause,
                        venues: Vec::new(),
                    },
                    place,
                ),
                BTreeMap::new(),
            )
        });
        group.severity = group.severity.max(alarm.severity);
        group.since = group.since.into_iter().chain(venue.since).min();
        venues
            .entry(exams::fold(&venue.name))
            .and_modify(|known| known.detail = format!("{}; {}", known.detail, venue.detail))
            .or_insert(venue);
    }
    others.extend(groups.into_iter().map(|((cause, ..), (group, venues))| Alarm {
        kind: Kind::Venues {
            cause,
            venues: venues.into_values().collect(),
        },
        ..group
    }));
    others
}

/// Converts an alarm about a venue into the cause and entry that [`group`] merges. Returns `None` for other alarms, and
/// for incidents, which are marked as seen individually.
fn single(alarm: &Alarm) -> Option<(Cause, TroubledVenue)> {
    let name = alarm.place.venue.clone()?;
    let (cause, candidates, detail) = match &alarm.kind {
        Kind::LogIncident { .. } | Kind::NodeIncident { .. } => return None,
        Kind::Venues { cause, venues } => return Some((*cause, venues.first()?.clone())),
        Kind::NobodyBegan { expected, .. } => {
            (Cause::NobodyBegan, *expected, "its exam servers are heard".into())
        }
        Kind::NoAnswers { open, quiet_minutes } => (
            Cause::NoAnswers,
            *open,
            format!(
                "no answer for {}",
                plural::counted(quiet_minutes, "minute", "minutes")
            ),
        ),
        Kind::CutBeforeStart { expected, .. } => (Cause::NotHeard, *expected, NONE_KNOWN.into()),
        Kind::CutWhileSitting { open, .. } => (
            Cause::NotHeard,
            *open,
            plural::counted(open, "was sitting", "were sitting"),
        ),
        Kind::AnswersOutstanding { candidates, detail } => {
            (Cause::AnswersOutstanding, *candidates, detail.clone())
        }
        Kind::SittingNotDelivered { .. } => (Cause::NotDelivered, 0, NOT_DELIVERED.into()),
        Kind::NodeSilent { .. } => (Cause::OneDisk, 0, format!("{} is not heard", alarm.place)),
        Kind::Unreplicated { .. } => (
            Cause::OneDisk,
            0,
            "its exam servers do not reach each other, or a disk is slow or full".into(),
        ),
        _ => (Cause::Upkeep, 0, alarm.to_string()),
    };
    let since = alarm.since;
    Some((
        cause,
        TroubledVenue {
            name,
            candidates,
            since,
            detail,
        },
    ))
}
