//! `POST /api/v1/attempt/responses`: saves responses, and replies only when they are durable.

use std::borrow::Cow;

use axum::{
    body::{Body, Bytes, HttpBody},
    extract::State,
    http::{HeaderMap, HeaderValue, Request, header, request::Parts},
    response::Response,
};
use protocol::{
    ids::{AttemptKey, ItemNo, Sequence},
    time::Instant,
};

use crate::{
    attempts::{
        NO_SEQUENCE, Saved,
        rules::{AnswerRequest, Sender, Verdict},
        state::RecordPosition,
    },
    http::{
        backend::{Backend, notice, sitting_of_attempt},
        extract::{OnAttempt, WriteAccess, json_of},
        forms::{
            AcknowledgedForm, AcknowledgedState, RESPONSES_MAX, RefusedForm, ResponsesForm, ResponsesReply,
        },
        problem::Problem,
    },
    log::Log,
};

const REPLY_BYTES: usize = 320;

/// Wraps [`save`] for the route table. Real requests bypass the router and call [`save`] directly, so [`save`]
/// validates the token itself.
pub async fn save_routed(
    State(backend): State<Backend>,
    _: WriteAccess,
    request: Request<Body>,
) -> Result<Response, Problem> {
    save(&backend, request).await
}

pub async fn save<B>(backend: &Backend, request: Request<B>) -> Result<Response, Problem>
where
    B: HttpBody<Data = Bytes> + Unpin,
{
    let (Parts { mut headers, .. }, body) = request.into_parts();
    let catalogue = backend.feed().catalogue();
    let token = OnAttempt::for_writing(&catalogue, &headers, backend, backend.when().at)?;
    // Reuse the request's header map for the reply. hyper then reuses it for the connection's next request.
    headers.clear();
    let form: ResponsesForm = json_of(body, backend).await?;
    backend.limiter().save(&token.claims)?;
    if form.responses.is_empty() || form.responses.len() > RESPONSES_MAX {
        let detail = format!("a request carries 1 to {RESPONSES_MAX} responses");
        return Err(Problem::bad_request(detail));
    }
    let sitting = sitting_of_attempt(&catalogue, token.attempt.sitting)?;
    let outline = &notice(&catalogue, sitting)?.outline;
    let given: Vec<Option<Instant>> = form.responses.iter().map(|response| response.given).collect();
    let requests: Vec<AnswerRequest> = form
        .responses
        .into_iter()
        .map(|response| AnswerRequest {
            item: response.item,
            seq: response.seq,
            response: response.response,
            marked: response.marked,
            epoch: response.epoch,
        })
        .collect();
    let (key, stay) = (token.key(), token.stay()?);
    let sender = Sender::of(token.claims, stay, token.attempt.deadline, &catalogue);
    let mut saved = backend.attempts().save(key, outline, &sender, &requests).await?;
    // Under a replaced code, answers can be late without coming after the end. They have a note of their own.
    if sender.replaced_in.is_none() || saved.is_epoch_current {
        note_late(backend, key, &given, &saved, &requests).await;
    }
    // The page then reads the attempt back at once, and learns that its sign-in has ended.
    saved.is_epoch_current &= sender.replaced_in.is_none();
    respond(backend, &requests, saved, catalogue.stopped(sitting), headers)
}

/// Records when the late answers were given, according to the device. A failure only causes a warning, because the
/// answers themselves are already durable.
async fn note_late(
    backend: &Backend,
    key: AttemptKey,
    given: &[Option<Instant>],
    saved: &Saved,
    requests: &[AnswerRequest],
) {
    let verdicts = saved.answers.iter().map(|(verdict, _)| verdict);
    let late = verdicts
        .zip(given)
        .zip(requests)
        .filter_map(|((verdict, at), request)| {
            let is_late = matches!(verdict, Verdict::Save { late: true });
            at.filter(|_| is_late).map(|at| (request.item, at))
        });
    let late: Vec<(ItemNo, Instant)> = late.collect();
    if late.is_empty() {
        return;
    }
    if let Err(error) = backend.attempts().note_given(key, &late, rand::random()).await {
        tracing::warn!(%error, "when late answers were given could not be noted");
    }
}

fn respond(
    backend: &Backend,
    requests: &[AnswerRequest],
    saved: Saved,
    withdrawn: Option<&str>,
    mut headers: HeaderMap,
) -> Result<Response, Problem> {
    let mut answer = ResponsesReply {
        durability: saved.durability,
        acknowledged: Vec::with_capacity(requests.len()),
        refused: Vec::new(),
        deadline: saved.deadline,
        server_time: backend.when().at,
        epoch_current: saved.is_epoch_current,
        withdrawn,
    };
    let log = backend.attempts().log();
    let acknowledged =
        |request: &AnswerRequest, place, late, state| acknowledged(log, request, place, late, state);
    for (request, (verdict, place)) in requests.iter().zip(saved.answers) {
        match verdict {
            Verdict::Save { late } => {
                let form = acknowledged(request, place, late, AcknowledgedState::Saved);
                answer.acknowledged.push(form);
            }
            Verdict::AlreadySaved { late, .. } => {
                let form = acknowledged(request, place, late, AcknowledgedState::AlreadySaved);
                answer.acknowledged.push(form);
            }
            Verdict::Superseded => {
                let form = acknowledged(request, None, false, AcknowledgedState::Superseded);
                answer.acknowledged.push(form);
            }
            Verdict::Refused(refusal) => answer.refused.push(RefusedForm {
                item: request.item,
                seq: request.seq,
                problem: (&refusal).into(),
                detail: refusal.to_string(),
            }),
        }
    }
    if answer.acknowledged.is_empty() {
        return Err(Problem::all_refused().with(&answer));
    }
    let mut json = Vec::with_capacity(REPLY_BYTES);
    serde_json::to_writer(&mut json, &answer).map_err(Problem::bad_request)?;
    headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("application/json"));
    let mut response = Response::new(Body::from(json));
    *response.headers_mut() = headers;
    Ok(response)
}

fn acknowledged<'a>(
    own: &'a Log,
    request: &AnswerRequest,
    place: Option<RecordPosition>,
    late: bool,
    state: AcknowledgedState,
) -> AcknowledgedForm<'a> {
    let sequence: Sequence = place.map_or(NO_SEQUENCE, |place| place.sequence);
    AcknowledgedForm {
        item: request.item,
        seq: request.seq,
        log: match place {
            None => Cow::Borrowed(""),
            Some(place) if place.log == own.id() => Cow::Borrowed(own.name()),
            Some(place) => Cow::Owned(place.log.to_string()),
        },
        sequence,
        late,
        state,
    }
}
