//! `POST /api/v1/sittings/{id}/start`: begins an attempt, resumes it, or moves it to this device, and returns the
//! paper's key. Once the attempt has been submitted by hand, rather than by the deadline, it returns only the receipt.

use axum::{
    Json,
    extract::{Path, State},
};
use base64::{Engine, engine::general_purpose::STANDARD};
use protocol::{
    answers_file,
    choices::{self, ElectiveItems, Electives},
    computer::{Computer, Lock},
    deadline,
    epoch::Epoch,
    ids::{AttemptKey, DeviceTag, GrantId, ResponseSeq, SittingId},
    lock::seb,
    needs::{Need, Needs},
    order,
    outline::Outline,
    roster::Candidate,
    sitting::Sitting,
    time::Instant,
    token::{AttemptClaim, Claims},
};

use super::existing_submission_form;
use crate::{
    attempts::{
        DeviceNumber, Failure,
        placement::Placement,
        rules::{Elsewhere, LockCheck, ReleaseState, StartRefusal, StartRequest, sees_questions},
        state::AttemptState,
        tokens::{Device, DeviceProof, TokenError},
        wall,
    },
    feed::Catalogue,
    http::{
        backend::{Backend, candidate, district, not_withdrawn, notice, sitting_of, token_keys},
        extract::{Client, JsonBody, SignedIn},
        forms::{BoardForm, SebForm, StartForm, StartReply, held_responses},
        problem::{Extensions, Problem},
    },
};

pub async fn start(
    State(backend): State<Backend>,
    SignedIn(bearer): SignedIn,
    (Path(id), client): (Path<u32>, Client),
    JsonBody(form): JsonBody<StartForm>,
) -> Result<Json<StartReply>, Problem> {
    backend.limiter().start(&bearer)?;
    let catalogue = backend.feed().catalogue();
    let candidate = candidate(&backend, &catalogue, &bearer)?;
    let sitting = sitting_of(&backend, &catalogue, SittingId(id), candidate, &bearer)?;
    let (notice, district) = (notice(&catalogue, sitting)?, district(&catalogue)?);
    let key = key_of(sitting, candidate);
    not_stopped(&backend, &catalogue, sitting, key)?;
    let Device { claims, stay } = device(&catalogue, key, &bearer, &form)?;
    not_on_board_day(&backend, &catalogue, sitting, candidate, stay)?;
    // If the device's token proves that the attempt has begun, skip the checks for a new attempt: the clock, the peers
    // and other open exams.
    if stay.is_none() {
        may_begin(&backend, &catalogue, candidate, key, &bearer)?;
    }
    let offered = catalogue.electives.get(&sitting.paper);
    let listing = catalogue.listing(sitting, candidate);
    let choices = Placement::of(&catalogue, backend.attempts().table(), sitting, candidate).choices;
    let electives = offered.map(|offered| electives(offered, &choices.electives, stay));
    let (release, needs) = (catalogue.releases.get(&sitting.paper), listing.needs());
    let request = StartRequest {
        sitting,
        board: catalogue.amendment(sitting.id).time,
        extra_permille: listing.candidate.extra_permille,
        electives: electives.as_ref(),
        device: claims.device,
        node: backend.attempts().table().own(),
        elsewhere: elsewhere(&catalogue, sitting, &form),
        release: release_state(release.is_some(), backend.feed().has_blob(notice.blob)),
        stay,
        has_new_code: catalogue.is_code_replaced(&claims),
    };
    let lock = lock_check(&catalogue, sitting, &needs, claims.device, client, &form);
    let started = backend.attempts().start(key, request, lock.as_ref()).await;
    let slot = started.map_err(|failure| refused(&backend, key, failure, claims.device))?;
    backend.attempts().note_needs(key, &needs).await;
    let state = slot.read(Clone::clone);
    let started = state.merged.started.ok_or_else(Problem::not_started)?;
    let epoch = state.merged.epoch().unwrap_or(Epoch::first(claims.device));
    let deadline = state.merged.deadline().unwrap_or(started.deadline);
    let (now, submitted) = (backend.when().at, backend.attempts().receipt(key).await?);
    // A link for one test must expire, so asking for the receipt does not renew its token.
    let kept = (bearer.test.is_some() && submitted.is_some()).then_some(bearer.expires);
    let token = Claims {
        expires: kept.unwrap_or_else(|| backend.token_expires(now, Some(deadline))),
        code: bearer.code,
        only: bearer.only,
        test: bearer.test,
        ..claims.started(claim(&state, epoch, deadline, offered), &state.merged.epochs)
    };
    let answer = StartReply {
        token: backend.token(district, &token)?,
        epoch,
        started: started.at,
        deadline,
        server_time: now,
        paper: started.paper,
        medium: choices.medium,
        key: release.map_or_default(|key| STANDARD.encode(key)),
        file_key: Some(STANDARD.encode(answers_file::key(&district.token_key, key))),
        order: own_items(sitting, &notice.outline, offered, &state),
        responses: held_responses(&state, |at| backend.is_delivered(&at.log, at.sequence)),
        next_seq: state.next_seq(),
        submitted: submitted.map(|receipt| existing_submission_form(&backend, receipt)),
        reopened_at: state.merged.reopened_until(),
        last_answer: state.last_answer(),
        board: BoardForm::of(catalogue.amendment(sitting.id), |notice| {
            notice.concerns(&state.merged, offered)
        }),
    };
    let sits = sees_questions(&state, token.device, stay);
    Ok(Json(if sits { answer } else { receipt_only(answer) }))
}

