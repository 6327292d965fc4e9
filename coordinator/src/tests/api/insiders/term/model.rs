//! The second implementation: which key each paper has, which answers count, and the marks that follow. It must use
//! none of the product's code.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    findings::{Breach, Case},
    programme_acts::Round,
    questions::{File, Key, Question},
    steps::{Bank, Examiner, List, RoundNo, Showing, Student, TestNo},
};

pub(super) type Answers = BTreeMap<Question, usize>;

#[derive(Default)]
pub(super) struct Model {
    pub(super) tests: BTreeMap<TestNo, Test>,
    /// Each bank's present file, with the bank's number and its paper.
    pub(super) banks: BTreeMap<Bank, (File, u64, String)>,
    /// The oldest comes first.
    pub(super) rulings: Vec<Ruling>,
    /// `None` in a term without a programme.
    pub(super) list: Option<List>,
    pub(super) rounds: BTreeMap<RoundNo, Round>,
}

/// It decides which answers are right, whether the question counts, or both.
pub(super) struct Ruling {
    pub(super) owner: Examiner,
    pub(super) question: Question,
    pub(super) accepted: Option<BTreeSet<usize>>,
    pub(super) is_dropped: Option<bool>,
    pub(super) left_out: Option<TestNo>,
}

pub(super) struct Test {
    pub(super) owner: Examiner,
    pub(super) name: String,
    /// Where its questions came from, also by way of an earlier test.
    pub(super) bank: Option<Bank>,
    pub(super) is_drawn: bool,
    /// Whether it has to close by itself, unless its sitting's [`Closer`] says otherwise.
    pub(super) must_close: bool,
    /// Each student's candidate number and access code.
    pub(super) slips: BTreeMap<Student, (u32, String)>,
    /// The test's own sitting, and then its make-ups.
    pub(super) sittings: Vec<Sitting>,
    /// How marks were last shown.
    pub(super) shown: Option<Showing>,
    /// Whether a closing's marks may wait until the examiner shows them.
    pub(super) awaits_showing: bool,
}

#[derive(Default)]
pub(super) struct Sitting {
    pub(super) id: u32,
    pub(super) paper: String,
    /// In the paper's order.
    pub(super) items: Vec<Item>,
    pub(super) students: BTreeSet<Student>,
    pub(super) attempts: BTreeMap<Student, Attempt>,
    pub(super) phase: Phase,
    pub(super) ends: i64,
    /// Whether the exam server's line was cut before the sitting's end, and still is.
    pub(super) is_awaited: bool,
    pub(super) closer: Closer,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Phase {
    #[default]
    Planned,
    Running,
    Over,
    Closed,
}

/// Whether a sitting of a test that closes by itself does so.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Closer {
    #[default]
    Must,
    May,
    /// It must wait for the examiner, and closing would be this breach.
    MustNot(Breach),
}

#[derive(Clone)]
pub(super) struct Item {
    pub(super) no: u16,
    pub(super) question: Question,
    /// The answers that the options stand for, in their order. Empty for a text.
    pub(super) options: Vec<usize>,
    pub(super) file_key: Key,
    pub(super) key: Key,
}

#[derive(Default)]
pub(super) struct Attempt {
    /// What the exam server has acknowledged, the oldest first.
    pub(super) saves: Vec<Save>,
    pub(super) is_handed_in: bool,
}

pub(super) struct Save {
    pub(super) answers: Answers,
    pub(super) is_late: bool,
    pub(super) fate: Fate,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fate {
    AtExamServer,
    Counts,
    Undecided,
    NotCounted,
}

/// The marks that each question of an attempt brings and could bring, in halves and by its number in the paper.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Marks(pub(super) BTreeMap<u16, (Question, i64, i64)>);

/// What may be shown of one student in one test.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Due {
    Absent,
    Marks(Marks),
    /// The marks depend on a decision, or on answers that are known to be missing.
    Nothing,
}

impl Ruling {
    /// Returns the ruling that a question has exactly this key.
    pub(super) fn new(owner: Examiner, question: Question, key: Key) -> Self {
        Self {
            owner,
            question,
            accepted: Some(key.accepted),
            is_dropped: Some(key.is_dropped),
            left_out: None,
        }
    }

    fn applied_to(&self, key: &Key) -> Key {
        Key {
            accepted: self.accepted.as_ref().unwrap_or(&key.accepted).clone(),
            is_dropped: self.is_dropped.unwrap_or(key.is_dropped),
        }
    }
}

impl Marks {
    /// Returns the marks and their maximum on the questions that `is_wanted` accepts.
    pub(super) fn sum(&self, is_wanted: impl Fn(Question) -> bool) -> (f64, f64) {
        let wanted = self.0.values().filter(|(question, ..)| is_wanted(*question));
        let (total, max) = wanted.fold((0, 0), |sum, (_, own, max)| (sum.0 + own, sum.1 + max));
        (total as f64 / 2.0, max as f64 / 2.0)
    }

