//! Districts, nodes, coordinators: listing, adding, join tokens.

use std::time::Duration;

use axum::{
    extract::{Path, State},
    http::StatusCode,
};
use ops_api::{AddDistrict, DistrictRow, JoinTokenMade, MakeNodeToken, NodeRow};
use protocol::{
    hash::Hash,
    ids::{CoordinatorId, DistrictId},
    wire::join::{JoinToken, Newcomer},
};
use serde::Deserialize;
use state::{Command, NewNewcomer, Outcome};

use super::{
    Api, ca,
    extract::{Json, Query},
    problem::Problem,
    reconciliation,
};
use crate::{query, raft::MemberRole};

/// How long a join token may be used: long enough to drive to the district.
const TOKEN_LASTS: Duration = Duration::from_secs(7 * 24 * 3600);

/// How a node is removed.
#[derive(Debug, Deserialize)]
pub(super) struct Removal {
    /// Also if it has what the centre lacks.
    #[serde(default)]
    undelivered: bool,
}

pub(super) async fn districts(State(api): State<Api>) -> axum::Json<Vec<DistrictRow>> {
    axum::Json(api.centre.read(query::districts))
}

pub(super) async fn add_district(
    State(api): State<Api>,
    Json(request): Json<AddDistrict>,
) -> Result<axum::Json<DistrictRow>, Problem> {
    let command = Command::AddDistrict { name: request.name };
    let Outcome::District(id) = api.propose(command).await? else {
        return Err(Problem::fault("adding a district gave an unexpected answer"));
    };
    let row = api
        .wait_until_applied(|state| query::districts(state).into_iter().find(|row| row.id == id.0))
        .await?;
    Ok(axum::Json(row))
}

pub(super) async fn nodes(State(api): State<Api>) -> axum::Json<Vec<NodeRow>> {
    axum::Json(api.centre.read(query::nodes))
}

pub(super) async fn node_token(
    State(api): State<Api>,
    Json(request): Json<MakeNodeToken>,
) -> Result<axum::Json<JoinTokenMade>, Problem> {
    let district = district(&api, &request.district)?;
    let newcomer = NewNewcomer::NewNode {
        name: request.name,
        district,
    };
    token(&api, newcomer).await
}

pub(super) async fn coordinator_token(State(api): State<Api>) -> Result<axum::Json<JoinTokenMade>, Problem> {
    token(&api, NewNewcomer::NewCoordinator).await
}

/// Removes a node for good: it left, or was stolen.
pub(super) async fn remove_node(
    State(api): State<Api>,
    Path(name): Path<String>,
    Query(removal): Query<Removal>,
) -> Result<StatusCode, Problem> {
    let found = api.centre.read(|state| {
        let mut nodes = state.nodes();
        let found =
            nodes.find(|(id, row)| row.name.to_lowercase() == name.to_lowercase() || id.to_string() == name);
        found.map(|(id, _)| id)
    });
    let node = found.ok_or_else(|| {
        Problem::not_found(format!(
            "there is no node {name}; parikshactl node list shows them"
        ))
    })?;
    let lacking = reconciliation::undelivered(&api, node).await;
    if lacking > 0 && !removal.undelivered {
        return Err(Problem::conflict(format!(
            "nothing was removed: node {name} has {lacking} records that the centre lacks. Let it deliver them first. If it never will, remove it with --undelivered; should its disk be found, its answers can still be imported"
        )));
    }
    let token_key = Hash(rand::random());
    api.propose(Command::RemoveNode { node, token_key }).await?;
    let is_gone = |state: &state::State| state.nodes().all(|(id, _)| id != node);
    api.wait_until_applied(|state| is_gone(state).then_some(()))
        .await?;
    Ok(StatusCode::NO_CONTENT)
}

