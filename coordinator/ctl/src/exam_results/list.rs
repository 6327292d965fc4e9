//! `parikshactl exam results`: the summary, and the list as CSV, as a workbook or as a page to print.

use std::path::Path;

use export::declared::{self, Heading};
use ops_api::operations::{
    exam_results::{ExportExamResults, SummariseExam, Summary},
    exams::GetExam,
    publications::ListPublications,
};

use super::{arguments::ListOptions, view};
use crate::{
    client::Client,
    failure::Failure,
    files::{self, NewFile},
    output::Output,
    table_file,
};

/// Far above a million rows with long names.
const CSV_BYTES_MAX: usize = 1024 * 1024 * 1024;

pub(super) async fn run(options: &ListOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    if let Some(path) = &options.out {
        files::check_name(path)?;
        if options.district.is_some() && !is_page(path) {
            return Err(Failure::Usage(
                "--district is for a page to print; name a file that ends in .html".into(),
            ));
        }
    }
    let request = SummariseExam {
        exam: options.exam.clone(),
        publication: options.publication,
    };
    let summary = output.spin("computing the results", client.call(request)).await?;
    if let Some(path) = &options.out {
        output
            .spin("writing the list", write(options, path, &summary, client))
            .await?;
    }
    output.show(&summary, view::summary_by_group)?;
    if let Some(path) = &options.out {
        output.note(&format!("{} is written", path.display()));
    }
    if options.publication.is_none() {
        output.note(&format!(
            "these results are as they stand now. To declare them: parikshactl exam publish {} --stage STAGE. For declared ones, add --publication NUMBER",
            options.exam
        ));
    }
    Ok(())
}

async fn write(
    options: &ListOptions,
    path: &Path,
    summary: &Summary,
    client: &Client,
) -> Result<(), Failure> {
    let request = ExportExamResults {
        exam: options.exam.clone(),
        publication: options.publication,
    };
    let csv = client.fetch(request, CSV_BYTES_MAX).await?;
    if table_file::is_wanted(path) {
        table_file::create(
            path,
            &declared::workbook(&heading(options, client).await?, summary, &csv)?,
        )
    } else if is_page(path) {
        let page = declared::page(
            &heading(options, client).await?,
            summary,
            &csv,
            options.district.as_deref(),
        )?;
        NewFile::replacing(path, declared::BEGINNING)?.save(&page)
    } else {
        NewFile::create(path)?.save(&csv)
    }
}

async fn heading(options: &ListOptions, client: &Client) -> Result<Heading, Failure> {
    let exam = client
        .call(GetExam {
            exam: options.exam.clone(),
        })
        .await?
        .exam;
    let mut publication = None;
    if let Some(number) = options.publication {
        let all = client
            .call(ListPublications {
                exam: options.exam.clone(),
            })
            .await?;
        let missing = || Failure::conflict(format!("exam {} has no publication {number}", exam.name));
        publication = Some(
            all.into_iter()
                .find(|row| row.number == number)
                .ok_or_else(missing)?,
        );
    }
    Ok(Heading {
        board: exam.board,
        title: exam.title,
        exam: exam.name,
        publication,
    })
}

fn is_page(path: &Path) -> bool {
    path.extension()
        .is_some_and(|ending| ending.eq_ignore_ascii_case("html") || ending.eq_ignore_ascii_case("htm"))
}
