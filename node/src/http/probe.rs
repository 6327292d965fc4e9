//! `GET /ready`: tells the portal's page `/go` whether this node can sign anybody in. The reply is empty, so a page of
//! any origin may read it.

use axum::{
    extract::State,
    http::{HeaderMap, HeaderValue, StatusCode, header},
};

use super::backend::Backend;

pub(super) const PATH: &str = "/ready";

pub(super) async fn answer(State(backend): State<Backend>, asked: HeaderMap) -> (StatusCode, HeaderMap) {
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
    match backend.feed().catalogue().district {
        Some(_) => (StatusCode::NO_CONTENT, headers),
        None => (StatusCode::SERVICE_UNAVAILABLE, headers),
    }
}
