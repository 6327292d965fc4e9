//! The operator port: health, readiness, metrics and status for monitoring, and the routes behind `pariksha-node`'s commands.
//! Those of invigilators are a thin adapter over [`crate::service`]; those of district IT (renewal, a move, bundles, exports,
//! drills) call the module that does the work.
//!
//! It binds to loopback by default, and nobody signs in. Whoever reaches it may see how the node is doing. Only the node's own
//! user or root may change something, see names or export logs.

mod care;
mod exports;
mod import_bundle;
mod metrics;
mod move_node;
mod operations;
mod readiness;
mod renew;
mod report;
#[cfg(test)]
mod tests;

use std::{
    io,
    net::{IpAddr, Ipv4Addr, SocketAddr},
    sync::Arc,
    time::Duration,
};

use axum::{
    Json, Router,
    extract::{ConnectInfo, DefaultBodyLimit, FromRef, Request, State},
    http::{
        HeaderMap, StatusCode,
        header::{CONTENT_TYPE, ORIGIN},
    },
    middleware::{self, Next},
    response::{IntoResponse, Response},
    routing::{get, post},
};
use daemon::{Metrics, Tasks, local_user};
use protocol::{answers_file, ids::NodeId, wire::renewal::CARRIED_BYTES_MAX};
use serde::{Deserialize, Serialize};
use tokio::net::TcpListener;
use tower::limit::GlobalConcurrencyLimitLayer;
use tower_http::timeout::TimeoutLayer;

use crate::{
    attempts::Attempts,
    clock::DistrictTime,
    disk_work::disk_work,
    feed::Feed,
    identity::{relocation::Relocator, renewal::Renewal},
    log::on_disk::LogsOnDisk,
    peers::{gossip::Gossip, replication::Peers},
    service::{Caller, Service},
    ship::Ship,
    storage::{export::Exporter, retention::Retention},
};

pub use care::{Care, CareDeps};
pub use exports::ExportableLog;
pub use import_bundle::ImportedBundle;
pub use move_node::MoveForm;
pub use report::{Certificates, Report};

use metrics::Gauges;
use readiness::not_ready;

/// Requests that are answered at once.
const REQUESTS_MAX: usize = 16;

/// No request takes longer.
const REQUEST_TIME_MAX: Duration = Duration::from_secs(5);

/// A request with shares: all that there may be, with room for blanks.
const OPEN_PAPER_BYTES_MAX: usize = 32 * 1024;

/// A request with two numbers.
const UNLOCK_BYTES_MAX: usize = 1024;

/// A request with a reason.
const REOPEN_BYTES_MAX: usize = 8 * 1024;

/// A request that names the candidates of a large centre.
const EXTEND_BYTES_MAX: usize = 32 * 1024;

/// An import's answers are made durable one batch after the other, on a slow disk too.
const IMPORT_TIME_MAX: Duration = Duration::from_secs(60);

/// A whole district's attempts are made durable.
const EXTEND_TIME_MAX: Duration = Duration::from_secs(60);

/// A request with all names of a certificate.
const MOVE_BYTES_MAX: usize = 32 * 1024;

/// The centre is asked, perhaps over a satellite, or the other nodes.
const MOVE_TIME_MAX: Duration = Duration::from_secs(30);

/// How often the reasons why the node is not ready are worked out for the centre.
const REPORT_EVERY: Duration = Duration::from_secs(1);

/// The `[operator]` part of the configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// Where the operator port listens (plain HTTP). Anybody who reaches it may read it: leave it on loopback. What changes
    /// something is taken from this machine alone, wherever it listens.
    pub address: SocketAddr,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            address: (Ipv4Addr::LOCALHOST, 7412).into(),
        }
    }
}

