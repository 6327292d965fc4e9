//! Finishes an upgrade: a person confirms that all machines run the new version and that none will be downgraded. From
//! then on the centre proposes commands that older coordinators do not understand.

use daemon::Clock;
use futures::future::join_all;
use link::TrustAnchor;
use ops_api::{
    UpgradeNode, UpgradeRow, UpgradeState,
    exam_day::overview::GetVersions,
    machines::members::{FinishUpgrade, GetUpgrade},
};
use state::{Command, LEVEL};

use crate::{Caller, Handler, Service, ServiceError, exam_day::status::alarms, machines::heartbeats};

impl Handler for GetUpgrade {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        Ok(upgrade(&service).await)
    }
}

impl Handler for GetVersions {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        // Cache for half a minute, because fetching the versions opens a new connection to each coordinator.
        let half_minute = service.clock.monotonic_ms() / 30_000;
        service
            .caches
            .versions
            .get((), (half_minute, 0), async { Ok(upgrade(&service).await) })
            .await
    }
}

impl Handler for FinishUpgrade {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let found = upgrade(&service).await;
        let late: Vec<String> = found
            .coordinators
            .iter()
            .filter(|one| !one.ready)
            .map(|one| one.id.to_string())
            .collect();
        if !late.is_empty() {
            return Err(ServiceError::conflict(format!(
                "the upgrade is not finished: machine {} does not answer or runs an earlier version. Start it with this version, or remove it",
                late.join(", ")
            )));
        }
        service
            .propose(&caller, Command::FinishUpgrade { level: LEVEL })
            .await?;
        service
            .wait_until_applied(|state| (state.level() >= LEVEL).then_some(()))
            .await?;
        Ok(upgrade(&service).await)
    }
}

async fn upgrade(service: &Service) -> UpgradeState {
    let (levels, sessions) = tokio::join!(
        service.centre.who_knows_levels(),
        heartbeats::all_sessions(service)
    );
    let known = TrustAnchor::Trusted(service.certificates.endpoint.identity().authorities().clone());
    let members = service.centre.members();
    let row = async |(id, ready)| {
        let version = match members.iter().find(|member| member.id == id && ready) {
            _ if id == service.centre.id() => Some(env!("CARGO_PKG_VERSION").to_owned()),
            Some(member) => upkeep::centre::version_at(&member.link_address, &known).await,
            None => None,
        };
        UpgradeRow {
            id: id.0,
            ready,
            version,
        }
    };
    let nodes = service.centre.read(|state| {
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
        finished: alarms::is_upgrade_finished(service),
        coordinators: join_all(levels.into_iter().map(row)).await,
        nodes,
    }
}
