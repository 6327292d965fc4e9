//! `parikshactl result` scores a sitting, and exports, compares, analyses and reconciles its stored scores.

mod analysis;
mod arguments;
pub(crate) mod export;
pub(crate) mod names;
mod review;
mod sets;
mod versions;
pub(crate) mod warnings;

use std::fmt::Write;

use ops_api::{
    Decide, NameCorrection, Reconciliation, ScoreRequest, Scored, WarningKind,
    mark::stored_scores::{ExportMeritList, ExportResults, Reconcile, ScoreSitting},
};
use papers::plural::counted;
use protocol::{ids::SittingId, wording::and_more};

use self::arguments::{ExportFormat, ExportOptions};
pub(crate) use self::arguments::{RecordsOptions, ReportCommand, ResultCommand, ReviewCommand};
use super::marks::{save, save_response};
use crate::{
    client::Client,
    failure::Failure,
    mark::keys::marks_change,
    output::{Output, table},
    table_file,
};

/// At most this many candidates with changed marks are listed. `--json` prints more.
const CHANGES_SHOWN_MAX: usize = 20;

pub(crate) async fn run(command: ResultCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    warnings::of_exams(command.scored_sittings(), client, output).await;
    match command {
        ResultCommand::Score { sitting, count_late } => {
            score(sitting, &ScoreRequest { count_late }, client, output).await
        }
        ResultCommand::Export(options) => match &options.dir {
            Some(folder) => export::folder(&options, folder, client, output).await,
            None => one_table(&options, client, output).await,
        },
        ResultCommand::Versions { sitting } => versions::versions(sitting, client, output).await,
        ResultCommand::Compare { sitting, from, to } => {
            versions::compare(sitting, (from, to), client, output).await
        }
        ResultCommand::Normalise { sittings, out } => {
            let numbers: Vec<String> = sittings.iter().map(ToString::to_string).collect();
            let request = ExportMeritList {
                sittings: numbers.join(","),
                count_late: None,
            };
            normalise(request, sittings, out.as_deref(), client, output).await
        }
        ResultCommand::CorrectName {
            sitting,
            candidate,
            name,
            roll,
        } => {
            names::correct_one(
                sitting,
                NameCorrection {
                    candidate,
                    name,
                    roll,
                    was: None,
                },
                client,
                output,
            )
            .await
        }
    }
}

pub(crate) async fn run_report(
    command: ReportCommand,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    match command {
        ReportCommand::Analyse {
            sitting,
            key_version,
            out,
        } => analysis::analyse(sitting, key_version, out.as_deref(), client, output).await,
        ReportCommand::Reconcile { sitting } => reconcile(sitting, client, output).await,
    }
}

pub(crate) async fn run_review(
    command: ReviewCommand,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    match command {
        ReviewCommand::Review { sitting } => review::list(sitting, client, output).await,
        ReviewCommand::Decide {
            sitting,
            candidate,
            item,
            answer,
            marks,
            reason,
        } => {
            let request = Decide {
                candidate,
                item,
                answer,
                marks,
                reason,
            };
            review::decide(sitting, &request, client, output).await
        }
    }
}

async fn normalise(
    request: ExportMeritList,
    sittings: Vec<SittingId>,
    out: Option<&std::path::Path>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let response = output.spin("asking", client.download(request)).await?;
    let header = response.headers().get(ops_api::WARNINGS_HEADER);
    let doubts = warnings::of_slots(header.and_then(|value| value.to_str().ok()).unwrap_or_default());
    save_response(response, out, output).await?;
    warnings::fetch_all(&warnings::with_related(sittings, client).await, client, output).await;
    for doubt in &doubts {
        output.warn(doubt);
    }
    Ok(())
}

async fn score(
    sitting: SittingId,
    request: &ScoreRequest,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let scored = output
        .spin(
            "scoring",
            client.call(ScoreSitting {
                sitting,
                body: request.clone(),
            }),
        )
        .await?;
    output.show(&scored, |scored| {
        std::iter::once(scored)
            .chain(&scored.reserves)
            .map(tallied)
            .collect::<Vec<_>>()
            .join("\n")
    })?;
    let mut shown = scored.warnings;
    for dropped in shown
        .iter_mut()
        .filter(|warning| warning.kind == WarningKind::Policy)
    {
        let again = warnings::score_again(sitting, warnings::COUNT_LATE);
        dropped.text = format!("{}. To count them again: {again}", dropped.text);
    }
    let policy = if request.count_late {
        warnings::COUNT_LATE
    } else {
        ""
    };
    warnings::show(sitting, policy, &shown, output);
    for reserve in &scored.reserves {
        warnings::show(reserve.sitting, policy, &reserve.warnings, output);
    }
    Ok(())
}

