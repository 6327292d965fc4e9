//! Certificates that browsers trust: which nodes need one, and handing one to its node by the feed. `parikshactl web` obtains them.

use axum::extract::{Path, State};
use link::web::{self, Request};
use ops_api::{Alarm, AlarmKind, WebChain, WebRow};
use protocol::{
    ids::NodeId,
    time::Instant,
    wire::renewal::{URGENT_DAYS, days_until},
};
use state::Command;

use super::{Api, extract::Json, place::node_place, problem::Problem};

pub(super) async fn list(State(api): State<Api>) -> axum::Json<Vec<WebRow>> {
    axum::Json(rows(&api).into_iter().map(|(_, row)| row).collect())
}

pub(super) async fn put(
    State(api): State<Api>,
    Path(name): Path<String>,
    Json(given): Json<WebChain>,
) -> Result<axum::Json<WebRow>, Problem> {
    let its_row = || {
        let found = rows(&api)
            .into_iter()
            .find(|(_, row)| row.node.eq_ignore_ascii_case(&name));
        found.ok_or_else(|| {
            Problem::not_found(format!(
                "there is no node {name}; parikshactl web list shows them"
            ))
        })
    };
    let (node, row) = its_row()?;
    let refused = |why: String| Problem::conflict(format!("the certificate for {name} was not taken: {why}"));
    let request = row.request.and_then(|request| Request::read(&request).ok());
    let request = request
        .ok_or_else(|| refused("the node has asked for none; parikshactl web list says why".into()))?;
    let chain = web::certificates_in(&given.chain).map_err(|error| refused(error.to_string()))?;
    if Instant::from(request.answered_by(&chain).map_err(refused)?.not_after) <= api.now() {
        return Err(refused("it has ended".into()));
    }
    api.propose(Command::SetWebCertificate {
        node,
        chain: chain.clone(),
    })
    .await?;
    api.wait_until_applied(|state| (state.web(node)?.chain == chain).then_some(()))
        .await?;
    Ok(axum::Json(its_row()?.1))
}

/// Certificates for browsers that end soon.
pub(super) fn alarms(api: &Api) -> Vec<Alarm> {
    let alarm = |(id, row): (NodeId, WebRow)| {
        let days_left = row.days_left.filter(|days| *days <= URGENT_DAYS)?;
        let place = api.centre.read(|state| node_place(state, id));
        Some(Alarm::new(AlarmKind::WebCertificateEnds { days_left }, place))
    };
    rows(api).into_iter().filter_map(alarm).collect()
}

/// Of all nodes that have joined. Requests and chains are read outside the state's lock.
pub(super) fn rows(api: &Api) -> Vec<(NodeId, WebRow)> {
    let nodes: Vec<_> = api.centre.read(|state| {
        let nodes = state.nodes().filter_map(|(id, row)| {
            let host = web::name_in(&row.contact.as_ref()?.candidate_url);
            Some((
                id,
                row.name.clone(),
                host,
                state.web(id).cloned().unwrap_or_default(),
            ))
        });
        nodes.collect()
    });
    let now = api.now();
    let rows = nodes.into_iter().map(|(id, node, host, held)| {
        let request = Request::read(&held.request)
            .ok()
            .filter(|request| Some(&request.name) == host.as_ref());
        let validity = request
            .as_ref()
            .and_then(|request| request.answered_by(&held.chain).ok());
        let times = validity.map(|good| (Instant::from(good.not_before), Instant::from(good.not_after)));
        let row = WebRow {
            node,
            host,
            days_left: times.map(|(_, ends)| days_until(ends, now)),
            due: request.is_some()
                && times.is_none_or(|(began, ends)| now.since_ms(began) >= ends.since_ms(now)),
            request: request.map(|_| held.request),
        };
        (id, row)
    });
    rows.collect()
}
