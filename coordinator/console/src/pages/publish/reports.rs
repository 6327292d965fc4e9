//! The report by topic and by group: for one exam as one of its tabs, and on pages of their own for several exams
//! and for a programme's rounds.

use ops_api::{
    prepare::exams::ExamRow,
    programmes::marks::ExportRoundMarks,
    publish::reports::{
        ANSWERS_MIN, ExamsReport, Figure, GetReport, Grouping, ListReportChoices, QUESTIONS_MIN,
        ReportChoices, ReportRow,
    },
};
use service::ErrorKind;

use crate::{pages::prepare::exams, prelude::*};

/// The percentages at which a cell's shade changes.
const SHADES: [f64; 4] = [35.0, 50.0, 65.0, 80.0];

#[derive(Template)]
#[template(path = "publish/reports/several.html")]
struct Several<'a> {
    cx: &'a Context,
    choices: ReportChoices,
    /// `None` until the form is sent.
    outcome: Option<Result<ExamsReport, String>>,
}

#[derive(Template)]
#[template(path = "publish/reports/exam.html")]
struct OfExam<'a> {
    cx: &'a Context,
    exam: &'a ExamRow,
    outcome: Option<Result<ExamsReport, String>>,
}

#[derive(Template)]
#[template(path = "publish/reports/rounds.html")]
struct OfRounds<'a> {
    cx: &'a Context,
    programme: &'a str,
    title: &'a str,
    choices: &'a ReportChoices,
    has_gain: bool,
    outcome: Option<Result<ExamsReport, String>>,
}

impl OfRounds<'_> {
    /// Until the form is sent, the report chooses its own rounds.
    fn is_chosen(&self, round: &str) -> bool {
        match &self.outcome {
            Some(Ok(found)) => found.exams.iter().any(|one| one.name == round),
            Some(Err(_)) | None => is_ticked(self.cx, "rounds", round),
        }
    }
}

fn given(text: String) -> Option<String> {
    Some(text).filter(|text| !text.is_empty())
}

fn request(form: &Form) -> GetReport {
    GetReport {
        programme: given(form.text("programme")),
        rounds: given(form.all("rounds").join(",")),
        trainer: given(form.text("trainer")),
        exams: given([form.all("exam"), form.all("test")].concat().join(",")),
        bank: given(form.text("bank")),
        districts: given(form.all("in").join(",")),
        first_day: given(form.text("first_day")),
        last_day: given(form.text("last_day")),
        topics: given(form.text("topics")),
        groups: given(form.text("groups")),
        gain: Some(form.has("gain")),
        join_by_name: Some(form.has("by_name")),
    }
}

/// Returns a choice that cannot be reported as a message, so that the page keeps its form.
async fn outcome(cx: &Context, request: GetReport) -> Result<Result<ExamsReport, String>, ServiceError> {
    match cx.call(request).await {
        Err(error) if matches!(error.kind, ErrorKind::BadRequest | ErrorKind::Conflict) => {
            Ok(Err(error.to_string()))
        }
        other => other.map(Ok),
    }
}

pub(crate) async fn several(cx: Context) -> PageResult {
    let outcome = if cx.form.has("show") {
        Some(outcome(&cx, request(&cx.form)).await?)
    } else {
        None
    };
    let choices = cx.call(ListReportChoices { programme: None }).await?;
    Reply::page(
        t("report.report"),
        &Several {
            cx: &cx,
            choices,
            outcome,
        },
    )
}

pub(crate) async fn of_exam(cx: Context) -> PageResult {
    let (cx, exam) = (&cx, &exams::named(&cx).await?);
    let outcome = Some(outcome(cx, request(&cx.form)).await?);
    Reply::page(
        format!("{}: {}", t("report.report"), exam.title),
        &OfExam { cx, exam, outcome },
    )
}

/// Opens with the gain between the newest two rounds, if there are two.
pub(crate) async fn of_rounds(cx: Context) -> PageResult {
    let (cx, programme) = (&cx, &cx.form.text("programme"));
    let choices = &cx
        .call(ListReportChoices {
            programme: Some(programme.clone()),
        })
        .await?;
    let is_default = !cx.form.has("show") && !cx.form.has("rounds");
    let has_gain = cx.form.has("gain") || (is_default && choices.exams.len() > 1);
    let asked = GetReport {
        gain: Some(has_gain),
        ..request(&cx.form)
    };
    let outcome = Some(outcome(cx, asked).await?);
    let title = choices.programmes.first().map_or("", |(_, title)| title);
    Reply::page(
        format!("{}: {title}", t("report.report")),
        &OfRounds {
            cx,
            programme,
            title,
            choices,
            has_gain,
            outcome,
        },
    )
}

