//! The commands that create a test with its papers and people, and that change who runs it.

use std::collections::BTreeSet;

use exams::blueprint::Blueprint;
use numbered::numbered;
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, DistrictId, PaperRef, Revision},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{
    ExaminerId, Side, TEST_NAME_PREFIX, TESTS_LEVEL, Test, TestOptions, people::OWNED_NUMBERS_LEVEL,
};
use crate::{
    model::{
        bounds::{count_within, room},
        command::{
            Audit::{Audited, Unaudited},
            CommandSpec,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::list,
    },
    rules::Rules,
    state::State,
    storage::row::{Number, Offset},
    subjects::{
        banks::BankCommand,
        exam::{ExamCommand, ExamSettings},
        slips::SlipCommand,
    },
};

/// The maximum number of a test's further examiners.
const COLLEAGUES_MAX: usize = 20;

/// The maximum number of candidate numbers that one command reserves for a test.
const NUMBERS_MAX: usize = 500;

/// The cluster's feature level from which a test can be unsupervised.
const UNSUPERVISED_LEVEL: u16 = 13;

/// A test that is to be created.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewTest {
    pub name: String,
    pub settings: ExamSettings,
    pub owner: ExaminerId,
    pub district: DistrictId,
    pub options: TestOptions,
}

/// The commands that only tests use. Everything else about a test uses the commands of any exam.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ExaminerCommand {
    /// Creates an exam with slips that has an owner.
    Create(NewTest) = 0,
    /// Records the side of a sealed paper, by the hash of its bytes, before they are uploaded.
    OwnBlob(Hash, Side) = 1,
    /// Reserves this many candidate numbers, which belong to tests for good. Returns [`Outcome::Numbers`].
    ReserveNumbers(ExamId, u32) = 2,
    /// Begins a draw, like [`BankCommand::Draw`], whose papers belong to this examiner. Her own sources become a bank.
    Draw(ExaminerId, BTreeSet<PaperRef>, Box<Blueprint>) = 3,
    /// Replaces a test's options. It is an act.
    SetOptions(ExamId, TestOptions) = 4,
    /// Replaces a test's further examiners. It is an act.
    SetColleagues(ExamId, BTreeSet<ExaminerId>) = 5,
    /// Gives a test and the other open tests of its people to another examiner, and removes their colleagues. It is an
    /// act that only officers approve.
    Give(ExamId, ExaminerId) = 6,
    /// Like [`SlipCommand::Renew`], for all of [`State::own_slips`].
    RenewSlips(ExamId) = 7,
    /// Like [`Self::Create`], for a test that needs no invigilator.
    CreateUnsupervised(NewTest) = 8,
}

impl NewTest {
    /// Returns the command that creates this test.
    pub fn into_command(self, is_unsupervised: bool) -> ExaminerCommand {
        if is_unsupervised {
            ExaminerCommand::CreateUnsupervised(self)
        } else {
            ExaminerCommand::Create(self)
        }
    }
}

