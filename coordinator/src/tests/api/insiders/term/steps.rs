//! What can happen in a term, and random sequences of it in a plausible order.

mod programme;

use std::fmt;

use rand::{RngExt as _, SeedableRng as _, rngs::StdRng, seq::IndexedRandom as _};

pub(super) use self::programme::{List, RoundNo, TRAINERS};
use super::questions::{File, QUESTIONS};

/// A test's place in the term. Steps name it, so they keep their meaning while others are left out.
pub(super) type TestNo = u8;
/// The number in a student's ID. Both examiners' lists have the same IDs and names.
pub(super) type Student = u8;
/// The seed of what a student answers.
pub(super) type Luck = u8;

pub(super) const CLASS: [Student; 4] = [1, 2, 3, 4];
pub(super) const LATECOMER: Student = 5;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Examiner {
    Esha,
    Farid,
    /// Its manager acts for it.
    Programme,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Bank {
    /// Esha's.
    Own,
    Shared,
}

/// Where a test's questions come from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Source {
    Upload(File),
    Whole(Bank),
    Draw(Bank),
    /// In a programme, the number is that of a round.
    PostTest(TestNo),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Closing {
    ByItself,
    ByHand,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Correction {
    OtherKey,
    Spelling,
    Drop,
    Reversal,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Showing {
    MarksOnly,
    WithAnswers,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Decision {
    Count,
    LeaveOut,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum MakeUpPaper {
    Same,
    Drawn,
}

/// The examiner's choice when two copies of a question have different keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Right {
    Older,
    Newer,
}

/// One act. [`fmt::Display`] says what each variant and its fields mean.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Step {
    SaveBank(Bank, File, Right),
    Plan(TestNo, Examiner, Source, Closing),
    Start(TestNo),
    MakeUp(TestNo, Student, MakeUpPaper),
    Answer(Student, Luck),
    HandIn(Student, Luck),
    TimeEnds,
    Wait,
    Late(TestNo, Student, Luck),
    Cut,
    Heal,
    PowerCut,
    GiveTime(TestNo),
    Restore(Option<Luck>),
    Close(TestNo),
    Show(TestNo, Showing),
    Rule(TestNo, Correction, usize, Option<TestNo>),
    ChooseKeys(TestNo, Right),
    Decide(TestNo, Decision),
    Import(List),
    PlanRound(RoundNo, Source),
    Repeat(RoundNo, RoundNo),
    OpenRound(RoundNo),
    EndTerm,
}

const CORRECTIONS: [Correction; 4] = [
    Correction::OtherKey,
    Correction::Spelling,
    Correction::Drop,
    Correction::Reversal,
];
const SHOWINGS: [Showing; 2] = [Showing::MarksOnly, Showing::WithAnswers];
const RIGHTS: [Right; 2] = [Right::Older, Right::Newer];
const DECISIONS: [Decision; 2] = [Decision::Count, Decision::LeaveOut];

/// Draws a term's steps.
struct Dice {
    random: StdRng,
    steps: Vec<Step>,
    /// The owners of the tests that are planned so far, by [`TestNo`].
    owners: Vec<Examiner>,
}

/// Returns a term of three tests of Esha's and one of Farid's, or for every sixth seed a programme's.
pub(super) fn generate(seed: u64) -> Vec<Step> {
    let mut dice = Dice {
        random: StdRng::seed_from_u64(seed),
        steps: Vec::new(),
        owners: Vec::new(),
    };
    if seed % 6 == 5 {
        return dice.programme();
    }
    for bank in [Bank::Own, Bank::Shared] {
        let file = dice.file();
        dice.steps.push(Step::SaveBank(bank, file, Right::Older));
    }
    let farids = dice.random.random_range(0..3);
    for test in 0..4 {
        let ahead = u8::from(test < 3 && dice.random.random_bool(0.5));
        for next in dice.owners.len() as u8..=test + ahead {
            dice.plan(
                next,
                if next == farids {
                    Examiner::Farid
                } else {
                    Examiner::Esha
                },
            );
        }
        dice.steps.push(Step::Start(test));
        dice.sitting(test);
        if dice.random.random_bool(0.3) {
            let paper = dice.pick(&[MakeUpPaper::Same, MakeUpPaper::Drawn, MakeUpPaper::Drawn]);
            let student = dice.pick(&CLASS);
            dice.steps.push(Step::MakeUp(test, student, paper));
            dice.maybe(0.4, |dice| dice.ruling(test));
            dice.sitting(test);
        }
    }
    dice.steps.push(Step::EndTerm);
    dice.steps
}

impl Dice {
    fn pick<T: Copy>(&mut self, all: &[T]) -> T {
        *all.choose(&mut self.random).unwrap()
    }

    fn maybe(&mut self, chance: f64, draw: impl FnOnce(&mut Self) -> Step) {
        if self.random.random_bool(chance) {
            let step = draw(self);
            self.steps.push(step);
        }
    }

    fn file(&mut self) -> File {
        let [lacks, differs, turn] = [1, 3, 1].map(|times| self.random.random_range(0..times * QUESTIONS));
        File { lacks, differs, turn }
    }

    fn plan(&mut self, test: TestNo, owner: Examiner) {
        let bank = match owner {
            Examiner::Esha => self.pick(&[Bank::Own, Bank::Own, Bank::Shared]),
            Examiner::Farid | Examiner::Programme => Bank::Shared,
        };
        let mut sources = vec![
            Source::Upload(self.file()),
            Source::Whole(bank),
            Source::Draw(bank),
        ];
        if let Some(earlier) = self.owners.iter().rposition(|one| *one == owner) {
            sources.push(Source::PostTest(earlier as TestNo));
        }
        let closing = self.pick(&[Closing::ByItself, Closing::ByItself, Closing::ByHand]);
        let source = self.pick(&sources);
        self.steps.push(Step::Plan(test, owner, source, closing));
        self.owners.push(owner);
    }

    fn answers(&mut self, chance: f64) {
        for student in CLASS {
            let step = self.pick(&[Step::Answer, Step::HandIn]);
            self.maybe(chance, |dice| step(student, dice.random.random()));
        }
    }

    fn late(&mut self, test: TestNo) -> Step {
        Step::Late(test, self.pick(&CLASS), self.random.random())
    }

    fn ruling(&mut self, last: TestNo) -> Step {
        let test = self.random.random_range(0..=last);
        let other = self.random.random_range(0..self.owners.len()) as TestNo;
        let is_own = other != test && self.owners[usize::from(other)] == self.owners[usize::from(test)];
        let left_out = (is_own && self.random.random_bool(0.6)).then_some(other);
        let question = self.random.random_range(0..QUESTIONS);
        Step::Rule(test, self.pick(&CORRECTIONS), question, left_out)
    }

    /// From the first answer until the examiner turns to her next test.
    fn sitting(&mut self, test: TestNo) {
        self.answers(0.75);
        match self.random.random_range(0..10) {
            0 | 1 => {
                self.steps.push(Step::Cut);
                self.answers(0.7);
            }
            2 | 3 => {
                self.steps.push(Step::PowerCut);
                self.maybe(0.5, |_| Step::GiveTime(test));
                self.answers(0.7);
            }
            4 => {
                let latecomer = self.random.random_bool(0.6).then(|| self.random.random());
                self.steps.push(Step::Restore(latecomer));
            }
            _ => {}
        }
        self.steps.push(Step::TimeEnds);
        self.maybe(0.3, |dice| dice.late(test));
        self.maybe(0.3, |_| Step::Heal);
        self.maybe(0.8, |_| Step::Wait);
        self.maybe(0.9, |_| Step::Close(test));
        self.maybe(0.3, |dice| dice.late(test));
        self.maybe(0.7, |dice| Step::ChooseKeys(test, dice.pick(&RIGHTS)));
        self.maybe(0.6, |dice| Step::Show(test, dice.pick(&SHOWINGS)));
        self.maybe(0.3, |dice| dice.late(test));
        self.maybe(0.3, |dice| dice.ruling(test));
        self.steps.push(Step::Heal);
        self.maybe(0.7, |dice| Step::Decide(test, dice.pick(&DECISIONS)));
        self.maybe(0.2, |dice| dice.late(test));
        for chance in [0.8, 0.5] {
            self.maybe(chance, |dice| dice.ruling(test));
        }
        self.maybe(0.3, |dice| {
            Step::SaveBank(
                dice.pick(&[Bank::Own, Bank::Own, Bank::Shared]),
                dice.file(),
                dice.pick(&RIGHTS),
            )
        });
    }
}

impl Step {
    /// Names the step without its people, tests and questions.
    pub(super) fn kind(self) -> String {
        let variant = |text: String| text.split('(').next().unwrap().to_owned();
        let detail = match self {
            Self::SaveBank(bank, ..) => format!("{bank:?}"),
            Self::Plan(_, _, Source::Whole(bank), _) => format!("Whole{bank:?}"),
            Self::Plan(_, _, Source::Draw(bank), _) => format!("Draw{bank:?}"),
            Self::Plan(_, _, source, _) => variant(format!("{source:?}")),
            Self::MakeUp(_, _, paper) => format!("{paper:?}"),
            Self::Restore(Some(_)) => "Latecomer".into(),
            Self::Show(_, showing) => format!("{showing:?}"),
            Self::Rule(_, correction, ..) => format!("{correction:?}"),
            Self::Decide(_, decision) => format!("{decision:?}"),
            _ => String::new(),
        };
        variant(format!("{self:?}")) + &detail
    }

    /// Returns every kind of step that can be drawn, most of them many times.
    pub(super) fn kinds() -> impl Iterator<Item = String> {
        (0..100).flat_map(generate).map(Self::kind)
    }
}

impl Examiner {
    pub(super) fn account(self) -> &'static str {
        match self {
            Self::Esha => "esha",
            Self::Farid => "farid",
            Self::Programme => "meera",
        }
    }

    /// Returns the path of an operation on all corrections of this owner.
    pub(super) fn corrections(self, rest: &str) -> String {
        let query = if self == Self::Programme {
            "?programme=fln"
        } else {
            ""
        };
        format!("corrections{rest}{query}")
    }
}

impl fmt::Display for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Upload(file) => write!(f, "from {file}"),
            Self::Whole(bank) => write!(f, "of the whole bank {bank:?}"),
            Self::Draw(bank) => write!(f, "drawn from the bank {bank:?}"),
            Self::PostTest(earlier) => write!(f, "as the post-test of test {earlier}"),
        }
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::SaveBank(bank, file, right) => write!(
                f,
                "The bank {bank:?} gets {file}. Against a ruling, the {right:?} key is right"
            ),
            Self::ChooseKeys(test, right) => write!(
                f,
                "Where keys disagree, the owner of test {test} chooses the {right:?} one"
            ),
            Self::Plan(test, owner, source, closing) => {
                write!(
                    f,
                    "{owner:?} plans test {test} {source}, to be closed {closing:?}"
                )
            }
            Self::Start(test) => write!(f, "Test {test} starts"),
            Self::MakeUp(test, student, paper) => write!(
                f,
                "A make-up of test {test} starts for S{student} and the absentees, with the {paper:?} paper"
            ),
            Self::Answer(student, _) => write!(f, "S{student} answers, and does not hand in"),
            Self::HandIn(student, _) => write!(f, "S{student} answers and hands in"),
            Self::TimeEnds => write!(f, "The time ends"),
            Self::Wait => write!(f, "16 minutes pass"),
            Self::Late(test, student, _) => write!(
                f,
                "Late answers arrive in test {test}, of S{student} or the next who did not hand in"
            ),
            Self::Cut => write!(f, "The exam server's line is cut"),
            Self::Heal => write!(f, "The line is back"),
            Self::PowerCut => write!(
                f,
                "The exam server is off while the time ends, and then starts again"
            ),
            Self::GiveTime(test) => write!(f, "The invigilator gives the lost time of test {test} back"),
            Self::Restore(None) => write!(f, "The main server is restored from a backup, and a day passes"),
            Self::Restore(Some(_)) => write!(
                f,
                "After a backup, S{LATECOMER} is added and sits. The main server is restored, and a day passes"
            ),
            Self::Close(test) => write!(f, "Test {test} is closed by hand, even without missing answers"),
            Self::Show(test, showing) => write!(f, "The marks of test {test} are shown {showing:?}"),
            Self::Rule(test, correction, question, left_out) => {
                write!(
                    f,
                    "In test {test}, #{question} or the next that fits gets the ruling {correction:?}"
                )?;
                left_out.map_or(Ok(()), |other| write!(f, ", which leaves test {other} out"))
            }
            Self::Decide(test, decision) => {
                write!(
                    f,
                    "The examiner decides about the late answers in test {test}: {decision:?}"
                )
            }
            Self::Import(list) => write!(f, "The programme's list gives S1 to S5 the trainers {list:?}"),
            Self::PlanRound(round, source) => write!(f, "The programme plans round {round} {source}"),
            Self::Repeat(round, of) => write!(
                f,
                "Round {round} repeats round {of} for those absent or below 60 %"
            ),
            Self::OpenRound(round) => write!(f, "Round {round} opens, from test {} on", 2 * round),
            Self::EndTerm => write!(f, "The examiners close, decide and show whatever waits for them"),
        }
    }
}
