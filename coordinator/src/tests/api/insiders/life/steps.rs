//! What can happen in an exam, and random sequences of it in a plausible order.

mod shifts;

use std::{fmt, ops::Range};

use exams::{Hold, Stage};
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng, seq::IndexedRandom as _};

pub(super) use self::shifts::{BankAct, Edit, Meanwhile, ShiftAct, Way, untouched_lot};

/// Everybody who is registered at the start. They are few, so that steps often meet in one person.
pub(super) const PEOPLE: [u32; 5] = [1, 2, 3, 101, 102];

/// A district, which has one node. The discriminant is the index of its log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum District {
    Mumbai,
    Pune,
}

/// One act. [`fmt::Display`] says what each variant and its fields mean.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Step {
    Register(u32),
    SwapNames(u32, u32),
    ChangeCategory(u32),
    NewCode(u32),
    Open(Option<District>),
    OtherPaper(District),
    Resit(u32, u32),
    Begin(u32, usize),
    HandIn(u32, usize),
    Reopen(u32, usize),
    AddTime(u32),
    ReplacePhoto(u32),
    Cut(District),
    Heal(District),
    Wait,
    Close,
    AdmitLogs(District),
    AdmitAttempts(u32),
    AdmitSwap(u32, u32),
    WriteOff(District),
    CorrectKey(usize),
    DropQuestion(usize),
    Order(Hold, u32),
    Award(u32),
    AwardDuringSwap(u32, u32),
    Annul(u32),
    Revoke,
    SetRules(Papers),
    Publish(Stage),
    Show(u32),
    ShowLater,
    Class(ClassAct),
    Shift(ShiftAct),
    Bank(BankAct),
}

/// What only an exam with slips has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ClassAct {
    UseSlips,
    StartNow,
    ReplacePaper,
    EndEarly,
    MakeUp(u32, u32),
    ShareKey,
    ShowMarks,
    Hide,
    RenewSlip(u32),
    NextTest,
}

/// What the rules say of the papers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Papers {
    Undecided,
    AsScored,
    Normalised,
    ToTheMean,
}

struct Dice(StdRng);

impl District {
    pub(super) const BOTH: [Self; 2] = [Self::Mumbai, Self::Pune];

    pub(super) fn of(candidate: u32) -> Self {
        Self::BOTH[usize::from(candidate >= 100)]
    }

    pub(super) fn name(self) -> &'static str {
        ["mumbai", "pune"][self as usize]
    }
}

/// A step may be out of place where it stands. The centre then refuses it, or the halls skip it.
pub(super) fn generate(seed: u64) -> Vec<Step> {
    let mut dice = Dice(StdRng::seed_from_u64(seed));
    if seed % 5 == 4 {
        return dice.class_test();
    }
    if seed.is_multiple_of(3) {
        return dice.exam_in_shifts(Way::ALL[(seed / 3 % 4) as usize]);
    }
    let mut steps = dice.several(0..4, Dice::at_desk);
    for district in dice.pick::<&[_]>(&[&[None], &District::BOTH.map(Some)]) {
        let own = PEOPLE
            .into_iter()
            .filter(|id| district.is_none_or(|only| District::of(*id) == only));
        steps.extend(dice.sitting(Step::Open(*district), &own.collect::<Vec<_>>()));
    }
    let decided = [Papers::AsScored, Papers::Normalised, Papers::ToTheMean];
    let usual = dice.pick(&decided);
    for stage in [Stage::Final, Stage::Correction] {
        if dice.0.random_bool(0.5) {
            let (one, other) = (dice.person(), dice.person());
            steps.extend(dice.sitting(Step::Resit(one, other), &[one, other]));
        }
        steps.push(Step::Close);
        steps.extend(dice.several(1..5, Dice::after_closing));
        let other = dice.pick(&decided);
        steps.push(Step::SetRules(dice.pick(&[usual, usual, other])));
        steps.push(Step::Publish(stage));
        steps.extend(dice.pick::<&[_]>(&[
            &[Step::Show(0)],
            &[Step::Show(0)],
            &[Step::ShowLater],
            &[Step::Publish(Stage::Provisional), Step::Show(0)],
        ]));
        steps.push(dice.order());
        steps.extend(dice.several(0..3, Dice::after_closing));
    }
    steps
}