impl Rules for ExaminerCommand {
    fn spec(&self) -> CommandSpec {
        let (name, retry, audit) = match self {
            Self::Create(_) => ("create test", AtMostOnce, Audited),
            Self::OwnBlob(..) => ("note owner of paper", Idempotent, Unaudited),
            Self::ReserveNumbers(..) => ("reserve candidate numbers", AtMostOnce, Audited),
            Self::Draw(..) => ("draw papers", AtMostOnce, Audited),
            Self::SetOptions(..) => ("change test", Idempotent, Audited),
            Self::SetColleagues(..) => ("set examiners of test", Idempotent, Audited),
            Self::Give(..) => ("give test", Idempotent, Audited),
            Self::CreateUnsupervised(_) => {
                return CommandSpec::new(
                    "create unsupervised test",
                    UNSUPERVISED_LEVEL,
                    AtMostOnce,
                    Audited,
                );
            }
            Self::RenewSlips(_) => {
                return CommandSpec::new("renew slips", OWNED_NUMBERS_LEVEL, AtMostOnce, Audited);
            }
        };
        CommandSpec::new(name, TESTS_LEVEL, retry, audit)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        match self {
            Self::Create(_)
            | Self::CreateUnsupervised(_)
            | Self::OwnBlob(..)
            | Self::ReserveNumbers(..)
            | Self::Draw(..)
            | Self::RenewSlips(_) => false,
            Self::SetOptions(..) | Self::SetColleagues(..) | Self::Give(..) => true,
        }
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        match self {
            Self::Create(new) | Self::CreateUnsupervised(new) => {
                check_new(state, new)?;
                ExamCommand::Create(new.name.clone(), new.settings.clone()).check(state, at)
            }
            Self::OwnBlob(blob, side) => check_blob(state, *blob, *side),
            Self::ReserveNumbers(exam, count) => {
                known_test(state, *exam)?;
                count_within("numbers at once", *count as usize, NUMBERS_MAX)?;
                let ranges = state.subjects.examiners.numbers.len();
                room("lists of tests", ranges, 10 * state.registry.capacity().exams)
            }
            Self::Draw(owner, sources, blueprint) => {
                state.check_owner(*owner)?;
                state.check_paper_draw(sources, blueprint)
            }
            Self::SetOptions(exam, _) | Self::RenewSlips(exam) => known_test(state, *exam).map(drop),
            Self::SetColleagues(exam, colleagues) => {
                count_within("examiners of a test", colleagues.len(), COLLEAGUES_MAX)?;
                let held = &known_test(state, *exam)?.colleagues;
                colleagues
                    .difference(held)
                    .try_for_each(|one| check_newcomer(state, *exam, *one))
            }
            Self::Give(exam, to) => {
                check_newcomer(state, *exam, *to)?;
                let mut others = state.tests_given_with(*exam, *to).into_iter();
                others.try_for_each(|other| check_newcomer(state, other, *to))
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
            Self::Create(new) => create(state, new, (by, at), changes)?,
            Self::CreateUnsupervised(new) => {
                create(state, new, (by, at), changes)?;
                let exam = ExamId::of(&new.name);
                state.subjects.examiners.unsupervised.put(changes, exam, ());
                state.index_exam(exam);
            }
            Self::OwnBlob(blob, side) => state.subjects.examiners.blobs.put(changes, *blob, *side),
            Self::ReserveNumbers(exam, count) => {
                let outcome = ExamCommand::ReserveNumbers(*count).apply(state, by, at, changes)?;
                if let (Outcome::Numbers(first), 1..) = (&outcome, *count) {
                    let numbers = &mut state.subjects.examiners.numbers;
                    numbers.put(changes, *first, (*count, *exam));
                }
                return Ok(outcome);
            }
            Self::Draw(owner, sources, blueprint) => {
                BankCommand::Draw(sources.clone(), blueprint.clone()).apply(state, by, at, changes)?;
                let number = state.paper_draws().next_back().map_or(0, |(number, _)| number);
                state
                    .subjects
                    .examiners
                    .draws
                    .put(changes, Offset(number), *owner);
                state.index_owned_draw(*owner, number, changes);
                state.adopt_sources(*owner, sources, changes);
            }
            Self::SetOptions(exam, options) => {
                let mut test = known_test(state, *exam)?.clone();
                test.options = *options;
                state.subjects.examiners.tests.hold(*exam, test);
                state.send_test(*exam, at, changes);
                state.revise_shown_test(*exam, at, changes);
            }
            Self::SetColleagues(exam, colleagues) => {
                let mut test = known_test(state, *exam)?.clone();
                // A colleague whose account is gone has left earlier.
                let mut leaving = test.colleagues.difference(colleagues);
                if leaving.any(|one| state.examiner(*one).is_some()) {
                    state.expose_slips(*exam, at, changes);
                }
                test.colleagues.clone_from(colleagues);
                test.colleagues.remove(&test.owner);
                state.subjects.examiners.tests.put(changes, *exam, test);
            }
            Self::Give(exam, to) => give(state, *exam, *to, at, changes)?,
            Self::RenewSlips(exam) => {
                for id in state.own_slips(*exam).collect::<Vec<_>>() {
                    SlipCommand::Renew(id).apply(state, by, at, changes)?;
                }
                for test in state.tests_renewed_with(*exam) {
                    state.subjects.examiners.exposed.remove(changes, &test);
                }
            }
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        let test = |exam: &ExamId| format!("test {}", state.exam_name(*exam));
        match self {
            Self::Create(new) | Self::CreateUnsupervised(new) => {
                format!("test {} of {}", new.name, state.examiner_name(new.owner))
            }
            Self::OwnBlob(blob, _) => format!("sealed paper {blob}"),
            Self::ReserveNumbers(exam, count) => format!("{count} for {}", test(exam)),
            Self::Draw(_, sources, blueprint) => {
                BankCommand::Draw(sources.clone(), blueprint.clone()).describe(state)
            }
            Self::SetOptions(exam, options) => format!(
                "{} is closed by {}, and shows {}",
                test(exam),
                if options.closes_itself { "itself" } else { "hand" },
                if options.shows_rank { "ranks" } else { "no ranks" }
            ),
            Self::SetColleagues(exam, colleagues) if colleagues.is_empty() => {
                format!("{} has no further examiner", test(exam))
            }
            Self::SetColleagues(exam, colleagues) => {
                let names: Vec<_> = colleagues.iter().map(|one| state.examiner_name(*one)).collect();
                format!("{} is also run by {}", test(exam), names.join(", "))
            }
            Self::Give(exam, to) => {
                let gift = format!("{} goes to {}", test(exam), state.examiner_name(*to));
                let others = list(state.tests_given_with(*exam, *to).iter().map(test));
                if others.is_empty() {
                    gift
                } else {
                    format!("{gift}, with the other open tests of its people: {others}")
                }
            }
            Self::RenewSlips(exam) => test(exam),
        }
    }
}

impl State {
    /// Checks that `owner` may own a test or a bank now.
    pub(crate) fn check_owner(&self, owner: ExaminerId) -> Result<(), Rejection> {
        if self.examiner(owner).is_some() || (owner == ExaminerId::OFFICER && self.approves_alone()) {
            return Ok(());
        }
        Err(Rejection::NotPossible(
            "a test needs an examiner; sign in with an examiner's account".into(),
        ))
    }

    /// Gives a test's notice a new revision and writes the test's row. Returns the test's district.
    pub(crate) fn renew_test_revision(&mut self, exam: ExamId, changes: &mut Changes) -> Option<DistrictId> {
        let mut test = self.test(exam)?.clone();
        test.revision = self.registry.bump(changes);
        let district = test.district;
        self.subjects.examiners.tests.put(changes, exam, test);
        Some(district)
    }

    /// Returns the name of a test's owner or colleague, even if the account was removed.
    pub fn examiner_name(&self, id: ExaminerId) -> &str {
        let account = self.registry.access.accounts.get(&Number(id.0));
        account.map_or("the officer", |account| &account.profile.name)
    }
}

fn create(
    state: &mut State,
    new: &NewTest,
    (by, at): (&str, Instant),
    changes: &mut Changes,
) -> Result<(), Rejection> {
    let exam = ExamId::of(&new.name);
    ExamCommand::Create(new.name.clone(), new.settings.clone()).apply(state, by, at, changes)?;
    SlipCommand::Use(exam).apply(state, by, at, changes)?;
    let test = Test {
        owner: new.owner,
        colleagues: BTreeSet::new(),
        district: new.district,
        options: new.options,
        revision: Revision(0),
    };
    state.subjects.examiners.tests.hold(exam, test);
    state.send_test(exam, at, changes);
    Ok(())
}

fn give(
    state: &mut State,
    exam: ExamId,
    to: ExaminerId,
    at: Instant,
    changes: &mut Changes,
) -> Result<(), Rejection> {
    let all: Vec<_> = std::iter::once(exam)
        .chain(state.tests_given_with(exam, to))
        .collect();
    for &exam in &all {
        let mut test = known_test(state, exam)?.clone();
        state.hand_over_people(exam, to, changes);
        state.expose_slips(exam, at, changes);
        state.note_former_owner(exam, test.owner, changes);
        state.revise_marks_of(exam, changes);
        (test.owner, test.colleagues) = (to, BTreeSet::new());
        state.subjects.examiners.tests.hold(exam, test);
        state.send_test(exam, at, changes);
        state.queue_for_rulings(exam, at, changes);
    }
    if state.level() >= OWNED_NUMBERS_LEVEL {
        for exam in all {
            state.hand_over_ids(exam, to, changes);
        }
    }
    Ok(())
}

fn known_test(state: &State, exam: ExamId) -> Result<&Test, Rejection> {
    let name = &state.known_exam(exam)?.name;
    state.test(exam).ok_or_else(|| {
        Rejection::NotPossible(format!(
            "exam {name} is the board's, and only an exam that was created as a test has an examiner"
        ))
    })
}

fn check_new(state: &State, new: &NewTest) -> Result<(), Rejection> {
    state.check_owner(new.owner)?;
    state.registry.known_district(new.district)?;
    if new.owner == ExaminerId::OFFICER {
        return Ok(());
    }
    if !new.name.starts_with(TEST_NAME_PREFIX) {
        return Err(Rejection::Invalid(format!(
            "the short name of an examiner's test begins with {TEST_NAME_PREFIX}"
        )));
    }
    check_district(state, new.owner, new.district)
}

fn check_district(state: &State, examiner: ExaminerId, district: DistrictId) -> Result<(), Rejection> {
    let name = state.examiner_name(examiner);
    match state.examiner(examiner) {
        Some(account) if account.profile.examines_in(district) => Ok(()),
        Some(_) => Err(Rejection::NotPossible(format!(
            "{name} may hold no tests in {}; officers can add that district to the account",
            state.registry.district_names(&[district])
        ))),
        None => Err(Rejection::NotPossible(format!(
            "{name} is no examiner; name somebody with an examiner's account"
        ))),
    }
}

/// Checks that an examiner may begin to run an existing test. She could read its papers and print its slips, so it must
/// have nothing of the board's.
fn check_newcomer(state: &State, exam: ExamId, examiner: ExaminerId) -> Result<(), Rejection> {
    check_district(state, examiner, known_test(state, exam)?.district)?;
    let has_paper = state
        .sittings_in(Some(exam))
        .any(|one| state.side_of_paper(one.paper) == Side::Board);
    let mut people = state.registered_after(exam, CandidateId(0));
    if has_paper || people.any(|id| state.side_of_number(id) == Side::Board) {
        return Err(Rejection::NotPossible(format!(
            "test {} has a paper or people of an exam that is no test, so no examiner can run it; hold a new test from a new list",
            state.exam_name(exam)
        )));
    }
    Ok(())
}

/// Refuses to give a side to bytes that are already stored, because they may be a paper of the board.
fn check_blob(state: &State, blob: Hash, side: Side) -> Result<(), Rejection> {
    let blobs = &state.subjects.examiners.blobs;
    match blobs.get(&blob) {
        Some(held) if *held == side => Ok(()),
        None if side != Side::Board && state.blobs.heads.get(&blob).is_none() => room(
            "papers of tests",
            blobs.len(),
            2 * state.registry.capacity().papers,
        ),
        Some(_) | None => Err(Rejection::NotPossible(
            "a paper has its owner from its upload on; upload the file again".into(),
        )),
    }
}
