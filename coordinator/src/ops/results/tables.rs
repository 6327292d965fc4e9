//! The tables of a sitting's export, as CSV, page by page.

use axum::{
    extract::{Path, State},
    response::Response,
};
use ops_api::tables::{EVENTS, MARKS, RESPONSES, RESULTS};

use super::{events, responses, rows, set};
use crate::ops::{
    Api,
    extract::{Query, known_sitting},
    marks,
    problem::Problem,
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
        name if name == MARKS.name => Ok(marks::history(api, sitting)),
        name => Err(Problem::not_found(format!(
            "there is no table {name}; there are results, responses, events and marks"
        ))),
    }
}
