//! The operator port: health, readiness, metrics and status for monitoring, and the routes behind `pariksha-node`'s
//! commands. The invigilators' routes are a thin adapter over [`crate::service`]. The routes for district IT (renewal,
//! move, bundles, exports, drills) call the module that does the work.
//!
//! The port binds to loopback by default and has no sign-in. Anyone who can connect may read the node's status. Only
//! the node's own user or root may change something, see names or export logs.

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

/// How often the node's readiness is recomputed for the report to the centre.
const REPORT_EVERY: Duration = Duration::from_secs(1);

/// The `[operator]` part of the configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// The address on which the operator port listens (plain HTTP). Leave it on loopback, because anybody who can
    /// connect may read the status. Commands are accepted only from this machine, whatever the address.
    pub address: SocketAddr,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            address: (Ipv4Addr::LOCALHOST, 7412).into(),
        }
    }
}

#[derive(Clone)]
pub struct Deps {
    /// Runs the invigilator's operations, and knows the node's state.
    pub service: Service,
    /// Changes this node's addresses at the centre. With `None`, `POST /move` is refused.
    pub relocator: Option<Relocator>,
    /// Used by the diagnostics, drill and bundle routes. With `None`, they return 404.
    pub diagnostics: Option<DiagnosticsDeps>,
    pub metrics: Metrics,
}

#[derive(Debug, thiserror::Error)]
#[error(
    "the operator port {address} cannot be bound: {source}; another process may use it: set operator.address"
)]
pub struct StatusError {
    address: SocketAddr,
    source: io::Error,
}

/// Starts the operator port and the task that reports readiness. Returns the address that was actually bound.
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

/// Builds a response whose body is one line of text, which the command prints unchanged.
fn plain_text(status: StatusCode, sentence: &str) -> Response {
    (status, format!("{sentence}\n")).into_response()
}

/// Periodically passes the node's readiness, health, exam preparation and `doctor` findings to the shipper, which
/// reports them to the centre.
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
