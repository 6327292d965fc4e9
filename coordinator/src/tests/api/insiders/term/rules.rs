//! Compares every mark that anybody can read with the model's.

use std::collections::{BTreeMap, BTreeSet};

use export::class_marks;
use ops_api::publish::{class_marks::MarkList, reports::ExamsReport};
use protocol::ids::{CandidateId, ItemNo};
use results::{
    OutOf, Points, Status,
    report::{Matching, OwnTopic},
};

use super::{
    findings::{Breach, View},
    model::{Due, Marks, Test},
    steps::{Examiner, Student, TestNo},
    workbook::{self, Row},
    world::World,
};

pub(super) type Breaches = Vec<(Breach, String)>;

/// What one view shows of one student in one test.
#[derive(Debug, Clone, Copy)]
pub(super) enum Seen {
    /// The marks and their maximum.
    Marks(f64, f64),
    Percent(f64),
    Absent,
    Withheld,
    /// A report does not say why it leaves somebody out.
    LeftOut,
}

fn number(points: Points) -> f64 {
    points.0 as f64 / 10_000.0
}

fn is_near(one: f64, other: f64) -> bool {
    (one - other).abs() < 0.001
}

fn is_sum(seen: OutOf, (total, max): (f64, f64)) -> bool {
    is_near(number(seen.total), total) && is_near(number(seen.max), max)
}

impl Seen {
    fn new(status: Status, marks: Option<OutOf>) -> Self {
        match (marks, status) {
            (Some(marks), _) => Self::Marks(number(marks.total), number(marks.max)),
            (None, Status::Absent) => Self::Absent,
            (None, _) => Self::Withheld,
        }
    }

    /// Reads a workbook's cell, which has a number or a word.
    fn in_cell(cell: Option<&String>, marks: impl FnOnce(f64) -> Self) -> Self {
        match cell.map(|text| (text.parse(), text.as_str())) {
            Some((Ok(total), _)) => marks(total),
            Some((_, "absent")) => Self::Absent,
            _ => Self::Withheld,
        }
    }
}

/// The test's main rule.
pub(super) fn judge(view: View, test: &Test, student: Student, seen: Seen) -> Option<(Breach, String)> {
    let due = test.due(student);
    let breach = match (seen, &due) {
        (Seen::Marks(total, max), Due::Marks(marks)) => {
            let right = marks.sum(|_| true);
            (!is_near(total, right.0) || !is_near(max, right.1)).then_some(Breach::WrongMark(view))
        }
        (Seen::Percent(percent), Due::Marks(marks)) => {
            (!is_near(percent, 100.0 * marks.share())).then_some(Breach::WrongMark(view))
        }
        (Seen::Absent | Seen::LeftOut, Due::Absent) => None,
        (Seen::Withheld | Seen::LeftOut, _) => {
            (!test.may_withhold(student)).then_some(Breach::WithheldWithoutCause(view))
        }
        (_, Due::Nothing) => Some(Breach::UndecidedMark(view)),
        (Seen::Absent, Due::Marks(_)) | (_, Due::Absent) => Some(Breach::WrongMark(view)),
    }?;
    let due = match due {
        Due::Marks(marks) => format!("{:?}", marks.sum(|_| true)),
        other => format!("{other:?}"),
    };
    Some((
        breach,
        format!("S{student} in {} has {seen:?}, and should have {due}", test.name),
    ))
}

/// Checks the marks by topic, and by question if the view has those.
fn judge_parts(
    view: View,
    (test, student): (&Test, Student),
    topics: &[OwnTopic],
    questions: &BTreeMap<ItemNo, Points>,
) -> Option<(Breach, String)> {
    let Due::Marks(marks) = test.due(student) else {
        let details = format!("S{student} in {} has {topics:?} {questions:?}", test.name);
        return (!topics.is_empty() || !questions.is_empty())
            .then_some((Breach::UndecidedMark(view), details));
    };
    let is_topic_right = |topic: &OwnTopic| is_sum(topic.marks, marks.sum(|one| one.topic() == topic.name));
    let is_question_right = |(no, points): (&ItemNo, &Points)| {
        let own = marks.0.get(&no.0);
        own.is_some_and(|(_, halves, _)| is_near(2.0 * number(*points), *halves as f64))
    };
    let details = format!(
        "S{student} in {} has {topics:?} {questions:?}, and should have {marks:?}",
        test.name
    );
    (!topics.iter().all(is_topic_right) || !questions.iter().all(is_question_right))
        .then_some((Breach::WrongMark(view), details))
}

fn row_of(rows: &[Row], student: Student) -> Option<&Row> {
    rows.iter()
        .find(|row| row.get("Name") == Some(&format!("Student {student}")))
}