fn tallied(scored: &Scored) -> String {
    let mut text = format!(
        "sitting {}: {} scored with answer key version {}, {} of them with questions to be reviewed",
        scored.sitting,
        counted(scored.scored, "attempt", "attempts"),
        scored.key_version,
        scored.under_review
    );
    if scored.changed > 0 {
        // Writing to a string cannot fail.
        let _ = write!(
            text,
            "\n{} other marks than before:",
            counted(scored.changed, "candidate has", "candidates have")
        );
    }
    for change in scored.changes.iter().take(CHANGES_SHOWN_MAX) {
        let _ = write!(text, "\n{}", marks_change(change));
    }
    if scored.changed > CHANGES_SHOWN_MAX as u64 {
        let _ = write!(
            text,
            "\n  {}",
            and_more(scored.changed - CHANGES_SHOWN_MAX as u64)
        );
    }
    text
}

/// Exports only the results table, into a file or to stdout.
async fn one_table(options: &ExportOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let format = match options.format {
        Some(ExportFormat::Json) => "json",
        None if output.is_json() => "json",
        Some(ExportFormat::Xlsx) if !options.out.as_deref().is_some_and(table_file::is_wanted) => {
            return Err(Failure::Usage(
                "a workbook is no text; name a file that ends in .xlsx with --out".into(),
            ));
        }
        Some(ExportFormat::Csv | ExportFormat::Xlsx) | None => "csv",
        Some(ExportFormat::Parquet) => {
            return Err(Failure::Usage(
                "parquet needs a folder; give it with --dir".into(),
            ));
        }
    };
    let request = ExportResults {
        sitting: options.sitting,
        format: Some(format.to_owned()),
        key_version: options.key_version,
        count_late: None,
    };
    save(request, options.out.as_deref(), client, output).await?;
    warnings::fetch(options.sitting, options.key_version, client, output).await;
    Ok(())
}

async fn reconcile(sitting: SittingId, client: &Client, output: &Output) -> Result<(), Failure> {
    let report = output
        .spin("reconciling", client.call(Reconcile { sitting }))
        .await?;
    output.show(&report, text)?;
    // Drop the warnings about open and unregistered attempts, because the report already lists those.
    let mut shown = report.warnings.clone();
    shown.retain(|warning| !matches!(warning.kind, WarningKind::Open | WarningKind::Unregistered));
    warnings::show(
        sitting,
        report.policy.as_deref().unwrap_or_default(),
        &shown,
        output,
    );
    if report.balances {
        return Ok(());
    }
    let differences = report
        .districts
        .iter()
        .map(|district| district.differences.len())
        .sum();
    Err(Failure::Unbalanced(differences))
}

fn text(report: &Reconciliation) -> String {
    let header = [
        "district",
        "registered",
        "no attempt",
        "started",
        "submitted",
        "scored",
        "acknowledged",
        "committed",
        "differences",
    ];
    let rows = report.districts.iter().map(|district| {
        let numbers = [
            district.registered,
            district.absent,
            district.started,
            district.submitted,
            district.scored,
            district.acknowledged,
            district.committed,
            district.differences.len() as u64,
        ];
        std::iter::once(district.name.clone())
            .chain(numbers.iter().map(ToString::to_string))
            .collect()
    });
    let mut text = table(&header, rows);
    for district in &report.districts {
        for difference in &district.differences {
            let who = match difference.candidate {
                0 => String::new(),
                candidate => format!(" candidate {candidate}"),
            };
            // Writing to a string cannot fail.
            let _ = write!(text, "\n{}{who}: {}", district.name, difference.what);
        }
    }
    let mut is_all_known = true;
    for district in &report.districts {
        for sentence in &district.not_known {
            is_all_known = false;
            let _ = write!(text, "\n{}: NOT KNOWN: {sentence}", district.name);
        }
    }
    let is_unscored = report.districts.iter().all(|district| district.scored == 0);
    text.push_str(match (report.balances, is_all_known) {
        (true, true) => "\nbalances",
        (true, false) => "\nbalances, as far as the main server can know",
        (false, _) if is_unscored => {
            "\nA sitting balances only once its exam is closed, or it is scored.\nDOES NOT BALANCE"
        }
        (false, _) => "\nDOES NOT BALANCE",
    });
    text
}
