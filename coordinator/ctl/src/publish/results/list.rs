//! `parikshactl exam results`: the summary, and the list as CSV, as a workbook or as a page to print.

use std::path::Path;

use export::declared::{self, Heading, PageOptions, by_venue};
use ops_api::{
    prepare::exams::GetExam,
    publish::{
        publications::ListPublications,
        results::{ExportExamResults, SummariseExam, Summary},
    },
};

use super::{arguments::ListOptions, view};
use crate::{
    client::Client,
    failure::Failure,
    files::{self, NewFile},
    output::Output,
    table_file,
};

/// The maximum size of the downloaded list. It is far above a million rows with long names.
const CSV_BYTES_MAX: usize = 1024 * 1024 * 1024;

pub(super) async fn run(options: &ListOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    if let Some(path) = &options.out {
        files::check_name(path)?;
        check_ending(path)?;
        if (options.district.is_some() || options.without_names) && !is_page(path) {
            return Err(Failure::Usage(
                "--district and --without-names are for a page to print; name a file that ends in .html"
                    .into(),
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
    output.show(
        &summary,
        if options.by_venue {
            view::summary_by_venue
        } else {
            view::summary_by_group
        },
    )?;
    if let Some(path) = &options.out {
        output.note(&format!("{} is written", path.display()));
    }
    if let Some(number) = options.publication {
        let exam = options.exam.clone();
        let all = client.call(ListPublications { exam }).await?;
        let with_results = all.iter().filter(|row| row.stage.has_results());
        if let Some(last) = with_results
            .map(|row| row.number)
            .max()
            .filter(|last| *last > number)
        {
            output.warn(&format!(
                "publication {number} is not the latest result; for that, use --publication {last}"
            ));
        }
    } else {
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
    if options.by_venue {
        return if table_file::is_wanted(path) {
            table_file::create(path, &by_venue::workbook(summary)?)
        } else if is_page(path) {
            let page = by_venue::page(&heading(options, client).await?, summary);
            NewFile::replacing(path, declared::BEGINNING)?.save(&page)
        } else {
            NewFile::create(path)?.save(&by_venue::csv(summary)?)
        };
    }
    let request = ExportExamResults {
        extended: Some(true),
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
            PageOptions {
                district: options.district.as_deref(),
                without_names: options.without_names,
            },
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
        zone: crate::times::shown_zone(),
    })
}

/// Checks that the path's extension is a supported format. A name without an extension gets CSV, as with other
/// commands.
fn check_ending(path: &Path) -> Result<(), Failure> {
    let is_csv = path
        .extension()
        .is_none_or(|ending| ending.eq_ignore_ascii_case("csv"));
    if is_csv || is_page(path) || table_file::is_wanted(path) {
        return Ok(());
    }
    Err(Failure::Usage(format!(
        "{}: name a file that ends in .csv, .xlsx or .html. For a PDF, open the .html in a browser and print it to PDF",
        path.display()
    )))
}

fn is_page(path: &Path) -> bool {
    path.extension()
        .is_some_and(|ending| ending.eq_ignore_ascii_case("html") || ending.eq_ignore_ascii_case("htm"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_is_not_written_under_the_ending_of_another_format() {
        for name in ["list", "list.CSV", "list.xlsx", "list.html"] {
            assert!(check_ending(Path::new(name)).is_ok(), "{name}");
        }
        let refused = check_ending(Path::new("list.pdf")).unwrap_err();
        assert!(refused.to_string().contains("print it to PDF"));
    }
}
