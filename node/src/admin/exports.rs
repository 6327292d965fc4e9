//! `GET /exports` and `GET /exports/{log}?from=N`: export this node's logs for a USB drive. They are encrypted to the
//! cluster's key first, so a lost drive reveals nothing. Called by `pariksha-node log export`.

use std::sync::Arc;

use axum::{
    Json,
    body::Body,
    extract::{Path, Query, State},
    http::{StatusCode, header::CONTENT_TYPE},
    response::{IntoResponse, Response},
};
use protocol::ids::{LogId, NotALog, Sequence};
use serde::{Deserialize, Serialize};

use super::{Port, plain_text};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportableLog {
    /// The log's id, in the form that `/exports/{log}` accepts.
    pub log: String,
    /// The log's last sequence number.
    pub sequence: Sequence,
}

#[derive(Debug, Deserialize)]
pub(super) struct From {
    from: Option<Sequence>,
}

pub(super) async fn list(State(port): State<Arc<Port>>) -> Response {
    let Some(exporter) = &port.deps.service.deps().exporter else {
        return no_endorsement();
    };
    let logs = exporter.logs().into_iter();
    let logs: Vec<ExportableLog> = logs
        .map(|(log, mark)| ExportableLog {
            log: log.to_string(),
            sequence: mark.sequence,
        })
        .collect();
    Json(logs).into_response()
}

pub(super) async fn file(
    State(port): State<Arc<Port>>,
    Path(log): Path<String>,
    Query(query): Query<From>,
) -> Response {
    let Some(exporter) = &port.deps.service.deps().exporter else {
        return no_endorsement();
    };
    let log: LogId = match log.parse() {
        Ok(log) => log,
        Err(error @ NotALog) => return plain_text(StatusCode::BAD_REQUEST, &error.to_string()),
    };
    match exporter.file(log, query.from.unwrap_or(Sequence(1))).await {
        Ok(Some(file)) => {
            let kind = [(CONTENT_TYPE, "application/octet-stream")];
            (kind, Body::from_stream(file)).into_response()
        }
        Ok(None) => plain_text(StatusCode::NOT_FOUND, &format!("log {log} is not here")),
        Err(error) => {
            tracing::error!(%log, %error, "a log cannot be exported");
            plain_text(StatusCode::INTERNAL_SERVER_ERROR, &error.to_string())
        }
    }
}

/// Builds the refusal for a node that cannot sign an export, because it joined before the centre began to endorse
/// nodes' signing keys.
fn no_endorsement() -> Response {
    let sentence = "the main server has not given its word for this exam server (identity/cluster.json is missing): join it anew";
    plain_text(StatusCode::CONFLICT, sentence)
}
