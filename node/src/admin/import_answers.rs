//! `POST /answers`: an answers file that an invigilator carried here. Asked by `pariksha-node answers import` on this
//! machine. The file is sealed; the answer tells counts and reasons, never an answer of the candidate's.

use std::sync::Arc;

use axum::{
    Json,
    body::Bytes,
    extract::State,
    http::StatusCode,
    response::{IntoResponse, Response},
};
use tokio::sync::oneshot;

use super::{Port, said};
use crate::{log::AppendError, service::answers_file::ImportError};

pub(super) async fn import(State(port): State<Arc<Port>>, file: Bytes) -> Response {
    if !port.imports.take(port.parts.time.monotonic_ms()) {
        return said(
            StatusCode::TOO_MANY_REQUESTS,
            "too many files; wait a minute and import the rest",
        );
    }
    // It goes on where whoever brought the file does not wait, so that what was saved is noted.
    let (told, imported) = oneshot::channel();
    port.tasks.clone().spawn_brief("import", async move {
        // Nobody waits any more: then it stands in the log alone.
        let _ = told.send(port.importer.import(file).await);
    });
    match imported.await.unwrap_or(Err(AppendError::Stopped.into())) {
        Ok(imported) => Json(imported).into_response(),
        Err(error) => {
            tracing::warn!(%error, "a file of answers was not imported");
            said(status_of(&error), &error.to_string())
        }
    }
}

fn status_of(error: &ImportError) -> StatusCode {
    match error {
        ImportError::File(_) => StatusCode::UNPROCESSABLE_ENTITY,
        ImportError::NoSitting(_) | ImportError::NoPaper(_) => StatusCode::NOT_FOUND,
        ImportError::Log(AppendError::DiskFull { .. }) => StatusCode::INSUFFICIENT_STORAGE,
        ImportError::NotReady
        | ImportError::Log(AppendError::Busy | AppendError::Stopped | AppendError::TooLarge) => {
            StatusCode::SERVICE_UNAVAILABLE
        }
    }
}
