//! Compares a programme's workbook and reports with the model. Of a round and its repeat, the best attempt counts.

use std::collections::BTreeMap;

use ops_api::publish::reports::{ExamsReport, Figure};
use reqwest::Method;

use super::{
    findings::{Breach, Case, View},
    model::{Due, Model, Test},
    rules::{Breaches, Seen, judge},
    steps::{Examiner, RoundNo, Student, TRAINERS, TestNo},
    world::World,
};

const STUDENTS: [Student; 5] = [1, 2, 3, 4, 5];

fn is_closed(test: &Test) -> bool {
    test.closed().next().is_some()
}

/// Returns a student's share of the marks in a test, unless it may be withheld.
fn sure_share(test: &Test, student: Student) -> Option<f64> {
    match test.due(student) {
        Due::Marks(marks) if !test.may_withhold(student) => Some(marks.share()),
        _ => None,
    }
}

impl Model {
    /// Returns a student's tests in a round and its repeat, the earlier first.
    pub(super) fn attempts(&self, original: RoundNo, student: Student) -> Vec<(TestNo, &Test)> {
        let own = self.tests.iter().filter(|(no, test)| {
            self.rounds[&(**no / 2)].original == original && test.slips.contains_key(&student)
        });
        own.map(|(no, test)| (*no, test)).collect()
    }

    /// Returns the rounds that have a closed test, without their repeats.
    fn rounds_with_marks(&self) -> Vec<RoundNo> {
        let closed = self
            .tests
            .iter()
            .filter(|(_, test)| is_closed(test) && test.owner == Examiner::Programme);
        let mut all: Vec<_> = closed.map(|(no, _)| self.rounds[&(no / 2)].original).collect();
        all.dedup();
        all
    }

    /// What is seen must be right for one attempt, and no other may be better.
    fn judge_best(
        &self,
        view: View,
        (round, student): (RoundNo, Student),
        seen: Seen,
    ) -> Option<(Breach, String)> {
        let all = self.attempts(round, student);
        let share = match seen {
            Seen::Marks(total, max) => total / max,
            Seen::Percent(percent) => percent / 100.0,
            Seen::Absent | Seen::Withheld | Seen::LeftOut => f64::MIN,
        };
        let is_planned = self
            .rounds
            .values()
            .any(|one| one.original == round && one.opens.is_some());
        let may_lack = all.is_empty() || is_planned || all.iter().any(|(_, test)| !is_closed(test));
        let fits = (may_lack && !matches!(seen, Seen::Marks(..) | Seen::Percent(_)))
            || all
                .iter()
                .any(|(_, test)| is_closed(test) && judge(view, test, student, seen).is_none());
        let is_beaten = all
            .iter()
            .any(|(_, test)| sure_share(test, student) > Some(share + 0.000_01));
        let due: Vec<_> = all.iter().map(|(_, test)| test.due(student)).collect();
        let details = format!("S{student} has {seen:?} in round {round}, whose attempts are {due:?}");
        (!fits || is_beaten).then_some((Breach::WrongMark(view), details))
    }

    /// Returns the index of the trainer with whom a student had their last closed test in these rounds.
    fn last_trainer(&self, rounds: &[RoundNo], student: Student) -> Option<u8> {
        let mut all = rounds.iter().flat_map(|round| self.attempts(*round, student));
        all.rfind(|(_, test)| is_closed(test)).map(|(no, _)| no % 2)
    }

    pub(super) fn cases_in_rounds(&self) -> Vec<Case> {
        let (rounds, mut cases) = (self.rounds_with_marks(), Vec::new());
        for student in STUDENTS {
            let mut trainers = Vec::new();
            for round in &rounds {
                let each = self.attempts(*round, student).into_iter();
                let sat: Vec<_> = each
                    .filter_map(|(no, test)| Some((no % 2, sure_share(test, student)?)))
                    .collect();
                trainers.extend(sat.last().map(|(trainer, _)| *trainer));
                if let [(_, first), (_, second)] = sat[..] {
                    cases.extend((second > first).then_some(Case::RepeatIsBetter));
                    cases.extend((second < first).then_some(Case::RepeatIsWorse));
                }
            }
            cases.extend((trainers.first() != trainers.last()).then_some(Case::GainAfterMove));
        }
        cases
    }
}

