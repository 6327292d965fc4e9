//! Sittings: planned and listed.

use axum::extract;
use ops_api::{CreateSitting, SittingRow};
use protocol::{gate::VersionRange, hash::Hash, ids::DistrictId, time::Instant};
use state::{Command, NewSitting, Outcome, State};

use super::{
    Api,
    extract::{Json, paper_ref, sitting_id},
    problem::Problem,
    registry,
};
use crate::query;

/// The word for all districts that there are now.
const ALL: &str = "all";

pub(super) async fn list(extract::State(api): extract::State<Api>) -> axum::Json<Vec<SittingRow>> {
    axum::Json(api.centre.read(query::sittings))
}

pub(super) async fn lost(extract::State(api): extract::State<Api>) -> axum::Json<Vec<SittingRow>> {
    axum::Json(api.centre.read(query::lost_sittings))
}

pub(super) async fn take_back(
    extract::State(api): extract::State<Api>,
    extract::Path(sitting): extract::Path<String>,
) -> Result<axum::Json<SittingRow>, Problem> {
    let sitting = sitting_id(&sitting)?;
    let is_known = |state: &State| {
        let (lost, planned) = (query::lost_sittings(state), query::sittings(state));
        lost.iter().chain(&planned).any(|row| row.id == sitting.0)
    };
    if !api.centre.read(is_known) {
        return Err(Problem::not_found(format!(
            "no node has shown a lost sitting {sitting}. `parikshactl sitting lost` lists them; a node shows its own once it is connected"
        )));
    }
    planned(&api, Command::TakeBackSitting { sitting }).await
}

pub(super) async fn create(
    extract::State(api): extract::State<Api>,
    Json(request): Json<CreateSitting>,
) -> Result<axum::Json<SittingRow>, Problem> {
    let districts = match request.districts.as_slice() {
        [word] if word == ALL => api
            .centre
            .read(query::districts)
            .iter()
            .map(|row| DistrictId(row.id))
            .collect(),
        named => named
            .iter()
            .map(|name| registry::district(&api, name))
            .collect::<Result<_, _>>()?,
    };
    let versions = VersionRange {
        min: request.node_min,
        max: request.node_max,
    };
    let sitting = NewSitting {
        title: request.title,
        paper: paper_ref(&request.paper)?,
        opens: Instant(request.opens),
        closes: Instant(request.closes),
        duration_ms: request.duration_ms,
        districts,
        batch: request.batch,
        order_secret: Hash(rand::random()),
    };
    let command = if api.centre.read(State::has_withdrawals) {
        Command::PlanPastWithdrawn { sitting, versions }
    } else {
        Command::PlanSitting { sitting, versions }
    };
    planned(&api, command).await
}

async fn planned(api: &Api, command: Command) -> Result<axum::Json<SittingRow>, Problem> {
    let Outcome::Sitting(id) = api.propose(command).await? else {
        return Err(Problem::fault("planning a sitting gave an unexpected answer"));
    };
    let row = api
        .wait_until_applied(|state| query::sittings(state).into_iter().find(|row| row.id == id.0))
        .await?;
    Ok(axum::Json(row))
}
