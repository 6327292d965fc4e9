//! `GET /live` and `GET /ready`, for load balancers, container engines and the portal's page `/go`. The status is the
//! whole reply, so anybody may ask, and a page of any origin may read it.

use axum::{
    Router,
    extract::State,
    http::{HeaderMap, HeaderValue, StatusCode, header},
    routing::get,
};

use super::backend::Backend;

pub(super) fn router() -> Router<Backend> {
    Router::new()
        .route("/live", get(async || [(header::CACHE_CONTROL, "no-store")]))
        .route("/ready", get(ready))
}

/// Reports whether this node can sign candidates in and store their answers. Neither needs the line or the other node.
async fn ready(State(backend): State<Backend>, asked: HeaderMap) -> (StatusCode, HeaderMap) {
    let mut headers = HeaderMap::new();
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    if let Some(origin) = asked.get(header::ORIGIN) {
        headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, origin.clone());
        // A browser can use the same connection for the exam page only if this request may carry credentials.
        headers.insert(
            header::ACCESS_CONTROL_ALLOW_CREDENTIALS,
            HeaderValue::from_static("true"),
        );
    }
    let catalogue = backend.feed().catalogue();
    if catalogue.district.is_some() && !catalogue.has_left && backend.attempts().log().can_append() {
        (StatusCode::OK, headers)
    } else {
        (StatusCode::SERVICE_UNAVAILABLE, headers)
    }
}
