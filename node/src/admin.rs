//! The operator port: health, readiness, metrics and status for monitoring, and the routes behind `pariksha-node`'s commands.
//! Those of invigilators are a thin adapter over [`crate::service`]; those of district IT (renewal, a move, bundles, exports,
//! drills) call the module that does the work.
//!
//! It binds to loopback by default, and nobody signs in. Whoever reaches it may see how the node is doing. Only the node's own
//! user or root may change something, see names or export logs.

mod auth;
mod diagnostics;
mod exports;
mod import_bundle;
mod metrics;
mod monitoring;
mod move_node;
mod operations;
mod renew;
pub(crate) mod routes;
#[cfg(test)]
mod tests;

use std::{
    io,
    net::{Ipv4Addr, SocketAddr},
    sync::Arc,
    time::Duration,
};

use axum::{
    extract::FromRef,
    http::StatusCode,
    response::{IntoResponse, Response},
};
use daemon::{Metrics, Tasks};
use serde::{Deserialize, Serialize};
use tokio::net::TcpListener;

use crate::{identity::relocation::Relocator, service::Service};

pub use diagnostics::{Diagnostics, DiagnosticsDeps};
pub use exports::ExportableLog;
pub use import_bundle::ImportedBundle;
pub use move_node::MoveForm;

use metrics::Gauges;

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

/// What the routes work with.
#[derive(Clone)]
pub struct Deps {
    /// Runs the invigilator's operations, and knows the node's state.
    pub service: Service,
    /// Says where it is reached; none where nobody can be told.
    pub relocator: Option<Relocator>,
    /// For who looks after it; none where nobody can be asked.
    pub diagnostics: Option<DiagnosticsDeps>,
    /// The registry that `/metrics` encodes.
    pub metrics: Metrics,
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
    let gauges = Gauges::register(&deps.metrics, deps.service.deps());
    let reporting = report_readiness_loop(deps.service.clone(), deps.diagnostics.clone());
    tasks.spawn_endless("readiness", reporting);
    let router = routes::router(address, Arc::new(Port { deps, gauges }));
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

/// A response whose body is one line of text, which the command prints as it is.
fn plain_text(status: StatusCode, sentence: &str) -> Response {
    (status, format!("{sentence}\n")).into_response()
}

/// Keeps what the centre is told of this node's readiness true.
async fn report_readiness_loop(service: Service, diagnostics: Option<DiagnosticsDeps>) {
    loop {
        let drill = diagnostics.as_ref().and_then(|deps| deps.drills.last());
        let (drill, addresses) = drill.map(|kept| (kept.outcome, kept.addresses)).unzip();
        let checkup = service.checkup(drill.as_ref().map(|one| one.at).zip(addresses.flatten()));
        let ship = &service.deps().ship;
        ship.set_readiness(
            service.not_ready(),
            service.health(),
            service.preparation(drill),
            checkup,
        );
        tokio::time::sleep(REPORT_EVERY).await;
    }
}