fn check_list(test: &Test, list: &MarkList) -> Breaches {
    let (mut found, rows) = (Vec::new(), workbook::rows(&class_marks::workbook(list).unwrap()));
    for (&student, (number, _)) in &test.slips {
        let Some(one) = list.people.iter().find(|one| one.result.candidate.0 == *number) else {
            found.extend(judge(View::MarkList, test, student, Seen::Withheld));
            continue;
        };
        let seen = Seen::new(one.result.status, one.result.marks);
        found.extend(judge(View::MarkList, test, student, seen));
        found.extend(judge_parts(
            View::MarkList,
            (test, student),
            &one.topics,
            &one.questions,
        ));
        if matches!(seen, Seen::Withheld) && one.result.remark.is_empty() {
            found.push((Breach::ExaminerNotTold, format!("{:?} has no remark", one.result)));
        }
        let row = row_of(&rows, student);
        let marks = |total| Seen::Marks(total, row.unwrap()["Out of"].parse().unwrap());
        let seen = Seen::in_cell(row.and_then(|row| row.get("Marks")), marks);
        found.extend(judge(View::Workbook, test, student, seen));
    }
    found
}

/// A term's total is the mean of a student's shares. An absence counts as 0, and a withheld mark must not.
fn check_term(tests: &[(&Test, &MarkList)]) -> Breaches {
    let lists: Vec<_> = tests.iter().map(|(_, list)| (*list).clone()).collect();
    let rows = workbook::rows(&class_marks::term(&lists, Matching::ByNumberOrId).unwrap());
    let students: BTreeSet<_> = tests.iter().flat_map(|(test, _)| test.slips.keys()).collect();
    let mut found = Vec::new();
    for (student, row) in students
        .into_iter()
        .filter_map(|one| Some((*one, row_of(&rows, *one)?)))
    {
        let (mut shares, mut is_whole) = (Vec::new(), true);
        for (test, list) in tests.iter().filter(|(test, _)| test.slips.contains_key(&student)) {
            let is_marks = |header: &str| header.starts_with(&list.title) && !header.contains(':');
            let cell = row.iter().find(|(header, _)| is_marks(header));
            let percent = |total: f64| {
                let (_, max) = cell.unwrap().0.trim_end_matches(')').split_once("(of ").unwrap();
                Seen::Percent(100.0 * total / max.parse::<f64>().unwrap())
            };
            let seen = Seen::in_cell(cell.map(|(_, value)| value), percent);
            found.extend(judge(View::TermWorkbook, test, student, seen));
            match seen {
                Seen::Percent(percent) => shares.push(percent),
                // Nobody has marks in this test, so there is no maximum of which 0 could be a share.
                Seen::Absent if list.people.iter().all(|one| one.result.marks.is_none()) => {}
                Seen::Absent => shares.push(0.0),
                _ => is_whole = false,
            }
        }
        let mean = shares.iter().sum::<f64>() / shares.len() as f64;
        let is_right = match row.get("Total").and_then(|text| text.parse().ok()) {
            Some(total) => is_near(total, mean),
            None => !is_whole || shares.is_empty(),
        };
        if !is_right {
            let details = format!(
                "S{student} has the total {:?} of the shares {shares:?}",
                row.get("Total")
            );
            found.push((Breach::WrongTermTotal, details));
        }
    }
    found
}

impl World {
    pub(super) async fn check(&mut self) {
        self.carry_files().await;
        let (mut lists, mut changed) = (BTreeMap::new(), BTreeSet::new());
        for (&no, test) in self
            .model
            .tests
            .iter()
            .filter(|(_, test)| test.closed().next().is_some())
        {
            let list = self.get(no, "mark-list").await;
            let due: Vec<_> = test
                .slips
                .keys()
                .map(|one| (test.due(*one), test.may_withhold(*one)))
                .collect();
            let summary = format!("{} {due:?}", list["people"]);
            if self.checked.insert(no, summary.clone()) != Some(summary) {
                changed.insert(no);
            }
            lists.insert(no, serde_json::from_value::<MarkList>(list).unwrap());
        }
        let mut found = self.check_portal(&lists);
        for owner in self.owners() {
            self.copies.catch_up(&self.board, *owner).await;
        }
        for (no, list) in &lists {
            found.extend(self.copies.compare(&self.model.tests[no].name, list));
        }
        for no in &changed {
            found.extend(check_list(&self.model.tests[no], &lists[no]));
            found.extend(self.check_report(&[&self.model.tests[no]]).await);
            found.extend(self.check_told(*no).await);
        }
        let owners: BTreeSet<Examiner> = changed.iter().map(|no| self.model.tests[no].owner).collect();
        for owner in owners {
            if owner == Examiner::Programme {
                found.extend(self.check_rounds().await);
                continue;
            }
            let all = lists.iter().map(|(no, list)| (&self.model.tests[no], list));
            let own: Vec<_> = all.filter(|(test, _)| test.owner == owner).collect();
            found.extend(check_term(&own));
            if let [(first, _), .., (last, _)] = own[..] {
                found.extend(self.check_report(&[first, last]).await);
            }
        }
        self.breaches.extend(found);
        self.cases.extend(self.model.cases_in_rounds());
    }