impl Dice {
    fn pick<T: Copy>(&mut self, among: &[T]) -> T {
        *among.choose(&mut self.0).unwrap()
    }

    fn person(&mut self) -> u32 {
        self.pick(&PEOPLE)
    }

    fn marks(&mut self) -> usize {
        self.pick(&[0, 1, 2, 3, 3])
    }

    fn several(&mut self, count: Range<usize>, draw: fn(&mut Self) -> Step) -> Vec<Step> {
        (0..self.0.random_range(count)).map(|_| draw(self)).collect()
    }

    fn order(&mut self) -> Step {
        let (id, other) = (self.person(), self.person());
        let [withhold, disqualify, reinstate] =
            [Hold::Withhold, Hold::Disqualify, Hold::Reinstate].map(|kind| Step::Order(kind, id));
        self.pick(&[
            withhold,
            disqualify,
            disqualify,
            reinstate,
            Step::Award(id),
            Step::AwardDuringSwap(id, other),
            Step::Annul(id),
            Step::Revoke,
        ])
    }

    fn at_desk(&mut self) -> Step {
        let (id, order) = (self.person(), self.order());
        let swap = Step::SwapNames(id, self.person());
        self.pick(&[
            order,
            order,
            order,
            swap,
            swap,
            Step::Register(id + 10),
            Step::ChangeCategory(id),
            Step::NewCode(id),
        ])
    }

    fn sitting(&mut self, opening: Step, people: &[u32]) -> Vec<Step> {
        let mut steps = vec![opening];
        for &id in people {
            let (begin, hand_in) = (Step::Begin(id, self.marks()), Step::HandIn(id, self.marks()));
            steps.extend(self.pick::<&[_]>(&[
                &[hand_in],
                &[hand_in],
                &[begin, hand_in],
                &[begin, hand_in],
                &[begin],
                &[],
            ]));
        }
        for _ in 0..self.0.random_range(1..6) {
            let id = self.pick(people);
            let (district, reopen) = (District::of(id), Step::Reopen(id, self.marks()));
            let mishaps = [
                self.at_desk(),
                Step::Cut(district),
                Step::Cut(district),
                Step::Heal(district),
                Step::OtherPaper(district),
                reopen,
                reopen,
                Step::AddTime(id),
                Step::ReplacePhoto(id),
            ];
            steps.insert(self.0.random_range(1..=steps.len()), self.pick(&mishaps));
        }
        steps.push(Step::Wait);
        steps
    }

    fn class_test(&mut self) -> Vec<Step> {
        use ClassAct::{
            EndEarly, Hide, MakeUp, NextTest, RenewSlip, ReplacePaper, ShareKey, ShowMarks, StartNow,
            UseSlips,
        };
        let mut steps = vec![Step::Class(UseSlips), Step::Class(RenewSlip(self.person()))];
        let (one, other) = (self.person(), self.person());
        for (opening, people) in [(StartNow, &PEOPLE[..]), (MakeUp(one, other), &[one, other])] {
            let mut sitting = self.sitting(Step::Class(opening), people);
            let last = sitting.len() - 1;
            sitting.insert(
                last,
                Step::Class(self.pick(&[EndEarly, EndEarly, Hide, ShowMarks])),
            );
            if self.0.random_bool(0.3) {
                sitting.insert(1, Step::Class(ReplacePaper));
            }
            steps.extend(sitting);
            steps.extend([
                Step::Close,
                Step::CorrectKey(self.0.random_range(0..3)),
                Step::Class(ShareKey),
            ]);
            steps.extend(self.several(0..3, Self::after_closing));
            steps.push(Step::Class(ShowMarks));
        }
        steps.extend([Hide, RenewSlip(one), NextTest].map(Step::Class));
        steps
    }

