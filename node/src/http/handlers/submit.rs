//! `POST /api/v1/attempt/submit`: submits the attempt and returns the receipt. Idempotent.

use axum::{Json, extract::State};

use super::submitted_form;
use crate::{
    attempts::{
        Failure,
        rules::{SubmitRefusal, SubmitRequest},
        state::RecordPosition,
    },
    http::{
        backend::{Backend, check_code},
        extract::{JsonBody, WriteAccess},
        forms::{SubmitForm, SubmittedForm, held_responses},
        problem::{Extensions, Problem},
    },
};

pub async fn submit(
    State(backend): State<Backend>,
    WriteAccess(token): WriteAccess,
    JsonBody(form): JsonBody<SubmitForm>,
) -> Result<Json<SubmittedForm>, Problem> {
    check_code(&backend.feed().catalogue(), &token.claims)?;
    backend.limiter().submit(&token.claims)?;
    let request = SubmitRequest {
        id: form.submission,
        digest: form.digest,
        epoch: token.stay()?,
    };
    match backend.attempts().submit(token.key(), request).await {
        Ok(handed_in) => Ok(Json(submitted_form(&backend, &handed_in))),
        Err(failure @ Failure::Refused(SubmitRefusal::DigestDiffers { .. })) => {
            // Include the node's responses, so that the page can find and send the missing ones.
            let slot = backend.attempts().table().get(token.key());
            let is_delivered = |at: &RecordPosition| backend.is_delivered(&at.log, at.sequence);
            let responses = slot.map(|slot| slot.read(|state| held_responses(state, is_delivered)));
            Err(Problem::from(failure).with(&Extensions {
                responses,
                ..Extensions::default()
            }))
        }
        Err(failure) => Err(failure.into()),
    }
}
