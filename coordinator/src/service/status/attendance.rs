//! Who sits, by district and sitting, from what the centre has merged; and halls of which nothing is heard though somebody should sit
//! there. A line that is down during an exam is harmless. A server that is off is not, and looks the same from here: somebody must
//! telephone the hall.

use std::collections::BTreeMap;

use ops_api::{
    Alarm, AlarmKind, CandidateCounts, DistrictStatus, Place, SittingAttendance, SittingCounts, Wan,
};
use protocol::{
    ids::{CandidateId, DistrictId, NodeId, SittingId},
    sitting::Sitting,
    time::Instant,
};
use state::{Milestones, State, Terms};

use super::alarms::seconds_before;
use crate::{
    query::{self, RosterIndex},
    service::{Service, ServiceError},
    sessions::NodeSession,
};

/// About a millisecond under the state's lock.
const COUNTED_AT_ONCE: usize = 10_000;
/// Exams that closed before that are not counted any more: their attempts may be evicted.
const COUNTED_FOR_MS: i64 = 12 * 3_600_000;

/// So long after its opening somebody has begun, in every hall.
const BEGUN_WITHIN_MS: i64 = 10 * 60_000;

/// So many who sit never all think for so many minutes.
const QUIET_SITTING_MIN: u64 = 5;
const QUIET_MINUTES: i64 = 10;

const MS_PER_MINUTE: i64 = 60_000;

/// How far the candidates are.
#[derive(Debug, Default)]
pub(super) struct Attendance {
    districts: BTreeMap<DistrictId, CandidateCounts>,
    sittings: BTreeMap<(SittingId, DistrictId), SittingAttendance>,
    /// For each sitting that has been open for a while.
    halls: BTreeMap<(SittingId, DistrictId), Hall>,
}

/// The candidates of a district in a sitting.
#[derive(Debug, Default)]
struct Hall {
    sitting: SittingId,
    title: String,
    opens: Instant,
    expected: u64,
    begun: u64,
    open: u64,
}

impl Attendance {
    /// Goes through the candidates in pieces, so that applying never waits long.
    pub(super) async fn of(service: &Service) -> Result<Self, ServiceError> {
        let now = service.now();
        let sittings: Vec<Sitting> = service.centre.read(|state| {
            state
                .sittings()
                .filter(|sitting| now < state.last_close(sitting).plus_ms(COUNTED_FOR_MS))
                .cloned()
                .collect()
        });
        let counted: Vec<_> = sittings.iter().map(|one| one.id).collect();
        let (ids, version) = service.candidates_of(&counted);
        let indexed = async {
            let (mut index, lists) = (
                RosterIndex::default(),
                sittings.iter().map(Sitting::exam).collect(),
            );
            for piece in ids.chunks(query::CANDIDATES_AT_ONCE) {
                service.centre.read(|state| index.extend(state, &lists, piece));
                tokio::task::yield_now().await;
            }
            Ok(index)
        };
        let roster = service.caches.roster.get(counted, version, indexed).await?;
        let mut attendance = Self::default();
        for (district, people) in service.centre.read(State::people_by_district) {
            attendance.districts.entry(district).or_default().registered = people;
        }
        for piece in roster.candidates.chunks(COUNTED_AT_ONCE) {
            service
                .centre
                .read(|state| attendance.count(state, &roster, piece, &sittings, now));
            tokio::task::yield_now().await;
        }
        Ok(attendance)
    }

    /// Every open console waits for this, so what is the same within a group is looked up once.
    fn count(
        &mut self,
        state: &State,
        roster: &RosterIndex,
        piece: &[(CandidateId, u32)],
        sittings: &[Sitting],
        now: Instant,
    ) {
        let mut cursors: Vec<_> = sittings
            .iter()
            .map(|one| {
                (
                    state.original_of(one.id).map_or(one.id, |original| original.id),
                    state.progress_from(one.id, piece[0].0),
                )
            })
            .collect();
        let mut parts: Vec<Option<Vec<_>>> = vec![None; roster.groups.len()];
        let mut attempts = Vec::new();
        for &(id, index) in piece {
            let group = &roster.groups[index as usize];
            attempts.clear();
            attempts.extend(
                cursors
                    .iter_mut()
                    .filter_map(|(original, at)| Some((*original, at(id)?.0))),
            );
            let parts = parts[index as usize].get_or_insert_with(|| {
                let all = group.iter().flat_map(|listed| {
                    sittings
                        .iter()
                        .map(move |one| (state.terms(one, listed.district), listed))
                });
                all.filter(|(terms, listed)| terms.takes_place() && terms.admits(listed.group.borrowed()))
                    .map(|(terms, listed)| (terms, listed.is_removed, SittingCounts::default()))
                    .collect()
            });
            let mut district = group[0].district;
            for (terms, is_removed, counts) in parts {
                let mut own = attempts
                    .iter()
                    .filter(|(original, _)| *original == terms.original)
                    .map(|(_, one)| *one);
                let begun = own.clone().rfind(|one| one.started.is_some());
                if terms.named.is_none_or(|named| named.contains(&id)) && (!*is_removed || begun.is_some()) {
                    // Two exams may have them in two districts.
                    if begun.is_some_and(|one| one.handed_in.is_none()) {
                        district = terms.district;
                    }
                    query::count(counts, begun);
                    counts.waiting += u64::from(begun.is_none() && own.any(|one| one.has_signed_in));
                }
            }
            let any = |is_so: fn(&Milestones) -> bool| attempts.iter().any(|(_, one)| is_so(one));
            let open = any(|one| one.started.is_some() && one.handed_in.is_none());
            let submitted = any(|one| one.handed_in.is_some());
            // Somebody who was removed counts only for an exam that they had begun.
            let is_removed = group.iter().all(|listed| listed.is_removed);
            if !is_removed || open || submitted {
                let counts = self.districts.entry(district).or_default();
                counts.registered += u64::from(is_removed);
                counts.signed_in += u64::from(any(|one| one.started.is_some() || one.has_signed_in));
                counts.open += u64::from(open);
                counts.submitted += u64::from(submitted && !open);
            }
        }
        let parts = parts.into_iter().flatten().flatten();
        for (terms, _, counts) in parts.filter(|(.., counts)| counts.expected > 0) {
            self.add(state, &terms, counts, now);
        }
    }

