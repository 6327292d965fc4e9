//! `parikshactl node`, `coordinator` and `upgrade`.

use std::path::PathBuf;

use clap::Subcommand;
use ops_api::{
    CoordinatorRow, MakeNodeToken, NodeRow, UpgradeState,
    machines::members::{
        FinishUpgrade, GetUpgrade, ListCoordinators, ListNodes, RemoveCoordinator, RemoveNode,
    },
};
use protocol::ids::CoordinatorId;

use super::{
    invitations::{self, InviteOptions, VenueOptions},
    tls,
};
use crate::{
    client::Client,
    dry_run,
    failure::Failure,
    output::{Output, table},
};

#[derive(Debug, Subcommand)]
pub(crate) enum NodeCommand {
    /// Makes the one-time invitation that `pariksha-node setup` takes
    ///
    /// Repeating it shows the invitation that waits, or none once the exam server has joined.
    ///
    /// With --venue or --all-venues, exam centres get their own pair of exam servers, and their candidates leave the district's.
    Invite {
        /// The exam server's name, e.g. mumbai-1. An exam centre's pair is named after it
        #[arg(required_unless_present = "venues", conflicts_with = "all_venues")]
        name: Option<String>,
        /// Its district, by name or number
        #[arg(long)]
        district: String,
        /// Make a new invitation, so that the one that waits stops working
        #[arg(long, requires = "name")]
        new: bool,
        #[command(flatten)]
        venues: VenueOptions,
        #[command(flatten)]
        carried: InviteOptions,
    },
    /// Shows the invitations that wait for the exam servers of exam centres, to hand them out
    Invitations {
        /// Only those of this district, by name or number
        #[arg(long)]
        district: Option<String>,
        /// Write them to this CSV file
        #[arg(long, value_name = "FILE")]
        out: Option<PathBuf>,
    },
    /// Removes a lost or stolen exam server, and invites its replacement
    ///
    /// This cannot be undone. --dry-run checks it first.
    Replace {
        /// Its name or number
        name: String,
        /// Even if it has answers that the main server lacks; they can be imported later if its disk is found
        #[arg(long)]
        undelivered: bool,
        #[command(flatten)]
        carried: InviteOptions,
        /// Only check that it is possible, and say what it would do
        #[arg(long)]
        dry_run: bool,
    },
    /// Lists the exam servers
    List,
    /// Answers the file of `pariksha-node renew request`: new certificates for an exam server without a line
    Renew {
        /// The exam server's request
        file: PathBuf,
        /// The file to carry back
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
    },
    /// Removes an exam server that left or was stolen
    ///
    /// No candidate is signed out. Its name is free again, and its machine can join with a new invitation.
    ///
    /// This cannot be undone. --dry-run checks it first.
    Remove {
        /// Its name or number
        name: String,
        /// Even if it has answers that the main server lacks; they can be imported later if its disk is found
        #[arg(long)]
        undelivered: bool,
        /// Only check that it is possible, and say what it would do
        #[arg(long)]
        dry_run: bool,
    },
}

#[derive(Debug, Subcommand)]
pub(crate) enum CoordinatorCommand {
    /// Makes the one-time invitation that `pariksha-coordinator setup` takes
    Invite {
        /// The new machine's host name or address. Repeating the command then shows the invitation that waits, or none once it has joined
        #[arg(long)]
        host: Option<String>,
    },
    /// Removes a lost machine of the main server, and invites its replacement
    ///
    /// This cannot be undone. --dry-run checks it first.
    Replace {
        /// Its id, as `coordinator list` shows it
        id: u64,
        /// Only check that it is possible, and say what it would do
        #[arg(long)]
        dry_run: bool,
    },
    /// Lists the machines of the main server
    List,
    /// Removes a machine of the main server that will not come back
    ///
    /// Once it is wiped, it can join under a new id.
    ///
    /// This cannot be undone. --dry-run checks it first.
    Remove {
        /// Its id, as `coordinator list` shows it
        id: u64,
        /// Only check that it is possible, and say what it would do
        #[arg(long)]
        dry_run: bool,
    },
}

#[derive(Debug, Subcommand)]
pub(crate) enum UpgradeCommand {
    /// Shows each machine's version, and what the upgrade waits for
    Show,
    /// Waits until the upgrade has finished by itself, or says what holds it up
    Finish {
        /// Only check that it is possible, and say what it would do
        #[arg(long)]
        dry_run: bool,
    },
}

