//! The list of tests, which is an examiner's home, and the forms that say who runs a test and how it ends. A test's own
//! page is that of any class test, in `prepare::exams`.

use ops_api::{
    access::examiners::{
        Colleagues, GiveTest, ListTests, ListedRound, NewOwner, SetColleagues, SetTestOptions, TESTS_AT_ONCE,
        TestOptionsChange, TestRow,
    },
    prepare::exams::ExamStep,
};

use crate::prelude::*;

#[derive(Template)]
#[template(path = "examiners/list.html")]
struct List<'a> {
    cx: &'a Context,
    corrections: String,
    listed: Vec<TestRow>,
    hidden: Vec<TestRow>,
    rounds: Vec<ListedRound>,
    /// The value of `skip` for the link to older tests, or `None` if there are none.
    older: Option<u64>,
}

/// Returns the status icon and the words for how far a test has come.
fn progress(test: &TestRow) -> (&'static str, Text) {
    match test.step {
        _ if test.is_blocked => ("act", t("tests.board_has_the_day")),
        _ if test.held_marks > 0 => ("act", t("held.in_list").count(test.held_marks)),
        _ if test.waits_for_examiner => ("act", t("tests.waits_for_examiner")),
        ExamStep::Closed => ("ok", t("tests.is_closed")),
        ExamStep::Over | ExamStep::Closing => ("open", t("tests.is_over")),
        ExamStep::Running => ("open", t("tests.is_under_way")),
        ExamStep::Ready => ("later", t("tests.is_ready")),
        ExamStep::Import | ExamStep::Plan | ExamStep::Allot | ExamStep::Cards | ExamStep::Release => {
            ("look", t("tests.is_not_ready"))
        }
    }
}

/// Says who holds a test, and where. `owner` is an examiner's name or a programme's title.
pub(crate) fn run_by(owner: &str, test: &TestRow) -> Text {
    let words = if crate::titles::names_districts() {
        t("tests.run_by").with("district", &test.district)
    } else {
        t("tests.run_here_by")
    };
    words.with("name", owner)
}

pub(crate) async fn list(cx: Context) -> PageResult {
    let skip: Option<u32> = cx.form.get("skip")?;
    let found = cx
        .call(ListTests {
            exam: None,
            skip,
            district: None,
            limit: None,
        })
        .await?;
    let next = u64::from(skip.unwrap_or_default()) + TESTS_AT_ONCE as u64;
    // An examiner's hiding tidies her own list, and keeps nothing from the board's staff.
    let (hidden, listed) = found
        .tests
        .into_iter()
        .partition(|test| test.is_hidden && cx.is_examiner());
    Reply::page(
        t("tests.tests"),
        &List {
            cx: &cx,
            corrections: super::mark::corrections::note(&cx).await?,
            listed,
            hidden,
            rounds: found.rounds,
            older: (next < found.total).then_some(next),
        },
    )
}

pub(crate) async fn set_options(cx: Context) -> PageResult {
    let body = TestOptionsChange {
        closes_itself: Some(cx.form.has("closes_itself")),
        shows_rank: Some(cx.form.has("shows_rank")),
    };
    let exam = cx.form.text("exam");
    Ok(Reply::decided("", &cx.call(SetTestOptions { exam, body }).await?))
}

pub(crate) async fn set_colleagues(cx: Context) -> PageResult {
    let body = Colleagues {
        names: cx.form.lines("names"),
    };
    let exam = cx.form.text("exam");
    let decided = cx
        .call(SetColleagues {
            exam: exam.clone(),
            body,
        })
        .await?;
    // A colleague who takes herself off can no longer open the test's page.
    let is_hers = crate::lookup::test(&cx, &exam).await.is_some();
    Ok(Reply::decided(if is_hers { "" } else { "/tests" }, &decided))
}

pub(crate) async fn give(cx: Context) -> PageResult {
    let body = NewOwner {
        examiner: cx.form.text("examiner"),
    };
    let exam = cx.form.text("exam");
    Ok(Reply::decided("", &cx.call(GiveTest { exam, body }).await?))
}
