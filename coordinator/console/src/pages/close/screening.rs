//! The screening of a closed exam for copying: its leads (suspicious findings), and two candidates' answers side by
//! side.

use ops_api::{
    Download,
    close::screening::{FALSE_LEADS_MAX, OpenCasesForLeads, ScreenExam, Screening, place},
    download::CSV,
    prepare::exams::ExamRow,
    publish::results::{ExplainResult, ExplainedQuestion, Explanation},
};

use crate::{
    naming::Named,
    pages::prepare::exams::{self, has_closing},
    prelude::*,
};

/// The maximum number of leads (suspicious findings) on the page. The CSV file has all of them.
const LEADS_SHOWN_MAX: usize = 100;

#[derive(Template)]
#[template(path = "close/screening/page.html")]
struct Frame<'a> {
    cx: &'a Context,
    exam: &'a ExamRow,
}

#[derive(Template)]
#[template(path = "close/screening/leads.html")]
struct Leads<'a> {
    cx: &'a Context,
    exam: String,
    screening: Screening,
    /// The number of cases that the leads call for and that are not opened yet.
    new: usize,
}

#[derive(Template)]
#[template(path = "close/screening/pair.html")]
struct PairPage<'a> {
    exam: &'a ExamRow,
    people: [&'a Explanation; 2],
    /// The questions that both candidates had.
    rows: Vec<Compared<'a>>,
}

struct Compared<'a> {
    one: &'a ExplainedQuestion,
    other: &'a ExplainedQuestion,
}

impl Compared<'_> {
    fn is_same(&self) -> bool {
        !self.one.answer.is_empty() && self.one.response == self.other.response
    }

    fn is_same_mistake(&self) -> bool {
        self.is_same() && self.one.verdict == "wrong"
    }
}

impl PairPage<'_> {
    fn summary(&self) -> Text {
        let same = self.rows.iter().filter(|row| row.is_same());
        let mistakes = same.clone().filter(|row| row.is_same_mistake()).count();
        t("screening.same_answers")
            .with("same", same.count())
            .with("mistakes", mistakes)
    }
}

async fn screen(cx: &Context) -> Result<Screening, ServiceError> {
    let (exam, false_leads) = (cx.form.text("exam"), cx.form.get("false_leads")?);
    cx.call(ScreenExam { exam, false_leads }).await
}

/// Renders the screening page without its findings. They are loaded afterwards, because screening compares millions of
/// pairs.
pub(crate) async fn page(cx: Context) -> PageResult {
    let exam = &exams::named(&cx).await?;
    let title = t("screening.of_title").with("title", &exam.title);
    Reply::page(title, &Frame { cx: &cx, exam })
}

pub(crate) async fn leads(cx: Context) -> PageResult {
    let screening = screen(&cx).await?;
    let cases = screening.leads.iter().flat_map(|lead| &lead.cases);
    Reply::fragment(&Leads {
        cx: &cx,
        exam: cx.form.text("exam"),
        new: cases.filter(|case| !case.exists).count(),
        screening,
    })
}

pub(crate) async fn file(cx: Context) -> PageResult {
    let csv = export::leads::csv(&screen(&cx).await?).map_err(ServiceError::fault)?;
    let name = format!("{}-leads.csv", cx.form.text("exam"));
    Ok(Reply::File(name, Download::new(CSV, std::iter::once(Ok(csv)))))
}

pub(crate) async fn open_cases(cx: Context) -> PageResult {
    let (exam, false_leads) = (cx.form.text("exam"), cx.form.get("false_leads")?);
    let address = format!("/exams/{}/cases", exam.percent_encoded());
    cx.call(OpenCasesForLeads { exam, false_leads }).await?;
    Ok(Reply::done(address, t("screening.cases_are_open")))
}

pub(crate) async fn pair(cx: Context) -> PageResult {
    let exam = &exams::named(&cx).await?;
    let request = |field| {
        Ok::<_, ServiceError>(ExplainResult {
            exam: exam.name.clone(),
            candidate: cx.form.get(field)?,
            publication: None,
        })
    };
    let (first, second) = (request("one")?, request("other")?);
    let people = [&cx.call(first).await?, &cx.call(second).await?];
    let rows = people[0].questions.iter().filter_map(|one| {
        let other = people[1].questions.iter().find(|other| other.item == one.item)?;
        Some(Compared { one, other })
    });
    let rows = rows.collect();
    Reply::page(t("screening.side_by_side"), &PairPage { exam, people, rows })
}
