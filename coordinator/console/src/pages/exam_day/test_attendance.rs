//! The names of those who have not begun a class test or still sit it, for the pages of the test, of a batch and of one
//! PC's day.

use std::collections::BTreeSet;

use ops_api::{
    SittingRow,
    prepare::class_tests::{AwaitedCandidate, BatchAttendance, GetTestAttendance},
};

use crate::{prelude::*, reply::render};

#[derive(Template)]
#[template(path = "exam_day/test_attendance.html")]
struct Attendance {
    label: String,
    summary: Text,
    /// The warning that the names may be out of date.
    doubt: Option<Text>,
    lists: Vec<Names>,
}

struct Names {
    heading: Text,
    people: Vec<AwaitedCandidate>,
    /// Whether the list says who has signed in. That is news only of somebody who has not begun.
    shows_sign_in: bool,
}

impl Attendance {
    fn new(row: &SittingRow, batch: BatchAttendance, now: i64) -> Self {
        let counts = batch.counts;
        let doubt = batch.known_until.map_or(t("attendance.may_be_old"), |at| {
            t("attendance.known_until").with("time", at.near(now))
        });
        let mut lists = vec![
            Names {
                heading: t("attendance.not_begun").count(counts.not_begun.grouped()),
                people: batch.not_begun,
                shows_sign_in: true,
            },
            Names {
                heading: t("attendance.still_sitting").count(counts.open.grouped()),
                people: batch.still_sitting,
                shows_sign_in: false,
            },
        ];
        lists.retain(|list| !list.people.is_empty());
        Self {
            label: row.label.clone(),
            summary: t("attendance.handed_in")
                .count(counts.handed_in.grouped())
                .with("all", counts.expected.grouped()),
            doubt: (batch.is_stale && !lists.is_empty()).then_some(doubt),
            lists,
        }
    }
}

/// Renders the names for those of `sittings` that are running batches of class tests. It is empty if there are none, or
/// if the caller may not read names. Only a running batch causes a read, which the audit log records.
pub(crate) async fn html(cx: &Context, sittings: &[&SittingRow]) -> Result<String, ServiceError> {
    let (mut exams, mut html, now) = (BTreeSet::new(), String::new(), cx.now());
    for row in sittings {
        if row.has_slips && row.opens <= now && !row.is_closed && !row.cancelled {
            exams.extend(row.exam.clone());
        }
    }
    for exam in exams {
        let batches = cx.call_if_allowed(GetTestAttendance { exam }).await;
        for batch in batches.unwrap_or_default() {
            if let Some(row) = sittings.iter().find(|row| row.id == batch.sitting.0) {
                html.push_str(&render(&Attendance::new(row, batch, now))?);
            }
        }
    }
    Ok(html)
}
