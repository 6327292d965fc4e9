//! The limits that keep tests from using up what the board needs: an examiner is refused once three quarters of a
//! lifetime bound are used by anybody, a district's current tests are bounded, and a batch is short.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    exam::{self, ExamId},
    ids::{DistrictId, SittingId},
    sitting::Sitting,
    time::Instant,
};

use super::ExaminerCommand;
use crate::{
    SubjectCommand,
    model::{
        act::{Act, Change},
        bounds::DECIDED_ITEMS_MAX,
        command::Command,
        rejection::Rejection,
    },
    state::State,
    subjects::exam::ExamCommand,
};

/// The maximum time from the opening of a batch in an examiner's test until the last person can finish. It leaves the
/// district's nodes a quiet time for restarts and for a new log.
pub const BATCH_MS_MAX: i64 = 12 * 3_600_000;

/// The maximum time for which attempts at an unsupervised test may start.
pub const WINDOW_MS_MAX: i64 = 14 * 24 * 3_600_000;

/// The maximum number of a district's current tests and their sittings together. Each takes under 180 bytes in the
/// message in which a node lists its documents, which leaves a third of that message to the board.
const CURRENT_MAX: usize = 4000;

/// A lifetime bound: what it counts, how many are used, and how many there may be.
type Bound = (&'static str, usize, usize);

/// Refuses a batch that could last longer than [`BATCH_MS_MAX`]. `ends` is the deadline without extra time, which can
/// add one more duration.
fn check_batch_length(opens: Instant, ends: Instant, duration_ms: u32) -> Result<(), Rejection> {
    if ends.since_ms(opens).saturating_add(duration_ms.into()) <= BATCH_MS_MAX {
        return Ok(());
    }
    Err(Rejection::NotPossible(
        "a batch lasts at most 12 hours, counting the test's duration once more for extra time; close it earlier, or hold another batch"
            .into(),
    ))
}

/// Refuses the times of an unsupervised test unless its window is at most [`WINDOW_MS_MAX`], and an attempt with its
/// extra time is no longer than a batch.
pub fn check_window(window_ms: i64, duration_ms: i64) -> Result<(), Rejection> {
    if window_ms <= WINDOW_MS_MAX && duration_ms <= BATCH_MS_MAX / 2 {
        return Ok(());
    }
    Err(Rejection::NotPossible(
        "an unsupervised test is open for at most 14 days, and gives at most 6 hours to answer; give fewer days or minutes"
            .into(),
    ))
}

impl State {
    /// Refuses times that are too long for a sitting of `exam`. `more_ms` is the time that was added to every attempt.
    fn check_length(
        &self,
        exam: Option<ExamId>,
        (opens, closes): (Instant, Instant),
        (duration_ms, more_ms): (u32, i64),
    ) -> Result<(), Rejection> {
        if exam.is_some_and(|exam| self.is_unsupervised(exam)) {
            check_window(closes.since_ms(opens), i64::from(duration_ms) + more_ms)
        } else if self.is_examiners_exam(exam) {
            check_batch_length(opens, closes.plus_ms(more_ms), duration_ms)
        } else {
            Ok(())
        }
    }

    /// Refuses an examiner's command that would take room which is kept for the board.
    pub(super) fn check_examiners_room(&self, command: &Command, at: Instant) -> Result<(), Rejection> {
        let mut bounds = self.bounds_used_by(command).into_iter();
        if let Some((what, ..)) = bounds.find(|(_, used, max)| used * 4 >= max * 3) {
            return Err(Rejection::NotPossible(format!(
                "the main server has used three quarters of its room for {what}, and keeps the rest for the board; tell an officer"
            )));
        }
        let district = match command {
            Command::Subject(SubjectCommand::Examiners(
                ExaminerCommand::Create(new) | ExaminerCommand::CreateUnsupervised(new),
            )) => Some(new.district),
            _ => self
                .test_used_by(command, at)
                .filter(|exam| adds_sitting(command) || !self.is_current_test(*exam))
                .and_then(|exam| Some(self.test(exam)?.district)),
        };
        district.map_or(Ok(()), |district| self.check_current_room(district))
    }

    /// Describes each bound that would stop the making of this many tests in each district, which have one batch each and
    /// `people` together.
    pub fn bounds_hit_by(&self, tests: &BTreeMap<DistrictId, usize>, people: usize) -> Vec<String> {
        let (registry, capacity) = (&self.registry, self.registry.capacity());
        let count: usize = tests.values().sum();
        let lifetime = [
            ("exams", registry.active.exam_count() + count, capacity.exams),
            ("papers", registry.papers.len() + count, capacity.papers),
            ("sittings", registry.sittings.len() + count, capacity.sittings),
            (
                "registrations",
                self.registrations_ever() + people,
                capacity.registrations,
            ),
        ];
        let full = lifetime.into_iter().filter(|(_, used, max)| used * 4 > max * 3);
        let full = full.map(|(what, used, max)| {
            format!("the main server would have {used} {what}, and tests may use {} of its room for {max}; tell an officer", max * 3 / 4)
        });
        let crowded = tests.iter().filter_map(|(district, new)| {
            let room = CURRENT_MAX.saturating_sub(self.current_size(*district)) / 2;
            (room < *new).then(|| format!(
                "{} needs {new} tests and has room for {room}, because a district has at most {CURRENT_MAX} tests and batches that are planned or ended in the last 30 days; form larger batches, or plan this later",
                registry.district_names(&[*district])
            ))
        });
        full.chain(crowded).collect()
    }

    fn current_size(&self, district: DistrictId) -> usize {
        let all = self.current_tests(district);
        all.map(|exam| 1 + self.sittings_in(Some(exam)).count()).sum()
    }

    fn check_current_room(&self, district: DistrictId) -> Result<(), Rejection> {
        if self.current_size(district) < CURRENT_MAX {
            return Ok(());
        }
        Err(Rejection::NotPossible(format!(
            "{} has {CURRENT_MAX} tests and batches that are planned or ended in the last 30 days, which is the most; try again tomorrow, and tell an officer",
            self.registry.district_names(&[district])
        )))
    }

    /// A new test is checked against all that its preparation needs, so that it is not left half made.
    fn bounds_used_by(&self, command: &Command) -> Vec<Bound> {
        let (registry, own, capacity) = (&self.registry, &self.subjects.examiners, self.registry.capacity());
        let papers = ("papers", registry.papers.len(), capacity.papers);
        let uploads = ("uploaded papers", own.blobs.len(), capacity.papers);
        let sittings = ("sittings", registry.sittings.len(), capacity.sittings);
        let numbers = ("lists", own.numbers.len(), 10 * capacity.exams);
        let people = ("registrations", self.registrations_ever(), capacity.registrations);
        let draws = || {
            let newest = self.paper_draws().next_back().map_or(0, |(number, _)| number);
            ("draws", newest as usize, capacity.papers)
        };
        let bytes = (
            "sealed papers",
            self.blobs.total_bytes as usize,
            capacity.blobs_bytes as usize,
        );
        match command {
            _ if adds_sitting(command) => vec![sittings],
            Command::PutBlob { offset: 0, .. } => vec![bytes],
            Command::PublishPaper { .. } => vec![papers],
            Command::AssignMarks { .. } => {
                vec![(
                    "marked answers",
                    self.marks.scripts.len(),
                    capacity.marked_scripts,
                )]
            }
            Command::DecideReview { .. } => {
                vec![("decided answers", self.decisions.items.len(), DECIDED_ITEMS_MAX)]
            }
            Command::Subject(SubjectCommand::Exam(ExamCommand::Register(..))) => vec![people],
            // A round's tests follow the list, so each import can add registrations without any new test.
            Command::Subject(SubjectCommand::Rounds(command)) if command.adds_registration(self) => {
                vec![people]
            }
            Command::Subject(SubjectCommand::Examiners(command)) => match command {
                ExaminerCommand::Create(new) | ExaminerCommand::CreateUnsupervised(new) => {
                    let count = registry.active.exam_count();
                    let nodes = self.nodes_at(new.district.into());
                    let logs = nodes.map(|(node, _)| self.logs_of(node).count()).max();
                    let logs = ("an exam server's logs", logs.unwrap_or(0), capacity.logs_per_node);
                    let exams = ("exams", count, capacity.exams);
                    vec![
                        exams,
                        papers,
                        uploads,
                        sittings,
                        numbers,
                        people,
                        draws(),
                        bytes,
                        logs,
                    ]
                }
                ExaminerCommand::OwnBlob(..) => vec![papers, uploads],
                ExaminerCommand::ReserveNumbers(..) => vec![numbers, people],
                ExaminerCommand::Draw(..) => vec![papers, draws(), bytes],
                _ => Vec::new(),
            },
            _ => Vec::new(),
        }
    }

    /// Refuses a plan that is too long for a batch of an examiner's test, whoever makes it.
    pub(super) fn check_planned_batch(&self, command: &Command) -> Result<(), Rejection> {
        if let Command::Subject(SubjectCommand::Countersigned(wrapped)) = command {
            return self.check_planned_batch(wrapped.command());
        }
        command.plan().map_or(Ok(()), |(new, _)| {
            let exam = exam::name_in(&new.batch).map(ExamId::of);
            self.check_length(exam, (new.opens, new.closes), (new.duration_ms, 0))
        })
    }

    /// Refuses new times that are too long for `held`, if it is a batch of an examiner's test.
    pub(crate) fn check_replanned_batch(
        &self,
        held: &Sitting,
        (opens, closes): (Instant, Instant),
        duration_ms: u32,
    ) -> Result<(), Rejection> {
        self.check_length(held.exam(), (opens, closes), (duration_ms, 0))
    }

    /// Refuses a resit or a change that would make a batch of an examiner's test too long. It runs at each approval,
    /// because two waiting requests can add up.
    pub(crate) fn check_changed_batch(&self, act: &Act, at: Instant) -> Result<(), Rejection> {
        let batch = |id: SittingId| {
            let original = self.original_of(id).ok();
            original.filter(|one| self.is_examiners_exam(one.exam()) || self.is_unsupervised_sitting(one.id))
        };
        match act {
            Act::Resit(resit) => batch(resit.original).map_or(Ok(()), |original| {
                self.check_length(
                    original.exam(),
                    (resit.opens, resit.closes),
                    (original.duration_ms, 0),
                )
            }),
            Act::ChangeSitting(asked)
                if matches!(asked.change, Change::StartLate(_) | Change::MoreTime(_)) =>
            {
                let Some(original) = batch(asked.sitting) else {
                    return Ok(());
                };
                let plan = self.registry.plan_change(asked, &BTreeSet::new(), at)?;
                let after = self.terms_after(original, &plan);
                after.iter().try_for_each(|terms| {
                    // A late start may lengthen even the longest window of an unsupervised test, by at most 12 hours.
                    let closes = if self.is_unsupervised_sitting(original.id) {
                        terms.closes().plus_ms(-i64::from(terms.amendment.time.late_ms))
                    } else {
                        terms.closes()
                    };
                    let lengths = (original.duration_ms, terms.ends().since_ms(terms.closes()));
                    self.check_length(original.exam(), (terms.opens(), closes), lengths)
                })
            }
            _ => Ok(()),
        }
    }
}

fn adds_sitting(command: &Command) -> bool {
    match command {
        Command::Decide {
            act: Act::Resit(_), ..
        } => true,
        Command::Decide {
            act: Act::ChangeSitting(asked),
            ..
        } => matches!(asked.change, Change::Paper(_)),
        _ => command.plan().is_some(),
    }
}

#[cfg(test)]
mod tests {
    use protocol::{hash::Hash, ids::CandidateId};

    use super::*;
    use crate::rounds::RoundCommand;

    #[test]
    fn a_newcomer_to_a_rounds_test_counts_against_the_examiners_share_of_registrations() {
        let enrol = RoundCommand::Enrol(ExamId::of("test-a"), vec![(CandidateId(1), Hash::ZERO)]);
        let bounds = State::default().bounds_used_by(&Command::Subject(SubjectCommand::Rounds(enrol)));
        assert!(matches!(bounds[..], [("registrations", ..)]));
    }
}