/// The registry has it first: then nobody listens to it, and whoever leads takes it out of the voters. A leader cannot take itself out and
/// tell of it, so another is elected for that.
pub(super) async fn remove_coordinator(
    State(api): State<Api>,
    Path(id): Path<u64>,
) -> Result<StatusCode, Problem> {
    let id = CoordinatorId(id);
    let is_registered = |state: &state::State| {
        state
            .coordinators()
            .any(|(known, row)| known == id && !row.removed)
    };
    if !api.centre.read(is_registered) {
        return Err(Problem::not_found(format!(
            "there is no coordinator {id}; parikshactl coordinator list shows them"
        )));
    }
    let members = api.centre.members();
    let mut voters = members.iter().filter(|member| member.role == MemberRole::Voter);
    if voters.all(|member| member.id == id) {
        return Err(Problem::conflict(format!(
            "coordinator {id} is the only one that votes; add another first: parikshactl coordinator token"
        )));
    }
    can_do_without(&api, id).await?;
    api.propose(Command::RemoveCoordinator { id }).await?;
    api.wait_until_applied(|state| (!is_registered(state)).then_some(()))
        .await?;
    if api.centre.is_out(id).await {
        return Ok(StatusCode::NO_CONTENT);
    }
    Err(Problem::unavailable(format!(
        "coordinator {id} is removed and nobody listens to it, but it still counts among the voters, because too few of the others answer; start them"
    )))
}

/// Refuses what would leave the centre without a majority that answers.
async fn can_do_without(api: &Api, id: CoordinatorId) -> Result<(), Problem> {
    let own = api.centre.id();
    let others = api.centre.sessions_of_others().await;
    let answer = |member: CoordinatorId| {
        let mut others = others.iter();
        member == own || others.any(|(other, sessions)| *other == member && sessions.is_some())
    };
    let left = api.centre.members().into_iter().filter(|member| member.id != id);
    let (up, down): (Vec<CoordinatorId>, Vec<CoordinatorId>) =
        left.map(|member| member.id).partition(|member| answer(*member));
    if let Some(silent) = down.first()
        && up.len() <= down.len()
    {
        return Err(Problem::conflict(format!(
            "nothing was removed: coordinator {silent} does not answer, and without {id} the centre could not change anything any more. Start {silent} first, or remove it instead"
        )));
    }
    Ok(())
}

/// A district by name (whatever its case) or number.
pub(super) fn district(api: &Api, text: &str) -> Result<DistrictId, Problem> {
    let wanted = text.trim();
    let districts = api.centre.read(query::districts);
    let found = districts
        .iter()
        .find(|row| row.name.to_lowercase() == wanted.to_lowercase())
        .or_else(|| districts.iter().find(|row| row.id.to_string() == wanted));
    found.map(|row| DistrictId(row.id)).ok_or_else(|| {
        let known: Vec<&str> = districts.iter().map(|row| row.name.as_str()).collect();
        Problem::not_found(format!(
            "there is no district `{wanted}`; known are: {}",
            known.join(", ")
        ))
    })
}

async fn token(api: &Api, newcomer: NewNewcomer) -> Result<axum::Json<JoinTokenMade>, Problem> {
    let secret: [u8; 16] = rand::random();
    let expires = api.now().plus_ms(TOKEN_LASTS.as_millis() as i64);
    let command = Command::MakeJoin {
        newcomer,
        secret_hash: JoinToken::secret_hash(&secret),
        expires,
    };
    let Outcome::Join(newcomer) = api.propose(command).await? else {
        return Err(Problem::fault("making a join token gave an unexpected answer"));
    };
    let token = JoinToken {
        newcomer,
        secret,
        ca_fingerprint: Hash(*ca::held(api)?.1.fingerprint().as_bytes()),
    };
    let id = match newcomer {
        Newcomer::Node(id) => u64::from(id.0),
        Newcomer::Coordinator(id) => id.0,
    };
    Ok(axum::Json(JoinTokenMade {
        token: token.to_string(),
        id,
        expires: expires.0,
    }))
}
