//! Incidents: each is an alarm until a person has seen it, and stays in the list afterwards.

use std::collections::BTreeSet;

use axum::extract::State;
use ops_api::{IncidentRow, SeeIncidents};
use state::{Command, Incident, State as Centrals, bounds::SEEN_PER_COMMAND_MAX};

use super::{Api, extract::Json, problem::Problem};

/// Incidents that the status names.
const NAMED_MAX: usize = 100;

pub(super) async fn list(State(api): State<Api>) -> axum::Json<Vec<IncidentRow>> {
    let all = api.centre.read(Centrals::incidents);
    axum::Json(all.into_iter().map(row).collect())
}

/// Gives those that nobody had seen before.
pub(super) async fn see(
    State(api): State<Api>,
    Json(asked): Json<SeeIncidents>,
) -> Result<axum::Json<Vec<IncidentRow>>, Problem> {
    let asked: BTreeSet<String> = asked.ids.into_iter().collect();
    let mut new = api.centre.read(unseen);
    new.retain(|one| asked.contains(&name(one.id)));
    let ids: BTreeSet<u64> = new.iter().map(|one| one.id).collect();
    for part in new.chunks(SEEN_PER_COMMAND_MAX) {
        let ids = part.iter().map(|one| one.id).collect();
        api.propose(Command::SeeIncidents { ids }).await?;
    }
    let are_seen = |state: &Centrals| unseen(state).iter().all(|one| !ids.contains(&one.id));
    api.wait_until_applied(|state| are_seen(state).then_some(()))
        .await?;
    let seen = new.into_iter().map(|one| Incident { is_seen: true, ..one });
    Ok(axum::Json(seen.map(row).collect()))
}

/// Those that nobody has seen, and how they go away.
pub(super) fn alarms(state: &Centrals) -> Vec<String> {
    let all = unseen(state);
    let remedy = match all.len() {
        0 => return Vec::new(),
        1..=NAMED_MAX => {
            "when you have looked at these incidents, give `parikshactl incident seen`".to_owned()
        }
        count => format!(
            "there are {} more incidents. `parikshactl incident list` shows all; when you have looked at them, give `parikshactl incident seen`",
            count - NAMED_MAX
        ),
    };
    let named = all.into_iter().take(NAMED_MAX).map(|one| one.what);
    named.chain([remedy]).collect()
}

fn unseen(state: &Centrals) -> Vec<Incident> {
    let mut all = state.incidents();
    all.retain(|one| !one.is_seen);
    all
}

/// As text, because JSON's numbers are too short.
fn name(id: u64) -> String {
    format!("{id:016x}")
}

fn row(incident: Incident) -> IncidentRow {
    IncidentRow {
        id: name(incident.id),
        what: incident.what,
        seen: incident.is_seen,
    }
}
