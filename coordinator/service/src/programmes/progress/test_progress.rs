//! Counts the people of one test of a round from its tally, and finds what it needs. Silence never counts as absence.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::programmes::progress::{GroupRow, NeedKind, RoundCounts, RoundStage};
use protocol::{
    exam::ExamId,
    ids::{DistrictId, NodeId},
    sitting::Sitting,
    time::Instant,
};
use state::{RoaringBitmap, State, Terms};

use crate::{
    close::endings::{self, patience::TestSettings},
    exam_day::deliveries::Sessions,
    prepare::class_tests::attendance::{is_current, known_until},
    query::{district_name, shortfalls},
};

/// How long before a test opens its district's exam servers must be connected, so that they have the test.
const CONNECTED_AHEAD_MS: i64 = 24 * 3_600_000;

/// How long delivering, closing or showing the marks may take before somebody is asked to look.
pub(super) const OVERDUE_AFTER_MS: i64 = 15 * 60_000;

/// What all tests of a round are judged by.
pub(super) struct Survey {
    pub(super) now: Instant,
    pub(super) settings: TestSettings,
    pub(super) sessions: Sessions,
    /// The tests whose marks the portals show.
    pub(super) shown: BTreeSet<ExamId>,
    /// Whether the board has a day of this time in this district. Many tests share the answer, which takes a search.
    pub(super) board_days: BTreeMap<(DistrictId, Instant, Instant), bool>,
}

#[derive(Default)]
pub(super) struct TestProgress {
    pub(super) row: GroupRow,
    pub(super) slot: u8,
    pub(super) is_shown: bool,
    /// Whether it is too late to move it with its round. That begins with its paper's release, before its start.
    pub(super) has_opened: bool,
    pub(super) closed_at: Option<Instant>,
    /// The number of people whose marks are held back.
    pub(super) held: u64,
    /// The exam servers that have not delivered it in time.
    pub(super) awaited: Vec<NodeId>,
    /// Up to when its counts are right, if its line is cut and that is known.
    pub(super) known_until: Option<Instant>,
}

/// The people of a test's sittings. Somebody with a make-up is in two sittings, and counts once.
#[derive(Default)]
struct People {
    expected: RoaringBitmap,
    done: RoaringBitmap,
    not_known: RoaringBitmap,
    sitting: RoaringBitmap,
    may_begin: RoaringBitmap,
}

impl Survey {
    /// Returns `None` for a test that is cancelled or has nobody.
    pub(super) fn test(&mut self, state: &State, exam: ExamId) -> Option<TestProgress> {
        let (test, place) = (state.test(exam)?, state.round_test(exam)?);
        let all = state
            .originals_in(exam)
            .map(|one| (one, state.selected(one, test.district)));
        let held: Vec<_> = all.filter(|(_, terms)| !terms.is_cancelled()).collect();
        let (first, terms) = held.first()?;
        let slots = &state.round(test.owner, place.round)?.slots;
        let slot = slots.get(usize::from(place.slot)).map(|slot| &slot.name);
        let batch = Some(&place.group.batch).filter(|name| !name.is_empty()).or(slot);
        let mut found = TestProgress {
            row: GroupRow {
                test: state.exam(exam)?.name.clone(),
                sitting: first.id,
                district: district_name(state, test.district),
                trainer: place
                    .group
                    .trainer
                    .map_or_default(|id| state.examiner_name(id).to_owned()),
                batch: batch.cloned().unwrap_or_default(),
                opens: terms.opens().0,
                ends: terms.ends().0,
                stage: RoundStage::Done,
                ..GroupRow::default()
            },
            slot: place.slot,
            is_shown: self.shown.contains(&exam),
            has_opened: state.has_opened(exam, self.now),
            closed_at: state.editions(exam).next_back().map(|row| row.edition.at),
            held: state.held_marks(exam).map_or(0, |held| held.all().len() as u64),
            ..TestProgress::default()
        };
        if found.closed_at.is_some() && !found.is_shown {
            found.row.stage = RoundStage::Closed;
        }
        let mut people = People::default();
        for (original, terms) in &held {
            self.add_sitting(state, (original, terms), &mut people, &mut found);
        }
        found.row.counts = people.counts();
        if found.row.stage == RoundStage::Closed && found.row.counts.done == 0 {
            found.row.stage = RoundStage::Done;
        }
        let is_activated = |id| {
            state
                .examiner(id)
                .is_some_and(|account| account.credentials.is_some())
        };
        let needs = &mut found.row.needs;
        needs.extend((found.held > 0).then_some(NeedKind::HeldMarks));
        let needs_trainer = found.row.stage != RoundStage::Done && !state.is_unsupervised(exam);
        if needs_trainer && !place.group.trainer.is_none_or(is_activated) {
            needs.push(NeedKind::NotActivated);
        }
        needs.sort_unstable();
        needs.dedup();
        (found.row.counts.expected > 0).then_some(found)
    }