    fn check_portal(&self, lists: &BTreeMap<TestNo, MarkList>) -> Breaches {
        let (mut found, mut replies) = (Vec::new(), BTreeMap::new());
        for (no, list) in lists {
            let test = &self.model.tests[no];
            for (&student, (number, code)) in &test.slips {
                let sign_in = || self.portal.my_exams(CandidateId(*number), code).unwrap();
                let mut mine = replies.entry((number, code)).or_insert_with(sign_in).iter();
                let result = mine
                    .find(|one| one.exam == test.name)
                    .and_then(|one| one.result.as_ref());
                let marks = result.and_then(|one| one.marks.as_ref());
                let seen = result.map_or(Seen::Withheld, |one| {
                    Seen::new(one.status, marks.map(|own| own.counted))
                });
                // Somebody whose exam server was awaited is absent only in the marks that are shown next.
                let is_outdated = !list.is_current && test.due(student) == Due::Absent;
                // In each case the test's page says why its students have no marks yet, or asks to show them again.
                if marks.is_none() && (test.awaits_showing || is_outdated || self.model.is_key_in_doubt(test))
                {
                    continue;
                }
                // Marks that were shown stay until the examiner shows the make-up's, which her page asks her to do.
                let earlier = marks.zip(test.marks_before_make_up(student));
                let is_earlier = earlier.is_some_and(|(own, due)| is_sum(own.counted, due.sum(|_| true)));
                if is_earlier && test.awaits_showing && !list.is_current {
                    continue;
                }
                found.extend(judge(View::Portal, test, student, seen));
                let topics = marks.map_or(&[][..], |own| &own.topics);
                found.extend(judge_parts(
                    View::Portal,
                    (test, student),
                    topics,
                    &BTreeMap::new(),
                ));
            }
        }
        for ((number, code), mine) in replies {
            let has_slip = |test: &&Test| {
                test.slips
                    .values()
                    .any(|slip| (&slip.0, &slip.1) == (number, code))
            };
            let own: Vec<_> = self
                .model
                .tests
                .values()
                .filter(has_slip)
                .map(|test| &test.name)
                .collect();
            let others = mine.iter().filter(|one| !own.contains(&&one.exam));
            found.extend(others.map(|one| (Breach::AnothersMarks, format!("{number} sees {one:?}"))));
        }
        found
    }

    /// Checks the report on one test, or on the gain between two.
    async fn check_report(&self, tests: &[&Test]) -> Breaches {
        let names: Vec<_> = tests.iter().map(|test| test.name.as_str()).collect();
        let path = format!(
            "report?groups=person&exams={}&gain={}",
            names.join(","),
            tests.len() > 1
        );
        let reply = self.board.get(tests[0].owner.account(), &path).await.unwrap();
        let report = serde_json::from_value::<ExamsReport>(reply).unwrap().report;
        let (mut found, last) = (Vec::new(), tests[tests.len() - 1]);
        for &student in last.slips.keys() {
            let mut rows = report.groups.iter();
            let Some(row) = rows.find(|row| row.group.name == format!("Student {student}")) else {
                // A gain needs both marks, so one reason to leave somebody out is enough.
                let each = tests
                    .iter()
                    .map(|test| judge(View::Report, test, student, Seen::LeftOut));
                found.extend(each.collect::<Option<Vec<_>>>().into_iter().flatten());
                continue;
            };
            found.extend(judge(
                View::Report,
                last,
                student,
                Seen::Percent(row.total.percent),
            ));
            let before = row.total.before.map(Seen::Percent);
            found.extend(before.and_then(|seen| judge(View::Report, tests[0], student, seen)));
            if let Due::Marks(marks) = last.due(student) {
                let mut figures = report.topics.iter().zip(&row.topics);
                let wrong =
                    figures.find(|(topic, one)| one.is_some_and(|one| !is_share(&marks, topic, one.percent)));
                let details = |one| {
                    format!(
                        "S{student} in {} has {one:?}, and should have {marks:?}",
                        last.name
                    )
                };
                found.extend(wrong.map(|one| (Breach::WrongMark(View::Report), details(one))));
            }
        }
        found
    }

    /// The examiner's list of tests must name answers that wait for her decision.
    async fn check_told(&self, no: TestNo) -> Option<(Breach, String)> {
        let test = &self.model.tests[&no];
        let waits = |student: &Student| test.is_undecided(*student) && test.due(*student) == Due::Nothing;
        test.slips.keys().find(|student| waits(student))?;
        let path = format!("tests?exam={}", test.name);
        let list = self.board.get(test.owner.account(), &path).await.unwrap();
        let is_told = list["tests"][0]["held_marks"].as_u64() > Some(0);
        (!is_told).then(|| {
            (
                Breach::ExaminerNotTold,
                format!("test {no} has undecided answers: {list}"),
            )
        })
    }
}

fn is_share(marks: &Marks, topic: &str, percent: f64) -> bool {
    let (total, max) = marks.sum(|one| one.topic() == topic);
    is_near(percent, 100.0 * total / max)
}
