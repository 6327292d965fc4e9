//! `parikshactl sitting analyse` prints or saves a closed sitting's item analysis.

use std::path::{Path, PathBuf};

use export::analysis::{HEADER, row, workbook};
use ops_api::{AnalysisRow, mark::analysis::AnalyseItems};
use protocol::ids::SittingId;

use crate::{
    client::Client,
    failure::Failure,
    files::NewFile,
    output::{Output, printable, table},
    table_file,
};

/// The number of most frequent responses shown in each row of the table.
const GIVEN_SHOWN: usize = 6;

#[derive(Debug, clap::Args)]
pub(crate) struct AnalysisOptions {
    /// The sitting's number
    sitting: SittingId,
    /// Use this version of the answer key [default: the newest]
    #[arg(long)]
    key_version: Option<u16>,
    /// Into a file (created with mode 0600): everything as JSON, or the table as a workbook where the name ends in .xlsx
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

pub(crate) async fn run(options: &AnalysisOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let request = AnalyseItems {
        sitting: options.sitting,
        key_version: options.key_version,
        item: None,
        whole_test: false,
    };
    let report = output.spin("analysing", client.call(request)).await?;
    match &options.out {
        Some(out) => save(&report, out, output),
        None => output.show(&report, text),
    }
}

fn save(report: &AnalysisRow, out: &Path, output: &Output) -> Result<(), Failure> {
    if table_file::is_wanted(out) {
        table_file::create(out, &workbook(report)?)?;
    } else {
        let json = serde_json::to_vec_pretty(report).map_err(|error| Failure::Other(error.to_string()))?;
        NewFile::create(out)?.save(&json)?;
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
    let mut lines = vec![items];
    for (item, doubt) in &report.doubts {
        lines.push(printable(&format!(
            "item {item} has a doubtful key: {}",
            doubt.why
        )));
    }
    for (item, answers) in &report.typed_answers {
        let each: Vec<_> = answers
            .iter()
            .map(|one| format!("{} × “{}”", one.candidates, one.answer))
            .collect();
        lines.push(printable(&format!(
            "item {item} has wrong typed answers: {}",
            each.join(", ")
        )));
    }
    let items = lines.join("\n");
    format!(
        "sitting {}, answer key version {}: {} candidates; --json or --out has the districts and every response\n{items}",
        report.sitting, report.key_version, report.candidates
    )
}
