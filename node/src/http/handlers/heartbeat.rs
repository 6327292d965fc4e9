//! `POST /api/v1/attempt/heartbeat`: the exam page reports that it is alive, which the hall page shows. Only a rise in
//! `left`, the number of times that the page went out of view, is written to the log.

use axum::{Json, extract::State};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::http::{
    backend::Backend,
    extract::{JsonBody, OnAttempt},
    problem::Problem,
};

/// The state that a page reports about itself.
#[derive(Debug, Deserialize, JsonSchema)]
pub struct Heartbeat {
    /// How many answers have waited on the device for longer than a save takes.
    #[serde(default)]
    unsent: u16,
    /// How often the page was out of view for some seconds, at this device and in this attempt.
    #[serde(default)]
    left: u16,
}

/// The reply to a heartbeat, which is empty.
#[derive(Debug, Serialize, JsonSchema)]
pub struct HeartbeatReply {}

/// Records a heartbeat. Any node of the site accepts it, even if the attempt was not started there.
pub async fn heartbeat(
    State(backend): State<Backend>,
    token: OnAttempt,
    JsonBody(form): JsonBody<Heartbeat>,
) -> Result<Json<HeartbeatReply>, Problem> {
    backend.limiter().read(&token.claims)?;
    if let Some(slot) = backend.attempts().table().get(token.key()) {
        backend
            .attempts()
            .hear(&slot, token.claims.device, Some(form.unsent), backend.when().at);
        if form.left > 0 {
            backend
                .attempts()
                .note_page_left(token.key(), token.claims.device, form.left)
                .await;
        }
    }
    Ok(Json(HeartbeatReply {}))
}
