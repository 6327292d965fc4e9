//! Counts who is sitting, by site and sitting, from the records that the centre has merged. It also raises alarms for
//! halls that are silent although somebody should be sitting there. A lost connection during an exam is harmless and a
//! server that is off is not, but the two look the same from here, so somebody must telephone the hall.

#[cfg(test)]
mod tests;

use std::{collections::BTreeMap, sync::PoisonError};

use cluster::sessions::NodeSession;
use ops_api::{Alarm, AlarmKind, CandidateCounts, SittingAttendance, SittingCounts};
use protocol::{
    ids::{DistrictId, NodeId, SittingId},
    site::Site,
    sitting::Sitting,
    time::Instant,
};
use state::{RoaringBitmap, State, Terms};

use super::sites::{SiteSitting, SiteStatus, seconds_before};
use crate::{
    Service, ServiceError,
    attempt_counts::Census,
    query::{self, is_counted, shortfalls},
};

/// The grace period after a sitting opens. A site at which nobody has begun by then raises an alarm.
const BEGUN_WITHIN_MS: i64 = 10 * 60_000;

/// The minimum number of open attempts for which `QUIET_MINUTES` without any record raise an alarm. That many
/// candidates never all pause for that long.
const QUIET_SITTING_MIN: u64 = 5;
const QUIET_MINUTES: i64 = 10;

/// How long before a sitting a site without nodes raises an alarm. Other problems are reported half an hour ahead, but
/// installing nodes takes longer.
const NO_NODE_AHEAD_MS: i64 = 24 * 3_600_000;

const MS_PER_MINUTE: i64 = 60_000;

#[derive(Debug, Default)]
pub(super) struct Attendance {
    districts: BTreeMap<DistrictId, CandidateCounts>,
    /// The counts by original sitting and site. Only sites with candidates have an entry.
    halls: BTreeMap<(SittingId, Site), Hall>,
    /// The title and the label of each original or reserve sitting that is sat.
    names: BTreeMap<SittingId, (String, String)>,
}

/// The counts of one site's candidates in one sitting.
#[derive(Debug, Clone, Copy, Default)]
struct Hall {
    /// The original or reserve sitting that the site's candidates sit.
    planned: SittingId,
    opens: Instant,
    /// Whether the sitting has been open for `BEGUN_WITHIN_MS`, and the last candidate to begin may still be answering.
    is_going_on: bool,
    counts: SittingCounts,
}

/// The sets of one district's candidates by progress, over all sittings that are counted.
#[derive(Default)]
struct People {
    signed_in: RoaringBitmap,
    open: RoaringBitmap,
    handed_in: RoaringBitmap,
}

impl Attendance {
    /// Computes the attendance. It reads only sets of candidate numbers from the state, and counts them outside its
    /// lock.
    pub(super) async fn of(service: &Service) -> Result<Self, ServiceError> {
        let now = service.now();
        let originals: Vec<Sitting> = service.centre.read(|state| {
            let is_awaited = |one| {
                shortfalls::ended(state, one, now)
                    .iter()
                    .any(|site| site.write_off.is_none())
            };
            let all = state.board_originals();
            all.filter(|one| is_counted(state, one, now) || is_awaited(one))
                .cloned()
                .collect()
        });
        let (mut attendance, mut people) = (Self::default(), BTreeMap::<_, People>::new());
        for original in &originals {
            let census = Census::of(service, original).await?;
            let rolls = service
                .centre
                .read(|state| state.venue_rolls(original, &census.stages.begun));
            let halls: Vec<_> = service.centre.read(|state| {
                let hall = |venue: &Site| {
                    attendance.hall(state, &state.selected(original, state.serving(*venue)), now)
                };
                rolls.keys().map(hall).collect()
            });
            for ((venue, roll), hall) in rolls.iter().zip(halls) {
                if let Some(hall) = hall.and_then(|key| attendance.halls.get_mut(&key)) {
                    hall.counts += census.count(roll);
                }
                let (of_district, stages) = (people.entry(venue.district).or_default(), &census.stages);
                let (begun, handed_in) = (roll & &stages.begun, roll & &stages.handed_in);
                of_district.signed_in |= (roll & &stages.signed_in) | &begun;
                of_district.open |= begun - &handed_in;
                of_district.handed_in |= handed_in;
            }
        }
        attendance.districts = service.centre.read(|state| by_district(state, people));
        Ok(attendance)
    }

