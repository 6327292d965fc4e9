//! The page that creates an exam. For a class test it also takes the names, the paper and the time, and ends with the
//! sign-in slips. For a board's exam it takes only the basic settings, and continues on the exam's page.

mod batches;
mod class_list;
mod class_test;
mod questions;

use std::collections::BTreeMap;

use ops_api::{
    DistrictRow,
    machines::districts::ListDistricts,
    prepare::{
        banks::ListDraws,
        board::GetBoard,
        exams::{CreateExam, ExamRow, ExamStep, ListExams, NewExam},
        slips::SLIPS_MAX,
    },
};
use protocol::language::Language;

use crate::prelude::*;

/// The proposed start is on a full quarter of an hour and at least 15 minutes away, which leaves time to print the
/// slips.
const QUARTER_HOUR_MS: i64 = 15 * 60_000;

/// The maximum length of a short name that is derived from a title, not counting its numeric suffix.
const STEM_BYTES_MAX: usize = 32;
const EARLIER_MAX: usize = 200;

#[derive(Template)]
#[template(path = "prepare/new_exam/page.html")]
struct Blank {
    /// The districts that have a node.
    districts: Vec<DistrictRow>,
    proposes_test: bool,
    /// The earlier exams whose candidates can be reused, the newest first.
    earlier: Vec<ExamRow>,
    /// The name of the earlier exam whose candidates the URL preselects; may be empty.
    people: String,
    /// The question banks of earlier tests. The key is a bank's source papers, separated by commas. The value is the
    /// title of the last test that drew from it.
    banks: BTreeMap<String, String>,
    board: String,
    opens: i64,
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let (mut districts, exams) = (
        cx.call(ListDistricts {}).await?,
        crate::lookup::exams_with(&cx, &cx.form.text("people")).await?,
    );
    districts.retain(|one| one.nodes > 0);
    let entered = Some(cx.call(GetBoard {}).await?.name).filter(|name| !name.is_empty());
    let draws = cx
        .call(ListDraws {})
        .await?
        .into_iter()
        .filter(|_| crate::texts::is_alone());
    let blank = Blank {
        banks: draws
            .map(|one| (one.request.sources.join(","), one.request.blueprint.title))
            .collect(),
        proposes_test: cx.form.has("people")
            || exams.first().map_or(districts.len() == 1, ExamRow::has_slips),
        districts,
        earlier: exams
            .iter()
            .filter(|one| one.has_slips() && !one.is_hidden)
            .take(EARLIER_MAX)
            .cloned()
            .collect(),
        people: cx.form.text("people"),
        board: entered
            .or_else(|| Some(exams.first()?.board.clone()))
            .unwrap_or_default(),
        opens: (cx.now() / QUARTER_HOUR_MS + 2) * QUARTER_HOUR_MS,
    };
    Reply::page(t("new_exam.new_exam"), &blank)
}

pub(crate) async fn create(cx: Context) -> PageResult {
    // Once a class test has been checked, its form carries the short name, so that submitting it twice refers to the
    // same exam.
    let name = match cx.form.get::<Option<String>>("name")? {
        Some(name) => name.to_ascii_lowercase(),
        None => free_name(
            &cx.form.text("title"),
            &cx.call(ListExams { recent: false }).await?,
        )?,
    };
    if cx.form.text("contents") == "now" {
        return class_test::answer(cx, name).await;
    }
    let body = NewExam {
        name,
        title: cx.form.text("title"),
        board: cx.form.get("board")?,
        report_before_minutes: cx.form.get("report")?,
    };
    let exam = cx.call(CreateExam { body }).await?;
    let done = t("exams.title_is_created").with("title", exam.title);
    Ok(Reply::done(format!("/exams/{}", exam.name), done))
}

/// Derives an unused short name from `title`. It refuses the title of an exam that is still to be sat, because that is
/// most likely a form submitted twice.
fn free_name(title: &str, all: &[ExamRow]) -> Result<String, ServiceError> {
    if all
        .iter()
        .any(|one| one.step < ExamStep::Over && exams::fold(&one.title) == exams::fold(title))
    {
        return Err(ServiceError::bad_request(
            t("new_exam.title_is_taken").with("title", title),
        ));
    }
    let words = title.split(|letter: char| !letter.is_ascii_alphanumeric());
    let mut stem = words
        .filter(|word| !word.is_empty())
        .collect::<Vec<_>>()
        .join("-")
        .to_ascii_lowercase();
    stem.truncate(STEM_BYTES_MAX);
    let stem = if stem.is_empty() {
        "exam"
    } else {
        stem.trim_end_matches('-')
    };
    let counted = (2..=all.len() + 1).map(|count| format!("{stem}-{count}"));
    let mut names = std::iter::once(stem.to_owned()).chain(counted);
    Ok(names
        .find(|name| all.iter().all(|one| one.name != *name))
        .unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_title_gets_a_free_short_name_unless_its_exam_is_still_to_come() {
        let exam = |step| {
            [ExamRow {
                name: "unit-test".into(),
                title: "Unit test".into(),
                step,
                ..ExamRow::default()
            }]
        };
        let name = |title| free_name(title, &exam(ExamStep::Closed)).unwrap();
        assert_eq!(name("Unit test"), "unit-test-2");
        assert_eq!(name("घटक चाचणी"), "exam");
        assert_eq!(
            name("“Physics”, F.Y. B.Sc.: the second of three"),
            "physics-f-y-b-sc-the-second-of-t"
        );
        assert!(free_name("unit  TEST", &exam(ExamStep::Ready)).is_err());
    }
}