fn key_of(sitting: &Sitting, candidate: &Candidate) -> AttemptKey {
    AttemptKey {
        sitting: sitting.id,
        candidate: candidate.id,
    }
}

/// Describes the client's computer for the lockdown check (Safe Exam Browser or boot stick). Returns `None` for a
/// sitting outside an exam, such as a drill, which records nothing about computers.
fn lock_check(
    catalogue: &Catalogue,
    sitting: &Sitting,
    needs: &Needs,
    device: DeviceTag,
    client: Client,
    form: &StartForm,
) -> Option<LockCheck> {
    sitting.exam()?;
    let of_seb = |SebForm { url, hash }: &SebForm| {
        let fits = |settings: &seb::Settings| hash.parse().ok() == Some(settings.page_hash(url));
        let settings = catalogue.lock(sitting).map(|lock| seb::Settings::new(lock, url));
        // The configuration file for screen readers is less restrictive, so it is accepted only for candidates who need
        // a reader.
        if settings.is_some_and(|usual| {
            fits(&usual) || (needs.contains(&Need::Reader) && fits(&usual.with_screen_reader()))
        }) {
            Lock::Seb
        } else {
            Lock::OtherSeb
        }
    };
    let lock = client.stick.or_else(|| form.seb.as_ref().map(of_seb));
    Some(LockCheck {
        computer: Computer::new(device, client.address, lock.unwrap_or(Lock::None)),
        is_required: catalogue.needs_lock(sitting),
    })
}

/// Returns the attempt's electives, preferring the token's to `chosen`. The attempt may have begun at another node
/// whose log has not arrived, and the candidate's choices may have changed since.
fn electives(offered: &ElectiveItems, chosen: &Electives, stay: Option<AttemptClaim>) -> Electives {
    let registered = offered.mask(chosen);
    offered.unmask(stay.and_then(|stay| stay.electives).unwrap_or(registered))
}

/// Returns the common items and those of the attempt's electives, in the candidate's order.
fn own_items(
    sitting: &Sitting,
    outline: &Outline,
    offered: Option<&ElectiveItems>,
    state: &AttemptState,
) -> Vec<order::Place> {
    let mut places = order::of_candidate(&sitting.order_secret, state.key.candidate, outline);
    let chosen = choices::fixed(&state.merged);
    places.retain(|place| offered.is_none_or(|offered| offered.includes(&chosen, place.item)));
    places
}

