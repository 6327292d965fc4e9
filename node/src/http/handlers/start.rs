//! `POST /api/v1/sittings/{id}/start`: begins an attempt, goes on with it, or moves it to this device; gives the paper's key.
//! Once the exam was handed in there is the receipt and nothing else.

use axum::{
    Json,
    extract::{Path, State},
};
use base64::{Engine, engine::general_purpose::STANDARD};
use protocol::{
    answers_file, deadline,
    epoch::Epoch,
    ids::{AttemptKey, DeviceTag, ResponseSeq, SittingId},
    order,
    roster::Candidate,
    sitting::Sitting,
    time::Instant,
    token::{AttemptClaim, Claims},
};

use super::existing_submission_form;
use crate::{
    attempts::{
        DeviceNumber, Failure,
        rules::{Elsewhere, ReleaseState, StartRefusal, StartRequest, sees_questions},
        state::Held,
        tokens::{Device, DeviceProof, Keys},
    },
    feed::Catalogue,
    http::{
        backend::{Served, candidate, district, not_withdrawn, notice, sitting_of, token_keys},
        extract::{JsonBody, SignedIn},
        forms::{StartAnswer, StartForm, held_responses},
        problem::{Extensions, Problem},
    },
};

/// Starts, resumes or moves the candidate's attempt.
pub async fn start(
    State(served): State<Served>,
    SignedIn(claims): SignedIn,
    Path(id): Path<u32>,
    JsonBody(form): JsonBody<StartForm>,
) -> Result<Json<StartAnswer>, Problem> {
    served.limiter().start(&claims)?;
    let catalogue = served.feed().catalogue();
    let candidate = candidate(&served, &catalogue, &claims)?;
    let sitting = sitting_of(&served, &catalogue, SittingId(id), candidate, &claims)?;
    let notice = notice(&catalogue, sitting)?;
    not_withdrawn(&catalogue, sitting.paper)?;
    let district = district(&catalogue)?;
    let key = AttemptKey {
        sitting: sitting.id,
        candidate: candidate.id,
    };
    let Device { claims, stay } = device(token_keys(&catalogue)?, key, &claims, &form);
    if stay.is_none() {
        time_is_known(&served, key)?;
    }
    // What was begun elsewhere goes on, whatever this node has not heard of the others.
    let other = other_open(&served, &catalogue, candidate, sitting.id).filter(|_| stay.is_none());
    if let Some(other) = other {
        return Err(Problem::other_exam_open(other));
    }
    let release = catalogue.releases.get(&sitting.paper);
    let request = StartRequest {
        sitting,
        extra_permille: candidate.extra_permille,
        device: claims.device,
        node: served.attempts().book().own(),
        elsewhere: elsewhere(&form),
        release: release_state(release.is_some(), served.feed().blob(notice.blob).is_some()),
        stay,
    };
    let started = served.attempts().start(key, request).await;
    let slot = started.map_err(|failure| refused(&served, key, failure, claims.device))?;
    let needs = catalogue.needs_of(candidate);
    served.attempts().note_needs(key, &needs).await;
    let held = slot.read(Clone::clone);
    let started = held.merged.started.ok_or_else(Problem::not_started)?;
    let epoch = held.merged.epoch().unwrap_or(Epoch::first(claims.device));
    let deadline = held.merged.deadline().unwrap_or(started.deadline);
    let now = served.when().at;
    let submitted = served.attempts().receipt(key).await?;
    let attempt = claim(&held, epoch, deadline);
    let token = Claims {
        expires: served.token_expires(now, Some(deadline)),
        ..claims.started(attempt, &held.merged.epochs)
    };
    let answer = StartAnswer {
        token: served.token(district, &token)?,
        epoch,
        started: started.at,
        deadline,
        server_time: now,
        paper: started.paper,
        key: release.map(|key| STANDARD.encode(key)).unwrap_or_default(),
        file_key: Some(STANDARD.encode(answers_file::key(&district.token_key, key))),
        order: order::of_candidate(&sitting.order_secret, candidate.id, &notice.outline),
        responses: held_responses(&held, |at| served.is_delivered(&at.log, at.sequence)),
        next_seq: held.next_seq(),
        submitted: submitted.map(|receipt| existing_submission_form(&served, receipt)),
        reopened_at: held.merged.reopened_until(),
        last_answer: held.last_answer(),
    };
    Ok(Json(if sees_questions(&held, token.device, stay) {
        answer
    } else {
        receipt_only(answer)
    }))
}