pub(crate) async fn node(command: NodeCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        NodeCommand::Invite {
            name,
            district,
            new,
            venues,
            carried,
        } => match name {
            Some(name) if !venues.names_any() => {
                invitations::node(
                    MakeNodeToken {
                        name,
                        district,
                        keep: !new,
                    },
                    carried,
                    client,
                    output,
                )
                .await
            }
            name => invitations::venues((name, district, !new), venues, carried, client, output).await,
        },
        NodeCommand::Invitations { district, out } => {
            invitations::hand_out(district, out.as_deref(), client, output).await
        }
        NodeCommand::Replace {
            name,
            undelivered,
            dry_run: true,
            ..
        } => try_removal(name, undelivered, Some(true), client, output).await,
        NodeCommand::Remove {
            name,
            undelivered,
            dry_run: true,
        } => try_removal(name, undelivered, None, client, output).await,
        NodeCommand::Replace {
            name,
            undelivered,
            carried,
            ..
        } => invitations::replace_node(&name, undelivered, carried, client, output).await,
        NodeCommand::Remove {
            name, undelivered, ..
        } => {
            let request = RemoveNode {
                node: name.clone(),
                undelivered,
                replacing: None,
            };
            output
                .spin("removing the exam server", client.call(request))
                .await?;
            output.show(&serde_json::json!({ "removed": name }), |_| {
                format!("exam server {name} was removed; if its machine was stolen, change the district's access to the network too")
            })
        }
        NodeCommand::Renew { file, out } => tls::renew(&file, &out, client, output).await,
        NodeCommand::List => {
            let rows = client.call(ListNodes {}).await?;
            output.show(&rows, |rows| nodes(rows))
        }
    }
}

async fn try_removal(
    node: String,
    undelivered: bool,
    replacing: Option<bool>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let consequence =
        format!("Exam server {node} would be removed, and could deliver nothing more by its line.");
    let request = RemoveNode {
        node,
        undelivered,
        replacing,
    };
    dry_run::show(request, &consequence, client, output).await
}

fn nodes(rows: &[NodeRow]) -> String {
    table(
        &["id", "name", "district", "link", "candidates' address"],
        rows.iter().map(|row| {
            let venue = row.venue.as_ref().map(|venue| format!(": {venue}"));
            vec![
                row.id.to_string(),
                row.name.clone(),
                row.district.clone() + &venue.unwrap_or_default(),
                row.link_address.clone(),
                row.candidate_url.clone(),
            ]
        }),
    )
}

pub(crate) async fn coordinator(
    command: CoordinatorCommand,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    match command {
        CoordinatorCommand::Invite { host } => invitations::coordinator(None, host, client, output).await,
        CoordinatorCommand::Replace { id, dry_run: true }
        | CoordinatorCommand::Remove { id, dry_run: true } => {
            let consequence =
                format!("Machine {id} would be removed, and could come back only as a new one.");
            let id = CoordinatorId(id);
            dry_run::show(RemoveCoordinator { id }, &consequence, client, output).await
        }
        CoordinatorCommand::Replace { id, .. } => {
            invitations::coordinator(Some(id), None, client, output).await
        }
        CoordinatorCommand::List => {
            let rows = client.call(ListCoordinators {}).await?;
            output.show(&rows, |rows| coordinators(rows))
        }
        CoordinatorCommand::Remove { id, .. } => {
            let request = RemoveCoordinator {
                id: CoordinatorId(id),
            };
            output.spin("removing the machine", client.call(request)).await?;
            output.show(&serde_json::json!({ "removed": id }), |_| {
                format!("machine {id} was removed")
            })
        }
    }
}

pub(crate) async fn upgrade(
    command: UpgradeCommand,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let state: UpgradeState = match command {
        UpgradeCommand::Show => client.call(GetUpgrade {}).await?,
        UpgradeCommand::Finish { dry_run: true } => {
            let consequence = "The upgrade is finished, and nothing would change.";
            return dry_run::show(FinishUpgrade {}, consequence, client, output).await;
        }
        UpgradeCommand::Finish { dry_run: false } => client.call(FinishUpgrade {}).await?,
    };
    let version = |said: Option<&str>| said.unwrap_or("?").to_owned();
    output.show(&state, |state| {
        let rows = state.coordinators.iter().map(|row| {
            let ready = if row.ready { "ready" } else { "NOT READY" };
            vec![
                row.id.to_string(),
                ready.to_owned(),
                version(row.version.as_deref()),
            ]
        });
        let nodes = state
            .nodes
            .iter()
            .map(|row| vec![row.name.clone(), version(row.version.as_deref())]);
        let versions = state.coordinators.iter().map(|row| &row.version);
        let versions = versions.chain(state.nodes.iter().map(|row| &row.version));
        let is_mixed = versions
            .flatten()
            .collect::<std::collections::BTreeSet<_>>()
            .len()
            > 1;
        let said = if state.finished && is_mixed {
            "The upgrade is finished at the main server. An exam server with another version delivers once it is upgraded.".to_owned()
        } else if state.finished {
            "The upgrade is finished: the main server uses all that its version can do.".to_owned()
        } else {
            format!("The upgrade is not finished: {}.", state.waits_for.join("; "))
        };
        let coordinators = table(&["machine", "state", "version"], rows);
        format!(
            "{coordinators}\n\n{}\n{said}",
            table(&["exam server", "version"], nodes)
        )
    })
}

pub(crate) fn coordinators(rows: &[CoordinatorRow]) -> String {
    table(
        &["id", "state", "role", "applied", "link", "ops", "certificate"],
        rows.iter().map(|row| {
            let role = match (row.leader, row.voter) {
                (true, _) => "leader",
                (false, true) => "voter",
                (false, false) => "learner",
            };
            vec![
                row.id.to_string(),
                if row.up { "up" } else { "DOWN" }.to_owned(),
                role.to_owned(),
                row.applied
                    .map_or_else(|| "?".to_owned(), |applied| applied.to_string()),
                row.link_address.clone(),
                row.ops_url.clone(),
                tls::days(row.certificate_days),
            ]
        }),
    )
}