/// What is reported on, and what people have it do.
#[derive(Clone)]
pub struct Deps {
    /// The id under which the directory lists this node.
    pub node: NodeId,
    /// What it knows from the centre.
    pub feed: Feed,
    /// The attempts that it has heard of.
    pub attempts: Attempts,
    /// Runs the invigilator's operations.
    pub service: Service,
    /// District time, and how far it can be trusted.
    pub time: DistrictTime,
    /// How it stands with the centre.
    pub ship: Ship,
    /// Its logs and copies.
    pub on_disk: LogsOnDisk,
    /// How far each peer has copied this node's log.
    pub peers: Peers,
    /// Which peers gossip takes to be alive.
    pub gossip: Gossip,
    /// What retention frees of its disk.
    pub retention: Retention,
    /// Renews the node's certificates and says when they end.
    pub renewal: Renewal,
    /// Says where it is reached; none where nobody can be told.
    pub relocator: Option<Relocator>,
    /// For who looks after it; none where nobody can be asked.
    pub care: Option<CareDeps>,
    /// The registry that `/metrics` encodes.
    pub metrics: Metrics,
    /// What makes exported logs; none when the cluster has not given its word for this node.
    pub exporter: Option<Exporter>,
}

/// The port cannot be had.
#[derive(Debug, thiserror::Error)]
#[error(
    "the operator port {address} cannot be bound: {source}; another process may use it: set operator.address"
)]
pub struct StatusError {
    address: SocketAddr,
    source: io::Error,
}

/// Starts the operator port; gives the address with the real port.
pub async fn start(settings: &Settings, deps: Deps, tasks: &Tasks) -> Result<SocketAddr, StatusError> {
    let failed = |source| StatusError {
        address: settings.address,
        source,
    };
    let listener = TcpListener::bind(settings.address).await.map_err(failed)?;
    let address = listener.local_addr().map_err(failed)?;
    if !address.ip().is_loopback() {
        tracing::warn!(%address, "the operator port is open to other machines: anybody there can read the status");
    }
    let gauges = Gauges::register(&deps);
    tasks.spawn_endless("readiness", report_readiness_loop(deps.clone()));
    let router = router(address, Arc::new(Port { deps, gauges }));
    let shutdown = tasks.shutdown_token();
    tasks.spawn("operator-port", async move {
        axum::serve(
            listener,
            router.into_make_service_with_connect_info::<SocketAddr>(),
        )
        .with_graceful_shutdown(shutdown.cancelled_owned())
        .await
    });
    Ok(address)
}

struct Port {
    deps: Deps,
    gauges: Gauges,
}

impl FromRef<Arc<Port>> for Service {
    fn from_ref(port: &Arc<Port>) -> Self {
        port.deps.service.clone()
    }
}

/// The routes that only the node's own user or root may call. Whoever passes that check is [`Caller::Operator`].
fn commands(own: SocketAddr) -> Router<Arc<Port>> {
    let imports = Router::new()
        .route("/answers", post(operations::import_answers))
        .layer(DefaultBodyLimit::max(answers_file::FILE_BYTES_MAX))
        .layer(time_max(IMPORT_TIME_MAX));
    let extensions = Router::new()
        .route("/attempts/extend", post(operations::extend))
        .layer(DefaultBodyLimit::max(EXTEND_BYTES_MAX))
        .layer(time_max(EXTEND_TIME_MAX));
    let moves = Router::new()
        .route("/move", post(move_node::move_node))
        .route("/care", get(care::show))
        .route("/drill", post(care::drill))
        .layer(DefaultBodyLimit::max(MOVE_BYTES_MAX))
        .layer(time_max(MOVE_TIME_MAX));
    let renewals = Router::new()
        .route("/renewal/request", post(renew::request))
        .route("/renewal/take", post(renew::take))
        .layer(DefaultBodyLimit::max(CARRIED_BYTES_MAX))
        .layer(time_max(REQUEST_TIME_MAX));
    let exports = Router::new()
        .route("/exports", get(exports::list))
        .route("/exports/{log}", get(exports::file))
        .layer(time_max(REQUEST_TIME_MAX));
    Router::new()
        .route("/needs", get(operations::needs))
        .route(
            "/papers/{paper}/unlock",
            post(operations::open_paper).layer(DefaultBodyLimit::max(OPEN_PAPER_BYTES_MAX)),
        )
        .route(
            "/attempts/unlock",
            post(operations::unlock).layer(DefaultBodyLimit::max(UNLOCK_BYTES_MAX)),
        )
        .route(
            "/attempts/reopen",
            post(operations::reopen).layer(DefaultBodyLimit::max(REOPEN_BYTES_MAX)),
        )
        .route(
            "/clock/confirm",
            post(operations::confirm_clock).layer(DefaultBodyLimit::max(UNLOCK_BYTES_MAX)),
        )
        .layer(time_max(REQUEST_TIME_MAX))
        // It bounds its length and its silence itself.
        .route("/feed", post(import_bundle::import))
        .merge(exports)
        .merge(imports)
        .merge(extensions)
        .merge(moves)
        .merge(renewals)
        .route_layer(middleware::from_fn(
            move |ConnectInfo(from): ConnectInfo<SocketAddr>, mut request: Request, next: Next| async move {
                let may_ask = match refusal(from.ip(), own.ip(), request.headers()) {
                    Some(sentence) => Err(sentence.to_owned()),
                    None => disk_work(move || is_own_user(from, own.port())).await,
                };
                if let Err(sentence) = may_ask {
                    return plain_text(StatusCode::FORBIDDEN, &sentence);
                }
                request.extensions_mut().insert(Caller::Operator);
                next.run(request).await
            },
        ))
}

