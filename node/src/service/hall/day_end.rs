//! Decides whether the nodes may be switched off at the end of the day. It considers every hall of the site, and what
//! each node has delivered.

use std::{collections::BTreeMap, sync::PoisonError};

use protocol::{
    exam::ExamId,
    hall::{Day, HallId},
};
use serde::Serialize;

use super::{
    days::{MARGIN_MS, days_of, may_be_on, originals},
    seat::{Exam, SeatState, SeatView},
};
use crate::{
    attempts::wall,
    feed::Catalogue,
    service::{Invigilator, Service},
};

/// How long the list of the site's unfinished halls is cached. All halls poll at the same time, so they share one
/// computation.
const CACHED_MS: u64 = 1_000;

/// A hall of the board, or an examiner's test with the default hall.
type Room = (Option<ExamId>, HallId);

#[derive(Debug, Serialize)]
pub struct DayEnd {
    state: Verdict,
    /// What remains to be done in the caller's own hall.
    #[serde(flatten)]
    own: Remaining,
    /// The names of the other halls that have not finished.
    halls: Vec<String>,
    /// The number of records, from any node, that the centre is not known to have.
    undelivered: u64,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
enum Verdict {
    NotYet,
    /// The exams are over, and the centre is not known to have everything.
    SafeHere,
    Done,
}

#[derive(Debug, Clone, Default, Serialize)]
struct Remaining {
    sitting: usize,
    /// The number of candidates who may still begin an exam today and are not marked absent.
    expected: usize,
    unreceived: Vec<SeatView>,
}

/// The cached list of halls that have not finished. `of` is the day and the cache period for which it was computed.
#[derive(Debug, Default)]
pub(in crate::service) struct Unfinished {
    of: Option<(Day, u64)>,
    halls: BTreeMap<Room, Remaining>,
}

impl Service {
    /// Reports whether the day is done. It is not done while any node is unreachable, because that node may have
    /// records that no other has.
    pub fn day_end(&self, who: &Invigilator) -> DayEnd {
        let (catalogue, presence) = (self.deps.feed.catalogue(), &self.deps.presence);
        let mut unfinished = self
            .shared
            .unfinished
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        let of = Some((who.session.day, self.deps.time.monotonic_ms() / CACHED_MS));
        if unfinished.of != of {
            *unfinished = Unfinished {
                of,
                halls: self.remaining(&catalogue, who),
            };
        }
        let undelivered = presence.undelivered();
        let own = (who.session.test, who.session.hall);
        // A test and the board's halls do not learn each other's names, only that the site is still in use.
        let name = |(test, hall): &Room| match test.or(own.0) {
            Some(_) => catalogue.site_name(),
            None => Some(catalogue.halls().get(hall)?.0.to_string()),
        };
        let others = unfinished.halls.keys().filter(|room| **room != own);
        let mut halls: Vec<_> = others.filter_map(name).collect();
        halls.dedup();
        DayEnd {
            state: if !unfinished.halls.is_empty() {
                Verdict::NotYet
            } else if undelivered == 0 && self.servers(&catalogue).iter().all(|server| server.answers) {
                Verdict::Done
            } else {
                Verdict::SafeHere
            },
            own: unfinished.halls.get(&own).cloned().unwrap_or_default(),
            halls,
            undelivered,
        }
    }

    fn remaining(&self, catalogue: &Catalogue, who: &Invigilator) -> BTreeMap<Room, Remaining> {
        let mut halls = BTreeMap::<Room, Remaining>::new();
        let now = self.deps.time.now();
        let is_of_day = |sitting| days_of(catalogue, sitting).contains(&who.session.day);
        for sitting in originals(catalogue).filter(|one| is_of_day(*one) || may_be_on(one, now)) {
            let (exam, test) = (
                Exam::new(self, catalogue, sitting),
                wall::test_of(catalogue, sitting),
            );
            let counts = |seat: &SeatView| is_of_day(sitting) || now.since_ms(exam.end_of(seat)) < MARGIN_MS;
            for seat in exam.all_seats().filter(counts) {
                let hall = (test, seat.hall.id());
                match seat.state {
                    // Ignore a candidate who was removed from the list, because there may be no hall left that can
                    // check their computer.
                    SeatState::Unreceived if catalogue.listed(sitting, seat.candidate).is_some() => {
                        halls.entry(hall).or_default().unreceived.push(seat);
                    }
                    _ if !exam.is_unfinished(&seat) => {}
                    _ if seat.deadline.is_some() => halls.entry(hall).or_default().sitting += 1,
                    _ => halls.entry(hall).or_default().expected += 1,
                }
            }
        }
        halls
    }
}
