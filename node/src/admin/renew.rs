//! `POST /renewal/request` and `/renewal/take`: offline renewal of certificates, in which somebody carries the request
//! and the reply by hand. Called by `pariksha-node renew` on this machine.

use std::sync::Arc;

use axum::{
    Json,
    extract::State,
    http::StatusCode,
    response::{IntoResponse, Response},
};
use protocol::wire::renewal::Renewed;

use super::{Port, plain_text};

pub(super) async fn request(State(port): State<Arc<Port>>) -> Response {
    match port.deps.service.deps().renewal.request().await {
        Ok(request) => Json(request).into_response(),
        Err(error) => plain_text(StatusCode::CONFLICT, &format!("{error:#}")),
    }
}

pub(super) async fn take(State(port): State<Arc<Port>>, Json(renewed): Json<Renewed>) -> Response {
    match port.deps.service.deps().renewal.take_carried(renewed).await {
        Ok(()) => Json(port.deps.service.certificates()).into_response(),
        Err(error) => plain_text(StatusCode::CONFLICT, &format!("not taken: {error:#}")),
    }
}