    fn add_sitting(
        &mut self,
        state: &State,
        (original, terms): (&Sitting, &Terms<'_>),
        people: &mut People,
        found: &mut TestProgress,
    ) {
        let (now, stages) = (self.now, state.stages(original.id));
        let roll = state
            .members(terms)
            .into_iter()
            .map(|id| id.0)
            .collect::<RoaringBitmap>()
            | &stages.begun;
        let is_closed = state.closing_of(original.id).is_some();
        let may_begin = !is_closed && !terms.is_withdrawn && now < terms.closes();
        people.expected |= &roll;
        people.done |= &stages.handed_in;
        if may_begin {
            people.may_begin |= &roll;
            if self.has_boards_day(state, terms) && !roll.is_subset(&stages.begun) {
                found.row.needs.push(NeedKind::BoardsDay);
            }
        }
        if may_begin && now < terms.opens() {
            found.row.stage = RoundStage::Planned;
            if terms.opens().since_ms(now) < CONNECTED_AHEAD_MS && !self.is_connected(state, terms) {
                found.row.needs.push(NeedKind::NotConnected);
            }
            return;
        }
        let last_answer = terms.ends().max(state.busy_until(original.id, terms.site));
        let unknown = self.unknown(state, (original, terms), last_answer, found) & &roll;
        let open = &stages.begun - &stages.handed_in;
        people.not_known |= &unknown;
        if is_closed {
            // The closing has ended these attempts, and their answers count.
            people.done |= open - unknown;
            return;
        }
        people.sitting |= &open;
        let is_awaited = (may_begin && !roll.is_subset(&stages.begun)) || !open.is_empty();
        if is_awaited && now < last_answer {
            found.row.stage = RoundStage::UnderWay;
            if unknown.is_empty() && !self.is_connected(state, terms) {
                found.row.needs.push(NeedKind::NotConnected);
            }
        } else if !stages.begun.is_empty() || !unknown.is_empty() {
            found.row.stage = RoundStage::Over;
            if found.row.needs.is_empty() && self.waits_for_manager(state, terms, last_answer) {
                found.row.needs.push(NeedKind::Waiting);
            }
        }
    }

    /// Returns the people about whom an opened sitting's tally may be out of date, and notes why.
    fn unknown(
        &self,
        state: &State,
        (original, terms): (&Sitting, &Terms<'_>),
        last_answer: Instant,
        found: &mut TestProgress,
    ) -> RoaringBitmap {
        let Some(site) = state.shortfalls(original, |one| one.site == terms.site).pop() else {
            return RoaringBitmap::new();
        };
        if site.write_off.is_some() {
            return site.candidates;
        }
        let is_over = last_answer <= self.now || state.closing_of(original.id).is_some();
        let is_cut = |node: &NodeId| {
            !self
                .sessions
                .get(node)
                .is_some_and(|one| is_current(one, self.now))
        };
        if !self.is_connected(state, terms) {
            found.row.needs.push(NeedKind::CutLine);
            found.known_until = known_until(&site.nodes, &self.sessions).map(Instant);
            return site.candidates;
        }
        if is_over && (site.nodes.iter().any(is_cut) || self.now.since_ms(last_answer) > OVERDUE_AFTER_MS) {
            found.row.needs.push(NeedKind::Undelivered);
            found.awaited.extend(&site.nodes);
        }
        if terms.ends() <= self.now || is_over {
            return shortfalls::undelivered_candidates(state, original, self.now);
        }
        RoaringBitmap::new()
    }

    /// One current node is enough, because it delivers the other nodes' logs too.
    fn is_connected(&self, state: &State, terms: &Terms<'_>) -> bool {
        let mut sessions = state
            .nodes_at(terms.site)
            .filter_map(|(id, _)| self.sessions.get(&id));
        sessions.any(|one| is_current(one, self.now))
    }

    fn has_boards_day(&mut self, state: &State, terms: &Terms<'_>) -> bool {
        let key @ (district, from, until) = (terms.district, terms.opens().max(self.now), terms.ends());
        let entry = self.board_days.entry(key);
        !state.is_unsupervised_sitting(terms.original)
            && *entry.or_insert_with(|| !state.board_days(district, from, until).is_empty())
    }

    /// Whether a test that everybody has finished will not close by itself, or should have long ago.
    fn waits_for_manager(&self, state: &State, terms: &Terms<'_>, last_answer: Instant) -> bool {
        let patience_ms = i64::from(self.settings.late_wait_seconds) * 1000
            + i64::from(terms.planned.duration_ms)
            + OVERDUE_AFTER_MS;
        terms.exam.is_some_and(|exam| {
            self.now.since_ms(last_answer) > patience_ms
                || state.test(exam).is_some_and(|test| !test.options.closes_itself)
                || endings::waits_for_examiner(state, exam, self.now)
        })
    }
}

impl People {
    /// Counts each person under the first state that fits.
    fn counts(&self) -> RoundCounts {
        let mut rest = self.expected.clone();
        let [done, not_known, sitting, not_begun] =
            [&self.done, &self.not_known, &self.sitting, &self.may_begin].map(|some| {
                let count = rest.intersection_len(some);
                rest -= some;
                count
            });
        RoundCounts {
            expected: self.expected.len(),
            not_begun,
            sitting,
            done,
            absent: rest.len(),
            not_known,
        }
    }
}
