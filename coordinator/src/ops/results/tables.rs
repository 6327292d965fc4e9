//! The tables of a sitting's export, as CSV, page by page.

use std::iter;

use axum::{
    extract::{Path, State},
    response::Response,
};
use ops_api::tables::{EVENTS, MARKS, RESPONSES, RESULTS};
use protocol::ids::{ItemNo, SittingId};
use state::{MarkerRole, ScriptId};

use super::{events, responses, rows, set};
use crate::{
    ops::{
        Api,
        extract::{Query, known_sitting},
        long,
        problem::Problem,
    },
    query::CANDIDATES_AT_ONCE,
};

/// One table by its name.
pub(in crate::ops) async fn table(
    State(api): State<Api>,
    Path((sitting, table)): Path<(String, String)>,
    Query(query): Query<set::SetQuery>,
) -> Result<Response, Problem> {
    let sitting = known_sitting(&api, &sitting)?;
    let set = || set::chosen(&api, sitting, query);
    match table.as_str() {
        name if name == RESULTS.name => rows::respond(api.clone(), set()?, rows::Format::Csv).await,
        name if name == RESPONSES.name => responses::csv(&api, set()?).await,
        name if name == EVENTS.name => Ok(events::csv(&api, sitting)),
        name if name == MARKS.name => Ok(marks(api, sitting)),
        name => Err(Problem::not_found(format!(
            "there is no table {name}; there are results, responses, events and marks"
        ))),
    }
}

/// Every mark that was ever given, by item and script.
fn marks(api: Api, sitting: SittingId) -> Response {
    let mut next = Some((ItemNo(0), ScriptId(0)));
    let pages = iter::from_fn(move || {
        let from = next?;
        let rows;
        (rows, next) = api.centre.read(|state| marks_page(state, sitting, from));
        Some(Ok(rows))
    });
    long::table(MARKS.header(), pages)
}

/// A place among the scripts.
type Place = (ItemNo, ScriptId);

fn marks_page(state: &state::State, sitting: SittingId, from: Place) -> (Vec<Vec<String>>, Option<Place>) {
    let mut rows = Vec::new();
    let scripts = state.marked_scripts_from(sitting, from.0, from.1);
    for (place, (item, script, held)) in scripts.enumerate() {
        if place == CANDIDATES_AT_ONCE {
            return (rows, Some((item, script)));
        }
        for given in &held.given {
            let role = match given.role {
                MarkerRole::Marker => "marker",
                MarkerRole::Moderator => "moderator",
            };
            rows.push(vec![
                item.to_string(),
                script.to_string(),
                role.to_owned(),
                given.marker.clone(),
                given.marks.clone(),
                given.at.0.to_string(),
            ]);
        }
    }
    (rows, None)
}
