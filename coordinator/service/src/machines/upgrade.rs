//! Shows how far an upgrade is, and waits for its finish. The leader finishes it by itself.

use std::time::Duration;

use cluster::raft::UpgradeStep;
use daemon::Clock;
use futures::future::join_all;
use link::TrustAnchor;
use ops_api::{
    UpgradeNode, UpgradeRow, UpgradeState,
    exam_day::overview::GetVersions,
    machines::members::{FinishUpgrade, GetUpgrade},
};
use protocol::{ids::CoordinatorId, sitting::Sitting};
use state::State;

use crate::{Caller, Handler, Service, ServiceError, exam_day::status::alarms, machines::heartbeats};

/// How long a request waits for the finish before it says what holds that up.
const FINISH_WITHIN: Duration = Duration::from_secs(20);

const LOOK_EVERY: Duration = Duration::from_millis(250);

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
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let deadline = tokio::time::Instant::now() + FINISH_WITHIN;
        while !alarms::is_upgrade_finished(&service) {
            let steps = service.centre.upgrade_steps().await;
            let needs_a_person =
                |(_, step): &(_, _)| matches!(step, UpgradeStep::Behind | UpgradeStep::BackupFailed(_));
            if steps.iter().any(needs_a_person)
                || !open_by_batch(&service).is_empty()
                || tokio::time::Instant::now() >= deadline
            {
                let why = waits_for(&service, &steps).join("; ");
                return Err(ServiceError::conflict(format!(
                    "the upgrade is not finished: {why}"
                )));
            }
            tokio::time::sleep(LOOK_EVERY).await;
        }
        Ok(upgrade(&service).await)
    }
}

/// Describes each sitting by batch that is not over. This version cannot hold one, so the upgrade waits for them.
pub(super) fn open_by_batch(service: &Service) -> Vec<String> {
    let now = service.now();
    let describe = |state: &State, one: &Sitting| {
        let closes = state.last_close(one);
        let remedy = if closes <= now {
            let over = state
                .zone()
                .format(closes.plus_ms(one.duration_ms.into()), "%-d %b %H:%M");
            format!("Wait until {over}, when the longest extra time would end")
        } else {
            "Hold it with the version before. To end it now, cancel it, or withdraw its paper if somebody has sat it".to_owned()
        };
        format!(
            "sitting {} ({}) is planned by batch, which this version cannot hold, and is not over. {remedy}",
            one.id, one.title
        )
    };
    let all = |state: &State| {
        let open = state.open_sittings_by_batch(now);
        open.into_iter().map(|one| describe(state, one)).collect()
    };
    service.centre.read(all)
}

/// Says what an unfinished upgrade waits for.
fn waits_for(service: &Service, steps: &[(CoordinatorId, UpgradeStep)]) -> Vec<String> {
    let reason = |(id, step): &(CoordinatorId, UpgradeStep)| match step {
        UpgradeStep::Switched => None,
        UpgradeStep::Behind => Some(format!(
            "machine {id} does not answer or runs an earlier version. Start it with this version, or remove it"
        )),
        UpgradeStep::OnTrial => Some(format!("machine {id} is still trying this version")),
        UpgradeStep::BackingUp => Some(format!(
            "machine {id} is writing a backup, after which the upgrade finishes by itself"
        )),
        UpgradeStep::BackupFailed(why) => Some(format!(
            "machine {id} cannot write the backup, and tries again each minute: {why}"
        )),
    };
    let mut reasons: Vec<String> = steps.iter().filter_map(reason).collect();
    reasons.extend(open_by_batch(service));
    if reasons.is_empty() {
        reasons.push("all machines have switched, and their leader is about to finish it".to_owned());
    }
    reasons
}

async fn upgrade(service: &Service) -> UpgradeState {
    let (steps, sessions) = tokio::join!(service.centre.upgrade_steps(), heartbeats::all_sessions(service));
    let known = TrustAnchor::Trusted(service.certificates.endpoint.identity().authorities().clone());
    let members = service.centre.members();
    let row = async |(id, step)| {
        let ready = step != UpgradeStep::Behind;
        let version = match members.iter().find(|member| member.id == id) {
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
    let finished = alarms::is_upgrade_finished(service);
    UpgradeState {
        finished,
        waits_for: if finished {
            Vec::new()
        } else {
            waits_for(service, &steps)
        },
        coordinators: join_all(steps.into_iter().map(row)).await,
        nodes,
    }
}