impl World {
    pub(super) async fn check_rounds(&self) -> Breaches {
        let rounds = self.model.rounds_with_marks();
        let mut found = self.check_round_workbook(&rounds).await;
        for round in &rounds {
            let figures = self.figures(Examiner::Programme.account(), &[*round]).await;
            for student in STUDENTS {
                let seen = figures
                    .get(&student)
                    .map_or(Seen::LeftOut, |own| Seen::Percent(own.percent));
                found.extend(self.model.judge_best(View::RoundReport, (*round, student), seen));
            }
        }
        if let [first, last] = rounds[..] {
            found.extend(self.check_gains([first, last]).await);
        }
        found
    }

    /// Returns each student's total in the report on one round, or on the gain between two.
    async fn figures(&self, who: &str, rounds: &[RoundNo]) -> BTreeMap<Student, Figure> {
        let names: Vec<_> = rounds
            .iter()
            .map(|no| self.model.rounds[no].name.as_str())
            .collect();
        let path = format!(
            "report?programme=fln&groups=person&rounds={}&gain={}",
            names.join(","),
            names.len() > 1
        );
        let found: ExamsReport = serde_json::from_value(self.board.get(who, &path).await.unwrap()).unwrap();
        let each = found.report.groups.into_iter();
        each.map(|row| {
            (
                row.group.name.trim_start_matches("Student ").parse().unwrap(),
                row.total,
            )
        })
        .collect()
    }

    /// Each trainer gets the gains of those who sat their last test with her, wherever they sat their first.
    async fn check_gains(&self, rounds: [RoundNo; 2]) -> Breaches {
        let (model, mut found) = (&self.model, Vec::new());
        for (index, trainer) in (0..).zip(TRAINERS) {
            // A trainer whom the list no longer names has no access.
            if !model.list.iter().flatten().any(|own| *own == Some(index)) {
                continue;
            }
            let figures = self.figures(trainer, &rounds).await;
            for student in STUDENTS {
                let judge = |round, seen| model.judge_best(View::RoundReport, (round, student), seen);
                match (
                    figures.get(&student),
                    model.last_trainer(&rounds, student) == Some(index),
                ) {
                    (Some(own), true) => {
                        found.extend(judge(rounds[0], own.before.map_or(Seen::LeftOut, Seen::Percent)));
                        found.extend(judge(rounds[1], Seen::Percent(own.percent)));
                    }
                    (None, true) => {
                        found.extend(judge(rounds[0], Seen::LeftOut).and(judge(rounds[1], Seen::LeftOut)));
                    }
                    (Some(own), false) => found.push((
                        Breach::AnothersMarks,
                        format!("{trainer} sees S{student}: {own:?}"),
                    )),
                    (None, false) => {}
                }
            }
        }
        found
    }

    async fn check_round_workbook(&self, rounds: &[RoundNo]) -> Breaches {
        let (who, route) = (Examiner::Programme.account(), "/api/v1/programmes/fln/marks");
        let csv = self
            .board
            .bytes(who, Method::GET, route, Vec::new())
            .await
            .unwrap();
        let (csv, mut found) = (String::from_utf8(csv).unwrap(), Vec::new());
        for student in STUDENTS {
            let row = csv.lines().find(|line| line.starts_with(&format!("S{student},")));
            let cells: Vec<_> = row.unwrap_or_default().split(',').skip(5).collect();
            for (index, round) in rounds.iter().enumerate() {
                let seen = match cells.get(4 * index..4 * index + 4) {
                    Some(["", _, _, "absent"]) => Seen::Absent,
                    Some(["", ..]) => Seen::Withheld,
                    Some([total, max, ..]) => Seen::Marks(total.parse().unwrap(), max.parse().unwrap()),
                    Some(_) | None => Seen::LeftOut,
                };
                found.extend(
                    self.model
                        .judge_best(View::RoundWorkbook, (*round, student), seen),
                );
            }
        }
        found
    }
}