/// Without the time nobody can say when an exam ends that begins now. What was begun goes on.
fn time_is_known(served: &Served, key: AttemptKey) -> Result<(), Problem> {
    let attempts = served.attempts();
    if attempts.is_time_in_question() && !attempts.book().has_begun(key) {
        return Err(Problem::clock_unconfirmed());
    }
    Ok(())
}

/// What the device can show at a node that has not heard of the attempt.
fn claim(held: &Held, epoch: Epoch, deadline: Instant) -> AttemptClaim {
    AttemptClaim {
        sitting: held.key.sitting,
        epoch,
        deadline,
        extra_time_ms: held.merged.extra_time_ms(),
        entitled_ms: held.merged.entitled_ms(),
    }
}

fn elsewhere(form: &StartForm) -> Elsewhere {
    if form.moves {
        Elsewhere::Move
    } else {
        Elsewhere::Refuse
    }
}

fn release_state(has_key: bool, has_paper: bool) -> ReleaseState {
    match (has_key, has_paper) {
        (false, _) => ReleaseState::Sealed,
        (true, false) => ReleaseState::NoPaper,
        (true, true) => ReleaseState::Released,
    }
}

/// Who has to wait for the invigilator is told by which number; who holds a receipt, that people opened the exam again.
fn refused(served: &Served, key: AttemptKey, failure: Failure<StartRefusal>, device: DeviceTag) -> Problem {
    let is_locked = matches!(failure, Failure::Refused(StartRefusal::UnlockNeeded { .. }));
    let slot = served.attempts().book().get(key);
    Problem::from(failure).with(&Extensions {
        reopened_at: slot.and_then(|slot| slot.read(|held| held.merged.reopened_until())),
        device: is_locked.then(|| DeviceNumber::of(device).to_string()),
        ..Extensions::default()
    })
}

/// The device, by what it shows for itself.
fn device(keys: Keys<'_>, key: AttemptKey, claims: &Claims, form: &StartForm) -> Device {
    let shown = DeviceProof {
        claims,
        proof: form.proof.as_deref(),
        secret: form.begin,
    };
    Device::of(keys, key, shown)
}

/// Without questions, their order and what was given.
fn receipt_only(answer: StartAnswer) -> StartAnswer {
    StartAnswer {
        key: String::new(),
        file_key: None,
        order: Vec::new(),
        responses: Vec::new(),
        next_seq: ResponseSeq(1),
        last_answer: None,
        ..answer
    }
}

/// Another sitting of the candidate in which an attempt runs, while the one that is asked for was not begun.
fn other_open<'a>(
    served: &Served,
    catalogue: &'a Catalogue,
    candidate: &Candidate,
    asked: SittingId,
) -> Option<&'a Sitting> {
    let now = served.when().at;
    let held = |sitting: SittingId| {
        let key = AttemptKey {
            sitting,
            candidate: candidate.id,
        };
        served.attempts().book().get(key)
    };
    let is_begun = held(asked).is_some_and(|slot| slot.read(|held| held.merged.started.is_some()));
    let is_open = |sitting: &Sitting| {
        held(sitting.id).is_some_and(|slot| {
            slot.read(|held| {
                let merged = &held.merged;
                let ends = merged.deadline().or(merged.started.map(|start| start.deadline));
                merged.submission().is_none() && ends.is_some_and(|ends| !deadline::is_expired(now, ends))
            })
        })
    };
    let mut others = catalogue.sittings.values().filter(|sitting| sitting.id != asked);
    others.find(|sitting| !is_begun && !catalogue.withdrawn.contains_key(&sitting.paper) && is_open(sitting))
}
