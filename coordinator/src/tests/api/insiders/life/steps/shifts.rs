//! The acts of an exam in several shifts, whose papers may come from a bank, and random sequences of them.

use exams::Stage;
use rand::RngExt as _;

use super::{
    Dice,
    District::{self, Mumbai},
    PEOPLE, Papers,
    Step::{self, Bank, Shift},
};

/// An act that concerns the shifts that are still to come. One officer does each alone, except for the last two.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in super::super) enum ShiftAct {
    /// Plans a shift with a new paper after all others, in one district or in both.
    PlanShift(Option<District>),
    /// Plans an early sitting for nobody on the last shift's paper.
    PlanEmpty,
    /// Moves the last shift by a few minutes.
    MoveShift,
    /// Draws shifts and seats. The officer asks for this seed in vain.
    DrawSeats(u64),
    Unseat,
    /// Takes the drawn seats back and places everybody by hand, in the same shift if they had one.
    PlaceByHand,
    /// Moves those who have not sat, and have no coming shift, into the last shift.
    MoveAbsentees,
    /// Two officers let the key of the last shift's paper leave the centre.
    Release(Way, Meanwhile),
    /// The next shift opens. Two officers release its paper unless they have done so.
    HoldShift,
}

/// How a paper's key leaves the centre.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in super::super) enum Way {
    Now,
    Schedule,
    ExamSchedule,
    Shares,
}

/// What the first officer does between the request for a release and its approval.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in super::super) enum Meanwhile {
    Waits,
    PlansEmpty,
    MovesShift,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in super::super) enum BankAct {
    /// The setter seals the bank's file, with this edit and all earlier ones.
    Seal(Edit),
    /// Two officers draw the next sitting's paper from the newest file.
    DrawUnused,
    /// The same, but they allow used questions, and ask for those of the exam's first paper.
    DrawUsed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in super::super) enum Edit {
    OneMoreQuestion,
    ReorderedOptions,
    LookAlikeSpelling,
}

impl Way {
    pub(in super::super) const ALL: [Self; 4] = [Self::Now, Self::Schedule, Self::ExamSchedule, Self::Shares];
}

/// Two shifts that one draw has filled, and that everybody sits. Few random sequences leave the lot so untouched.
pub(in super::super) fn untouched_lot() -> Vec<Step> {
    let [plan, draw, hold] = [
        ShiftAct::PlanShift(None),
        ShiftAct::DrawSeats(0),
        ShiftAct::HoldShift,
    ]
    .map(Shift);
    let mut steps = vec![plan, plan, draw, Step::SetRules(Papers::ToTheMean)];
    for _ in 0..2 {
        steps.push(hold);
        steps.extend(PEOPLE.map(|id| Step::HandIn(id, id as usize % 4)));
        steps.push(Step::Wait);
    }
    steps.extend([Step::Close, Step::Publish(Stage::Final)]);
    steps
}

impl Dice {
    /// Two shifts, perhaps a third that one officer adds late, and a resit. The last shifts are released in this `way`.
    pub(super) fn exam_in_shifts(&mut self, way: Way) -> Vec<Step> {
        use ShiftAct::{HoldShift, MoveAbsentees, PlanShift};
        let mut steps = self.before_the_shifts();
        steps.extend(self.release(way));
        steps.extend(self.sitting(Shift(HoldShift), &PEOPLE));
        steps.extend(self.several(0..3, Self::among_shifts));
        steps.extend(self.sitting(Shift(HoldShift), &PEOPLE));
        if self.0.random_bool(0.6) {
            steps.extend(self.paper_from_bank(BankAct::DrawUnused));
        }
        if self.0.random_bool(0.4) {
            steps.extend([Step::Register(12), Shift(PlanShift(None)), Shift(MoveAbsentees)]);
            steps.extend(self.release(way));
            steps.extend([Shift(HoldShift), Step::HandIn(12, self.marks()), Step::Wait]);
        }
        let rules = Step::SetRules(self.pick(&[Papers::ToTheMean, Papers::ToTheMean, Papers::Normalised]));
        let (first, index) = (Step::Publish(Stage::Final), self.0.random_range(0..3));
        steps.push(Step::Close);
        steps.extend(self.several(0..2, Self::after_closing));
        // The rules from before the closing may be enough for a result.
        steps.extend([first, rules, first]);
        steps.push(self.pick(&[
            Step::CorrectKey(index),
            Step::CorrectKey(index),
            Step::DropQuestion(index),
        ]));
        steps.extend(self.paper_from_bank(BankAct::DrawUsed));
        if self.0.random_bool(0.5) {
            let id = self.person();
            steps.extend([Step::Resit(id, id), Step::HandIn(id, self.marks()), Step::Wait]);
            steps.extend([Step::Close, rules]);
        }
        steps.push(Step::Publish(Stage::Correction));
        steps
    }

    fn before_the_shifts(&mut self) -> Vec<Step> {
        use ShiftAct::{DrawSeats, PlaceByHand, PlanShift, Unseat};
        let mut steps = self.paper_from_bank(BankAct::DrawUnused).to_vec();
        let only = self.pick(&[None, None, Some(Mumbai)]);
        steps.extend([Shift(PlanShift(only)), Shift(PlanShift(None))]);
        // Pune then has only one shift.
        steps.extend(only.map(|_| Step::Register(111)));
        let [draw, again] = [(); 2].map(|()| DrawSeats(self.0.random_range(0..100)));
        let placing = self
            .pick::<&[_]>(&[&[draw], &[draw, PlaceByHand], &[draw, Unseat, again]])
            .to_vec();
        steps.extend(placing.into_iter().map(Shift));
        if self.0.random_bool(0.7) {
            let papers = [
                Papers::ToTheMean,
                Papers::ToTheMean,
                Papers::Normalised,
                Papers::AsScored,
            ];
            steps.push(Step::SetRules(self.pick(&papers)));
        }
        steps.extend(self.several(0..2, Self::among_shifts));
        steps
    }

    fn among_shifts(&mut self) -> Step {
        use ShiftAct::{DrawSeats, MoveAbsentees, MoveShift, PlaceByHand, Unseat};
        let draw = DrawSeats(self.0.random_range(0..100));
        Shift(self.pick(&[draw, Unseat, PlaceByHand, MoveAbsentees, MoveAbsentees, MoveShift]))
    }

    fn release(&mut self, way: Way) -> Vec<Step> {
        use ShiftAct::{PlanEmpty, Release};
        let choices: [&[_]; 3] = [
            &[PlanEmpty, Release(way, Meanwhile::Waits)],
            &[PlanEmpty, Release(way, Meanwhile::MovesShift)],
            &[Release(way, Meanwhile::PlansEmpty)],
        ];
        self.pick(&choices).iter().copied().map(Shift).collect()
    }

    fn paper_from_bank(&mut self, draw: BankAct) -> [Step; 2] {
        let edit = self.pick(&[
            Edit::OneMoreQuestion,
            Edit::ReorderedOptions,
            Edit::LookAlikeSpelling,
        ]);
        [Bank(BankAct::Seal(edit)), Bank(draw)]
    }
}
