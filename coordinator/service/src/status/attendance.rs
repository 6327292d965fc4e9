//! Who sits, by site and sitting, from what the centre has merged; and halls of which nothing is heard though somebody should sit
//! there. A line that is down during an exam is harmless. A server that is off is not, and looks the same from here: somebody must
//! telephone the hall.

#[cfg(test)]
mod tests;

use std::{collections::BTreeMap, sync::PoisonError};

use cluster::sessions::NodeSession;
use ops_api::{Alarm, AlarmKind, CandidateCounts, SittingAttendance, SittingCounts};
use protocol::{
    amendment::Replacement,
    ids::{CandidateId, DistrictId, NodeId, SittingId},
    site::Site,
    sitting::Sitting,
    time::Instant,
};
use state::{Milestones, State, Terms};

use super::sites::{SiteSitting, SiteStatus, counted_sittings, seconds_before};
use crate::{
    Service, ServiceError,
    query::{self, RosterIndex},
};

/// About a millisecond under the state's lock.
const COUNTED_AT_ONCE: usize = 10_000;

/// So long after its opening somebody has begun, in every hall.
const BEGUN_WITHIN_MS: i64 = 10 * 60_000;

/// So many who sit never all think for so many minutes.
const QUIET_SITTING_MIN: u64 = 5;
const QUIET_MINUTES: i64 = 10;

/// Installing nodes takes longer than the half hour in which other things become a problem.
const NO_NODE_AHEAD_MS: i64 = 24 * 3_600_000;

const MS_PER_MINUTE: i64 = 60_000;

/// How far the candidates are.
#[derive(Debug, Default)]
pub(super) struct Attendance {
    districts: BTreeMap<DistrictId, CandidateCounts>,
    /// By original sitting. No entry is empty.
    halls: BTreeMap<(SittingId, Site), Hall>,
    /// The title and the label of each paper that is sat, original or reserve.
    names: BTreeMap<SittingId, (String, String)>,
}

/// The candidates of a site in a sitting.
#[derive(Debug, Clone, Copy, Default)]
struct Hall {
    /// The original or reserve that they sit.
    planned: SittingId,
    opens: Instant,
    /// Whether it has been open for a while, and who began last may still sit.
    is_going_on: bool,
    counts: SittingCounts,
}

/// Those of one group of the roster's index in one sitting.
struct Part {
    key: (SittingId, Site),
    is_resit: bool,
    is_removed: bool,
    hall: Hall,
}

impl Attendance {
    /// Goes through the candidates in pieces, so that applying never waits long.
    pub(super) async fn of(service: &Service) -> Result<Self, ServiceError> {
        let now = service.now();
        let sittings: Vec<Sitting> = service
            .centre
            .read(|state| counted_sittings(state, now).cloned().collect());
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
        let mut parts = Vec::new();
        for group in &roster.groups {
            parts.push(service.centre.read(|state| {
                let all = group.iter().flat_map(|listed| {
                    sittings
                        .iter()
                        .map(move |one| (state.terms(one, listed.site), listed))
                });
                all.filter(|(terms, listed)| terms.takes_place() && terms.admits(listed.group.borrowed()))
                    .map(|(terms, listed)| Part::new(&terms, listed.site, listed.is_removed, now))
                    .collect::<Vec<_>>()
            }));
        }
        for piece in roster.candidates.chunks(COUNTED_AT_ONCE) {
            service
                .centre
                .read(|state| attendance.count(state, &roster, piece, &sittings, &mut parts));
            tokio::task::yield_now().await;
        }
        for part in parts
            .iter()
            .flatten()
            .filter(|part| part.hall.counts.expected > 0)
        {
            let hall = attendance.halls.entry(part.key);
            hall.and_modify(|hall| hall.counts += part.hall.counts)
                .or_insert(part.hall);
        }
        attendance.names = service.centre.read(|state| {
            let names = |one: &Sitting| (one.id, (one.title.clone(), query::label(state, one)));
            sittings.iter().map(names).collect()
        });
        Ok(attendance)
    }

