//! Compares a round and its list with the tests that exist, and works out what is to be done. It changes nothing.
//!
//! Nobody leaves a test that has opened, because behind a cut line they may have begun it. Until then no exam server has
//! its key, so leaving is safe even if that server learns of it late.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::publish::class_marks::roll_order;
use protocol::{
    exam::ExamId,
    ids::{CandidateId, SittingId},
    time::Instant,
};
use state::{
    State, Terms,
    programme_lists::{Group, Member},
    rounds::{Round, TEST_PEOPLE_MAX},
};

use super::{
    Key,
    placement::{self, Placement},
};

/// A test as it should be, and what it lacks for that.
#[derive(Debug, Clone)]
pub(super) struct Wanted {
    /// `None` if it is still to be made.
    pub(super) exam: Option<ExamId>,
    pub(super) group: Group,
    /// For a new test, the number of tests that its group has had before.
    pub(super) earlier: u16,
    pub(super) slot: u8,
    pub(super) opens: Instant,
    pub(super) has_opened: bool,
    /// Everybody who should be in it.
    pub(super) people: Vec<CandidateId>,
    /// Those of `people` who are to be added or corrected.
    pub(super) entering: Vec<CandidateId>,
    pub(super) leaving: Vec<CandidateId>,
    pub(super) is_moved: bool,
    /// Whether it is to be cancelled, because it has nobody.
    pub(super) is_dropped: bool,
}

/// A group, and the slot that it needs if any will not do.
pub(super) type Misfit = (Group, Option<u8>);

#[derive(Debug, Default)]
pub(super) struct Work {
    pub(super) tests: Vec<Wanted>,
    /// The groups that get no test, because no slot is free.
    pub(super) unplaced: Vec<Misfit>,
    /// The groups whose tests keep their old time, because their slot is free on none of the new days.
    pub(super) unmoved: Vec<Misfit>,
    /// Those who have left a test that is not closed. They come back if they turn out to have begun it.
    pub(super) departed: Vec<(SittingId, CandidateId)>,
}

/// Somebody who needs a place in their group's test, and the index of the test that they would leave.
type Arrival = (CandidateId, Option<usize>);

struct Comparison<'a> {
    state: &'a State,
    key: Key,
    round: &'a Round,
    now: Instant,
    /// The terms of the existing tests, which come first in `work.tests`.
    terms: Vec<Terms<'a>>,
    work: Work,
}

impl Wanted {
    pub(super) fn needs_step(&self) -> bool {
        self.is_moved || self.is_dropped || !(self.entering.is_empty() && self.leaving.is_empty())
    }
}

impl Work {
    /// `round` need not be stored. It reads the whole list, so call it on a thread that may block.
    pub(super) fn new(state: &State, key: Key, round: &Round, now: Instant) -> Self {
        let mut own = Comparison {
            state,
            key,
            round,
            now,
            terms: Vec::new(),
            work: Self::default(),
        };
        let homes = own.read_tests();
        let mut arrivals = own.read_list(homes);
        own.fill_tests(&mut arrivals);
        let mut placement = own.move_tests();
        own.add_tests(arrivals, &mut placement);
        for (test, terms) in own.work.tests.iter_mut().zip(&own.terms) {
            test.is_dropped = test.people.is_empty()
                && !terms.is_cancelled()
                && !state.has_anybody_begun(terms.original)
                && state.closing_of(terms.original).is_none();
        }
        own.work
    }
}

impl<'a> Comparison<'a> {
    fn is_closed(&self, index: usize) -> bool {
        self.state.closing_of(self.terms[index].original).is_some()
    }

    fn has_begun(&self, index: usize, id: CandidateId) -> bool {
        self.state.has_begun(self.terms[index].original, id)
    }

