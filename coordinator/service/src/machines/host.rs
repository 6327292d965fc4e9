//! Operations that the commands `doctor`, `upgrade` and `backup` call on their own machine's coordinator.

use cluster::keys::{authority, backup_file};
use ops_api::{
    AlarmKind, Download, HostStatus,
    download::BINARY,
    exam_day::monitoring::{GetBackup, GetHostStatus},
};
use protocol::{ids::NodeId, sitting::Sitting, time::Instant};
use upkeep::RestartBlocker;

use crate::{Caller, Handler, Service, ServiceError, blocking, exam_day::status, machines::heartbeats};

impl Handler for GetHostStatus {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let cluster = authority::cluster(&service.centre).map_err(ServiceError::unavailable)?;
        let (mut centre, sessions) = tokio::join!(
            status::without_candidates(&service),
            heartbeats::all_sessions(&service)
        );
        // Omit incidents, which name candidates and quote what invigilators typed. The reminder about unseen incidents
        // goes too, because it would refer to nothing.
        centre.alarm_details.retain(|alarm| {
            !matches!(
                alarm.kind,
                AlarmKind::NodeIncident { .. }
                    | AlarmKind::Irregularity { .. }
                    | AlarmKind::UnseenIncidents { .. }
            )
        });
        let (id, now) = (service.centre.id().0, service.now());
        let sits = sessions.values().any(|node| {
            node.counts.open > 0
                && heartbeats::is_connected(node, now)
                && !service
                    .centre
                    .read(|state| holds_only_tests(state, node.node, now))
        });
        let mut restart_blockers = Vec::from_iter(sits.then_some(RestartBlocker::Sitting));
        restart_blockers.extend(service.centre.read(|state| {
            let held = state
                .active_sittings()
                .filter(|sitting| state.delays_upkeep(sitting))
                .flat_map(|sitting| state.all_terms(sitting))
                .filter(state::Terms::takes_place);
            let found = held.filter_map(|terms| {
                let window = Sitting {
                    opens: terms.opens(),
                    closes: terms.ends(),
                    ..terms.planned.clone()
                };
                RestartBlocker::of_sitting(&window, now, || true)
            });
            found.min_by_key(|one| !matches!(one, RestartBlocker::Near(_)))
        }));
        let silent = centre.coordinators.iter().filter(|row| !row.up);
        restart_blockers.extend(
            silent.map(|row| RestartBlocker::Alone(format!("machine {} of the main server", row.id))),
        );
        let position = centre.coordinators.iter().filter(|row| row.id < id).count();
        restart_blockers.extend(RestartBlocker::of_turn(position, centre.coordinators.len(), now));
        Ok(HostStatus {
            id,
            now,
            level: service.centre.read(state::State::level),
            key_fits: authority::opened(&cluster, &service.cluster_key).is_ok(),
            backup: service.centre.storage_report().backup,
            centre,
            restart_blockers,
            upgrade_blockers: super::upgrade::open_by_batch(&service),
        })
    }
}

/// Returns whether the open attempts at `node` belong to examiners' tests. A node reports only their number, so this
/// goes by the sittings that are running at its site.
fn holds_only_tests(state: &state::State, node: NodeId, now: Instant) -> bool {
    state.site_of_node(node).is_some_and(|site| {
        let is_idle = |original| {
            let stages = state.stages(original);
            state.is_unsupervised_sitting(original) && stages.begun.is_subset(&stages.handed_in)
        };
        let near = state.sittings_near(site, 0, now);
        let mut running = near.filter(|terms| !is_idle(terms.original)).peekable();
        !state.is_one_pc()
            && running.peek().is_some()
            && running.all(|terms| !state.delays_upkeep(terms.planned))
    })
}

/// Streams an encrypted backup of everything that this coordinator has applied, while it keeps running.
impl Handler for GetBackup {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        // Check that the cluster key is the right one. Nobody could restore a backup made under another key.
        authority::of_cluster(&service.centre, &service.cluster_key).map_err(ServiceError::conflict)?;
        let centre = service.centre.clone();
        let pieces = blocking::run(move || centre.backup()).await??;
        Ok(Download::new(
            BINARY,
            backup_file::sealed(&service.cluster_key, pieces),
        ))
    }
}
