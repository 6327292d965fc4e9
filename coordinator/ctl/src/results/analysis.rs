//! `parikshactl result analyse`.

use std::path::Path;

use ops_api::{AnalysisRow, ScoreWarning};
use papers::analysis::ItemReport;
use protocol::ids::SittingId;

use super::warnings;
use crate::{
    client::Client,
    failure::Failure,
    files::NewFile,
    output::{Output, table},
    table_file::{self, Sheet},
};

/// What was given most often, so many in a line of the table.
const GIVEN_SHOWN: usize = 6;

/// The same in a workbook, whose cells are long.
const GIVEN_WRITTEN: usize = 100;

const GIVEN: &str = "given (candidates, their mean total)";

const HEADER: [&str; 10] = [
    "item",
    "max",
    "candidates",
    "undecided",
    "facility",
    "item-rest",
    "upper-lower",
    "omitted",
    "not reached",
    GIVEN,
];

pub(super) async fn analyse(
    sitting: SittingId,
    key_version: Option<u16>,
    out: Option<&Path>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let path = ["sittings", &sitting.to_string(), "analysis"];
    let query: Vec<(&str, String)> = key_version
        .iter()
        .map(|version| ("key_version", version.to_string()))
        .collect();
    let report: AnalysisRow = output.spin("analysing", client.get_with(&path, &query)).await?;
    match out {
        Some(out) => save(&report, out, output)?,
        None => output.show(&report, text)?,
    }
    warnings::fetch(sitting, key_version, client, output).await;
    Ok(())
}

fn save(report: &AnalysisRow, out: &Path, output: &Output) -> Result<(), Failure> {
    if table_file::is_wanted(out) {
        table_file::create(out, &workbook(report)?)?;
    } else {
        let json = serde_json::to_vec_pretty(report).map_err(|error| Failure::Other(error.to_string()))?;
        let mut file = NewFile::create(out)?;
        file.write(&json)?;
        file.finish()?;
    }
    output.note(&format!(
        "the analysis of sitting {} is in {}",
        report.sitting,
        out.display()
    ));
    Ok(())
}

fn text(report: &AnalysisRow) -> String {
    let items = table(&HEADER, report.items.iter().map(|item| row(item, GIVEN_SHOWN)));
    format!(
        "sitting {}, answer key version {}, {}: {} candidates; --json or --out has the districts and every response\n{items}",
        report.sitting, report.key_version, report.policy, report.candidates
    )
}

fn workbook(report: &AnalysisRow) -> Result<Vec<u8>, Failure> {
    let columns = HEADER.into_iter().map(|name| (name, name != GIVEN));
    let mut sheet = Sheet::new(columns.chain([("outdated", false)]))?;
    let outdated = ScoreWarning::why_outdated(&report.warnings).unwrap_or_default();
    for item in &report.items {
        sheet.add(
            row(item, GIVEN_WRITTEN)
                .iter()
                .chain([&outdated])
                .map(String::as_str),
        )?;
    }
    sheet.finish()
}

/// An item's figures, with at most so many of the responses that were given.
fn row(item: &ItemReport, given_max: usize) -> Vec<String> {
    let figure = |figure: &Option<String>| figure.clone().unwrap_or_else(|| "-".to_owned());
    let given: Vec<String> = item
        .given
        .iter()
        .take(given_max)
        .map(|given| {
            let answer = if given.words.is_empty() {
                &given.given
            } else {
                &given.words
            };
            format!("{answer} ({}, {})", given.candidates, given.mean_total)
        })
        .collect();
    vec![
        item.item.to_string(),
        item.max.clone(),
        item.candidates.to_string(),
        item.undecided.to_string(),
        figure(&item.facility),
        figure(&item.item_rest),
        figure(&item.upper_lower),
        item.omitted.to_string(),
        item.not_reached
            .map_or_else(|| "-".to_owned(), |count| count.to_string()),
        given.join("  "),
    ]
}
