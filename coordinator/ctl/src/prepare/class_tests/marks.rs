//! `parikshactl test marks`: a test's marks as a list, or the same workbooks that the console makes. Also
//! `test show-marks`. Both warn of doubtful keys and of marks that are held back.

use std::collections::BTreeSet;

use export::class_marks;
use ops_api::publish::{
    class_marks::{GetMarkList, GetShownMarks, ShowMarks, Showing},
    held_marks::ListHeldMarks,
    reports::Matching,
};

use super::{arguments::MarksOptions, view};
use crate::{
    client::Client,
    failure::Failure,
    output::{Output, printable},
    prepare::release::summary,
    table_file,
};

pub(super) async fn run(options: MarksOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let names: BTreeSet<_> = options.tests.into_iter().collect();
    let out = options.out.as_deref();
    if !out.map_or(names.len() == 1, table_file::is_wanted) {
        return Err(Failure::Usage(
            "name the workbook with --out FILE.xlsx, or list the marks of only one test".into(),
        ));
    }
    let mut tests = Vec::new();
    for exam in names {
        warn_of_keys(&exam, client, output).await;
        warn_of_held_marks(&exam, client, output).await;
        let request = GetMarkList {
            exam,
            publication: None,
        };
        tests.push(client.call(request).await?);
    }
    if let Some(path) = out {
        let bytes = match tests.as_slice() {
            [test] => class_marks::workbook(test)?,
            several if options.join_by_name => class_marks::term(several, Matching::AlsoByName)?,
            several => class_marks::term(several, Matching::ByNumberOrId)?,
        };
        table_file::create(path, &bytes)?;
        let written = serde_json::json!({ "file": path.display().to_string() });
        return output.show(&written, |_| format!("{} is written", path.display()));
    }
    let people = tests.into_iter().flat_map(|test| test.people);
    let results: Vec<_> = people.map(|one| one.result).collect();
    output.show(&results, |results| view::marks(results))
}

pub(super) async fn show(
    exam: String,
    body: Showing,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    warn_of_keys(&exam, client, output).await;
    warn_of_held_marks(&exam, client, output).await;
    let asks_marks_only = body.marks_only;
    let waiting = client
        .call(ShowMarks {
            exam: exam.clone(),
            body,
        })
        .await?;
    if asks_marks_only && client.call(GetShownMarks { exam }).await?.are_answers_shown {
        output.warn("the answers were shown before, and that cannot be taken back");
    }
    let answers = if asks_marks_only {
        ""
    } else {
        ", with the questions and the right answers"
    };
    output.show(&waiting, |waiting| {
        waiting.as_ref().map_or_else(
            || format!("candidates see their marks on the portal{answers}"),
            summary,
        )
    })
}

/// Names everybody whose marks are held back. A failure is ignored, as in [`warn_of_keys`].
async fn warn_of_held_marks(exam: &str, client: &Client, output: &Output) {
    let held = client
        .call(ListHeldMarks {
            exam: exam.to_owned(),
        })
        .await;
    for one in held.unwrap_or_default() {
        output.warn(&super::held_marks::line(exam, &one));
    }
}

/// Warns of each key that may be wrong. A failure is ignored, because the command's own request reports it.
async fn warn_of_keys(exam: &str, client: &Client, output: &Output) {
    let shown = client
        .call(GetShownMarks {
            exam: exam.to_owned(),
        })
        .await;
    for one in shown.unwrap_or_default().doubtful_keys {
        output.warn(&printable(&format!(
            "{exam}: the key of question {} in paper {} may be wrong ({}): {}",
            one.item, one.paper, one.question, one.doubt.why
        )));
    }
}