fn router(own: SocketAddr, port: Arc<Port>) -> Router {
    Router::new()
        .route(
            "/healthz",
            get(async || Json(serde_json::json!({ "alive": true }))),
        )
        .route("/readyz", get(readyz))
        .route("/metrics", get(metrics))
        .route(
            "/status",
            get(async |State(port): State<Arc<Port>>| Json(Report::of(&port.deps))),
        )
        .layer(time_max(REQUEST_TIME_MAX))
        .merge(commands(own))
        .layer(GlobalConcurrencyLimitLayer::new(REQUESTS_MAX))
        .layer(middleware::from_fn(daemon::hear_out::hear_out))
        .with_state(port)
}

fn time_max(limit: Duration) -> TimeoutLayer {
    TimeoutLayer::with_status_code(StatusCode::SERVICE_UNAVAILABLE, limit)
}

/// Why somebody may only read, for what people do by commands is taken from commands on this machine alone: not from a device in
/// the hall that reaches the port, nor from a page that is open here. Who comes from the port's own address is here.
fn refusal(from: IpAddr, own: IpAddr, headers: &HeaderMap) -> Option<&'static str> {
    let from = from.to_canonical();
    if !from.is_loopback() && from != own.to_canonical() {
        Some("this is taken from the node's own machine alone: give the command there")
    } else if headers.contains_key(ORIGIN) {
        Some("this is for the commands of pariksha-node alone")
    } else {
        None
    }
}

/// Every user of this machine reaches the port. Only who may read the node's data may have it do something, or take logs away.
fn is_own_user(from: SocketAddr, port: u16) -> Result<(), String> {
    match local_user::of_connection(from, port) {
        Ok(Some(user)) if local_user::is_trusted(user) => Ok(()),
        Ok(_) => {
            let own = local_user::own_name();
            Err(format!(
                "only {own}, as whom this node runs, may do this, or root: put `sudo -u {own}` before the command"
            ))
        }
        Err(error) => {
            tracing::error!(%error, "it cannot be told which user gives a command");
            Err("the node cannot tell which user gives this command: see its log".to_owned())
        }
    }
}

/// A response whose body is one line of text, which the command prints as it is.
fn plain_text(status: StatusCode, sentence: &str) -> Response {
    (status, format!("{sentence}\n")).into_response()
}

async fn readyz(State(port): State<Arc<Port>>) -> Response {
    let reasons = not_ready(&port.deps);
    let status = if reasons.is_empty() {
        StatusCode::OK
    } else {
        StatusCode::SERVICE_UNAVAILABLE
    };
    (
        status,
        Json(serde_json::json!({ "ready": reasons.is_empty(), "reasons": reasons })),
    )
        .into_response()
}

async fn metrics(State(port): State<Arc<Port>>) -> Response {
    port.gauges.set(&port.deps);
    (
        [(CONTENT_TYPE, daemon::metrics::CONTENT_TYPE)],
        port.deps.metrics.encode(),
    )
        .into_response()
}

/// Keeps what the centre is told of this node's readiness true.
async fn report_readiness_loop(deps: Deps) {
    loop {
        deps.ship
            .set_readiness(not_ready(&deps), readiness::health(&deps));
        tokio::time::sleep(REPORT_EVERY).await;
    }
}
