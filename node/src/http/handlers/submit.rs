//! `POST /api/v1/attempt/submit`: hands the attempt in, idempotent, and gives the receipt.

use axum::{Json, extract::State};

use super::submitted_form;
use crate::{
    attempts::{
        Failure,
        rules::{SubmitRefusal, SubmitRequest},
        state::Place,
    },
    http::{
        backend::Served,
        extract::{JsonBody, WriteAccess},
        forms::{SubmitForm, SubmittedForm, held_responses},
        problem::{Extensions, Problem},
    },
};

/// Submits the attempt and replies with its receipt.
pub async fn submit(
    State(served): State<Served>,
    WriteAccess(token): WriteAccess,
    JsonBody(form): JsonBody<SubmitForm>,
) -> Result<Json<SubmittedForm>, Problem> {
    served.limiter().submit(&token.claims)?;
    let request = SubmitRequest {
        id: form.submission,
        digest: form.digest,
        epoch: token.stay()?,
    };
    match served.attempts().submit(token.key(), request).await {
        Ok(handed_in) => Ok(Json(submitted_form(&served, &handed_in))),
        Err(failure @ Failure::Refused(SubmitRefusal::DigestDiffers { .. })) => {
            // So that the page sees what is missing and sends it.
            let slot = served.attempts().book().get(token.key());
            let is_delivered = |at: &Place| served.is_delivered(&at.log, at.sequence);
            let responses = slot.map(|slot| slot.read(|held| held_responses(held, is_delivered)));
            Err(Problem::from(failure).with(&Extensions {
                responses,
                ..Extensions::default()
            }))
        }
        Err(failure) => Err(failure.into()),
    }
}
