//! The doctor's checks that the running node repeats periodically, so that the centre learns of faults. They omit what
//! the centre can see anyway, probes that would load the line, and the disk timing.

use std::{path::PathBuf, time::Duration};

use upkeep::{Finding, Verdict, machine};

use super::hall;
use crate::{
    admin::{Diagnostics, DiagnosticsDeps},
    app::config::NodeSettings,
    disk_work::disk_work,
    service::Service,
};

/// The usual interval between checkups. Together with the 4 s that it takes to detect a closed port, the board learns
/// of a fault within half a minute.
const EVERY: Duration = Duration::from_secs(15);

/// The interval while something is wrong or unknown, when somebody may be waiting for the result.
const AGAIN_SOON: Duration = Duration::from_secs(3);

/// Repeats the node's self-checks for ever, and passes the faults to `service`.
pub(in crate::cli) async fn run(
    service: Service,
    deps: DiagnosticsDeps,
    data: PathBuf,
    settings: NodeSettings,
) {
    loop {
        let diagnostics = Diagnostics::gather(&service, &deps).await;
        let data = data.clone();
        let mut findings = disk_work(move || machine::storage(&data)).await;
        findings.extend(hall::reachability(&diagnostics, &service.status(), &settings).await);
        let faults: Vec<String> = findings.iter().filter_map(fault_of).collect();
        let is_settled = faults.is_empty()
            && diagnostics.own.is_some()
            && diagnostics.others.iter().all(|(_, seen)| seen.is_ok());
        service.set_faults(faults);
        tokio::time::sleep(if is_settled { EVERY } else { AGAIN_SOON }).await;
    }
}

/// Returns the first sentence of a fault, which says what is wrong. The rest introduces a command, which is useful only
/// at the machine.
fn fault_of(finding: &Finding) -> Option<String> {
    let first = finding.said.split(". ").next()?;
    (finding.verdict == Verdict::Fault).then(|| first.to_owned())
}
