//! `pariksha-coordinator reset-officer`, the way back for a board in which fewer than two officers can sign in.

use std::path::PathBuf;

use anyhow::Result;
use daemon::stdout;
use ops_api::access::accounts::{LostOfficer, OfficerReset, ResetOfficer};
use upkeep::{Package, block_on};

use super::{Run, local_client};

const HOUR_MS: u64 = 3_600_000;

#[derive(Debug, clap::Args)]
pub(super) struct Flags {
    /// The name of the officer's account
    name: String,
    /// The data directory
    #[arg(long, env = "PARIKSHA_COORDINATOR_DATA", value_name = "DIR", default_value = Package::COORDINATOR.data)]
    data: PathBuf,
}

pub(super) fn run(Flags { name, data }: &Flags) -> Result<()> {
    let body = serde_json::to_value(LostOfficer {
        account: name.clone(),
    })?;
    let reset: OfficerReset = block_on(async {
        let reply = local_client::call::<ResetOfficer>(&Run::at(data), Some(body)).await?;
        anyhow::Ok(reply.json().await?)
    })??;
    let words = match (reset.invitation, reset.waits_ms.div_ceil(HOUR_MS)) {
        (Some(code), _) => format!(
            "The account is reset. Tell this invitation to {name}, and to nobody else: {}\nThey type it under \"I have an invitation\" on the console's sign-in page.",
            code.0
        ),
        (None, hours) => format!(
            "The reset of {name} is announced. Officers see that on Today, and each of them can cancel it.\nGive this command again in {} to get the invitation.",
            if hours > 1 {
                format!("{hours} hours")
            } else {
                "an hour".to_owned()
            }
        ),
    };
    Ok(stdout::line(words)?)
}