    fn add(&mut self, state: &State, terms: &Terms<'_>, counts: SittingCounts, now: Instant) {
        let (key, title) = ((terms.original, terms.district), &terms.planned.title);
        let row = self.sittings.entry(key).or_insert_with(|| SittingAttendance {
            sitting: terms.original.0,
            title: title.clone(),
            district: terms.district.0,
            counts: SittingCounts::default(),
        });
        row.counts.expected += counts.expected;
        row.counts.not_begun += counts.not_begun;
        row.counts.waiting += counts.waiting;
        row.counts.open += counts.open;
        row.counts.handed_in += counts.handed_in;
        if is_going_on(terms, now) {
            let hall = self.halls.entry(key).or_insert_with(|| Hall {
                sitting: terms.original,
                title: query::label(state, terms.planned),
                opens: terms.opens(),
                ..Hall::default()
            });
            (hall.expected, hall.begun, hall.open) = (
                row.counts.expected,
                row.counts.open + row.counts.handed_in,
                row.counts.open,
            );
        }
    }

    pub(super) fn by_sitting(&self) -> Vec<SittingAttendance> {
        self.sittings.values().cloned().collect()
    }

    pub(super) fn in_district(&self, district: DistrictId) -> CandidateCounts {
        self.districts.get(&district).copied().unwrap_or_default()
    }

    /// Halls that are too quiet. `last_record` gives a node's [`last_record_at`].
    pub(super) fn alarms(
        &self,
        districts: &[DistrictStatus],
        last_record: impl Fn(NodeId) -> Option<Instant>,
        now: Instant,
    ) -> Vec<Alarm> {
        let alarms = self.halls.iter().filter_map(|((_, district), hall)| {
            let status = districts.iter().find(|status| status.id == district.0)?;
            hall.alarm(status, now)
                .or_else(|| hall.fell_silent(status, &last_record, now))
        });
        alarms.collect()
    }
}

/// When a node made its last record, if the centre has all of them.
pub(super) fn last_record_at(service: &Service, session: &NodeSession) -> Option<Instant> {
    let checkpoint = session.checkpoint?;
    let frames = service
        .centre
        .frames(checkpoint.log, checkpoint.head.sequence, 0)
        .ok()?;
    let mut last = None;
    frames
        .first()?
        .visit(|_, record| last = last.max(record.map(|record| record.when.at)));
    last
}

impl Hall {
    fn place(&self, district: &DistrictStatus) -> Place {
        Place::district(district.id, &district.name).with_sitting(self.sitting.0, &self.title)
    }

    /// The servers are heard, the candidates are not: the hall's power or network is gone.
    fn fell_silent(
        &self,
        district: &DistrictStatus,
        last_record: impl Fn(NodeId) -> Option<Instant>,
        now: Instant,
    ) -> Option<Alarm> {
        let (open, nodes) = (self.open, &district.nodes);
        if open < QUIET_SITTING_MIN || nodes.iter().any(|node| node.acknowledged > node.delivered) {
            return None;
        }
        let last = nodes
            .iter()
            .filter_map(|node| last_record(NodeId(node.id)))
            .max()?;
        let quiet_minutes = now.since_ms(last) / MS_PER_MINUTE;
        let kind = AlarmKind::NoAnswers { open, quiet_minutes };
        (quiet_minutes >= QUIET_MINUTES).then(|| Alarm::new(kind, self.place(district)).since(last))
    }