    /// Every open console waits for this, so what is the same within a group is looked up once.
    fn count(
        &mut self,
        state: &State,
        roster: &RosterIndex,
        piece: &[(CandidateId, u32)],
        sittings: &[Sitting],
        parts: &mut [Vec<Part>],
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
        let mut attempts = Vec::new();
        for &(id, index) in piece {
            let group = &roster.groups[index as usize];
            attempts.clear();
            attempts.extend(
                cursors
                    .iter_mut()
                    .filter_map(|(original, at)| Some((*original, at(id)?.0))),
            );
            let mut district = group[0].site.district;
            for part in &mut parts[index as usize] {
                let (sitting, site) = part.key;
                let mut own = attempts
                    .iter()
                    .filter(|(original, _)| *original == sitting)
                    .map(|(_, one)| *one);
                let begun = own.clone().rfind(|one| one.started.is_some());
                let named = || state.replacement(sitting).and_then(Replacement::candidates);
                let is_meant = !part.is_resit || named().is_some_and(|named| named.contains(&id));
                if is_meant && (!part.is_removed || begun.is_some()) {
                    // Two exams may have them in two districts.
                    if begun.is_some_and(|one| one.handed_in.is_none()) {
                        district = site.district;
                    }
                    let counts = &mut part.hall.counts;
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
    }

    pub(super) fn by_sitting(&self) -> Vec<SittingAttendance> {
        self.by_sitting_of(|_, _, _| true)
    }

    /// The sums by sitting and district over some sites. `is_wanted` gets a site, an original sitting and their counts.
    pub(super) fn by_sitting_of(
        &self,
        is_wanted: impl Fn(Site, SittingId, SittingCounts) -> bool,
    ) -> Vec<SittingAttendance> {
        let mut rows = BTreeMap::new();
        for (&(sitting, site), hall) in &self.halls {
            if is_wanted(site, sitting, hall.counts) {
                let row = rows
                    .entry((sitting, site.district))
                    .or_insert_with(|| SittingAttendance {
                        sitting: sitting.0,
                        title: self.names[&hall.planned].0.clone(),
                        district: site.district.0,
                        counts: SittingCounts::default(),
                    });
                row.counts += hall.counts;
            }
        }
        rows.into_values().collect()
    }

    pub(super) fn at(&self, site: Site, original: SittingId) -> SittingCounts {
        self.halls
            .get(&(original, site))
            .map(|hall| hall.counts)
            .unwrap_or_default()
    }

    pub(super) fn in_district(&self, district: DistrictId) -> CandidateCounts {
        self.districts.get(&district).copied().unwrap_or_default()
    }

    /// Candidates who will soon depend on a site at which no node has joined.
    pub(super) fn without_nodes(&self, site: &SiteStatus, now: Instant) -> Option<Alarm> {
        let is_soon = |sitting: &&SiteSitting| sitting.opens.since_ms(now) < NO_NODE_AHEAD_MS;
        site.coming(now).filter(is_soon).find_map(|sitting| {
            let expected = self.at(site.site, sitting.original).not_begun;
            (site.nodes.is_empty() && expected > 0)
                .then(|| Alarm::new(AlarmKind::NoNode { expected }, site.place_in(sitting)))
        })
    }

    /// Halls that are too quiet. `last_record` gives a node's [`last_record_at`].
    pub(super) fn alarms(
        &self,
        sites: &[SiteStatus],
        last_record: impl Fn(NodeId) -> Option<Instant>,
        now: Instant,
    ) -> Vec<Alarm> {
        let sites: BTreeMap<_, _> = sites.iter().map(|one| (one.site, one)).collect();
        let going_on = self.halls.iter().filter(|(_, hall)| hall.is_going_on);
        let alarms = going_on.filter_map(|((sitting, site), hall)| {
            let site = sites.get(site)?;
            let (kind, since) = hall
                .trouble(site, now)
                .or_else(|| hall.fell_silent(site, &last_record, now))?;
            let place = site
                .place
                .clone()
                .with_sitting(sitting.0, &self.names[&hall.planned].1);
            Some(Alarm::new(kind, place).since(since))
        });
        alarms.collect()
    }
}

/// When a node made its last record, if the centre has all of them. While an earlier record shows that its halls are not quiet, that
/// one's time is given: reading the disk for every node would take too long.
pub(super) fn last_record_at(service: &Service, session: &NodeSession, now: Instant) -> Option<Instant> {
    let checkpoint = session.checkpoint?;
    let known = || {
        service
            .caches
            .last_records
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    };
    let held = known().get(&session.node).copied();
    if let Some((head, at)) = held
        && (head == checkpoint.head || now.since_ms(at) < QUIET_MINUTES * MS_PER_MINUTE)
    {
        return Some(at);
    }
    let frames = service
        .centre
        .frames(checkpoint.log, checkpoint.head.sequence, 0)
        .ok()?;
    let mut last = None;
    frames
        .first()?
        .visit(|_, record| last = last.max(record.map(|record| record.when.at)));
    known().insert(session.node, (checkpoint.head, last?));
    last
}

impl Part {
    fn new(terms: &Terms<'_>, site: Site, is_removed: bool, now: Instant) -> Self {
        let may_sit =
            terms.opens().plus_ms(BEGUN_WITHIN_MS)..terms.ends().plus_ms(terms.planned.duration_ms.into());
        Self {
            key: (terms.original, site),
            is_resit: terms.named.is_some(),
            is_removed,
            hall: Hall {
                planned: terms.planned.id,
                opens: terms.opens(),
                is_going_on: may_sit.contains(&now),
                counts: SittingCounts::default(),
            },
        }
    }
}

/// An alarm's kind, and since when it is so.
type Trouble = (AlarmKind, Option<Instant>);

impl Hall {
    /// The servers are heard, the candidates are not: the hall's power or network is gone.
    fn fell_silent(
        &self,
        site: &SiteStatus,
        last_record: impl Fn(NodeId) -> Option<Instant>,
        now: Instant,
    ) -> Option<Trouble> {
        let (open, nodes) = (self.counts.open, &site.nodes);
        if open < QUIET_SITTING_MIN || nodes.iter().any(|node| node.acknowledged > node.delivered) {
            return None;
        }
        let last = nodes
            .iter()
            .filter_map(|node| last_record(NodeId(node.id)))
            .max()?;
        let quiet_minutes = now.since_ms(last) / MS_PER_MINUTE;
        (quiet_minutes >= QUIET_MINUTES).then_some((AlarmKind::NoAnswers { open, quiet_minutes }, Some(last)))
    }

    /// Nobody has begun, or the site is cut off while somebody should sit there.
    fn trouble(&self, site: &SiteStatus, now: Instant) -> Option<Trouble> {
        let SittingCounts {
            expected,
            open,
            handed_in,
            ..
        } = self.counts;
        let open_minutes = now.since_ms(self.opens) / MS_PER_MINUTE;
        let silent_seconds = site.silent_seconds();
        let last_heard = silent_seconds.map(|seconds| seconds_before(now, seconds));
        Some(match (site.is_heard(), open + handed_in, open) {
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
        })
    }
}