/// Refuses a withdrawn paper, and a cancelled sitting unless the attempt has begun. A candidate who has begun can still
/// send their answers and fetch their receipt.
fn not_stopped(
    backend: &Backend,
    catalogue: &Catalogue,
    sitting: &Sitting,
    key: AttemptKey,
) -> Result<(), Problem> {
    not_withdrawn(catalogue, sitting.paper)?;
    match catalogue.stopped(sitting) {
        Some(reason) if !backend.attempts().table().has_begun(key) => Err(Problem::cancelled(reason)),
        Some(_) | None => Ok(()),
    }
}

/// Refuses an examiner's test on a day of the board, even if the attempt has begun, because the reply has the paper's
/// key. A new attempt is also refused if it could run over midnight into such a day.
fn not_on_board_day(
    backend: &Backend,
    catalogue: &Catalogue,
    sitting: &Sitting,
    candidate: &Candidate,
    stay: Option<AttemptClaim>,
) -> Result<(), Problem> {
    let now = backend.when().at;
    let until = if stay.is_some() || backend.attempts().table().has_begun(key_of(sitting, candidate)) {
        wall::is_barred(catalogue, sitting, now).then(|| wall::pause_end(catalogue, now))
    } else {
        wall::start_barred_until(catalogue, sitting, candidate, now)
    };
    if until.is_some() {
        return Err(Problem::board_day(
            until.filter(|_| catalogue.is_unsupervised(sitting)),
        ));
    }
    Ok(())
}

/// Checks that a new attempt may begin: its test is not closed, the time is confirmed, this node need not first catch
/// up with a peer, and the candidate has no other exam open.
fn may_begin(
    backend: &Backend,
    catalogue: &Catalogue,
    candidate: &Candidate,
    key: AttemptKey,
    bearer: &Claims,
) -> Result<(), Problem> {
    if catalogue.is_closed_test(key.sitting) && !backend.attempts().table().has_begun(key) {
        return Err(StartRefusal::Closed.into());
    }
    time_is_known(backend, key)?;
    peers_are_known(backend, catalogue, key)?;
    let Some(other) = other_open(backend, catalogue, candidate, key.sitting) else {
        return Ok(());
    };
    // A link for one test does not even reveal the title of another.
    Err(Problem::other_exam_open(bearer.test.is_none().then_some(other)))
}

/// Refuses a new attempt while the time is unconfirmed, because its deadline could not be computed. An attempt that has
/// begun continues.
fn time_is_known(backend: &Backend, key: AttemptKey) -> Result<(), Problem> {
    let attempts = backend.attempts();
    if attempts.is_time_in_question() && !attempts.table().has_begun(key) {
        return Err(Problem::clock_unconfirmed());
    }
    Ok(())
}

/// Refuses a new attempt while this node is new and has not caught up with a peer, unless that peer is silent. The
/// candidate may have answers at that peer, and would get an empty paper here.
fn peers_are_known(backend: &Backend, catalogue: &Catalogue, key: AttemptKey) -> Result<(), Problem> {
    match backend.contacts().awaited(catalogue) {
        Some(peer) if !backend.attempts().table().has_begun(key) => Err(Problem::peer_awaited(&peer.name)),
        Some(_) | None => Ok(()),
    }
}

/// Builds the token's claim, with which the device can continue at a node that does not know the attempt.
fn claim(
    state: &AttemptState,
    epoch: Epoch,
    deadline: Instant,
    offered: Option<&ElectiveItems>,
) -> AttemptClaim {
    AttemptClaim {
        sitting: state.key.sitting,
        epoch,
        deadline,
        extra_time_ms: state.merged.extra_time_ms(),
        entitled_ms: state.merged.entitled_ms(),
        board_ms: state.merged.granted_ms(GrantId::BOARD_TIME),
        late_start_ms: state.merged.granted_ms(GrantId::LATE_START),
        electives: offered.map(|offered| offered.mask(&choices::fixed(&state.merged))),
    }
}

