//! `GET /care` and `POST /drill`: the routes that `doctor`, `upgrade` and `drill` call on the running node. Both
//! contact the site's other nodes before they respond.

use std::{
    net::{IpAddr, SocketAddr},
    sync::Arc,
};

use axum::{
    Json,
    extract::State,
    http::StatusCode,
    response::{IntoResponse, Response},
};
use futures::future::join_all;
use link::Endpoint;
use protocol::{
    feed::NodeEntry,
    time::Instant,
    wire::{
        peer::{Drill, Open, Seen},
        preparation::DrillOutcome,
    },
};
use serde::{Deserialize, Serialize};
use upkeep::{RestartBlocker, machine};

use super::{Port, plain_text};
use crate::{
    attempts::restart_blockers,
    feed::bundles::Exchange,
    identity::web_certificate::{self, WebCertificate},
    peers::{
        drill::Drills,
        occupant::{self, Occupant},
        requests::{self, Unanswered},
    },
    service::Service,
};

/// The dependencies of the diagnostics, drill and bundle import routes.
#[derive(Clone)]
pub struct DiagnosticsDeps {
    /// Dials the other nodes.
    pub endpoint: Endpoint,
    pub drills: Drills,
    /// Imports bundles and forwards them to the peers.
    pub exchange: Exchange,
}

/// The response of `GET /care`, for whoever maintains this node. The command that parses it may be one version newer
/// than the node.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[allow(
    clippy::unsafe_derive_deserialize,
    reason = "the lint sees the inside of `tokio::join!`"
)]
pub struct Diagnostics {
    /// The district time at which this report was built.
    pub now: Instant,
    /// This node's entry in the centre's list of nodes, or `None` if that list has not arrived yet.
    pub own: Option<NodeEntry>,
    /// The site's other nodes, each with its view of this node or the reason why it did not answer.
    pub others: Vec<(NodeEntry, Result<Seen, Unanswered>)>,
    /// The machine that answers at this node's registered address. `None` while this machine has that address, and in
    /// reports from earlier versions.
    #[serde(default)]
    pub occupant: Option<Occupant>,
    /// The coordinators' link addresses, as listed in the feed.
    pub coordinators: Vec<String>,
    /// The status of the publicly trusted HTTPS certificate.
    pub web: web_certificate::WebCertificateStatus,
    pub hindrances: Vec<RestartBlocker>,
    /// Whether the whole installation is this one PC.
    #[serde(default)]
    pub is_only_pc: bool,
    /// The last other computer that has connected to the exam page since this node started.
    #[serde(default)]
    pub last_visitor: Option<IpAddr>,
}

impl Diagnostics {
    /// Builds the report. It queries every peer for its view of this node, which takes seconds if a peer does not
    /// answer.
    pub async fn gather(service: &Service, diagnostics: &DiagnosticsDeps) -> Self {
        let deps = service.deps();
        let catalogue = deps.feed.catalogue();
        let look = async |peer: &NodeEntry| {
            (
                peer.clone(),
                requests::ask(&diagnostics.endpoint, peer, Open::Look).await,
            )
        };
        let peers = catalogue.peers_of(deps.node);
        let occupant = async {
            let registered: SocketAddr = catalogue.node(deps.node)?.link_address.parse().ok()?;
            if machine::is_here(registered.ip()) {
                return None;
            }
            Some(occupant::at(registered, &diagnostics.endpoint, deps.node, &peers).await)
        };
        let (others, occupant) = tokio::join!(join_all(peers.iter().copied().map(look)), occupant);
        // Compute the restart blockers last, so that they are as fresh as possible when somebody restarts the node.
        let now = deps.time.now();
        let mut hindrances = restart_blockers::of_exams(&catalogue, deps.attempts.table(), &deps.time);
        let silent = others.iter().filter(|(_, seen)| *seen == Err(Unanswered::Silent));
        hindrances.extend(silent.map(|(peer, _)| RestartBlocker::Alone(peer.name.clone())));
        let place = others.iter().filter(|(peer, _)| peer.id < deps.node).count();
        hindrances.extend(RestartBlocker::of_turn(place, others.len() + 1, now));
        Self {
            now,
            own: catalogue.node(deps.node).cloned(),
            others,
            occupant,
            coordinators: catalogue
                .directory
                .coordinators
                .iter()
                .map(|one| one.link_address.clone())
                .collect(),
            web: deps.web.as_ref().map_or_default(WebCertificate::status),
            hindrances,
            is_only_pc: deps.time.is_one_pc() && catalogue.directory.nodes.len() <= 1,
            last_visitor: service.last_visitor(),
        }
    }
}

pub(super) async fn show(State(port): State<Arc<Port>>) -> Response {
    match &port.deps.diagnostics {
        Some(deps) => Json(Diagnostics::gather(&port.deps.service, deps).await).into_response(),
        None => StatusCode::NOT_FOUND.into_response(),
    }
}

pub(super) async fn drill_outcome(
    State(port): State<Arc<Port>>,
    Json(outcome): Json<DrillOutcome>,
) -> Response {
    let Some(diagnostics) = &port.deps.diagnostics else {
        return StatusCode::NOT_FOUND.into_response();
    };
    match diagnostics.drills.note(outcome).await {
        Ok(()) => Json(()).into_response(),
        Err(error) => plain_text(
            StatusCode::INTERNAL_SERVER_ERROR,
            &format!("it cannot be written: {error}"),
        ),
    }
}

/// Moves this node, and then its peers, to a stage of a drill. Responds with one message for each peer that refused or
/// did not answer.
pub(super) async fn drill(State(port): State<Arc<Port>>, Json(drill): Json<Drill>) -> Response {
    let (deps, Some(diagnostics)) = (port.deps.service.deps(), &port.deps.diagnostics) else {
        return StatusCode::NOT_FOUND.into_response();
    };
    if let Err(why) = diagnostics.drills.follow(drill).await {
        return plain_text(StatusCode::CONFLICT, &why);
    }
    let catalogue = deps.feed.catalogue();
    let tell = async |peer: &NodeEntry| {
        let answer =
            requests::ask::<Result<(), String>>(&diagnostics.endpoint, peer, Open::Drill(drill)).await;
        let refusal = answer.unwrap_or_else(|why| Err(why.to_string())).err();
        refusal.map(|why| format!("{}: {why}", peer.name))
    };
    let refusals = join_all(catalogue.peers_of(deps.node).into_iter().map(tell)).await;
    Json(refusals.into_iter().flatten().collect::<Vec<String>>()).into_response()
}
