//! `parikshactl sitting reconcile` checks that every candidate and every confirmed answer is accounted for.

use std::fmt::Write;

use ops_api::{Reconciliation, mark::records::Reconcile};
use protocol::ids::SittingId;

use super::score_warnings;
use crate::{
    client::Client,
    failure::Failure,
    output::{Output, table},
};

pub(crate) async fn run(sitting: SittingId, client: &Client, output: &Output) -> Result<(), Failure> {
    let report = output
        .spin("reconciling", client.call(Reconcile { sitting }))
        .await?;
    output.show(&report, text)?;
    score_warnings::show(sitting, &report.warnings, output);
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
        (false, _) if is_unscored => "\nA sitting balances only once its exam is closed.\nDOES NOT BALANCE",
        (false, _) => "\nDOES NOT BALANCE",
    });
    text
}
