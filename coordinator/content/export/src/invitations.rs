//! The table of invitations with which nodes join the cluster. A district's staff work through it, one row for each
//! node of their venues.

use import::spreadsheet;
use ops_api::NodeInvitation;

use crate::Error;

const COLUMNS: [&str; 6] = ["district", "venue", "address", "node", "host", "invitation"];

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
