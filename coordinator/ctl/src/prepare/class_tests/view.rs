//! The tables that `parikshactl test` prints.

use std::fmt::Write;

use ops_api::{
    access::examiners::{TestList, TestRow},
    close::endings::Ending,
    prepare::{
        class_tests::{BatchAttendance, ClassTestPlan},
        exams::ExamStep,
    },
    publish::{class_marks::QuestionExplanation, held_marks::HeldMarks, results::ExamResult},
};
use papers::plural::counted;
use serde::Serialize;

use crate::{
    output::{printable, table},
    times,
};

/// What `test show --json` prints.
#[derive(Serialize)]
pub(super) struct Shown {
    #[serde(flatten)]
    pub(super) test: TestRow,
    pub(super) ending: Ending,
    pub(super) attendance: Vec<BatchAttendance>,
    pub(super) held: Vec<HeldMarks>,
}

pub(super) fn list(list: &TestList) -> String {
    let row = |one: &TestRow| {
        let state = match one.step {
            _ if one.is_blocked => "the board has that day",
            _ if one.held_marks > 0 => "marks are being checked: see `test show`",
            _ if one.waits_for_examiner => "waits for its examiner",
            ExamStep::Running => "running",
            ExamStep::Over | ExamStep::Closing => "over",
            ExamStep::Closed => "closed",
            _ => "planned",
        };
        vec![
            one.name.clone(),
            one.title.clone(),
            one.owner.clone().unwrap_or_default(),
            one.district.clone(),
            one.batches
                .first()
                .map_or_default(|first| times::shown(first.opens)),
            // The number is 0 for an account that may not know it.
            Some(one.registered)
                .filter(|count| *count > 0)
                .map_or_default(|count| count.to_string()),
            state.to_owned(),
        ]
    };
    let header = [
        "test", "title", "examiner", "district", "opens", "people", "state",
    ];
    let rows = table(&header, list.tests.iter().map(row));
    let tests = format!("{rows}\n{} of {}", list.tests.len(), list.total);
    if list.rounds.is_empty() {
        return tests;
    }
    let rounds = list.rounds.iter().map(|one| {
        vec![
            one.name.programme.clone(),
            one.name.round.clone(),
            one.name.title.clone(),
            times::shown(one.opens),
            times::shown(one.ends),
            one.tests.to_string(),
        ]
    });
    let header = ["programme", "round", "title", "opens", "ends", "tests"];
    format!("{}\n\n{tests}", table(&header, rounds))
}

pub(super) fn explanations(all: &[QuestionExplanation]) -> String {
    if all.is_empty() {
        return "its file has no explanations".into();
    }
    let mut lines = Vec::new();
    for one in all {
        lines.push(format!(
            "{}, question {}: {}",
            one.paper,
            one.item,
            printable(&one.question)
        ));
        if one.is_outdated {
            lines.push("  NOT SHOWN, because the key was corrected:".into());
        }
        let own = one.text.values().flat_map(|text| text.lines());
        lines.extend(own.map(|line| format!("  {}", printable(line))));
    }
    lines.join("\n")
}

pub(super) fn one(shown: &Shown) -> String {
    let (test, ending) = (&shown.test, &shown.ending);
    let rows = test.batches.iter().map(|batch| {
        vec![
            batch.sitting.to_string(),
            batch.title.clone(),
            times::shown(batch.opens),
            times::shown(batch.closes),
            if batch.is_blocked {
                "cannot start: the board has that day"
            } else {
                ""
            }
            .to_owned(),
        ]
    });
    let examiners: Vec<_> = test
        .owner
        .iter()
        .chain(&test.colleagues)
        .map(String::as_str)
        .collect();
    let mut text = format!(
        "{}: {} in {}{}\nexaminers: {}\n{}\n{}",
        printable(&test.title),
        counted(test.registered as usize, "candidate", "candidates"),
        printable(&test.district),
        if test.unsupervised { ", unsupervised" } else { "" },
        if examiners.is_empty() {
            "the officer".to_owned()
        } else {
            printable(&examiners.join(", "))
        },
        table(&["sitting", "batch", "opens", "ends", "remark"], rows),
        printable(&ending.next)
    );
    for wait in &ending.waits_for {
        // Writing to a string cannot fail.
        let _ = write!(text, "\n  {}", printable(&wait.text));
    }
    for one in &shown.held {
        let _ = write!(text, "\n  {}", super::held_marks::line(&test.name, one));
    }
    if let Some(offer) = offer_of_new_codes(test) {
        let _ = write!(text, "\n{offer}");
    }
    for batch in &shown.attendance {
        let _ = write!(text, "\n\n{}", attendance(batch));
    }
    text
}

pub(super) fn offer_of_new_codes(test: &TestRow) -> Option<String> {
    test.has_exposed_slips.then(|| {
        format!(
            "somebody who does not run this test may have its slips, which open later tests too. \
             Give everybody a new code, and hand out the new slips:\n  parikshactl test renew-slip --all {}",
            test.name
        )
    })
}

fn attendance(batch: &BatchAttendance) -> String {
    let mut lines = vec![format!(
        "{}: {} of {} handed in",
        printable(&batch.title),
        batch.counts.handed_in,
        batch.counts.expected
    )];
    let waiting = batch.not_begun.iter().map(|one| {
        (
            one,
            if one.has_signed_in {
                "signed in, not begun"
            } else {
                "not begun"
            },
        )
    });
    let sitting = batch.still_sitting.iter().map(|one| (one, "still sitting"));
    let rows: Vec<_> = waiting
        .chain(sitting)
        .map(|(one, state)| {
            vec![
                one.number.to_string(),
                one.roll.clone(),
                one.name.clone(),
                state.to_owned(),
            ]
        })
        .collect();
    if !rows.is_empty() {
        if batch.is_stale {
            lines.push(
                "the line to the exam server is cut or slow, so these names may be out of date".to_owned(),
            );
            lines.extend(
                batch
                    .known_until
                    .map(|at| format!("they were right at {}", times::shown(at))),
            );
        }
        lines.push(table(&["number", "roll", "name", "state"], rows));
    }
    lines.join("\n")
}

pub(super) fn plan(plan: &ClassTestPlan) -> String {
    let rows = plan.batches.iter().map(|batch| {
        vec![
            batch.title.clone(),
            times::shown(batch.opens),
            times::shown(batch.closes),
            batch.people.len().to_string(),
        ]
    });
    format!(
        "{} ({}) in {}, {}{}; {} of {} keep their slips\n{}",
        printable(&plan.title),
        plan.name,
        printable(&plan.district),
        times::length(plan.duration_ms.into()),
        if plan.unsupervised { ", unsupervised" } else { "" },
        plan.known,
        plan.people.len(),
        table(&["batch", "opens", "ends", "people"], rows)
    )
}

pub(super) fn marks(results: &[ExamResult]) -> String {
    let row = |one: &ExamResult| {
        vec![
            one.candidate.to_string(),
            one.roll.clone(),
            one.name.clone(),
            one.marks
                .as_ref()
                .map_or_else(|| one.status.to_string(), ToString::to_string),
        ]
    };
    table(&["number", "roll", "name", "marks"], results.iter().map(row))
}
