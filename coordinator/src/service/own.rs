//! What `doctor`, `upgrade` and `backup` ask of the coordinator on their machine. They show a token that is made of its private key: who can
//! read that can read all its data anyway, so no `ops.json` need lie there.

use axum::{
    extract::{Request, State},
    http::header,
    middleware::Next,
    response::Response,
};
use link::Identity;
use ops_api::{AlarmKind, Status};
use protocol::time::Instant;
use serde::{Deserialize, Serialize};
use upkeep::RestartBlocker;

use super::{Api, long, problem::Problem, status};
use crate::keys::{authority, backup_file};

/// The status of a coordinator and its centre, without personal data. The command that reads it may be of the next version.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct OwnStatus {
    pub(crate) id: u64,
    pub(crate) now: Instant,
    /// See [`state::LEVEL`].
    pub(crate) level: u16,
    /// Whether its cluster key opens what the cluster keeps under it.
    pub(crate) key_fits: bool,
    pub(crate) centre: Status,
    #[serde(rename = "hindrances")]
    pub(crate) restart_blockers: Vec<RestartBlocker>,
}

/// The token of the machine with this identity.
pub(crate) fn own_token(identity: &Identity) -> String {
    hex::encode(blake3::derive_key(
        "pariksha own token v1",
        identity.key().to_pem().as_bytes(),
    ))
}

pub(super) async fn require_own_token(
    State(api): State<Api>,
    request: Request,
    next: Next,
) -> Result<Response, Problem> {
    let expected = format!("Bearer {}", own_token(&api.certificates.endpoint.identity()));
    let given = request.headers().get(header::AUTHORIZATION);
    // blake3's own comparison is constant-time.
    if given.is_none_or(|given| blake3::hash(given.as_bytes()) != blake3::hash(expected.as_bytes())) {
        return Err(Problem::not_this_machine());
    }
    Ok(next.run(request).await)
}

pub(super) async fn standing(State(api): State<Api>) -> Result<axum::Json<OwnStatus>, Problem> {
    let cluster = authority::cluster(&api.centre).map_err(Problem::unavailable)?;
    let (mut centre, sessions) = tokio::join!(status::without_candidates(&api), status::all_sessions(&api));
    // A node's incident names candidates and quotes what invigilators typed. Without them, the reminder would point at nothing.
    centre.alarm_details.retain(|alarm| {
        !matches!(
            alarm.kind,
            AlarmKind::NodeIncident { .. } | AlarmKind::UnseenIncidents { .. }
        )
    });
    let (id, now) = (api.centre.id().0, api.now());
    let sits = sessions
        .values()
        .any(|node| node.counts.open > 0 && status::is_connected(node, now));
    let mut restart_blockers = Vec::from_iter(sits.then_some(RestartBlocker::Sitting));
    restart_blockers.extend(api.centre.read(|state| {
        let planned = state
            .sittings()
            .filter(|sitting| state.withdrawal(sitting.paper).is_none());
        let found = planned.filter_map(|sitting| RestartBlocker::of_sitting(sitting, now, || true));
        found.min_by_key(|one| !matches!(one, RestartBlocker::Near(_)))
    }));
    let silent = centre.coordinators.iter().filter(|row| !row.up);
    restart_blockers.extend(silent.map(|row| RestartBlocker::Alone(format!("coordinator {}", row.id))));
    let position = centre.coordinators.iter().filter(|row| row.id < id).count();
    restart_blockers.extend(RestartBlocker::of_turn(position, centre.coordinators.len(), now));
    Ok(axum::Json(OwnStatus {
        id,
        now,
        level: api.centre.read(state::State::level),
        key_fits: authority::opened(&cluster, &api.cluster_key).is_ok(),
        centre: centre.with_command_line_alarms(),
        restart_blockers,
    }))
}

/// All that this coordinator has applied, encrypted, while it goes on.
pub(super) async fn backup(State(api): State<Api>) -> Result<Response, Problem> {
    // Under another key nobody could restore it.
    authority::of_cluster(&api.centre, &api.cluster_key).map_err(Problem::conflict)?;
    let centre = api.centre.clone();
    let pieces = long::work(move || centre.backup()).await??;
    Ok(long::answer(
        "application/octet-stream",
        backup_file::sealed(&api.cluster_key, pieces),
    ))
}
