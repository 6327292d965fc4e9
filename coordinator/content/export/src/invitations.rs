//! Tables of invitations: those with which nodes join the cluster, and those of a programme's trainers.

use import::spreadsheet;
use ops_api::{NodeInvitation, programmes::charter::TrainerInvitation};

use crate::Error;

const COLUMNS: [&str; 6] = ["district", "venue", "address", "node", "host", "invitation"];

/// A district's staff work through this table, one row for each node of their venues.
pub fn csv(invitations: &[NodeInvitation]) -> Result<Vec<u8>, Error> {
    let rows = invitations.iter().cloned().map(|one| {
        let host = one.host.unwrap_or_default();
        vec![
            one.district,
            one.venue,
            one.address,
            one.node,
            host,
            one.invitation,
        ]
    });
    Ok(spreadsheet::rows(
        [COLUMNS.map(String::from).to_vec()].into_iter().chain(rows),
    )?)
}

/// Returns one row for each trainer. `link` gives the address of the console's form with her invitation filled in.
pub fn of_trainers(
    all: &[TrainerInvitation],
    link: impl Fn(&TrainerInvitation) -> String,
) -> Result<Vec<u8>, Error> {
    let header = ["Name", "Districts", "Invitation", "Link"];
    let header = header.map(String::from).to_vec();
    let rows = all.iter().map(|one| {
        let districts = one.districts.join(", ");
        vec![one.name.clone(), districts, one.code.0.clone(), link(one)]
    });
    Ok(spreadsheet::rows([header].into_iter().chain(rows))?)
}