    /// Nobody has begun, or the district is cut off while somebody should sit there.
    fn alarm(&self, district: &DistrictStatus, now: Instant) -> Option<Alarm> {
        let (expected, open) = (self.expected, self.open);
        let open_minutes = now.since_ms(self.opens) / MS_PER_MINUTE;
        let is_connected = district.nodes.iter().any(|node| node.wan == Wan::Connected);
        let silences = district.nodes.iter().filter_map(|node| node.last_heard_seconds);
        let silent_seconds = silences.reduce(f64::min);
        let last_heard = silent_seconds.map(|seconds| seconds_before(now, seconds));
        let (kind, since) = match (is_connected, self.begun, open) {
            (true, 0, _) => (
                AlarmKind::NobodyBegan {
                    expected,
                    open_minutes,
                },
                Some(self.opens),
            ),
            (false, 0, _) => (
                AlarmKind::CutBeforeStart {
                    expected,
                    open_minutes,
                    silent_seconds,
                },
                last_heard,
            ),
            (false, _, 1..) => (AlarmKind::CutWhileSitting { open, silent_seconds }, last_heard),
            (true, ..) | (false, _, 0) => return None,
        };
        Some(Alarm::new(kind, self.place(district)).since(since))
    }
}

/// Whether it has been open for a while and who began last may still sit.
fn is_going_on(terms: &Terms<'_>, now: Instant) -> bool {
    terms.opens().plus_ms(BEGUN_WITHIN_MS) <= now
        && now < terms.ends().plus_ms(terms.planned.duration_ms.into())
}

#[cfg(test)]
mod tests {
    use ops_api::NodeStatus;

    use super::*;

    const NOW: Instant = Instant(3_600_000);

    fn district(nodes: &[(Wan, Option<f64>)]) -> DistrictStatus {
        let node = |(wan, heard): &(Wan, Option<f64>)| NodeStatus {
            id: 1,
            name: "pune-1".into(),
            wan: *wan,
            last_heard_seconds: *heard,
            acknowledged: 0,
            delivered: 0,
            lag_seconds: 0.0,
            version: String::new(),
            not_ready: Vec::new(),
            certificate_days: None,
            replicated: None,
            slow_line: None,
            missing_sittings: Vec::new(),
        };
        DistrictStatus {
            id: 1,
            name: "pune".into(),
            candidates: CandidateCounts::default(),
            acknowledged: 0,
            delivered: 0,
            lag_seconds: 0.0,
            wan: Wan::Cut,
            nodes: nodes.iter().map(node).collect(),
        }
    }

    #[test]
    fn candidates_who_all_fell_silent_are_named_though_their_node_is_heard() {
        let raised = |open, minutes: i64| {
            Hall {
                open,
                ..Hall::default()
            }
            .fell_silent(
                &district(&[(Wan::Connected, Some(0.5))]),
                |_| Some(NOW.plus_ms(-minutes * MS_PER_MINUTE)),
                NOW,
            )
        };
        let quiet = raised(30, 11).unwrap();
        assert!(quiet.to_string().contains("none has answered for 11 minutes"));
        assert_eq!(quiet.since, Some(NOW.0 - 11 * MS_PER_MINUTE));
        assert_eq!(raised(30, 9), None);
        assert_eq!(raised(2, 40), None, "two may have walked out");
    }

    #[test]
    fn a_hall_that_is_too_quiet_is_named() {
        let raised = |(begun, open): (u64, u64), nodes: &[(Wan, Option<f64>)]| {
            let hall = Hall {
                sitting: SittingId(4),
                title: "Morning".into(),
                opens: NOW.plus_ms(-12 * MS_PER_MINUTE),
                expected: 40,
                begun,
                open,
            };
            hall.alarm(&district(nodes), NOW)
        };
        let text = |counts, nodes: &[_]| {
            raised(counts, nodes)
                .map(|alarm| alarm.to_string())
                .unwrap_or_default()
        };
        let (cut, other) = ((Wan::Cut, Some(200.0)), (Wan::Cut, Some(90.0)));
        assert!(text((3, 2), &[cut, other]).contains("nothing is heard for 90 seconds, and 2 were sitting"));
        assert_eq!(text((3, 0), &[cut, other]), "", "all have handed in");
        assert!(text((0, 0), &[cut]).contains("nothing is heard for 3 minutes, and 40 should sit"));
        assert!(text((0, 0), &[(Wan::Never, None)]).contains("since the coordinators started"));
        // One node of two is enough.
        let connected = (Wan::Connected, Some(0.5));
        assert!(
            text((0, 0), &[cut, connected])
                .contains("nobody has begun `Morning`, which opened 12 minutes ago")
        );
        assert_eq!(text((3, 2), &[cut, connected]), "");

        let place = raised((3, 2), &[cut]).unwrap().place;
        assert_eq!(place, Place::district(1, "pune").with_sitting(4, "Morning"));
        let since = |counts, nodes: &[_]| raised(counts, nodes).unwrap().since;
        assert_eq!(since((3, 2), &[cut, other]), Some(NOW.0 - 90_000));
        assert_eq!(since((0, 0), &[connected]), Some(NOW.0 - 12 * MS_PER_MINUTE));
        assert_eq!(since((0, 0), &[(Wan::Never, None)]), None);
    }
}
