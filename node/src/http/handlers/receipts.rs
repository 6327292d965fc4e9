//! `POST /api/v1/receipts/check`: verifies a receipt's signature, and whether this node has its submission. It needs no
//! sign-in.
//!
//! Known gap: once a node has deleted a log, it cannot show the receipts of that log's attempts. Only the centre has
//! them then.

use axum::{Json, extract::State};
use protocol::receipt::Receipt;

use crate::{
    attempts::state::{AttemptState, RecordPosition},
    http::{
        backend::Backend,
        extract::{Anyone, JsonBody},
        forms::{CheckForm, CheckReply, SignatureState},
        problem::Problem,
    },
};

pub async fn check(
    State(backend): State<Backend>,
    Anyone(address): Anyone,
    JsonBody(form): JsonBody<CheckForm>,
) -> Result<Json<CheckReply>, Problem> {
    backend.limiter().check_from(address)?;
    let Some(signed) = form.receipt.signed() else {
        return Err(Problem::bad_request(
            "log or signature of the receipt cannot be read",
        ));
    };
    let catalogue = backend.feed().catalogue();
    let node = catalogue.node(signed.receipt.log.node);
    let is_valid = node.is_some_and(|node| signed.is_signed_by(&node.signing_key));
    // Look the attempt up only for a valid receipt, so that a forged one does not reveal whether the candidate has
    // submitted.
    let slot = backend.attempts().table().get(signed.receipt.attempt);
    let slot = slot.filter(|_| is_valid);
    let held = slot.is_some_and(|slot| slot.read(|held| holds(held, &signed.receipt)));
    let delivered = held && backend.is_delivered(&signed.receipt.log, signed.receipt.sequence);
    let detail = match (is_valid, node.is_some(), held) {
        (true, _, true) => "the receipt is genuine and this exam server holds the submission",
        (true, _, false) => {
            "the receipt is genuine; this exam server does not hold the submission, another may"
        }
        (false, true, _) => "the receipt was altered, or was not made by the exam server that it names",
        (false, false, _) => "this exam server does not know the exam server that the receipt names",
    };
    Ok(Json(CheckReply {
        signature: if is_valid {
            SignatureState::Valid
        } else {
            SignatureState::Invalid
        },
        held,
        delivered,
        detail: detail.to_owned(),
    }))
}

fn holds(held: &AttemptState, receipt: &Receipt) -> bool {
    let place = RecordPosition {
        log: receipt.log,
        sequence: receipt.sequence,
    };
    held.submissions.iter().any(|one| {
        let submitted = held.merged.submissions.get(&one.id);
        one.place == place && submitted.is_some_and(|submitted| submitted.submission.digest == receipt.digest)
    })
}