    /// Creates the entry for a site and sitting if it is missing, and returns its key. Returns `None` if the sitting
    /// does not take place there.
    fn hall(&mut self, state: &State, terms: &Terms<'_>, now: Instant) -> Option<(SittingId, Site)> {
        let (key, planned) = ((terms.original, terms.site), terms.planned);
        if !terms.takes_place() {
            return None;
        }
        let may_sit =
            terms.opens().plus_ms(BEGUN_WITHIN_MS)..terms.ends().plus_ms(planned.duration_ms.into());
        self.halls.entry(key).or_insert(Hall {
            planned: planned.id,
            opens: terms.opens(),
            is_going_on: may_sit.contains(&now) && !state.is_closed(planned.id),
            counts: SittingCounts::default(),
        });
        let names = self.names.entry(planned.id);
        names.or_insert_with(|| (planned.title.clone(), query::label(state, planned)));
        Some(key)
    }

    pub(super) fn by_sitting(&self) -> Vec<SittingAttendance> {
        self.by_sitting_of(|_, _, _| true)
    }

    /// Sums the counts by sitting and district, over the sites for which `is_wanted` returns true. It is passed a site,
    /// an original sitting and their counts.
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
            .map_or_default(|hall| hall.counts)
    }

    pub(super) fn in_district(&self, district: DistrictId) -> CandidateCounts {
        self.districts.get(&district).copied().unwrap_or_default()
    }

    /// Returns the site's open or imminent sittings that somebody there has not handed in.
    pub(super) fn unfinished<'a>(
        &self,
        site: &'a SiteStatus,
        now: Instant,
    ) -> impl Iterator<Item = &'a SiteSitting> {
        site.due(now).filter(|sitting| {
            let counts = self.at(site.site, sitting.original);
            counts.handed_in < counts.expected
        })
    }

    /// Returns whether candidates are about to sit at the site, or are sitting there, even in their extra time.
    pub(super) fn needs(&self, site: &SiteStatus, now: Instant) -> bool {
        let is_sat = |sitting: &SiteSitting| {
            let hall = self.halls.get(&(sitting.original, site.site));
            hall.is_some_and(|hall| hall.is_going_on && hall.counts.open > 0)
        };
        self.unfinished(site, now).next().is_some() || site.sittings.iter().any(is_sat)
    }

    /// Returns an alarm if candidates will soon sit at a site where no node has joined.
    pub(super) fn without_nodes(&self, site: &SiteStatus, now: Instant) -> Option<Alarm> {
        let is_soon = |sitting: &&SiteSitting| sitting.opens.since_ms(now) < NO_NODE_AHEAD_MS;
        site.coming(now).filter(is_soon).find_map(|sitting| {
            let expected = self.at(site.site, sitting.original).not_begun;
            (site.nodes.is_empty() && expected > 0)
                .then(|| Alarm::new(AlarmKind::NoNode { expected }, site.place_in(sitting)))
        })
    }

    /// Returns alarms for halls that are too quiet. `last_record` returns a node's [`last_record_at`].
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

/// Counts the candidates by district, each person once. Somebody whom two exams register in different districts counts
/// where they are sitting now.
fn by_district(
    state: &State,
    mut people: BTreeMap<DistrictId, People>,
) -> BTreeMap<DistrictId, CandidateCounts> {
    let mut districts = BTreeMap::<_, CandidateCounts>::new();
    for (district, registered) in state.people_by_district() {
        districts.entry(district).or_default().registered = registered;
    }
    let mut seen = RoaringBitmap::new();
    for one in people.values_mut() {
        one.open -= &seen;
        seen |= &one.open;
    }
    let listed = state.listed_people();
    for (district, one) in people {
        let (others, counts) = (one.signed_in - &seen, districts.entry(district).or_default());
        let handed_in = one.handed_in & &others;
        // A removed candidate counts as registered only if they had begun an exam.
        counts.registered += one.open.difference_len(&listed) + handed_in.difference_len(&listed);
        (counts.open, counts.submitted) = (one.open.len(), handed_in.len());
        counts.signed_in = one.open.len() + others.len();
        seen |= others;
    }
    districts
}

/// Returns the time of a node's last record, or `None` if the centre lacks that record. It may return a cached earlier
/// time, if that is within `QUIET_MINUTES` and so cannot raise an alarm. Reading the disk for every node would take too
/// long.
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

/// An alarm's kind, and the time at which its cause began.
type Trouble = (AlarmKind, Option<Instant>);

impl Hall {
    /// Detects that the nodes report but no answers arrive, which suggests that the hall's power or local network has
    /// failed.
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

    /// Detects that nobody has begun, or that the site is cut off while somebody should be sitting there.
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
