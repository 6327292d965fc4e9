//! Puts people of the list into a round's tests, and takes them out.

use exams::Patch;
use protocol::{exam::ExamId, hash::Hash, ids::CandidateId, limits::ROSTER_PAGE_MAX, time::Instant};

use super::{Round, RoundId, RoundTest};
use crate::{
    model::{bounds::count_within, effects::Changes, rejection::Rejection},
    rules::Rules as _,
    state::State,
    storage::row::Number,
    subjects::{
        exam::{Entry, ExamCommand},
        examiner_id::ExaminerId,
    },
    tables::registry::{ScheduleRow, Terms},
};

/// The maximum number of people in one test. A larger group gets several.
pub const TEST_PEOPLE_MAX: usize = ROSTER_PAGE_MAX;

impl State {
    /// Returns a person's test in a round or a repeat, leaving out those from which they were taken.
    pub fn test_in_round(&self, programme: ExaminerId, round: RoundId, id: CandidateId) -> Option<ExamId> {
        self.tests_ever_in_round(programme, round, id)
            .find(|exam| self.is_in_test(*exam, id))
    }

    /// Whether somebody was taken out of a round's test before it opened, or was not known to have begun it.
    pub fn has_left_test(&self, exam: ExamId, id: CandidateId) -> bool {
        self.round_test(exam).is_some() && self.registered(exam, id).is_some_and(|row| row.removed.is_some())
    }

    fn is_in_test(&self, exam: ExamId, id: CandidateId) -> bool {
        self.registered(exam, id).is_some_and(|row| row.removed.is_none())
    }

    fn tests_ever_in_round(
        &self,
        programme: ExaminerId,
        round: RoundId,
        id: CandidateId,
    ) -> impl Iterator<Item = ExamId> {
        let key = (Number(programme.0), round);
        let all = self.exams_of(id).iter().rev().copied();
        all.filter(move |exam| self.subjects.rounds.by_round.contains(&(key, *exam)))
    }

    fn has_begun_test(&self, exam: ExamId, id: CandidateId) -> bool {
        self.originals_in(exam).any(|one| self.has_begun(one.id, id))
    }

    pub(super) fn known_round_test(&self, exam: ExamId) -> Result<(&RoundTest, Terms<'_>), Rejection> {
        let found = self.round_test(exam).zip(self.round_terms(exam));
        found.ok_or_else(|| Rejection::NotFound("this test belongs to no round".into()))
    }

    /// Returns the programme and the round of a test that is not closed.
    fn round_of_open_test(&self, exam: ExamId) -> Result<(ExaminerId, &Round), Rejection> {
        let (test, _) = self.known_round_test(exam)?;
        let programme = self
            .programme_of(exam)
            .filter(|_| self.editions(exam).next().is_none());
        let programme = programme.ok_or_else(|| Rejection::NotPossible("the test is closed".into()))?;
        Ok((programme, self.known_round(programme, test.round)?))
    }

    pub(super) fn check_enrolment(
        &self,
        exam: ExamId,
        people: &[(CandidateId, Hash)],
    ) -> Result<(), Rejection> {
        count_within("people at once", people.len(), TEST_PEOPLE_MAX)?;
        let ((programme, round), (test, terms)) =
            (self.round_of_open_test(exam)?, self.known_round_test(exam)?);
        let mut count = self.registration_count(exam) as usize;
        for &(id, _) in people.iter().filter(|(id, _)| !self.is_in_test(exam, *id)) {
            let other = self.test_in_round(programme, test.round, id);
            // Somebody who has begun the test comes back whatever the list says, unless they have begun another too.
            let fits = if self.has_left_test(exam, id) && self.has_begun_test(exam, id) {
                other.is_none_or(|other| !self.has_begun_test(other, id))
            } else {
                count += 1;
                count_within("people of a test", count, TEST_PEOPLE_MAX)?;
                if self.has_left_test(exam, id) {
                    ExamCommand::Restore(exam, id).check(self, terms.opens())?;
                }
                let member = self.member(programme, id);
                member.is_some_and(|one| !one.is_removed && one.group == test.group)
                    && round.is_for(id, &test.group)
                    && other.is_none()
                    && !(round.is_cancelled || terms.is_cancelled())
            };
            if !fits {
                return Err(Rejection::NotPossible(format!(
                    "candidate {id} does not belong in this test, or has another in its round"
                )));
            }
        }
        Ok(())
    }

    /// Writes people's registrations from the list. The paper's release is scheduled with the first people, so that a test
    /// which starts at once does not count them as changes during the exam.
    pub(super) fn enrol_in_test(
        &mut self,
        (exam, people): (ExamId, &[(CandidateId, Hash)]),
        (by, at): (&str, Instant),
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        let ((programme, _), (test, terms)) = (self.round_of_open_test(exam)?, self.known_round_test(exam)?);
        let entry = |&(id, code_hash): &(CandidateId, Hash)| {
            let member = self
                .member(programme, id)
                .ok_or(Rejection::UnknownCandidate(id))?;
            let patch = Patch {
                name: Some(member.name.clone()),
                roll: Some(member.row.id.clone()),
                preferences: Some(vec![test.group.district]),
                extra_permille: Some(member.extra_time.permille(terms.planned.duration_ms)),
                ..Patch::default()
            };
            let code_hash = self.code_hash(id).is_none().then_some(code_hash);
            Ok(Entry { id, code_hash, patch })
        };
        let entries = people.iter().map(entry).collect::<Result<_, Rejection>>()?;
        let (paper, opens) = (terms.planned.paper, terms.opens());
        let is_first = self.registered_after(exam, CandidateId(0)).next().is_none() && terms.takes_place();
        ExamCommand::Register(exam, entries).apply(self, by, at, changes)?;
        for &(id, _) in people {
            if self.has_left_test(exam, id) {
                ExamCommand::Restore(exam, id).apply(self, by, at, changes)?;
            }
        }
        if is_first && !self.is_released(paper) {
            let row = ScheduleRow {
                at: opens,
                by: by.into(),
            };
            self.registry.consent.schedules.put(changes, paper, row);
        }
        Ok(())
    }

    /// Once a test has opened, it lets only somebody go who has begun another test of its round instead.
    pub(super) fn check_leaving(
        &self,
        exam: ExamId,
        people: &[CandidateId],
        at: Instant,
    ) -> Result<(), Rejection> {
        count_within("people at once", people.len(), 2 * TEST_PEOPLE_MAX)?;
        let ((programme, _), (test, _)) = (self.round_of_open_test(exam)?, self.known_round_test(exam)?);
        let has_opened = self.has_opened(exam, at);
        for &id in people {
            self.registered(exam, id).ok_or(Rejection::UnknownCandidate(id))?;
            let mut all = self.tests_ever_in_round(programme, test.round, id);
            if has_opened
                && (self.has_begun_test(exam, id) || !all.any(|other| self.has_begun_test(other, id)))
            {
                return Err(Rejection::NotPossible(format!(
                    "the test has opened, so candidate {id} stays in it"
                )));
            }
        }
        Ok(())
    }
}
