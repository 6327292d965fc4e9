//! `parikshactl incident` lists and acknowledges the incidents at nodes and in logs.

use clap::Subcommand;
use ops_api::{
    IncidentRow, SeeIncidents,
    exam_day::monitoring::{AcknowledgeIncidents, ListIncidents},
};

use crate::{client::Client, failure::Failure, output::Output};

#[derive(Debug, Subcommand)]
pub(crate) enum IncidentCommand {
    /// Lists the incidents; those that nobody has seen are marked NEW
    List,
    /// Prints the new incidents, and ends their alarm
    Seen,
}

pub(crate) async fn run(command: IncidentCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    let all = client.call(ListIncidents {}).await?;
    match command {
        IncidentCommand::List => output.show(&all, |all| lines(all, "There are no incidents.")),
        IncidentCommand::Seen => {
            let new = all.into_iter().filter(|one| !one.seen);
            let ids = new.map(|one| one.id).collect();
            let seen = client
                .call(AcknowledgeIncidents {
                    body: SeeIncidents { ids },
                })
                .await?;
            output.show(&seen, |seen| lines(seen, "There are no new incidents."))
        }
    }
}

fn lines(all: &[IncidentRow], none: &str) -> String {
    if all.is_empty() {
        return none.to_owned();
    }
    let line = |one: &IncidentRow| format!("{} {}", if one.seen { "seen" } else { "NEW " }, one.what);
    all.iter().map(line).collect::<Vec<_>>().join("\n")
}
