//! The routes that need no authorisation: health, readiness, metrics and status.

use std::sync::Arc;

use axum::{
    Json,
    extract::State,
    http::{StatusCode, header::CONTENT_TYPE},
    response::IntoResponse,
};
use serde_json::json;

use super::Port;
use crate::service::{Report, Service};

pub(super) async fn healthz() -> impl IntoResponse {
    Json(json!({ "alive": true }))
}

pub(super) async fn readyz(service: State<Service>) -> impl IntoResponse {
    let reasons = service.not_ready();
    let status = if reasons.is_empty() {
        StatusCode::OK
    } else {
        StatusCode::SERVICE_UNAVAILABLE
    };
    (
        status,
        Json(json!({ "ready": reasons.is_empty(), "reasons": reasons })),
    )
}

pub(super) async fn metrics(State(port): State<Arc<Port>>) -> impl IntoResponse {
    port.gauges.set(port.deps.service.deps());
    (
        [(CONTENT_TYPE, daemon::metrics::CONTENT_TYPE)],
        port.deps.metrics.encode(),
    )
}

pub(super) async fn status(service: State<Service>) -> Json<Report> {
    Json(service.status())
}
