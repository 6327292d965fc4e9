//! Individual results: the ranking, the files for the board, and the explanation of one result.

use export::declared::{self, Heading, PageOptions, by_venue};
use ops_api::{
    Download,
    publish::class_marks::GetMarkList,
    publish::results::{
        ExamResult, ExplainResult, Explanation, ExportExamResults, ListExamResults, RESULTS_PAGE, Status,
    },
};

use super::Chosen;
use crate::{
    naming::Named,
    pages::{
        prepare::exams::{has_closing, medium},
        publish::class_marks,
    },
    prelude::*,
};

#[derive(Template)]
#[template(path = "publish/results/ranking.html")]
struct Ranking<'a> {
    cx: &'a Context,
    chosen: &'a Chosen,
    rows: Vec<ExamResult>,
    previous: Option<String>,
    next: Option<String>,
}

#[derive(Template)]
#[template(path = "publish/results/explanation.html")]
struct Explained<'a> {
    chosen: &'a Chosen,
    explanation: Explanation,
}

pub(crate) async fn ranking(cx: Context) -> PageResult {
    let chosen = &Chosen::read(&cx).await?;
    if class_marks::covers(&chosen.exam) && chosen.publication.is_none() && !cx.form.has("status") {
        return class_marks::page(&cx, &chosen.exam).await;
    }
    let (skip, step) = (
        cx.form.get::<Option<u32>>("skip")?.unwrap_or_default(),
        RESULTS_PAGE as u32,
    );
    let request = ListExamResults {
        exam: chosen.exam.name.clone(),
        publication: chosen.number(),
        status: cx.form.get("status")?,
        skip: Some(skip),
        limit: None,
    };
    let rows = if has_closing(&chosen.exam) {
        cx.call(request).await?
    } else {
        Vec::new()
    };
    let [status, publication] = ["status", "publication"].map(|field| cx.form.text(field).percent_encoded());
    let address = |skip: u32| format!("?status={status}&publication={publication}&skip={skip}");
    Reply::page(
        t("results.ranking_of_title").with("title", &chosen.exam.title),
        &Ranking {
            cx: &cx,
            chosen,
            previous: (skip > 0).then(|| address(skip.saturating_sub(step))),
            next: (rows.len() == RESULTS_PAGE).then(|| address(skip.saturating_add(step))),
            rows,
        },
    )
}

pub(crate) async fn explain(cx: Context) -> PageResult {
    let chosen = &Chosen::read(&cx).await?;
    let request = ExplainResult {
        exam: chosen.exam.name.clone(),
        candidate: cx.form.get("candidate")?,
        publication: chosen.number(),
    };
    let explanation = cx.call(request).await?;
    let title = format!("{}: {}", chosen.exam.title, explanation.result.name);
    Reply::page(title, &Explained { chosen, explanation })
}

/// Downloads the results as CSV, as a workbook, or as an HTML page to print. The page is a download too, because the
/// console's Content Security Policy forbids its inline styles. A class test's present marks have their own workbook.
pub(crate) async fn file(cx: Context) -> PageResult {
    let (chosen, format) = (Chosen::read(&cx).await?, cx.form.text("format"));
    let (exam, publication) = (chosen.exam.name.clone(), chosen.number());
    let is_class_workbook = class_marks::covers(&chosen.exam) && !["csv", "page"].contains(&format.as_str());
    if is_class_workbook && publication.is_none() {
        return class_marks::workbook(&cx, &exam).await;
    }
    let name = publication.map_or_else(
        || format!("{exam}-results"),
        |number| format!("{exam}-results-{number}"),
    );
    let list = cx
        .call(ExportExamResults {
            exam,
            publication,
            extended: Some(true),
        })
        .await?;
    if format == "csv" {
        return Ok(Reply::File(name + ".csv", list));
    }
    let (summary, district) = (
        chosen.summary(&cx).await?,
        cx.form.get::<Option<String>>("district")?,
    );
    let without_names = cx.form.get("without_names")?;
    let mut marked = Vec::new();
    if is_class_workbook {
        let exam = chosen.exam.name.clone();
        marked = cx.call(GetMarkList { exam, publication }).await?.people;
    }
    let heading = heading(chosen);
    blocking::run(move || {
        let csv = list
            .chunks
            .collect::<Result<Vec<_>, _>>()
            .map_err(ServiceError::fault)?
            .concat();
        if format != "page" {
            return Reply::workbook(
                &name,
                declared::workbook_with_questions(&heading, &summary, &csv, &marked),
            );
        }
        let options = PageOptions {
            district: district.as_deref(),
            without_names,
        };
        let page = declared::page(&heading, &summary, &csv, options).map_err(ServiceError::fault)?;
        let name = format!("{name} {}", district.unwrap_or_default());
        Ok(page_file(name.trim_end(), page))
    })
    .await?
}

/// Downloads the counts by exam centre, as a workbook or as a page to print.
pub(crate) async fn venues_file(cx: Context) -> PageResult {
    let chosen = Chosen::read(&cx).await?;
    let summary = chosen.summary(&cx).await?;
    let number = chosen.number().map_or_default(|number| format!("-{number}"));
    let name = format!("{}-by-exam-centre{number}", chosen.exam.name);
    if cx.form.text("format") == "page" {
        return Ok(page_file(&name, by_venue::page(&heading(chosen), &summary)));
    }
    blocking::run(move || Reply::workbook(&name, by_venue::workbook(&summary))).await?
}

fn heading(chosen: Chosen) -> Heading {
    Heading {
        board: chosen.exam.board,
        title: chosen.exam.title,
        exam: chosen.exam.name,
        publication: chosen.publication,
        zone: zone(),
    }
}

fn page_file(name: &str, page: Vec<u8>) -> Reply {
    let page = Download::new("text/html; charset=utf-8", std::iter::once(Ok(page)));
    Reply::File(format!("{name}.html"), page)
}
