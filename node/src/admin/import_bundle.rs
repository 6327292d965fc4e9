//! `POST /feed`: imports a bundle that was carried here from the centre. Called by `pariksha-node feed import` on this
//! machine.

use std::{io, sync::Arc, time::Duration};

use axum::{
    Json,
    body::Body,
    extract::State,
    http::StatusCode,
    response::{IntoResponse, Response},
};
use futures::{TryStreamExt, stream};
use serde::{Deserialize, Serialize};

use super::{Port, plain_text};
use crate::feed::bundles::{ImportError, Imported, PeerDelivery};

/// The timeout for each chunk of the upload. A USB drive may be slow, but a stalled drive must not block other imports.
const SILENCE_MAX: Duration = Duration::from_mins(1);

/// How long the response waits for the peers to receive the bundle.
const DELIVERY_WITHIN: Duration = Duration::from_secs(15);

#[derive(Debug, Serialize, Deserialize)]
pub struct ImportedBundle {
    /// What the import changed on this node.
    #[serde(flatten)]
    pub imported: Imported,
    /// The progress of the bundle's delivery to each of the site's other nodes.
    pub peers: Vec<PeerDelivery>,
    /// Why this node still cannot serve candidates.
    pub not_ready: Vec<String>,
}

pub(super) async fn import(State(port): State<Arc<Port>>, body: Body) -> Response {
    let Some(diagnostics) = &port.deps.diagnostics else {
        return StatusCode::NOT_FOUND.into_response();
    };
    let chunks = stream::try_unfold(body.into_data_stream(), |mut body| async move {
        let chunk = tokio::time::timeout(SILENCE_MAX, body.try_next()).await?;
        Ok(chunk.map_err(io::Error::other)?.map(|chunk| (chunk, body)))
    });
    match diagnostics.exchange.bundles().import(chunks).await {
        Ok(imported) => Json(ImportedBundle {
            imported,
            peers: diagnostics.exchange.deliveries(DELIVERY_WITHIN).await,
            not_ready: port.deps.service.not_ready(),
        })
        .into_response(),
        Err(error) => {
            tracing::warn!(%error, "a bundle was not imported");
            let status = match error {
                ImportError::File(_) | ImportError::OtherSite { .. } | ImportError::OtherNodes { .. } => {
                    StatusCode::UNPROCESSABLE_ENTITY
                }
                ImportError::NoCredentials | ImportError::Removed => StatusCode::CONFLICT,
                ImportError::NoRoom(_) => StatusCode::INSUFFICIENT_STORAGE,
                ImportError::Disk(_) | ImportError::Feed(_) => StatusCode::INTERNAL_SERVER_ERROR,
            };
            plain_text(status, &error.to_string())
        }
    }
}
