//! The page that creates an exam. For a class test it also takes the names, the paper and the time, and ends with the
//! sign-in slips. For a board's exam it takes only the basic settings, and continues on the exam's page.

mod class_list;
pub(crate) mod class_test;
pub(crate) mod questions;

use ops_api::{
    DistrictRow,
    machines::districts::ListDistricts,
    prepare::{
        board::GetBoard,
        class_tests::{USUAL_GRACE_MINUTES, USUAL_MINUTES, USUAL_OPEN_DAYS, post_test_title, short_names},
        exams::{CreateExam, ExamRow, ExamStep, ListExams, NewExam},
        slips::SLIPS_MAX,
        test_banks::{BankRow, ListBanks},
    },
};
use protocol::language::Language;

use self::questions::SAME_AS;
use crate::prelude::*;

const MINUTE_MS: i64 = 60_000;
/// The proposed start is on a full quarter of an hour and at least 15 minutes away, which leaves time to print the
/// slips.
const QUARTER_HOUR_MS: i64 = 15 * MINUTE_MS;

const EARLIER_MAX: usize = 200;

#[derive(Template)]
#[template(path = "prepare/new_exam/page.html")]
struct Blank<'a> {
    cx: &'a Context,
    /// The districts that have a node.
    districts: Vec<DistrictRow>,
    proposes_test: bool,
    /// The earlier exams whose candidates can be reused, the newest first.
    earlier: Vec<ExamRow>,
    /// The sources of questions other than a file, each with its value in the field `bank` and its label.
    sources: Vec<(String, Text)>,
    /// The values of those `sources` that are banks, separated by blanks.
    banks: String,
    proposed: Proposed,
    board: String,
    opens: i64,
}

/// The values that the form begins with.
struct Proposed {
    title: String,
    /// The short name of the earlier exam whose candidates are preselected; may be empty.
    people: String,
    bank: String,
    minutes: i64,
    grace_minutes: i64,
    is_unsupervised: bool,
    open_days: i64,
}

impl Proposed {
    /// Preselects the bank that the URL names, or else the only shared bank.
    fn first_test(people: String, named_bank: String, banks: &[BankRow]) -> Self {
        let shared: Vec<_> = banks.iter().filter(|bank| bank.is_shared).collect();
        Self {
            title: String::new(),
            people,
            bank: match shared[..] {
                [only] if named_bank.is_empty() => only.papers.join(","),
                _ => named_bank,
            },
            minutes: USUAL_MINUTES.into(),
            grace_minutes: USUAL_GRACE_MINUTES.into(),
            is_unsupervised: false,
            open_days: USUAL_OPEN_DAYS.into(),
        }
    }

    fn post_test(earlier: &ExamRow) -> Option<Self> {
        let first = earlier.sittings.first()?;
        let minutes = i64::from(first.duration_ms) / MINUTE_MS;
        let open_minutes = (first.closes - first.opens) / MINUTE_MS;
        let (grace_minutes, open_days) = if earlier.unsupervised {
            (USUAL_GRACE_MINUTES.into(), (open_minutes / (24 * 60)).max(1))
        } else {
            ((open_minutes - minutes).max(0), USUAL_OPEN_DAYS.into())
        };
        Some(Self {
            title: post_test_title(&earlier.title),
            people: earlier.name.clone(),
            bank: format!("{SAME_AS}{}", earlier.name),
            minutes,
            grace_minutes,
            is_unsupervised: earlier.unsupervised,
            open_days,
        })
    }
}

/// Whether the caller needs no second officer, and so gets a test of her own.
fn decides_alone(cx: &Context) -> bool {
    cx.is_examiner() || crate::texts::is_alone()
}

fn heading(cx: &Context) -> Text {
    if cx.is_examiner() {
        t("new_exam.new_test")
    } else {
        t("new_exam.new_exam")
    }
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let named = cx
        .form
        .text(if cx.form.has("again") { "again" } else { "people" });
    let (mut districts, exams) = (
        cx.call(ListDistricts {}).await?,
        crate::lookup::exams_with(&cx, &named).await?,
    );
    districts.retain(|one| one.nodes > 0);
    let is_offered = |one: &&ExamRow| one.has_slips() && (!one.is_hidden || one.name == named);
    let earlier: Vec<_> = exams
        .iter()
        .filter(is_offered)
        .take(EARLIER_MAX)
        .cloned()
        .collect();
    let (mut banks, mut sources) = (Vec::new(), Vec::new());
    if decides_alone(&cx) {
        banks = cx.call(ListBanks { programme: None }).await?;
        banks.retain(|bank| bank.request.is_none());
        sources.extend(banks.iter().map(bank_choice));
        sources.extend(earlier.iter().map(|one| {
            let label = t("new_exam.same_questions").with("title", &one.title);
            (format!("{SAME_AS}{}", one.name), label)
        }));
    }
    let again = earlier
        .iter()
        .find(|one| cx.form.has("again") && one.name == named);
    let entered = cx.call_if_allowed(GetBoard {}).await.map(|board| board.name);
    let values: Vec<_> = banks.iter().map(|bank| bank.papers.join(",")).collect();
    let blank = Blank {
        cx: &cx,
        proposes_test: !named.is_empty() || exams.first().map_or(districts.len() == 1, ExamRow::has_slips),
        proposed: again
            .and_then(Proposed::post_test)
            .unwrap_or_else(|| Proposed::first_test(named, cx.form.text("bank"), &banks)),
        districts,
        earlier,
        sources,
        banks: values.join(" "),
        board: entered
            .filter(|name| !name.is_empty())
            .or_else(|| Some(exams.first()?.board.clone()))
            .unwrap_or_default(),
        opens: (cx.now() / QUARTER_HOUR_MS + 2) * QUARTER_HOUR_MS,
    };
    Reply::page(heading(&cx), &blank)
}

pub(crate) fn bank_choice(bank: &BankRow) -> (String, Text) {
    let label = if bank.is_shared {
        t("new_exam.shared_bank")
    } else {
        t("new_exam.bank_of")
    };
    (bank.papers.join(","), label.with("title", &bank.title))
}

pub(crate) async fn create(cx: Context) -> PageResult {
    if cx.is_examiner() || cx.form.text("contents") == "now" {
        return class_test::answer(cx).await;
    }
    let name = match cx.form.get::<Option<String>>("name")? {
        Some(name) => name,
        None => free_name(
            &cx.form.text("title"),
            &cx.call(ListExams { recent: false }).await?,
        )?,
    };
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

/// Derives an unused short name for a board's exam. It refuses the title of an exam that is still to be sat, because that
/// is most likely a form submitted twice.
fn free_name(title: &str, all: &[ExamRow]) -> Result<String, ServiceError> {
    if all
        .iter()
        .any(|one| one.step < ExamStep::Over && exams::fold(&one.title) == exams::fold(title))
    {
        return Err(ServiceError::bad_request(
            t("new_exam.title_is_taken").with("title", title),
        ));
    }
    Ok(short_names("", title)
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
