//! `POST /move`: changes the addresses at which this node is reached. Called by `pariksha-node move` on this machine.

use std::sync::Arc;

use axum::{
    Json,
    extract::State,
    http::StatusCode,
    response::{IntoResponse, Response},
};
use serde::{Deserialize, Serialize};

use super::{Port, plain_text};
use crate::identity::relocation::MoveError;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MoveForm {
    /// The address that peers dial, as `host:port`.
    pub link_address: String,
    /// The URL that candidates open, as `https://host:port`.
    pub public_url: String,
    /// Host names and addresses for the HTTPS certificate.
    pub https_names: Vec<String>,
}

pub(super) async fn move_node(State(port): State<Arc<Port>>, Json(form): Json<MoveForm>) -> Response {
    let Some(relocator) = &port.deps.relocator else {
        return plain_text(StatusCode::SERVICE_UNAVAILABLE, &MoveError::NoCentre.to_string());
    };
    let to = form.clone();
    match relocator
        .move_to(to.link_address, to.public_url, to.https_names)
        .await
    {
        Ok(()) => {
            tracing::warn!(
                link = form.link_address,
                url = form.public_url,
                "this node is reached elsewhere"
            );
            Json(form).into_response()
        }
        Err(error) => {
            let status = match error {
                MoveError::NoCentre => StatusCode::SERVICE_UNAVAILABLE,
                MoveError::Refused(_) | MoveError::Certificate(_) => StatusCode::CONFLICT,
            };
            plain_text(status, &error.to_string())
        }
    }
}