    fn after_closing(&mut self) -> Step {
        let id = self.person();
        let district = District::of(id);
        let all = [
            self.order(),
            self.at_desk(),
            Step::Heal(district),
            Step::Heal(district),
            Step::AdmitLogs(district),
            Step::AdmitAttempts(id),
            Step::AdmitSwap(id, self.person()),
            Step::WriteOff(district),
            Step::CorrectKey(self.0.random_range(0..3)),
            Step::SetRules(Papers::Undecided),
            Step::Publish(self.pick(&[Stage::Provisional, Stage::Interim, Stage::Correction])),
            Step::Show(self.0.random_range(0..2)),
            Step::Wait,
        ];
        self.pick(&all)
    }
}

impl Step {
    /// The variant's name.
    pub(super) fn kind(self) -> String {
        format!("{self:?}")
            .trim_start_matches("Class(")
            .trim_start_matches("Shift(")
            .trim_start_matches("Bank(")
            .chars()
            .take_while(char::is_ascii_alphabetic)
            .collect()
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Register(id) => write!(f, "One officer registers {id}"),
            Self::SwapNames(one, other) => write!(f, "One officer swaps the names of {one} and {other}"),
            Self::ChangeCategory(id) => write!(f, "One officer gives {id} another category"),
            Self::NewCode(id) => write!(f, "One officer gives {id} a new access code"),
            Self::Open(None) => write!(f, "A sitting opens for everybody"),
            Self::Open(Some(district)) => write!(f, "A sitting opens in {district:?}"),
            Self::OtherPaper(district) => write!(f, "{district:?} gets another paper"),
            Self::Resit(one, other) => write!(f, "A resit opens for {one} and {other}"),
            Self::Begin(id, right) => write!(f, "{id} begins, and has {right} of 3 right"),
            Self::HandIn(id, right) => write!(f, "{id} hands in with {right} of 3 right"),
            Self::Reopen(id, right) => write!(f, "The hall reopens for {id}, who gets {right} of 3 right"),
            Self::AddTime(id) => write!(f, "The hall gives {id} more time"),
            Self::ReplacePhoto(id) => write!(f, "The hall replaces the photo of {id}"),
            Self::Cut(district) => write!(f, "The line to {district:?} is cut"),
            Self::Heal(district) => write!(f, "The line to {district:?} is back"),
            Self::Class(act) => write!(f, "The officers take a class's short cut: {act:?}"),
            Self::Shift(act) => write!(f, "With the coming shifts: {act:?}"),
            Self::Bank(act) => write!(f, "With the bank: {act:?}"),
            Self::Wait => write!(f, "Half an hour passes"),
            Self::Close => write!(f, "The officers close the exam"),
            Self::AdmitLogs(district) => write!(f, "{district:?} delivers, and its logs are admitted"),
            Self::AdmitAttempts(id) => write!(f, "The district of {id} delivers, and only {id} is admitted"),
            Self::AdmitSwap(one, other) => write!(f, "An exception swaps the names of {one} and {other}"),
            Self::WriteOff(district) => write!(f, "The officers write off {district:?}'s last sitting"),
            Self::CorrectKey(index) => {
                write!(f, "The officers correct the first paper's key at index {index}")
            }
            Self::DropQuestion(index) => {
                write!(f, "The officers drop the first paper's question at index {index}")
            }
            Self::Order(kind, id) => write!(f, "The officers order the {kind} of {id}"),
            Self::Award(id) => write!(f, "The officers award {id} a mark"),
            Self::AwardDuringSwap(id, other) => {
                write!(f, "While an award to {id} waits, {other} gets that name")
            }
            Self::Annul(id) => write!(f, "The officers annul the last sitting of {id}"),
            Self::Revoke => write!(f, "The officers revoke the last award or annulment"),
            Self::SetRules(papers) => write!(f, "The officers set the rules, with the papers {papers:?}"),
            Self::Publish(stage) => write!(f, "The officers publish the {stage}"),
            Self::Show(0) => write!(f, "One officer puts the newest publication on the portal"),
            Self::Show(back) => write!(
                f,
                "One officer puts the newest publication but {back} on the portal"
            ),
            Self::ShowLater => write!(
                f,
                "One officer schedules the newest publication for 20 minutes later"
            ),
        }
    }
}
