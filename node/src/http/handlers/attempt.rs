//! `GET /api/v1/attempt`: returns the node's state of the candidate's attempt, so that the page can compare it with its
//! own and continue.

use axum::{Json, extract::State};
use protocol::epoch::Epoch;

use super::existing_submission_form;
use crate::{
    attempts::{rules::is_closed_by_person, wall},
    http::{
        backend::Backend,
        extract::OnAttempt,
        forms::{AttemptReply, BoardForm, held_responses},
        problem::Problem,
    },
};

/// Returns the attempt's deadline, responses, submission and the board's changes.
pub async fn attempt(
    State(backend): State<Backend>,
    token: OnAttempt,
) -> Result<Json<AttemptReply>, Problem> {
    backend.limiter().read(&token.claims)?;
    let slot = backend.attempts().table().get(token.key());
    let slot = slot.ok_or_else(Problem::not_started)?;
    backend
        .attempts()
        .hear(&slot, token.claims.device, None, backend.when().at);
    let state = slot.read(Clone::clone);
    let started = state.merged.started.ok_or_else(Problem::not_started)?;
    let epoch = state.merged.epoch().unwrap_or(Epoch::first(token.claims.device));
    let submitted = backend.attempts().receipt(token.key()).await?;
    let submitted = submitted.map(|receipt| existing_submission_form(&backend, receipt));
    let catalogue = backend.feed().catalogue();
    let sitting = catalogue.sittings.get(&token.attempt.sitting);
    let sits = token.stay().is_ok() && !is_closed_by_person(&state.merged);
    let is_barred = sitting.is_some_and(|sitting| wall::is_barred(&catalogue, sitting, backend.when().at));
    Ok(Json(AttemptReply {
        sitting: token.attempt.sitting,
        epoch,
        started: started.at,
        deadline: state.merged.deadline().unwrap_or(started.deadline),
        server_time: backend.when().at,
        // A device that may only see the receipt gets no responses, even if the attempt was reopened on another device.
        responses: if sits {
            held_responses(&state, |at| backend.is_delivered(&at.log, at.sequence))
        } else {
            Vec::new()
        },
        next_seq: state.next_seq(),
        delivered: submitted.as_ref().is_some_and(|submitted| submitted.delivered),
        submitted,
        withdrawn: sitting
            .and_then(|sitting| catalogue.stopped(sitting))
            .map(str::to_owned),
        board: BoardForm::of(catalogue.amendment(token.attempt.sitting), |notice| {
            sits && notice.concerns(&state.merged, catalogue.electives.get(&started.paper))
        })
        .filter(|_| !is_barred),
    }))
}
