//! The end of an upgrade: a person says that all machines run the new version and that none will go back. From then on the centre gives
//! commands that earlier coordinators do not know.

use axum::extract::State;
use futures::future::join_all;
use link::TrustAnchor;
use ops_api::{UpgradeNode, UpgradeRow, UpgradeState};
use state::{Command, LEVEL};

use super::{Api, alarms, problem::Problem, status};

pub(super) async fn show(State(api): State<Api>) -> axum::Json<UpgradeState> {
    axum::Json(upgrade(&api).await)
}

pub(super) async fn finish(State(api): State<Api>) -> Result<axum::Json<UpgradeState>, Problem> {
    let found = upgrade(&api).await;
    let late: Vec<String> = found
        .coordinators
        .iter()
        .filter(|one| !one.ready)
        .map(|one| one.id.to_string())
        .collect();
    if !late.is_empty() {
        return Err(Problem::conflict(format!(
            "the upgrade is not finished: coordinator {} does not answer or runs an earlier version. Start it with this version, or remove it",
            late.join(", ")
        )));
    }
    api.propose(Command::FinishUpgrade { level: LEVEL }).await?;
    api.wait_until_applied(|state| (state.level() >= LEVEL).then_some(()))
        .await?;
    Ok(axum::Json(upgrade(&api).await))
}

async fn upgrade(api: &Api) -> UpgradeState {
    let (levels, sessions) = tokio::join!(api.centre.who_knows_levels(), status::all_sessions(api));
    let known = TrustAnchor::Trusted(api.certificates.endpoint.identity().authorities().clone());
    let members = api.centre.members();
    let row = async |(id, ready)| {
        let version = match members.iter().find(|member| member.id == id && ready) {
            _ if id == api.centre.id() => Some(env!("CARGO_PKG_VERSION").to_owned()),
            Some(member) => upkeep::centre::version_at(&member.link_address, &known).await,
            None => None,
        };
        UpgradeRow {
            id: id.0,
            ready,
            version,
        }
    };
    let nodes = api.centre.read(|state| {
        let joined = state.nodes().filter(|(_, row)| row.contact.is_some());
        let nodes = joined.map(|(id, row)| UpgradeNode {
            name: row.name.clone(),
            version: sessions
                .get(&id)
                .map(|heard| heard.version.clone())
                .filter(|version| !version.is_empty()),
        });
        nodes.collect()
    });
    UpgradeState {
        finished: alarms::is_upgrade_finished(api),
        coordinators: join_all(levels.into_iter().map(row)).await,
        nodes,
    }
}