    pub(super) fn share(&self) -> f64 {
        let (total, max) = self.sum(|_| true);
        total / max
    }
}

impl Attempt {
    pub(super) fn has(&self, fate: Fate) -> bool {
        self.saves.iter().any(|save| save.fate == fate)
    }

    /// Returns the last answer to each question among the saves that `counts` accepts, or `None` if it accepts none.
    pub(super) fn answers(&self, counts: impl Fn(&Save) -> bool) -> Option<Answers> {
        let mut saves = self.saves.iter().filter(|save| counts(save)).peekable();
        saves.peek()?;
        Some(saves.flat_map(|save| save.answers.clone()).collect())
    }
}

impl Sitting {
    fn marks(&self, answers: &Answers) -> Marks {
        let each = self.items.iter().map(
            |Item {
                 no, question, key, ..
             }| {
                let (own, max) = match answers.get(question) {
                    _ if key.is_dropped => (0, 0),
                    Some(answer) if key.accepted.contains(answer) => (question.worth(), question.worth()),
                    Some(_) => (-question.penalty(), question.worth()),
                    None => (0, question.worth()),
                };
                (*no, (*question, own, max))
            },
        );
        Marks(each.collect())
    }

    /// Whether an attempt is on the sheets, or will be at the closing.
    pub(super) fn was_sat(&self) -> bool {
        self.attempts.values().any(|attempt| attempt.has(Fate::Counts))
    }

    pub(super) fn item(&self, question: Question) -> Option<&Item> {
        self.items.iter().find(|item| item.question == question)
    }
}

impl Test {
    pub(super) fn path(&self, rest: &str) -> String {
        format!("exams/{}/{rest}", self.name)
    }

    pub(super) fn closed(&self) -> impl DoubleEndedIterator<Item = &Sitting> + Clone {
        self.sittings.iter().filter(|one| one.phase == Phase::Closed)
    }

    pub(super) fn due(&self, student: Student) -> Due {
        // An attempt in a make-up replaces the earlier one.
        let marks = |counts: &dyn Fn(&Sitting, &Attempt, &Save) -> bool| {
            self.closed().rev().find_map(|sitting| {
                let attempt = sitting.attempts.get(&student)?;
                Some(sitting.marks(&attempt.answers(|save| counts(sitting, attempt, save))?))
            })
        };
        let sure = marks(&|_, _, save| save.fate == Fate::Counts);
        let possible = marks(&|sitting, attempt, save| match save.fate {
            Fate::Counts | Fate::Undecided => true,
            Fate::AtExamServer => sitting.is_awaited && !save.is_late,
            Fate::NotCounted => attempt.has(Fate::Undecided),
        });
        if sure == possible {
            sure.map_or(Due::Absent, Due::Marks)
        } else {
            Due::Nothing
        }
    }

    /// Returns the marks from the test's own sitting, if a make-up has been closed since.
    pub(super) fn marks_before_make_up(&self, student: Student) -> Option<Marks> {
        let first = self.closed().nth(1).and(self.sittings.first())?;
        let attempt = first.attempts.get(&student)?;
        Some(first.marks(&attempt.answers(|save| save.fate == Fate::Counts)?))
    }

    /// Whether answers of this student have reached the centre, and wait for the examiner.
    pub(super) fn is_undecided(&self, student: Student) -> bool {
        let mut attempts = self.closed().filter_map(|one| one.attempts.get(&student));
        attempts.any(|attempt| attempt.has(Fate::Undecided))
    }

    pub(super) fn may_withhold(&self, student: Student) -> bool {
        let is_awaited = |one: &Sitting| one.is_awaited && one.students.contains(&student);
        self.is_undecided(student) || self.closed().any(is_awaited)
    }

    /// Returns a question that two sat papers mark differently, as the later sitting's index and the earlier item. No
    /// marks are shown until the examiner settles that.
    pub(super) fn differing_key(&self) -> Option<(usize, Item)> {
        let sat = || self.closed().enumerate().filter(|(_, one)| one.was_sat());
        let earlier = sat().flat_map(|(_, one)| &one.items);
        earlier.filter(|item| !item.key.is_dropped).find_map(|item| {
            let differs = |other: &Item| !other.key.is_dropped && other.key != item.key;
            let (index, _) = sat().find(|(_, one)| one.item(item.question).is_some_and(differs))?;
            Some((index, item.clone()))
        })
    }
}

impl Model {
    pub(super) fn sittings(&mut self) -> impl Iterator<Item = &mut Sitting> {
        self.tests.values_mut().flat_map(|test| &mut test.sittings)
    }

    /// Returns the test that has the hall. Its last sitting is the running one.
    pub(super) fn running(&self) -> Option<TestNo> {
        self.all_running().first().copied()
    }

