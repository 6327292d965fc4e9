//! Whose a test's people are. A candidate number has one owner, because its access code opens all its tests.
//!
//! A number can still be in another owner's test: version 0.8.0 copied numbers, and a closed test stays behind when
//! officers give its class away. Such a test can be held and marked, but gives no power over the number's code.

use std::collections::BTreeSet;

use protocol::{exam::ExamId, ids::CandidateId, time::Instant};

use super::{ExaminerId, Side, Test};
use crate::{
    model::{
        act::{AccessChange, Act},
        effects::Changes,
    },
    state::State,
};

/// The cluster's feature level from which only a number's owner enrols it or replaces its code.
pub(super) const OWNED_NUMBERS_LEVEL: u16 = 13;

impl State {
    fn owner_of_number(&self, id: CandidateId) -> Option<ExaminerId> {
        match self.side_of_number(id) {
            Side::Examiner(owner) => Some(owner),
            Side::Board | Side::Shared => None,
        }
    }

    /// Whether a candidate number belongs to the tests of another owner than `owner`.
    pub fn is_foreign_number(&self, owner: ExaminerId, id: CandidateId) -> bool {
        self.owner_of_number(id).is_some_and(|other| other != owner)
    }

    /// Like [`Self::is_foreign_number`], but always false below the level at which numbers have an owner.
    pub(crate) fn bars_number(&self, owner: ExaminerId, id: CandidateId) -> bool {
        self.level() >= OWNED_NUMBERS_LEVEL && self.is_foreign_number(owner, id)
    }

    /// Whether an examiner may read and replace a person's access code. A colleague may not, because the code also opens
    /// the owner's tests that she does not run, now or later.
    pub fn issues_slip(&self, examiner: ExaminerId, id: CandidateId) -> bool {
        self.owner_of_number(id) == Some(examiner) && self.may_enrol(examiner, id)
    }

    /// Whether an examiner runs one of a person's tests that belongs to the owner of their number.
    pub fn may_enrol(&self, examiner: ExaminerId, id: CandidateId) -> bool {
        self.programme_of_number(id) == Some(examiner)
            || self.test_of_number(id).is_some_and(|home| {
                let side = self.side_of_exam(home);
                let mut all = std::iter::once(&home).chain(self.exams_of(id));
                all.any(|exam| self.side_of_exam(*exam) == side && self.runs_test(examiner, *exam))
            })
    }

    /// Returns the people of a test who have a slip, without those whose numbers are another owner's.
    pub fn own_slips(&self, exam: ExamId) -> impl Iterator<Item = CandidateId> {
        let owner = self.test(exam).map(|test| test.owner);
        self.registered_after(exam, CandidateId(0)).filter(move |id| {
            owner.is_some_and(|owner| !self.is_foreign_number(owner, *id)) && self.first_slip(*id).is_some()
        })
    }

    /// Whether somebody who does not run a test could have printed a slip of it that still works. While the test is open,
    /// its invigilators' code counts too, which renewing single slips does not replace.
    pub fn has_exposed_slips(&self, exam: ExamId) -> bool {
        self.subjects.examiners.exposed.get(&exam).is_some_and(|since| {
            let is_open = self.unclosed_sittings(exam).next().is_some();
            self.own_slips(exam)
                .any(|id| is_open || self.slip_renewed(id).is_none_or(|renewed| renewed < *since))
        })
    }

    /// Returns the tests that new codes for the people of `exam` secure: itself, and its owner's exposed tests that have
    /// no other people.
    pub fn tests_renewed_with(&self, exam: ExamId) -> BTreeSet<ExamId> {
        let people: BTreeSet<_> = self.own_slips(exam).collect();
        let mut all: BTreeSet<_> = people.iter().flat_map(|id| self.exams_of(*id)).copied().collect();
        all.retain(|other| {
            self.subjects.examiners.exposed.contains(other)
                && self.side_of_exam(*other) == self.side_of_exam(exam)
                && self.own_slips(*other).all(|id| people.contains(&id))
        });
        all.insert(exam);
        all
    }

    pub(crate) fn expose_slips(&mut self, exam: ExamId, at: Instant, changes: &mut Changes) {
        if self.level() >= OWNED_NUMBERS_LEVEL {
            self.subjects.examiners.exposed.put(changes, exam, at);
        }
    }

    /// Returns the tests that lose a colleague if `act` is carried out, because it removes her account.
    pub(crate) fn tests_left_by(&self, act: &Act) -> Vec<ExamId> {
        let Act::Access(AccessChange::RemoveAccount(name)) = act else {
            return Vec::new();
        };
        let leaving = self.account(name).ok().map(|account| ExaminerId(account.number));
        let is_left = |test: &Test| leaving.is_some_and(|id| test.colleagues.contains(&id));
        let left = self.tests().filter(|(_, test)| is_left(test));
        left.map(|(exam, _)| exam).collect()
    }

    /// Returns the other tests that go to the owner `to` with `exam`: the open ones of its owner that share a person with
    /// it, or with each other. One code opens them all, so two owners could each sign in to the other's.
    pub(super) fn tests_given_with(&self, exam: ExamId, to: ExaminerId) -> Vec<ExamId> {
        let owner_of = |exam| self.test(exam).map(|test| test.owner);
        if self.level() < OWNED_NUMBERS_LEVEL || owner_of(exam) == Some(to) {
            return Vec::new();
        }
        let is_open =
            |exam| self.editions(exam).next().is_none() || self.unclosed_sittings(exam).next().is_some();
        let (mut found, mut unread) = (BTreeSet::from([exam]), vec![exam]);
        while let Some(next) = unread.pop() {
            let people = self.own_people(next).into_iter();
            let others: BTreeSet<_> = people.flat_map(|id| self.exams_of(id)).copied().collect();
            for other in others {
                if owner_of(other) == owner_of(exam) && is_open(other) && found.insert(other) {
                    unread.push(other);
                }
            }
        }
        found.into_iter().filter(|one| *one != exam).collect()
    }

    /// Makes the numbers of a test's people belong to that test, so that they go with it to the owner `to`.
    pub(super) fn hand_over_people(&mut self, exam: ExamId, to: ExaminerId, changes: &mut Changes) {
        if self.level() >= OWNED_NUMBERS_LEVEL && self.test(exam).is_some_and(|test| test.owner != to) {
            for id in self.own_people(exam) {
                self.move_number(id, exam, changes);
            }
        }
    }

    /// Returns the people of a test whose numbers are its owner's.
    fn own_people(&self, exam: ExamId) -> Vec<CandidateId> {
        let owner = self.test(exam).map(|test| test.owner);
        let people = self.registered_after(exam, CandidateId(0));
        people.filter(|id| self.owner_of_number(*id) == owner).collect()
    }

    /// Makes a reserved number belong to `exam`, by splitting its range.
    fn move_number(&mut self, id: CandidateId, exam: ExamId, changes: &mut Changes) {
        let numbers = &mut self.subjects.examiners.numbers;
        let range = numbers
            .range(..=id)
            .next_back()
            .map(|(first, row)| (*first, *row));
        let Some((first, (count, home))) = range.filter(|(_, (_, home))| *home != exam) else {
            return;
        };
        let before = id.0 - first.0;
        if before > 0 {
            numbers.put(changes, first, (before, home));
        }
        numbers.put(changes, id, (1, exam));
        if before + 1 < count {
            numbers.put(changes, CandidateId(id.0 + 1), (count - before - 1, home));
        }
    }
}