    /// Reads the existing tests, and returns the index of each person's test.
    fn read_tests(&mut self) -> BTreeMap<CandidateId, usize> {
        let (state, mut homes, mut returning) = (self.state, BTreeMap::new(), Vec::new());
        for exam in state.tests_of_round(self.key.0, self.key.1) {
            let Some((test, terms)) = state.round_test(exam).zip(state.round_terms(exam)) else {
                continue;
            };
            let (index, has_opened) = (self.terms.len(), state.has_opened(exam, self.now));
            self.terms.push(terms);
            self.work.tests.push(Wanted {
                exam: Some(exam),
                has_opened,
                is_moved: !has_opened && terms.takes_place() && self.round.was_moved_since(test),
                ..wanted(&test.group, test.slot, terms.opens())
            });
            let may_return = !(self.is_closed(index) || terms.is_cancelled());
            for id in state.registered_after(exam, CandidateId(0)) {
                if !state.has_left_test(exam, id) {
                    homes.insert(id, index);
                } else if may_return && self.has_begun(index, id) {
                    returning.push((id, index));
                } else if may_return {
                    self.work.departed.push((terms.original, id));
                }
            }
        }
        for (id, index) in returning {
            let other = homes.get(&id).copied();
            if other.is_none_or(|other| !self.has_begun(other, id)) {
                if let Some(other) = other.filter(|other| !self.is_closed(*other)) {
                    self.work.tests[other].leaving.push(id);
                }
                self.work.tests[index].entering.push(id);
                homes.insert(id, index);
            }
        }
        homes
    }