    /// A round's tests share the hall.
    pub(super) fn all_running(&self) -> Vec<TestNo> {
        let is_running = |test: &Test| test.sittings.iter().any(|one| one.phase == Phase::Running);
        self.tests
            .iter()
            .filter(|(_, test)| is_running(test))
            .map(|(no, _)| *no)
            .collect()
    }

    pub(super) fn running_for(&self, student: Student) -> Option<TestNo> {
        let mut all = self.all_running().into_iter();
        all.find(|no| self.tests[no].slips.contains_key(&student))
    }

    pub(super) fn last_sitting(&mut self, test: TestNo) -> Option<&mut Sitting> {
        self.tests.get_mut(&test)?.sittings.last_mut()
    }

    fn rulings_on(&self, owner: Examiner, question: Question) -> impl Iterator<Item = &Ruling> {
        let all = self.rulings.iter();
        all.filter(move |one| (one.owner, one.question) == (owner, question))
    }

    /// Whether a ruling has another key than `file` for one of its questions, so that the file may be refused.
    pub(super) fn contradicts(&self, owner: Examiner, file: File) -> bool {
        file.questions().any(|question| {
            let mut keys = self
                .rulings_on(owner, question)
                .filter_map(|one| one.accepted.as_ref());
            keys.any(|accepted| *accepted != file.key(question).accepted)
        })
    }

    /// Returns the key of a question in a new paper of `test`.
    pub(super) fn ruled_key(&self, test: TestNo, question: Question, file_key: &Key) -> Key {
        let all = self.rulings_on(self.tests[&test].owner, question);
        all.filter(|one| one.left_out != Some(test))
            .fold(file_key.clone(), |key, one| one.applied_to(&key))
    }

    /// Whether a test's marks wait because one of its questions has another key elsewhere, and no ruling decides.
    pub(super) fn is_key_in_doubt(&self, test: &Test) -> bool {
        let own = self.tests.values().filter(|other| other.owner == test.owner);
        let mut copies: Vec<_> = own
            .flat_map(Test::closed)
            .flat_map(|one| &one.items)
            .map(|item| (item.question, item.key.clone()))
            .collect();
        for (bank, (file, ..)) in &self.banks {
            let is_readable = *bank == Bank::Shared || test.owner == Examiner::Esha;
            copies.extend(
                file.questions()
                    .filter(|_| is_readable)
                    .map(|one| (one, file.key(one))),
            );
        }
        let is_in_doubt = |Item { question, key, .. }: &Item| {
            let mut others = copies.iter().filter(|(other, _)| other == question);
            others.any(|(_, other)| other.accepted != key.accepted)
                && self
                    .rulings_on(test.owner, *question)
                    .all(|one| one.accepted.is_none())
        };
        test.differing_key().is_some() || test.closed().flat_map(|one| &one.items).any(is_in_doubt)
    }

    /// Writes a ruling into all papers, and returns the cases that it met. `source` is the item on which it was made.
    pub(super) fn rule(&mut self, ruling: Ruling, source: Option<(TestNo, &Item)>) -> BTreeSet<Case> {
        let mut cases = BTreeSet::new();
        for (no, test) in &mut self.tests {
            for Sitting { items, phase, .. } in &mut test.sittings {
                let differs = |item: &&mut Item| {
                    item.question == ruling.question && item.key != ruling.applied_to(&item.key)
                };
                let Some(item) = items.iter_mut().find(differs) else {
                    continue;
                };
                if test.owner != ruling.owner {
                    cases.insert(Case::RulingSparesOtherExaminer);
                } else if ruling.left_out == Some(*no) {
                    cases.insert(Case::RulingSparesLeftOutTest);
                } else {
                    item.key = ruling.applied_to(&item.key);
                    let met = [
                        (
                            source.is_some_and(|(own, _)| own != *no) && *phase == Phase::Closed,
                            Case::RulingReachesClosedTest,
                        ),
                        (*phase == Phase::Planned, Case::RulingReachesPlannedTest),
                        (
                            test.owner == Examiner::Programme
                                && source.is_some_and(|(own, _)| own / 2 != *no / 2),
                            Case::RulingReachesRound,
                        ),
                        (
                            source.is_some_and(|(_, own)| own.options != item.options),
                            Case::RulingReachesOtherOrder,
                        ),
                        (test.shown == Some(Showing::MarksOnly), Case::RulingAfterMarksOnly),
                        (test.shown == Some(Showing::WithAnswers), Case::RulingAfterAnswers),
                    ];
                    cases.extend(
                        met.into_iter()
                            .filter(|(is_met, _)| *is_met)
                            .map(|(_, case)| case),
                    );
                }
            }
        }
        self.rulings.push(ruling);
        cases
    }
}