fn elsewhere(catalogue: &Catalogue, sitting: &Sitting, form: &StartForm) -> Elsewhere {
    match (form.moves, catalogue.is_unsupervised(sitting)) {
        (true, true) => Elsewhere::MoveUnsupervised,
        (true, false) => Elsewhere::Move,
        (false, _) => Elsewhere::Refuse,
    }
}

fn release_state(has_key: bool, has_paper: bool) -> ReleaseState {
    match (has_key, has_paper) {
        (false, _) => ReleaseState::Sealed,
        (true, false) => ReleaseState::NoPaper,
        (true, true) => ReleaseState::Released,
    }
}

/// Converts a failed start into a problem. It adds the device number if the candidate must wait for the invigilator,
/// and `reopened_at` if the attempt was reopened.
fn refused(backend: &Backend, key: AttemptKey, failure: Failure<StartRefusal>, device: DeviceTag) -> Problem {
    let must_wait = matches!(
        failure,
        Failure::Refused(StartRefusal::UnlockNeeded { .. } | StartRefusal::LockNeeded)
    );
    let slot = backend.attempts().table().get(key);
    Problem::from(failure).with(&Extensions {
        reopened_at: slot.and_then(|slot| slot.read(|state| state.merged.reopened_until())),
        device: must_wait.then(|| DeviceNumber::of(device).to_string()),
        ..Extensions::default()
    })
}

/// Identifies the device. Its claims may come from the `proof`, and so from a sign-in with an earlier access code.
fn device(
    catalogue: &Catalogue,
    key: AttemptKey,
    claims: &Claims,
    form: &StartForm,
) -> Result<Device, Problem> {
    // A token that names no access code only continues its own attempt.
    if claims.code.is_none() && claims.attempt.is_none_or(|own| own.sitting != key.sitting) {
        return Err(TokenError::Expired.into());
    }
    let shown = DeviceProof {
        claims,
        proof: form.proof.as_deref(),
        secret: form.begin,
    };
    Ok(Device::of(token_keys(catalogue)?, key, shown))
}

/// Removes the keys, the item order, the responses and the board's changes and notices from a reply.
fn receipt_only(answer: StartReply) -> StartReply {
    StartReply {
        key: String::new(),
        file_key: None,
        order: Vec::new(),
        responses: Vec::new(),
        next_seq: ResponseSeq(1),
        last_answer: None,
        board: None,
        ..answer
    }
}

/// Returns another sitting in which the candidate has a running attempt. Returns `None` if the attempt in the `asked`
/// sitting has already begun.
fn other_open<'a>(
    backend: &Backend,
    catalogue: &'a Catalogue,
    candidate: &Candidate,
    asked: SittingId,
) -> Option<&'a Sitting> {
    let now = backend.when().at;
    let state = |sitting: SittingId| {
        let key = AttemptKey {
            sitting,
            candidate: candidate.id,
        };
        backend.attempts().table().get(key)
    };
    let is_begun = state(asked).is_some_and(|slot| slot.read(|state| state.merged.started.is_some()));
    let is_open = |sitting: &Sitting| {
        state(sitting.id).is_some_and(|slot| {
            slot.read(|state| {
                let merged = &state.merged;
                let ends = merged.deadline().or(merged.started.map(|start| start.deadline));
                merged.submission().is_none() && ends.is_some_and(|ends| !deadline::is_expired(now, ends))
            })
        })
    };
    let mut others = catalogue.sittings.values().filter(|sitting| sitting.id != asked);
    others.find(|sitting| !is_begun && catalogue.stopped(sitting).is_none() && is_open(sitting))
}