pub(crate) async fn marks_of_rounds(cx: Context) -> PageResult {
    let (programme, asked) = (cx.form.text("programme"), request(&cx.form));
    let name = format!("{programme}-marks.xlsx");
    let request = ExportRoundMarks {
        programme,
        rounds: asked.rounds,
        districts: asked.districts,
        trainer: asked.trainer,
        workbook: true,
    };
    Ok(Reply::File(name, cx.call(request).await?))
}

pub(crate) async fn file(cx: Context) -> PageResult {
    let report = cx.call(request(&cx.form)).await?;
    blocking::run(move || Reply::workbook("report", export::report::workbook(&report, &zone()))).await?
}

/// Returns the query that asks for the report that the page shows.
fn query_of(cx: &Context, found: &ExamsReport) -> String {
    let rounds = found.exams.iter().filter(|_| found.has_rounds);
    let fields = cx
        .form
        .with_prefix("")
        .filter(|(name, _)| !["rounds", "gain"].contains(name));
    let fields = fields
        .chain(rounds.map(|round| ("rounds", round.name.as_str())))
        .chain(found.report.has_gain.then_some(("gain", "1")));
    let fields =
        fields.map(|(name, value)| format!("{}={}", name.percent_encoded(), value.percent_encoded()));
    fields.collect::<Vec<_>>().join("&")
}

fn is_ticked(cx: &Context, field: &str, value: &str) -> bool {
    cx.form.all(field).iter().any(|own| own == value)
}

fn kind_name(kind: &str) -> String {
    match kind {
        "topic" => t("report.topic").into(),
        "unit" => t("report.unit").into(),
        "outcome" => t("report.outcome").into(),
        "section" => t("report.section").into(),
        "bloom" => t("report.bloom").into(),
        other => other.capitalised(),
    }
}

fn grouping_name(grouping: &Grouping) -> String {
    grouping.label().capitalised()
}

/// Returns the rows of the table. The row of everybody is left out if it would repeat the only group.
fn rows(found: &ExamsReport) -> impl Iterator<Item = (bool, &ReportRow)> {
    let everybody = found
        .report
        .everybody
        .iter()
        .filter(|_| found.report.groups.len() != 1);
    let groups = found.report.groups.iter();
    everybody
        .map(|row| (true, row))
        .chain(groups.map(|row| (false, row)))
}

/// Returns a row's figures, the total first, each with whether it is the weakest topic.
fn cells(row: &ReportRow) -> impl Iterator<Item = (Option<Figure>, bool)> {
    let topics = row.topics.iter().enumerate();
    let topics = topics.map(|(index, figure)| (*figure, row.weakest == Some(index)));
    std::iter::once((Some(row.total), false)).chain(topics)
}

fn shade(figure: &Figure) -> String {
    if figure.is_too_few {
        return "few".into();
    }
    SHADES
        .iter()
        .filter(|least| figure.percent.round() >= **least)
        .count()
        .to_string()
}

fn percent(figure: &Figure) -> i64 {
    figure.percent.round() as i64
}

fn gain(figure: &Figure) -> Option<Text> {
    let before = figure.before?.round() as i64;
    Some(
        t("report.gain_from")
            .with("gain", format!("{:+}", figure.gain(0)? as i64))
            .with("before", before),
    )
}

fn headline(found: &ExamsReport) -> Option<Text> {
    let everybody = found.report.everybody.as_ref()?;
    let figure = everybody.topics[everybody.weakest?]?;
    let is_lowest = everybody
        .topics
        .iter()
        .flatten()
        .all(|other| other.percent >= figure.percent);
    let text = if is_lowest {
        t("report.weakest_is")
    } else {
        t("report.weakest_of_ranked_is")
    };
    let text = text.with("topic", found.report.weakest_of(everybody)?);
    Some(text.with("percent", percent(&figure)))
}

fn about_too_few() -> Text {
    t("report.about_too_few")
        .with("questions", QUESTIONS_MIN)
        .with("answers", ANSWERS_MIN)
}
