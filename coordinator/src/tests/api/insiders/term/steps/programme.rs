//! Draws a programme's term: two rounds and a repeat, between which its list changes.

use rand::RngExt as _;

use super::{Bank, CORRECTIONS, DECISIONS, Dice, QUESTIONS, RIGHTS, Right, SHOWINGS, Source, Step};

/// A round's or a repeat's place in a programme's term. It has the tests `2 * place` and the next, one for each trainer.
pub(in super::super) type RoundNo = u8;
/// For each of a programme's students from S1 on, the index of their trainer in [`TRAINERS`]. `None` is not on the list.
pub(in super::super) type List = [Option<u8>; 5];

pub(in super::super) const TRAINERS: [&str; 2] = ["tara", "uma"];

impl Dice {
    pub(super) fn programme(mut self) -> Vec<Step> {
        let (file, mut list) = (self.file(), [Some(0), Some(0), Some(1), Some(1), None]);
        self.steps.extend([
            Step::SaveBank(Bank::Shared, file, Right::Older),
            Step::Import(list),
        ]);
        let repeat = self.random.random_range(1..3);
        for round in 0..3 {
            let mut sources = vec![
                Source::Upload(self.file()),
                Source::Whole(Bank::Shared),
                Source::Draw(Bank::Shared),
            ];
            sources.extend((round > 0).then_some(Source::PostTest(0)));
            let plan = Step::PlanRound(round, self.pick(&sources));
            self.steps.push(if round == repeat {
                Step::Repeat(round, round - 1)
            } else {
                plan
            });
            self.maybe(0.8, |dice| dice.import(&mut list));
            if round > 0 {
                self.maybe(0.5, |dice| dice.ruling_until(round - 1));
            }
            self.round(round);
        }
        self.steps.push(Step::EndTerm);
        self.steps
    }

    /// Moves, removes or adds two students. The first always stays, because a list cannot be empty.
    fn import(&mut self, list: &mut List) -> Step {
        for _ in 0..2 {
            let own = &mut list[self.random.random_range(1..5)];
            let other = Some(own.map_or(0, |trainer| 1 - trainer));
            *own = self.pick(&[other, other, own.xor(Some(1))]);
        }
        Step::Import(*list)
    }

    fn ruling_until(&mut self, round: RoundNo) -> Step {
        let (test, question) = (
            self.random.random_range(0..2 * round + 2),
            self.random.random_range(0..QUESTIONS),
        );
        Step::Rule(test, self.pick(&CORRECTIONS), question, None)
    }

    /// From the round's opening until the manager turns to the next.
    fn round(&mut self, round: RoundNo) {
        let tests = [2 * round, 2 * round + 1];
        self.steps.push(Step::OpenRound(round));
        self.maybe(0.25, |_| Step::Cut);
        for student in 1..=5 {
            let step = self.pick(&[Step::Answer, Step::HandIn, Step::HandIn]);
            self.maybe(0.85, |dice| step(student, dice.random.random()));
        }
        self.steps.push(Step::TimeEnds);
        self.maybe(0.6, |_| Step::Heal);
        self.maybe(0.8, |_| Step::Wait);
        self.steps.extend(tests.map(Step::Close));
        self.maybe(0.7, |dice| Step::ChooseKeys(tests[0], dice.pick(&RIGHTS)));
        self.steps.push(Step::Heal);
        for test in tests {
            self.maybe(0.2, |dice| dice.late(test));
            self.maybe(0.3, |dice| Step::Show(test, dice.pick(&SHOWINGS)));
            self.maybe(0.7, |dice| Step::Decide(test, dice.pick(&DECISIONS)));
        }
        self.maybe(0.8, |dice| dice.ruling_until(round));
    }
}
