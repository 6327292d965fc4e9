//! `GET /live` and `GET /ready`, for load balancers and container engines. The ops API and the console both serve them.
//! The status is the whole reply, so anybody may ask.

use axum::{
    Router,
    http::{HeaderMap, StatusCode, header},
    routing::get,
};
use service::Service;

pub fn probes(service: &Service) -> Router {
    let reply = |status| (status, [(header::CACHE_CONTROL, "no-store")]);
    let live = move |headers: HeaderMap| async move {
        // A console tab from before an upgrade polls this path, and would do so without a pause if it succeeded.
        reply(if headers.contains_key("pariksha-console") {
            StatusCode::NOT_FOUND
        } else {
            StatusCode::OK
        })
    };
    let service = service.clone();
    let ready = move || async move {
        reply(if service.can_store() {
            StatusCode::OK
        } else {
            StatusCode::SERVICE_UNAVAILABLE
        })
    };
    Router::new()
        .route("/live", get(live))
        .route("/ready", get(ready))
}