    /// Decides who stays in their test, and returns those who need another by their groups. Somebody who changes group
    /// stays until [`Self::enter`] has found them a place.
    fn read_list(&mut self, mut homes: BTreeMap<CandidateId, usize>) -> BTreeMap<&'a Group, Vec<Arrival>> {
        let mut arrivals = BTreeMap::<_, Vec<_>>::new();
        for (id, member) in self.state.members_from(self.key.0, CandidateId(0)) {
            let is_wanted =
                !(member.is_removed || self.round.is_cancelled) && self.round.is_for(id, &member.group);
            let Some(index) = homes.remove(&id) else {
                if is_wanted {
                    arrivals.entry(&member.group).or_default().push((id, None));
                }
                continue;
            };
            let is_outdated = is_wanted && self.is_outdated(index, id, member);
            let test = &mut self.work.tests[index];
            if !(is_wanted || test.has_opened) {
                test.leaving.push(id);
                continue;
            }
            test.people.push(id);
            test.entering.extend(is_outdated.then_some(id));
            if !test.has_opened && test.group != member.group {
                arrivals.entry(&member.group).or_default().push((id, Some(index)));
            }
        }
        arrivals
    }

    /// Whether the list has another name or extra time for somebody who may still begin their test.
    fn is_outdated(&self, index: usize, id: CandidateId, member: &Member) -> bool {
        let terms = &self.terms[index];
        let row = terms.exam.and_then(|exam| self.state.registered(exam, id));
        let extra = member.extra_time.permille(terms.planned.duration_ms);
        row.map(|row| &row.registration).is_some_and(|held| {
            (&held.name, &held.roll, held.extra_permille) != (&member.name, &member.row.id, extra)
        }) && self.is_open(index)
            && !self.has_begun(index, id)
    }

    fn is_open(&self, index: usize) -> bool {
        let terms = &self.terms[index];
        terms.takes_place() && self.now < terms.closes() && !self.is_closed(index)
    }

    fn enter(&mut self, index: usize, (id, from): Arrival) {
        if let Some(old) = from.map(|from| &mut self.work.tests[from]) {
            old.people.retain(|other| *other != id);
            old.entering.retain(|other| *other != id);
            old.leaving.push(id);
        }
        let test = &mut self.work.tests[index];
        test.people.push(id);
        test.entering.push(id);
    }

    /// Puts arrivals into their groups' existing tests, and drops those whose group's test is over. The rest need new tests.
    fn fill_tests(&mut self, arrivals: &mut BTreeMap<&Group, Vec<Arrival>>) {
        let (mut open, mut over) = (BTreeSet::new(), BTreeSet::new());
        for index in 0..self.terms.len() {
            let test = &self.work.tests[index];
            let Some((&group, _)) = arrivals.get_key_value(&test.group) else {
                continue;
            };
            if !self.is_open(index) {
                // An unsupervised test closes once all its people have handed in, which may be days before its round ends.
                let has_time = self.round.is_unsupervised
                    && self.is_closed(index)
                    && placement::is_in_time(self.round, test.opens, self.now);
                over.extend((!test.people.is_empty() && !has_time).then_some(group));
                continue;
            }
            open.insert(group);
            let is_in_time = placement::is_in_time(self.round, test.opens, self.now);
            let (own, room) = (
                arrivals.entry(group).or_default(),
                TEST_PEOPLE_MAX.saturating_sub(test.people.len()),
            );
            // Nobody gives up a test that is still to come for one that would cut their time short.
            own.retain(|(_, from)| is_in_time || from.is_none());
            for arrival in own.drain(..room.min(own.len())) {
                self.enter(index, arrival);
            }
        }
        arrivals.retain(|group, own| !own.is_empty() && (open.contains(group) || !over.contains(group)));
    }

    /// Gives the tests of a moved round their new times, in their old order. Returns all slots that are then taken.
    fn move_tests(&mut self) -> Placement<'a> {
        let (state, programme, mut placement) = (
            self.state,
            self.key.0,
            Placement::new(self.round, self.state.zone(), self.now),
        );
        let mut moved = BTreeMap::<_, Vec<&mut Wanted>>::new();
        for (test, terms) in self.work.tests.iter_mut().zip(&self.terms) {
            let stays = |id: &CandidateId| {
                state
                    .member(programme, *id)
                    .is_some_and(|one| one.group == test.group)
            };
            test.is_moved &= !test.people.is_empty();
            if test.is_moved {
                let order = (test.opens, test.slot, test.group.clone());
                moved.entry(order).or_default().push(test);
            } else if !terms.is_cancelled() && (test.has_opened || test.people.iter().any(stays)) {
                placement.occupy(&test.group, test.slot, test.opens);
            }
        }
        for ((_, slot, group), parts) in moved {
            let found = placement.place(&group, Some(slot));
            for test in parts {
                (test.is_moved, test.opens) = found.map_or((false, test.opens), |(_, opens)| (true, opens));
            }
            self.work
                .unmoved
                .extend(found.is_none().then_some((group, Some(slot))));
        }
        placement
    }

    /// Adds tests for the remaining arrivals. Batches that name their slot choose first.
    fn add_tests(&mut self, arrivals: BTreeMap<&Group, Vec<Arrival>>, placement: &mut Placement<'_>) {
        let mut held = BTreeMap::<Group, (u16, Option<(u8, Instant)>)>::new();
        for (index, test) in self.work.tests.iter().enumerate() {
            let (count, time) = held.entry(test.group.clone()).or_default();
            (*count, *time) = (
                *count + 1,
                time.or(self.is_open(index).then_some((test.slot, test.opens))),
            );
        }
        let each = arrivals
            .into_iter()
            .map(|(group, own)| (placement::named_slot(self.round, &group.batch), group, own));
        let mut all: Vec<_> = each.collect();
        all.sort_by_cached_key(|(slot, group, _)| (slot.is_none(), roll_order(&group.batch)));
        for (only, group, own) in all {
            let (count, time) = held.get(group).copied().unwrap_or_default();
            let Some((slot, opens)) = time.or_else(|| placement.place(group, only)) else {
                self.work.unplaced.push((group.clone(), only));
                continue;
            };
            let size = own.len().div_ceil(own.len().div_ceil(TEST_PEOPLE_MAX));
            for (earlier, part) in (count..).zip(own.chunks(size)) {
                self.work.tests.push(Wanted {
                    earlier,
                    ..wanted(group, slot, opens)
                });
                for arrival in part {
                    self.enter(self.work.tests.len() - 1, *arrival);
                }
            }
        }
    }
}

fn wanted(group: &Group, slot: u8, opens: Instant) -> Wanted {
    Wanted {
        exam: None,
        group: group.clone(),
        earlier: 0,
        slot,
        opens,
        has_opened: false,
        people: Vec::new(),
        entering: Vec::new(),
        leaving: Vec::new(),
        is_moved: false,
        is_dropped: false,
    }
}
