//! The commands of rounds. Managers give the first three, and the leader the others, under the programme's name.

use std::collections::BTreeMap;

use numbered::numbered;
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, DistrictId, PaperRef},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{NewRoundTest, Progress, Round, RoundId, Times};
use crate::{
    model::{
        bounds::{count_within, size},
        command::{
            Audit::{Audited, Unaudited},
            CommandSpec,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::{list, time},
    },
    rules::Rules,
    state::State,
    storage::row::Number,
    subjects::{exam::ExamCommand, examiner_id::ExaminerId, programmes::PROGRAMMES_LEVEL},
};

/// The maximum number of problems in a report of the leader.
pub const PROBLEMS_MAX: usize = 10;
const PROBLEM_BYTES_MAX: usize = 4096;

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum RoundCommand {
    /// Stores a round or a repeat under the number that [`State::next_round`] gives.
    Plan(ExaminerId, RoundId, Box<Round>) = 0,
    /// Gives districts other times, as [`Round::move_to`] does.
    Move(ExaminerId, RoundId, BTreeMap<Option<DistrictId>, Times>) = 1,
    Cancel(ExaminerId, RoundId) = 2,
    MakeTest(Box<NewRoundTest>) = 3,
    /// Adds people to a test, or corrects them, as the list has them. Each hash is that of the access code that the
    /// person gets if they have none.
    Enrol(ExamId, Vec<(CandidateId, Hash)>) = 4,
    TakeOut(ExamId, Vec<CandidateId>) = 5,
    /// Gives a test that has not opened the time that follows from this revision of its round.
    Retime(ExamId, u32, Instant) = 6,
    Report(ExaminerId, RoundId, Progress) = 7,
}

impl RoundCommand {
    /// Converts the programme, the papers and the test that the command names, for the wall around tests.
    pub(crate) fn named<T>(
        &self,
        own: fn(ExaminerId) -> T,
        paper: fn(PaperRef) -> T,
        test: fn(ExamId) -> T,
    ) -> Vec<T> {
        match self {
            Self::Plan(programme, _, round) => {
                let papers = round.slots.iter().map(|slot| paper(slot.paper));
                [own(*programme)].into_iter().chain(papers).collect()
            }
            Self::Move(programme, ..) | Self::Cancel(programme, _) | Self::Report(programme, ..) => {
                vec![own(*programme)]
            }
            Self::MakeTest(new) => vec![own(new.programme)],
            // These take only people of the programme's list.
            Self::Enrol(exam, _) | Self::TakeOut(exam, _) | Self::Retime(exam, ..) => vec![test(*exam)],
        }
    }

    pub(crate) fn adds_registration(&self, state: &State) -> bool {
        matches!(self, Self::Enrol(exam, all) if all.iter().any(|(id, _)| state.registered(*exam, *id).is_none()))
    }
}

impl Rules for RoundCommand {
    fn spec(&self) -> CommandSpec {
        let (name, retry, audit) = match self {
            Self::Plan(..) => ("plan round", AtMostOnce, Audited),
            Self::Move(..) => ("move round", AtMostOnce, Audited),
            Self::Cancel(..) => ("cancel round", AtMostOnce, Audited),
            Self::MakeTest(_) => ("create test of round", AtMostOnce, Audited),
            Self::Enrol(..) => ("register from list", Idempotent, Audited),
            Self::TakeOut(..) => ("take out of test", Idempotent, Audited),
            Self::Retime(..) => ("move test of round", AtMostOnce, Audited),
            Self::Report(..) => ("note progress of round", Idempotent, Unaudited),
        };
        CommandSpec::new(name, PROGRAMMES_LEVEL, retry, audit)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        match self {
            Self::Plan(programme, id, round) => state.check_round(*programme, *id, round),
            Self::Move(programme, id, all) => state.check_round_move(*programme, *id, all),
            Self::Cancel(programme, id) => state.uncancelled_round(*programme, *id).map(drop),
            Self::Enrol(exam, people) => state.check_enrolment(*exam, people),
            Self::TakeOut(exam, people) => state.check_leaving(*exam, people, at),
            Self::Retime(exam, ..) if state.has_opened(*exam, at) => Err(Rejection::NotPossible(
                "the test has opened, and cannot be moved".into(),
            )),
            // The checks of a new test need its author, so `apply` makes them.
            Self::MakeTest(_) | Self::Retime(..) => Ok(()),
            Self::Report(programme, id, Progress { problems, .. }) => {
                state.known_round(*programme, *id)?;
                count_within("problems of a round", problems.len(), PROBLEMS_MAX)?;
                let mut all = problems.iter();
                all.try_for_each(|one| size("a problem's text", one.len(), PROBLEM_BYTES_MAX))
            }
        }
    }

    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match self {
            Self::Plan(programme, id, round) => state.plan_round(*programme, *id, round, changes),
            Self::Move(programme, id, _) | Self::Cancel(programme, id) => {
                let mut round = state.known_round(*programme, *id)?.clone();
                if let Self::Move(.., all) = self {
                    round.move_to(all);
                } else {
                    (round.is_cancelled, round.revision) = (true, round.revision + 1);
                }
                let rounds = &mut state.subjects.rounds.all;
                rounds.put(changes, (Number(programme.0), *id), round);
            }
            Self::MakeTest(new) => new.apply(state, by, at, changes)?,
            Self::Enrol(exam, people) => state.enrol_in_test((*exam, people), (by, at), changes)?,
            Self::TakeOut(exam, people) => {
                for id in people {
                    let reason = "the programme's list or the round has changed".into();
                    ExamCommand::Remove(*exam, *id, reason).apply(state, by, at, changes)?;
                }
            }
            Self::Retime(exam, timing, opens) => {
                state.retime_test((*exam, *timing, *opens), (by, at), changes)?;
            }
            Self::Report(programme, id, progress) => {
                let all = &mut state.subjects.rounds.progress;
                all.put(changes, (Number(programme.0), *id), progress.clone());
            }
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        let round = |programme: &ExaminerId, id| format!("round {id} of {}", state.examiner_name(*programme));
        let first = |all: &mut dyn Iterator<Item = &Instant>| all.min().map_or_default(|at| time(*at));
        match self {
            Self::Plan(programme, id, new) => {
                let from = first(&mut new.slots.iter().flat_map(|slot| &slot.opens));
                format!("{}: {}, from {from}", round(programme, id), new.title)
            }
            Self::Move(programme, id, all) => {
                let place = |district: &Option<DistrictId>| {
                    district.map_or("all districts".into(), |one| {
                        state.registry.district_names(&[one])
                    })
                };
                let each = all.iter().map(|(district, times)| {
                    format!("{} from {}", place(district), first(&mut times.iter().flatten()))
                });
                format!("{}: {}", round(programme, id), list(each))
            }
            Self::Cancel(programme, id) | Self::Report(programme, id, _) => round(programme, id),
            Self::MakeTest(new) => format!("test {} in {}", new.name, round(&new.programme, &new.round)),
            Self::Enrol(exam, people) => in_test(state, *exam, people.iter().map(|(id, _)| *id)),
            Self::TakeOut(exam, people) => in_test(state, *exam, people.iter().copied()),
            Self::Retime(exam, _, opens) => format!("test {} to {}", state.exam_name(*exam), time(*opens)),
        }
    }
}

/// Names a few candidates, and only counts more.
fn in_test(state: &State, exam: ExamId, people: impl ExactSizeIterator<Item = CandidateId>) -> String {
    let name = state.exam_name(exam);
    match people.len() {
        ..=5 => format!("test {name}: candidate {}", list(people)),
        count => format!("test {name}: {count} candidates"),
    }
}
